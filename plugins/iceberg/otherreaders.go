package iceberg

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Spark and Trino cannot read all that Iceberg allows. The settings names and types mend that in a new table.

// The values of WriterConfig.Names.
const namesKeep, namesLower = "keep", "lower"

// spelled returns a name as the table gets it.
func (c *WriterConfig) spelled(name string) string {
	if c.Names == namesLower {
		return strings.ToLower(name)
	}
	return name
}

// readerFindings warns of what a run gives the table that another engine cannot read.
func (w *writer) readerFindings(source []plugins.Column) (found []plugins.Finding) {
	d := w.design
	isNew := d.file == ""
	if name := w.fullName(); isNew && name != strings.ToLower(name) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "names",
			Text: "Trino cannot open " + w.subject() + ", because its name has capital letters"}.
			WithAdvice(remedy.Hint("add %s", remedy.Writer("names", "lower"))))
	}
	for i, at := range d.written {
		f := d.fields[at]
		if f.Type.hasTime() && (isNew || f.ID > d.base.LastColumn) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types",
				Text: fmt.Sprintf("Spark cannot read %s, because its column %q has the type time", w.subject(), f.Name)}.
				WithAdvice(remedy.Hint("add %s", remedy.Type.To("column "+source[i].Name+"=string"))))
		}
	}
	return found
}
