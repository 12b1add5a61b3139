package rowdigest

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Comparison finds the rows of some tables that an earlier Set lacks.
type Comparison struct {
	columns      Columns
	earlier, now Set
	tables       []comparedTable
}

type comparedTable struct {
	known       List
	unknown     int64
	rowsInGroup map[int]int64
}

// Compare begins a comparison with the present rows of so many tables.
func (s Set) Compare(columns Columns, tables int) *Comparison {
	c := &Comparison{columns: columns, earlier: s, tables: make([]comparedTable, tables)}
	if s.IsGrouped {
		c.now = emptyGroups()
	} else {
		c.earlier.Digests = slices.Sorted(slices.Values(s.Digests))
	}
	return c
}

// Add adds a present row.
func (c *Comparison) Add(table int, d Digest) {
	switch t := &c.tables[table]; {
	case c.earlier.IsGrouped:
		if t.rowsInGroup == nil {
			t.rowsInGroup = map[int]int64{}
		}
		t.rowsInGroup[d.group()]++
		c.now.Add(d)
	case c.earlier.Digests.has(d):
		t.known = append(t.known, d)
	default:
		t.unknown++
	}
}

// Result follows the last Add. It returns the filter of a table, and how many rows pass it.
func (c *Comparison) Result(table int) (_ *Filter, rows int64) {
	t := c.tables[table]
	f := &Filter{Columns: c.columns, Known: slices.Compact(slices.Sorted(slices.Values(t.known)))}
	rows = t.unknown
	for group, count := range t.rowsInGroup {
		if group >= len(c.earlier.Digests) || c.now.Digests[group] != c.earlier.Digests[group] {
			f.Groups, rows = append(f.Groups, group), rows+count
		}
	}
	slices.Sort(f.Groups)
	return f, rows
}

// Filter passes the rows that are new or changed.
type Filter struct {
	Columns Columns `json:"columns"`
	// Known are the rows that do not pass.
	Known List `json:"known,omitempty"`
	// Groups, if there are any, are the only ones whose rows pass.
	Groups []int `json:"groups,omitempty"`
}

func (f *Filter) passes(d Digest) bool {
	_, isInGroup := slices.BinarySearch(f.Groups, d.group())
	return isInGroup || len(f.Groups) == 0 && !f.Known.has(d)
}

// Apply removes the rows of a batch that do not pass, also refused ones.
func (f *Filter) Apply(b *plugins.Batch) {
	digests := f.Columns.Of(b)
	all := *b
	b.Columns, b.Rows, b.Refused = make([]plugins.Vector, len(all.Columns)), 0, nil
	for i, v := range all.Columns {
		b.Columns[i].Reset(v.Kind)
		b.Columns[i].Text = v.Text
	}
	var removed []plugins.RowError
	row, refused := 0, 0
	for number := range len(digests) {
		if refused < len(all.Refused) && all.Refused[refused].Index == number {
			if f.passes(digests[all.Rows+refused]) {
				b.Refuse(all.Refused[refused], 0)
			}
			refused++
			continue
		}
		if f.passes(digests[row]) {
			for i := range b.Columns {
				b.Columns[i].Append(&all.Columns[i], row)
			}
			b.EndRow(0)
		} else {
			removed = append(removed, plugins.RowError{Index: row})
		}
		row++
	}
	b.Adjusted.Leave(removed)
}
