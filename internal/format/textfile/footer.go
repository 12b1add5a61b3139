package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// footerBytes limits the lines that are skipped at the end of a file, with the empty lines after them.
const footerBytes = 256 << 10

// MaxFooterLines limits Options.FooterLines.
const MaxFooterLines = 1000

// fillers are all that an empty line of a spreadsheet has.
const fillers = " \t,;|\x01\""

// footerReader ends a text before its last lines that are not empty. It stays footerBytes behind its input,
// and changes no offset. So a reader that begins anywhere in the file finds the same end.
type footerReader struct {
	r     io.Reader
	name  string
	lines int
	// check, if not nil, gets the end of the text in two parts.
	check func(before, footer []byte) error
	// buf[start:] is not delivered yet.
	buf          []byte
	start        int
	hasDelivered bool
	isCut        bool
	// skipped are the last lines, once isCut is set.
	skipped []byte
}

// Footer returns the lines that Options.FooterLines has left out. It follows the end of the text.
func (t *Text) Footer() []byte {
	if t.footer == nil {
		return nil
	}
	return t.footer.skipped
}

func (f *footerReader) Read(p []byte) (int, error) {
	for !f.isCut && len(f.buf)-f.start <= footerBytes {
		if err := f.fill(); err != nil {
			return 0, err
		}
	}
	ready := f.buf[f.start:]
	if !f.isCut {
		ready = ready[:len(ready)-footerBytes]
	} else if len(ready) == 0 {
		return 0, io.EOF
	}
	n := copy(p, ready)
	f.start, f.hasDelivered = f.start+n, true
	return n, nil
}

func (f *footerReader) fill() error {
	if len(f.buf) == cap(f.buf) {
		f.buf, f.start = slices.Grow(append(f.buf[:0], f.buf[f.start:]...), 2*footerBytes), 0
	}
	n, err := readSome(f.r, f.buf[len(f.buf):cap(f.buf)])
	if f.buf = f.buf[:len(f.buf)+n]; err != io.EOF {
		return err
	}
	held := f.buf[f.start:]
	for range f.lines {
		held, _ = cutLastLine(held)
	}
	if len(held) == 0 && f.hasDelivered {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + f.name, Hint: "check skipLastLines",
			Err: fmt.Errorf("the last %d lines have more than %d KiB", f.lines, footerBytes>>10)}
	}
	if f.check != nil {
		if err := f.check(held, f.buf[f.start+len(held):]); err != nil {
			return err
		}
	}
	f.buf, f.skipped, f.isCut = f.buf[:f.start+len(held)], f.buf[f.start+len(held):], true
	return nil
}

// cutLastLine returns the last line of text that is not empty, and what is before it.
func cutLastLine(text []byte) (before, line []byte) {
	text = bytes.TrimRight(text, fillers+"\r\n")
	start := bytes.LastIndexAny(text, "\r\n") + 1
	return text[:start], text[start:]
}

// totalWatcher fails at the end of a text whose last line is a total.
type totalWatcher struct {
	r    io.Reader
	name string
	tail []byte
}

func (w *totalWatcher) Read(p []byte) (int, error) {
	n, err := w.r.Read(p)
	w.tail = append(w.tail, p[max(0, n-headBytes):n]...)
	w.tail = append(w.tail[:0], w.tail[max(0, len(w.tail)-headBytes):]...)
	if err != io.EOF {
		return n, err
	}
	before, line := cutLastLine(w.tail)
	line = bytes.TrimLeft(line, fillers)
	if end := bytes.IndexAny(line, fillers[1:]); len(before) > 0 && end > 0 && IsTotal(line[:end]) {
		return 0, TotalError(w.name)
	}
	return n, err
}

var totalWords = []string{"total", "totals", "grand total", "sum", "summe", "gesamt", "gesamtsumme", "gesamtergebnis", "totale", "totaal",
	"total général", "suma", "итого", "合计", "总计", "合計", "總計", "総計", "합계"}

// IsTotal reports whether the first cell of a row calls it a total.
func IsTotal[T string | []byte](cell T) bool {
	word, _, _ := strings.Cut(strings.ReplaceAll(string(cell[:min(len(cell), 40)]), "：", ":"), ":")
	return slices.Contains(totalWords, strings.ToLower(strings.TrimSpace(word)))
}

// MentionsTotal reports whether a cell begins or ends with such a word, as "Transactions Total" does.
func MentionsTotal(cell string) bool {
	words := strings.Fields(cell)
	return len(words) > 0 && (IsTotal(words[0]) || IsTotal(words[len(words)-1]))
}

// ErrTotal is the cause of a TotalError.
var ErrTotal = errors.New("the last line looks like a total or a remark, not like a row")

// TotalError is the error of a file that seems to end with a total or a remark.
func TotalError(name string) error {
	problem := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + name, Err: ErrTotal}
	return problem.WithAdvice(FooterHint())
}

// FooterHint says how to skip or to keep the last lines of a file.
func FooterHint() plugins.Advice {
	return remedy.JobHint("add %s, with the number of such lines; or read them as rows with %s",
		remedy.Reader("skipLastLines", "1"), remedy.Reader("skipLastLines", "0"))
}
