// Package retire finds and removes what a job keeps in its source and in its target between its runs. It changes no row
// of the user.
package retire

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// runName stands for the id of a run in the readers and writers of this package.
const runName = "retire"

// possibleSlotTimeout limits the search for the slot of a sync that reads no log. Its source may be gone.
const possibleSlotTimeout = 10 * time.Second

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
func Source(ctx context.Context, o Options) ([]Item, error) {
	history, err := loghistory.New(loghistory.Options{Spec: o.Spec, Tables: o.Tables, Run: runName, Registry: o.Registry, Log: o.Log})
	if err != nil {
		return nil, err
	}
	if history != nil {
		return slotOf(ctx, o, history.Retention)
	}
	byLog := logsync.Options{Spec: o.Spec, Tables: o.Tables, Run: runName, Registry: o.Registry, Log: o.Log}
	if sync := logsync.New(byLog); sync != nil {
		return slotOf(ctx, o, sync.Retention)
	}
	// Any sync may have a slot: the user may have left --by log out of this command, or removed it from the job.
	byLog.AsIfByLog = true
	sync := logsync.New(byLog)
	if sync == nil || !isSync(o) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, possibleSlotTimeout)
	defer cancel()
	found, err := slotOf(ctx, o, sync.Retention)
	if found == nil && err != nil { // such a job must also retire when its source is gone
		o.Log.Debug("the source is not searched for a slot", "err", err)
		return nil, nil
	}
	return found, err
}

// slotOf finds the slot that retention names. It also returns the slot if that cannot be removed.
func slotOf(ctx context.Context, o Options, retention func(context.Context) (cdc.Retention, error)) (_ []Item, err error) {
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
	slot := Item{Where: "source", What: "slot", Name: own.Slot}
	if o.Remove {
		if err := keeper.DropSlot(ctx, own.Slot); err != nil {
			slot.Stays = "the server has not dropped it"
			return []Item{slot}, fmt.Errorf("drop the replication slot %s: %w", own.Slot, err)
		}
	}
	return []Item{slot}, nil
}

// isSync reports whether some table of the job is synced.
func isSync(o Options) bool {
	return slices.ContainsFunc(o.Spec.TableJobs(o.Tables), func(spec *job.Spec) (isOn bool) {
		_ = spec.WithWriter(o.Registry, runName, o.Log, func(writer plugins.Writer) error { // Target reports its error
			isOn = plugins.TargetInfoOf(writer).Sync.IsOn
			return nil
		})
		return isOn
	})
}
