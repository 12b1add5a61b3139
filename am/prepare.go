package am

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"time"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// prepare loads or makes the plan and prepares the target. It sends Planned or CannotContinue.
func (m *Master) prepare(ctx context.Context, state *checkpoint.State) {
	contact := &m.contact
	if m.loan != nil {
		contact = &m.loan.lender.contact
	} else if !state.Prepared && len(state.Splits) == 0 && state.Snapshot == nil {
		contact.Begin()
	}
	ctx = contact.Attach(ctx)
	if m.tables != nil {
		m.prepareTables(ctx, state)
		return
	}
	if err := m.prepareAll(ctx, state); err != nil {
		m.events.put(sched.CannotContinue{Failure: failureOf(err)})
		return
	}
	contact.End()
	m.resumes = m.describeState(state)
	if m.unchanged != nil {
		m.events.put(m.plannedUnchanged())
		return
	}
	planned := sched.Planned{More: m.splitStarts(state), Fenced: state.Adopted.Generation, Spared: state.Adopted.Attempts, VerifyTarget: m.verifiesTarget(),
		Divides: m.mayDivide(), FirstLeads: m.plan.History.BeginsWithTruncate()}
	open, hasUnits := m.splitCount(), state.UnitCount() > 0
	for _, split := range state.KnownSplits() {
		if split.Done() {
			open--
		}
	}
	if m.loan == nil { // else the lender has the snapshot
		m.beginSnapshot(state, open, hasUnits)
	}
	if m.takesFirstSnapshot(state, hasUnits) { // attempts that read an earlier snapshot must stop
		planned.Fenced, planned.Spared = m.journal.Generation(), nil
	}
	m.events.put(planned)
}

func (m *Master) prepareAll(ctx context.Context, state *checkpoint.State) error {
	if err := m.journal.Compact(ctx); err != nil {
		return err
	}
	if err := m.openWindow(ctx, nil); err != nil {
		return err
	}
	if err := m.loadPlan(ctx, state); err != nil {
		return err
	}
	if m.o.Observer != nil {
		m.o.Observer.Planned(m.o.Spec, m.plan)
	}
	writer, err := m.newWriter()
	if err != nil {
		return err
	}
	m.committer = writer
	if m.syncRun, err = m.attachSync(writer); err != nil {
		return err
	}
	if !state.Prepared && len(state.Splits) == 0 {
		err := retry.Insist(ctx, m.o.Log, prepareDeadline, "look for rows in the target", func(ctx context.Context) error {
			return plan.RequireEmpty(ctx, m.o.Spec, m.plan, writer)
		})
		if err != nil {
			return err
		}
	}
	m.findUnchanged(ctx, state)
	target, ok := plugins.As[plugins.Committer](writer)
	if !ok || m.unchanged != nil {
		return nil
	}
	if err := m.prepareTarget(ctx, target, state); err != nil || state.Committing {
		return err
	}
	return m.suspendKeys(ctx)
}

// prepareTarget prepares the target once per run. A second preSql could delete accepted units.
func (m *Master) prepareTarget(ctx context.Context, target plugins.Committer, state *checkpoint.State) error {
	if state.Prepared {
		return m.audit(ctx, target, state)
	}
	m.countRemoved(ctx)
	err := retry.Insist(ctx, m.o.Log, prepareDeadline, "prepare target", func(ctx context.Context) error {
		// While the target was unreachable, a successor may have completed the run and removed its
		// state there. preSql would delete its rows.
		if err := m.confirmCurrent(ctx); err != nil {
			return err
		}
		if err := target.Prepare(ctx); err != nil {
			return err
		}
		return m.syncRun.Begin(ctx)
	})
	if err != nil {
		return fmt.Errorf("prepare target: %w", err)
	}
	if m.plan.SourceKey == "" {
		err := retry.Insist(ctx, m.o.Log, prepareDeadline, "look for positions of the target", func(ctx context.Context) error {
			return increment.NoteBypass(ctx, m.positionOptions(), m.committer)
		})
		if err != nil {
			return fmt.Errorf("look for positions of the target: %w", err)
		}
	}
	return m.journal.Append(ctx, checkpoint.Record{Prepared: true})
}

// loadPlan loads the run's plan, or makes and stores it. It fails if the journal does not
// match the plan, because a new plan could duplicate or lose rows.
func (m *Master) loadPlan(ctx context.Context, state *checkpoint.State) error {
	stored, splits, err := m.folder.PackedPlan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		if state.Prepared || state.Committing || len(state.Splits) > 0 {
			return fmt.Errorf("load plan: %w: the plan is missing, but the journal has records", checkpoint.ErrCorrupt)
		}
		if stored, err = m.makePlan(ctx); err == nil {
			stored, splits, err = m.storePlan(ctx, stored)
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
	if err := m.loadDivisions(state, splits.Len()); err != nil {
		return err
	}
	m.plan, m.splits = stored, splits
	return m.claimRows(ctx)
}

func (m *Master) makePlan(ctx context.Context) (*job.Plan, error) {
	start, err := m.findStart(ctx)
	if err != nil {
		return nil, err
	}
	if start != nil && m.loan != nil && m.loan.unplanned != nil {
		return nil, m.loan.unplanned
	}
	var made *plan.Result
	err = retry.Insist(ctx, m.o.Log, planDeadline, "make plan", func(ctx context.Context) (err error) {
		made, err = plan.Make(ctx, plan.Options{Spec: m.o.Spec, Run: m.o.Run, Registry: m.o.Registry,
			IsAfterSnapshot: m.loan != nil && m.loan.unplanned != nil,
			Start:           start, Window: m.window, ScansKeys: true,
			Origins: &plan.Origins{Servers: &m.whole().syncs.servers, FindCopy: m.o.Root.FindCopy, Histories: &m.whole().syncs.histories},
			Root:    &m.o.Root, Log: m.o.Log})
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, f := range made.Findings {
		level := slog.LevelInfo
		if f.Severity == plugins.Warn {
			level = slog.LevelWarn
		}
		m.o.Log.Log(ctx, level, job.MessageOf(f), "subject", "plan", "hint", f.Hint)
	}
	if made.IsSync {
		if err := m.whole().raiseFormatForSync(ctx); err != nil {
			return nil, err
		}
	}
	if err := m.export(ctx, made.Plan); err != nil {
		return nil, err
	}
	_, submission, err := m.folder.NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	made.Plan.Earlier = submission.Next().Earlier
	made.Plan.Created = time.Now().UTC()
	if n := made.Plan.Increment; n != nil {
		n.Planned = made.Plan.Created
	}
	return made.Plan, nil
}

// storePlan stores a new plan, and takes the splits out of it. If another generation was faster, it returns that plan.
func (m *Master) storePlan(ctx context.Context, made *job.Plan) (*job.Plan, *checkpoint.Splits, error) {
	splits, err := checkpoint.PackSplits(made.Splits)
	if made.Splits = nil; err == nil {
		err = m.folder.PutPackedPlan(ctx, made, splits)
	}
	if errors.Is(err, fs.ErrExist) {
		return m.folder.PackedPlan(ctx)
	}
	return made, splits, err
}

// newReader makes a reader that only answers questions about the source.
func (m *Master) newReader() (plugins.Reader, error) {
	return m.o.Spec.NewReader(m.o.Registry, m.o.Run, m.plan, m.o.Log)
}

// newWriter makes the writer that prepares and commits the target.
func (m *Master) newWriter() (plugins.Writer, error) {
	writer, err := m.o.Spec.NewWriter(m.o.Registry, m.o.Run, m.plan, m.o.Log)
	if err != nil {
		return nil, err
	}
	if noter, ok := plugins.As[plugins.NotebookUser](writer); ok {
		noter.UseNotebook(m.folder.Notebook())
	}
	level, _ := plan.GuaranteeOf(writer)
	m.guarantee = string(level)
	return writer, nil
}

// splitStarts yields the initial state of each split.
func (m *Master) splitStarts(state *checkpoint.State) iter.Seq[sched.SplitStart] {
	return func(yield func(sched.SplitStart) bool) {
		for id := range m.splitCount() {
			known := state.Split(id)
			start := sched.SplitStart{ID: id, Weight: m.rowsOf(id), Attempts: known.Attempts, Failures: known.Failures, Done: known.Done(),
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

// failureOf converts an error into the failure of the run.
func failureOf(err error) sched.Failure {
	why := sched.Failure{Reason: plugins.ReasonOf(err), Cause: err.Error()}
	if errors.Is(err, checkpoint.ErrFenced) || errors.Is(err, ErrNotCurrent) {
		why.Reason = plugins.ReasonFenced
	}
	if why.Reason == plugins.ReasonUnknown && (errors.Is(err, fsys.ErrUnavailable) || errors.Is(err, fsys.ErrOutcomeUnknown)) {
		why.Reason, why.Hint = plugins.ReasonUnreachable, "resume the run when it is back: accepted rows are kept"
	}
	if why.Reason == plugins.ReasonUnknown && errors.Is(err, fsys.ErrLocked) {
		why.Reason = job.ReasonRunning
	}
	var classed *plugins.Error
	if errors.As(err, &classed) {
		why.Hint = classed.Hint
	}
	return why
}

// auditDeadline is the timeout of audit.
const auditDeadline = 5 * time.Minute

// maxAuditedUnits is the largest number of units whose files a successor looks for before it continues. The commit
// looks for all files before any becomes visible.
const maxAuditedUnits = 10_000

// audit checks that the target still has the accepted units. It is skipped once a commit has
// begun, which moves and checks them itself.
func (m *Master) audit(ctx context.Context, target plugins.Committer, state *checkpoint.State) error {
	info := plugins.TargetInfoOf(target)
	if info.Audit == nil && !m.syncRun.IsSync() {
		return nil
	}
	if _, err := m.folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var units []plugins.Manifest
	if hasFiles := info.CheckCommit != nil; !hasFiles || state.UnitCount() <= maxAuditedUnits {
		units = state.Units(m.splits.Len())
	}
	return retry.Insist(ctx, m.o.Log, auditDeadline, "audit target", func(ctx context.Context) error {
		if err := m.syncRun.Confirm(ctx); err != nil || info.Audit == nil {
			return err
		}
		return info.Audit(ctx, units)
	})
}
