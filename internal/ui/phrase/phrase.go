// Package phrase puts counts and settings into words. The findings of the packages in client/internal and the
// output of the commands use the same phrases.
package phrase

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Plural counts things: "1 split", "2 splits".
func Plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// Share counts some of all things: "2 of 3 tables", or "3 tables" if they are all.
func Share(n, all int, thing string) string {
	if n == all {
		return Plural(n, thing)
	}
	return fmt.Sprintf("%d of %s", n, Plural(all, thing))
}

// Values says what becomes of values that do not fit their column.
func Values(dialect plugins.Dialect) string {
	tool := map[plugins.Dialect]string{plugins.DialectFlinkX: "FlinkX", plugins.DialectDataX: "DataX"}[dialect]
	if tool == "" {
		return "a value that does not fit its column makes the row dirty"
	}
	return "values that do not fit their column are rounded or converted where " + tool + " does so; the summary of the run counts them as adjusted"
}

// ErrorLimit says an error limit in words.
func ErrorLimit(l job.ErrorLimit) string {
	var parts []string
	if l.Record == 0 || l.Percentage == 0 {
		return "the first dirty row fails the job"
	}
	if l.Record > 0 {
		parts = append(parts, fmt.Sprintf("above %d", l.Record))
	}
	if l.Percentage > 0 {
		parts = append(parts, fmt.Sprintf("above %v percent of the rows", l.Percentage))
	}
	if len(parts) == 0 {
		return "none: dirty rows never fail the job"
	}
	return "dirty rows fail the job: " + strings.Join(parts, ", or ")
}

// DirtyPlace says in one line where dirty rows go; empty if nowhere.
func DirtyPlace(d job.Dirty) string {
	text := ""
	if d.Location != "" {
		text = fmt.Sprintf("Hive table %s in %s", d.Table, d.Location)
		if d.Metastore == "" {
			text += ", no metastore: weft prints the statements that create it"
		} else {
			text += ", metastore " + d.Metastore
		}
	}
	if d.Path != "" {
		if text != "" {
			text += "; "
		}
		text += "FlinkX's four-column files in " + d.Path
	}
	return text
}

// DirtyAdvice says what would write the rows that were refused for a reason, in the words of a front end. It is empty
// if no setting would.
func DirtyAdvice(code plugins.RowCode, frontEnd remedy.FrontEnd) plugins.Advice {
	switch {
	case code != plugins.RowDelimiter:
		return remedy.None
	case frontEnd == remedy.Sqoop:
		return remedy.AsAdvice(`--hive-drop-import-delims removes line ends; --escaped-by '\\' keeps a field delimiter, but no line end; ` +
			`--null-string '\\N' keeps the text null apart from NULL`)
	}
	return frontEnd.Spell(remedy.Hint("%s writes a space for each delimiter and line end; in hdfs and txtfile, %s %s keep them",
		remedy.Writer("onDelimiter", "replace"), remedy.Writer("onDelimiter", "escape"), remedy.Writer("escapeCrlf", "true")))
}

// ByteLimit names the limit of a job's bytes per second, and what it means for an hour.
func ByteLimit(bytesPerSecond int64) string {
	return fmt.Sprintf("speed.byte limits the job to %d bytes a second, which is %.3g GB an hour", bytesPerSecond, float64(bytesPerSecond)*3600/1e9)
}

// ByteLimitHint says how to lift that limit.
func ByteLimitHint(dialect plugins.Dialect) string {
	if dialect == plugins.DialectDataX {
		return "remove it if you want no limit. DataX applies only the limit of each channel, and the wizard of DataX-Web always writes 1048576"
	}
	return "remove it if you want no limit"
}
