package textfile

import (
	"github.com/weft-hadoop/weft/plugins"
)

// appendQuotedOrEscaped appends a text that may hold anything: quoted in CSV, escaped
// in plain formats with escapes, and as it is in others.
func (g *delimiterCheck) appendQuotedOrEscaped(dst, text []byte) []byte {
	switch {
	case g.format.Quote != 0:
		if g.conflict(text) == noConflict {
			return append(dst, text...)
		}
		return g.appendQuoted(dst, text)
	case g.format.Escape != 0:
		return g.appendEscaped(dst, text)
	}
	return append(dst, text...)
}

// appendQuoted encloses text in quotes and doubles those inside (RFC 4180,
// section 2, rules 5 to 7).
func (g *delimiterCheck) appendQuoted(dst, text []byte) []byte {
	dst = append(dst, g.format.Quote)
	for _, b := range text {
		if b == g.format.Quote {
			dst = append(dst, b)
		}
		dst = append(dst, b)
	}
	return append(dst, g.format.Quote)
}

// appendEscaped does what LazyUtils.writeEscaped does: the escape byte before
// every special byte, and n and r for the line ends.
func (g *delimiterCheck) appendEscaped(dst, text []byte) []byte {
	special := -1
	if string(text) == g.format.Null {
		special = g.markerEscape(text)
	}
	done := 0
	for i, b := range text {
		if !g.special[b] && i != special {
			continue
		}
		dst = append(append(dst, text[done:i]...), g.format.Escape)
		done = i
		if b == '\n' || b == '\r' {
			dst = append(dst, lineEndLetter(b))
			done = i + 1
		}
	}
	return append(dst, text[done:]...)
}

func lineEndLetter(b byte) byte {
	if b == '\n' {
		return 'n'
	}
	return 'r'
}

// markerEscape returns where to insert an escape into text, so that it differs from the NULL
// marker; -1 if that is impossible. An escaped n or r would mean a line end.
func (g *delimiterCheck) markerEscape(text []byte) int {
	for i, b := range text {
		if b != 'n' && b != 'r' {
			return i
		}
	}
	return -1
}

// rewrite replaces the special characters in a column. Empty texts become NULL if the NULL marker is empty.
func (g *delimiterCheck) rewrite(c *outputColumn, refused *plugins.Refusals) {
	v := c.v
	c.spare.Reset(v.Kind)
	c.spare.Text = v.Text
	for i := range v.Len() {
		if v.IsNull(i) {
			c.spare.AppendNull()
			continue
		}
		text := v.Bytes(i)
		found := g.conflict(text)
		switch {
		case found == noConflict:
			c.spare.AppendBytes(text)
		case found == marker && len(text) == 0:
			c.spare.AppendNull()
		case g.format.Escape != 0 && g.escapable(text, found):
			c.spare.AppendBytes(text)
		case g.policy == Replace && replaceable(v.Kind):
			c.spare.Data = g.appendReplaced(c.spare.Data, text)
			g.endReplaced(c, i, refused)
		default: // refused by inspect, or bytes, which are written as base64
			c.spare.AppendBytes(text)
		}
	}
	*v, c.spare = c.spare, *v
}

// appendReplaced appends text with the replacement for every delimiter and line
// end (CR LF is one), or for the whole of it if it is the NULL marker. A delimiter that can be escaped stays.
func (g *delimiterCheck) appendReplaced(dst, text []byte) []byte {
	if string(text) == g.format.Null {
		return append(dst, g.replacement...)
	}
	for i := 0; i < len(text); i++ {
		b := text[i]
		switch {
		case b == '\r' && i+1 < len(text) && text[i+1] == '\n':
			i++
		case b == '\r' || b == '\n':
		case g.special[b] && g.format.Escape == 0 && g.delimits(text[i:]):
			i += min(len(g.format.Delimiter), len(text)-i) - 1
		default:
			dst = append(dst, b)
			continue
		}
		dst = append(dst, g.replacement...)
	}
	return dst
}

// endReplaced ends the value that appendReplaced wrote. It refuses the row if the new value still
// conflicts with the format.
func (g *delimiterCheck) endReplaced(c *outputColumn, row int, refused *plugins.Refusals) {
	start := c.spare.Offsets[len(c.spare.Offsets)-1]
	text := c.spare.Data[start:]
	found := g.conflict(text)
	if found == marker && len(text) == 0 {
		c.spare.AppendNull()
		return
	}
	if found != noConflict && (g.format.Escape == 0 || !g.escapable(text, found)) {
		refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowDelimiter, Cause: g.explain(text, found)})
	}
	c.spare.EndValue()
}
