package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

// setAll applies settings that are written as key=value. known describes them, and flag names them in errors. The loader
// of the job reports unknown keys and wrong values.
func setAll(to map[string]any, pairs []string, known []plugins.Setting, flag string) error {
	for i, pair := range pairs {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" { // the text may be a password
			return errcode.New(errcode.Usage, fmt.Sprintf("%s number %d", flag, i+1), errors.New("want KEY=VALUE"))
		}
		set(to, "", key, text, known)
	}
	return nil
}

// set stores one value. A dot in key leads into an object, unless prefix is one with keys of the user's choice.
func set(to map[string]any, prefix, key, text string, known []plugins.Setting) {
	if receiver, field, ok := strings.Cut(key, "."); ok && prefix == "notices." {
		setOfReceiver(to, receiver, field, text)
		return
	}
	isFree := prefix != "" && !slices.ContainsFunc(known, func(s plugins.Setting) bool { return strings.HasPrefix(s.Key, prefix) })
	if isFree {
		to[key] = text
		return
	}
	first, rest, isNested := strings.Cut(key, ".")
	var setting plugins.Setting
	for _, s := range known {
		if name, ok := strings.CutPrefix(s.Key, prefix); ok && !strings.Contains(name, ".") && (name == first || slices.Contains(s.Aliases, first)) {
			setting, first = s, name
		}
	}
	if !isNested {
		to[first] = valueOf(text, setting.Type)
		return
	}
	inner, ok := to[first].(map[string]any)
	if !ok {
		inner = map[string]any{}
		to[first] = inner
	}
	set(inner, prefix+first+".", rest, text, known)
}

// setOfReceiver stores a setting of a receiver of notices, whose name is of the user's choice.
func setOfReceiver(receivers map[string]any, name, key, text string) {
	receiver, ok := receivers[name].(map[string]any)
	if !ok {
		receiver = map[string]any{}
		receivers[name] = receiver
	}
	receiver[key] = text
	if key == "on" || key == "to" {
		receiver[key] = valueOf(text, "list of strings")
	}
}

// valueOf reads a text as a value of a plugins.Setting's type. A list is JSON, or has commas between its elements.
func valueOf(text, typ string) any {
	single, _, isList := strings.Cut(typ, "list of")
	takesText := strings.Contains(single, "string") || single == "secret" || single == "duration"
	isJSON := json.Valid([]byte(text))
	switch {
	case isJSON && (isList && strings.HasPrefix(text, "[") || strings.Contains(single, "object") && strings.HasPrefix(text, "{")),
		strings.Contains(single, "boolean") && (text == "true" || text == "false"):
		return json.RawMessage(text)
	case takesText:
		return text
	case isList:
		return strings.Split(text, ",")
	case isJSON:
		return json.RawMessage(text)
	}
	return text
}
