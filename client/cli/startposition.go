package cli

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// startPosition is where the next run of an incremental job would start. Runs of `weft run` keep
// their positions on this machine, those of `weft submit` in the staging folder.
type startPosition struct {
	Verb     string `json:"verb"`
	Position string `json:"position,omitempty"`
	Location string `json:"location"`
	Text     string `json:"message"`
	start    *increment.StartPoint
	err      error
}

// startPositions returns them for both commands; none for a job that is not incremental.
func (e *env) startPositions(ctx context.Context, open *job.Spec, stateDir string) ([]startPosition, error) {
	here, err := e.stateRoot(stateDir)
	if err != nil {
		return nil, err
	}
	first, err := e.startPositionIn(ctx, open, "run", here)
	if first == nil || err != nil {
		return nil, err
	}
	cluster, err := e.clusterFor(time.Duration(open.Setting.Timeout.Call))
	if errors.Is(err, hadoopconf.ErrNotConfigured) {
		return []startPosition{*first}, nil
	}
	if err != nil {
		return nil, err
	}
	_, there, err := stagingRoot(ctx, cluster, cluster.User, open.Setting.YARN.Staging)
	var second *startPosition
	if err == nil {
		second, err = e.startPositionIn(ctx, open, "submit", there)
	}
	if err = errors.Join(err, cluster.Close()); err != nil || second == nil {
		return []startPosition{*first, {Verb: "submit", err: err}}, nil
	}
	return []startPosition{*first, *second}, nil
}

// startPositionIn looks up the position below root. A refused position is returned in the result's
// err.
func (e *env) startPositionIn(ctx context.Context, open *job.Spec, verb string, root checkpoint.Root) (*startPosition, error) {
	o := increment.Options{Spec: open, Run: "plan", Registry: e.registry, Root: root, OnCluster: verb == "submit", Log: e.log}
	found, err := increment.FindStart(ctx, o)
	if err == nil && found != nil && found.Location != "" {
		_, err = increment.NewestValue(ctx, o, found)
	}
	if plugins.ReasonOf(err) == plugins.ReasonPosition {
		return &startPosition{Verb: verb, err: err}, nil
	}
	if found == nil || err != nil {
		return nil, err
	}
	b := &startPosition{Verb: verb, Location: found.Location, Text: found.Why, start: found}
	if found.Stream != nil {
		b.Position = found.Stream.ID
	}
	return b, nil
}
