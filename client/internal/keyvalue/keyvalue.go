// Package keyvalue applies the KEY=VALUE pairs of --reader, --writer and --setting to the settings of a job.
package keyvalue

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// A command line can say one thing in several ways: by a URL, by a flag, and by a key of --reader or --writer. If two of
// them disagree, weft refuses the command.

// SetAll applies settings that are written as key=value. known describes them, and flag names them in errors. The loader
// of the job reports unknown keys and wrong values.
func SetAll(to map[string]any, pairs []string, known []plugins.Setting, flag string) error {
	isFixed := func(key string, value any) bool {
		return ChoosesRows(key, value) && (key != "column" || flag == "--reader") // those of a writer follow from the source
	}
	return (&Editor{Flag: flag, Known: known, IsFixed: isFixed}).SetAll(to, pairs)
}

// Editor applies the keys of one flag. It refuses to replace a value that the user has given, unless that is harmless.
type Editor struct {
	Flag  string
	Known []plugins.Setting
	// IsFixed reports whether a setting that was there before comes from the user. Any other is a default.
	IsFixed func(key string, value any) bool

	// fixed has those settings. given has the keys that the flag has set, and the objects around them.
	fixed, given map[string]bool
}

// SetAll applies a list of KEY=VALUE to some settings.
func (e *Editor) SetAll(to map[string]any, pairs []string) error {
	e.fixed, e.given = map[string]bool{}, map[string]bool{}
	for key, value := range to {
		e.fixed[key] = e.IsFixed(key, value)
	}
	for i, pair := range pairs {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" { // the text may be a password
			return errcode.New(errcode.Usage, fmt.Sprintf("%s number %d", e.Flag, i+1), errors.New("want KEY=VALUE"))
		}
		if err := e.set(to, "", key, text); err != nil {
			return err
		}
	}
	return nil
}

// set stores one value. A dot in key leads into an object, unless prefix is one with keys of the user's choice.
func (e *Editor) set(to map[string]any, prefix, key, text string) error {
	first, rest, isNested := strings.Cut(key, ".")
	var setting plugins.Setting
	hasKnownKeys := prefix == ""
	for _, s := range e.Known {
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
		return e.merge(to, prefix, first, valueOf(text, setting.Type))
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

// merge stores a value. A JSON object is added to the object of a URL, which may name the server, and does not replace it.
func (e *Editor) merge(to map[string]any, prefix, name string, value any) error {
	old, hasObject := to[name].(map[string]any)
	isDefault := hasObject && prefix == "" && !e.given[name] && !e.fixed[name]
	text, isJSON := value.(json.RawMessage)
	var members map[string]json.RawMessage
	if !isDefault || !isJSON || json.Unmarshal(text, &members) != nil {
		return e.store(to, prefix, name, value)
	}
	for member, text := range members {
		old[member], e.given[name+"."+member] = text, true
	}
	e.given[name] = true
	return nil
}

// store sets one member of an object. Its errors show no value, which may be a password.
func (e *Editor) store(to map[string]any, prefix, name string, value any) error {
	key := prefix + name
	outermost, _, _ := strings.Cut(key, ".")
	old, exists := to[name]
	switch {
	case !exists || jobtext.Format(old, "") == jobtext.Format(value, "") || jobsetting.MayRepeat(key):
	case e.given[key]:
		return apierror.Usage(e.Flag, "give it once; one value can be a list in JSON, or conditions that AND joins", "%s is given twice with different values", key)
	case e.fixed[outermost]:
		return apierror.Usage(e.Flag, "remove one of them", "%s already has a different value, from a location or from another flag", key)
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

// choosingKeys select the table or the rows. A key of the user replaces neither what a URL says of them, nor an option of Sqoop.
var choosingKeys = strings.Fields(`url database table index collection topic path sheet singleFile
	where customSql query partitionFilter column partition updateKey increColumn startLocation`)

// ChoosesRows reports whether a setting names a table or selects rows. A value such as {table} or * leaves that open.
func ChoosesRows(key string, value any) bool {
	isOpen := jobtext.HasPlaceholder(value) || jobtext.Format(value, "") == `["*"]`
	return slices.Contains(choosingKeys, key) && !isOpen
}
