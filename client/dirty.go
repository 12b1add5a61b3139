package client

import (
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/dirty"
	"github.com/weft-hadoop/weft/internal/engine/job"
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
}

// DirtyRows has the selected dirty rows of a run. Dirty counts all of them.
type DirtyRows struct {
	RunID string     `json:"run_id"`
	Dirty int64      `json:"rows_dirty"`
	Rows  []DirtyRow `json:"rows"`
}

// Dirty returns the rows that the run refused, each of them once, however often the run was resumed.
func (r *Run) Dirty(ctx context.Context, o DirtyOptions) (rows *DirtyRows, err error) {
	err = r.withDirtyRows(ctx, o, func(d *dirtyRun) error {
		rows = &DirtyRows{RunID: d.run, Dirty: d.count, Rows: []DirtyRow{}}
		return d.eachRow(ctx, func(row dirty.Row) error { rows.Rows = append(rows.Rows, row); return nil })
	})
	return rows, err
}

// dirtyRun is a run whose dirty rows are asked for.
type dirtyRun struct {
	run     string
	folder  checkpoint.Folder
	spec    *job.Spec // secrets in clear
	plan    *job.Plan
	units   []plugins.Manifest // accepted, with dirty rows
	count   int64              // of their dirty rows
	options DirtyOptions
}

// withDirtyRows calls do with what the run folder says about dirty rows.
func (r *Run) withDirtyRows(ctx context.Context, o DirtyOptions, do func(*dirtyRun) error) error {
	return r.withFolder(ctx, func(_ *operation, folder checkpoint.Folder, spec *job.Spec) (err error) {
		d := &dirtyRun{run: r.ID, folder: folder, spec: spec, options: o}
		d.plan, err = folder.Plan(ctx)
		if errors.Is(err, fs.ErrNotExist) {
			d.plan, err = &job.Plan{Run: r.ID}, nil // it has not read a row yet
		}
		if err != nil {
			return err
		}
		state, err := checkpoint.ReadState(ctx, folder)
		if err != nil {
			return err
		}
		for _, u := range state.Units(len(d.plan.Splits)) {
			if u.DirtyFile != "" {
				d.units, d.count = append(d.units, u), d.count+u.Counters.RowsDirty
			}
		}
		return do(d)
	})
}

// eachRow calls do with the rows that the options let through.
func (d *dirtyRun) eachRow(ctx context.Context, do func(dirty.Row) error) error {
	left := d.options.Limit
	for _, u := range d.units {
		err := dirty.Each(ctx, d.folder.FS, path.Join(d.folder.DirtyDir(), u.DirtyFile), func(r dirty.Row) error {
			if d.options.Code != "" && r.Code != d.options.Code {
				return nil
			}
			if err := do(r); err != nil {
				return err
			}
			if left--; left == 0 {
				return errEnough
			}
			return nil
		})
		if errors.Is(err, errEnough) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// errEnough ends a listing at its limit.
var errEnough = errors.New("enough rows")
