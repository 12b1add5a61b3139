package position

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// Start is where the next run of an incremental job would start. Verb is "run" for the local back end,
// and "submit" for the cluster. Text is empty if the position could not be read.
type Start struct {
	// Verb is "run" for this machine, and "submit" for the cluster.
	Verb string `json:"verb"`
	// Position is the id of the position, and Location its value.
	Position string `json:"position,omitempty"`
	Location string `json:"location"`
	// Text says where the next run starts. It is empty if the position could not be read.
	Text  string                `json:"message"`
	Point *increment.StartPoint `json:"-"`
	err   error
}

// Starts returns where the next run of a job would start on each back end; nothing for a job that is not incremental.
func Starts(ctx context.Context, op *operation.Op, open *job.Spec) ([]Start, error) {
	root, err := local.New(op.Session, op.Env.StateDir).Root(ctx)
	if err != nil {
		return nil, err
	}
	first, err := startPositionIn(ctx, op, open, "run", root)
	if first == nil || err != nil {
		return nil, err
	}
	root, err = op.RootOfCluster(ctx, open.Setting)
	if errors.Is(err, hadoopconf.ErrNotConfigured) {
		return []Start{*first}, nil
	}
	var second *Start
	if err == nil {
		second, err = startPositionIn(ctx, op, open, "submit", root)
	}
	if err != nil || second == nil {
		second = &Start{Verb: "submit", err: err}
	}
	noteOtherBackEnd(first, second)
	noteOtherBackEnd(second, first)
	return []Start{*first, *second}, nil
}

// noteOtherBackEnd withdraws the refusal of a back end whose positions lack the runs of the other one. A job runs on one of them.
func noteOtherBackEnd(refused, other *Start) {
	if errors.Is(refused.err, increment.ErrUnknownRun) && other.Point != nil {
		refused.err, refused.Text = nil, "it would be refused, because weft "+other.Verb+" has the position"
	}
}

// startPositionIn looks up the position of a back end. A refused position is returned in the result's
// err.
func startPositionIn(ctx context.Context, op *operation.Op, open *job.Spec, verb string, root checkpoint.Root) (*Start, error) {
	o := increment.Options{Spec: open, Run: "plan", Registry: op.Registry, Root: root, OnCluster: verb == "submit", Log: op.Log}
	found, err := increment.FindStart(ctx, o)
	if err == nil && found != nil && found.Location != "" {
		_, err = increment.NewestValue(ctx, o, found)
	}
	if plugins.ReasonOf(err) == plugins.ReasonPosition {
		return &Start{Verb: verb, err: err}, nil
	}
	if found == nil || err != nil {
		return nil, err
	}
	b := &Start{Verb: verb, Location: found.Location, Text: found.Why, Point: found}
	if found.IsHidden && found.Location != "" {
		b.Location = plugins.SecretMask
	}
	if found.Stream != nil {
		b.Position = found.Stream.ID
	}
	return b, nil
}

// Check adds to a check where the next run of an incremental job starts.
func Check(ctx context.Context, op *operation.Op, c *backend.Checks, open *job.Spec) {
	c.WithDeadline(ctx, "position", open.Setting.Timeout.Call, func(ctx context.Context) error {
		list, err := Starts(ctx, op, open)
		if err != nil {
			return err
		}
		for _, b := range list {
			if b.err != nil {
				report := errcode.ReportOf(b.err)
				c.AddAdvice(plugins.Fail, report.Code, "position", "weft "+b.Verb+": "+report.Message, remedy.Of(report.Hint, report.Advice))
				continue
			}
			c.Add(plugins.OK, "", "position", "weft "+b.Verb+": "+b.Text, "")
			if b.Point != nil {
				for _, w := range b.Point.Warnings {
					c.AddAdvice(w.Severity, "", "position", w.Text, remedy.OfFinding(w))
				}
			}
		}
		if len(list) == 2 && list[0].err == nil && list[1].Point != nil && list[0].Location != "" && list[1].Location == "" {
			c.Add(plugins.Warn, "", "position", fmt.Sprintf("weft submit reads all rows again: weft run has moved those up to %s, but its positions are on this machine", list[0].Location),
				"set startLocation for the first run on the cluster")
		}
		return nil
	})
}

// FirstPoint returns the first start point in list that has a location, or else the last one. It returns the error
// of a refused position.
func FirstPoint(list []Start) (start *increment.StartPoint, err error) {
	for _, b := range list {
		if b.err != nil && plugins.ReasonOf(b.err) == plugins.ReasonPosition {
			return nil, b.err
		}
		if b.Point != nil && (start == nil || start.Location == "") {
			start = b.Point
		}
	}
	return start, nil
}
