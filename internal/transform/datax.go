package transform

import (
	"bytes"
	"crypto/md5"
	"crypto/sha1"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// TransformerNames are the transformers of DataX that weft runs.
var TransformerNames = []string{"dx_substr", "dx_pad", "dx_replace", "dx_filter", "dx_digest"}

// Check returns an error for arguments with which DataX makes every row dirty, or never ends.
func (t *Transformer) Check() (err error) {
	if t.Name == "dx_filter" {
		_, err = parseCondition(t.Arguments)
	} else {
		_, err = t.edit()
	}
	return err
}

// transformer compiles the step's transformer, if it has one.
func (c *compiler) transformer() error {
	t := c.step.Transformer
	if t == nil {
		return nil
	}
	at := c.step.Places.Step.locate(c.step.Places.File, "", 0)
	if t.Column >= len(c.Columns) {
		return mistake(at, "columnIndex counts from 0", "%s: columnIndex is %d, but the reader has %d columns", t.Name, t.Column, len(c.Columns))
	}
	c.use(t.Column)
	var err error
	if t.Name == "dx_filter" {
		c.filterBy(t.Column)
		c.stage.filter, err = newFilter(t, c.Columns[t.Column], c.env.Zone)
	} else {
		r := &c.results[t.Column]
		r.Column, r.isComputed = plugins.Column{Name: r.Name, Kind: plugins.KindString, Nullable: true}, true
		r.madeOf = c.computedFrom([]int{t.Column}, t.Name == "dx_digest")
		r.compute, err = c.newEdit(t)
	}
	if err != nil {
		return mistake(at, "", "%s: %w", t.Name, err)
	}
	return nil
}

// edit is a transformer that changes texts.
type edit struct {
	// keepsNull is false if NULL counts as an empty text.
	keepsNull bool
	// apply appends the result to dst. It returns false if the text ends before the start.
	apply func(dst, text []byte) ([]byte, bool)
}

// maxPadLength limits dx_pad, in characters.
const maxPadLength = 1 << 14

func (t *Transformer) edit() (e edit, err error) {
	args := t.Arguments
	forms := map[string][]string{"dx_substr": {"start", "length"}, "dx_replace": {"start", "length", "text"},
		"dx_pad": {"l or r", "length", "text"}, "dx_digest": {"md5 or sha1", "toUpperCase or toLowerCase"}}
	form := forms[t.Name]
	if len(args) != len(form) {
		return e, fmt.Errorf("paras has %d values, but must have %d: %s", len(args), len(form), strings.Join(form, "; "))
	}
	numbers := make([]int, len(args))
	for i, what := range form {
		switch choices := strings.Split(what, " or "); {
		case what == "start" || what == "length":
			n, err := strconv.ParseInt(args[i], 10, 32)
			if numbers[i] = int(n); err != nil || n < 0 {
				return e, fmt.Errorf("the %s is %q, but must be a whole number from 0 on", what, args[i])
			}
		case len(choices) > 1 && !slices.ContainsFunc(choices, sameName(args[i])):
			return e, fmt.Errorf("%q is not %s", args[i], what)
		}
	}
	switch t.Name {
	case "dx_substr":
		return edit{true, substring(numbers[0], numbers[1])}, nil
	case "dx_replace":
		return edit{true, replace(numbers[0], numbers[1], args[2])}, nil
	case "dx_digest":
		return edit{false, digest(args[0] == "md5", args[1] == "toUpperCase")}, nil
	}
	if args[2] == "" {
		return e, errors.New("the text to pad with is empty")
	}
	if numbers[1] > maxPadLength {
		return e, fmt.Errorf("the length is %d, the limit is %d", numbers[1], maxPadLength)
	}
	return edit{false, pad(strings.EqualFold(args[0], "l"), numbers[1], args[2])}, nil
}

func (c *compiler) newEdit(t *Transformer) (computation, error) {
	e, err := t.edit()
	if err != nil {
		return nil, err
	}
	texts, err := newTexts(t.Column, c.Columns[t.Column], c.env.Zone)
	if err != nil {
		return nil, err
	}
	return func(in []plugins.Vector, rows []int32, out *plugins.Vector, name string, refused *plugins.Refusals) error {
		v := texts.of(in, rows, refused)
		out.Reset(plugins.KindString)
		for n, row := range rows {
			if v.IsNull(n) && e.keepsNull {
				out.AppendNull()
			} else if data, ok := e.apply(out.Data, texts.at(n)); ok {
				out.Data = data
				out.EndValue()
			} else {
				out.AppendNull()
				refused.Add(plugins.RowError{Index: int(row), Column: name, Code: plugins.RowConversion,
					Cause: fmt.Sprintf("%s: the text ends before the start %s", t.Name, t.Arguments[0])})
			}
		}
		return nil
	}, nil
}

// units returns the length of a text as Java counts it: in UTF-16 units.
func units(text []byte) (n int) {
	for _, c := range string(text) {
		n += utf16.RuneLen(c)
	}
	return n
}

// appendUnits appends the UTF-16 units [from, to) of a text. Java writes half a character as a question mark.
func appendUnits(dst, text []byte, from, to int) []byte {
	for at := 0; len(text) > 0 && at < to; {
		c, size := utf8.DecodeRune(text)
		end := at + utf16.RuneLen(c)
		switch {
		case at >= from && end <= to:
			dst = append(dst, text[:size]...)
		case max(at, from) < min(end, to):
			dst = append(dst, '?')
		}
		at, text = end, text[size:]
	}
	return dst
}

func substring(start, length int) func(dst, text []byte) ([]byte, bool) {
	return func(dst, text []byte) ([]byte, bool) {
		return appendUnits(dst, text, start, start+length), start <= units(text)
	}
}

func replace(start, length int, with string) func(dst, text []byte) ([]byte, bool) {
	return func(dst, text []byte) ([]byte, bool) {
		end := units(text)
		if length == 0 && with == "" { // the halves of a character meet again
			return append(dst, text...), start <= end
		}
		dst = append(appendUnits(dst, text, 0, start), with...)
		return appendUnits(dst, text, start+length, end), start <= end
	}
}

func pad(isLeft bool, length int, with string) func(dst, text []byte) ([]byte, bool) {
	padding := bytes.Repeat([]byte(with), length/units([]byte(with))+1)
	return func(dst, text []byte) ([]byte, bool) {
		missing := length - units(text)
		if isLeft {
			return appendUnits(appendUnits(dst, padding, 0, missing), text, 0, length), true
		}
		return appendUnits(appendUnits(dst, text, 0, length), padding, 0, missing), true
	}
}

// digest takes SHA-1 unless isMD5. DataX accepts the names in any case, but then compares them exactly.
func digest(isMD5, isUpper bool) func(dst, text []byte) ([]byte, bool) {
	digits := "0123456789abcdef"
	if isUpper {
		digits = strings.ToUpper(digits)
	}
	return func(dst, text []byte) ([]byte, bool) {
		var sum []byte
		if isMD5 {
			sum = new(md5.Sum(text))[:]
		} else {
			sum = new(sha1.Sum(text))[:]
		}
		for _, b := range sum {
			dst = append(dst, digits[b>>4], digits[b&15])
		}
		return dst, true
	}
}

// converted holds some values of a column in another kind.
type converted struct {
	input     int
	from      plugins.Column
	converter *plugins.Converter
	vector    plugins.Vector
	refused   plugins.Refusals
	gatherer
}

// newConverted converts as DataX does for a text file.
func newConverted(input int, from plugins.Column, to plugins.Kind, zone *time.Location) (*converted, error) {
	converter, err := plugins.NewConverter(from, plugins.Column{Name: from.Name, Kind: to, Nullable: true, Rules: plugins.RulesOf(plugins.DialectDataX, "text")}, zone)
	return &converted{input: input, from: from, converter: converter}, err
}

func newTexts(input int, from plugins.Column, zone *time.Location) (*converted, error) {
	return newConverted(input, from, plugins.KindString, zone)
}

// of returns one value for each of the rows.
func (c *converted) of(in []plugins.Vector, rows []int32, refused *plugins.Refusals) *plugins.Vector {
	c.gather(&c.vector, &in[c.input], rows)
	c.refused.Reset(len(rows))
	c.converter.Convert(&c.vector, &c.refused)
	for _, e := range c.refused.Rows() { // its cause quotes the value
		refused.Add(plugins.RowError{Index: int(rows[e.Index]), Column: c.from.Name, Code: e.Code, Cause: "the transformer cannot read the value"})
	}
	return &c.vector
}

// at returns text n of the last call. The texts of DataX have no fractions of seconds.
func (c *converted) at(n int) []byte {
	text := c.vector.Bytes(n)
	if k := c.from.Kind; k == plugins.KindTime || k == plugins.KindDatetime || k == plugins.KindTimestamp {
		text, _, _ = bytes.Cut(text, []byte("."))
	}
	return text
}
