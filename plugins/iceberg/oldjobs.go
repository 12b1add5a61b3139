package iceberg

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// adoptOldSettings gives the settings the meaning that they have in Addax or ChunJun. It may be repeated.
func (c *WriterConfig) adoptOldSettings() (f fault.Findings) {
	c.oldMode = cmp.Or(c.oldMode, strings.ToLower(c.WriteMode), modeAppend)
	tool, replacing, meaning := "Addax", modeTruncate, modeOverwrite
	if c.dialect == plugins.DialectFlinkX {
		tool, replacing, meaning = "ChunJun", modeOverwrite, modePartitions
		c.CatalogType = cmp.Or(c.CatalogType, catalogHive)
		f = append(f, plugins.Finding{Severity: plugins.Warn, Key: "writeMode",
			Text: "weft writes every row; ChunJun may keep only one of several equal rows"})
	}
	c.WriteMode = modeAppend
	switch c.oldMode {
	case replacing:
		c.WriteMode = meaning
	case modeAppend, "insert":
	default:
		f.Refuse(true, "writeMode", fmt.Sprintf("%s has no mode %q, and appends the rows", tool, c.oldMode),
			"write append to keep that, or "+replacing+" to replace rows")
	}
	return f
}

// matchByPosition follows Addax and ChunJun, which fill the table from left to right, whatever names the job has.
func (w *writer) matchByPosition(d *design, columns []plugins.Column) error {
	const hint = "list all columns of the table in its order, in the reader and in the writer"
	if len(columns) != len(d.fields) {
		return fault.Fatal(plugins.ReasonSchema, hint, "the reader has %d columns, but %s has %d", len(columns), w.subject(), len(d.fields))
	}
	for i, name := range w.config.Column.names() {
		if indexOfName(d.fields, name) != i {
			return fault.Fatal(plugins.ReasonSchema, hint, "the job's tool writes by position, so it puts the column %q into %q", name, d.fields[i].Name)
		}
	}
	row, _, err := rowType(d.fields)
	if err != nil {
		return err
	}
	for i, part := range row.Parts {
		if part.Nesting == hivetype.Array && w.dialect == plugins.DialectDataX {
			return fault.Fatal(plugins.ReasonSchema, "use a native job whose reader delivers JSON arrays",
				"the list %q is not supported: Addax fills it by cutting a text at its commas", d.fields[i].Name)
		}
	}
	d.written = lake.UpTo(len(columns))
	return nil
}

// withOldRules lets the columns of an Addax job take the values that Addax converts. It rounds no decimal.
//
// A number that is too large for an int makes its row dirty, whereas Addax stores its lowest bits. A decimal with too many
// places is dirty too, and timestamptz works; both fail a job in Addax. A job of ChunJun converts by the rules of weft.
func (w *writer) withOldRules(columns []plugins.Column) []plugins.Column {
	for i, c := range columns {
		switch {
		case w.dialect != plugins.DialectDataX, c.Kind == plugins.KindDecimal:
		case c.Kind == plugins.KindInt64:
			columns[i].Rules = plugins.RulesOf(w.dialect, "hbase") // both writers cut fractions off
		default:
			columns[i].Rules = plugins.RulesOf(w.dialect, "iceberg")
		}
	}
	return columns
}
