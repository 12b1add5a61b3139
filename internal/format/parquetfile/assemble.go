package parquetfile

import (
	"errors"
	"math"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// assembler puts the values of a nested column together from its leaves.
type assembler struct {
	root   *assembly
	values *hivetype.Values
	text   *hivetype.Appender
	chunks []*chunk
}

func tooLarge() error {
	return unsupported("with smaller values", "a nested value has more than %d elements or %d bytes", maxValues, maxPartBytes)
}

// assembly is a part of the column.
type assembly struct {
	*branch
	values *hivetype.Values
	parts  []*assembly
	chunk  *chunk // of a leaf
	// first is the first leaf of this part. Its levels show which values exist.
	first *chunk
}

func newAssembler(b *branch, chunks []*chunk) (*assembler, error) {
	values, err := hivetype.NewValues(b.Type)
	if err != nil {
		return nil, err
	}
	a := &assembler{values: values, text: hivetype.NewAppender(values), chunks: chunks}
	rest := chunks
	a.root = newAssembly(b, values, &rest)
	return a, nil
}

func newAssembly(b *branch, v *hivetype.Values, chunks *[]*chunk) *assembly {
	s := &assembly{branch: b, values: v, first: (*chunks)[0]}
	if b.Nesting == hivetype.Primitive {
		s.chunk, *chunks = s.first, (*chunks)[1:]
	}
	for i, part := range b.parts {
		s.parts = append(s.parts, newAssembly(part, v.Parts[i], chunks))
	}
	return s
}

// skip leaves out rows.
func (a *assembler) skip(rows int64) error {
	for _, c := range a.chunks {
		for range rows {
			for first := true; ; first = false {
				repetition, _, more, err := c.peek()
				if err != nil {
					return err
				}
				if !more || !first && repetition == 0 {
					break
				}
				c.pass()
			}
		}
	}
	return nil
}

// read appends the next row as JSON and returns its bytes.
func (a *assembler) read(dst *plugins.Vector) (int, error) {
	a.values.Reset()
	a.text.Reset()
	if err := a.root.read(); err != nil {
		return 0, err
	}
	if a.values.IsNull() {
		dst.AppendNull()
		return 0, nil
	}
	before := len(dst.Data)
	if dst.Data = a.text.Append(dst.Data); len(dst.Data) > math.MaxInt32 {
		return 0, a.root.first.where(a.root.first.at, tooLarge())
	}
	dst.EndValue()
	return len(dst.Data) - before, nil
}

// read reads one value.
func (s *assembly) read() error {
	_, definition, more, err := s.first.peek()
	if err != nil {
		return err
	}
	if !more {
		return s.first.where(s.first.at, errors.New("the column has fewer rows than the row group"))
	}
	if s.chunk != nil {
		if definition < s.definition {
			s.values.Leaf.AppendNull()
		} else {
			s.chunk.append(&s.values.Leaf, 1)
		}
		if len(s.values.Leaf.Data) > maxPartBytes {
			return s.chunk.where(s.chunk.at, tooLarge())
		}
		s.chunk.pass()
		return nil
	}
	switch {
	case definition < s.definition:
		s.values.AppendNull()
		return s.pass()
	case s.Nesting == hivetype.Struct:
		s.values.Lengths = append(s.values.Lengths, 1)
		return s.readParts()
	case definition == s.definition:
		s.values.Lengths = append(s.values.Lengths, 0)
		return s.pass()
	}
	place := len(s.values.Lengths)
	s.values.Lengths = append(s.values.Lengths, 0)
	for {
		if err := s.readParts(); err != nil {
			return err
		}
		s.values.Lengths[place]++
		if s.values.Parts[0].Len() > maxValues {
			return s.first.where(s.first.at, tooLarge())
		}
		repetition, _, more, err := s.first.peek()
		if err != nil {
			return err
		}
		if !more || repetition <= s.repetition {
			return nil
		}
	}
}

func (s *assembly) readParts() error {
	for _, part := range s.parts {
		if err := part.read(); err != nil {
			return err
		}
	}
	return nil
}

// pass skips a NULL or empty value, which has one entry in each leaf.
func (s *assembly) pass() error {
	if s.chunk != nil {
		if _, _, more, err := s.chunk.peek(); err != nil {
			return err
		} else if !more {
			return s.chunk.where(s.chunk.at, errors.New("the leaves of a column differ in their rows"))
		}
		s.chunk.pass()
	}
	for _, part := range s.parts {
		if err := part.pass(); err != nil {
			return err
		}
	}
	return nil
}

// peek returns the levels of the next value; more is false at the end of the chunk.
func (c *chunk) peek() (repetition, definition uint8, more bool, err error) {
	if c.level == c.page.count {
		if c.left == 0 {
			return 0, 0, false, nil
		}
		if _, err := c.nextPage(0); err != nil {
			return 0, 0, false, err
		}
	}
	if len(c.page.repetitions) > 0 {
		repetition = c.page.repetitions[c.level]
	}
	definition = c.definition
	if len(c.page.definitions) > 0 {
		definition = c.page.definitions[c.level]
	}
	return repetition, definition, true, nil
}

// pass steps over the next value.
func (c *chunk) pass() {
	if !c.isNull(c.level) {
		c.next++
	}
	c.level++
}
