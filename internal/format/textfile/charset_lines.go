package textfile

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
)

// lineDecoder turns a text of any character set into UTF-8. It decodes line by line,
// so that it can begin at any line, and knows where in the source a line begins.
//
// It finds line ends before it decodes, because a split may begin in the middle of a character.
//
// Bytes that are no character become bytes 0xff, which are not UTF-8 either.
type lineDecoder struct {
	r       io.Reader
	decoder *encoding.Decoder
	encoder *encoding.Encoder
	// feed and back are LF and CR in the character set.
	feed, back lineEndFinder

	raw        []byte
	start, end int
	err        error

	// out[read:] is decoded and not delivered yet.
	out  []byte
	read int
	// text and source are the current offsets in the output and the input.
	text, source int64
	// lines has the line starts for sourceOf; nil if it is not used. Those before passed are no longer
	// needed.
	lines  []lineStart
	passed int
}

// lineStart is a line's place in the decoded text and in the source.
type lineStart struct{ text, source int64 }

const lineDecoderBytes = 64 << 10

// newLineDecoder returns a decoder of r. source and text are the start offsets of its input and
// output.
func newLineDecoder(r io.Reader, c Charset, text, source int64, places bool) (*lineDecoder, error) {
	e := c.encoding
	d := &lineDecoder{r: r, decoder: e.NewDecoder(), encoder: e.NewEncoder(),
		raw: make([]byte, lineDecoderBytes), text: text, source: source}
	var ferr, berr error
	d.feed.unit, ferr = d.encoder.Bytes([]byte("\n"))
	d.back.unit, berr = d.encoder.Bytes([]byte("\r"))
	if ferr != nil || berr != nil || len(d.feed.unit) != len(d.back.unit) {
		return nil, fmt.Errorf("character set %s has no line ends", c)
	}
	if places {
		d.lines = []lineStart{{text, source}}
	}
	return d, nil
}

// Read implements io.Reader.
func (d *lineDecoder) Read(p []byte) (int, error) {
	for d.read == len(d.out) {
		d.out, d.read = d.out[:0], 0
		for d.start < d.end && len(d.out) < lineDecoderBytes && d.decodeLine() {
		}
		if len(d.out) > 0 {
			break
		}
		if d.err != nil {
			return 0, d.err
		}
		d.fill()
	}
	n := copy(p, d.out[d.read:])
	d.read += n
	return n, nil
}

func (d *lineDecoder) fill() {
	d.end = copy(d.raw, d.raw[d.start:d.end])
	d.start = 0
	d.feed.forget()
	d.back.forget()
	var n int
	n, d.err = readSome(d.r, d.raw[d.end:])
	d.end += n
}

// decodeLine decodes the buffered part of the next line. It returns false if that is less than a character.
func (d *lineDecoder) decodeLine() bool {
	size := len(d.feed.unit)
	window := d.raw[:d.start+(d.end-d.start)/size*size]
	feed := d.feed.next(window, d.start)
	back := d.back.next(window[:feed], d.start)
	at, end := back, "\r"
	if back == feed {
		end = "\n"
	}
	if at == len(window) { // the line continues
		n := d.decode(d.raw[d.start:d.end], d.err != nil)
		d.start += n
		d.source += int64(n)
		return n > 0
	}
	d.decode(d.raw[d.start:at], true)
	d.decoder.Reset()
	d.out = append(d.out, end...)
	d.text++
	d.source += int64(at + size - d.start)
	d.start = at + size
	if d.lines != nil {
		d.lines = append(d.lines, lineStart{d.text, d.source})
	}
	return true
}

// decode appends src as UTF-8 and returns the number of bytes consumed. last means that src ends a
// line; it is then consumed completely.
func (d *lineDecoder) decode(src []byte, last bool) int {
	done := 0
	for done < len(src) {
		// No character of two bytes has more than three in UTF-8.
		d.out = slices.Grow(d.out, 3*(len(src)-done)+16)
		from := len(d.out)
		n, size, err := d.decoder.Transform(d.out[from:cap(d.out)], src[done:], last)
		d.out = d.out[:from+n]
		d.text += int64(n)
		d.markUnknown(d.out[from:], src[done:done+size])
		done += size
		if err == transform.ErrShortSrc && !last || err == nil {
			break
		}
		if size == 0 && err != transform.ErrShortDst { // half a character ends the line
			d.out = append(d.out, 0xff)
			d.text++
			return len(src)
		}
	}
	return done
}

// markUnknown overwrites the replacement characters in text, unless src also contains them.
func (d *lineDecoder) markUnknown(text, src []byte) {
	unknown := []byte("\uFFFD")
	if !bytes.Contains(text, unknown) {
		return
	}
	if encoded, err := d.encoder.Bytes(text); err == nil && bytes.Equal(encoded, src) {
		return
	}
	for i := bytes.Index(text, unknown); i >= 0; i = bytes.Index(text, unknown) {
		copy(text[i:], "\xff\xff\xff")
		text = text[i+len(unknown):]
	}
}

// sourceOf converts the text offset of a line start, or of the end, to a source offset. Offsets
// must not decrease.
func (d *lineDecoder) sourceOf(text int64) int64 {
	for d.passed+1 < len(d.lines) && d.lines[d.passed+1].text <= text {
		d.passed++
	}
	if d.passed > len(d.lines)/2 {
		d.lines, d.passed = append(d.lines[:0], d.lines[d.passed:]...), 0
	}
	if line := d.lines[d.passed]; line.text == text {
		return line.source
	}
	return d.source
}

// lineEndFinder finds a character of one or several bytes, and looks at no byte twice.
type lineEndFinder struct {
	unit []byte
	// at is the next match if found is set, else the end of the searched range.
	at    int
	found bool
}

func (f *lineEndFinder) forget() { f.at, f.found = 0, false }

// next returns the first match in p[from:] as an index of p, or len(p). p must start at the same
// place in each call, and from at a character boundary.
func (f *lineEndFinder) next(p []byte, from int) int {
	if f.found && f.at >= from {
		return min(f.at, len(p))
	}
	if !f.found && f.at > from {
		from = f.at
	}
	f.found = false
	for f.at = from; f.at < len(p); {
		i := bytes.Index(p[f.at:], f.unit)
		if i < 0 {
			break
		}
		if i%len(f.unit) == 0 {
			f.at, f.found = f.at+i, true
			return f.at
		}
		f.at += i - i%len(f.unit) + len(f.unit)
	}
	f.at = max(from, len(p))
	return len(p)
}
