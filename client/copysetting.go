package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/override"
	"github.com/weft-hadoop/weft/plugins"
)

// setAll applies settings that are written as key=value. known describes them, and flag names them in errors. The loader
// of the job reports unknown keys and wrong values.
func setAll(to map[string]any, pairs []string, known []plugins.Setting, flag string) error {
	isFixed := func(key string, value any) bool {
		return choosesRows(key, value) && (key != "column" || flag == "--reader") // those of a writer follow from the source
	}
	return (&settingsEditor{flag: flag, known: known, isFixed: isFixed}).setAll(to, pairs)
}

// settingsEditor applies the keys of one flag. It refuses to replace a value that the user has given, unless that is harmless.
type settingsEditor struct {
	flag  string
	known []plugins.Setting
	// isFixed reports whether a setting that was there before comes from the user. Any other is a default.
	isFixed func(key string, value any) bool

	// fixed has those settings. given has the keys that the flag has set, and the objects around them.
	fixed, given map[string]bool
}

func (e *settingsEditor) setAll(to map[string]any, pairs []string) error {
	e.fixed, e.given = map[string]bool{}, map[string]bool{}
	for key, value := range to {
		e.fixed[key] = e.isFixed(key, value)
	}
	for i, pair := range pairs {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" { // the text may be a password
			return errcode.New(errcode.Usage, fmt.Sprintf("%s number %d", e.flag, i+1), errors.New("want KEY=VALUE"))
		}
		if err := e.set(to, "", key, text); err != nil {
			return err
		}
	}
	return nil
}

// set stores one value. A dot in key leads into an object, unless prefix is one with keys of the user's choice.
func (e *settingsEditor) set(to map[string]any, prefix, key, text string) error {
	first, rest, isNested := strings.Cut(key, ".")
	var setting plugins.Setting
	hasKnownKeys := prefix == ""
	for _, s := range e.known {
		name, isInside := strings.CutPrefix(s.Key, prefix)
		hasKnownKeys = hasKnownKeys || isInside
		if isInside && !strings.Contains(name, ".") && (name == first || slices.Contains(s.Aliases, first)) {
			setting, first = s, name
		}
	}
	isOfReceiver := prefix != noticesPrefix && strings.HasPrefix(prefix, noticesPrefix)
	switch {
	case prefix == noticesPrefix && isNested: // first names a receiver
	case isOfReceiver && (key == "on" || key == "to"):
		return e.store(to, prefix, key, valueOf(text, "list of strings"))
	case isOfReceiver || !hasKnownKeys:
		return e.store(to, prefix, key, text)
	case !isNested:
		return e.store(to, prefix, first, valueOf(text, setting.Type))
	}
	inner, isObject := to[first].(map[string]any)
	if !isObject {
		inner = map[string]any{}
		if err := e.store(to, prefix, first, inner); err != nil {
			return err
		}
	}
	return e.set(inner, prefix+first+".", rest, text)
}

const noticesPrefix = "notices."

// store sets one member of an object. Its errors show no value, which may be a password.
func (e *settingsEditor) store(to map[string]any, prefix, name string, value any) error {
	key := prefix + name
	outermost, _, _ := strings.Cut(key, ".")
	old, exists := to[name]
	switch {
	case !exists || jobText(old, "") == jobText(value, "") || override.IsHarmless(key):
	case e.given[key]:
		return usageError(e.flag, "give it once; one value can be a list in JSON, or conditions that AND joins", "%s is given twice with different values", key)
	case e.fixed[outermost]:
		return usageError(e.flag, "remove one of them", "%s already has a different value, from a location or from another flag", key)
	}
	to[name], e.given[key] = value, true
	for i, char := range prefix {
		if char == '.' {
			e.given[prefix[:i]] = true
		}
	}
	return nil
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
