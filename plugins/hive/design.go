package hive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.TableCreator = (*writer)(nil)

// createdProperty marks the tables that weft has created. Their columns follow the source.
const createdProperty = "weft.created"

// The longest comments that every metastore takes, in UTF-16 units.
const columnCommentLength, tableCommentLength = 256, 4000

// MayCreate implements plugins.TableCreator. FlinkX takes nothing from the source's catalogue.
func (w *writer) MayCreate() bool {
	return w.config.TablesColumn == nil && (w.config.Create != createNever || w.config.SchemaChange == sqlddl.ChangeAdd)
}

// PlannedDDL implements plugins.TableCreator. The run does most of it through the metastore.
func (w *writer) PlannedDDL(ctx context.Context) ([]string, error) {
	if err := w.load(ctx); err != nil {
		return nil, err
	}
	d := w.planned
	if !d.IsNew {
		return slices.Concat(w.emptyingStatements(), w.alterStatements(d.Before)), nil
	}
	const unenforced = " DISABLE NOVALIDATE NORELY"
	t := w.newTable(d)
	t.Storage.Columns = slices.Clone(t.Storage.Columns)
	for i, c := range t.Storage.Columns {
		if slices.Contains(d.Declared.NotNull, c.Name) {
			t.Storage.Columns[i].Type += " NOT NULL" + unenforced
		}
	}
	list := []string{createStatement(t, cmp.Or(w.config.FileType, orc))}
	if key := d.Declared.Key; key != nil {
		list = append(list, fmt.Sprintf("ALTER TABLE %s ADD CONSTRAINT %s PRIMARY KEY (%s)%s", w.quotedName(), quoteName("weft_"+w.database+"_"+w.name), quotes.QuoteAll(key), unenforced))
	}
	return list, nil
}

// report adds a finding about the design of the table.
func (d *definition) report(severity plugins.Severity, key, hint, format string, args ...any) {
	d.findings = append(d.findings, plugins.Finding{Severity: severity, Reason: plugins.ReasonSchema, Key: key, Hint: hint, Text: fmt.Sprintf(format, args...)})
}

// designTable returns the table that the run creates. source is nil as long as the reader's columns are unknown.
func (w *writer) designTable(ctx context.Context, d *definition, source []plugins.Column, release int) (*metastore.Table, error) {
	d.fileType, d.isWefts = cmp.Or(w.config.FileType, orc), true
	d.mayRebuild = w.config.mode == filetarget.Overwrite && w.setup.Migration.HasAllRows && schemachange.HasDeclaredTypes(w.sourceDefinition(source), source)
	designed, err := w.designColumns(d, source)
	if err != nil {
		return nil, err
	}
	for i := range designed {
		w.completeColumn(d, source, i, &designed[i])
	}
	ofSource, err := w.takeSourceKeys(ctx, d, source, designed)
	if err != nil {
		return nil, err
	}
	if d.Columns, d.Keys, err = w.newColumns(designed, slices.Concat(w.config.keys, ofSource)); err != nil {
		return nil, err
	}
	if of := w.sourceDefinition(source); of != nil {
		if d.with(sqlddl.WithComments) {
			d.Comment = d.fitComment("the table", of.Comment, tableCommentLength)
		}
		w.designConstraints(d, of, source, designed, release)
		for _, o := range omission.All(of) {
			if o.Kind == omission.Column { // the rest concerns what Hive does not enforce or does not have
				d.report(plugins.Warn, "column", "", "the table lacks %s", o.Text)
			}
		}
	}
	var lacking []string
	for _, part := range []string{sqlddl.WithIndexes, sqlddl.WithDefaults, sqlddl.WithIdentity, sqlddl.WithForeignKeys} {
		if d.with(part) {
			lacking = append(lacking, part)
		}
	}
	if lacking != nil {
		d.report(plugins.Note, "createWith", "", "a Hive table gets no %s", strings.Join(lacking, ", "))
	}
	d.Changes.ChosenTypes = d.chosenTypes
	d.made.Table, d.made.Declared = designOf(d.Columns), d.Declared
	for _, want := range d.wanted {
		if c := d.made.Table.Column(want.Name); c != nil {
			c.HasOddArrays = schemachange.HasOddArrays(*want.Source)
			c.IsMeasured = want.IsMeasured
		}
	}
	d.made.noteComments(d.Comment, designed)
	d.Made, err = d.made.encode()
	return w.newTable(d), err
}

// with reports whether the table takes a part from its source.
func (d *definition) with(part string) bool {
	return (&ddlSettings{CreateWith: d.made.With}).With(part)
}

// sourceDefinition returns the definition of the source; nil if there is none.
func (w *writer) sourceDefinition(source []plugins.Column) *plugins.Definition {
	if of := w.setup.Definition; of != nil && len(of.Columns) == len(source) {
		return of
	}
	return nil
}

// designColumns returns the column that weft creates for each column of the reader. A type in the column list comes
// before one in types, and that before the choice of an earlier job. It notes the choices in d.made.
func (w *writer) designColumns(d *definition, source []plugins.Column) ([]metastore.Column, error) {
	if w.config.CreateWith != nil {
		d.made.With = w.config.CreateWith
	}
	if source == nil {
		return nil, nil
	}
	of := w.sourceDefinition(source)
	listed := w.columnsFor(source)
	d.wanted = make([]schemachange.Column, len(source))
	for i, c := range listed {
		natural, _ := hivetype.Of(source[i])
		if of != nil && of.System == "hive" {
			natural = cmp.Or(of.Columns[i].Type, natural)
		}
		d.wanted[i] = schemachange.Column{Name: c.Name, Type: natural, Source: &source[i]}
		if w.getsList(d, source[i], c.Name) {
			d.wanted[i].Type, d.wanted[i].Former = hivetype.ListOf(source[i]).String(), "string"
		}
	}
	w.chooseTypes(d, source)
	if d.isWefts {
		w.sizeNumbers(d)
	}
	designed := make([]metastore.Column, len(source))
	for i, c := range listed {
		want := &d.wanted[i]
		t, err := hivetype.ParseType(cmp.Or(want.Choice.Type, want.Type))
		if err != nil {
			return nil, w.fatal(plugins.ReasonSchema, "", "column %q: %w", c.Name, err)
		}
		respell(t)
		want.Type = t.String()
		designed[i] = metastore.Column{Name: c.Name, Type: want.Type, Comment: c.Comment}
	}
	return designed, nil
}

// chooseTypes gives each wanted column its choice.
func (w *writer) chooseTypes(d *definition, source []plugins.Column) {
	r := schemachange.ChoiceRequest{Types: w.config.Types, Source: source, Earlier: d.made.Choices, Table: schemachange.TableNames(w.setup.Table, w.setup.Definition),
		IsDeclared: schemachange.HasDeclaredTypes(w.sourceDefinition(source), source), ManyTables: w.setup.Table != ""}
	for _, want := range d.wanted {
		r.Names = append(r.Names, want.Name)
		if typ, isFound := d.made.Types.Find(want.Name, cmp.Or(want.Former, want.Type)); isFound {
			r.Earlier = append(r.Earlier, schemachange.Choice{Column: want.Name, Type: typ})
		}
	}
	chosen, found := schemachange.Choose(r)
	d.findings = append(d.findings, found...)
	listed := w.columnsFor(source)
	for i, c := range listed {
		if c.Type != "" {
			chosen.Of[i] = schemachange.Choice{Column: c.Name, Type: c.Type, IsInJob: true}
		}
		d.wanted[i].Choice = chosen.Of[i]
	}
	d.made.Choices, d.made.Types = chosen.Stored(), nil
	d.chosenTypes = slices.DeleteFunc(chosen.Describe(), func(t plugins.ChosenType) bool { // --type does not change the column list
		return listed[slices.Index(r.Names, t.Column)].Type != ""
	})
}

// completeColumn gives a column that the run creates its comment, and says where it differs from what a user expects. The
// conversions report the values that they refuse.
func (w *writer) completeColumn(d *definition, source []plugins.Column, i int, to *metastore.Column) {
	from, key := source[i], fmt.Sprintf("column[%d]", i)
	if of := w.sourceDefinition(source); of != nil && to.Comment == "" && d.with(sqlddl.WithComments) {
		to.Comment = d.fitComment(fmt.Sprintf("column %q", to.Name), of.Columns[i].Comment, columnCommentLength)
	}
	switch {
	case from.Kind == plugins.KindDecimal && to.Type == "string" && d.numbers[i] == nil && (from.Precision == 0 || from.Precision > 38):
		d.report(plugins.Warn, key, fmt.Sprintf(`give it a type that holds its values: "types": {%q: "decimal(38,10)"}`, from.Name),
			"column %q: the numbers become text, because Hive's DECIMAL ends at 38 digits", to.Name)
	case from.Kind == plugins.KindTime && to.Type == "string":
		d.report(plugins.Note, key, "", "column %q: the times become text, because Hive has no type for a time of day", to.Name)
	case from.Kind == plugins.KindTimestamp && to.Type == "timestamp":
		d.report(plugins.Note, key, "", "column %q: an instant becomes the wall clock of the job's zone, %s", to.Name, w.setup.Zone)
	}
}

// virtualColumns are the names that Hive keeps for itself (class VirtualColumn).
var virtualColumns = []string{"input__file__name", "block__offset__inside__file", "row__offset__inside__block", "raw__data__size", "row__id", "grouping__id"}

// checkName refuses a name that a new column cannot have.
func (w *writer) checkName(name string) error {
	switch {
	case name == "" || strings.ContainsAny(name, ".:,"):
		return w.fatal(plugins.ReasonSchema, w.renameHint(name), "%q cannot be the name of a column in Hive, which takes no dot, colon or comma", name)
	case slices.Contains(virtualColumns, name):
		return w.fatal(plugins.ReasonSchema, w.renameHint(name), "%q cannot be the name of a column in Hive, which has a virtual column of that name", name)
	}
	return nil
}

func (w *writer) renameHint(name string) string {
	return "give it another name in the writer's column list, or with " + w.renameSetting(name, "...")
}

// renameSetting spells the transform that renames a column. In a job with many tables, the other tables may lack that column.
func (w *writer) renameSetting(from, to string) string {
	if w.setup.Table == "" {
		return fmt.Sprintf(`"transform": {"rename": {%q: %q}}`, from, to)
	}
	return fmt.Sprintf(`"transform": {"rename": {%q: %q}, "optional": [%[1]q]}`, from, to)
}

// fitComment cuts a comment, and replaces control characters: they break the output of DESCRIBE, and Hive joins the comments
// of a table with the character 0.
func (d *definition) fitComment(of, comment string, limit int) string {
	var b strings.Builder
	units := 0
	for _, r := range comment {
		if units += utf16.RuneLen(r); units > limit {
			d.report(plugins.Warn, "createWith", "", "the comment of %s is cut to the %d characters that the metastore takes", of, limit)
			break
		}
		if unicode.IsControl(r) {
			r = ' '
		}
		b.WriteRune(r)
	}
	return b.String()
}

// designConstraints declares the key and NOT NULL. Each value of a static partition key may have all rows of the source, so
// these keys join the primary key. Before Hive 3 a constraint cannot have a partition key.
func (w *writer) designConstraints(d *definition, of *plugins.Definition, source []plugins.Column, designed []metastore.Column, release int) {
	if d.with(sqlddl.WithNotNull) && release >= 3 {
		for i, c := range designed {
			if of.Columns[i].NotNull && indexOf(d.Columns, c.Name) >= 0 {
				d.Declared.NotNull = append(d.Declared.NotNull, c.Name)
			}
		}
	}
	if !d.with(sqlddl.WithKey) || len(of.Key) == 0 || release < 2 || release < 3 && len(d.Keys) > 0 {
		return
	}
	for _, name := range of.Key {
		d.Declared.Key = append(d.Declared.Key, designed[slices.IndexFunc(source, func(c plugins.Column) bool { return c.Name == name })].Name)
	}
	for _, name := range w.config.keys {
		if w.config.static[name] != "" && !slices.Contains(d.Declared.Key, name) {
			d.Declared.Key = append(d.Declared.Key, name)
		}
	}
}

// declare adds the constraints. They only inform, so a refusal does not stop the load.
func (w *writer) declare(ctx context.Context) {
	declared := w.planned.Declared
	if declared.Key == nil && declared.NotNull == nil {
		return
	}
	err := w.withTableName(ctx, func(client *metastore.Client, t *metastore.Table) error { return client.Declare(ctx, t, declared) })
	if err != nil && ctx.Err() == nil {
		w.setup.Log.Warn("the table may lack its primary key and NOT NULL, which Hive does not enforce", "table", w.fullName(), "err", err)
	}
}
