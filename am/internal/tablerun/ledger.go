package tablerun

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// This file carries out the verdicts of ledger.Decide. A run asks three times:
//
//	consultLedger   after the plan. It may find the load done, or in the hands of another run folder
//	openLoad        before it prepares the target. It stores the entry
//	Admit           before it stores its commit plan. It marks the entry as committing

const (
	// A run waits so long for the commit of another one, and looks again after each ledgerPause.
	ledgerWait  = 2 * ledger.Lease
	ledgerPause = 250 * time.Millisecond
	// releaseDeadline is short, because a dead master is noticed anyway.
	releaseDeadline = 3 * time.Second
)

// load is the entry of a run in the ledger of its target.
type load struct {
	run     *Run
	target  *jobledger.Target
	request ledger.Request
	// head is the one about which Decide was last asked; nil if it must be read again.
	head *ledger.Head
	// last is the load of the same part that has preceded this one; nil if it is unknown.
	last *ledger.Load
	// isOpen says that the ledger has the entry of this master, and that the entry is unfinished.
	isOpen bool
	// stamp names the revision of the ledger in which this master has last stored its entry.
	stamp ledger.Stamp
	// isCommitted says that the entry needs no further change.
	isCommitted bool
	// hasOwnRows is Verdict.HasOwnRows of the newest decision.
	hasOwnRows bool
	// isUntouched says that the run has failed before it has prepared its target.
	isUntouched bool
	// isSuperseded is set by explainAbort.
	isSuperseded bool
	saved        jobledger.Saved
	// lease is nil unless the master sends heartbeats.
	lease *lease
	// saving has a value while a division is stored. A mutex would stop the clock of a simulation.
	saving chan struct{}
}

func (r *Run) ledgerOptions() jobledger.Options {
	return jobledger.Options{Spec: r.Spec.AcceptedIn(r.plan), Registry: r.Registry, Run: r.ID, Root: r.Root, Plan: r.plan, Log: r.Log,
		Identity: &r.o.Parent.identity}
}

// syncNeedsLedger is false for a sync whose record in the target does all that a ledger would. It follows findUnchanged.
func (r *Run) syncNeedsLedger(ctx context.Context) (bool, error) {
	if r.plan.IsOldDay {
		return false, nil
	}
	if r.unchanged == nil && (r.Spec.Start.IsNamed || r.Spec.LoadsPartOfTable() || plugins.DeliveryOf(r.committer).MovesFiles) {
		return true, nil
	}
	if hider := r.committer.SessionHider; hider != nil && r.unchanged == nil { // only a lease tells other runs that it is alive
		if hides, err := hider.HidesSessions(ctx); hides || err != nil {
			return hides, err
		}
	}
	source, err := r.ledgerOptions().DescribeSource()
	return source.HasFiles, err
}

// consultLedger sets r.load, unless the run needs no entry. It sets r.earlierLoad if the target has the rows already.
func (r *Run) consultLedger(ctx context.Context, state *checkpoint.State) error {
	l := &load{run: r, saving: make(chan struct{}, 1)}
	err := l.insist(ctx, func(ctx context.Context) (err error) {
		if l.target, err = jobledger.Open(ctx, r.ledgerOptions(), r.committer); l.target != nil {
			l.head, err = l.target.Read(ctx)
		}
		if l.target != nil && err == nil {
			l.head, err = l.target.Refresh(ctx, l.head)
		}
		return err
	})
	if err != nil || l.target == nil {
		return err
	}
	if l.request, err = l.target.NewRequest(ctx); err != nil {
		return err
	}
	if l.target.NamesPart() && r.Spec.FrontEnd() != remedy.Sqoop { // Sqoop replaces a partition without a question
		l.request.Source = r.syncRun.SourceTables()
	}
	if !l.isNeeded() {
		return nil
	}
	if l.request.Local, err = l.target.DescribeLocalSource(ctx, &l.request.Load, r.eachPlannedSplit); err != nil {
		return err
	}
	r.load = l
	l.last = l.head.LastLoadOf(l.request.Part)
	if r.o.SourceTables != nil {
		r.o.CompareTables(l.target.RecallTables(l.head))
	}
	l.target.AskForReceipt(&l.request.Load)
	l.target.HasRunSucceeded = r.o.HasRunSucceeded
	l.target.IsOvertaken, l.target.FindStamp = increment.IsOvertakenIn(l.target), l.findStamp
	l.target.HasVersions = func(ctx context.Context) (bool, error) {
		return plan.HasVersions(ctx, plan.Options{Spec: r.Spec, Registry: r.Registry, Run: r.ID, Log: r.Log}, r.plan)
	}
	if r.o.FirstTable != "" && l.request.AddsRows() && !l.request.IsIncremental && !l.request.TakesNewFiles {
		l.target.JoinRun(&l.request.Load, r.o.FirstTable)
	}
	l.target.Holder = ledger.NewHolder()
	l.request.Holder = l.target.Holder
	l.request.Generation = r.journal.Generation()
	l.request.Seen = l.head.Number
	l.request.IsNewPlan = !r.isResumed && !state.Committing
	l.saved.Divisions = slices.Clone(state.Divisions)
	if state.Committing {
		if l.saved.Commit, err = r.Folder.Commit(ctx); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		l.request.HasCommit = err == nil
		l.request.WasRecorded = l.request.HasCommit && r.Spec.Start.HasLedger()
	}
	l.target.AddPartitions(&l.request, r.journal.EachUnit())
	return l.insist(ctx, func(ctx context.Context) error {
		_, err := l.settle(ctx)
		return err
	})
}

// admitWithoutEntry asks the rules of the ledger for a run that stores no entry. It follows consultLedger.
func (r *Run) admitWithoutEntry(ctx context.Context, at ledger.Step) error {
	if r.load != nil || r.committer.CommitFinder == nil {
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return err
	}
	return retry.Insist(ctx, r.Log, step.PrepareDeadline, "look for unfinished commits", func(ctx context.Context) error {
		return jobledger.AdmitWithoutEntry(ctx, r.ID, r.committer, at)
	})
}

func (r *Run) eachPlannedSplit(yield func(plugins.Split) bool) {
	for id := range r.splits.Len() {
		if !yield(r.splitOf(id)) {
			return
		}
	}
}

// isNeeded is false for a run that would only leave a ledger which no later run asks.
func (l *load) isNeeded() bool {
	r := &l.request
	if r.IsNamed || r.TakesNewFiles || r.DoublesRows || r.Files != "" || r.Source != nil || l.head.Number > 0 || !r.AddsRows() || len(r.Respects) > 0 {
		return true
	}
	if r.NeedsEarlierLoads && l.target.IsClosed() || l.run.plan.Memory.IsNeeded && (r.Mode == ledger.Append || r.Part != "") {
		return true
	}
	if !r.IsIncremental && l.run.o.FirstTable != "" { // the next append asks whether all tables have arrived
		return true
	}
	isCopiedOnce := l.target.IsPlainFolder && !r.IsIncremental && !r.SupersedesTwins
	return l.target.IsInTarget && !isCopiedOnce
}

func (l *load) insist(ctx context.Context, do func(context.Context) error) error {
	return retry.Insist(ctx, l.run.Log, step.PrepareDeadline, "use the ledger of the target", func(ctx context.Context) error {
		err := do(ctx)
		if err != nil {
			l.head = nil
		}
		return err
	})
}

// settle decides until nothing stands in the way. It returns the entry to store in l.head; nil if the load has committed.
func (l *load) settle(ctx context.Context) (_ *ledger.Load, err error) {
	for began := time.Now(); ; l.head = nil {
		if l.head == nil {
			if l.head, err = l.target.Read(ctx); err != nil {
				return nil, err
			}
		}
		v, err := l.target.Decide(ctx, l.head, l.request)
		if err != nil {
			return nil, err
		}
		switch v.Action {
		case ledger.Proceed:
			l.hasOwnRows = v.HasOwnRows
			return &v.Entry, nil
		case ledger.Finish:
			l.isCommitted = true
			return nil, nil
		case ledger.Report:
			return nil, l.report(ctx, v)
		case ledger.Replan:
			err = l.run.handOver(v)
		case ledger.Adopt:
			err = l.adopt(ctx, *v.Other)
		case ledger.Abort:
			if err = l.run.o.Host.ConfirmCurrent(ctx); err == nil {
				err = l.target.Abort(ctx, l.head, l.request, *v.Other)
			}
		case ledger.Revoke:
			if err = l.run.o.Host.ConfirmCurrent(ctx); err == nil {
				err = l.target.Watch().Revoke(ctx, v.Other)
			}
		case ledger.Wait:
			if time.Since(began) > ledgerWait {
				return nil, jobledger.Refusal(l.request, v)
			}
			err = retry.Sleep(ctx, ledgerPause)
		default:
			err = l.target.Refusal(l.request, v)
		}
		if err != nil && !errors.Is(err, ledger.ErrChanged) {
			return nil, err
		}
	}
}

// report lets the run succeed with the counts of the earlier load.
func (l *load) report(ctx context.Context, v ledger.Verdict) error {
	done, err := l.target.Entry(ctx, l.head, l.run.ID)
	if done == nil && err == nil && v.Reason != ledger.Overwritten { // a single file has carried the entry, or it is another run's
		done = v.Other
	}
	if done == nil {
		return cmp.Or(err, jobledger.TakenOver(l.run.ID))
	}
	if done.BadFiles > 0 { // a client that reaches the ledger starts the next try instead
		return jobledger.LeftOutFiles(done)
	}
	l.isCommitted = true
	l.request.Counters = done.Counters
	l.run.earlierLoad = &job.EarlierLoad{Committed: done.Changed}
	if v.Reason == ledger.Overwritten {
		l.run.earlierLoad.ReplacedBy = job.WithoutTableRuns(v.Other.Run)
	}
	if v.Reason == ledger.SameFiles {
		l.run.earlierLoad.Run = job.WithoutTableRuns(v.Other.Run)
	}
	l.run.unchanged = new(tablesync.Unchanged)
	return nil
}

// store decides, and stores the entry with the head about which it has decided.
func (l *load) store(ctx context.Context) (err error) {
	if l.request.Saved, err = l.pack(ctx); err != nil {
		return err
	}
	for {
		entry, err := l.settle(ctx)
		if entry == nil {
			return err
		}
		if err := l.run.o.Host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		if err := l.target.Announce(ctx, entry); err != nil {
			return err
		}
		h := l.head
		l.head = nil
		h.Put(*entry, time.Now())
		if entry.State == ledger.Committing {
			l.target.Remember(h)
			if names := l.run.o.SourceTables; names != nil {
				l.target.RememberTables(h, names)
			}
		}
		err = l.target.Ledger().Write(ctx, h)
		if errors.Is(err, ledger.ErrUnusable) && l.target.IsInTarget && !l.isOpen {
			err = cmp.Or(l.target.UseStateFolder(ctx, err), ledger.ErrChanged)
		}
		if err == nil {
			l.isOpen, l.stamp = true, h.Stamp()
			l.keepLease(ctx)
		}
		if !errors.Is(err, ledger.ErrChanged) {
			return err
		}
	}
}

// openLoad stores the entry of the run. Before the target is prepared, it may have to leave that to a second call.
func (r *Run) openLoad(ctx context.Context, isPrepared bool) error {
	l := r.load
	if l == nil || l.isCommitted {
		return nil
	}
	if l.isOpen {
		return l.confirmLease(ctx)
	}
	if !isPrepared && l.request.IsNewPlan {
		l.request.FoundEmpty = l.findsEmptied(ctx)
	}
	if user := r.committer.NotebookUser; user != nil {
		user.UseNotebook(savedNotebook{r.Folder.Notebook(), l})
	}
	err := l.insist(ctx, l.store)
	if errors.Is(err, ledger.ErrNotPrepared) && (!isPrepared || r.unchanged != nil) {
		return nil
	}
	return err
}

// findsEmptied reports whether the target has lost the rows of earlier loads. After this load nobody could tell that.
func (l *load) findsEmptied(ctx context.Context) bool {
	r, info := &l.request, plugins.TargetInfoOf(l.run.committer)
	keepsRows := r.AddsRows() || r.Mode == ledger.Upsert
	if !keepsRows || !l.target.IsInTarget || info.FindRows == nil || len(r.Earlier) > 0 {
		return false
	}
	mayBeRepeated := func(old ledger.Load) bool { return old.IsNamed && old.HasRows && old.Part == r.Part }
	if !slices.ContainsFunc(l.head.Loads, mayBeRepeated) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, countDeadline)
	defer cancel()
	var isWiped bool
	err := retry.Insist(ctx, l.run.Log, countDeadline, "look for rows in the target", func(ctx context.Context) (err error) {
		isWiped, err = info.IsWiped(ctx)
		return err
	})
	return err == nil && isWiped // the account need not be able to read its target
}

// Admit implements commit.Ledger.
func (l *load) Admit(ctx context.Context, c *checkpoint.Commit, isStored bool) (isDone bool, _ error) {
	if l.isCommitted {
		return true, nil
	}
	l.saving <- struct{}{}
	defer func() { <-l.saving }()
	l.saved.Commit = c
	l.request.Step = ledger.AtCommit
	l.request.IsNewPlan = false
	l.request.HasCommit = isStored
	l.request.Counters = c.Counters
	l.target.AddPartitions(&l.request, l.run.journal.EachUnit())
	err := l.insist(ctx, l.store)
	return l.isCommitted, err
}

// Confirm implements commit.Ledger.
func (l *load) Confirm(ctx context.Context) error {
	return l.target.ChangeOwn(ctx, func(*ledger.Load) {})
}

// removeReplacedRows removes the old rows of the changed files of an inbox. l may be nil.
func (l *load) removeReplacedRows(ctx context.Context) error {
	if l == nil {
		return nil
	}
	return l.target.RemoveReplacedRows(ctx)
}

// finish marks the entry as committed. It follows the last step of the commit.
func (l *load) finish(ctx context.Context) error {
	if l == nil || l.isCommitted || !l.isOpen {
		return nil
	}
	faultpoint.At("finish.load.before")

	files, err := l.packFiles()
	if err != nil {
		return err
	}
	hasRows := l.request.Counters.RowsWritten > 0
	if hasRows && l.run.Spec.Writer.Has("postSql") {
		isEmpty, err := l.target.IsEmpty(ctx)
		hasRows = !isEmpty && err == nil // without this evidence a repeated run only reports its success
	}
	if err := l.insist(ctx, func(ctx context.Context) error { return l.target.RecordFiles(ctx, hasRows) }); err != nil {
		return err
	}
	l.target.LabelFile(ctx, l.request.Load)
	err = l.insist(ctx, func(ctx context.Context) error {
		return l.target.ChangeOwn(ctx, func(entry *ledger.Load) {
			entry.State = ledger.Committed
			entry.Counters = l.request.Counters
			entry.HasRows = hasRows
			if newFiles := l.run.plan.NewFiles; newFiles != nil {
				entry.BadFiles = newFiles.Bad
			}
			entry.Holder = nil
			entry.Saved = files
			entry.Notes = nil
		})
	})
	l.isCommitted = err == nil
	return err
}

// explainAbort replaces the failure of a load whose staged rows another run has removed. The writer sees only that they are
// gone. It asks for a new run that would double the rows, or tells the user to create the staging table. l may be nil.
func (l *load) explainAbort(ctx context.Context, final *sched.Finish) {
	if final.State != job.StateFailed || l == nil || !l.isOpen || l.request.Step != ledger.AtBegin {
		return
	}
	stagesFiles := l.run.plan != nil && l.run.plan.FileStaging != ""
	if !l.request.SupersedesTwins && !stagesFiles {
		return
	}
	if final.Failure.Reason == plugins.ReasonUnreachable { // the run has waited for its servers long enough
		return
	}
	ctx, cancel := step.ShutdownContext(ctx, l.run.Spec)
	defer cancel()
	if l.run.o.Host.ConfirmCurrent(ctx) != nil { // a successor reports the outcome
		return
	}
	v, err := l.target.DecideNow(ctx, l.request)
	if err != nil {
		l.run.Log.Debug("the ledger cannot explain the failure", "err", err)
	} else if v.Action == ledger.Refuse && v.Reason == ledger.Twin {
		final.Failure = step.FailureOf(jobledger.Refusal(l.request, v))
		l.isSuperseded = true
	} else if stagesFiles && l.isAborted(ctx) {
		final.Failure = step.FailureOf(jobledger.LeaseLost(l.run.ID))
	}
}

// isAborted reports whether another run has ended this load. It is false in doubt.
func (l *load) isAborted(ctx context.Context) bool {
	head, err := l.target.Read(ctx)
	if err != nil {
		return false
	}
	entry, err := l.target.Entry(ctx, head, l.run.ID)
	return err == nil && entry != nil && entry.State == ledger.Aborted
}

// IsSuperseded reports whether another run of the same command has taken the place of this one. It follows End.
func (r *Run) IsSuperseded() bool { return r.load != nil && r.load.isSuperseded }

// release tells other machines that this master has ended. l may be nil.
func (l *load) release(ctx context.Context, isReplaced bool) {
	if l == nil {
		return
	}
	defer l.target.Holder.End()
	l.endLease()
	if !l.isOpen || l.isCommitted || isReplaced {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseDeadline)
	defer cancel()
	err := l.target.ChangeOwn(ctx, func(entry *ledger.Load) {
		entry.Holder = nil
		entry.IsUntouched = l.isUntouched
	})
	if err != nil {
		l.run.Log.Debug("the ledger still names this process", "err", err)
	}
}
