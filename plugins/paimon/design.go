package paimon

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// design is the table as the commit will leave it. Each process derives the same from the schema that the plan has found.
type design struct {
	*layout
	// base is that schema. changes describe the difference.
	base    *schema
	changes []string
	plan    schemachange.Plan
	found   []plugins.Finding
	chosen  schemachange.Chosen
	sizes   schemachange.NumberTypes
	// written has the field of each column of the job.
	written []int
	// mayRetype says that the next plan could give a column another type.
	mayRetype bool
}

func (d *design) hasOwnColumns() bool { return len(d.written) < len(d.Fields) }

// defaultBuckets is the number of buckets in a new table with a key.
const defaultBuckets = "4"

// keyNames returns the key that the job or its source names.
func (w *writer) keyNames() []string {
	if len(w.config.Key) == 0 && w.setup.Definition != nil {
		return w.setup.Definition.Key
	}
	return w.config.Key
}

// newSchema returns the schema of a new table. Appended rows may repeat the key of their source, so that table gets none.
func (w *writer) newSchema(columns []plugins.Column) (*schema, error) {
	s := &schema{Version: formatVersion, HighestID: -1, PartitionKeys: []string{}, PrimaryKeys: []string{}, Time: time.Now().UnixMilli(),
		Options: map[string]string{createdOption: "true", maintainedOption: "true"}}
	m := &migrator{w: w, d: new(design), columns: columns}
	m.chooseTypes(nil)
	m.sizeNumbers(nil, nil, false)
	wanted, err := m.wantedFields()
	if err != nil {
		return nil, err
	}
	made := &schemachange.Stored{Table: *m.outline(wanted), Choices: m.d.chosen.Stored()}
	for _, f := range wanted {
		s.Fields = append(s.Fields, s.numbered(f))
		made.FollowComment(f.Name, "", f.Comment)
	}
	if source := w.setup.Definition; source != nil {
		s.Comment = made.FollowComment("", "", source.Comment)
	}
	for _, name := range plugins.PartitionColumns(w.config.Partition) {
		at := indexOfName(s.Fields, name)
		if at < 0 || slices.Contains(s.PartitionKeys, s.Fields[at].Name) {
			return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("name each column once; %s computes a new one", remedy.Column),
				"the partition %q names no further column of the table", name)
		}
		s.PartitionKeys, s.Options["partition.legacy-name"] = append(s.PartitionKeys, s.Fields[at].Name), "false"
	}
	if err := w.declareKey(s); err != nil {
		return nil, err
	}
	s.Options[madeOption] = made.Text()
	maps.Copy(s.Options, w.config.Properties)
	return s, nil
}

// declareKey gives a new table its primary key. Paimon wants the partition keys in it, and one more column.
func (w *writer) declareKey(s *schema) error {
	key := s.indexesOf(w.keyNames())
	isUsable := !slices.ContainsFunc(key, func(at int) bool { return at < 0 || !canBeKey(s.Fields[at].Type) }) &&
		slices.ContainsFunc(key, func(at int) bool { return !slices.Contains(s.PartitionKeys, s.Fields[at].Name) })
	isNamed := len(w.config.Key) > 0
	switch {
	case isNamed && !isUsable:
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("correct %s", remedy.Key.Named("key")),
			"(%s) cannot be a key in Paimon: the rows must have its columns, none may be a float or nested, and one must be no partition key",
			strings.Join(w.config.Key, ", "))
	case !isUsable, !isNamed && w.config.WriteMode == modeAppend && !w.setup.RequiresEmptyTarget:
		return nil
	}
	for _, at := range slices.Concat(key, s.indexesOf(s.PartitionKeys)) {
		if f := &s.Fields[at]; !f.Type.notNull {
			f.Type.notNull, s.PrimaryKeys = true, append(s.PrimaryKeys, f.Name)
		}
	}
	s.Options["bucket"] = defaultBuckets
	return nil
}

// designFor fits a table to the job's columns.
func (w *writer) designFor(base *schema, columns []plugins.Column) (d *design, err error) {
	d = &design{base: base}
	m := &migrator{w: w, d: d, columns: columns, next: base.clone()}
	if err := w.renewUnused(m); err != nil {
		return nil, err
	}
	if err := m.migrate(); err != nil {
		return nil, err
	}
	if d.layout, err = newLayout(m.next); err != nil {
		return nil, err
	}
	if err := d.checkWritable(w.subject()); err != nil {
		return nil, err
	}
	for i, f := range d.Fields {
		switch isWritten := slices.Contains(d.written, i); {
		case strings.HasPrefix(f.Name, keyPrefix) || slices.Contains(reservedNames, f.Name):
			return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("give it another name with %s", remedy.RenameColumn),
				"Paimon reserves the name of the column %q", f.Name)
		case !isWritten && slices.Contains(d.PartitionKeys, f.Name):
			return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("name the partition that the run loads, as %s=VALUE; or add the column with %s", f.Name, remedy.Column),
				"the rows lack the partition key %q of %s", f.Name, w.subject())
		case !isWritten && (f.Type.notNull || f.Default != nil):
			return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("add it with %s", remedy.Column),
				"the rows lack the required column %q of %s: it is NOT NULL, or has a default", f.Name, w.subject())
		}
	}
	named := plugins.PartitionColumns(w.config.Partition)
	if len(named) > len(w.config.part) && !schemachange.SameNames(named, d.PartitionKeys) {
		return nil, fault.Fatal(plugins.ReasonConfig, "leave out partition; or "+schemachange.DropHint(w.setup.Migration),
			"%s has other partitions than the job", w.subject())
	}
	if _, err := d.scopeOf(w.config.part); err != nil {
		return nil, err
	}
	return d, w.checkKey(d)
}

var reservedNames = []string{sequenceField.Name, kindField.Name, "_LEVEL", "_ROW_ID", "rowkind"}

// renewUnused lets a job correct the keys of a table that weft has created, and that has never had a row.
func (w *writer) renewUnused(m *migrator) error {
	if w.survey.Created == 0 || w.survey.Base.ID != 0 || !m.next.isOn(createdOption) {
		return nil
	}
	fresh, err := w.newSchema(m.columns)
	if err != nil {
		return err
	}
	hasOtherKeys := !slices.Equal(fresh.PrimaryKeys, m.next.PrimaryKeys) || !slices.Equal(fresh.PartitionKeys, m.next.PartitionKeys)
	if hasOtherKeys && len(fresh.PrimaryKeys)+len(fresh.PartitionKeys) > 0 {
		m.next = fresh
		m.describe("SET PRIMARY KEY (%s) PARTITIONED BY (%s)", strings.Join(fresh.PrimaryKeys, ", "), strings.Join(fresh.PartitionKeys, ", "))
	}
	return nil
}

// rowKey returns the key of the table without the columns of the part, which are equal in all rows of the run.
func (w *writer) rowKey(d *design) []string {
	return slices.DeleteFunc(slices.Clone(d.PrimaryKeys), func(name string) bool {
		return w.config.part.Has(name)
	})
}

// checkKey refuses a job that identifies rows in another way than the table. Paimon cannot change a key.
func (w *writer) checkKey(d *design) error {
	c, drop := w.config, schemachange.DropHint(w.setup.Migration)
	if !d.hasKey() {
		if len(c.Key) > 0 || c.WriteMode == modeUpsert || c.syncs() && !c.Sync.Removes() {
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("a new table gets its key from %s; for an existing one, %s", remedy.Key.Named("key"), drop),
				"%s has no primary key, so no row can replace another", w.subject())
		}
		return nil
	}
	have, want := w.rowKey(d), slices.DeleteFunc(slices.Clone(w.keyNames()), c.part.Has)
	replacesByKey := c.WriteMode == modeUpsert || c.syncs()
	if len(want) == 0 || schemachange.SameNames(have, want) || len(c.Key) == 0 && !replacesByKey {
		return nil
	}
	// Only a run that sees all rows notices one that has moved to another partition.
	seesMoves := !replacesByKey || c.syncs() && c.Sync.Removes() && !c.Sync.HasLog() && !c.Sync.HasColumn()
	isPartition := func(name string) bool { return slices.Contains(d.partition.columns, indexOfName(d.Fields, name)) }
	if seesMoves && schemachange.SameNames(slices.DeleteFunc(slices.Clone(have), isPartition), slices.DeleteFunc(slices.Clone(want), isPartition)) {
		return nil
	}
	hint := remedy.Hint("if these columns of a row never change, add %s", remedy.Key.To(strings.Join(have, ",")))
	if w.survey.Created == 0 {
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("%s; or create the table without partitions", hint),
			"the key of the rows is (%s), but %s would get (%s), because a key of Paimon includes the partition keys",
			strings.Join(want, ", "), w.subject(), strings.Join(have, ", "))
	}
	return fault.Fatal(plugins.ReasonSchema, remedy.Hint("%s; or %s", hint, drop), "the key of the rows is (%s), but %s has (%s)%s",
		strings.Join(want, ", "), w.subject(), strings.Join(have, ", "), pick.If(len(d.PartitionKeys) > 0, ", which includes its partition keys", ""))
}

// targetFor returns the written columns. Their lists take the arrays of the source.
func (d *design) targetFor(source []plugins.Column) ([]plugins.Column, error) {
	fields := pick.At(d.Fields, d.written)
	_, target, err := rowType(fields)
	for i := range target {
		c, t := &target[i], fields[i].Type
		declared := t.declared()
		c.Nullable = !t.notNull
		if t.parts == nil {
			// The name CHAR would let the encoder cut the spaces with which Flink pads a key.
			c.Length, c.Scale, c.SourceType = declared.Length, min(c.Scale, declared.Scale), pick.If(strings.HasPrefix(t.name, "CHAR"), "VAR", "")+t.name
		}
		*c = hivetype.TakingArrays(*c, source[i])
		if c.List != nil {
			c.List.MayBecomeText = d.mayRetype && d.chosen.Of[i].Type == ""
		}
	}
	return target, err
}
