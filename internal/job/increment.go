package job

import (
	"bytes"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/job/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// Range is what a back-fill reads: the values of increColumn above From, up to and including Until.
// Both are written like startLocation. Without From it begins where the first run of the job begins.
// Without Until it ends at the position.
type Range struct {
	From  string `json:"from,omitempty"`
	Until string `json:"until,omitempty"`
}

// checkIncrementalOverwrite checks for an incremental reader with a writer that overwrites. Each run then
// leaves only the new rows. That suits a table of changes. But it loses rows in a job that
// relied on FlinkX, which stores no position and reads the whole table each time.
func (l *loader) checkIncrementalOverwrite(content *jsontree.Node) {
	column := content.At("reader.parameter.increColumn")
	if column == nil || column.Text == "" || content.At("reader.parameter.reread") != nil {
		return
	}
	removal := l.removal()
	if !slices.Contains([]plugins.Extent{plugins.RemovesAll, plugins.RemovesPartitions, plugins.RemovesOthers}, removal.Extent) {
		return
	}
	path, at := contentPath+"writer.parameter."+removal.Key, whole(column)
	if setting := content.At("writer.parameter." + removal.Key); setting != nil {
		at = whole(setting)
	}
	start := content.At("reader.parameter.startLocation")
	if l.Dialect == plugins.DialectFlinkX && removal.Key != "mode" && (start == nil || start.Text == "") {
		l.fail(at, CodeUnsupported, path, "later runs would replace the whole table by the new rows alone: without startLocation, FlinkX reads all rows in every run, and weft only in the first",
			"remove increColumn to load the whole table each time, or set startLocation to keep only the new rows in the target")
		return
	}
	l.note(at, CodeApproximated, plugins.Warn, path, "each run overwrites its target with new rows, so older rows remain only in the targets of other days",
		`to keep all rows in one target, use a mode that does not delete them; "reread": false in the reader says that one fixed target needs only the new rows`)
}

// removal asks the job's writer what it removes. A writer with wrong settings removes nothing.
func (l *loader) removal() plugins.Removal {
	if l.Registry == nil {
		return plugins.Removal{}
	}
	writer, err := l.spec.NewWriter(l.Registry, "check", nil, nil)
	if err != nil {
		return plugins.Removal{}
	}
	defer func() { _ = writer.Close() }() // it has opened nothing
	return plugins.RemovalOf(writer)
}

// noteVariables stores the values that were put into reader and writer. It leaves out each value
// that also occurs in a secret.
func (l *loader) noteVariables() {
	sides := func(s *Spec) []byte { return slices.Concat(s.Reader.Config, s.Writer.Config) }
	var clear, masked []byte
	seen := map[string]bool{}
	for i, s := range l.origin.segments {
		name := strings.Trim(string(l.origin.text[s.in:s.in+s.length]), "${}")
		if !s.variable || name == "" || seen[name] || secretKey().MatchString(name) {
			continue
		}
		if seen[name] = true; clear == nil {
			clear, masked = sides(l.spec), sides(l.spec.Masked())
			l.spec.Variables = map[string]string{}
		}
		value := l.text[s.out:l.origin.segments[i+1].out]
		if n := bytes.Count(masked, value); n > 0 && n == bytes.Count(clear, value) {
			l.spec.Variables[name] = string(value)
		}
	}
}
