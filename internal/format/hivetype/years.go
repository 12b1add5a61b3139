package hivetype

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Hive's DATE and TIMESTAMP hold the years 1 to 9999.
var (
	firstDay = plugins.DaysOf(1, 1, 1)
	lastDay  = plugins.DaysOf(9999, 12, 31)
)

const microsPerDay = 86_400_000_000

// CheckYears refuses rows with a date that Hive would read as another one, or as NULL.
// The columns of b are those of the target.
func CheckYears(target []plugins.Column, b *plugins.Batch, refused *plugins.Refusals) {
	for c := range b.Columns {
		v := &b.Columns[c]
		first, last, isTime := rangeOf(v.Kind)
		if !isTime {
			continue
		}
		if v.Text {
			for i := range b.Rows {
				if !v.IsNull(i) && farYear(v.Bytes(i)) {
					refuseYear(target[c], v, i, refused)
				}
			}
			continue
		}
		span := uint64(last - first)
		for i, x := range v.Ints[:b.Rows] {
			if uint64(x-first) > span && !v.IsNull(i) {
				refuseYear(target[c], v, i, refused)
			}
		}
	}
}

// rangeOf returns the first and the last value that Hive holds of a kind with a year.
func rangeOf(kind plugins.Kind) (first, last int64, ok bool) {
	if kind == plugins.KindDate {
		return firstDay, lastDay, true
	}
	return firstDay * microsPerDay, (lastDay+1)*microsPerDay - 1, kind == plugins.KindDatetime || kind == plugins.KindTimestamp
}

// hasFarYear says that a value at any depth is of a year outside 1 to 9999.
func (v *Values) hasFarYear() bool {
	if first, last, isTime := rangeOf(v.Leaf.Kind); isTime {
		for i, x := range v.Leaf.Ints {
			if (x < first || x > last) && !v.Leaf.IsNull(i) {
				return true
			}
		}
	}
	return slices.ContainsFunc(v.Parts, (*Values).hasFarYear)
}

// farYear says that a canonical text is of a year outside 1 to 9999.
func farYear(text []byte) bool {
	return len(text) > 4 && (text[0] == '-' || text[0] == '+' || string(text[:4]) == "0000")
}

func refuseYear(to plugins.Column, v *plugins.Vector, i int, refused *plugins.Refusals) {
	refused.Add(plugins.RowError{Index: i, Column: to.Name, Code: plugins.RowOverflow,
		Cause: fmt.Sprintf("%q is outside the years 0001 to 9999 that %s holds; --type can make the column a string", plugins.AppendText(nil, v, i, max(to.Scale, 0)), to.SourceType)})
}
