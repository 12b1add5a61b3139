package rowdiff

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// appendJSON appends a document without spaces, with sorted members, and with one spelling of each number and string. A
// text that cannot be decoded without loss stays as it is.
func appendJSON(dst, text []byte) []byte {
	if !json.Valid(text) || !utf8.Valid(text) {
		return append(dst, text...)
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	canonical := nextJSON(d)
	if strings.ContainsRune(canonical, utf8.RuneError) && bytes.Contains(bytes.ToLower(text), []byte(`\ud`)) { // half of a surrogate pair
		return append(dst, text...)
	}
	return append(dst, canonical...)
}

// nextJSON returns the canonical text of the next value of a valid document.
func nextJSON(d *json.Decoder) string {
	token, _ := d.Token() // the document is valid
	switch t := token.(type) {
	case json.Delim:
		return restOfJSON(d, t == '{')
	case json.Number:
		var number plugins.Vector
		if number.Reset(plugins.KindDecimal); plugins.ParseText(&number, []byte(t)) != nil {
			return string(t)
		}
		return string(trimDecimal(number.Bytes(0)))
	}
	text, _ := json.Marshal(token) // a string, a bool or null
	return string(text)
}

// restOfJSON is nextJSON for an object or an array that has begun. A repeated name keeps all its values.
func restOfJSON(d *json.Decoder, isObject bool) string {
	var parts []string
	for d.More() {
		parts = append(parts, nextJSON(d))
	}
	_, _ = d.Token() // the closing bracket
	if !isObject {
		return "[" + strings.Join(parts, ",") + "]"
	}
	var members []string
	for _, m := range slices.SortedStableFunc(slices.Chunk(parts, 2), func(a, b []string) int { return strings.Compare(a[0], b[0]) }) {
		members = append(members, m[0]+":"+m[1])
	}
	return "{" + strings.Join(members, ",") + "}"
}
