package dirtyrows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Options select dirty rows.
type Options struct {
	// Limit is the largest number of rows; 0 for all.
	Limit int
	// Code, if set, selects the rows with this reason.
	Code plugins.RowCode
	// Column, if not nil, selects the rows that were refused for this column. "" selects those refused as a whole.
	Column *string
}

// Rows has the selected dirty rows of a run. Dirty counts all of them.
type Rows struct {
	// RunID names the run.
	RunID string `json:"run_id"`
	// Dirty counts all dirty rows of the run.
	Dirty int64 `json:"rows_dirty"`
	// Rows are those that were asked for.
	Rows []dirty.Row `json:"rows"`
	// Tables has the tables with dirty rows, of a run with many tables.
	Tables []Table `json:"tables,omitempty"`
}

// Table counts the dirty rows of one table.
type Table struct {
	// Table is the name of the table.
	Table string `json:"table"`
	// Dirty counts its dirty rows.
	Dirty int64 `json:"rows_dirty"`
}

// List returns the rows that the run refused, each of them once, however often the run was resumed.
func List(ctx context.Context, r *runhandle.Run, o Options) (rows *Rows, err error) {
	err = withDirtyRows(ctx, r, o, func(d *dirtyRun) error {
		rows = &Rows{RunID: d.run, Dirty: d.count, Rows: []dirty.Row{}}
		for _, t := range d.tables {
			rows.Tables = append(rows.Tables, Table{t.table.Name, t.count})
		}
		return d.eachRow(ctx, func(row dirty.Row) error {
			row.Readable = "" // people see the line itself
			rows.Rows = append(rows.Rows, row)
			return nil
		})
	})
	return rows, err
}

// dirtyRun is a run whose dirty rows are asked for.
type dirtyRun struct {
	run     string
	folder  checkpoint.Folder
	spec    *job.Spec // secrets in clear
	plan    *job.Plan
	files   []string // of the units with dirty rows
	count   int64    // of these rows
	options Options
	// discarded counts those of the rows that a resume would read again.
	discarded    int64
	hasSucceeded bool
	// exported has the rows that eachRow leaves out, because a file has them already.
	exported map[dirtyRowID]bool
	// passed is nil unless a .csv file has the columns of the source. It then has the name of each after the transforms.
	passed map[string]string
	// tables has the selected tables with dirty rows, of a run with many tables. Each has its table, and no spec or plan.
	tables []*dirtyRun
	table  job.Table
}

// withDirtyRows calls do with what the run folder says about dirty rows.
func withDirtyRows(ctx context.Context, r *runhandle.Run, o Options, do func(*dirtyRun) error) error {
	return r.WithTables(ctx, func(l openrun.Tables) error {
		d := &dirtyRun{run: l.Whole.ID, folder: l.Whole.Folder, spec: l.Whole.Spec, options: o}
		if err := d.findTables(ctx, l); err != nil {
			return err
		}
		return do(d)
	})
}

// findFiles reads the plan and the journal of one table.
func (d *dirtyRun) findFiles(ctx context.Context) (err error) {
	d.plan, err = d.folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		d.plan, err = &job.Plan{Run: d.run}, nil // it has not read a row yet
	}
	if err != nil {
		return err
	}
	state, err := checkpoint.ReadState(ctx, d.folder)
	if err != nil {
		return err
	}
	for _, u := range state.Units(len(d.plan.Splits)) {
		if u.DirtyFile != "" {
			d.files, d.count = append(d.files, u.DirtyFile), d.count+u.Counters.RowsDirty
		}
	}
	return d.readResult(ctx)
}

// readResult adds the files of job.Result.DiscardedDirty. A run that continues removes that result.
func (d *dirtyRun) readResult(ctx context.Context) error {
	result, err := d.folder.Result(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	d.hasSucceeded = result.State == job.StateSucceeded
	for _, f := range result.DiscardedDirty {
		d.files, d.count, d.discarded = append(d.files, f.Name), d.count+f.Rows, d.discarded+f.Rows
	}
	return nil
}

// findTables finds the files with dirty rows of the selected tables of a run.
func (d *dirtyRun) findTables(ctx context.Context, l openrun.Tables) error {
	if l.IsPlain {
		return d.findFiles(ctx)
	}
	d.tables = make([]*dirtyRun, len(l.List))
	err := l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		one := &dirtyRun{run: t.ID, folder: t.Folder, table: t.Table, options: d.options}
		if files, err := operation.ListIfExists(ctx, one.folder.FS, one.folder.DirtyDir()); len(files) == 0 {
			return err
		}
		err := one.findFiles(ctx)
		one.plan = nil
		if one.count > 0 {
			d.tables[i] = one
		}
		return err
	})
	d.tables = slices.DeleteFunc(d.tables, func(t *dirtyRun) bool { return t == nil })
	for _, t := range d.tables {
		d.count += t.count
	}
	return err
}

// oneTable returns the table that has the dirty rows, because a .csv file has one set of columns.
func (d *dirtyRun) oneTable(ctx context.Context) (_ *dirtyRun, err error) {
	if !d.spec.HasTables() {
		return d, nil
	}
	if len(d.tables) != 1 {
		problem := errcode.New(errcode.Usage, "export dirty rows", fmt.Errorf("a .csv file takes those of one table, and %d tables have some", len(d.tables)))
		problem.Hint = "weft dirty " + d.run + " lists the tables; --table NAME selects one, and a .jsonl file takes all"
		return nil, problem
	}
	one := *d.tables[0]
	one.run, one.options = d.run, d.options
	if one.spec, err = d.spec.ForTable(one.table); err != nil {
		return nil, err
	}
	one.plan, err = one.folder.Plan(ctx)
	return &one, err
}

// tableOfFile is oneTable, with the columns of its .csv file.
func (d *dirtyRun) tableOfFile(ctx context.Context) (*dirtyRun, error) {
	one, err := d.oneTable(ctx)
	if err != nil {
		return nil, err
	}
	return one, one.chooseColumns(ctx)
}

// eachRow calls do with the rows that the options let through.
func (d *dirtyRun) eachRow(ctx context.Context, do func(dirty.Row) error) error {
	left := d.options.Limit
	for _, t := range append([]*dirtyRun{d}, d.tables...) {
		for _, file := range t.files {
			err := dirty.Each(ctx, t.folder.FS, path.Join(t.folder.DirtyDir(), file), func(r dirty.Row) error {
				if d.options.Code != "" && r.Code != d.options.Code || d.options.Column != nil && r.Column != *d.options.Column {
					return nil
				}
				r.Table = t.table.Name
				if d.exported == nil || !d.exported[idOfDirtyRow(r)] {
					if err := do(r); err != nil {
						return err
					}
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
	}
	return nil
}

// errEnough ends a listing at its limit.
var errEnough = errors.New("enough rows")

// Group counts the dirty rows with one table, column and code. Column is empty for rows that were refused as a whole.
type Group struct {
	Table  string          `json:"table,omitempty"`
	Column string          `json:"column"`
	Code   plugins.RowCode `json:"code"`
	Rows   int64           `json:"rows"`
}

// Groups reads all dirty rows and returns their groups, the largest first. They have no values.
func Groups(ctx context.Context, r *runhandle.Run) (groups []Group, err error) {
	counts := map[Group]int64{}
	err = withDirtyRows(ctx, r, Options{}, func(d *dirtyRun) error {
		return d.eachRow(ctx, func(row dirty.Row) error {
			counts[Group{Table: row.Table, Column: row.Column, Code: row.Code}]++
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	groups = make([]Group, 0, len(counts))
	for group, rows := range counts {
		group.Rows = rows
		groups = append(groups, group)
	}
	slices.SortFunc(groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(b.Rows, a.Rows), cmp.Compare(a.Table, b.Table), cmp.Compare(a.Column, b.Column), cmp.Compare(a.Code, b.Code))
	})
	return groups, nil
}
