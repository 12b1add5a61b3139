package jsontree

import (
	"bytes"
	"slices"
	"strings"
)

// The functions of this file change a text by replacing pieces of it. All other bytes stay. Each takes a node of the
// text's tree, which has no fatal problem. New text may have several lines, with \n and two spaces for each level.

// Replace returns the text with another value in the place of n.
func Replace(text []byte, n *Node, value string) []byte {
	return splice(text, n.Start, n.End, indented(text, value, indentAt(text, n.Start)))
}

// Insert returns the text with a new element of a list, or `"key": value` in an object. It gets the index i.
func Insert(text []byte, container *Node, i int, entry string) []byte {
	end := lineEnd(text)
	if container.Len() == 0 {
		outer, at := indentAt(text, container.Start), container.Start+1
		inner, closing := outer+indentUnit(text), ""
		if container.Kind == Array && !strings.Contains(entry, "\n") {
			return splice(text, at, at, entry)
		}
		if !bytes.Contains(text[at:container.End], []byte("\n")) {
			closing = end + outer
		}
		return splice(text, at, at, end+inner+indented(text, entry, inner)+closing)
	}
	start, after := container.bounds(max(i-1, 0))
	indent, gap := indentAt(text, start), " "
	if beginsLine(text, start) {
		gap = end + indent
	}
	entry = indented(text, entry, indent)
	switch comma := commaAfter(text, after); {
	case i == 0 && gap == " ":
		return splice(text, start, start, entry+", ")
	case i == 0:
		at := afterComments(text, container.Start+1)
		return splice(text, at, at, gap+entry+",")
	case comma >= 0:
		at := afterComments(text, comma+1)
		return splice(text, at, at, separator(text, comma, at, gap, indent)+entry+",")
	}
	at := afterComments(text, after)
	return splice(text, after, at, ","+string(text[after:at])+separator(text, after, at, gap, indent)+entry)
}

// separator returns gap, or a new line if a comment stands between from and to.
func separator(text []byte, from, to int, gap, indent string) string {
	if bytes.ContainsAny(text[from:to], "/#") {
		return lineEnd(text) + indent
	}
	return gap
}

// Remove returns the text without the element or member with the index i. Comments around it stay.
func Remove(text []byte, container *Node, i int) []byte {
	start, end := container.bounds(i)
	if comma := commaAfter(text, end); comma >= 0 {
		return cut(splice(text, comma, comma+1, ""), start, end)
	}
	if i == 0 {
		return cut(text, start, end)
	}
	_, previous := container.bounds(i - 1)
	comma := commaAfter(text, previous)
	if comma >= 0 && len(bytes.Trim(text[comma+1:start], " \t")) == 0 {
		return splice(text, comma, end, "")
	}
	if text = cut(text, start, end); comma < 0 {
		return text
	}
	return splice(text, comma, comma+1, "")
}

// cut removes a range with the spaces after it, and its line if nothing else is there.
func cut(text []byte, start, end int) []byte {
	end = len(text) - len(bytes.TrimLeft(text[end:], " \t"))
	if rest := bytes.TrimPrefix(text[end:], []byte("\r")); beginsLine(text, start) && bytes.HasPrefix(rest, []byte("\n")) {
		start, end = start-len(indentAt(text, start)), len(text)-len(rest)+1
	}
	return splice(text, start, end, "")
}

// Len returns the number of elements or members.
func (n *Node) Len() int {
	if n == nil {
		return 0
	}
	return len(n.Items) + len(n.Members)
}

// bounds returns the range of an element, or of a member with its key.
func (n *Node) bounds(i int) (start, end int) {
	if n.Kind == Array {
		return n.Items[i].Start, n.Items[i].End
	}
	return n.Members[i].KeyStart, n.Members[i].Value.End
}

func splice(text []byte, start, end int, with string) []byte {
	return slices.Concat(text[:start], []byte(with), text[end:])
}

// commaAfter returns the offset of the comma that follows a value, or -1.
func commaAfter(text []byte, at int) int {
	p := &parser{text: text, at: at, mode: Lenient}
	if p.space(); p.peek() == ',' {
		return p.at
	}
	return -1
}

// afterComments returns the end of the comments that begin on the line of at, before the next token.
func afterComments(text []byte, at int) int {
	for {
		rest := bytes.TrimLeft(text[at:], " \t")
		switch start := len(text) - len(rest); {
		case bytes.HasPrefix(rest, []byte("//")), bytes.HasPrefix(rest, []byte("#")):
			return start + len(bytes.TrimSuffix(rest[:lineLength(rest)], []byte("\r")))
		case bytes.HasPrefix(rest, []byte("/*")):
			at = start + 4 + bytes.Index(rest[2:], []byte("*/"))
		default:
			return at
		}
	}
}

func indentAt(text []byte, at int) string {
	line := text[bytes.LastIndexByte(text[:at], '\n')+1 : at]
	return string(line[:len(line)-len(bytes.TrimLeft(line, " \t"))])
}

func beginsLine(text []byte, at int) bool {
	return bytes.HasSuffix(bytes.TrimRight(text[:at], " \t"), []byte("\n"))
}

func lineEnd(text []byte) string {
	if bytes.Contains(text, []byte("\r\n")) {
		return "\r\n"
	}
	return "\n"
}

// indentUnit returns the indentation of the first line that has one and begins with a key.
func indentUnit(text []byte) string {
	for line := range bytes.Lines(text) {
		if rest := bytes.TrimLeft(line, " \t"); len(rest) < len(line) && bytes.HasPrefix(rest, []byte(`"`)) {
			return string(line[:len(line)-len(rest)])
		}
	}
	return "  "
}

// indented gives new text the line ends and the indentation of the old one.
func indented(text []byte, value, indent string) string {
	lines := strings.Split(value, "\n")
	if len(lines) == 1 {
		return value
	}
	unit := indentUnit(text)
	for i, line := range lines[1:] {
		rest := strings.TrimLeft(line, " ")
		lines[i+1] = indent + strings.Repeat(unit, (len(line)-len(rest))/2) + rest
	}
	return strings.Join(lines, lineEnd(text))
}
