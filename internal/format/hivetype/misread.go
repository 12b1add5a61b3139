package hivetype

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// weft writes times in the usual form, whatever timestamp.formats says. This file finds those that Hive would misread.

// MisreadsTimes says that Hive would take an ordinary time for another one, or for NULL.
func MisreadsTimes(formats []*TimeFormat, isHive3 bool) bool {
	return slices.ContainsFunc([]string{"", ".123", ".123456"}, func(fraction string) bool {
		return misreads(formats, []byte("2024-01-02 03:04:05"+fraction), isHive3)
	})
}

func misreads(formats []*TimeFormat, text []byte, isHive3 bool) bool {
	got, decide, ok := parseWithFormats(formats, text, isHive3)
	c := cursor{rest: text}
	want, _ := c.dateTime()
	return decide && (!ok || !got.Equal(want.time()))
}

// TimeScreen refuses rows with a time that Hive would change.
type TimeScreen struct {
	// Formats are those with which Hive 3 reads the times. With dd.MM.yyyy, it takes the year 9999 for day 99.
	Formats []*TimeFormat
	// IsCopiedToORC says that Hive copies the rows into ORC files. Its writer moves a time in the last second of 1969
	// into 1970, if the fraction is at least a millisecond.
	IsCopiedToORC bool
	// IsJulian says that Hive has the Julian calendar up to 1582-10-04, and so lacks the ten days that follow.
	IsJulian bool
	// Keys are the partition columns, which are not in the files.
	Keys []string
}

// Check looks at the times at any depth. The columns of b are those of the target.
func (s *TimeScreen) Check(target []plugins.Column, b *plugins.Batch, refused *plugins.Refusals) {
	for i, c := range target {
		v, hasTimes := &b.Columns[i], c.Kind == plugins.KindDatetime || strings.Contains(c.Nested, "timestamp")
		if s.IsJulian && (hasTimes || c.Kind == plugins.KindDate || strings.Contains(c.Nested, "date")) {
			for row := range RowsWithLeaf(c, v, isSkippedDay) {
				refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowOverflow,
					Cause: fmt.Sprintf("Hive 1 and 2 would change %.100q: they have no days from 1582-10-05 to 1582-10-14", plugins.AppendText(nil, v, row, c.Scale))})
			}
		}
		if !hasTimes || s.Formats == nil && !s.IsCopiedToORC || slices.Contains(s.Keys, c.Name) {
			continue
		}
		values, err := ValuesOf(c)
		for row := 0; row < b.Rows && err == nil; row++ {
			isBad := s.misreadsAt(v, row, c.Scale)
			if c.Nested != "" && !v.IsNull(row) {
				values.Reset()
				isBad = values.Parse(v.Bytes(row)) == nil && s.misreadsWithin(values)
			}
			if isBad {
				refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowOverflow, Cause: s.cause(plugins.AppendText(nil, v, row, c.Scale))})
			}
		}
	}
}

// isSkippedDay reports whether a date or a time lies between the Julian and the Gregorian calendar.
func isSkippedDay(v *plugins.Vector, i int) bool {
	const skippedDays = 10
	switch {
	case v.Kind != plugins.KindDate && v.Kind != plugins.KindDatetime || v.IsNull(i):
		return false
	case v.Text:
		return string(v.Bytes(i)) >= "1582-10-05" && string(v.Bytes(i)) < "1582-10-15"
	case v.Kind == plugins.KindDate:
		return v.Ints[i] < FirstGregorianDay && v.Ints[i] >= FirstGregorianDay-skippedDays
	}
	return v.Ints[i] < FirstGregorianDay*microsPerDay && v.Ints[i] >= (FirstGregorianDay-skippedDays)*microsPerDay
}

func (s *TimeScreen) cause(value []byte) string {
	if s.IsCopiedToORC {
		return fmt.Sprintf("Hive would change %.100q: its ORC writer moves the last second of 1969 into 1970", value)
	}
	return fmt.Sprintf("Hive 3 would misread %.100q because of the property timestamp.formats", value)
}

func (s *TimeScreen) misreadsAt(v *plugins.Vector, i, scale int) bool {
	if v.Kind != plugins.KindDatetime || v.IsNull(i) {
		return false
	}
	if s.IsCopiedToORC {
		const firstMoved = -999_000 // microseconds since 1970
		return v.Ints[i] >= firstMoved && v.Ints[i] < 0
	}
	return misreads(s.Formats, plugins.AppendText(nil, v, i, scale), true)
}

func (s *TimeScreen) misreadsWithin(v *Values) bool {
	for i := range v.Leaf.Len() {
		if s.misreadsAt(&v.Leaf, i, plugins.AnyScale) {
			return true
		}
	}
	return slices.ContainsFunc(v.Parts, s.misreadsWithin)
}
