package web

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// field is the control of one setting. Its name is fieldPrefix, its kind, a colon, and its path as JSON.
type field struct {
	plugins.Setting
	ID, Name, Label string
	Description     description
	// Kind is text, number, boolean, choice, secret, lines or json. An object and a list of objects have Fields.
	Kind, Value, Placeholder string
	// Options are those of a choice.
	Options []string
	// IsSet says that the text has the setting, and IsNeeded that it must have it.
	IsSet, IsNeeded bool
	Fields          []field
	// Add and Remove are the actions of buttons.
	Add, Remove string
}

const fieldPrefix = "set:"

func fieldName(kind string, path jobtext.Path) string {
	text, _ := json.Marshal(path) // it has only strings and numbers
	return fieldPrefix + kind + ":" + string(text)
}

// fields returns the controls of the object at a path. Settings of old dialects appear only if the text has them.
func (e *editor) fields(path jobtext.Path, settings []plugins.Setting) (list []field) {
	object := e.text.Get(path)
	for _, s := range settings {
		if strings.Contains(s.Key, ".") {
			continue
		}
		names := append([]string{s.Key}, s.Aliases...)
		key := names[max(slices.IndexFunc(names, func(name string) bool { return object.Get(name) != nil }), 0)]
		f := e.field(path.To(key), s, settingsInside(settings, s.Key))
		f.IsNeeded = s.Level == plugins.LevelRequired && !slices.ContainsFunc(s.Unless, func(other string) bool { return object.Get(other) != nil })
		if f.IsSet || s.Level != plugins.LevelOld && !s.Ignored {
			list = append(list, f)
		}
	}
	return list
}

// settingsInside returns the settings of an object, or of the objects in a list, by their keys there.
func settingsInside(settings []plugins.Setting, key string) (inner []plugins.Setting) {
	for _, s := range settings {
		for _, prefix := range []string{key + ".", key + "[]."} {
			if rest, ok := strings.CutPrefix(s.Key, prefix); ok {
				s.Key = rest
				inner = append(inner, s)
			}
		}
	}
	return inner
}

var idEscapes = strings.NewReplacer("job.content[0].", "", "job.", "", "parameter.", "", ".", "-", "[", "-", "]", "", " ", "_")

func (e *editor) field(path jobtext.Path, s plugins.Setting, inner []plugins.Setting) field {
	n := e.text.Get(path)
	f := field{Setting: s, ID: "f-" + idEscapes.Replace(path.String()), Kind: kindOf(s, n, len(inner) > 0), IsSet: n != nil, Value: e.text.Text(path)}
	f.Label, f.Description = e.labelOf(s.Key), e.chinese.describe(s.Doc, e.lang)
	if f.Kind == "secret" && s.Key == "password" { // its description is for those who write the file
		f.Description = description{e.call.text("editor.passwordHelp"), e.lang}
	}
	if f.Placeholder = s.Default; strings.HasPrefix(s.Default, `"`) {
		_ = json.Unmarshal([]byte(s.Default), &f.Placeholder) // otherwise it stays JSON
	}
	f.Name, f.Remove = fieldName(f.Kind, path), fieldName("remove", path)
	switch f.Kind {
	case "object":
		f.Fields = e.fields(path, inner)
	case "objects":
		for i := range n.Len() {
			f.Fields = append(f.Fields, e.field(path.To(i), plugins.Setting{Key: fmt.Sprintf("%s %d", f.Label, i+1), Type: "object"}, inner))
		}
		f.Add = fieldName("add", path.To(n.Len()))
	case "json":
		f.Value = string(e.text.Raw(path))
	case "lines":
		for _, item := range cmp.Or(n, &jsontree.Node{}).Items {
			f.Value += item.Text + "\n"
		}
		if f.Value = strings.TrimSuffix(f.Value, "\n"); strings.HasPrefix(s.Type, "string") && n.Len() == 0 {
			f.Name = fieldName("textOrLines", path)
		}
	case "secret":
		if jobfile.IsClear(f.Value) {
			f.Value = ""
		}
	case "boolean", "choice":
		if f.Options = s.Values; f.Kind == "boolean" {
			f.Options = []string{"true", "false"}
		}
		if f.Value != "" && !slices.Contains(f.Options, f.Value) { // a variable, or another spelling
			f.Options = append(slices.Clone(f.Options), f.Value)
		}
	}
	return f
}

// labelOf names a setting in words. A key that the catalogue lacks is cut into its words.
func (c *call) labelOf(key string) string {
	if label := c.text("label." + key); label != "label."+key {
		return label
	}
	var words []rune
	for i, r := range key {
		switch {
		case i == 0:
			words = append(words, unicode.ToUpper(r))
		case unicode.IsUpper(r) && unicode.IsLower(rune(key[i-1])):
			words = append(words, ' ', unicode.ToLower(r))
		default:
			words = append(words, r)
		}
	}
	return string(words)
}

// kindOf chooses the control of a setting. A value that no simpler one can hold is edited as JSON. n may be nil.
func kindOf(s plugins.Setting, n *jsontree.Node, hasInner bool) string {
	single, elements, isList := strings.Cut(s.Type, "list of ")
	n = cmp.Or(n, &jsontree.Node{})
	isNone := n.Kind == jsontree.Null
	all := func(fits func(*jsontree.Node) bool) bool {
		return isNone || n.Kind == jsontree.Array && !slices.ContainsFunc(n.Items, func(item *jsontree.Node) bool { return !fits(item) })
	}
	isLine := func(n *jsontree.Node) bool {
		return n.Kind == jsontree.String && n.Text != "" && n.Text == strings.TrimSpace(n.Text) && !strings.ContainsAny(n.Text, "\r\n")
	}
	switch {
	case s.Type == "secret" && n.Scalar():
		return "secret"
	case s.Type == "object" && hasInner && (isNone || n.Kind == jsontree.Object):
		return "object"
	case strings.HasPrefix(elements, "strings") && (all(isLine) || single != "" && isLine(n)):
		return "lines"
	case strings.Contains(elements, "objects") && hasInner && all(func(n *jsontree.Node) bool { return n.Kind == jsontree.Object }):
		return "objects"
	case isList || !n.Scalar() || s.Type == "object" || s.Type == "any" || strings.ContainsFunc(n.Text, func(r rune) bool { return r < ' ' }):
		return "json"
	case s.Type == "boolean":
		return "boolean"
	case len(s.Values) > 0 && strings.HasPrefix(s.Type, "string"):
		return "choice"
	case s.Type == "number", n.Kind == jsontree.Number:
		return "number"
	}
	return "text"
}

// parseFieldName undoes fieldName.
func parseFieldName(name string) (kind string, path jobtext.Path, ok bool) {
	kind, text, _ := strings.Cut(strings.TrimPrefix(name, fieldPrefix), ":")
	if json.Unmarshal([]byte(text), &path) != nil || len(path) == 0 {
		return "", nil, false
	}
	for i, step := range path {
		if index, isIndex := step.(float64); isIndex {
			path[i] = int(index)
		} else if _, isKey := step.(string); !isKey {
			return "", nil, false
		}
	}
	return kind, path, true
}

// setField puts the value of a control into the text. An empty one removes the setting.
func (e *editor) setField(name string) error {
	kind, path, ok := parseFieldName(name)
	if !ok {
		return e.refusal(http.StatusBadRequest, "editor.unchanged", "")
	}
	before := *e.text
	var err error
	switch value := strings.ReplaceAll(e.r.PostFormValue(name), "\r\n", "\n"); {
	case kind == "add":
		err = e.text.Set(path, jobtext.Pairs{})
	case kind == "secret" && value == "":
	case kind == "secret":
		return e.draft.SetSecret(e.text, path, value)
	case kind == "remove", value == "", kind != "text" && strings.TrimSpace(value) == "":
		err = e.removeField(path)
	default:
		err = e.text.Set(path, valueOfField(kind, value))
	}
	if err != nil {
		return err
	}
	removed, err := e.draft.ForgetPasswords(&before, e.text)
	if removed {
		e.notice = e.call.text("editor.passwordRemoved")
	}
	return err
}

// removeField removes a setting. It also removes an object that is empty then, because `"errorLimit": {}` means no limit.
func (e *editor) removeField(path jobtext.Path) error {
	err := e.text.Remove(path)
	if parent := path[:len(path)-1]; err == nil && len(parent) > 2 && strings.Join(strings.Fields(string(e.text.Raw(parent))), "") == "{}" {
		if key, isKey := parent[len(parent)-1].(string); isKey && key != "parameter" {
			return e.removeField(parent)
		}
	}
	return err
}

// valueOfField returns what jobtext.Text.Set takes. The loader reports a wrong value.
func valueOfField(kind, value string) any {
	switch trimmed := strings.TrimSpace(value); kind {
	case "json":
		return jobtext.Raw(trimmed)
	case "number", "boolean":
		if n, problems := jsontree.Parse([]byte(trimmed), jsontree.Standard); len(problems) == 0 && (n.Kind == jsontree.Number || n.Kind == jsontree.Bool) {
			return jobtext.Raw(n.Text)
		}
		return trimmed // a string that is one variable counts as a number
	case "lines", "textOrLines":
		var lines []string
		for line := range strings.Lines(trimmed) {
			if line = strings.TrimSpace(line); line != "" {
				lines = append(lines, line)
			}
		}
		if len(lines) == 1 && kind == "textOrLines" {
			return lines[0]
		}
		return lines
	}
	return value
}

// fieldGroups has the controls that most jobs need, and the others.
type fieldGroups struct {
	ID               string
	Common, Advanced []field
	// Changed counts the advanced ones that the text has.
	Changed int
}

func groupFields(id string, list []field) fieldGroups {
	g := fieldGroups{ID: id}
	isRequired := func(f field) bool { return f.Level == plugins.LevelRequired }
	required := slices.DeleteFunc(slices.Clone(list), func(f field) bool { return !isRequired(f) })
	for _, f := range append(required, slices.DeleteFunc(list, isRequired)...) {
		if f.Level == plugins.LevelRequired || f.Level == plugins.LevelCommon {
			g.Common = append(g.Common, f)
		} else if g.Advanced = append(g.Advanced, f); f.IsSet {
			g.Changed++
		}
	}
	return g
}

// takeFields removes the controls with these keys from a list, and returns them in the order of the keys.
func takeFields(list *[]field, keys ...string) (taken []field) {
	for _, key := range keys {
		if i := slices.IndexFunc(*list, func(f field) bool { return f.Key == key }); i >= 0 {
			taken, *list = append(taken, (*list)[i]), slices.Concat((*list)[:i], (*list)[i+1:])
		}
	}
	return taken
}
