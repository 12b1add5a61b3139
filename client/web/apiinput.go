package web

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// inputField is a field of the input of an operation. These tags describe it:
//
//	path, query or json   its name, and where the request has it
//	doc:"..."             the description
//	required:"true"       a request must have it
//	values:"a,b"          the allowed values
//	range:"1,1000"        the smallest and the largest number
//	default:"100"         the value of a missing parameter
//
// An empty text or list is refused. It is most often an unset variable of a script.
type inputField struct {
	reflect.StructField
	place, name string
}

func inputFields(t reflect.Type) (fields []inputField) {
	for _, f := range reflect.VisibleFields(t) {
		for _, place := range []string{"path", "query", "json"} {
			if name := f.Tag.Get(place); name != "" {
				fields = append(fields, inputField{f, place, name})
			}
		}
	}
	return fields
}

func (f inputField) isRequired() bool { return f.place == "path" || f.Tag.Get("required") != "" }

func (f inputField) values() []string {
	return strings.FieldsFunc(f.Tag.Get("values"), func(r rune) bool { return r == ',' })
}

func (f inputField) limits() (low, high float64, ok bool) {
	first, second, ok := strings.Cut(f.Tag.Get("range"), ",")
	low, _ = strconv.ParseFloat(first, 64) // the tags are constants
	high, _ = strconv.ParseFloat(second, 64)
	return low, high, ok
}

// readInput fills in from the path, the query and the body. It refuses all that in has no field for.
func (c *call) readInput(in any) error {
	query, err := url.ParseQuery(c.r.URL.RawQuery)
	if err != nil {
		return c.refusal(http.StatusBadRequest, "api.query", "", err.Error())
	}
	body, err := c.readMembers()
	if err != nil {
		return err
	}
	target, known := reflect.ValueOf(in).Elem(), map[string][]string{}
	for _, f := range inputFields(target.Type()) {
		known[f.place] = append(known[f.place], f.name)
		var text json.RawMessage
		switch f.place {
		case "path":
			text = f.jsonOf([]string{c.r.PathValue(f.name)})
		case "query":
			if value := f.Tag.Get("default"); value != "" && !query.Has(f.name) {
				query.Set(f.name, value)
			}
			if text = f.jsonOf(query[f.name]); len(query[f.name]) > 1 && f.Type.Kind() != reflect.Slice {
				return c.refusal(http.StatusBadRequest, "api.twice", "", f.name)
			}
		default:
			text = body[f.name]
		}
		if text != nil {
			err = errors.Join(err, c.setInput(f, text, target.FieldByIndex(f.Index)))
		} else if f.isRequired() {
			err = errors.Join(err, c.refusal(http.StatusBadRequest, "api.missing", "", f.name))
		}
	}
	return errors.Join(c.refuseUnknown("api.parameter", slices.Sorted(maps.Keys(query)), known["query"]),
		c.refuseUnknown("api.field", slices.Sorted(maps.Keys(body)), known["json"]), err) // the answer has the first
}

func (c *call) refuseUnknown(message string, given, known []string) error {
	i := slices.IndexFunc(given, func(name string) bool { return !slices.Contains(known, name) })
	switch {
	case i < 0:
		return nil
	case len(known) == 0:
		return c.refusal(http.StatusBadRequest, message, "api.noneKnown", given[i])
	}
	return c.refusal(http.StatusBadRequest, message, "api.known", given[i], strings.Join(known, ", "))
}

// readMembers returns the members of the JSON object in the body. An empty body has none.
func (c *call) readMembers() (map[string]json.RawMessage, error) {
	text, err := io.ReadAll(c.r.Body)
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return nil, c.refusal(http.StatusRequestEntityTooLarge, "refused.size", "")
	}
	if err == nil && len(text) == 0 {
		return nil, nil
	}
	if mediaType, _, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type")); mediaType != "application/json" {
		return nil, c.refusal(http.StatusUnsupportedMediaType, "api.mediaType", "api.mediaTypeHint")
	}
	var members map[string]json.RawMessage
	if err != nil || !utf8.Valid(text) || json.Unmarshal(text, &members) != nil || members == nil {
		return nil, c.refusal(http.StatusBadRequest, "api.body", "")
	}
	if name, found := repeatedName(json.NewDecoder(bytes.NewReader(text))); found {
		return nil, c.refusal(http.StatusBadRequest, "api.twice", "", name)
	}
	return members, nil
}

// repeatedName finds a name that an object in the next value has twice. json.Unmarshal would take the last.
func repeatedName(valid *json.Decoder) (string, bool) {
	open, _ := valid.Token()
	if _, isNested := open.(json.Delim); !isNested {
		return "", false
	}
	for seen := map[json.Token]bool{}; valid.More(); {
		if open == json.Delim('{') {
			name, _ := valid.Token()
			if seen[name] {
				return name.(string), true
			}
			seen[name] = true
		}
		if name, found := repeatedName(valid); found {
			return name, true
		}
	}
	_, _ = valid.Token() // the closing bracket
	return "", false
}

// jsonOf returns the values of a parameter as a body would have them; nil if there are none.
func (f inputField) jsonOf(values []string) (text json.RawMessage) {
	switch kind := f.Type.Kind(); {
	case len(values) == 0:
	case slices.ContainsFunc(values, func(s string) bool { return !utf8.ValidString(s) }):
		text = json.RawMessage("null")
	case kind == reflect.Slice:
		text, _ = json.Marshal(values) // texts cannot fail
	case kind == reflect.String:
		text, _ = json.Marshal(values[0])
	default:
		text = append(json.RawMessage{}, values[0]...)
	}
	return text
}

// setInput checks a value and sets its field. Errors do not repeat the value, which may be a secret.
func (c *call) setInput(f inputField, text json.RawMessage, to reflect.Value) error {
	var value any
	if json.Unmarshal(text, &value) != nil || value == nil || json.Unmarshal(text, to.Addr().Interface()) != nil {
		return c.wrongType(f)
	}
	items := []any{value}
	switch value := value.(type) {
	case []any:
		items = value
	case map[string]any:
		if slices.Contains(slices.Collect(maps.Values(value)), nil) {
			return c.wrongType(f)
		}
		return nil
	}
	if len(items) == 0 || slices.Contains(items, "") || slices.Contains(items, nil) {
		return c.refusal(http.StatusBadRequest, "api.empty", "api.emptyHint", f.name)
	}
	low, high, isLimited := f.limits()
	for _, item := range items {
		if word, ok := item.(string); ok && len(f.values()) > 0 && !slices.Contains(f.values(), word) {
			return c.refusal(http.StatusBadRequest, "api.value", "api.known", f.name, strings.Join(f.values(), ", "))
		}
		if number, ok := item.(float64); ok && isLimited && (number < low || number > high) {
			return c.refusal(http.StatusBadRequest, "api.range", "", f.name, strings.Replace(f.Tag.Get("range"), ",", " … ", 1))
		}
	}
	return nil
}

func (c *call) wrongType(f inputField) error {
	return c.refusal(http.StatusBadRequest, "api.type", "api.seeDescription", f.name, f.schema()["type"])
}
