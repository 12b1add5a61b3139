package textfile

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// delimiterCheck finds values that a reader would misread, and applies the policy. It first searches a whole
// column for special bytes (clean). Only after a match does it check single values (inspect).
type delimiterCheck struct {
	format      Format
	policy      Policy
	replacement string
	// specials are the bytes that start something special.
	specials []byte
	special  [256]bool

	scratch []byte
}

// conflict is what is special about a value.
type conflict uint8

const (
	noConflict conflict = iota
	lineEnd
	delimiter
	marker
	quoted // the escape byte or quote, which can always be escaped
)

func newDelimiterCheck(o EncoderOptions) delimiterCheck {
	g := delimiterCheck{format: o.Format, policy: o.OnDelimiter, replacement: o.Replacement}
	g.specials = []byte{'\n', '\r', o.Format.Delimiter[0]}
	for _, b := range []byte{o.Format.Escape, o.Format.Quote} {
		if b != 0 {
			g.specials = append(g.specials, b)
		}
	}
	for _, b := range g.specials {
		g.special[b] = true
	}
	return g
}

// Characters in the texts of numbers, times and base64.
const (
	digitsAndSigns = "-+0123456789"
	letters        = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
)

// collides reports whether a canonical text of the kind may hold something special.
func (g *delimiterCheck) collides(kind plugins.Kind) bool {
	alphabet := digitsAndSigns + " :."
	switch kind {
	case plugins.KindBool, plugins.KindFloat32, plugins.KindFloat64:
		alphabet = digitsAndSigns + "." + letters
	case plugins.KindBytes:
		alphabet = digitsAndSigns + "/=" + letters
		if g.format.Null == "" {
			return true
		}
	}
	for _, b := range g.specials {
		if strings.IndexByte(alphabet, b) >= 0 {
			return true
		}
	}
	return g.format.Null != "" && strings.Trim(g.format.Null, alphabet) == ""
}

// clean reports whether no value of v, which is InData, holds anything special. It also returns
// false for a NULL marker that spans two values.
func (g *delimiterCheck) clean(v *plugins.Vector) bool {
	for _, b := range g.specials {
		if bytes.IndexByte(v.Data, b) >= 0 {
			return false
		}
	}
	if g.format.Null == "" {
		return !hasEmpty(v)
	}
	return g.special[g.format.Null[0]] || !bytes.Contains(v.Data, []byte(g.format.Null))
}

// suspect marks the rows of v that may contain something special. It searches the whole column at
// once.
func (g *delimiterCheck) suspect(v *plugins.Vector, marks []bool) {
	for _, b := range g.specials {
		mark(v, marks, func(p []byte) int { return bytes.IndexByte(p, b) })
	}
	if g.format.Null != "" {
		mark(v, marks, func(p []byte) int { return bytes.Index(p, []byte(g.format.Null)) })
		return
	}
	for i := range marks {
		marks[i] = marks[i] || v.Offsets[i] == v.Offsets[i+1]
	}
}

// mark sets the rows in which find finds something.
func mark(v *plugins.Vector, marks []bool, find func([]byte) int) {
	for row, at := 0, 0; ; {
		next := find(v.Data[at:])
		if next < 0 {
			return
		}
		at += next
		for int(v.Offsets[row+1]) <= at {
			row++
		}
		marks[row] = true
		at = int(v.Offsets[row+1])
	}
}

func hasEmpty(v *plugins.Vector) bool {
	for i := range v.Len() {
		if v.Offsets[i] == v.Offsets[i+1] && !v.IsNull(i) {
			return true
		}
	}
	return false
}

// conflict returns the most serious conflict between a text and the format.
func (g *delimiterCheck) conflict(text []byte) conflict {
	found := noConflict
	for i, b := range text {
		if !g.special[b] {
			continue
		}
		switch {
		case b == '\n' || b == '\r':
			return lineEnd
		case b == g.format.Delimiter[0]:
			if g.delimits(text[i:]) {
				found = delimiter
			}
		case found == noConflict:
			found = quoted
		}
	}
	if string(text) == g.format.Null {
		return marker
	}
	return found
}

// delimits reports whether a reader finds a delimiter at the start of text, whose end
// is followed by one. A long delimiter may begin in the text and end in the
// one after it: "a|" before "||".
func (g *delimiterCheck) delimits(text []byte) bool {
	d := g.format.Delimiter
	if len(text) >= len(d) {
		return string(text[:len(d)]) == d
	}
	return strings.HasPrefix(string(text)+d, d)
}

// text returns the text of a value that is not NULL, valid until the next call.
func (g *delimiterCheck) text(c *outputColumn, row int) []byte {
	if plain(c.v) {
		return c.v.Bytes(row)
	}
	g.scratch = plugins.AppendText(g.scratch[:0], c.v, row, c.Scale)
	return g.scratch
}

// inspect looks at the values of a column that may be special, refuses rows or
// replaces values, and says how the rest is written.
func (g *delimiterCheck) inspect(c *outputColumn, refused *plugins.Refusals) writeMethod {
	changed := false
	c.marks = slices.Grow(c.marks[:0], c.v.Len())[:c.v.Len()]
	clear(c.marks)
	if plain(c.v) {
		g.suspect(c.v, c.marks)
	} else {
		for i := range c.marks {
			c.marks[i] = true
		}
	}
	for i, marked := range c.marks {
		if !marked || c.v.IsNull(i) {
			continue
		}
		text := g.text(c, i)
		found := g.conflict(text)
		switch {
		case found == noConflict || g.format.Quote != 0:
		case found == marker && len(text) == 0:
			changed = true
		case g.policy == Keep:
			if a := refused.Adjust(i, c.Name, kept[found]); a != nil {
				a.Show(text, nil)
			}
		case g.format.Escape != 0 && g.escapable(text, found):
		case g.policy == Replace && replaceable(c.v.Kind):
			changed = true
		default:
			refused.Add(plugins.RowError{Index: i, Column: c.Name, Code: plugins.RowDelimiter, Cause: g.explain(text, found)})
		}
	}
	if changed {
		g.rewrite(c, refused)
	}
	if g.format.Quote != 0 || g.format.Escape != 0 {
		return escaped
	}
	if plain(c.v) {
		return copied
	}
	return rendered
}

// kept says how Keep has written a value.
var kept = map[conflict]string{
	lineEnd:   "written with the line end in it, see onDelimiter",
	delimiter: "written with the field delimiter in it, see onDelimiter",
	marker:    "written as the NULL marker that it is, see onDelimiter",
}

// Misread returns why a unit cannot be read back as it was written, or "". It reports the first
// adjustment by the policy Keep.
func Misread(notes *plugins.Notes) string {
	if notes == nil {
		return ""
	}
	for _, a := range notes.Adjusted {
		for _, change := range kept {
			if a.Change == change {
				return a.Column + " was " + change
			}
		}
	}
	return ""
}

// plain reports whether the vector's bytes are the texts that are written.
func plain(v *plugins.Vector) bool { return v.InData() && (v.Text || v.Kind != plugins.KindBytes) }

// replaceable reports whether a value of the kind is free text; in a number or time
// nothing is replaced.
func replaceable(kind plugins.Kind) bool {
	return kind == plugins.KindString || kind == plugins.KindJSON
}

func (g *delimiterCheck) escapable(text []byte, found conflict) bool {
	switch found {
	case lineEnd:
		return g.format.EscapeCRLF
	case marker:
		return g.markerEscape(text) >= 0
	}
	return true
}

// explain returns the message for a refused value.
func (g *delimiterCheck) explain(text []byte, found conflict) string {
	const quoteBytes = 60
	value := strings.ToValidUTF8(string(text[:min(len(text), quoteBytes)]), "")
	what := ""
	switch found {
	case lineEnd:
		what = "holds a line end"
	case delimiter:
		what = fmt.Sprintf("holds the field delimiter %q", g.format.Delimiter)
	case marker:
		what = "is the NULL marker itself"
	default:
		what = "holds a special character"
	}
	return fmt.Sprintf("%q %s, which a reader of the text would misunderstand", value, what)
}
