package readback

import (
	"bytes"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Form selects what is compared when a column is read back, because servers normalize some values.
type Form int

// The forms. Each leaves NULL as it is.
const (
	// Exact is the value itself.
	Exact Form = iota
	// WithoutSpacePadding is a text without the spaces at its end (CHAR).
	WithoutSpacePadding
	// WithoutZeroPadding is bytes without the zeros at their end (BINARY).
	WithoutZeroPadding
	// JSONContent is the content of a JSON text, without its formatting. All digits of a number count.
	JSONContent
	// RoundedJSON is JSONContent for a server that keeps integers of 64 bits, and rounds other numbers to doubles.
	RoundedJSON
	// JSONOfDoubles is JSONContent with the nearest double in place of each number.
	JSONOfDoubles
	// CanonicalUUID is a text without dashes and braces, in lower case (UUID).
	CanonicalUUID
	// NotNullOnly compares only that a value exists. The server rewrites values of ENUM and SET.
	NotNullOnly
	// Computed is nothing: the server computes the column.
	Computed
)

// Normalizer converts batches to the forms of their columns. Create it with NewNormalizer. It is not
// safe for concurrent use.
type Normalizer struct {
	Forms []Form
	spare []plugins.Vector
	view  plugins.Batch
}

// NewNormalizer returns the Normalizer of batches whose columns have these forms.
func NewNormalizer(forms []Form) *Normalizer {
	return &Normalizer{Forms: forms, spare: make([]plugins.Vector, len(forms))}
}

// Settled implements plugins.RunReader. It leaves b unchanged.
func (n *Normalizer) Settled(b *plugins.Batch) *plugins.Batch {
	columns := append(n.view.Columns[:0], b.Columns...)
	n.view = *b
	n.view.Columns = columns
	for c, form := range n.Forms {
		if form != Exact {
			NormalizeVector(&n.spare[c], &b.Columns[c], form)
			n.view.Columns[c] = n.spare[c]
		}
	}
	return &n.view
}

// Normalize converts b in place. The old values stay valid until the next call.
func (n *Normalizer) Normalize(b *plugins.Batch) {
	for c, form := range n.Forms {
		if form != Exact {
			NormalizeVector(&n.spare[c], &b.Columns[c], form)
			b.Columns[c], n.spare[c] = n.spare[c], b.Columns[c]
		}
	}
}

// NormalizeVector fills to with the values of from in a form.
func NormalizeVector(to, from *plugins.Vector, form Form) {
	to.Reset(plugins.KindBytes)
	for i := range from.Len() {
		if from.IsNull(i) && form != Computed {
			to.AppendNull()
			continue
		}
		to.Data = form.append(to.Data, from, i)
		to.EndValue()
	}
}

func (f Form) append(dst []byte, v *plugins.Vector, i int) []byte {
	if f == NotNullOnly || f == Computed {
		return dst
	}
	switch value := v.Bytes(i); f {
	case WithoutSpacePadding:
		for len(value) >= 8 && string(value[len(value)-8:]) == "        " { // most of a CHAR is often padding
			value = value[:len(value)-8]
		}
		return append(dst, bytes.TrimRight(value, " ")...)
	case WithoutZeroPadding:
		return append(dst, bytes.TrimRight(value, "\x00")...)
	case JSONContent, RoundedJSON, JSONOfDoubles:
		return appendJSONDigest(dst, value, f)
	case CanonicalUUID:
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

// Padded returns keys with the padding by which each server finds them: a BINARY has all its zeros, and a CHAR no spaces.
func (n *Normalizer) Padded(b *plugins.Batch, columns []plugins.Column) *plugins.Batch {
	view := &plugins.Batch{Rows: b.Rows, Columns: slices.Clone(b.Columns)}
	for c, form := range n.Forms {
		if form != WithoutSpacePadding && form != WithoutZeroPadding {
			continue
		}
		from, to := &b.Columns[c], plugins.Vector{}
		to.Reset(from.Kind)
		for row := range b.Rows {
			if from.IsNull(row) {
				to.AppendNull()
				continue
			}
			end := len(to.Data) + columns[c].Length
			to.Data = form.append(to.Data, from, row)
			for form == WithoutZeroPadding && len(to.Data) < end {
				to.Data = append(to.Data, 0)
			}
			to.EndValue()
		}
		view.Columns[c] = to
	}
	return view
}
