package postgresql

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// This file gives a table the exact form of its source. CREATE TABLE leaves the names to the server, because a stale table
// may still have them. Adjust then compares the catalog with the design.

var _ sqlddl.Shaper = ddl{}

// tableForm is the Options of a definition and of a design, as JSON.
type tableForm struct {
	IsPartition bool `json:"is_partition,omitempty"`
	// KeyName is that of the primary key. KeyText declares it, if it has more than its columns.
	KeyName    string      `json:"key_name,omitempty"`
	KeyText    string      `json:"key_text,omitempty"`
	Partitions []partition `json:"partitions,omitempty"`
	// KeyReads and PartitionsRead are the columns that KeyText and the partitionings name. Only a definition has them.
	KeyReads       []string `json:"key_reads,omitempty"`
	PartitionsRead []string `json:"partitions_read,omitempty"`
	// ForeignKeys are those with further attributes. A design has them among its other keys.
	ForeignKeys []plugins.ForeignKey `json:"foreign_keys,omitempty"`
}

// columnForm is the Attributes of a column, as JSON.
type columnForm struct {
	NotNullName string `json:"not_null_name,omitempty"`
	// Collation is a custom one. Default stays in a design only if it calls a sequence, which may not exist yet.
	Collation   string     `json:"collation,omitempty"`
	Default     string     `json:"default,omitempty"`
	NeedsObject bool       `json:"needs_object,omitempty"`
	IsIdentity  bool       `json:"identity,omitempty"`
	Sequences   []sequence `json:"sequences,omitempty"`
}

// decode returns zero for an empty or unfinished text.
func decode[T any](text string) (value T) {
	_ = json.Unmarshal([]byte(text), &value) // a text that is no JSON changes nothing
	return value
}

// text is empty for a column without further words.
func (f columnForm) text() string { return strings.TrimPrefix(encode(f), "{}") }

func formOfColumn(c sqlddl.Column) columnForm { return decode[columnForm](c.Attributes) }

// isSerial reports whether a default numbers the column of an exact design, in place of an identity.
func isSerial(c sqlddl.Column) bool { return formOfColumn(c).Default != "" }

func formOfTable(t *printedTable) tableForm {
	form := tableForm{IsPartition: t.IsPartition, KeyName: t.primaryKey().Name, Partitions: t.Partitions}
	if text := t.indexConstraint(form.KeyName); strings.Count(text, "(") > 1 || !strings.HasSuffix(text, ")") {
		form.KeyText = text
	}
	partitionings := t.Partitioning
	for _, p := range t.Partitions {
		partitionings += p.Partitioning
	}
	for _, c := range t.Columns {
		if schemachange.Mentions(form.KeyText, c.Name) {
			form.KeyReads = append(form.KeyReads, c.Name)
		}
		if schemachange.Mentions(partitionings, c.Name) {
			form.PartitionsRead = append(form.PartitionsRead, c.Name)
		}
	}
	return form
}

// shaper holds the state of Shape.
type shaper struct {
	flavor flavor
	query  sqlddl.Query
	table  *sqlddl.Table
	source *plugins.Definition
	// schema is that of the table. The printed ones are those of the source and of the table, as a default has them.
	schema, printedSource, printedSchema string
	found                                []plugins.Finding
}

// Shape implements sqlddl.Shaper. A table under another name gets no names of its source, because that may be beside it.
func (d ddl) Shape(ctx context.Context, query sqlddl.Query, t *sqlddl.Table, source *plugins.Definition) ([]plugins.Finding, error) {
	s := &shaper{flavor: d.flavor, query: query, table: t, source: source}
	row, err := sqlconn.FirstRow(query(ctx, "SELECT name, quote_ident("+sqltext.QuoteText(source.Schema)+"), quote_ident(name) FROM "+
		"(SELECT coalesce(nullif("+sqltext.QuoteText(t.Name.Schema)+", ''), current_schema()::text, "+sqltext.QuoteText(source.Schema)+") AS name) target"))
	if err != nil {
		return nil, err
	}
	sqlconn.Scan(row, &s.schema, &s.printedSource, &s.printedSchema)
	for i := range t.Columns {
		if err := s.shapeColumn(ctx, &t.Columns[i]); err != nil {
			return nil, err
		}
	}
	form := decode[tableForm](t.Options)
	s.addForeignKeys(form.ForeignKeys)
	hasSourceKey := len(t.Key) > 0 && slices.Equal(t.Key, source.Key)
	if !hasSourceKey || !s.keepsNames() {
		form.KeyName = ""
	}
	if !hasSourceKey || t.KeepsOldRows || slices.ContainsFunc(form.KeyReads, s.isUnlike) { // those rows are found by a key that is checked at once
		form.KeyText = ""
	}
	if t.Partitioning != "" && (!s.keepsNames() || len(t.Key) > 0 && !hasSourceKey || slices.ContainsFunc(form.PartitionsRead, s.isUnlike)) {
		t.Partitioning = ""
		s.found = append(s.found, sqlddl.Warning("", "the table gets no partitions: its name, its key or a column of the partitioning differs from the source"))
	}
	if t.Partitioning == "" {
		form.Partitions = nil
	}
	for i := range form.Partitions {
		p := &form.Partitions[i]
		if p.Schema = s.mapSchema(p.Schema); p.Parent != nil {
			p.Parent[0] = s.mapSchema(p.Parent[0])
		}
		if s.flavor.lacksNotNullNames {
			p.NotNulls = nil
		}
	}
	t.Options = encode(tableForm{KeyName: form.KeyName, KeyText: form.KeyText, Partitions: form.Partitions})
	return s.found, nil
}

func (s *shaper) keepsNames() bool { return s.table.Name.Name == s.source.Name }

// mapSchema lets what is beside the source be beside the table.
func (s *shaper) mapSchema(schema string) string {
	return pick.If(schema == s.source.Schema, s.schema, schema)
}

// isUnlike reports whether the table lacks a column of the source, or has another name or type for it. A column that a
// transform computes has another type.
func (s *shaper) isUnlike(name string) bool {
	return !slices.ContainsFunc(s.table.Columns, func(c sqlddl.Column) bool { return c.Name == name && c.Source.Name == name && hasSourceType(c) })
}

func hasSourceType(c sqlddl.Column) bool { return c.IsGiven && !c.IsOverridden }

func (s *shaper) shapeColumn(ctx context.Context, c *sqlddl.Column) error {
	form := formOfColumn(*c)
	if !s.keepsNames() || s.flavor.lacksNotNullNames {
		form.NotNullName = ""
	}
	if len(form.Sequences) > 0 && (!s.keepsNames() || c.IsOverridden) || !hasSourceType(*c) {
		form = columnForm{NotNullName: form.NotNullName}
	}
	if form.Collation != "" {
		isThere, err := accepts(ctx, s.query, "'' COLLATE "+form.Collation)
		if err != nil {
			return err
		}
		if isThere {
			c.Collation = form.Collation
			omission.Remove(s.source, omission.Collation, c.Source.Name)
		}
	}
	if err := s.shapeDefault(ctx, c, &form); err != nil {
		return err
	}
	form.Collation, form.NeedsObject = "", false
	c.Attributes = form.text()
	return nil
}

func (s *shaper) shapeDefault(ctx context.Context, c *sqlddl.Column, form *columnForm) error {
	trial, isCounted := form.Default, false
	for i := range form.Sequences {
		q := &form.Sequences[i]
		call := func(schema string) string { return sqltext.QuoteText(schema+"."+q.Printed) + "::regclass" }
		if q.Schema == s.source.Schema {
			form.Default = strings.ReplaceAll(form.Default, call(s.printedSource), call(s.printedSchema))
			trial = strings.ReplaceAll(trial, call(s.printedSource), "NULL::regclass")
		}
		q.Schema, isCounted = s.mapSchema(q.Schema), true
	}
	if form.Default == "" {
		return nil
	}
	if form.NeedsObject || !isCounted && c.Default == "" {
		if isFit, err := accepts(ctx, s.query, trial); !isFit {
			form.Default = ""
			return err
		}
	}
	omission.Remove(s.source, omission.Default, c.Source.Name)
	if c.Default = ""; !isCounted && c.Identity == nil {
		c.Default, form.Default = form.Default, ""
	}
	return nil
}

// addForeignKeys replaces the plain keys by exact ones.
func (s *shaper) addForeignKeys(exact []plugins.ForeignKey) {
	t := s.table
	for _, k := range exact {
		i := slices.IndexFunc(t.ForeignKeys, func(other plugins.ForeignKey) bool { return other.Name == k.Name })
		switch {
		case slices.ContainsFunc(k.Columns, s.isUnlike), i < 0 && t.KeepsOldRows, i < 0 && !strings.Contains(k.Deferral, "NOT "):
			continue
		case i < 0:
			t.ForeignKeys = append(t.ForeignKeys, k)
		default:
			t.ForeignKeys[i].OnDelete, t.ForeignKeys[i].Deferral = k.OnDelete, k.Deferral
		}
		omission.Remove(s.source, omission.ForeignKey, k.Name)
	}
}

// WhyRebuilt implements sqlddl.Shaper.
func (d ddl) WhyRebuilt(ctx context.Context, query sqlddl.Query, _, next *sqlddl.Table) (string, error) {
	have, err := readPrinted(ctx, query, d.flavor, next.Name)
	switch {
	case err != nil:
		return "", err
	case have.Partitioning != next.Partitioning:
		return "the source is partitioned differently", nil
	case hasOtherKeyText(have, next):
		return "the primary key has other attributes in the source", nil
	}
	return whyRepartitioned(ctx, query, have, next)
}

func hasOtherKeyText(have *printedTable, design *sqlddl.Table) bool {
	return design.IsExact && len(design.Key) > 0 && formOfTable(have).KeyText != decode[tableForm](design.Options).KeyText
}

// Adjust implements sqlddl.Shaper. A new table gets its sequences at once, so that the run finds their counters.
func (d ddl) Adjust(ctx context.Context, query sqlddl.Query, old, next *sqlddl.Table, isLoaded bool) (list []sqlddl.Adjustment, _ error) {
	have, err := readPrinted(ctx, query, d.flavor, next.Name)
	if err != nil {
		return nil, err
	}
	partitions, err := adjustPartitions(ctx, query, have, old, next)
	if err != nil {
		return nil, err
	}
	if isLoaded || len(old.Columns) == 0 { // the server renames no NOT NULL that has another name in a partition
		list = nameNotNulls(have, next)
	}
	list = append(list, partitions...)
	for _, c := range next.Columns {
		was := formOfColumn(*cmp.Or(old.Column(c.Name), new(sqlddl.Column)))
		if stored := have.column(c.Name); isLoaded && stored.Name != "" || len(old.Columns) == 0 && isSerial(c) {
			list = append(list, d.adjustCounter(next, c, stored, was)...)
		}
	}
	if isLoaded {
		list = append(list, d.adjustNames(have, next)...)
	}
	return list, nil
}

// adjustCounter gives a column its identity, or the sequences and the default that number it. The run sets the counters afterwards.
func (d ddl) adjustCounter(t *sqlddl.Table, c sqlddl.Column, have printedColumn, was columnForm) []sqlddl.Adjustment {
	form := formOfColumn(c)
	alter := "ALTER TABLE " + t.Name.Quoted(quotes) + " ALTER " + quote(c.Name)
	a := sqlddl.Adjustment{What: fmt.Sprintf("the sequence of column %q", c.Name)}
	add := func(isDue bool, statement string) {
		if isDue {
			a.Statements = append(a.Statements, statement)
		}
	}
	owned := findOne(have.Sequences, func(q sequence) bool { return q.IsOwned })
	if form.IsIdentity && c.Identity != nil && d.takesIdentity(c) {
		want := findOne(form.Sequences, func(q sequence) bool { return q.IsOwned })
		isNew := have.Identity == ""
		add(isNew, alter+" DROP DEFAULT")
		for _, q := range have.Sequences { // the source has dropped that of its serial column
			add(isNew && (q.IsOwned || q.table() == want.table()), "DROP SEQUENCE "+q.table().Quoted(quotes))
		}
		add(isNew, alter+" ADD "+generatedWhen(*c.Identity)+" AS IDENTITY (SEQUENCE NAME "+want.table().Quoted(quotes)+" "+want.Options+")")
		add(!isNew && owned.Type+owned.Options != want.Type+want.Options, "ALTER SEQUENCE "+owned.table().Quoted(quotes)+" "+want.Type+" "+want.Options+" RESTART")
		add(!isNew && owned.Name != want.Name, d.Rename(owned.table(), want.Name))
		a.Name = pick.If(owned.Name != want.Name, want.Name, "")
	} else {
		add(form.Default != "" && have.Identity != "", alter+" DROP IDENTITY")
		add(form.Default != "" && have.Identity != "" && !c.NotNull, alter+" DROP NOT NULL")
		for _, q := range pick.If(form.IsIdentity || form.Default == "" && have.Identity != "", nil, form.Sequences) {
			stored := findOne(have.Sequences, func(other sequence) bool { return have.Identity == "" && other.table() == q.table() })
			add(stored.Name == "", "CREATE SEQUENCE IF NOT EXISTS "+q.table().Quoted(quotes)+" "+pick.If(d.flavor.lacksIdentity, "", q.Type+" ")+q.Options)
			add(q.IsOwned && !stored.IsOwned, "ALTER SEQUENCE "+q.table().Quoted(quotes)+" OWNED BY "+t.Name.Quoted(quotes)+"."+quote(c.Name))
		}
		add(form.Default != "" && form.Default != asWritten(have.Expression), alter+" SET DEFAULT "+form.Default)
		add(form.Default == "" && c.Default == "" && was.Default != "" && was.Default == asWritten(have.Expression), alter+" DROP DEFAULT")
	}
	return pick.If(a.Statements == nil, nil, []sqlddl.Adjustment{a})
}

// nameNotNulls first sets the old names aside, because a renamed column keeps its name, and another column may have that now.
func nameNotNulls(have *printedTable, t *sqlddl.Table) []sqlddl.Adjustment {
	var aside, final []string
	rename := "ALTER TABLE " + t.Name.Quoted(quotes) + " RENAME CONSTRAINT "
	for i, c := range t.Columns {
		if from, to := have.notNullName(c.Name), formOfColumn(c).NotNullName; from != "" && to != "" && from != to {
			spare := fmt.Sprint("_weft_not_null_", i)
			aside, final = append(aside, rename+quote(from)+" TO "+spare), append(final, rename+spare+" TO "+quote(to))
		}
	}
	return pick.If(aside == nil, nil, []sqlddl.Adjustment{{What: "the names of its NOT NULL constraints", Statements: append(aside, final...)}})
}

// adjustNames names the primary key, and the indexes that could not get their names before.
func (d ddl) adjustNames(have *printedTable, t *sqlddl.Table) (list []sqlddl.Adjustment) {
	rename := func(schema, from, to string) {
		if from != "" && to != "" && from != to {
			list = append(list, sqlddl.Adjustment{What: "the name " + to, Name: to, Statements: []string{d.Rename(sqlconn.Table{Schema: schema, Name: from}, to)}})
		}
	}
	form := decode[tableForm](t.Options)
	rename(t.Name.Schema, have.primaryKey().Name, form.KeyName)
	var names []string
	for _, index := range t.Indexes {
		names = append(names, index.Name)
	}
	for _, r := range t.Rules {
		names = append(names, r.Name)
	}
	for _, name := range names {
		rename(t.Name.Schema, have.index(d.Traits().OtherName(t.Name.Name, name)).Name, name)
	}
	renamed := map[string]string{have.primaryKey().Name: form.KeyName}
	for _, stored := range have.Partitions {
		wanted := findPartition(form.Partitions, stored.table()).Indexes
		for parent, name := range stored.Indexes {
			renamed[name] = wanted[cmp.Or(renamed[parent], parent)]
			rename(stored.Schema, name, renamed[name])
		}
	}
	return list
}
