package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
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
func (c *Client) PositionOf(ctx context.Context, on Backend, j *Job) (*PositionHistory, error) {
	return onlyItem(eachIncrement(ctx, c, positionCall{on: on, job: j}, positionOf))
}

// onlyItem returns the answer for a plain job.
func onlyItem[T any](list []T, err error) (*T, error) {
	if len(list) == 0 {
		return nil, err
	}
	return &list[0], err
}

func positionOf(ctx context.Context, l tableList, t *openRun, o increment.Options) (*PositionHistory, error) {
	h := &PositionHistory{Job: o.Spec.Name, Table: t.table.Name, History: []Increment{}}
	start, err := increment.FindStart(ctx, o)
	if t.isTable && plugins.ReasonOf(err) == plugins.ReasonPosition {
		report := errcode.ReportOf(err)
		hint, _ := t.op.FrontEnd().Respell(report.Hint, report.Advice)
		h.Message, h.Hint, h.ExitCode = t.op.Mask.Text(report.Message), t.op.Mask.Text(hint), report.Exit
		return h, nil
	}
	if err != nil || start == nil || start.Stream == nil {
		return nil, cmp.Or(err, increment.ErrNotIncremental)
	}
	h.Position, h.Location, h.Message = start.Stream.ID, start.Location, start.Why
	if l.isSingle() {
		h.History = append(h.History, start.History...)
	}
	return h, nil
}

// PositionsOfTables is PositionOf for the incremental tables of a job with many tables. It returns the history only
// if the job has selected one table; see [Job.WithTable].
func (c *Client) PositionsOfTables(ctx context.Context, on Backend, j *Job) ([]PositionHistory, error) {
	return eachIncrement(ctx, c, positionCall{on: on, job: j, ofTables: true}, positionOf)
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
func (c *Client) SetPosition(ctx context.Context, on Backend, j *Job, value string) (*PositionChange, error) {
	return onlyItem(c.setPositions(ctx, positionCall{on: on, job: j}, value))
}

// SetPositionsOfTables is SetPosition for the incremental tables that a job has selected; see [Job.WithTable]. With
// an error it returns the changes that it has made.
func (c *Client) SetPositionsOfTables(ctx context.Context, on Backend, j *Job, value string) ([]PositionChange, error) {
	return c.setPositions(ctx, positionCall{on: on, job: j, ofTables: true, needsSelection: true}, value)
}

func (c *Client) setPositions(ctx context.Context, call positionCall, value string) ([]PositionChange, error) {
	return eachIncrement(ctx, c, call, func(ctx context.Context, _ tableList, t *openRun, o increment.Options) (*PositionChange, error) {
		was, p, err := increment.SetPosition(ctx, o, value)
		if plugins.ReasonOf(err) == plugins.ReasonConfig {
			return nil, errcode.New(errcode.Usage, "set the position of job "+o.Spec.Name, err)
		}
		if err != nil {
			return nil, err
		}
		return &PositionChange{Job: o.Spec.Name, Table: t.table.Name, Position: p.Stream.ID, Location: p.Location, Previous: was}, nil
	})
}

// positionCall is a call about the positions of a job. ofTables says which kind of job it takes.
type positionCall struct {
	on                       Backend
	job                      *Job
	ofTables, needsSelection bool
}

// tablesOfCall returns the selected tables, or why the call does not take its job.
func (op *operation) tablesOfCall(ctx context.Context, call positionCall) (l tableList, err error) {
	j := call.job
	spec, err := op.use(j)
	if err == nil {
		spec, err = op.ResolveSecrets(ctx, spec)
	}
	switch {
	case err != nil:
		return l, err
	case spec.HasTables() != call.ofTables:
		return l, errcode.New(errcode.Usage, "position of job "+j.Name, errors.New("a job with many tables needs the calls that end in OfTables, and no other job takes them"))
	case call.needsSelection && j.table == "":
		return l, usageError("set the position of job "+j.Name, "--table NAME selects one, and --table '*' all", "it has many tables")
	}
	if l, err = op.tablesOfJob(ctx, spec); err != nil {
		return l, err
	}
	return l.only(j.table)
}

// eachIncrement collects what do returns for the selected tables of a job. It leaves out those that are not
// incremental. After an error it returns what was collected so far.
func eachIncrement[T any](ctx context.Context, c *Client, call positionCall,
	do func(context.Context, tableList, *openRun, increment.Options) (*T, error)) (collected []T, err error) {
	op := c.begin("")
	defer op.end(&err)
	l, err := op.tablesOfCall(ctx, call)
	if err != nil {
		return nil, err
	}
	found := make([]*T, len(l.tables))
	err = op.withRoot(ctx, c.placeOf(call.on, l.whole.spec.Setting), func(root checkpoint.Root) error {
		return l.each(ctx, func(_ context.Context, i int, t *openRun) (err error) {
			if t.table.Refusal != "" && len(l.tables) > 1 {
				return nil // it has no run
			}
			if t.specErr != nil {
				return t.specErr
			}
			o := increment.Options{Spec: t.spec, Run: "position", ShowsHidden: true, Registry: op.Registry, Root: root,
				OnCluster: call.on.IsCluster(), Log: t.op.Log}
			found[i], err = do(ctx, l, t, o) // the error of another table must not interrupt a change
			if t.isTable && errors.Is(err, increment.ErrNotIncremental) {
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
