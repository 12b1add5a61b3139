package sqlddl

import (
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// checkTypeText refuses a text that would be more than the type of one column in a statement.
func checkTypeText(typ string) error {
	syntax := sqltext.Syntax{Quotes: "'\"`"}
	if why := syntax.Unbalanced(typ); why != "" {
		return fmt.Errorf("%.100q is no type: %s", typ, why)
	}
	isMore := len(syntax.SplitList(typ)) > 1
	for t := range syntax.Scan(typ) {
		isMore = isMore || t.Kind == sqltext.Comment || t.Text == ";" || t.Text == "#"
	}
	if isMore {
		return errors.New("write one type, without a comment or a semicolon")
	}
	return nil
}

// applyChoices gives each column what the setting types says about it, in this run or an earlier one.
func (d *designer) applyChoices() {
	r := schemachange.ChoiceRequest{Types: d.Types, Source: d.Columns, Earlier: d.Known.choices(), IsDeclared: d.Definition != nil, ManyTables: d.ManyTables}
	r.Table = schemachange.TableNames(pick.If(d.Definition == nil, d.Name.Name, ""), d.Definition)
	for _, c := range d.table.Columns {
		r.Names = append(r.Names, c.Name)
	}
	isByJSON := func(c schemachange.Choice) bool { return c.Key == "json" }
	if r.Types["json"] != "" || slices.ContainsFunc(r.Earlier, isByJSON) {
		r.Source = d.withDeclaredJSON()
	}
	chosen, found := schemachange.Choose(r)
	d.report(found...)
	d.table.Chosen = chosen
	for i := range d.table.Columns {
		d.table.Columns[i].Choice = chosen.Of[i]
	}
}

// withDeclaredJSON returns the reader's columns with the type json where the table declares that. MariaDB reports longtext.
func (d *designer) withDeclaredJSON() []plugins.Column {
	columns := slices.Clone(d.Columns)
	for i := range columns {
		if d.Definition != nil && i < len(d.Definition.Columns) && d.Definition.Columns[i].Type == "json" {
			columns[i].SourceType = "json"
		}
	}
	return columns
}

// choices returns a copy of Choices. m may be nil.
func (m *Made) choices() []schemachange.Choice {
	if m == nil {
		return nil
	}
	return slices.Clone(m.Choices)
}

// IsChosen reports whether the setting types has given a column its type.
func (m *Made) IsChosen(column string) bool {
	return slices.ContainsFunc(m.choices(), func(c schemachange.Choice) bool { return c.Column == column })
}

// keepFormerType returns the former type in place of today's, if the column has it and the user has not
// asked for the better one. The design must have it, because the limits of keys and the defaults depend on it.
func (d *designer) keepFormerType(c *Column, today Type, inKey bool) Type {
	if today.Former == nil || today.Former.Name == today.Name {
		return today
	}
	former := *today.Former
	c.Former = former.Name
	if d.Known == nil || d.Rebuild || c.Choice.IsAuto {
		return today
	}
	made, isMade := d.Known.Types[c.Name]
	isFitted := inKey && isMade && made != unknown && made != today.Name && // Dialect.Fit has given it a length
		d.dialect.Parse(made).Kind == plugins.KindString && d.dialect.Parse(former.Name).Kind == plugins.KindString &&
		d.dialect.Covers(former.Name, made)
	if made != former.Name && !isFitted {
		return today
	}
	c.Former, c.Better, c.IsMeasured = "", today.Name, false
	former.Warning = "" // the summary names the better type
	return former
}
