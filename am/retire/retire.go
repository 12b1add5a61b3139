// Package retire finds and removes what a job keeps in its source and in its target between its runs. It changes no row
// of the user.
package retire

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/feed/loghistory"
	"github.com/weft-hadoop/weft/am/internal/feed/logsync"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// runName stands for the id of a run in the readers and writers of this package.
const runName = "retire"

// Options describe a job.
type Options struct {
	// Spec has its secrets in clear. Tables is nil unless it has many tables.
	Spec     *job.Spec
	Tables   []job.Table
	Registry *plugins.Registry
	Log      *slog.Logger
	// Remove removes what is found. Otherwise nothing is changed.
	Remove bool
	// LaterTargets names the tables of the target's database that other jobs have written since.
	LaterTargets []string
}

// Item is one thing that a job has left.
type Item struct {
	// Where is "source", "target", "scheduler", or the back end of a run.
	Where string `json:"where"`
	// What is its kind, such as "slot", "record" or "run".
	What string `json:"what"`
	// Name says which one it is.
	Name string `json:"name"`
	// Stays says why it is not removed. It is empty if the item is removed.
	Stays string `json:"stays,omitempty"`
}

// Source finds the replication slot of the job.
func Source(ctx context.Context, o Options) (_ []Item, err error) {
	retention, err := retentionOf(o)
	if retention == nil || err != nil {
		return nil, err
	}
	reader, err := o.Spec.TableJobs(o.Tables)[0].NewReader(o.Registry, runName, nil, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	keeper := abilities.OfReader(reader).SlotKeeper
	if keeper == nil {
		return nil, nil
	}
	slots, err := keeper.Slots(ctx)
	if len(slots) == 0 || err != nil {
		return nil, err
	}
	own, err := retention(ctx)
	if err != nil || !slices.ContainsFunc(slots, func(s changelog.Slot) bool { return s.Name == own.Slot }) {
		return nil, err
	}
	if o.Remove {
		if err := keeper.DropSlot(ctx, own.Slot); err != nil {
			return nil, fmt.Errorf("drop the replication slot %s: %w", own.Slot, err)
		}
	}
	return []Item{{Where: "source", What: "slot", Name: own.Slot}}, nil
}

// retentionOf returns the function that asks for the job's slot; nil if the job reads no log.
func retentionOf(o Options) (func(context.Context) (cdc.Retention, error), error) {
	history, err := loghistory.New(loghistory.Options{Spec: o.Spec, Tables: o.Tables, Run: runName, Registry: o.Registry, Log: o.Log})
	if err != nil {
		return nil, err
	}
	if history != nil {
		return history.Retention, nil
	}
	if sync := logsync.New(logsync.Options{Spec: o.Spec, Tables: o.Tables, Run: runName, Registry: o.Registry, Log: o.Log}); sync != nil {
		return sync.Retention, nil
	}
	return nil, nil
}
