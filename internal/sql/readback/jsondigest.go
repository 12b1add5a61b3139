package readback

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// appendJSONDigest appends an 8-byte hash of the content of a JSON text. It ignores what MySQL's JSON
// and PostgreSQL's jsonb change: white space, escapes, the order of keys, overridden duplicate
// keys and the spelling of numbers. The form says which digits of a number count. Invalid JSON is
// hashed byte by byte.
func appendJSONDigest(dst, text []byte, form Form) []byte {
	d := jsonHasher{text: text, form: form}
	sum, ok := d.value(0)
	if d.space(); !ok || d.at != len(text) {
		sum = hashBytes(tagInvalid, text)
	}
	return binary.BigEndian.AppendUint64(dst, sum)
}

// Tags give each JSON type different hashes.
const (
	tagInvalid = iota
	tagString
	tagNumber
	tagKeyword
	tagArray
	tagObject
)

// maxDepth is how deeply arrays and objects may be nested; MySQL takes 100 levels,
// PostgreSQL some thousands.
const maxDepth = 10_000

// jsonHasher reads one text. members is a stack of the members of all open objects.
type jsonHasher struct {
	text    []byte
	form    Form
	at      int
	members []member
	scratch []byte
}

type member struct{ key, value uint64 }

// value reads one value and returns its sum.
func (d *jsonHasher) value(depth int) (sum uint64, ok bool) {
	d.space()
	if d.at == len(d.text) || depth > maxDepth {
		return 0, false
	}
	switch c := d.text[d.at]; {
	case c == '{':
		return d.object(depth)
	case c == '[':
		return d.array(depth)
	case c == '"':
		return d.string()
	case c == '-' || c >= '0' && c <= '9':
		return d.number()
	}
	for _, word := range []string{"true", "false", "null"} {
		if d.skip(word) {
			return hashBytes(tagKeyword, []byte(word)), true
		}
	}
	return 0, false
}

func (d *jsonHasher) space() {
	for d.at < len(d.text) && (d.text[d.at] == ' ' || d.text[d.at] == '\t' || d.text[d.at] == '\n' || d.text[d.at] == '\r') {
		d.at++
	}
}

// skip goes over a word, if it is the next one.
func (d *jsonHasher) skip(word string) bool {
	if len(d.text)-d.at < len(word) || string(d.text[d.at:d.at+len(word)]) != word {
		return false
	}
	d.at += len(word)
	return true
}

// list reads what stands between brackets, separated by commas.
func (d *jsonHasher) list(end string, element func() bool) bool {
	d.at++
	if d.space(); d.skip(end) {
		return true
	}
	for element() {
		if d.space(); d.skip(end) {
			return true
		}
		if !d.skip(",") {
			return false
		}
	}
	return false
}

func (d *jsonHasher) array(depth int) (uint64, bool) {
	sum := hashBytes(tagArray, nil)
	ok := d.list("]", func() bool {
		v, ok := d.value(depth + 1)
		sum = combineHashes(sum, v)
		return ok
	})
	return sum, ok
}

func (d *jsonHasher) object(depth int) (uint64, bool) {
	first := len(d.members)
	ok := d.list("}", func() bool {
		if d.space(); d.at == len(d.text) || d.text[d.at] != '"' {
			return false
		}
		key, ok := d.string()
		if d.space(); !ok || !d.skip(":") {
			return false
		}
		v, ok := d.value(depth + 1)
		d.members = append(d.members, member{key, v})
		return ok
	})
	own := d.members[first:]
	slices.SortStableFunc(own, func(a, b member) int { return cmp.Compare(a.key, b.key) })
	sum := hashBytes(tagObject, nil)
	for i, m := range own {
		if i+1 == len(own) || own[i+1].key != m.key { // the last one of a name counts
			sum = combineHashes(combineHashes(sum, m.key), m.value)
		}
	}
	d.members = d.members[:first]
	return sum, ok
}

// number hashes the nearest double, and also the digits if they are not those of that double. So a number that a server
// has rounded has the same sum in each form.
func (d *jsonHasher) number() (uint64, bool) {
	from := d.at
	for d.at < len(d.text) && isNumeral(d.text[d.at]) {
		d.at++
	}
	text := d.text[from:d.at]
	x, err := strconv.ParseFloat(string(text), 64)
	if err != nil && !math.IsInf(x, 0) {
		return 0, false
	}
	sum := combineHashes(tagNumber, math.Float64bits(x+0)) // -0 + 0 is 0
	isShort := len(text) <= doubleDigits && !bytes.ContainsAny(text, "eE")
	if isShort || d.form == JSONOfDoubles || d.form == RoundedJSON && !isInteger64(text) {
		return sum, true
	}
	var shortest, canonical [32]byte
	d.scratch = appendCanonicalNumber(d.scratch[:0], text)
	if bytes.Equal(d.scratch, appendCanonicalNumber(canonical[:0], strconv.AppendFloat(shortest[:0], x, 'e', -1, 64))) {
		return sum, true
	}
	return hashBytes(sum, d.scratch), true
}

// doubleDigits is how many digits every double keeps.
const doubleDigits = 15

// isInteger64 reports whether a number is spelled as a signed or unsigned integer of 64 bits.
func isInteger64(text []byte) bool {
	digits, isNegative := bytes.CutPrefix(text, []byte("-"))
	n, err := strconv.ParseUint(string(digits), 10, 64)
	return err == nil && (!isNegative || n <= 1<<63)
}

// appendCanonicalNumber appends the significant digits of a number and their exponent: 15e-1 for 1.50. It appends
// nothing for zero.
func appendCanonicalNumber(dst, text []byte) []byte {
	mantissa, isNegative := bytes.CutPrefix(text, []byte("-"))
	var exponent int64
	if at := bytes.IndexAny(mantissa, "eE"); at >= 0 {
		written, err := strconv.ParseInt(string(mantissa[at+1:]), 10, 32)
		if err != nil { // no server respells a number of this size
			return append(dst, text...)
		}
		mantissa, exponent = mantissa[:at], written
	}
	whole, fraction, _ := bytes.Cut(mantissa, []byte("."))
	var room [32]byte
	all := bytes.TrimLeft(append(append(room[:0], whole...), fraction...), "0")
	digits := bytes.TrimRight(all, "0")
	if len(digits) == 0 {
		return dst
	}
	if isNegative {
		dst = append(dst, '-')
	}
	exponent += int64(len(all) - len(digits) - len(fraction))
	return strconv.AppendInt(append(append(dst, digits...), 'e'), exponent, 10)
}

func isNumeral(c byte) bool {
	return c >= '0' && c <= '9' || c == '-' || c == '+' || c == '.' || c == 'e' || c == 'E'
}

// string reads a string, with its escapes undone.
func (d *jsonHasher) string() (uint64, bool) {
	d.at++
	d.scratch = d.scratch[:0]
	for d.at < len(d.text) {
		c := d.text[d.at]
		d.at++
		switch c {
		case '"':
			return hashBytes(tagString, d.scratch), true
		case '\\':
			if !d.escape() {
				return 0, false
			}
		default:
			d.scratch = append(d.scratch, c)
		}
	}
	return 0, false
}

// escapes are the letters after a backslash that stand for something else.
var escapes = map[byte]byte{'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

func (d *jsonHasher) escape() bool {
	if d.at == len(d.text) {
		return false
	}
	c := d.text[d.at]
	d.at++
	if c != 'u' {
		if to, ok := escapes[c]; ok {
			c = to
		}
		d.scratch = append(d.scratch, c)
		return true
	}
	r, ok := d.hexadecimal()
	if ok && utf16.IsSurrogate(r) && d.skip(`\u`) {
		var low rune
		low, ok = d.hexadecimal()
		r = utf16.DecodeRune(r, low)
	}
	d.scratch = utf8.AppendRune(d.scratch, r)
	return ok
}

func (d *jsonHasher) hexadecimal() (rune, bool) {
	if len(d.text)-d.at < 4 {
		return 0, false
	}
	n, err := strconv.ParseUint(string(d.text[d.at:d.at+4]), 16, 16)
	d.at += 4
	return rune(n), err == nil
}

// hashBytes is the sum of some bytes under a tag.
func hashBytes(tag uint64, text []byte) uint64 {
	h := fnv.New64a()
	_, _ = h.Write(text) // a hash never fails
	return combineHashes(tag, h.Sum64())
}

// combineHashes joins two sums so that their order matters (the finalizer of splitmix64).
func combineHashes(a, b uint64) uint64 {
	x := a*0x9e3779b97f4a7c15 + b
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
