package jobfile

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/oldkeys"
	"github.com/weft-hadoop/weft/plugins"
)

// reportGuess reports a guessed dialect, what the other one would change in this job, and how to
// choose. It is a warning if the guess decides which rows and files the target gets.
func (l *loader) reportGuess(root *jsontree.Node) []diag.Issue {
	if !l.detection.guessed || contentOf(root) == nil {
		return nil
	}
	other := otherDialect(l.Dialect)
	f := diag.Issue{At: diag.NoPlace, Code: diag.CodeApproximated, Severity: plugins.Note,
		Hint: fmt.Sprintf("--dialect %s confirms this, --dialect %s changes it", l.Dialect, other)}
	reason := "nothing in the file belongs to one tool alone"
	if len(l.detection.signs) > 0 {
		reason = "it has " + strings.Join(l.detection.signs, ", ")
	}
	changes := l.otherDefaults(root)
	if name := contentOf(root).At("writer.parameter.fileName"); name != nil && name.Text != "" && stemOf(l.spec.Writer.Plugin, "writer") == "hdfs" {
		f.At = diag.Whole(name)
		changes = append(changes, "fileName is the beginning of file names for DataX, a folder below path for FlinkX")
	}
	limit := errorLimitChange(root.At("job.setting.errorLimit"))
	if len(changes) > 0 || limit != "" && l.Dialect == datax { // FlinkX's limits are the stricter ones
		f.Severity = plugins.Warn
	}
	if limit != "" {
		changes = append(changes, limit)
	}
	changes = append(changes, "each tool converts numbers and times in its own way")
	f.Text = fmt.Sprintf("read by the rules of %s, since %s. %s has other rules: %s", toolName(l.Dialect), reason, toolName(other), strings.Join(changes, "; "))
	return []diag.Issue{f}
}

// errorLimitChange says how the tools differ on an errorLimit, or returns "".
func errorLimitChange(limit *jsontree.Node) string {
	percent, record := limit.Get("percentage"), limit.Get("record")
	switch {
	case limit == nil:
		return "without errorLimit DataX tolerates every dirty row, FlinkX none"
	case percent == nil || isOneOf(record, "0"):
		return ""
	case record != nil:
		return "errorLimit.percentage has no effect beside record for DataX, and is a second limit for FlinkX"
	case strings.Trim(percent.Text, "0.") != "":
		return "errorLimit.percentage is a fraction for DataX, percent for FlinkX"
	}
	return ""
}

// otherDefaults describes the keys that the job leaves out and for which DataX and FlinkX have
// other defaults, which weft follows.
func (l *loader) otherDefaults(root *jsontree.Node) []string {
	var changes []string
	for _, which := range []string{"reader", "writer"} {
		side := contentOf(root).Get(which)
		scope := l.scopeOf(side, which)
		for _, k := range oldkeys.All() {
			if k.Scope != scope || !k.ReadIn(datax) || side.At("parameter."+k.Path) != nil {
				continue
			}
			lines := oldkeys.Find(scope, k.Path)
			if other := lineOf(lines, flinkx); k == lineOf(lines, datax) && other != nil && followsDefault(k) && followsDefault(other) && k.Default != other.Default {
				changes = append(changes, fmt.Sprintf("the %s's %s is %s for DataX, %s for FlinkX", which, k.Path, k.Default, other.Default))
			}
		}
	}
	return changes
}

func followsDefault(k *oldkeys.Key) bool {
	return k.Verdict == oldkeys.Implemented && k.Default != "" && k.Reason == ""
}
