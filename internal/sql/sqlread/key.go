package sqlread

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// KeyColumn is one column of a key.
type KeyColumn struct {
	// Name of the column, unquoted.
	Name string `json:"name"`
	// Kind says how a value becomes a literal and where the middle of two
	// values lies. Bytes are given in hexadecimal, all other kinds in their
	// canonical text.
	Kind plugins.Kind `json:"kind"`
	// ReversedUUID says that the values are UUIDs ordered by their groups from the
	// last to the first, as MariaDB's type uuid is.
	ReversedUUID bool `json:"turned,omitempty"`
	// Type is the declared type, for SQL.TypedLiteral. It may be empty.
	Type string `json:"type,omitempty"`
	// IsLossy says that a look-up must convert the column, because a literal may miss its value.
	IsLossy bool `json:"-"`
}

// Tuple is a place in the order of a key: the text of a value for each column,
// or for the first few. The empty tuple is an open end.
type Tuple []string

// Range is the rows from Low (inclusive) to High (exclusive) in the order of a
// key. An empty end is open.
type Range struct {
	Low  Tuple `json:"low,omitempty"`
	High Tuple `json:"high,omitempty"`
}

// Label formats a range for users, without quotes and with long values cut: "id >= 10 and id <
// 20", "(tenant, code) >= (7, x)".
func Label(key []KeyColumn, r Range) string {
	var parts []string
	if len(r.Low) > 0 {
		parts = append(parts, formatBound(key, r.Low, ">="))
	}
	if len(r.High) > 0 {
		parts = append(parts, formatBound(key, r.High, "<"))
	}
	return strings.Join(parts, " and ")
}

func formatBound(key []KeyColumn, t Tuple, op string) string {
	names, values := make([]string, len(t)), make([]string, len(t))
	for i := range t {
		names[i], values[i] = key[i].Name, shorten(t[i])
	}
	if len(t) == 1 {
		return names[0] + " " + op + " " + values[0]
	}
	return "(" + strings.Join(names, ", ") + ") " + op + " (" + strings.Join(values, ", ") + ")"
}

// shorten cuts a value at 40 characters.
func shorten(text string) string {
	runes := []rune(text)
	if len(runes) <= 40 {
		return text
	}
	return string(runes[:40]) + "..."
}

// FormatPosition returns t as a position: a JSON list of texts.
func FormatPosition(t Tuple) (plugins.Position, error) {
	text, err := json.Marshal(t)
	if err != nil {
		return "", fmt.Errorf("format position: %w", err)
	}
	return plugins.Position(text), nil
}

// ParsePosition is the reverse of FormatPosition for a key of the given number
// of columns.
func ParsePosition(p plugins.Position, columns int) (Tuple, error) {
	var t Tuple
	if err := json.Unmarshal([]byte(p), &t); err != nil {
		return nil, fmt.Errorf("parse position %q: %w", p, err)
	}
	if len(t) != columns {
		return nil, fmt.Errorf("parse position %q: %d values for a key of %d columns", p, len(t), columns)
	}
	return t, nil
}
