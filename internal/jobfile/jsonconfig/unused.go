package jsonconfig

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// ReportUnused reports the known keys of an object, at any depth, that have no effect in this job. Some never apply at their
// place, and some only with another file type or mode; see the tag when of plugins.Setting.
func (d *Decoder) ReportUnused(n *jsontree.Node, settings []Described, path string) {
	for i, item := range n.Items {
		d.ReportUnused(item, settings, fmt.Sprintf("%s[%d]", path, i))
	}
	for i := range n.Members {
		m := &n.Members[i]
		s, isKnown := findSetting(settings, m.Key)
		if !isKnown || s.Ignored || s.isDefault(m.Value) {
			continue
		}
		at := jsontree.JoinPath(path, m.Key)
		switch reason := d.unmetCondition(s, n, settings); {
		case s.neverApplies && d.lenient(): // the editors of old jobs leave such keys in every column
		case s.neverApplies:
			d.key(m, diag.CodeIgnored, plugins.Warn, at, fmt.Sprintf("option %q has no effect here", m.Key), "remove it")
		case reason != "" && d.lenient(): // DataX demands some of them
			d.key(m, diag.CodeIgnored, plugins.Note, at, fmt.Sprintf("option %q has no effect %s", m.Key, reason), "")
		case reason != "":
			d.key(m, diag.CodeIgnored, plugins.Warn, at, fmt.Sprintf("option %q has no effect %s", m.Key, reason), "remove it")
		case len(s.Inner) > 0:
			d.ReportUnused(m.Value, s.Inner, at)
		}
	}
}

func findSetting(settings []Described, key string) (Described, bool) {
	at := slices.IndexFunc(settings, func(s Described) bool { return s.Key == key || slices.Contains(s.Aliases, key) })
	if at < 0 {
		return Described{}, false
	}
	return settings[at], true
}

// isDefault reports whether a value only repeats what holds without it.
func (s Described) isDefault(n *jsontree.Node) bool {
	if s.Default == "" {
		return jsontree.IsEmpty(n) || n.Kind == jsontree.Bool && n.Text == "false"
	}
	return n.Kind == jsontree.Null || n.Scalar() && string(n.JSON()) == s.Default
}

// unmetCondition returns the first condition of the setting that its object does not meet, as the end of a sentence.
func (d *Decoder) unmetCondition(s Described, object *jsontree.Node, siblings []Described) string {
	for condition := range strings.FieldsSeq(s.when) {
		key, values, _ := strings.Cut(condition, "=")
		if key == "dialect" && values != string(d.Dialect) {
			return "in this kind of job"
		}
		key, isNegated := strings.CutSuffix(key, "!")
		other, isKnown := findSetting(siblings, key)
		given := ""
		for _, name := range append([]string{key}, other.Aliases...) {
			if n := object.Get(name); n != nil && !jsontree.IsEmpty(n) {
				given = cmp.Or(strings.TrimSpace(n.Text), n.Kind.String())
			}
		}
		switch isListed := slices.Contains(strings.Split(values, ","), strings.ToLower(given)); {
		case !isKnown || isListed != isNegated:
		case given == "":
			return "without " + key
		default:
			return fmt.Sprintf("with %s %q", key, given)
		}
	}
	return ""
}
