package job

import (
	"bytes"
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// origin holds the user's text and maps positions in the expanded text back to it.
type origin struct {
	file     string
	text     []byte
	segments []segment
	cursor   cursor
}

// segment maps the expanded text from offset out to the original from offset in. A replaced
// variable has its own segment, in which every byte maps to the whole variable.
type segment struct {
	out, in  int
	variable bool
	length   int // of the variable's expression in the original
}

// place is a byte range of a text.
type place struct{ start, end int }

// noPlace marks an issue of the whole file.
var noPlace = place{-1, -1}

// toOriginal maps a range of the expanded text to the original.
func (o *origin) toOriginal(start, end int) place {
	from, _ := o.offset(start)
	_, to := o.offset(max(start, end-1))
	return place{from, max(from, to)}
}

// offset returns where one byte of the expanded text begins and ends in the
// original.
func (o *origin) offset(at int) (start, end int) {
	i := sort.Search(len(o.segments), func(i int) bool { return o.segments[i].out > at }) - 1
	if i < 0 {
		return at, at + 1
	}
	s := o.segments[i]
	if s.variable {
		return s.in, s.in + s.length
	}
	return s.in + at - s.out, s.in + at - s.out + 1
}

// cursor is the last answer of lineAndColumn.
type cursor struct{ offset, line, column int }

// lineAndColumn returns the position of an offset in the original text. Ascending offsets take linear time in all.
func (o *origin) lineAndColumn(offset int) (line, column int) {
	c := &o.cursor
	if offset = min(offset, len(o.text)); c.line == 0 || offset < c.offset {
		*c = cursor{line: 1, column: 1}
	}
	passed := o.text[c.offset:offset]
	if last := bytes.LastIndexByte(passed, '\n'); last >= 0 {
		c.line, c.column, passed = c.line+bytes.Count(passed, []byte("\n")), 1, passed[last+1:]
	}
	c.offset, c.column = offset, c.column+utf8.RuneCount(passed)
	return c.line, c.column
}

// sourceWidth is how many characters of a long line are shown.
const sourceWidth = 100

// diagnostic fills in file, line, column and the line itself.
func (o *origin) diagnostic(d Diagnostic, at place) Diagnostic {
	d.File = o.file
	if at.start < 0 || len(o.text) == 0 {
		return d
	}
	start := min(at.start, len(o.text))
	begin := bytes.LastIndexByte(o.text[:start], '\n') + 1
	finish := len(o.text)
	if i := bytes.IndexByte(o.text[start:], '\n'); i >= 0 {
		finish = start + i
	}
	before, rest := string(o.text[begin:start]), string(o.text[start:finish])
	marked := rest[:min(len(rest), max(at.end-at.start, 0))]
	d.Line = 1 + bytes.Count(o.text[:begin], []byte("\n"))
	d.Column = 1 + utf8.RuneCountInString(strings.TrimPrefix(before, "\ufeff"))
	d.Source, d.Mark, d.MarkLength = excerpt(before, marked, rest[len(marked):])
	return d
}

// excerpt joins the three parts of a line. It masks secrets, replaces control characters by
// spaces, and keeps sourceWidth characters around the mark.
func excerpt(before, marked, after string) (line string, mark, length int) {
	whole := before + marked + after
	if masked := maskLine(whole); masked != whole {
		before, marked, after = splitMasked(before, marked, after)
	}
	b, m, a := printable(before), printable(marked), printable(after)
	if len(m) > sourceWidth {
		m, a = append(m[:sourceWidth:sourceWidth], []rune("...")...), nil
	}
	room := max(sourceWidth-len(m), 0)
	if cut := len(b) - room*2/3; cut > 0 {
		b = append([]rune("..."), b[cut:]...)
	}
	if left := max(sourceWidth-len(b)-len(m), 20); len(a) > left {
		a = append(a[:left:left], []rune("...")...)
	}
	line = strings.TrimRight(string(b)+string(m)+string(a), " ")
	return line, len(b), max(1, len(m))
}

// splitMasked masks the line and keeps the mark in place. If the marked part overlaps a
// secret, it is masked and the rest of the line is dropped.
func splitMasked(before, marked, after string) (b, m, a string) {
	whole := maskLine(before + marked + after)
	b = maskLine(before)
	if rest, ok := strings.CutPrefix(whole, b); ok {
		if rest, ok = strings.CutPrefix(rest, marked); ok {
			return b, marked, rest
		}
	}
	return b, plugins.SecretMask, ""
}

func printable(s string) []rune {
	out := make([]rune, 0, len(s))
	for _, r := range s {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == utf8.RuneError || r == '\ufeff' {
			r = ' '
		}
		out = append(out, r)
	}
	return out
}

// secretWords are parts of key names whose values are never shown.
const secretWords = `password|passwd|pwd|secret|token|credential|access_?-?key|private_?-?key|encryption[.-]key|sasl\.jaas`

var (
	secretKey = lazyregexp.New(`(?i)(` + secretWords + `)`)
	secretKV  = lazyregexp.New(`(?i)((?:` + secretWords + `)[\w.-]*["']?\s*[:=]\s*)("(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|[^\s,}&;"']+)`)
	userInfo  = lazyregexp.New(`(//[^\s/:@"']*):([^\s/@"']+)@`)
	// propertyPassword is ;password=value in a URL of SQL Server or Hive. The value may hold spaces and &, and ; within braces.
	propertyPassword = lazyregexp.New(`(?i)(;\s*(?:\w*(?:password|pwd)|http\.header\.authorization)\s*=\s*)(\{(?:[^}]|\}\})*\}|(?:[^;"]|"[^\s,;\]}])+)`)
	// oracleLogin is jdbc:oracle:thin:user/password@. The password may be in quotes and hold an @.
	oracleLogin = lazyregexp.New(`(?i)(jdbc:oracle:\w+:[^\s/@]*/)(\\?"[^"]*"|[^"]+)@`)
)

// maskLine masks likely secrets in a line of a job file: values of keys with secretWords,
// and passwords in URLs. References stay visible.
func maskLine(line string) string {
	line = propertyPassword().ReplaceAllStringFunc(line, func(found string) string {
		if parts := propertyPassword().FindStringSubmatch(found); !isReference(parts[2]) {
			return parts[1] + plugins.SecretMask
		}
		return found
	})
	line = secretKV().ReplaceAllStringFunc(line, func(found string) string {
		parts := secretKV().FindStringSubmatch(found)
		value := strings.Trim(parts[2], `"'`)
		if value == "" || isReference(value) {
			return found
		}
		quote := ""
		if c := parts[2][0]; c == '"' || c == '\'' {
			quote = string(c)
		}
		return parts[1] + quote + plugins.SecretMask + quote
	})
	line = oracleLogin().ReplaceAllString(line, "${1}"+plugins.SecretMask+"@")
	return userInfo().ReplaceAllString(line, "$1:"+plugins.SecretMask+"@")
}
