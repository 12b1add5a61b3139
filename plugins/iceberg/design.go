package iceberg

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// createdProperty marks the tables that weft has created.
const createdProperty = "weft.created"

// design is the table as the commit will leave it. Each process derives the same from the same metadata.
type design struct {
	// metadata has the new schema, and base is what the catalogue has.
	*metadata
	base *metadata
	// changes describe the difference.
	changes []string
	plan    schemachange.Plan
	// found is what is wrong with the setting types.
	found []plugins.Finding
	// properties are those that the commit sets.
	properties map[string]string
	// losses are the declarations of the owner that a rebuild cannot keep.
	losses []string
	// lost has the losses of which a rebuild has warned.
	lost sync.Map
	// former has the field that a rebuild replaces, by the id of the new one.
	former      map[int]field
	identifiers []int
	fields      []field
	row         *hivetype.Type
	columns     []plugins.Column
	// written has the field of each column of the job. key has indexes of fields, too.
	written, key []int
	// defaults has the one value of each field that the job does not write, and that has a default.
	defaults map[int]*plugins.Vector
	// mayRetype is set by noteOwnTypes, for each column of the job.
	mayRetype []bool
}

// basis names all that files depend on. It must not change between their writing and their commit.
func (d *design) basis() string {
	return fmt.Sprintf("%s/%d/%d/%d", d.UUID, d.base.SchemaID, d.base.LastColumn, d.SpecID)
}

func (d *design) isRebuilt() bool { return d.plan.WhyRebuilt != "" }

// hasOwnColumns reports whether the table has columns that the job does not write.
func (d *design) hasOwnColumns() bool { return len(d.written) < len(d.fields) }

// newTable returns the metadata of a table for the job's columns.
func (w *writer) newTable(columns []plugins.Column) (*metadata, error) {
	m := &metadata{Version: 2, Current: noSnapshot, Location: strings.TrimRight(w.config.Location, "/"),
		Properties: maps.Clone(maintainedProperties)}
	m.Properties[createdProperty] = "true"
	w.chooseTypes(columns, nil) // designFor has the findings
	w.sizeNumbers(columns, nil, nil, false)
	s, err := w.newSchema(m, columns, w.keyNames())
	if err != nil {
		return nil, err
	}
	made := &schemachange.Stored{Table: *s.outline(), IsSourceKey: w.hasSourceKey(), Choices: w.chosen.Stored()}
	made.IsKeyKnown = true
	w.markMeasured(&made.Table)
	for _, f := range s.Fields {
		made.FollowComment(f.Name, "", f.Doc)
	}
	if source := w.setup.Definition; source != nil && source.Comment != "" {
		m.Properties["comment"] = made.FollowComment("", "", source.Comment)
	}
	m.Properties[madeProperty] = made.Text()
	maps.Copy(m.Properties, w.config.Properties)
	m.allowCompactionByDefault()
	spec, err := parseSpec(plugins.PartitionColumns(w.config.Partition), s.Fields)
	m.Schemas, m.Specs = []schema{s}, []partitionSpec{spec}
	return m, err
}

// newSchema returns the schema for the job's columns, with the next ids of m.
func (w *writer) newSchema(m *metadata, columns []plugins.Column, key []string) (schema, error) {
	s := schema{Type: "struct"}
	for i, c := range columns {
		f, err := w.newField(m, columns, i)
		if err != nil {
			return s, err
		}
		// Appended rows may repeat a key, so only the other modes declare it.
		if w.config.WriteMode != modeAppend && slices.Contains(key, c.Name) && f.Type.parts == nil && !lake.IsFloat(c.Kind) {
			f.Required, s.Identifiers = true, append(s.Identifiers, f.ID)
		}
		s.Fields = append(s.Fields, f)
	}
	if len(s.Identifiers) != len(key) {
		s.Identifiers = nil
	}
	return s, nil
}

func (w *writer) hasSourceKey() bool { return len(w.config.Key) == 0 && len(w.keyNames()) > 0 }

func (w *writer) keyNames() []string {
	if len(w.config.Key) == 0 && w.setup.Definition != nil {
		return w.setup.Definition.Key
	}
	return w.config.Key
}

// fieldNames returns the name of each column in the table.
func (w *writer) fieldNames(columns []plugins.Column) (names []string) {
	if names = w.config.Column.names(); len(names) == len(columns) {
		return names
	}
	names = nil
	for _, c := range columns {
		names = append(names, w.config.spelled(c.Name))
	}
	return names
}

// newField returns an optional field for one of the job's columns, with the next ids of m.
func (w *writer) newField(m *metadata, columns []plugins.Column, i int) (field, error) {
	values := columns[i]
	if number := w.numbers[i]; number != nil {
		values = number.Column
	}
	t, err := w.ownTypeOf(values, w.fieldNames(columns)[i])
	if err != nil {
		return field{}, err
	}
	f := m.numbered(w.fieldNames(columns)[i], t)
	if source := w.setup.Definition; source != nil && i < len(source.Columns) {
		f.Doc = source.Columns[i].Comment
		if source.System == "iceberg" && source.Columns[i].Type == "uuid" {
			f.Type.name = "uuid"
		}
	}
	if text := w.chosen.Of[i].Type; text != "" {
		chosen, err := parseChosenType(text)
		if err != nil {
			return f, err
		}
		m.LastColumn = f.ID // the parts of weft's own type have taken ids
		f.Type = m.withIDs(chosen)
	}
	return f, nil
}

// numbered gives a type and its parts the next ids.
func (m *metadata) numbered(name string, t *hivetype.Type) field {
	m.LastColumn++
	f := field{ID: m.LastColumn, Name: name}
	f.Type.name = [...]string{hivetype.Primitive: primitiveOf(t.Value), hivetype.Array: "list", hivetype.Map: "map", hivetype.Struct: "struct"}[t.Nesting]
	for i, name := range append(f.Type.partNames(), t.Names...) {
		f.Type.parts = append(f.Type.parts, m.numbered(name, t.Parts[i]))
		f.Type.parts[i].Required = t.Nesting == hivetype.Map && i == 0
	}
	return f
}

func primitiveOf(c plugins.Column) string {
	if c.IsUUID {
		return "uuid"
	}
	name, _ := hivetype.Of(c)
	name = strings.ToLower(name)
	byKind := map[plugins.Kind]string{plugins.KindTime: "time", plugins.KindTimestamp: "timestamptz"}
	return cmp.Or(byKind[c.Kind], map[string]string{"tinyint": "int", "smallint": "int", "bigint": "long"}[name], name)
}

func sameIDs(a, b []int) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// useSchema makes a schema the current one. It takes an equal one of the table, as a REST catalogue would.
func (m *metadata) useSchema(s schema) {
	for _, known := range append([]schema{m.schema(m.SchemaID)}, m.Schemas...) {
		if sameIDs(known.Identifiers, s.Identifiers) && jsonOf(known.Fields) == jsonOf(s.Fields) {
			m.SchemaID = known.ID
			return
		}
		s.ID = max(s.ID, known.ID+1)
	}
	m.Schemas, m.SchemaID = append(slices.Clone(m.Schemas), s), s.ID
}

// designFor fits a table to the job's columns.
func (w *writer) designFor(base *metadata, columns []plugins.Column) (d *design, err error) {
	if base.Version > 2 {
		return nil, fault.Fatal(plugins.ReasonSchema, "write to a table of version 2", "%s has the format version %d, which weft only reads", w.subject(), base.Version)
	}
	next, s := *base, base.schema(base.SchemaID)
	d = &design{metadata: &next, base: base, fields: slices.Clone(s.Fields), identifiers: s.Identifiers,
		properties: map[string]string{}, former: map[int]field{}}
	if err := w.matchColumns(d, columns); err != nil {
		return nil, err
	}
	w.askForMaintenance(d)
	next.useSchema(schema{Type: "struct", Fields: d.fields, Identifiers: d.identifiers})
	for i, f := range d.fields {
		if f.Required && !f.hasWriteDefault() && !slices.Contains(d.written, i) {
			return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("add it with %s, or make it optional", remedy.Column), "the rows lack the required column %q of %s", f.Name, w.subject())
		}
		if len(w.keyNames()) == 0 && slices.Contains(d.identifiers, f.ID) {
			if !slices.Contains(d.written, i) {
				return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("add it with %s", remedy.Column), "the rows lack the column %q, which identifies those of %s", f.Name, w.subject())
			}
			d.key = append(d.key, i)
		}
	}
	for _, name := range w.keyNames() {
		at := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name })
		if at < 0 {
			return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("correct %s", remedy.Key.Named("key")), "the key has the column %q, but the rows do not", name)
		}
		d.key = append(d.key, d.written[at])
	}
	if d.row, d.columns, err = rowType(d.fields); err != nil {
		return nil, err
	}
	return d, w.setDefaults(d)
}

// askForMaintenance gives an existing table those of the job's properties that turn the maintenance of weft on or off.
func (w *writer) askForMaintenance(d *design) {
	for _, name := range []string{maxSnapshotsProperty, foldsProperty, graceProperty, compactionProperty} {
		if value, ok := w.config.Properties[name]; ok && value != d.Properties[name] {
			d.Properties = maps.Clone(d.Properties)
			if d.Properties == nil {
				d.Properties = map[string]string{}
			}
			d.Properties[name], d.properties[name] = value, value
		}
	}
}

func (w *writer) matchColumns(d *design, columns []plugins.Column) error {
	if n := len(w.config.Column.names()); n > 0 && n != len(columns) {
		return fault.Fatal(plugins.ReasonSchema, "", "the reader has %d columns, but the writer names %d", len(columns), n)
	} else if w.isOldJob() {
		return w.matchByPosition(d, columns)
	}
	return w.migrate(d, columns)
}
