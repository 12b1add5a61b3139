package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Position is where an incremental job continues. Position is its id, Location its value, and Run has set it.
type Position struct {
	Job       string `json:"job"`
	Position  string `json:"position"`
	Location  string `json:"location"`
	Run       string `json:"run_id"`
	Source    string `json:"source"`
	Condition string `json:"condition"`
	Target    string `json:"target"`
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
}

// Positions lists the positions of the jobs with these names, or of all jobs.
func (c *Client) Positions(ctx context.Context, on Backend, jobs ...string) (rows []Position, err error) {
	op := c.begin("")
	defer op.end(&err)
	rows = []Position{}
	err = op.withRoot(ctx, place{backend: on}, func(root checkpoint.Root) (err error) {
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
			s := p.Stream
			rows = append(rows, Position{name, s.ID, p.Location, p.Run, s.SourceKey, s.Source.Condition, s.Target.Name + s.Target.Partition, p.Table})
		}
		return rows, err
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

// Increment is a range of rows that one run has read.
type Increment = job.Increment

// PositionHistory says where the next run of a job starts, and how its position has got there.
type PositionHistory struct {
	History  []Increment `json:"history"`
	Job      string      `json:"job"`
	Location string      `json:"location"`
	Message  string      `json:"message"`
	Position string      `json:"position"`
	// Table is set for a job with many tables. If the next run of that table would be refused, Message says why, Hint
	// what to do, and ExitCode is not 0.
	Table    string `json:"table,omitempty"`
	Hint     string `json:"hint,omitempty"`
	ExitCode int    `json:"exit_code,omitempty"`
}

// PositionOf returns the position that the next run of an incremental job would use. For a job with many tables, use
// PositionsOfTables.
func (c *Client) PositionOf(ctx context.Context, on Backend, j *Job) (h *PositionHistory, err error) {
	err = c.withPosition(ctx, on, j, false, func(_ *operation, o increment.Options) (err error) {
		h, err = positionOf(ctx, o)
		return err
	})
	return h, err
}

func positionOf(ctx context.Context, o increment.Options) (*PositionHistory, error) {
	start, err := increment.FindStart(ctx, o)
	if err != nil || start == nil || start.Stream == nil {
		return nil, cmp.Or(err, increment.ErrNotIncremental)
	}
	return &PositionHistory{Job: o.Spec.Name, Position: start.Stream.ID, Location: start.Location, Message: start.Why,
		History: append([]Increment{}, start.History...)}, nil
}

// PositionsOfTables is PositionOf for the incremental tables of a job with many tables. It returns the history only
// if the job has selected one table; see [Job.WithTable].
func (c *Client) PositionsOfTables(ctx context.Context, on Backend, j *Job) (list []PositionHistory, err error) {
	err = c.withPosition(ctx, on, j, true, func(op *operation, o increment.Options) (err error) {
		list, err = eachIncrement(ctx, op, o, j.table, func(ctx context.Context, o increment.Options, isAlone bool) (*PositionHistory, error) {
			h, err := positionOf(ctx, o)
			if plugins.ReasonOf(err) == plugins.ReasonPosition {
				report := errcode.ReportOf(err)
				h, err = &PositionHistory{Job: o.Spec.Name, Message: op.Mask.Text(report.Message), Hint: op.Mask.Text(report.Hint), ExitCode: report.Exit}, nil
			}
			if err != nil {
				return nil, err
			}
			if h.Table = o.Spec.Table.Name; !isAlone || h.History == nil {
				h.History = []Increment{}
			}
			return h, nil
		})
		return err
	})
	return list, err
}

// eachIncrement collects what do returns for the selected tables of a job. It leaves out those that are not
// incremental. After an error it returns what was collected so far.
func eachIncrement[T any](ctx context.Context, op *operation, o increment.Options, pattern string,
	do func(ctx context.Context, o increment.Options, isAlone bool) (*T, error)) (collected []T, err error) {
	list, err := op.tablesOfJob(ctx, o.Spec, pattern)
	if err != nil {
		return nil, err
	}
	found := make([]*T, len(list))
	err = backend.EachTable(ctx, list, func(_ context.Context, i int, t job.Table) (err error) {
		if t.Refusal != "" && len(list) > 1 {
			return nil // it has no run
		}
		one := o
		var own *operation
		if own, one.Spec, err = op.forTable(o.Spec, t); err == nil {
			one.Log = own.Log
			found[i], err = do(ctx, one, pattern != "" && len(list) == 1) // the error of another table must not interrupt a change
		}
		if errors.Is(err, increment.ErrNotIncremental) {
			return nil
		}
		return err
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

// PositionChange is a position that was set. An empty location is the start of the job.
type PositionChange struct {
	Job      string `json:"job"`
	Location string `json:"location"`
	Position string `json:"position"`
	Previous string `json:"previous_location"`
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
}

// SetPosition lets the next run of a job start after a value, even if the target has those rows. An empty value
// lets it start at startLocation, or with all rows. For a job with many tables, use SetPositionsOfTables.
func (c *Client) SetPosition(ctx context.Context, on Backend, j *Job, value string) (change *PositionChange, err error) {
	err = c.withPosition(ctx, on, j, false, func(_ *operation, o increment.Options) (err error) {
		change, err = setPosition(ctx, o, value)
		return err
	})
	return change, err
}

func setPosition(ctx context.Context, o increment.Options, value string) (*PositionChange, error) {
	was, p, err := increment.SetPosition(ctx, o, value)
	if plugins.ReasonOf(err) == plugins.ReasonConfig {
		return nil, errcode.New(errcode.Usage, "set the position of job "+o.Spec.Name, err)
	}
	if err != nil {
		return nil, err
	}
	return &PositionChange{Job: o.Spec.Name, Position: p.Stream.ID, Location: p.Location, Previous: was}, nil
}

// SetPositionsOfTables is SetPosition for the incremental tables that a job has selected; see [Job.WithTable]. With
// an error it returns the changes that it has made.
func (c *Client) SetPositionsOfTables(ctx context.Context, on Backend, j *Job, value string) (changes []PositionChange, err error) {
	err = c.withPosition(ctx, on, j, true, func(op *operation, o increment.Options) (err error) {
		if j.table == "" {
			problem := errcode.New(errcode.Usage, "set the position of job "+j.Name, errors.New("it has many tables"))
			problem.Hint = "--table NAME selects one, and --table '*' all"
			return problem
		}
		changes, err = eachIncrement(ctx, op, o, j.table, func(ctx context.Context, o increment.Options, _ bool) (*PositionChange, error) {
			change, err := setPosition(ctx, o, value)
			if err == nil {
				change.Table = o.Spec.Table.Name
			}
			return change, err
		})
		return err
	})
	return changes, err
}

// withPosition calls do with what finds the position of a job. hasTables says which kind of job do takes.
func (c *Client) withPosition(ctx context.Context, on Backend, j *Job, hasTables bool, do func(*operation, increment.Options) error) (err error) {
	op := c.begin("")
	defer op.end(&err)
	spec, err := op.use(j)
	if err == nil {
		spec, err = op.ResolveSecrets(ctx, spec)
	}
	if err != nil {
		return err
	}
	if spec.HasTables() != hasTables {
		return errcode.New(errcode.Usage, "position of job "+j.Name, errors.New("a job with many tables needs the calls that end in OfTables, and no other job takes them"))
	}
	return op.withRoot(ctx, c.placeOf(on, spec.Setting), func(root checkpoint.Root) error {
		return do(op, increment.Options{Spec: spec, Run: "position", ShowsHidden: true, Registry: op.Registry, Root: root, OnCluster: on.IsCluster(), Log: op.Log})
	})
}
