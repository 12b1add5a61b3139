package am

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/am/commit"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// execute carries out one effect. It does not block.
func (m *Master) execute(ctx context.Context, e sched.Effect) {
	switch e := e.(type) {
	case sched.Adopt:
		m.begins = m.resumePoint(e.Attempts)
		m.o.Log.Info(m.begins)
		m.adoptSnapshot(ctx)
		m.startStep(func() { m.adopt(ctx, e.Attempts) }, cannotContinue)
	case sched.Assign:
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.GoOn, Task: m.task(e), Limits: m.share(e.Sharers),
			Snapshot: m.snap.coordinator.Snapshot()})
	case sched.AskAgain:
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Wait})
	case sched.NoMoreWork:
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Stop})
	case sched.Instruct:
		m.o.Inbox.AnswerInstruction(e.ID, umbilical.Instruction{Directive: e.Directive, Limits: m.share(e.Sharers)})
	case sched.AnswerOffer:
		m.o.Inbox.AnswerSealed(e.ID, e.Verdict)
	case sched.JournalUnit:
		m.snap.coordinator.Accepted()
		m.records.put(journalEntry{record: checkpoint.Record{Unit: &e.Manifest},
			then: sched.Journalled{Split: e.Manifest.Split, Sequence: e.Manifest.Sequence}})
	case sched.JournalFailure:
		m.o.Log.Warn("attempt failed", "split", e.Split, "attempt", e.Attempt, "err", e.Cause)
		m.records.put(journalEntry{record: checkpoint.Record{
			Failure: &checkpoint.Failed{Split: e.Split, Number: e.Attempt, Cause: m.o.Mask(e.Cause)}}})
	case sched.Estimate:
		m.estimate(ctx, e)
	case sched.Divide:
		m.divide(ctx, e)
	case sched.JournalDivision:
		m.journalDivision(e)
	case sched.SpareSlots:
		m.shareSpareSlots(e)
	case sched.VerifyTarget:
		m.startStep(func() { m.verifyTarget(ctx) }, verifyFailed)
	case sched.Lend:
		m.lend(ctx, e)
	case sched.Relay:
		m.relay(ctx, e)
	case sched.LoansLost:
		m.loseStream(e.Container, -1, e.Failure.Cause)
		m.tellTables(e)
	case sched.WantSlots:
		m.loan.wantSlots(e, m.loan.borrowed)
	case sched.Commit:
		m.startStep(func() { m.commit(ctx) }, commitFailed)
	case sched.Finish:
		m.final = &e
	case sched.RequestContainers:
		m.heartbeat.ask(m.snap.coordinator.Ask(e.Containers))
	case sched.Release:
		m.heartbeat.release(e.Container)
	case sched.GiveBack:
		m.o.Log.Info("container of an earlier app attempt given back", "container", e.Container)
		m.heartbeat.giveBack(e.Container)
	case sched.ExcludeNode:
		m.o.Log.Warn("node excluded", "node", e.Node)
		m.heartbeat.exclude(e.Node)
	case sched.Launch:
		grant := m.heartbeat.grant(e.Container)
		m.o.Log.Info("container granted", "container", e.Container, "node", e.Node)
		m.goroutines.Go(func() {
			if err := m.o.Launcher.Start(ctx, grant); err != nil {
				m.events.put(sched.StartFailed{Container: e.Container, Cause: err.Error()})
			}
		})
	case sched.Stop:
		m.goroutines.Go(func() {
			if err := m.o.Launcher.Stop(ctx, e.Container); err != nil {
				m.o.Log.Warn("stop container", "container", e.Container, "err", err)
			}
		})
	}
}

// share is one slot's share of the job's limits.
func (m *Master) share(slots int) umbilical.Limits {
	s := m.o.Spec.Setting
	return umbilical.Limits{BytesPerSecond: s.BytesPerSecond, RowsPerSecond: s.RowsPerSecond}.Share(slots)
}

// task returns the task for a slot. The plan is read-only by now.
func (m *Master) task(a sched.Assign) *job.Task {
	return &job.Task{From: a.From, Sequence: a.Sequence,
		Attempt: m.attempt(job.AttemptID{Generation: m.journal.Generation(), Split: a.Split, Number: a.Attempt})}
}

// commit commits and sends the outcome as an event. No more units are accepted in this phase.
func (m *Master) commit(ctx context.Context) {
	if m.tables != nil {
		m.commitTables(ctx)
		return
	}
	if m.unchanged != nil {
		m.commitUnchanged(ctx)
		return
	}
	if err := m.writeDirty(ctx, m.journal.UnitsWithDirtyRows()); err != nil {
		m.events.put(sched.CommitFailed{Failure: failureOf(err)})
		return
	}
	inTarget, err := m.targetPosition(ctx)
	if err != nil {
		m.events.put(sched.CommitFailed{Failure: failureOf(err)})
		return
	}
	files := plugins.TargetInfoOf(m.committer).CheckCommit != nil // folders and Hive tables
	m.committingFiles.Store(files)
	defer m.committingFiles.Store(false)
	target, _ := plugins.As[plugins.Committer](m.committer)
	var changes *plugins.Changes
	outputs, err := commit.Run(ctx, commit.Options{Committer: target, Root: m.o.Root, Folder: m.folder,
		Journal: m.journal, Job: m.o.Spec.Name, Plan: m.plan, Units: m.journal.EachUnit(), Unreadable: m.unreadable,
		Rereads: m.o.Spec.Setting.Verify == job.VerifyChecksum, Window: func() error { return m.confirmCurrent(ctx) }, Log: m.o.Log,
		BeforeChanges: m.commitWithGroup, Sync: m.syncRun, InTarget: inTarget,
		Begins: func(op plugins.Op) {
			m.committingFiles.Store(files && !op.IsLong)
			changes = changes.Plus(op.Changes)
		}})
	if err == nil {
		err = m.finishWindow(ctx)
	} else {
		err = m.syncRun.NameDirtyRows(err, m.journal.EachUnit())
	}
	if err != nil {
		m.events.put(sched.CommitFailed{Failure: failureOf(err)})
		return
	}
	m.findLacks(ctx)
	m.outputs, m.changes = outputs, changes // read after all goroutines have ended
	m.events.put(sched.Committed{})
}

// journalEntry is a queued journal record, and the event to send when it is durable.
type journalEntry struct {
	record    checkpoint.Record
	then      sched.Event // nil for none
	onDurable func()      // called when it is durable; may be nil
}

// appendPause is the least time between two appends in a run with manySlots. It spares the store and the master.
const appendPause = 50 * time.Millisecond

// writeJournal appends all queued records as one file, in a loop. An error ends the run.
func (m *Master) writeJournal(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.records.ready:
		}
		entries := m.records.take()
		if len(entries) == 0 {
			continue
		}
		records := make([]checkpoint.Record, len(entries))
		for i, e := range entries {
			records[i] = e.record
		}
		began := time.Now()
		if err := m.journal.Append(ctx, records...); err != nil {
			m.events.put(sched.CannotContinue{Failure: failureOf(err)})
			return
		}
		for _, e := range entries {
			if e.then != nil {
				m.events.put(e.then)
			}
			if e.onDurable != nil {
				e.onDurable()
			}
		}
		if m.o.Spec.Setting.Channel > manySlots && retry.Sleep(ctx, appendPause-time.Since(began)) != nil {
			return
		}
	}
}
