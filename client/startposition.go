package client

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// StartPosition is where the next run of an incremental job would start. Verb is "run" for the local back end,
// and "submit" for the cluster. Text is empty if the position could not be read.
type StartPosition struct {
	Verb     string `json:"verb"`
	Position string `json:"position,omitempty"`
	Location string `json:"location"`
	Text     string `json:"message"`
	start    *increment.StartPoint
	err      error
}

// clusterRoot is the staging folder. The tables of a job share it.
type clusterRoot struct {
	once    sync.Once
	backend backend.Backend
	root    checkpoint.Root
	err     error
}

// rootOfCluster returns the staging folder of the operation's job. It is safe for concurrent use.
func (op *operation) rootOfCluster(ctx context.Context, s job.Setting) (checkpoint.Root, error) {
	c := op.cluster
	c.once.Do(func() {
		var opened backend.Backend
		if opened, c.err = op.open(op.client.placeOf(op.client.Cluster(), s), time.Duration(s.Timeout.Call)); c.err == nil {
			c.backend = opened
			c.root, c.err = opened.Root(ctx)
		}
	})
	return c.root, c.err
}

func (op *operation) closeCluster() {
	if b := op.cluster.backend; b != nil {
		if err := b.Close(); err != nil {
			op.Log.Warn("connections were not closed", "err", err)
		}
	}
}

// startPositions returns them for both back ends; none for a job that is not incremental.
func (op *operation) startPositions(ctx context.Context, open *job.Spec) ([]StartPosition, error) {
	root, err := local.New(op.Session, op.client.stateDir).Root(ctx)
	if err != nil {
		return nil, err
	}
	first, err := op.startPositionIn(ctx, open, "run", root)
	if first == nil || err != nil {
		return nil, err
	}
	root, err = op.rootOfCluster(ctx, open.Setting)
	if errors.Is(err, hadoopconf.ErrNotConfigured) {
		return []StartPosition{*first}, nil
	}
	var second *StartPosition
	if err == nil {
		second, err = op.startPositionIn(ctx, open, "submit", root)
	}
	if err != nil || second == nil {
		second = &StartPosition{Verb: "submit", err: err}
	}
	noteOtherBackEnd(first, second)
	noteOtherBackEnd(second, first)
	return []StartPosition{*first, *second}, nil
}

// noteOtherBackEnd withdraws the refusal of a back end whose positions lack the runs of the other one. A job runs on one of them.
func noteOtherBackEnd(refused, other *StartPosition) {
	if errors.Is(refused.err, increment.ErrUnknownRun) && other.start != nil {
		refused.err, refused.Text = nil, "it would be refused, because weft "+other.Verb+" has the position"
	}
}

// startPositionIn looks up the position of a back end. A refused position is returned in the result's
// err.
func (op *operation) startPositionIn(ctx context.Context, open *job.Spec, verb string, root checkpoint.Root) (*StartPosition, error) {
	o := increment.Options{Spec: open, Run: "plan", Registry: op.Registry, Root: root, OnCluster: verb == "submit", Log: op.Log}
	found, err := increment.FindStart(ctx, o)
	if err == nil && found != nil && found.Location != "" {
		_, err = increment.NewestValue(ctx, o, found)
	}
	if plugins.ReasonOf(err) == plugins.ReasonPosition {
		return &StartPosition{Verb: verb, err: err}, nil
	}
	if found == nil || err != nil {
		return nil, err
	}
	b := &StartPosition{Verb: verb, Location: found.Location, Text: found.Why, start: found}
	if found.IsHidden && found.Location != "" {
		b.Location = plugins.SecretMask
	}
	if found.Stream != nil {
		b.Position = found.Stream.ID
	}
	return b, nil
}
