package am

import (
	"cmp"
	"context"
	"time"

	"github.com/weft-hadoop/weft/am/internal/feed"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// post lets the loop call f. It does not block.
func (m *Master) post(f func()) { m.posted.Put(f) }

// send lets the loop pass an event to the state machine of the run. It does not block.
func (m *Master) send(ev sched.Event) { m.post(func() { m.step(ev) }) }

// loop drives the state machines of the run and of its tables, until the first one returns Finish. The end of ctx causes that.
func (m *Master) loop(ctx context.Context) {
	ticker := time.NewTicker(m.o.Tick)
	defer ticker.Stop()
	done := ctx.Done()
	for m.final == nil {
		select {
		case r := <-m.o.Inbox.Requests():
			m.handleCall(r)
			m.advance()
		case <-m.posted.Ready():
			m.runPosted()
		case <-ticker.C:
			m.step(m.tick())
			m.tellTables(sched.Tick{})
			m.advance()
			m.publish()
			m.watchStandstill(m.working)
		case <-done:
			done = nil
			m.step(sched.CannotContinue{Failure: sched.Failure{Reason: job.ReasonKilled, Cause: "interrupted"}})
		}
	}
}

func (m *Master) runPosted() {
	for _, f := range m.posted.Take() {
		f()
		m.advance()
	}
}

// advance follows each event. It starts the tables that are due, and tells the machine of the run what has changed. An
// effect of a table never steps that machine directly, because that could step the table again before its other effects.
func (m *Master) advance() {
	for m.final == nil {
		m.advanceTables()
		if w := m.workload(); w != m.tables.told {
			m.tables.told = w
			m.step(w)
		} else if len(m.pending) > 0 {
			ev := m.pending[0]
			m.pending = m.pending[1:]
			m.step(ev)
		} else {
			return
		}
	}
}

// step passes an event to the state machine of the run, and carries out the effects.
func (m *Master) step(ev sched.Event) {
	m.timeline.noteContainer(ev, m.machine)
	for _, effect := range m.machine.Step(time.Now(), ev) {
		m.execute(effect)
	}
	m.snap.follow(ev)
	switch ev := ev.(type) {
	case sched.ResourceManagerAnswered:
		m.answered = time.Now()
	case sched.Kill, sched.CannotContinue:
		m.stopTables(ev)
	}
}

// execute carries out one effect of the run's machine. It does not block.
func (m *Master) execute(e sched.Effect) {
	switch e := e.(type) {
	case sched.Adopt:
		m.snap.adopt()
		m.adopt(e)
	case sched.AskAgain:
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Wait})
	case sched.NoMoreWork:
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Stop})
	case sched.Instruct:
		m.o.Inbox.AnswerInstruction(e.ID, umbilical.Instruction{Directive: e.Directive, Limits: m.share(e.Sharers)})
	case sched.AnswerOffer:
		m.o.Inbox.AnswerSealed(e.ID, e.Verdict)
	case sched.Lend:
		m.lend(e)
	case sched.Relay:
		m.relay(e)
	case sched.SpareSlots:
		m.shareSpareSlots(e)
	case sched.LoansLost:
		m.feed.LoseSlot(e.Container, feed.AllSlots, e.Failure.Cause)
		m.tellTables(e)
	case sched.Commit:
		m.goroutines.Go(func() {
			step.Guard(m.o.Log, func() { m.send(m.layout.commit(m.working)) }, func(why sched.Failure) { m.send(sched.CommitFailed{Failure: why}) })
		})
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
			if err := m.o.Launcher.Start(m.working, grant); err != nil {
				m.send(sched.StartFailed{Container: e.Container, Cause: err.Error()})
			}
		})
	case sched.Stop:
		m.goroutines.Go(func() {
			if err := m.o.Launcher.Stop(m.working, e.Container); err != nil {
				m.o.Log.Warn("stop container", "container", e.Container, "err", err)
			}
		})
	}
}

// publish updates the value that Snapshot returns.
func (m *Master) publish() {
	snap := m.layout.observe(m.machine.Overview(0))
	if m.final != nil {
		snap.State = string(m.final.State)
	}
	m.warnOfByteLimit(&snap)
	snap.Beginning, snap.Waiting, snap.Warnings = m.begins, cmp.Or(m.waiting, m.heartbeat.lastShortage()), m.o.Warnings.List()
	m.timeline.noteRate(&snap)
	m.heartbeat.setProgress(max(snap.Percent, 0) / 100)
	m.mu.Lock()
	m.snapshot = snap
	m.mu.Unlock()
}

// observe returns the progress of an unfinished run or table.
func observe(t *tracker.Tracker, status sched.Status) tracker.Snapshot {
	state := job.StateRunning
	switch status.Phase {
	case "verifying":
		state = job.StateVerifying
	case "committing":
		state = job.StateCommitting
	}
	return t.Observe(time.Now(), string(state), status)
}
