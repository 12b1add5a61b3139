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

// TimeScreen refuses rows with a time that Hive 3 would misread. With dd.MM.yyyy, it takes the year 9999 for day 99.
type TimeScreen struct {
	Formats []*TimeFormat
	// Keys are the partition columns, to which the formats do not apply.
	Keys []string
}

// Check looks at the times at any depth. The columns of b are those of the target.
func (s *TimeScreen) Check(target []plugins.Column, b *plugins.Batch, refused *plugins.Refusals) {
	for i, c := range target {
		if c.Kind != plugins.KindDatetime && !strings.Contains(c.Nested, "timestamp") || slices.Contains(s.Keys, c.Name) {
			continue
		}
		v := &b.Columns[i]
		values, err := ValuesOf(c)
		for row := 0; row < b.Rows && err == nil; row++ {
			isBad := s.misreadsAt(v, row, c.Scale)
			if c.Nested != "" && !v.IsNull(row) {
				values.Reset()
				isBad = values.Parse(v.Bytes(row)) == nil && s.misreadsWithin(values)
			}
			if isBad {
				refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowOverflow,
					Cause: fmt.Sprintf("Hive 3 would misread %.100q because of the property timestamp.formats", plugins.AppendText(nil, v, row, c.Scale))})
			}
		}
	}
}

func (s *TimeScreen) misreadsAt(v *plugins.Vector, i, scale int) bool {
	return v.Kind == plugins.KindDatetime && !v.IsNull(i) && misreads(s.Formats, plugins.AppendText(nil, v, i, scale), true)
}

func (s *TimeScreen) misreadsWithin(v *Values) bool {
	for i := range v.Leaf.Len() {
		if s.misreadsAt(&v.Leaf, i, plugins.AnyScale) {
			return true
		}
	}
	return slices.ContainsFunc(v.Parts, s.misreadsWithin)
}
