package yamltext

import (
	"bytes"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// span is a range of bytes in the YAML.
type span struct{ start, end int }

// Place maps a range of JSON to one of Text.
func (d *Document) Place(start, end int) (from, to int) {
	last := len(d.spans) - 1
	from = d.spans[min(start, last)].start
	return from, min(max(from, d.spans[min(max(start, end-1), last)].end), len(d.Text))
}

// indexLines counts lines and columns as the parser does.
func (d *Document) indexLines() {
	d.lines = []int{0}
	for at, r := range string(d.Text) {
		if at == 0 && r == '\ufeff' {
			continue
		}
		d.characters = append(d.characters, at)
		if strings.ContainsRune("\r\n\u0085\u2028\u2029", r) && !d.has(at, "\r\n") {
			d.lines = append(d.lines, len(d.characters))
		}
	}
	d.characters = append(d.characters, len(d.Text))
}

func (d *Document) offset(line, column int) int {
	first := d.lines[min(max(line, 1), len(d.lines))-1]
	return d.characters[min(first+max(column, 1), len(d.characters))-1]
}

func (d *Document) has(at int, prefix string) bool {
	return bytes.HasPrefix(d.Text[at:], []byte(prefix))
}

const spaces = " \t\r\n"

var (
	properties  = lazyregexp.New(`^([&!]\S*\s+(#.*\s+)*)*`)
	opening     = lazyregexp.New(`^(["']|[|>].*\n)`)
	escape      = lazyregexp.New(`^\\(x..|u.{4}|U.{8}|.)`)
	escapedLine = lazyregexp.New(`^(\\\r?\n[ \t]*)*`)
)

// start returns where a scalar begins, after its anchor and its tag.
func (d *Document) start(n *yaml.Node) int {
	at := d.offset(n.Line, n.Column)
	return at + len(properties().Find(d.Text[at:]))
}

func (d *Document) skipSpaces(at int) int {
	return len(d.Text) - len(bytes.TrimLeft(d.Text[at:], spaces))
}

// text writes a scalar between quotes, which may be empty. The parser gives only its start, so text finds each character.
func (d *Document) text(n *yaml.Node, quote string) {
	isDouble, isSingle := n.Style&yaml.DoubleQuotedStyle != 0, n.Style&yaml.SingleQuotedStyle != 0
	start := d.start(n)
	at := start + len(opening().Find(d.Text[start:]))
	d.put(quote, span{start, start + 1})
	visible := len(n.Value)
	if !isDouble && !isSingle { // the last line breaks of a block belong to the layout
		visible = len(strings.TrimRight(n.Value, spaces))
	}
	for i, r := range n.Value {
		if !strings.ContainsRune(spaces, r) {
			at = d.skipSpaces(at)
		}
		if isDouble {
			at += len(escapedLine().Find(d.Text[at:]))
		}
		from := at
		switch {
		case i >= visible:
		case isDouble && d.has(at, `\`):
			at += len(escape().Find(d.Text[at:]))
		case isSingle && r == '\'' && d.has(at, "''"):
			at += 2
		case d.has(at, string(r)):
			at += len(string(r))
		default: // a folded line
			at = d.skipSpaces(at)
		}
		d.put(jsontree.Quote(string(r)), span{from, at})
	}
	if isDouble || isSingle {
		d.put(quote, span{at, at + 1})
	} else {
		d.put(quote, span{at, at})
	}
}
