package plugins

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Adjustment counts the values of one column that got the same change, such as rounding.
// Only FlinkX and DataX jobs change values, as those tools do (Column.Rules). A native job
// refuses the row instead, except where a List says otherwise.
type Adjustment struct {
	// Column names the target's column.
	Column string `json:"column"`
	// Change says what was done, such as "rounded to 2 places".
	Change string `json:"change"`
	// Values is the number of values changed in rows that were written.
	Values int64 `json:"values"`
	// Before and After are an example, cut to a few dozen bytes.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// Show sets the example of the adjustment.
func (a *Adjustment) Show(before, after []byte) {
	a.Before, a.After = cutText(before), cutText(after)
}

// String says what was changed: "amount rounded to 2 places (1.005 -> 1.01)".
func (a Adjustment) String() string {
	text := a.Change
	if a.Column != "" {
		text = a.Column + " " + text
	}
	switch {
	case a.After != "":
		text += fmt.Sprintf(" (%s -> %s)", quoteControls(a.Before), quoteControls(a.After))
	case a.Before != "":
		text += fmt.Sprintf(" (%s)", quoteControls(a.Before))
	}
	return text
}

// quoteControls quotes a text with control characters or outer spaces.
func quoteControls(text string) string {
	if strings.ContainsFunc(text, unicode.IsControl) || strings.TrimSpace(text) != text {
		return strconv.Quote(text)
	}
	return text
}

// cutText cuts a value to quoteBytes, on the border of a character.
func cutText(value []byte) string {
	if len(value) <= quoteBytes {
		return string(value)
	}
	n := quoteBytes
	for n > quoteBytes-4 && value[n]&0xc0 == 0x80 {
		n--
	}
	return string(value[:n]) + "…"
}

// Adjustments collects the values of one batch that were changed. The zero value is ready to
// use. It allocates nothing until a value is changed.
type Adjustments struct {
	kinds []Adjustment
	place map[adjustmentKey]int32
	last  int32 // the kind that was used last
	marks []adjustmentMark
}

type adjustmentKey struct{ column, change string }

// adjustmentMark is one changed value.
type adjustmentMark struct{ row, kind int32 }

func (a *Adjustments) reset() {
	if len(a.kinds) > 0 {
		clear(a.place)
		clear(a.kinds)
		a.kinds, a.marks, a.last = a.kinds[:0], a.marks[:0], 0
	}
}

// Add records a changed value. If this is the first such change of the column in the batch,
// it returns the adjustment, so that the caller can set an example. Otherwise it returns
// nil.
func (a *Adjustments) Add(row int, column, change string) *Adjustment {
	if len(a.kinds) > 0 && a.kinds[a.last].Change == change && a.kinds[a.last].Column == column {
		a.marks = append(a.marks, adjustmentMark{int32(row), a.last})
		return nil
	}
	key := adjustmentKey{column, change}
	at, known := a.place[key]
	if !known {
		at = int32(len(a.kinds))
		if a.place == nil {
			a.place = make(map[adjustmentKey]int32)
		}
		a.place[key] = at
		a.kinds = append(a.kinds, Adjustment{Column: column, Change: change})
	}
	a.last = at
	a.marks = append(a.marks, adjustmentMark{int32(row), at})
	if known {
		return nil
	}
	return &a.kinds[at]
}

// Count returns the adjustments of the rows that were not refused. refused is in
// the order of the rows.
func (a *Adjustments) Count(refused []RowError) []Adjustment {
	if len(a.marks) == 0 {
		return nil
	}
	for i := range a.kinds {
		a.kinds[i].Values = 0
	}
	for _, m := range a.marks {
		if !isRefused(refused, int(m.row)) {
			a.kinds[m.kind].Values++
		}
	}
	return slices.DeleteFunc(slices.Clone(a.kinds), func(k Adjustment) bool { return k.Values == 0 })
}

func isRefused(refused []RowError, row int) bool {
	if len(refused) == 0 {
		return false
	}
	_, found := slices.BinarySearchFunc(refused, row, func(e RowError, row int) int { return cmp.Compare(e.Index, row) })
	return found
}

// Leave removes the rows that a reader refuses, and renumbers the others.
func (a *Adjustments) Leave(refused []RowError) {
	if len(a.marks) == 0 || len(refused) == 0 {
		return
	}
	left := a.marks[:0]
	for _, m := range a.marks {
		before, found := slices.BinarySearchFunc(refused, int(m.row), func(e RowError, row int) int { return cmp.Compare(e.Index, row) })
		if !found {
			left = append(left, adjustmentMark{m.row - int32(before), m.kind})
		}
	}
	a.marks = left
}

// Append adds the changed values of more, whose rows were appended to the batch. rows is the
// number of rows before them.
func (a *Adjustments) Append(more *Adjustments, rows int) {
	for _, m := range more.marks {
		kind := &more.kinds[m.kind]
		if added := a.Add(rows+int(m.row), kind.Column, kind.Change); added != nil {
			added.Before, added.After = kind.Before, kind.After
		}
	}
}

// maxAdjustments limits the length of a list. Further adjustments share one entry without a column.
const maxAdjustments = 100

// AddAdjustments merges more into list and returns the result. It has one entry for each
// column and change, and keeps the first example.
func AddAdjustments(list, more []Adjustment) []Adjustment {
	for _, a := range more {
		same := func(b Adjustment) bool { return b.Column == a.Column && b.Change == a.Change }
		at := slices.IndexFunc(list, same)
		if at < 0 && len(list) >= maxAdjustments {
			a = Adjustment{Change: "changed in further columns", Values: a.Values}
			at = slices.IndexFunc(list, same)
		}
		if at < 0 {
			list = append(list, a)
			continue
		}
		list[at].Values += a.Values
		if list[at].Before == "" && list[at].After == "" {
			list[at].Before, list[at].After = a.Before, a.After
		}
	}
	return list
}
