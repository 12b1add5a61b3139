package diag

import (
	"bytes"
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// Origin holds the user's text and maps positions in the expanded text back to it.
type Origin struct {
	File     string
	Text     []byte
	Segments []Segment
	cursor   cursor
	// If Text is translated, yaml maps its places to written.
	yaml    *yamltext.Document
	written *Origin
}

// Segment maps the expanded text from offset out to the original from offset in. A replaced
// Variable has its own segment, in which every byte maps to the whole variable.
type Segment struct {
	Out, In  int
	Variable bool
	Length   int // of the variable's expression in the original
}

// Place is a byte range of a text.
type Place struct{ Start, End int }

// NoPlace marks an issue of the whole file.
var NoPlace = Place{-1, -1}

// ToOriginal maps a range of the expanded text to the original.
func (o *Origin) ToOriginal(start, end int) Place {
	from, _ := o.Offset(start)
	_, to := o.Offset(max(start, end-1))
	return Place{from, max(from, to)}
}

// Offset returns where one byte of the expanded text begins and ends in the
// original.
func (o *Origin) Offset(at int) (start, end int) {
	i := sort.Search(len(o.Segments), func(i int) bool { return o.Segments[i].Out > at }) - 1
	if i < 0 {
		return at, at + 1
	}
	s := o.Segments[i]
	if s.Variable {
		return s.In, s.In + s.Length
	}
	return s.In + at - s.Out, s.In + at - s.Out + 1
}

// cursor is the last answer of lineAndColumn.
type cursor struct{ offset, line, column int }

// LineAndColumn returns the position of an offset in the original text. Ascending offsets take linear time in all.
func (o *Origin) LineAndColumn(offset int) (line, column int) {
	if o.IsYAML() {
		offset, _ = o.yaml.Place(offset, offset)
		return o.written.LineAndColumn(offset)
	}
	c := &o.cursor
	if offset = min(offset, len(o.Text)); c.line == 0 || offset < c.offset {
		*c = cursor{line: 1, column: 1}
	}
	passed := o.Text[c.offset:offset]
	if last := bytes.LastIndexByte(passed, '\n'); last >= 0 {
		c.line, c.column, passed = c.line+bytes.Count(passed, []byte("\n")), 1, passed[last+1:]
	}
	c.offset, c.column = offset, c.column+utf8.RuneCount(passed)
	return c.line, c.column
}

// sourceWidth is how many characters of a long line are shown.
const sourceWidth = 100

// Diagnostic fills in file, line, column and the line itself.
func (o *Origin) Diagnostic(d Diagnostic, at Place) Diagnostic {
	d.File = o.File
	if at.Start < 0 || len(o.Text) == 0 {
		return d
	}
	if o.IsYAML() {
		at.Start, at.End = o.yaml.Place(at.Start, at.End)
		return o.written.Diagnostic(d, at)
	}
	start := min(at.Start, len(o.Text))
	begin := bytes.LastIndexByte(o.Text[:start], '\n') + 1
	finish := len(o.Text)
	if i := bytes.IndexByte(o.Text[start:], '\n'); i >= 0 {
		finish = start + i
	}
	before, rest := string(o.Text[begin:start]), string(o.Text[start:finish])
	marked := rest[:min(len(rest), max(at.End-at.Start, 0))]
	d.Line = 1 + bytes.Count(o.Text[:begin], []byte("\n"))
	d.Column = 1 + utf8.RuneCountInString(strings.TrimPrefix(before, "\ufeff"))
	d.Source, d.Mark, d.MarkLength = excerpt(before, marked, rest[len(marked):])
	return d
}

// excerpt joins the three parts of a line. It masks secrets, replaces control characters by
// spaces, and keeps sourceWidth characters around the mark.
func excerpt(before, marked, after string) (line string, mark, length int) {
	whole := before + marked + after
	if masked := secrettext.MaskFaultyLine(whole); masked != whole {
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
	whole := secrettext.MaskFaultyLine(before + marked + after)
	b = secrettext.MaskFaultyLine(before)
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

// Begin returns the opening bracket of an object or list.
func Begin(n *jsontree.Node) Place { return Place{n.Start, n.Start + 1} }

// Whole is the place of a whole value.
func Whole(n *jsontree.Node) Place { return Place{n.Start, n.End} }

// KeyPlace is the place of a member's key.
func KeyPlace(m *jsontree.Member) Place { return Place{m.KeyStart, m.KeyEnd} }
