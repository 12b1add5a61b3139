package parquetfile

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// addNested adds values of a nested column, which are JSON.
func (n *node) addNested(v *plugins.Vector, from, to int) error {
	n.values.Reset()
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			n.values.AppendNull()
		} else if err := n.values.Parse(v.Bytes(i)); err != nil {
			return fmt.Errorf("%.100q is not of the type %s: %w", v.Bytes(i), n.Type, err)
		}
	}
	s := newShredder(n, n.values)
	for range to - from {
		s.add(0, 0)
	}
	return nil
}

// shredder turns the values of a nested column into levels and values of its leaves.
type shredder struct {
	*node
	values *hivetype.Values
	parts  []*shredder
	next   int
}

func newShredder(n *node, v *hivetype.Values) *shredder {
	s := &shredder{node: n, values: v}
	for i, part := range n.parts {
		s.parts = append(s.parts, newShredder(part, v.Parts[i]))
	}
	return s
}

// add adds the next value. repetition is its level, and definition that of its parent.
func (s *shredder) add(repetition, definition uint8) {
	i := s.next
	s.next++
	if s.column != nil {
		if s.values.Leaf.IsNull(i) {
			s.column.addLevel(repetition, definition)
			return
		}
		s.column.addLevel(repetition, s.definition)
		s.column.append(&s.values.Leaf, i, i+1)
		return
	}
	length := s.values.Lengths[i]
	switch {
	case length == hivetype.Null:
		s.addNothing(repetition, definition)
		return
	case length == 0:
		s.addNothing(repetition, s.definition)
		return
	}
	inside := s.definition
	if s.Nesting != hivetype.Struct {
		inside++ // the repeated group
	}
	for range length {
		for _, part := range s.parts {
			part.add(repetition, inside)
		}
		repetition = s.repetition + 1
	}
}

// addNothing records a NULL or empty value in all leaves, at the given levels.
func (s *shredder) addNothing(repetition, definition uint8) {
	if s.column != nil {
		s.column.addLevel(repetition, definition)
	}
	for _, part := range s.parts {
		part.addNothing(repetition, definition)
	}
}

func (c *column) addLevel(repetition, definition uint8) {
	c.repetitions = append(c.repetitions, repetition)
	c.definitions = append(c.definitions, definition)
}
