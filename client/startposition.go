package client

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/engine/job"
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

// startPositions returns them for both back ends; none for a job that is not incremental.
func (op *operation) startPositions(ctx context.Context, open *job.Spec) ([]StartPosition, error) {
	first, err := op.startPositionOn(ctx, open, "run", local.New(op.Session, op.client.stateDir))
	if first == nil || err != nil {
		return nil, err
	}
	cluster, err := op.open(place{YARN, open.Setting.YARN.Staging}, time.Duration(open.Setting.Timeout.Call))
	if errors.Is(err, hadoopconf.ErrNotConfigured) {
		return []StartPosition{*first}, nil
	}
	var second *StartPosition
	if err == nil {
		second, err = op.startPositionOn(ctx, open, "submit", cluster)
		err = errors.Join(err, cluster.Close())
	}
	if err != nil || second == nil {
		second = &StartPosition{Verb: "submit", err: err}
	}
	return []StartPosition{*first, *second}, nil
}

// startPositionOn looks up the position of a back end. A refused position is returned in the result's
// err.
func (op *operation) startPositionOn(ctx context.Context, open *job.Spec, verb string, on backend.Backend) (*StartPosition, error) {
	root, err := on.Root(ctx)
	if err != nil {
		return nil, err
	}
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
	if found.Stream != nil {
		b.Position = found.Stream.ID
	}
	return b, nil
}
