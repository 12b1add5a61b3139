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
		c.earlier.Digests = s.Digests.sorted()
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
	f := &Filter{Columns: c.columns, Known: t.known.sorted()}
	rows = t.unknown
	for group, count := range t.rowsInGroup {
		if group >= len(c.earlier.Digests) || c.now.Digests[group] != c.earlier.Digests[group] {
			f.Groups, rows = append(f.Groups, group), rows+count
		}
	}
	slices.Sort(f.Groups)
	return f, rows
}

// Outdated follows the last Add. It returns the earlier digests whose rows have changed or gone.
func (c *Comparison) Outdated() List {
	present := c.now.Digests
	for _, t := range c.tables {
		present = slices.Concat(present, t.known)
	}
	return slices.DeleteFunc(slices.Clone(c.earlier.Digests), present.sorted().has)
}

// Filter passes the rows that were new or changed when it was made.
type Filter struct {
	Columns Columns `json:"columns"`
	// Known are the rows that do not pass. If one changes later, the next comparison finds it.
	Known List `json:"known,omitempty"`
	// Groups, if there are any, are the only ones whose rows pass.
	Groups []int `json:"groups,omitempty"`
	// Keys, if there are any, are the only ones whose rows pass. They are sorted.
	Keys List `json:"keys,omitempty"`
}

func (f *Filter) passes(d Digest) bool {
	switch {
	case len(f.Keys) > 0:
		return f.Keys.hasKeyOf(d)
	case len(f.Groups) > 0:
		_, isInGroup := slices.BinarySearch(f.Groups, d.group())
		return isInGroup
	}
	return !f.Known.hasKeyOf(d)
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
