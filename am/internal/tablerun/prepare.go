package tablerun

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// prepare loads or makes the plan and prepares the target. It sends Planned or CannotContinue.
func (r *Run) prepare(ctx context.Context, state *checkpoint.State) {
	contact := &r.o.Parent.Contact
	if err := r.prepareAll(contact.Attach(ctx), state); err != nil {
		if r.load != nil {
			r.load.isUntouched = r.load.request.IsNewPlan
		}
		why := step.FailureOf(err)
		r.offerRemoval(ctx, &why)
		r.o.Host.Send(sched.CannotContinue{Failure: why})
		return
	}
	contact.End()
	r.beginning = r.describeState(state)
	if r.unchanged != nil {
		r.o.Host.Send(r.plannedUnchanged())
		return
	}
	r.holdMoment(ctx, state)
	r.o.Host.Send(sched.Planned{More: r.splitStarts(state), Fenced: state.Adopted.Generation, Spared: state.Adopted.Attempts,
		VerifyTarget: r.verifiesTarget(), Divides: r.mayDivide(), FirstLeads: r.plan.History.BeginsWithTruncate(), UnreadRows: r.plan.UnreadRows})
}

func (r *Run) prepareAll(ctx context.Context, state *checkpoint.State) error {
	if err := r.journal.Compact(ctx); err != nil {
		return err
	}
	if err := r.loadPlan(ctx, r.journal.Journal, state); err != nil {
		return err
	}
	r.o.Parent.Planned(r.Spec, r.plan)
	if r.unchanged != nil { // the table has kept its plan, and its target is open
		return nil
	}
	opened, err := r.OpenTarget(r.plan)
	if err != nil {
		return err
	}
	r.useTarget(opened)
	r.isResumed = state.Prepared || len(state.Splits) > 0
	if err := r.admit(ctx, state); err != nil || r.unchanged != nil {
		return err
	}
	if !r.isResumed {
		if err := r.admitWithoutEntry(ctx, ledger.AtBegin); err != nil {
			return err
		}
	}
	target := r.committer.Committer
	if target == nil {
		return nil
	}
	if err := r.prepareTarget(ctx, target, state); err != nil {
		return err
	}
	wasOpen := r.load != nil && r.load.isOpen
	if err := r.openLoad(ctx, true); err != nil || state.Committing || r.earlierLoad != nil {
		return err
	}
	if !wasOpen && !state.Prepared {
		if err := r.meetRivalsAgain(ctx, target); err != nil {
			return err
		}
	}
	if err := r.refuseOvertaken(ctx); err != nil { // from now on, other machines find this run in the target
		return err
	}
	if err := r.refuseOldBlocks(state); err != nil { // only a prepared target can be fenced and discarded
		return err
	}
	if err := r.announceInTarget(ctx, state); err != nil {
		return err
	}
	return r.suspendKeys(ctx)
}

// admit makes the checks that precede the first change of the target, and opens the load in the ledger. It sets r.unchanged
// if the run has nothing to move.
func (r *Run) admit(ctx context.Context, state *checkpoint.State) error {
	isSync := plugins.TargetInfoOf(r.committer).Sync.IsOn
	if !isSync {
		if err := r.consultLedger(ctx, state); err != nil || r.earlierLoad != nil {
			return err
		}
	}
	if err := r.refuseLateSource(ctx); err != nil {
		return err
	}
	if r.plan.HasNoNewFiles() {
		r.findUnchanged(ctx, state)
		return nil
	}
	if err := r.refuseMassDeleteBeforePrepare(ctx); err != nil {
		return err
	}
	if err := r.claimRows(ctx); err != nil {
		return err
	}
	hasOwnRows := r.load != nil && r.load.hasOwnRows
	if !r.isResumed && !hasOwnRows {
		err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "look for rows in the target", func(ctx context.Context) error {
			return plan.Options{Spec: r.Spec, Registry: r.Registry}.RequireEmpty(ctx, r.plan, r.committer)
		})
		if err != nil {
			return err
		}
	}
	if err := r.openLoad(ctx, false); err != nil || r.earlierLoad != nil {
		return err
	}
	if err := r.announceIncrement(ctx); err != nil {
		return err
	}
	if !state.Committing {
		if err := r.suspendTriggers(ctx); err != nil {
			return err
		}
	}
	r.findUnchanged(ctx, state)
	if !isSync {
		return nil
	}
	if isNeeded, err := r.syncNeedsLedger(ctx); !isNeeded || err != nil {
		return err
	}
	if err := r.consultLedger(ctx, state); err != nil {
		return err
	}
	return r.openLoad(ctx, false)
}

// useTarget lets the run commit through an open target.
func (r *Run) useTarget(target *Target) {
	level, _ := plan.GuaranteeOf(target.Writer)
	r.target = target
	r.committer, r.syncRun, r.guarantee = target.Writer, target.Sync, string(level)
}

// prepareTarget prepares the target once per run. A second preSql could delete accepted units.
func (r *Run) prepareTarget(ctx context.Context, target plugins.Committer, state *checkpoint.State) error {
	if state.Prepared {
		return r.audit(ctx, target, state)
	}
	r.countRemoved(ctx)
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "prepare target", func(ctx context.Context) error {
		// While the target was unreachable, a successor may have completed the run and removed its
		// state there. preSql would delete its rows.
		if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		if err := r.load.removeReplacedRows(ctx); err != nil {
			return err
		}
		if err := target.Prepare(ctx); err != nil {
			return err
		}
		return r.syncRun.Begin(ctx)
	})
	if err != nil {
		return fmt.Errorf("prepare target: %w", err)
	}
	if r.plan.SourceKey == "" {
		err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "look for positions of the target", func(ctx context.Context) error {
			return r.o.Parent.positions.NoteBypass(ctx, r.positionOptions(), r.committer)
		})
		if err != nil {
			return fmt.Errorf("look for positions of the target: %w", err)
		}
	}
	return r.journal.Append(ctx, checkpoint.Record{Prepared: true})
}

// loadPlan loads the run's plan, or makes and stores it. It fails if the journal does not
// match the plan, because a new plan could duplicate or lose rows.
func (r *Run) loadPlan(ctx context.Context, journal *checkpoint.Journal, state *checkpoint.State) error {
	r.hasNewFolder = state.IsNew
	stored, splits, err := r.storedPlan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		if state.Prepared || state.Committing || len(state.Splits) > 0 {
			return fmt.Errorf("load plan: %w: the plan is missing, but the journal has records", checkpoint.ErrCorrupt)
		}
		if err := r.forgetEarlierPlans(ctx, state); err != nil {
			return err
		}
		if stored, err = r.keptOrNewPlan(ctx); err == nil {
			stored, splits, err = r.storePlan(ctx, journal, stored)
		}
	}
	if err != nil {
		return err
	}
	for id := range state.KnownSplits() {
		if id < 0 || id >= splits.Len()+len(state.Parts) {
			return fmt.Errorf("load plan: %w: the journal knows split %d, the plan has %d", checkpoint.ErrCorrupt, id, splits.Len())
		}
	}
	if err := r.loadDivisions(state, splits.Len()); err != nil {
		return err
	}
	r.plan, r.splits = stored, splits
	return nil
}

// storedPlan returns the plan of an earlier generation; fs.ErrNotExist if there is none. If a successor has stored one in a
// new folder since, storePlan finds it.
func (r *Run) storedPlan(ctx context.Context) (*job.Plan, *checkpoint.Splits, error) {
	if r.hasNewFolder {
		return nil, nil, fs.ErrNotExist
	}
	return r.Folder.PackedPlan(ctx)
}

// StorePlan makes and stores the plan, unless the folder has one. It moves no rows, and a later Run continues.
func (r *Run) StorePlan(ctx context.Context, journal *checkpoint.Journal, state *checkpoint.State) error {
	r.o.IsFirstPlan = false // the later Run would take the blocks of an initial load for those of another master, and plan again
	err := r.loadPlan(ctx, journal, state)
	if err == nil {
		err = r.claimRows(ctx)
	}
	r.held.Release(ctx, false)
	return err
}

// summarySubjects has the findings that the summary repeats, each with the subject by which the master finds it in the log.
var summarySubjects = map[plugins.Reason]string{jobsetting.SessionZoneReason: jobsetting.SessionZoneKey, plan.ReasonAssumedZone: plan.AssumedZoneSubject}

func (r *Run) makePlan(ctx context.Context) (*job.Plan, error) {
	if r.o.Files.refusal != nil {
		return nil, r.o.Files.refusal
	}
	start, err := r.findStart(ctx)
	if err != nil {
		return nil, err
	}
	if start != nil && r.o.Unplanned != nil {
		return nil, r.o.Unplanned
	}
	var made *plan.Result
	err = retry.Insist(ctx, r.Log, step.PlanDeadline, "make plan", func(ctx context.Context) (err error) {
		made, err = plan.Make(ctx, plan.Options{Spec: r.Spec, Run: r.ID, Registry: r.Registry,
			IsAfterSnapshot: r.o.Unplanned != nil,
			Start:           start, Window: r.o.Range, ScansKeys: true,
			MayReplan: r.o.MayReplan, MayLoadAgain: r.o.IsFirstPlan,
			Discarded:    &plan.DiscardedPlans{Misfits: r.o.Misfits, BadFiles: r.o.Files.bad, TriesRows: r.o.Files.triesRows},
			SourceDigest: &r.sourceDigest,
			Origins:      &plan.Origins{Servers: &r.o.Parent.servers, FindCopy: r.Root.FindCopy, Histories: &r.o.Parent.histories},
			Root:         &r.Root, Log: r.Log})
		return err
	})
	if err != nil {
		return nil, err
	}
	r.snapshotHolder = made.SnapshotHolder
	if len(made.Plan.Accepted) > 0 { // a kept plan would carry the answers into later runs
		r.stateBefore = ""
	}
	for _, f := range made.Findings {
		level := slog.LevelInfo
		if f.WarnsInRun() {
			level = slog.LevelWarn
		}
		hint := remedy.OfFinding(f)
		if made.Plan.Question != nil && remedy.Offers(hint, remedy.ReplaceOldDay) {
			hint = remedy.WithAccept(hint, job.WithoutTableRuns(r.ID))
		}
		r.Log.Log(ctx, level, job.MessageOf(f), "subject", "plan", "hint", hint)
		if subject := summarySubjects[f.Reason]; subject != "" {
			r.Log.Info(f.Text+"; "+r.Spec.FrontEnd().Spell(remedy.OfFinding(f)).String(), "subject", subject)
		}
	}
	if err := r.export(ctx, made.Plan); err != nil {
		return nil, err
	}
	if err := r.datePlan(ctx, made.Plan); err != nil {
		return nil, err
	}
	made.Plan.Application, made.Plan.IsSecondRead = r.o.Parent.Application, r.isSecondRead
	if n := made.Plan.Increment; n != nil {
		n.Planned = made.Plan.Created
	}
	return made.Plan, nil
}

// storePlan stores a new plan, and takes the splits out of it. If another generation was faster, it returns that plan.
func (r *Run) storePlan(ctx context.Context, journal *checkpoint.Journal, made *job.Plan) (*job.Plan, *checkpoint.Splits, error) {
	splits, err := checkpoint.PackSplits(made.Splits)
	if made.Splits = nil; err == nil {
		err = journal.PutPlan(ctx, made, splits)
	}
	if errors.Is(err, fs.ErrExist) {
		return r.Folder.PackedPlan(ctx)
	}
	r.hasMadePlan = true
	return made, splits, err
}

// newReader makes a reader that only answers questions about the source.
func (r *Run) newReader() (plugins.Reader, error) {
	return r.Spec.NewReader(r.Registry, r.ID, r.plan, r.Log)
}

// splitStarts yields the initial state of each split.
func (r *Run) splitStarts(state *checkpoint.State) iter.Seq[sched.SplitStart] {
	return func(yield func(sched.SplitStart) bool) {
		for id := range r.SplitCount() {
			known := state.Split(id)
			start := sched.SplitStart{ID: id, Weight: r.rowsOf(id), Attempts: known.Attempts, Failures: known.Failures, Done: known.Done(),
				Next: known.Units, From: known.Position, Counters: known.Counters, Divided: known.Divided}
			if start.Divided && start.Weight >= 0 {
				start.Weight = start.Counters.RowsRead
			}
			if !yield(start) {
				return
			}
		}
	}
}

// auditDeadline is the timeout of audit.
const auditDeadline = 5 * time.Minute

// maxAuditedUnits is the largest number of units whose files a successor looks for before it continues. The commit
// looks for all files before any becomes visible.
const maxAuditedUnits = 10_000

// audit checks that the target still has the accepted units. It is skipped once a commit has
// begun, which moves and checks them itself.
func (r *Run) audit(ctx context.Context, target plugins.Committer, state *checkpoint.State) error {
	info := plugins.TargetInfoOf(target)
	if info.Audit == nil && !r.syncRun.IsSync() {
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var units []plugins.Manifest
	if !info.Delivery.MovesFiles || state.UnitCount() <= maxAuditedUnits {
		units = state.Units(r.splits.Len())
	}
	return retry.Insist(ctx, r.Log, auditDeadline, "audit target", func(ctx context.Context) error {
		if err := r.syncRun.Confirm(ctx); err != nil || info.Audit == nil {
			return err
		}
		return info.Audit(ctx, units)
	})
}
