package serde

import (
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// cursor points at the next value of each part of a nested value.
type cursor struct {
	*hivetype.Values
	next  int
	parts []*cursor
}

func newCursor(v *hivetype.Values) *cursor {
	c := &cursor{Values: v}
	for _, part := range v.Parts {
		c.parts = append(c.parts, newCursor(part))
	}
	return c
}

func (c *cursor) rewind() {
	c.next = 0
	for _, part := range c.parts {
		part.rewind()
	}
}

func (f *nested) forbidden() string {
	switch {
	case f.Escape == 0:
		return "\r\n" + f.Delimiter
	case f.EscapeCRLF:
		return ""
	}
	return "\r\n"
}

func (f *nested) appendField(dst []byte, column int, v *plugins.Vector, i int) ([]byte, *plugins.RowError) {
	if column > 0 {
		dst = append(dst, f.Delimiter...)
	}
	var err error
	if c := f.cursors[column]; c == nil || v.IsNull(i) {
		dst, err = f.appendLeaf(dst, v, i, f.columns[column].Scale, 1)
	} else {
		c.Reset()
		c.rewind()
		if err = c.Parse(v.Bytes(i)); err == nil {
			dst, err = f.appendValue(dst, c, 1)
		}
	}
	if err != nil {
		return dst, &plugins.RowError{Code: plugins.RowDelimiter, Cause: err.Error()}
	}
	return dst, nil
}

var errAmbiguous = errors.New("a text table cannot tell the value from NULL or from an empty array")

// appendValue appends the next value of c.
func (f *nested) appendValue(dst []byte, c *cursor, level int) (_ []byte, err error) {
	i, start := c.next, len(dst)
	c.next++
	switch {
	case c.Type.Nesting == hivetype.Primitive:
		return f.appendLeaf(dst, &c.Leaf, i, plugins.AnyScale, level)
	case c.Lengths[i] == hivetype.Null:
		return append(dst, f.Null...), nil
	}
	below := inner(c.Type, level)
	for element := range c.Lengths[i] {
		for j, part := range c.parts {
			if j > 0 {
				dst = append(dst, f.delimiters[below-1])
			} else if element > 0 {
				dst = append(dst, f.delimiters[level])
			}
			if dst, err = f.appendValue(dst, part, below); err != nil {
				return dst, err
			}
		}
	}
	if string(dst[start:]) == f.Null || len(dst) == start && c.Lengths[i] > 0 && c.Type.Nesting == hivetype.Array {
		return dst, errAmbiguous
	}
	return dst, nil
}

// appendLeaf appends a primitive value, in which the delimiters of the levels around it are special.
func (f *nested) appendLeaf(dst []byte, v *plugins.Vector, i, scale, level int) ([]byte, error) {
	if v.IsNull(i) {
		return append(dst, f.Null...), nil
	}
	start := len(dst)
	f.leaf = plugins.AppendText(f.leaf[:0], v, i, scale)
	for _, c := range f.leaf {
		isLineEnd := c == '\n' || c == '\r'
		switch {
		case !isLineEnd && (c != f.Escape || c == 0) && strings.IndexByte(f.delimiters[:level], c) < 0:
			dst = append(dst, c)
		case f.Escape == 0 || v.Kind != plugins.KindString || isLineEnd && !f.EscapeCRLF: // Hive unescapes only texts
			return dst, fmt.Errorf("the value has the delimiter %q", c)
		case isLineEnd:
			dst = append(dst, f.Escape, "nr"[strings.IndexByte("\n\r", c)])
		default:
			dst = append(dst, f.Escape, c)
		}
	}
	if string(dst[start:]) == f.Null {
		return dst, errAmbiguous
	}
	return dst, nil
}
