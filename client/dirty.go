package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/plugins"
)

// DirtyRow is a row that a run refused: where it was read, the Column, Code and Cause, and the row as Value or Raw.
type DirtyRow = dirty.Row

// DirtyOptions select dirty rows.
type DirtyOptions struct {
	// Limit is the largest number of rows; 0 for all.
	Limit int
	// Code, if set, selects the rows with this reason.
	Code plugins.RowCode
	// Column, if not nil, selects the rows that were refused for this column. "" selects those refused as a whole.
	Column *string
}

// DirtyRows has the selected dirty rows of a run. Dirty counts all of them.
type DirtyRows struct {
	// RunID names the run.
	RunID string `json:"run_id"`
	// Dirty counts all dirty rows of the run.
	Dirty int64 `json:"rows_dirty"`
	// Rows are those that were asked for.
	Rows []DirtyRow `json:"rows"`
	// Tables has the tables with dirty rows, of a run with many tables.
	Tables []DirtyTable `json:"tables,omitempty"`
}

// DirtyTable counts the dirty rows of one table.
type DirtyTable struct {
	// Table is the name of the table.
	Table string `json:"table"`
	// Dirty counts its dirty rows.
	Dirty int64 `json:"rows_dirty"`
}

// Dirty returns the rows that the run refused, each of them once, however often the run was resumed.
func (r *Run) Dirty(ctx context.Context, o DirtyOptions) (*DirtyRows, error) {
	rows, err := dirtyrows.List(ctx, r.handle, dirtyrows.Options(o))
	return convertPointer(rows, publicDirtyRows), exported(err)
}

// DirtyGroup counts the dirty rows with one table, column and code. Column is empty for rows that were refused as a whole.
type DirtyGroup struct {
	Table  string          `json:"table,omitempty"`
	Column string          `json:"column"`
	Code   plugins.RowCode `json:"code"`
	Rows   int64           `json:"rows"`
}

// DirtyGroups reads all dirty rows and returns their groups, the largest first. They have no values.
func (r *Run) DirtyGroups(ctx context.Context) ([]DirtyGroup, error) {
	groups, err := dirtyrows.Groups(ctx, r.handle)
	return convertAll(groups, publicDirtyGroup), exported(err)
}

func publicDirtyRows(v dirtyrows.Rows) DirtyRows {
	return DirtyRows{RunID: v.RunID, Dirty: v.Dirty, Rows: v.Rows, Tables: convertAll(v.Tables, publicDirtyTable)}
}

func publicDirtyTable(v dirtyrows.Table) DirtyTable { return DirtyTable(v) }

func publicDirtyGroup(v dirtyrows.Group) DirtyGroup { return DirtyGroup(v) }
