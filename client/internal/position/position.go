package position

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Position is where an incremental job continues. Position is its id, Location its value, and Run has set it.
type Position struct {
	// Job is the name of the job.
	Job string `json:"job"`
	// Position is the id of the position, and Location its value.
	Position string `json:"position"`
	Location string `json:"location"`
	// Run is the run that has set it.
	Run string `json:"run_id"`
	// Source, Condition and Target say which rows the position belongs to, and where they go.
	Source    string `json:"source"`
	Condition string `json:"condition"`
	Target    string `json:"target"`
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
	// Column is the increasing column. IsNamed says that the job has chosen the id.
	Column  string `json:"-"`
	IsNamed bool   `json:"-"`
}

func rowOf(name string, p checkpoint.Position) Position {
	s := p.Stream
	return Position{Job: name, Position: s.ID, Location: p.Location, Run: p.Run, Source: s.SourceKey, Condition: s.Source.Condition,
		Target: s.Target.Name + s.Target.Partition, Table: p.Table, Column: s.Source.Column, IsNamed: s.Source.Name != ""}
}

// ListOfTarget lists the positions that any job has in the ledgers of a job's targets.
func ListOfTarget(ctx context.Context, env *operation.Env, j *jobload.Job) (_ []Position, err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := jobload.TablesOfCall(ctx, op, jobload.Call{Job: j, OfTables: j.Spec.HasTables()})
	if err != nil {
		return nil, err
	}
	found := make([][]Position, len(l.List))
	err = l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		if t.SpecErr != nil { // no run can have written a table that the job refuses
			return nil
		}
		return increment.EachInLedger(ctx, increment.Options{Spec: t.Spec, Run: "position", Registry: op.Registry, Log: t.Op.Log},
			func(name string, p checkpoint.Position) { found[i] = append(found[i], rowOf(name, p)) })
	})
	return append([]Position{}, slices.Concat(found...)...), err
}

// List lists the positions that a state folder has for the jobs with these names, or for all jobs.
func List(ctx context.Context, env *operation.Env, on operation.Backend, jobs ...string) (rows []Position, err error) {
	op := env.Begin("")
	defer op.End(&err)
	rows = []Position{}
	err = op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) (err error) {
		if len(jobs) == 0 {
			plain, err1 := root.Jobs(ctx)
			withTables, err2 := root.JobsWithTables(ctx)
			if err := cmp.Or(err1, err2); err != nil {
				return fmt.Errorf("list positions: %w", err)
			}
			jobs = slices.Compact(slices.Sorted(slices.Values(append(plain, withTables...))))
		}
		for _, name := range jobs {
			found, err := positionsOfJob(ctx, root, name)
			if err != nil {
				return err
			}
			rows = append(rows, found...)
		}
		return nil
	})
	return rows, err
}

// positionsOfJob lists the positions of a job, and then those of its tables.
func positionsOfJob(ctx context.Context, root checkpoint.Root, name string) ([]Position, error) {
	rowsIn := func(ctx context.Context, root checkpoint.Root) (rows []Position, err error) {
		positions, err := root.AllPositions(ctx, name)
		for _, p := range positions {
			rows = append(rows, rowOf(name, p))
		}
		return rows, checkpoint.IgnoreDamage(err) // the next run of the job replaces that file
	}
	own, err := rowsIn(ctx, root)
	if err != nil {
		return nil, err
	}
	folders, err := root.TablesOfJob(ctx, name)
	if err != nil {
		return nil, err
	}
	list, found := make([]job.Table, len(folders)), make([][]Position, len(folders))
	for i, folder := range folders {
		list[i].Name = folder
	}
	err = backend.EachTable(ctx, list, func(ctx context.Context, i int, t job.Table) (err error) {
		found[i], err = rowsIn(ctx, root.Of(&job.Spec{Table: &t}))
		return err
	})
	return append(own, slices.Concat(found...)...), err
}

// History says where the next run of a job starts, and how its position has got there.
type History struct {
	// History has the runs and the changes that have led to the position.
	History []job.Increment `json:"history"`
	// Job is the name of the job.
	Job string `json:"job"`
	// Location is the value of the position.
	Location string `json:"location"`
	// Message says where the next run starts.
	Message string `json:"message"`
	// Position is the id of the position.
	Position string `json:"position"`
	// Table is set for a job with many tables. If the next run of that table would be refused, Message says why, Hint
	// what to do, and ExitCode is not 0.
	Table    string `json:"table,omitempty"`
	Hint     string `json:"hint,omitempty"`
	ExitCode int    `json:"exit_code,omitempty"`
}

// Of returns the position that the next run of an incremental job would use. For a job with many tables, use
// OfTables.
func Of(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job) (*History, error) {
	return onlyItem(eachIncrement(ctx, env, jobload.Call{On: on, Job: j}, positionOf))
}

// onlyItem returns the answer for a plain job.
func onlyItem[T any](list []T, err error) (*T, error) {
	if len(list) == 0 {
		return nil, err
	}
	return &list[0], err
}

func positionOf(ctx context.Context, l openrun.Tables, t *openrun.Run, o increment.Options) (*History, error) {
	h := &History{Job: o.Spec.Name, Table: t.Table.Name, History: []job.Increment{}}
	start, err := increment.FindStart(ctx, o)
	if t.IsTable && plugins.ReasonOf(err) == plugins.ReasonPosition {
		report := errcode.ReportOf(err)
		hint, _ := t.Op.FrontEnd().Respell(report.Hint, report.Advice)
		h.Message, h.Hint, h.ExitCode = t.Op.Mask.Text(report.Message), t.Op.Mask.Text(hint), report.Exit
		return h, nil
	}
	if err != nil || start == nil || start.Stream == nil {
		return nil, cmp.Or(err, increment.ErrNotIncremental)
	}
	h.Position, h.Location, h.Message = start.Stream.ID, start.Location, start.Why
	if l.IsSingle() {
		h.History = append(h.History, start.History...)
	}
	return h, nil
}

// OfTables returns the positions that the next run would use for the incremental tables of a job.
func OfTables(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job) ([]History, error) {
	return eachIncrement(ctx, env, jobload.Call{On: on, Job: j, OfTables: true}, positionOf)
}

// Change is a position that was set. An empty location is the start of the job.
type Change struct {
	// Job is the name of the job.
	Job string `json:"job"`
	// Location is the new value. It is empty after a reset.
	Location string `json:"location"`
	// Position is the id of the position.
	Position string `json:"position"`
	// Previous is the value before the change.
	Previous string `json:"previous_location"`
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
}

// Set lets the next run of a job start after a value, even if the target has those rows. An empty value
// lets it start at startLocation, or with all rows. For a job with many tables, use SetOfTables.
func Set(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job, value string) (*Change, error) {
	return onlyItem(setPositions(ctx, env, jobload.Call{On: on, Job: j}, value))
}

// SetOfTables sets the positions of the incremental tables that a job has selected.
func SetOfTables(ctx context.Context, env *operation.Env, on operation.Backend, j *jobload.Job, value string) ([]Change, error) {
	return setPositions(ctx, env, jobload.Call{On: on, Job: j, OfTables: true, NeedsSelection: true}, value)
}

func setPositions(ctx context.Context, env *operation.Env, call jobload.Call, value string) ([]Change, error) {
	return eachIncrement(ctx, env, call, func(ctx context.Context, _ openrun.Tables, t *openrun.Run, o increment.Options) (*Change, error) {
		was, p, err := increment.SetPosition(ctx, o, value)
		if plugins.ReasonOf(err) == plugins.ReasonConfig {
			return nil, errcode.New(errcode.Usage, "set the position of job "+o.Spec.Name, err)
		}
		if err != nil {
			return nil, err
		}
		return &Change{Job: o.Spec.Name, Table: t.Table.Name, Position: p.Stream.ID, Location: p.Location, Previous: was}, nil
	})
}

// eachIncrement collects what do returns for the selected tables of a job. It leaves out those that are not
// incremental. After an error it returns what was collected so far.
func eachIncrement[T any](ctx context.Context, env *operation.Env, call jobload.Call,
	do func(context.Context, openrun.Tables, *openrun.Run, increment.Options) (*T, error)) (collected []T, err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := jobload.TablesOfCall(ctx, op, call)
	if err != nil {
		return nil, err
	}
	found := make([]*T, len(l.List))
	err = op.WithRoot(ctx, env.PlaceOf(call.On, l.Whole.Spec.Setting), func(root checkpoint.Root) error {
		return l.Each(ctx, func(_ context.Context, i int, t *openrun.Run) (err error) {
			if t.Table.Refusal != "" && len(l.List) > 1 {
				return nil // it has no run
			}
			if t.SpecErr != nil {
				return t.SpecErr
			}
			o := increment.Options{Spec: t.Spec, Run: "position", ShowsHidden: true, Registry: op.Registry, Root: root,
				OnCluster: call.On.IsCluster(), Log: t.Op.Log}
			found[i], err = do(ctx, l, t, o) // the error of another table must not interrupt a change
			if t.IsTable && errors.Is(err, increment.ErrNotIncremental) {
				return nil
			}
			return err
		})
	})
	for _, item := range found {
		if item != nil {
			collected = append(collected, *item)
		}
	}
	if err == nil && len(collected) == 0 {
		err = increment.ErrNotIncremental
	}
	return collected, err
}
