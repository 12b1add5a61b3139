package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/plugins"
)

// DirtyGroup counts the dirty rows with one table, column and code. Column is empty for rows that were refused as a whole.
type DirtyGroup struct {
	Table  string          `json:"table,omitempty"`
	Column string          `json:"column"`
	Code   plugins.RowCode `json:"code"`
	Rows   int64           `json:"rows"`
}

// DirtyGroups reads all dirty rows and returns their groups, the largest first. They have no values.
func (r *Run) DirtyGroups(ctx context.Context) (groups []DirtyGroup, err error) {
	counts := map[DirtyGroup]int64{}
	err = r.withDirtyRows(ctx, DirtyOptions{}, func(d *dirtyRun) error {
		return d.eachRow(ctx, func(row dirty.Row) error {
			counts[DirtyGroup{Table: row.Table, Column: row.Column, Code: row.Code}]++
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	groups = make([]DirtyGroup, 0, len(counts))
	for group, rows := range counts {
		group.Rows = rows
		groups = append(groups, group)
	}
	slices.SortFunc(groups, func(a, b DirtyGroup) int {
		return cmp.Or(cmp.Compare(b.Rows, a.Rows), cmp.Compare(a.Table, b.Table), cmp.Compare(a.Column, b.Column), cmp.Compare(a.Code, b.Code))
	})
	return groups, nil
}
