package jobfile

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/oldkeys"
	"github.com/weft-hadoop/weft/plugins"
)

// usedKey is a key of a job file that the list of the old tools' keys knows.
type usedKey struct {
	member *jsontree.Member
	scope  oldkeys.Scope
	path   string // in the list: "column.format"
	key    string // for messages: "job.content[0].reader.parameter.column[2].format"
	// around are the objects that hold it, the nearest first, up to the parameters.
	around []*jsontree.Node
	lines  []*oldkeys.Key
	// below has the letters of the tools that read keys inside it.
	below string
}

// usedKeys returns the keys of the file that an old tool reads, in their order.
func (l *loader) usedKeys(root *jsontree.Node) []usedKey {
	var list []usedKey
	var walk func(n *jsontree.Node, parent usedKey)
	walk = func(n *jsontree.Node, parent usedKey) {
		for i, item := range n.Items {
			element := parent
			element.key += fmt.Sprintf("[%d]", i)
			walk(item, element)
		}
		last, around := n.MembersByKey(), append([]*jsontree.Node{n}, parent.around...)
		for i := range n.Members {
			m := &n.Members[i]
			u := usedKey{member: m, scope: parent.scope, path: jsontree.JoinPath(parent.path, m.Key), key: jsontree.JoinPath(parent.key, m.Key), around: around}
			if last[m.Key] != m {
				continue
			}
			if which, ok := parametersOf[u.path]; ok && n.Get("name") != nil {
				walk(m.Value, usedKey{scope: l.scopeOf(n, which), key: u.key})
				continue
			}
			u.lines, u.below = oldkeys.Find(u.scope, u.path), oldkeys.ToolsBelow(u.scope, u.path)
			if len(u.lines) > 0 || u.below != "" {
				list = append(list, u)
			}
			if u.below != "" {
				walk(m.Value, u)
			}
		}
	}
	if root != nil {
		walk(root, usedKey{})
	}
	return list
}

var parametersOf = map[string]string{"job.content.reader.parameter": "reader", "job.content.writer.parameter": "writer"}

// scopeOf returns the scope of the parameters of a reader or writer.
func (l *loader) scopeOf(side *jsontree.Node, which string) oldkeys.Scope {
	name := ""
	if n := side.Get("name"); n != nil {
		name = n.Text
	}
	p, _ := l.findPlugin(which, name)
	return oldkeys.Scope{Side: which, Plugin: cmp.Or(p.Name, stemOf(name, which))}
}

// lineOf returns the first line of a dialect's tools, or nil.
func lineOf(lines []*oldkeys.Key, d plugins.Dialect) *oldkeys.Key {
	if i := slices.IndexFunc(lines, func(k *oldkeys.Key) bool { return k.ReadIn(d) }); i >= 0 {
		return lines[i]
	}
	return nil
}

// readIn reports whether a tool of the dialect reads the key, or a key inside it.
func (u *usedKey) readIn(d plugins.Dialect) bool {
	return lineOf(u.lines, d) != nil || (&oldkeys.Key{Tools: u.below}).ReadIn(d)
}

// applyKeyList refuses the keys that would change the result in the job's tool and that weft does
// not implement. For the tool's other keys it replaces the warning "unknown" by the reason why they
// have no effect.
func (l *loader) applyKeyList(root *jsontree.Node) {
	if l.Dialect == plugins.DialectNative {
		return
	}
	reported := make(map[diag.Place]int) // what the decoder said about each key
	for i, f := range l.issues {
		if f.Code == diag.CodeUnknownKey || f.Code == diag.CodeIgnored {
			reported[f.At] = i
		}
	}
	replaced, told := make(map[int]bool), make(map[string]bool)
	for _, u := range l.usedKeys(root) {
		i, isReported := reported[diag.KeyPlace(u.member)]
		isUnknown := isReported && l.issues[i].Code == diag.CodeUnknownKey
		f, ok := l.judge(&u, isUnknown)
		if !ok {
			continue
		}
		if isReported {
			replaced[i] = true
		}
		if once := u.scope.Side + " " + u.path; f.Severity == plugins.Fail || !told[once] { // columns repeat their keys
			told[once] = true
			f.At, f.Key = diag.KeyPlace(u.member), u.key
			l.issues = append(l.issues, f)
		}
	}
	var kept []diag.Issue
	for i, f := range l.issues {
		if !replaced[i] {
			kept = append(kept, f)
		}
	}
	l.issues = kept
}

// judge returns what the list says about a key, or false if it adds nothing to the decoder's word.
func (l *loader) judge(u *usedKey, isUnknown bool) (diag.Issue, bool) {
	k, key := lineOf(u.lines, l.Dialect), u.member.Key
	if k == nil && l.detection.guessed {
		k = lineOf(u.lines, otherDialect(l.Dialect))
	}
	// The keys inside an object are judged one by one.
	hasVerdict := k != nil && k.Reason != "" && (u.below == "" || u.member.Value.Kind != jsontree.Object)
	if hasVerdict && k.Matters(u.member.Value, u.around...) && (k.IfKey != "" || !l.isDecoded(u)) && !restatesColumns(u) {
		switch k.Verdict {
		case oldkeys.Refused:
			return diag.Issue{Code: diag.CodeUnsupported, Severity: plugins.Fail, Text: fmt.Sprintf("option %q is not supported: %s", key, k.Reason), Hint: k.Hint}, true
		case oldkeys.Warned:
			return diag.Issue{Code: diag.CodeIgnored, Severity: plugins.Warn, Text: fmt.Sprintf("option %q has no effect: %s", key, k.Reason), Hint: k.Hint}, true
		}
	}
	note := diag.Issue{Code: diag.CodeIgnored, Severity: plugins.Note, Text: fmt.Sprintf("option %q has no effect", key)}
	switch {
	case !isUnknown, k != nil && k.Verdict == oldkeys.Implemented:
		return diag.Issue{}, false
	case k == nil && !u.readIn(l.Dialect):
		other := otherDialect(l.Dialect)
		return diag.Issue{Code: diag.CodeUnknownKey, Severity: plugins.Warn, Text: fmt.Sprintf("option %q is ignored, as in %s", key, toolName(l.Dialect)),
			Hint: fmt.Sprintf("only %s reads it; --dialect %s reads the job by its rules", toolName(other), other)}, true
	case k != nil && k.Verdict == oldkeys.NoEffect:
		note.Hint = k.Reason
	case k != nil:
		note.Text += " in this job"
	}
	return note, true
}

// isDecoded reports whether the plugin has a setting for the key. Then the plugin judges its value.
func (l *loader) isDecoded(u *usedKey) bool {
	t := l.configs[u.scope.Side]
	for key := range strings.SplitSeq(u.path, ".") {
		for t != nil && (t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice) {
			t = t.Elem()
		}
		if t == nil || t.Kind() != reflect.Struct {
			return false
		}
		f, ok := jsonconfig.FieldsOf(t).Find(key)
		if !ok || f.Ignored {
			return false
		}
		t = f.Type
	}
	return true
}
