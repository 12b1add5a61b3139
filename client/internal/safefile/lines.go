package safefile

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// utf8Mark is the byte order mark of UTF-8.
const utf8Mark = "\ufeff"

var lineWithEnd = lazyregexp.New(`([^\r\n]*)(\r\n|\r|\n)`)

// PlainLines returns a text as a browser edits it: without a byte order mark, and with \n at the end of each line.
func PlainLines(text string) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(text, utf8Mark))
}

// WithLinesOf undoes PlainLines. A line that the old text has keeps its end, and a new one gets that of the first line.
func WithLinesOf(old, text []byte) []byte {
	ends, end := map[string][]string{}, ""
	for _, m := range lineWithEnd().FindAllStringSubmatch(strings.TrimPrefix(string(old), utf8Mark), -1) {
		ends[m[1]], end = append(ends[m[1]], m[2]), cmp.Or(end, m[2])
	}
	var out []byte
	if bytes.HasPrefix(old, []byte(utf8Mark)) {
		out = []byte(utf8Mark)
	}
	for line := range strings.Lines(string(text)) {
		line, hasEnd := strings.CutSuffix(line, "\n")
		own := cmp.Or(end, "\n")
		if list := ends[line]; len(list) > 0 {
			own, ends[line] = list[0], list[1:]
		}
		if out = append(out, line...); hasEnd {
			out = append(out, own...)
		}
	}
	return out
}
