package client

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/am/increment"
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
}

// Positions lists the positions of the jobs with these names, or of all jobs.
func (c *Client) Positions(ctx context.Context, on Backend, jobs ...string) (rows []Position, err error) {
	op := c.begin("")
	defer op.end(&err)
	rows = []Position{}
	err = op.withRoot(ctx, place{backend: on}, func(root checkpoint.Root) (err error) {
		if len(jobs) == 0 {
			if jobs, err = root.Jobs(ctx); err != nil {
				return fmt.Errorf("list positions: %w", err)
			}
		}
		for _, name := range jobs {
			positions, err := root.AllPositions(ctx, name)
			if err != nil {
				return err
			}
			for _, p := range positions {
				s := p.Stream
				rows = append(rows, Position{name, s.ID, p.Location, p.Run, s.SourceKey, s.Source.Condition, s.Target.Name + s.Target.Partition})
			}
		}
		return nil
	})
	return rows, err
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
}

// PositionOf returns the position that the next run of an incremental job would use.
func (c *Client) PositionOf(ctx context.Context, on Backend, j *Job) (h *PositionHistory, err error) {
	err = c.withPosition(ctx, on, j, func(o increment.Options) error {
		start, err := increment.FindStart(ctx, o)
		if err != nil || start == nil || start.Stream == nil {
			return cmp.Or(err, increment.ErrNotIncremental)
		}
		h = &PositionHistory{Job: o.Spec.Name, Position: start.Stream.ID, Location: start.Location, Message: start.Why,
			History: append([]Increment{}, start.History...)}
		return nil
	})
	return h, err
}

// PositionChange is a position that was set. An empty location is the start of the job.
type PositionChange struct {
	Job      string `json:"job"`
	Location string `json:"location"`
	Position string `json:"position"`
	Previous string `json:"previous_location"`
}

// SetPosition lets the next run of a job start after a value, even if the target has those rows. An empty value
// lets it start at startLocation, or with all rows.
func (c *Client) SetPosition(ctx context.Context, on Backend, j *Job, value string) (change *PositionChange, err error) {
	err = c.withPosition(ctx, on, j, func(o increment.Options) error {
		was, p, err := increment.SetPosition(ctx, o, value)
		if plugins.ReasonOf(err) == plugins.ReasonConfig {
			return errcode.New(errcode.Usage, "set the position of job "+o.Spec.Name, err)
		}
		if err == nil {
			change = &PositionChange{Job: o.Spec.Name, Position: p.Stream.ID, Location: p.Location, Previous: was}
		}
		return err
	})
	return change, err
}

// withPosition calls do with what finds the position of a job.
func (c *Client) withPosition(ctx context.Context, on Backend, j *Job, do func(increment.Options) error) (err error) {
	op := c.begin("")
	defer op.end(&err)
	spec, err := op.use(j)
	if err == nil {
		spec, err = op.ResolveSecrets(ctx, spec)
	}
	if err != nil {
		return err
	}
	return op.withRoot(ctx, place{on, spec.Setting.YARN.Staging}, func(root checkpoint.Root) error {
		return do(increment.Options{Spec: spec, Run: "position", Registry: op.Registry, Root: root, OnCluster: on == YARN, Log: op.Log})
	})
}
