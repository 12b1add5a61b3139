package sqlwrite

import (
	"bytes"

	"github.com/weft-hadoop/weft/plugins"
)

// Form selects what is compared when a column is read back, because servers normalize some values.
type Form int

// The forms. Each leaves NULL as it is.
const (
	// Exact is the value itself.
	Exact Form = iota
	// Unpadded is a text without the spaces at its end (CHAR).
	Unpadded
	// Unfilled is bytes without the zeros at their end (BINARY).
	Unfilled
	// Structure is the content of a JSON text, without its formatting.
	Structure
	// Folded is a text without dashes and braces, in lower case (UUID).
	Folded
	// Present compares only that a value exists. The server rewrites values of ENUM and SET.
	Present
	// Unwritten is nothing: the server computes the column.
	Unwritten
)

// Normalizer converts batches to the forms of their columns. Create it with NewNormalizer. It is not
// safe for concurrent use.
type Normalizer struct {
	forms []Form
	spare []plugins.Vector
	view  plugins.Batch
}

// NewNormalizer returns the Normalizer of batches whose columns have these forms.
func NewNormalizer(forms []Form) *Normalizer {
	return &Normalizer{forms: forms, spare: make([]plugins.Vector, len(forms))}
}

// Settled implements plugins.RunReader. It leaves b unchanged.
func (s *Normalizer) Settled(b *plugins.Batch) *plugins.Batch {
	columns := append(s.view.Columns[:0], b.Columns...)
	s.view = *b
	s.view.Columns = columns
	for c, form := range s.forms {
		if form != Exact {
			normalize(&s.spare[c], &b.Columns[c], form)
			s.view.Columns[c] = s.spare[c]
		}
	}
	return &s.view
}

// Normalize converts b in place. The old values stay valid until the next call.
func (s *Normalizer) Normalize(b *plugins.Batch) {
	for c, form := range s.forms {
		if form != Exact {
			normalize(&s.spare[c], &b.Columns[c], form)
			b.Columns[c], s.spare[c] = s.spare[c], b.Columns[c]
		}
	}
}

func normalize(to, from *plugins.Vector, form Form) {
	to.Reset(plugins.KindBytes)
	for i := range from.Len() {
		if from.IsNull(i) && form != Unwritten {
			to.AppendNull()
			continue
		}
		to.Data = form.append(to.Data, from, i)
		to.EndValue()
	}
}

func (f Form) append(dst []byte, v *plugins.Vector, i int) []byte {
	if f == Present || f == Unwritten {
		return dst
	}
	switch value := v.Bytes(i); f {
	case Unpadded:
		return append(dst, bytes.TrimRight(value, " ")...)
	case Unfilled:
		return append(dst, bytes.TrimRight(value, "\x00")...)
	case Structure:
		return AppendDigest(dst, value)
	case Folded:
		for _, c := range value {
			switch {
			case c >= 'A' && c <= 'Z':
				dst = append(dst, c+'a'-'A')
			case c != '-' && c != '{' && c != '}':
				dst = append(dst, c)
			}
		}
		return dst
	default:
		return append(dst, value...)
	}
}
