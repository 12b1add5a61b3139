package am

import (
	"context"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// The master of a run with many tables passes the calls of containers on to the masters of the tables. Each call
// waits in a goroutine of its own. If the table has ended, the call gets the answer of an old attempt.

// handleTableCall handles a call of a container.
func (m *Master) handleTableCall(ctx context.Context, r umbilical.Request) {
	switch {
	case r.TaskRequest != nil:
		m.loseStream(r.TaskRequest.Container, r.TaskRequest.Slot, "its slot has not got the task")
		m.step(ctx, sched.SlotReturned{Slot: job.SlotID{Container: r.TaskRequest.Container, Number: r.TaskRequest.Slot}})
		m.handleTaskRequest(ctx, r.ID, *r.TaskRequest)
		return
	case r.Progress != nil: // the warnings are those of the whole container
		m.addWarnings(r.Progress.Warnings)
		r.Progress.Warnings = nil
	case r.AttemptEnd != nil:
		m.addWarnings(r.AttemptEnd.Warnings)
		r.AttemptEnd.Warnings = nil
	}
	m.step(ctx, sched.TableCalled{Request: r})
}

// lend gives a slot to the oldest table that has a ready split.
func (m *Master) lend(ctx context.Context, e sched.Lend) {
	t := m.tables
	if t.stream.wantsSlot() {
		t.workload.Ready--
		m.lendToStream(e)
		return
	}
	run := t.demand.lend()
	if run == nil {
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Wait})
		return
	}
	t.workload.Ready--
	table, snapshot := run.master, m.snap.coordinator.Snapshot()
	point, degraded := m.snapshotOutcome()
	m.snap.outcome.Store(&job.HeldSnapshot{Snapshot: plugins.Snapshot{Point: point}, Degraded: degraded})
	e.TaskRequest.Run = table.o.Run
	m.goroutines.Go(func() {
		a, err := table.o.Inbox.Next(ctx, e.TaskRequest)
		if err != nil || a.Task == nil {
			m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Wait})
			return
		}
		plan := *table.plan // it is read-only by now
		plan.Splits = nil
		a.Table = &umbilical.Table{Run: table.o.Run, Table: *table.o.Spec.Table, Plan: &plan}
		a.Snapshot, a.Limits = snapshot, m.share(e.Sharers)
		m.o.Inbox.AnswerNext(e.ID, a)
	})
}

// relay passes a call of an attempt to its table.
func (m *Master) relay(ctx context.Context, e sched.Relay) {
	if e.Sender().Run == m.streamRun() && e.SealedUnit == nil {
		m.answerStream(e)
		return
	}
	var inbox *umbilical.Inbox
	if run := m.tables.byRun[e.Sender().Run]; run != nil {
		inbox = run.master.o.Inbox
		m.trackTableCall(run, e.Request)
	} else {
		inbox = umbilical.NewInbox()
		inbox.Close()
	}
	m.goroutines.Go(func() {
		if e.SealedUnit != nil {
			verdict, err := inbox.Sealed(ctx, *e.SealedUnit)
			if err != nil {
				verdict = umbilical.Fenced
			}
			m.o.Inbox.AnswerSealed(e.ID, verdict)
			return
		}
		var answer umbilical.Instruction
		var err error
		if e.Progress != nil {
			answer, err = inbox.Report(ctx, *e.Progress)
		} else {
			answer, err = inbox.Done(ctx, *e.AttemptEnd)
		}
		switch {
		case err != nil:
			answer.Directive = umbilical.Stop
		case e.Drains && answer.Directive == umbilical.GoOn:
			answer.Directive = umbilical.Drain
		}
		answer.Limits = m.share(e.Sharers)
		m.o.Inbox.AnswerInstruction(e.ID, answer)
	})
}

// trackTableCall notes what a call of a table means for the whole run.
func (m *Master) trackTableCall(run *tableRun, r umbilical.Request) {
	switch {
	case r.SealedUnit != nil:
		m.snap.coordinator.Accepted()
	case r.Progress != nil:
		p := *r.Progress
		p.Split += run.index << 32 // the tracker tells attempts apart by their splits
		m.tracker.Report(p)
	case r.AttemptEnd != nil:
		e := *r.AttemptEnd
		e.Split += run.index << 32
		m.tracker.End(e)
	}
}
