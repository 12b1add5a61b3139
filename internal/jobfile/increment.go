package jobfile

import (
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

// checkIncrementalOverwrite checks for an incremental reader with a writer that overwrites. Each run then
// leaves only the new rows. That suits a table of changes. But it loses rows in a job that
// relied on FlinkX, which stores no position and reads the whole table each time.
func (l *loader) checkIncrementalOverwrite(content *jsontree.Node) {
	column := content.At("reader.parameter.increColumn")
	if column == nil || column.Text == "" || content.At("reader.parameter.reread") != nil {
		return
	}
	removal := l.removal()
	if !ledger.ReplacesRows(removal) {
		return
	}
	path, at := contentPath+"writer.parameter."+removal.Key, diag.Whole(column)
	if setting := content.At("writer.parameter." + removal.Key); setting != nil {
		at = diag.Whole(setting)
	}
	start := content.At("reader.parameter.startLocation")
	if l.Dialect == plugins.DialectFlinkX && removal.Key != "mode" && (start == nil || start.Text == "") {
		l.fail(at, diag.CodeUnsupported, path, "later runs would replace the whole table by the new rows alone: without startLocation, FlinkX reads all rows in every run, and weft only in the first",
			"remove increColumn to load the whole table each time, or set startLocation to keep only the new rows in the target")
		return
	}
	l.note(at, diag.CodeApproximated, plugins.Warn, path, "each run overwrites its target with new rows, so older rows remain only in the targets of other days",
		`to keep all rows in one target, use a mode that does not delete them; "reread": "nothing" in the reader says that one fixed target needs only the new rows`)
}

// removal asks the job's writer what it removes. A writer with wrong settings removes nothing.
func (l *loader) removal() plugins.Removal {
	if l.Registry == nil {
		return plugins.Removal{}
	}
	removal, _ := l.spec.Removal(l.Registry) // the loader reports wrong settings
	return removal
}
