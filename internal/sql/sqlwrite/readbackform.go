package sqlwrite

import (
	"bytes"

	"github.com/weft-hadoop/weft/plugins"
)

// ReadBackForm selects what is compared when a column is read back, because servers normalize some values.
type ReadBackForm int

// The forms. Each leaves NULL as it is.
const (
	// Exact is the value itself.
	Exact ReadBackForm = iota
	// WithoutSpacePadding is a text without the spaces at its end (CHAR).
	WithoutSpacePadding
	// WithoutZeroPadding is bytes without the zeros at their end (BINARY).
	WithoutZeroPadding
	// JSONContent is the content of a JSON text, without its formatting. All digits of a number count.
	JSONContent
	// RoundedJSON is JSONContent for a server that keeps integers of 64 bits, and rounds other numbers to doubles.
	RoundedJSON
	// jsonOfDoubles is JSONContent with the nearest double in place of each number.
	jsonOfDoubles
	// CanonicalUUID is a text without dashes and braces, in lower case (UUID).
	CanonicalUUID
	// NotNullOnly compares only that a value exists. The server rewrites values of ENUM and SET.
	NotNullOnly
	// Computed is nothing: the server computes the column.
	Computed
)

// verifiedForm returns the form in which the checksum of a run has a column. A job of FlinkX or DataX lets the server
// round the numbers that the column's checks would refuse.
func (c TargetColumn) verifiedForm(rules plugins.Rules, setup plugins.Setup) ReadBackForm {
	isJSON := c.Form == JSONContent || c.Form == RoundedJSON
	if isJSON && setup.HashesDoubles || c.Form == JSONContent && rules != "" && len(c.Checks) > 0 {
		return jsonOfDoubles
	}
	return c.Form
}

// Normalizer converts batches to the forms of their columns. Create it with NewNormalizer. It is not
// safe for concurrent use.
type Normalizer struct {
	forms []ReadBackForm
	spare []plugins.Vector
	view  plugins.Batch
}

// NewNormalizer returns the Normalizer of batches whose columns have these forms.
func NewNormalizer(forms []ReadBackForm) *Normalizer {
	return &Normalizer{forms: forms, spare: make([]plugins.Vector, len(forms))}
}

// Settled implements plugins.RunReader. It leaves b unchanged.
func (n *Normalizer) Settled(b *plugins.Batch) *plugins.Batch {
	columns := append(n.view.Columns[:0], b.Columns...)
	n.view = *b
	n.view.Columns = columns
	for c, form := range n.forms {
		if form != Exact {
			normalize(&n.spare[c], &b.Columns[c], form)
			n.view.Columns[c] = n.spare[c]
		}
	}
	return &n.view
}

// Normalize converts b in place. The old values stay valid until the next call.
func (n *Normalizer) Normalize(b *plugins.Batch) {
	for c, form := range n.forms {
		if form != Exact {
			normalize(&n.spare[c], &b.Columns[c], form)
			b.Columns[c], n.spare[c] = n.spare[c], b.Columns[c]
		}
	}
}

func normalize(to, from *plugins.Vector, form ReadBackForm) {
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

func (f ReadBackForm) append(dst []byte, v *plugins.Vector, i int) []byte {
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
	case JSONContent, RoundedJSON, jsonOfDoubles:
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
