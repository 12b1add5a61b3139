package infer

import (
	"bytes"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Tail looks at the last rows of a large file, to tell whether it is worth adding up all rows with a Footer.
type Tail struct {
	footer Footer
	// above has the sums of the footer without the last row.
	above [][2]sum
	// hadWord says that a row above the last one begins with a word.
	hadWord bool
}

// Add adds a row that is not empty.
func (t *Tail) Add(fields [][]byte) {
	before, rows, hasWord := slices.Clone(t.footer.sums), t.footer.rows, t.beginsWithWord()
	if t.footer.Add(fields); t.footer.rows > rows { // it is no remark
		t.above, t.hadWord = before, t.hadWord || rows > 0 && hasWord
	}
}

func (t *Tail) beginsWithWord() bool { return !t.footer.lacksLabel && !isTyped(t.footer.label) }

// MayEndWithTotal reports whether the last row has a number, and is unlike those above it. It has another kind of first value,
// or a number beyond their sum. share is the part of the file that the rows are.
func (t *Tail) MayEndWithTotal(share float64) bool {
	const leastAddends = 3
	e := &t.footer
	switch {
	case !e.hasNumber:
		return false
	case textfile.MentionsTotal(string(bytes.TrimSpace(e.label))):
		return true
	case e.rows <= leastAddends:
		return false
	case e.lacksLabel && !e.hadNoLabel, t.beginsWithWord() && !t.hadWord:
		return true
	}
	// A single large amount is no reason to read a huge file, whose total would be far larger.
	factor := max(1, 0.01/share)
	for i, notations := range t.above {
		for n, above := range notations {
			now := e.sums[i][n]
			last := math.Abs(now.total - above.total)
			if above.count >= leastAddends && last > above.largest && last >= factor*math.Abs(above.total) {
				return true
			}
		}
	}
	return false
}
