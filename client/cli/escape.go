package cli

import (
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

// controlEscaper is a stream for text that people read. Names, values and messages of
// servers are part of that text; their control characters are written as JSON
// escapes, so that they cannot move the cursor, recolour the screen or reverse the
// order of letters. JSON keeps its meaning on the way.
type controlEscaper struct {
	w    io.Writer
	tabs bool // tabs stay: logs are laid out with them
}

var _ io.Writer = controlEscaper{}

// Write implements io.Writer.
func (v controlEscaper) Write(p []byte) (int, error) {
	if _, err := v.w.Write(appendEscaped(make([]byte, 0, len(p)+16), p, v.tabs)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// unescaped returns the stream under a controlEscaper, for cursor movements and rows.
func unescaped(w io.Writer) io.Writer {
	if v, ok := w.(controlEscaper); ok {
		return v.w
	}
	return w
}

// appendEscaped appends text to dst and escapes its control characters. Line ends
// stay, and so do tabs at the beginning of a line, as four spaces.
func appendEscaped(dst, text []byte, tabs bool) []byte {
	indent := true
	for i := 0; i < len(text); {
		c := text[i]
		size := 1
		switch {
		case c == '\n' || c == '\t' && tabs:
			dst = append(dst, c)
		case c == '\r' && i+1 < len(text) && text[i+1] == '\n':
		case c == '\t' && indent:
			dst = append(dst, "    "...)
		case c == '\t':
			dst = append(dst, `\t`...)
		case c == '\r':
			dst = append(dst, `\r`...)
		case c < ' ' || c == 0x7f:
			dst = fmt.Appendf(dst, `\u%04x`, c)
		case c < utf8.RuneSelf:
			dst = append(dst, c)
		default:
			var r rune
			r, size = utf8.DecodeRune(text[i:])
			switch {
			case r == utf8.RuneError && size == 1: // 0x9b alone begins a command on terminals that are not set to UTF-8
				dst = fmt.Appendf(dst, `\x%02x`, c)
			case isControl(r):
				dst = fmt.Appendf(dst, `\u%04x`, r)
			default:
				dst = append(dst, text[i:i+size]...)
			}
		}
		indent = c == '\n' || indent && c == '\t'
		i += size
	}
	return dst
}

// isControl reports whether a character acts on the text around it: the C1 controls, line
// and paragraph separators, and the marks that change the direction of writing.
func isControl(r rune) bool {
	return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' || unicode.Is(unicode.Bidi_Control, r)
}

// oneLine escapes line ends, tabs and control characters, for a cell of a table. Backslashes stay as
// they are, so a message that has quoted its value is not escaped again.
func oneLine(text string) string {
	return string(appendEscaped(nil, []byte(cellEscaper.Replace(text)), false))
}

var cellEscaper = strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`)

// escapeLineFeeds keeps a name or a value from looking like a further line of a report.
func escapeLineFeeds(text string) string { return strings.ReplaceAll(text, "\n", `\n`) }
