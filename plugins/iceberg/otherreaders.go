package iceberg

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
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

var primitiveType = lazyregexp.New(`^(boolean|int|long|float|double|date|time|timestamp|timestamptz|string|uuid|binary|decimal\([1-9]\d?, ?\d\d?\))$`)

func (c *WriterConfig) validateTypes() (f findings) {
	for key, name := range c.Types {
		f.refuse(!primitiveType().MatchString(strings.ToLower(strings.TrimSpace(name))), "types", fmt.Sprintf("%.100q: %.100q is no type of Iceberg", key, name),
			"use boolean, int, long, float, double, decimal(P,S), date, time, timestamp, timestamptz, string, uuid or binary")
	}
	return f
}

// chosenTypes returns the type that the job gives each column; "" for none.
func (w *writer) chosenTypes(columns []plugins.Column) ([]string, []plugins.Finding) {
	return (&sqlddl.Settings{Types: w.config.Types}).Overrides(columns, w.setup.Table != "")
}

// readerFindings warns of what a run gives the table that another engine cannot read.
func (w *writer) readerFindings(source []plugins.Column) (found []plugins.Finding) {
	d := w.design
	isNew := d.file == ""
	if name := w.fullName(); isNew && name != strings.ToLower(name) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "names", Hint: `add --writer names=lower; in a job, "names": "lower"`,
			Text: "Trino cannot open " + w.subject() + ", because its name has capital letters"})
	}
	for i, at := range d.written {
		f := d.fields[at]
		if f.Type.name == "time" && (isNew || f.ID > d.base.LastColumn) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Hint: fmt.Sprintf("add --type 'column %s=string'", source[i].Name),
				Text: fmt.Sprintf("Spark cannot read %s, because its column %q has the type time", w.subject(), f.Name)})
		}
	}
	return found
}
