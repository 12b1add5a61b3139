package hivetype

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Storage is the part of Hive that reads a value. Each has its own rules.
type Storage uint8

// The storages.
const (
	// Delimited is LazySimpleSerDe.
	Delimited Storage = iota
	JSON
	// Partition converts a value that was parsed as the type of its partition.
	Partition
	ORC
	// Typed is Parquet and Avro.
	Typed
)

// Rules say how Hive reads the values of one partition.
type Rules struct {
	Storage Storage
	IsHive3 bool
	// HasJSONOfHive41 chooses the rules of JsonSerDe since Hive 4.1.
	HasJSONOfHive41 bool
	// Zone is that of Hive's server.
	Zone *time.Location
	// TimeFormats is timestamp.formats.
	TimeFormats []*TimeFormat
	// ShortBooleans is hive.lazysimple.extended_boolean_literal.
	ShortBooleans bool
	// RawBytes says that the text of a BINARY is not base64.
	RawBytes bool
	// IsRecoded says that texts were decoded from another character set. They have one or three bytes 0xff for
	// each broken character.
	IsRecoded bool
	// InvalidAsNull and TruncateNanos are the settings of the job.
	InvalidAsNull, TruncateNanos bool
}

// Cast converts the stored values of a column to those that Hive shows. It counts each value that it
// changes as adjusted. It is not safe for concurrent use.
type Cast struct {
	to   plugins.Column
	root *caster
	// strict converts whole vectors as long as no value needs Hive's rules; else it is nil.
	strict *plugins.Converter
	failed plugins.Refusals
	// isSame says that nested values have the declared type already.
	isSame bool
	spare  plugins.Vector
	text   []byte
	note   note // a local variable would be allocated for each value
}

// NewCast returns the conversion from a column of a file to one of a table. A text column from holds JSON if
// to is nested. The error says that Hive has no such conversion.
func NewCast(from, to plugins.Column, rules *Rules) (*Cast, error) {
	toType, err := TypeOf(to)
	if err != nil {
		return nil, err
	}
	fromType, err := TypeOf(from)
	if err != nil { // Hive has no name for it, but it is JSON
		fromType = anyJSON
	}
	c := &Cast{to: to}
	if c.root, err = newCaster(fromType, toType, rules); err != nil {
		return nil, fmt.Errorf("column %q: %w", to.Name, err)
	}
	if c.root.leaf == nil {
		c.isSame = from.Nested == to.Nested && !rules.TruncateNanos && rules.Storage >= Partition
	} else if c.root.leaf.agreesWithStrict() {
		c.strict, _ = plugins.NewConverter(from, to, rules.Zone) // without it, each value is converted alone
		if c.strict != nil {
			c.strict.RefuseLooseTexts()
		}
	}
	return c, nil
}

// Convert is [plugins.Converter.Convert] with the rules of Hive.
func (c *Cast) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	if c.isUnchanged(v) || c.convertStrictly(v) {
		return
	}
	c.spare.Reset(c.to.Kind)
	for i := range v.Len() {
		if v.IsNull(i) {
			c.spare.AppendNull()
			continue
		}
		var text []byte
		if v.InData() {
			text = v.Bytes(i)
		} else {
			c.text = plugins.AppendText(c.text[:0], v, i, plugins.AnyScale)
			text = c.text
		}
		c.note = note{}
		if err := c.root.appendValue(&c.spare, text, &c.note); err != nil {
			c.spare.Truncate(i)
			c.spare.AppendNull()
			refused.Add(rowError(err, i, c.to.Name))
		} else if c.note.change != "" {
			if a := refused.Adjust(i, c.to.Name, c.note.change); a != nil {
				a.Show(text, c.lastText())
			}
		}
	}
	*v, c.spare = c.spare, *v
}

func (c *Cast) lastText() []byte {
	if last := c.spare.Len() - 1; !c.spare.IsNull(last) {
		return plugins.AppendText(nil, &c.spare, last, plugins.AnyScale)
	}
	return []byte("NULL")
}

// isUnchanged says that all values of v are texts that Hive shows as they are.
func (c *Cast) isUnchanged(v *plugins.Vector) bool {
	if c.isSame {
		return IsUTF8(v)
	}
	l := c.root.leaf
	if l == nil || v.Kind != plugins.KindString || c.to.Kind != plugins.KindString || l.trims {
		return false
	}
	for i := 0; c.to.Length > 0 && i < v.Len(); i++ {
		if int(v.Offsets[i+1]-v.Offsets[i]) > c.to.Length {
			return false
		}
	}
	return IsUTF8(v)
}

// convertStrictly reports whether all values fit without Hive's rules. After the first that does not, it
// no longer tries.
func (c *Cast) convertStrictly(v *plugins.Vector) bool {
	if c.strict == nil || v.Text || c.mayDisagree(v) {
		return false
	}
	original := *v
	c.failed.Reset(v.Len())
	if c.strict.Convert(v, &c.failed); c.failed.Len() > 0 {
		*v, c.strict = original, nil
	}
	return c.strict != nil
}

// mayDisagree says that v may have a text that only plugins.Converter accepts: "inf", or a TIMESTAMP without a time.
func (c *Cast) mayDisagree(v *plugins.Vector) bool {
	if v.Kind == plugins.KindString && c.to.Kind == plugins.KindDatetime {
		return bytes.Count(v.Data, []byte(":")) != 2*(v.Len()-v.Nulls)
	}
	return isFloat(c.to.Kind) && (bytes.IndexByte(v.Data, 'n') >= 0 || bytes.IndexByte(v.Data, 'N') >= 0) // much faster than ContainsAny
}

// IsUTF8 says that all values of a vector of texts are valid UTF-8.
func IsUTF8(v *plugins.Vector) bool {
	splitsRune := func(at int32) bool { return int(at) < len(v.Data) && v.Data[at]&0xc0 == 0x80 }
	return plugins.ValidUTF8(v.Data) && !slices.ContainsFunc(v.Offsets, splitsRune)
}

// note is what happened to a value.
type note struct{ change string }

// refusal is a value that makes its row dirty.
type refusal struct {
	code  plugins.RowCode
	cause string
}

func (r *refusal) Error() string { return r.cause }

func rowError(err error, row int, column string) plugins.RowError {
	e := plugins.RowError{Index: row, Column: column, Code: plugins.RowConversion, Cause: err.Error()}
	if r, ok := errors.AsType[*refusal](err); ok {
		e.Code = r.code
	}
	return e
}
