package plan

import (
	"context"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
)

// StartPoint is increment.StartPoint.
type StartPoint = increment.StartPoint

// ErrNotIncremental is increment.ErrNotIncremental.
var ErrNotIncremental = increment.ErrNotIncremental

func (o Options) increment() increment.Options {
	return increment.Options{Spec: o.Spec, Run: o.Run, Registry: o.Registry, Root: o.Root, OnCluster: o.OnCluster, Log: o.Log}
}

// FindStart calls increment.FindStart.
func FindStart(ctx context.Context, o Options) (*StartPoint, error) {
	return increment.FindStart(ctx, o.increment())
}

// NewestValue calls increment.NewestValue.
func NewestValue(ctx context.Context, o Options) (string, error) {
	return increment.NewestValue(ctx, o.increment(), o.Start)
}

// SetPosition calls increment.SetPosition.
func SetPosition(ctx context.Context, o Options, value string) (string, checkpoint.Position, error) {
	return increment.SetPosition(ctx, o.increment(), value)
}
