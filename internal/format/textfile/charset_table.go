package textfile

import (
	"errors"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
)

// codeTable is a character set as Java has it, described by its differences from one of x/text. Those
// follow web browsers, which merge related sets. Reading stays lenient: it takes every code of base.
//
// A code is the bytes of a character as a number. The descriptions are lists of hexadecimal codes and of
// blocks: b0a1-b2fe has the first bytes b0 to b2, each with the second bytes a1 to fe.
type codeTable struct {
	base encoding.Encoding
	// width returns the number of bytes of the code that src begins with.
	width func(src []byte) int
	// has are the codes of the set beyond ASCII, without those in lacks. If a character has several codes,
	// the first one is written.
	has, lacks string
	// own has the codes that mean other characters than in base: a1a4=30fb. A block gets consecutive characters.
	own string
	// rest encodes the characters that have no code in has; nil if there are none.
	rest func(rune) []byte

	once  sync.Once
	runes []rune // by the codes of one and two bytes
	codes []uint32
	far   map[rune]uint32 // codes of the characters beyond U+FFFF
}

const planeSize = 1 << 16

// codesIn returns the codes of a list. No code of several bytes ends with 7f.
func codesIn(list string) (codes []uint32) {
	for block := range strings.FieldsSeq(list) {
		from, to, isBlock := strings.Cut(block, "-")
		if !isBlock {
			to = from
		}
		first, last := hexNumber(from), hexNumber(to)
		for code := first; code <= last; code++ {
			if b := byte(code); b >= byte(first) && b <= byte(last) && b != 0x7f {
				codes = append(codes, code)
			}
		}
	}
	return codes
}

func hexNumber(text string) uint32 {
	n, _ := strconv.ParseUint(text, 16, 32) // the lists are constants
	return uint32(n)
}

func appendCode(dst []byte, code uint32) []byte {
	if code > 0xff {
		dst = appendCode(dst, code>>8)
	}
	return append(dst, byte(code))
}

// build makes the tables.
func (t *codeTable) build() {
	t.runes, t.codes, t.far = make([]rune, planeSize), make([]uint32, planeSize), map[rune]uint32{}
	decoder := t.base.NewDecoder()
	var raw, text [16]byte
	inBase := func(code uint32) rune {
		n, _, _ := decoder.Transform(text[:], appendCode(raw[:0], code), true)
		if r, size := utf8.DecodeRune(text[:n]); size == n && r != utf8.RuneError {
			return r
		}
		return 0
	}
	for _, code := range codesIn("80-ff 8140-fefe") {
		t.runes[code] = inBase(code)
	}
	isLeftOut := map[uint32]bool{}
	for _, code := range codesIn(t.lacks) {
		isLeftOut[code] = true
	}
	for entry := range strings.FieldsSeq(t.own) {
		block, first, _ := strings.Cut(entry, "=")
		for i, code := range codesIn(block) {
			r := rune(hexNumber(first)) + rune(i)
			t.runes[code], t.codes[r], isLeftOut[code] = r, code, true
		}
	}
	for _, code := range codesIn(t.has) {
		switch r := inBase(code); {
		case r < utf8.RuneSelf || isLeftOut[code] || t.code(r) != 0:
		case r < planeSize:
			t.codes[r] = code
		default:
			t.far[r] = code
		}
	}
}

// code returns the code of a character beyond ASCII; 0 if it has none.
func (t *codeTable) code(r rune) uint32 {
	if r < planeSize {
		return t.codes[r]
	}
	return t.far[r]
}

// NewEncoder implements encoding.Encoding.
func (t *codeTable) NewEncoder() *encoding.Encoder {
	t.once.Do(t.build)
	return &encoding.Encoder{Transformer: tableEncoder{codeTable: t}}
}

// NewDecoder implements encoding.Encoding.
func (t *codeTable) NewDecoder() *encoding.Decoder {
	t.once.Do(t.build)
	return &encoding.Decoder{Transformer: tableDecoder{codeTable: t, others: t.base.NewDecoder()}}
}

var errNoCode = errors.New("a character does not exist there")

type tableEncoder struct {
	*codeTable
	transform.NopResetter
}

// Transform implements transform.Transformer.
func (e tableEncoder) Transform(dst, src []byte, atEOF bool) (written, read int, _ error) {
	for read < len(src) {
		if len(dst)-written < utf8.UTFMax {
			return written, read, transform.ErrShortDst
		}
		if b := src[read]; b < utf8.RuneSelf {
			dst[written] = b
			written, read = written+1, read+1
			continue
		}
		if !atEOF && !utf8.FullRune(src[read:]) {
			return written, read, transform.ErrShortSrc
		}
		r, size := utf8.DecodeRune(src[read:])
		start := written
		if code := e.code(r); code != 0 {
			written = len(appendCode(dst[:written], code))
		} else if e.rest != nil {
			written += copy(dst[written:], e.rest(r))
		}
		if written == start {
			return written, read, errNoCode
		}
		read += size
	}
	return written, read, nil
}

type tableDecoder struct {
	*codeTable
	transform.NopResetter
	// others decodes long codes, and bytes that are no character.
	others *encoding.Decoder
}

// Transform implements transform.Transformer.
func (d tableDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, _ error) {
	for read < len(src) {
		if len(dst)-written < 4*utf8.UTFMax {
			return written, read, transform.ErrShortDst
		}
		b := src[read]
		if b < utf8.RuneSelf {
			dst[written] = b
			written, read = written+1, read+1
			continue
		}
		size := d.width(src[read:])
		var r rune
		switch {
		case size > len(src)-read && !atEOF:
			return written, read, transform.ErrShortSrc
		case size > len(src)-read:
			size = len(src) - read
		case size == 1:
			r = d.runes[b]
		case size == 2:
			r = d.runes[int(b)<<8|int(src[read+1])]
		}
		if r != 0 {
			written += utf8.EncodeRune(dst[written:], r)
		} else {
			n, _, err := d.others.Transform(dst[written:], src[read:read+size], true)
			if written += n; err != nil {
				return written, read, err
			}
		}
		read += size
	}
	return written, read, nil
}
