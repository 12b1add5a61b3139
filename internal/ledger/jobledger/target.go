package jobledger

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Options name the run of one table.
type Options struct {
	Spec     *job.Spec
	Registry *plugins.Registry
	// Run is the run id, and Root the state folder.
	Run  string
	Root checkpoint.Root
	// Plan may be nil.
	Plan *job.Plan
	Log  *slog.Logger
	// Identity, if not nil, is shared by the tables of a run.
	Identity *RunIdentity
}

// Target is the ledger of the target of a run. It is not safe for concurrent use, because it shares the writer's connection.
type Target struct {
	Options
	ledger.Home
	// IsInTarget is false for a ledger in the state folder, which only the runs with that folder know.
	IsInTarget bool
	// Holder is the master that uses this value; nil in a client.
	Holder *ledger.Holder
	// Unrecorded are loads that no ledger has, and that only their run folders know.
	Unrecorded []ledger.Load
	// HasRunSucceeded and IsRunIncomplete answer the questions of these names. They are nil in a job with one table.
	HasRunSucceeded, IsRunIncomplete func(context.Context, *ledger.Load) (bool, error)
	// FindStamp returns the stamp that lies with the rows; nil if there is none. It is nil in a client.
	FindStamp func(context.Context) (*ledger.Stamp, error)
	// IsOvertaken answers the question of that name for the plan of another try. Without it, the answer is false.
	IsOvertaken func(context.Context, *job.Plan) (bool, error)
	// HasVersions asks the source table of an upsert whether it has several rows with one key. It is nil in a client.
	HasVersions func(context.Context) (bool, error)

	writer *abilities.Writer
	head   *ledger.Head // as Open has read it; nil after its first use
	// hasLoads says that the ledger in the target had an entry when it was last read.
	hasLoads bool
	// hasLostLoads is the answer to the question of that name; nil before it is asked.
	hasLostLoads *bool
	// allowsLocalLedger says that a person has accepted the state folder as the place of the ledger.
	allowsLocalLedger bool
	// hasReceipt says that the target refuses a retry with another state folder.
	hasReceipt bool
	// hasVersions is the result of HasVersions; nil before its first call.
	hasVersions *bool
	// localServer is the result of LocalServer; "" before its first call.
	localServer string
	// stepsWithoutStopped are the steps at which the writer has found no stopped commit.
	stepsWithoutStopped []ledger.Step
}

// Open finds the ledger, and changes at most its rights. It returns nil for a job without one: a history, which has its own
// position, and a writer that does not name its target. The result is valid until the writer is closed.
func Open(ctx context.Context, o Options, writer plugins.Writer) (_ *Target, err error) {
	t := &Target{Options: o, writer: abilities.OfWriter(writer)}
	info := plugins.TargetInfoOf(writer)
	isUnnamed := info.Target.Name == "" && info.Folder == nil
	if isUnnamed || o.Spec.WritesPipe() || o.Spec.ReadsHistory(o.Registry) {
		return nil, nil
	}
	var home *ledger.Home
	if keeper := t.writer.LedgerKeeper; keeper != nil {
		home, err = keeper.LedgerHome(ctx)
	}
	if home != nil {
		t.Home = *home
		t.Part = cmp.Or(t.Part, ledger.NameOfPart(info.Part)) // a folder has it in its path
		t.IsInTarget = true
		t.head, err = t.Read(ctx)
	}
	if errors.Is(err, ledger.ErrUnusable) || home == nil && err == nil {
		err = t.UseStateFolder(ctx, err)
	} else if err == nil {
		err = t.followEarlierTry(ctx)
	}
	if err != nil {
		return nil, err
	}
	return t, nil
}

// With opens a writer and its ledger for one call. It does not call use for a job without a ledger.
func With(ctx context.Context, o Options, use func(*Target) error) error {
	return o.withWriter(o.Run, o.Plan, func(writer *abilities.Writer) error {
		t, err := Open(ctx, o, writer)
		if t == nil {
			return err
		}
		return use(t)
	})
}

// withWriter makes the writer of any run of the job. plan may be nil.
func (o Options) withWriter(run string, plan *job.Plan, use func(*abilities.Writer) error) (err error) {
	plugin, err := o.Spec.NewWriter(o.Registry, run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", plugin, &err)
	writer := abilities.OfWriter(plugin)
	if user := writer.NotebookUser; user != nil {
		user.UseNotebook(o.Root.Run(run).Notebook())
	}
	return use(writer)
}

// Ledger returns the ledger itself.
func (t *Target) Ledger() ledger.Ledger { return ledger.Ledger{Store: t.Store, Table: t.Table} }

// Watch returns the view that this run has of other masters.
func (t *Target) Watch() ledger.Watch {
	return ledger.Watch{Ledger: t.Ledger(), Database: t.Database, Run: t.Run}
}

// Read returns the head. The first call takes the one that Open has read.
func (t *Target) Read(ctx context.Context) (*ledger.Head, error) {
	if h := t.head; h != nil {
		t.head = nil
		return h, nil
	}
	h, err := t.Ledger().Read(ctx)
	if err == nil && t.IsInTarget {
		t.hasLoads = h.Number > 0
	}
	return h, err
}

// NamesPart reports whether the job gives a key of its target a value, as --partition dt=2026-03-01 does.
func (t *Target) NamesPart() bool {
	return t.Spec.Part() != nil || strings.Trim(plugins.TargetInfoOf(t.writer).Target.Partition, "/") != ""
}

// Place says where the ledger is, for the result of a run.
func (t *Target) Place() job.LedgerPlace {
	if t.IsInTarget {
		return job.LedgerInTarget
	}
	return job.LedgerInStateFolder
}

// idOf returns ledger.Load.ID for a run of the job.
func (t *Target) idOf(run string) string {
	if t.FollowsClock {
		return ledger.Digest(run, "")
	}
	return ledger.Digest(run, t.Part)
}

// Entry returns the newest entry of a run; nil if there is none.
func (t *Target) Entry(ctx context.Context, h *ledger.Head, run string) (*ledger.Load, error) {
	id := t.idOf(run)
	loads, err := t.Ledger().LoadsFor(ctx, h, ledger.Request{Load: ledger.Load{ID: id}})
	return ledger.Newest(loads, id), err
}

// Change stores the entry of a run again if change returns true. It does nothing if the run has no entry.
func (t *Target) Change(ctx context.Context, run string, change func(*ledger.Load) (bool, error)) error {
	return t.Ledger().Update(ctx, func(h *ledger.Head) error {
		stored, err := t.Entry(ctx, h, run)
		if stored == nil || err != nil {
			return err
		}
		next := *stored
		isChanged, err := change(&next)
		if isChanged && err == nil {
			h.Put(next, time.Now())
		}
		return err
	})
}

// RecordRunSuccess sets ledger.Load.HasRunSucceeded. The entry keeps its place in the order of the loads.
func (t *Target) RecordRunSuccess(ctx context.Context) error {
	return t.Ledger().Update(ctx, func(h *ledger.Head) error {
		entry := ledger.Newest(h.Loads, t.idOf(t.Run))
		if entry != nil && entry.State == ledger.Committed && !entry.HasRunSucceeded {
			entry.HasRunSucceeded = true
			h.Number++
		}
		return nil
	})
}
