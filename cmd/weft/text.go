package main

import (
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/job"
	"github.com/weft-hadoop/weft/plugins"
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

// plural counts things: "1 split", "2 splits".
func plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// shortCount writes a count with three digits: 12.8M.
func shortCount(n int64) string {
	x, unit := float64(n), ""
	for _, u := range []string{"k", "M", "G", "T"} {
		if x < 999.5 { // more would be rounded to 1000
			break
		}
		x, unit = x/1000, u
	}
	if unit == "" {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%.3g%s", x, unit)
}

// shortBytes writes a size in decimal units.
func shortBytes(n int64) string {
	if n < 1000 {
		return fmt.Sprintf("%d B", n)
	}
	text := shortCount(n)
	return text[:len(text)-1] + " " + text[len(text)-1:] + "B"
}

func dashIfEmpty(text string) string {
	if text == "" {
		return "-"
	}
	return text
}

// oneLine escapes line ends, tabs and control characters, for a cell of a table. Backslashes stay as
// they are, so a message that has quoted its value is not escaped again.
func oneLine(text string) string {
	return string(appendEscaped(nil, []byte(cellEscaper.Replace(text)), false))
}

var cellEscaper = strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`)

// escapeLineFeeds keeps a name or a value from looking like a further line of a report.
func escapeLineFeeds(text string) string { return strings.ReplaceAll(text, "\n", `\n`) }

// shorten makes a text fit into a column.
func shorten(text string, most int) string {
	if runes := []rune(text); len(runes) > most {
		text = string(runes[:most-1]) + "…"
	}
	return text
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// valuesText says what becomes of values that do not fit their column.
func valuesText(dialect plugins.Dialect) string {
	tool := map[plugins.Dialect]string{plugins.DialectFlinkX: "FlinkX", plugins.DialectDataX: "DataX"}[dialect]
	if tool == "" {
		return "a value that does not fit its column makes the row dirty"
	}
	return "values that do not fit their column are rounded or converted where " + tool + " does so; the summary of the run counts them as adjusted"
}

// limitText says an error limit in words.
func limitText(l job.ErrorLimit) string {
	var parts []string
	if l.Record == 0 || l.Percentage == 0 {
		return "the first dirty row fails the job"
	}
	if l.Record > 0 {
		parts = append(parts, fmt.Sprintf("above %d", l.Record))
	}
	if l.Percentage > 0 {
		parts = append(parts, fmt.Sprintf("above %v percent of the rows", l.Percentage))
	}
	if len(parts) == 0 {
		return "none: dirty rows never fail the job"
	}
	return "dirty rows fail the job: " + strings.Join(parts, ", or ")
}
