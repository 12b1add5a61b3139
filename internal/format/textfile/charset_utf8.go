package textfile

import (
	"bytes"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// HasNonASCII reports whether text has a byte above 127.
func HasNonASCII(text []byte) bool {
	var all byte
	for _, c := range text {
		all |= c
	}
	return all >= utf8.RuneSelf
}

// IsMostlyUTF8 reports whether a text is UTF-8, apart from a few damaged characters. Their rows become dirty.
func IsMostlyUTF8(text []byte) bool {
	var good, bad int
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if text = text[size:]; size > 1 {
			good++
		} else if r == utf8.RuneError {
			bad++
		}
	}
	return good >= 9*bad
}

// utf8Watcher reports a text that is mostly in UTF-8, although it is read in another character set. Nearly any bytes are
// valid in those, so the letters would be garbled without an error. A single line proves nothing, because some words of
// GB18030 are valid UTF-8 by chance.
type utf8Watcher struct {
	r    io.Reader
	text *Text
	// inUTF8 and inOther count the lines that are not ASCII.
	inUTF8, inOther int
	isDone          bool
}

func (w *utf8Watcher) Read(p []byte) (int, error) {
	n, err := w.r.Read(p)
	if w.isDone || !HasNonASCII(p[:n]) {
		return n, err
	}
	var valid []byte
	for line := range bytes.Lines(wholeCharacters(p[:n])) {
		if !utf8.Valid(line) {
			w.inOther++
		} else if HasNonASCII(line) {
			w.inUTF8++
			valid = append(valid, line...)
		}
	}
	if w.inUTF8 <= w.inOther || !w.text.Charset.IsRefutedBy(valid) {
		return n, err
	}
	w.isDone = true
	if refusal := w.text.OnUTF8(w.problem()); refusal != nil {
		return 0, refusal
	}
	return n, err
}

func (w *utf8Watcher) problem() error {
	charset, asUTF8 := w.text.Charset.String(), remedy.Reader("encoding", "UTF-8")
	what := "the file is in UTF-8"
	hint := remedy.JobHint("read it with %s. If other files are in %s, read them in two jobs", asUTF8, charset)
	if w.inOther > 0 {
		what = "the file mixes two encodings, and is mostly in UTF-8"
		hint = remedy.JobHint("save all its lines in one encoding. With %s, the other lines become dirty rows", asUTF8)
	}
	problem := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + w.text.Name,
		Err: fmt.Errorf("%s, so its letters are garbled if it is read as %s", what, charset)}
	return problem.WithAdvice(hint)
}

// wholeCharacters drops the characters of UTF-8 that the ends of a part of a text have cut.
func wholeCharacters(part []byte) []byte {
	for i := 1; i < utf8.UTFMax && len(part) > 0 && !utf8.RuneStart(part[0]); i++ {
		part = part[1:]
	}
	for i := 1; i < utf8.UTFMax && i <= len(part); i++ {
		if last := part[len(part)-i:]; utf8.RuneStart(last[0]) && !utf8.FullRune(last) {
			return part[:len(part)-i]
		}
	}
	return part
}

// IsRefutedBy reports whether valid UTF-8 can hardly be a text in c. A few characters prove nothing: the name 谢 in GB18030
// has the bytes of л in UTF-8, as have a fifth of the frequent Chinese characters those of some letter.
func (c Charset) IsRefutedBy(text []byte) bool {
	const manyCharacters, wordLetters = 8, 3
	decoded, ok := c.Decode([]byte("é"))
	hasPairs := ok && utf8.RuneCount(decoded) == 1
	isLetter := func(i int) bool { return i >= 0 && i < len(text) && (text[i]|' ')-'a' < 26 }
	isSmall := func(i int) bool { return isLetter(i) && text[i] >= 'a' }
	different := map[rune]bool{}
	var long, inAlphabet int
	var previous rune
	for i, r := range string(text) {
		if previous < utf8.RuneSelf || r>>8 != previous>>8 {
			inAlphabet = 0
		}
		previous = r
		if r < utf8.RuneSelf {
			continue
		}
		different[r] = true
		inAlphabet++
		size := utf8.RuneLen(r)
		if size > 2 {
			long++
		}
		isInWord := r < 'ƀ' && unicode.IsLetter(r) && (isSmall(i-1) || isSmall(i+size))
		switch {
		case long > 1, len(different) >= manyCharacters, inAlphabet >= wordLetters:
			return true
		case hasPairs && isInWord && isLetter(i-1) && isLetter(i+size):
			return true
		case !hasPairs && (isInWord || long > 0 || r < 'À'): // as in MÃ¼ller, â‚¬ and Â£
			return true
		}
	}
	return false
}
