package am

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// The history is saved more rarely as the run gets older. The end of a run waits for it no longer than historyTimeout.
const (
	firstHistoryPause   = 2 * time.Second
	longestHistoryPause = 30 * time.Second
	historyTimeout      = 2 * time.Second
)

// historyState is the history of a run. The master of a table has none: it notes its faults in that of its lender.
type historyState struct {
	recorder atomic.Pointer[timeline.Recorder] // nil until the generation is claimed
	earlier  atomic.Pointer[timeline.History]
	open     map[int]bool // the splits whose spans may be open; only the loop uses it
}

// History returns the history of the run, with that of earlier generations.
func (m *Master) History() *timeline.History {
	if r := m.history.recorder.Load(); r != nil {
		return r.After(m.history.earlier.Load(), time.Now())
	}
	return new(timeline.History)
}

// beginHistory starts to record the history, and to save it until ctx ends.
func (m *Master) beginHistory(ctx context.Context) {
	if m.loan != nil || m.o.SaveHistory == nil {
		return
	}
	m.history.open = map[int]bool{}
	m.history.recorder.Store(timeline.NewRecorder(m.journal.Generation(), m.start))
	m.goroutines.Go(func() {
		m.readHistory(ctx)
		for retry.Sleep(ctx, min(max(time.Since(m.start)/20, firstHistoryPause), longestHistoryPause)) == nil {
			m.saveHistory(ctx)
		}
	})
}

func (m *Master) readHistory(ctx context.Context) {
	if m.journal.Generation() == 1 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), historyTimeout) // a short run needs it too
	defer cancel()
	if earlier, err := m.folder.History(ctx); err == nil { // else the history begins anew
		m.history.earlier.Store(earlier)
	}
}

// saveHistory stores the history. A failure is not worth a warning. A save that has begun ends before its master does,
// so that it leaves no temporary file.
func (m *Master) saveHistory(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), historyTimeout)
	defer cancel()
	text, err := json.Marshal(m.History())
	if err == nil {
		err = m.o.SaveHistory(ctx, text)
	}
	if err != nil {
		m.o.Log.Debug("history not stored", "err", err)
	}
}

// endHistory saves the last history in the background, and returns the function that waits for that.
func (m *Master) endHistory(ctx context.Context, result *job.Result) (wait func()) {
	var saving sync.WaitGroup
	if r := m.history.recorder.Load(); r != nil {
		if result.State == job.StateFailed {
			m.noteFault(timeline.Fault{Kind: timeline.OfRun, Subject: timeline.Subject{Split: -1}, Cause: result.Cause}, result.Reason)
		}
		r.Finish(time.Now(), string(result.State))
		saving.Go(func() { m.saveHistory(ctx) })
	}
	return saving.Wait
}

// noteFault adds a fault to the history of the run.
func (m *Master) noteFault(f timeline.Fault, reason plugins.Reason) {
	if m.loan != nil {
		f.Table = m.o.Spec.Table.Name
		m.loan.lender.noteFault(f, reason)
	} else if r := m.history.recorder.Load(); r != nil {
		f.Cause = phrase.WithoutValues(m.o.Mask(f.Cause), reason)
		r.Fail(time.Now(), f)
	}
}

// noteStep adds an event of the state machine, or one of its effects, to the history.
func (m *Master) noteStep(step any) {
	r := m.history.recorder.Load()
	switch e := step.(type) {
	case sched.Assign:
		if r != nil {
			m.beginSpan(r, e.Split, e.Attempt)
		}
	case sched.Adopt:
		if r != nil {
			for _, id := range e.Attempts {
				m.beginSpan(r, id.Split, id.Number)
			}
		}
	case sched.AttemptEnded:
		if r != nil {
			r.Over(time.Now(), timeline.Subject{Split: e.Split}, e.Attempt)
		}
	case sched.JournalFailure:
		if r != nil {
			r.End(time.Now(), timeline.Subject{Split: e.Split}, timeline.Failed)
		}
		m.noteFault(timeline.Fault{Kind: timeline.OfAttempt, Subject: timeline.Subject{Split: e.Split}, Attempt: e.Attempt, Cause: e.Cause}, "")
	case sched.StartFailed:
		m.noteFault(timeline.Fault{Kind: timeline.OfContainer, Subject: timeline.Subject{Split: -1}, Cause: e.Container + ": " + e.Cause}, "")
	case sched.ContainerEnded:
		if e.Exit != 0 && m.machine.IsRunning() && !m.machine.AllRead() { // else this master has stopped it
			m.noteFault(timeline.Fault{Kind: timeline.OfContainer, Subject: timeline.Subject{Split: -1}, Cause: e.Container + ": " + e.Cause}, "")
		}
	}
}

func (m *Master) beginSpan(r *timeline.Recorder, split, attempt int) {
	m.history.open[split] = true
	r.Begin(time.Now(), timeline.Subject{Split: split}, attempt)
}

// noteProgress adds the rate to the history, and the outcomes of the attempts that have ended.
func (m *Master) noteProgress(snap *tracker.Snapshot) {
	r, now := m.history.recorder.Load(), time.Now()
	if r == nil {
		return
	}
	r.Observe(now, snap.RowsPerSecond, snap.LimitedBy)
	for id := range m.history.open {
		outcome := timeline.Stopped
		switch split, _ := m.machine.SplitStatus(id); split.State {
		case "running":
			continue
		case "done":
			outcome = timeline.Done
		}
		r.End(now, timeline.Subject{Split: id}, outcome)
		delete(m.history.open, id)
	}
}

// noteTable adds the beginning of a table to the history, or its end if it has a result.
func (m *Master) noteTable(name string, result *job.Result) {
	switch r, s := m.history.recorder.Load(), (timeline.Subject{Table: name, Split: -1}); {
	case r == nil:
	case result == nil:
		r.Begin(time.Now(), s, 0)
	case result.State == job.StateSucceeded:
		r.End(time.Now(), s, timeline.Done)
	case result.State == job.StateFailed:
		r.End(time.Now(), s, timeline.Failed)
		m.noteFault(timeline.Fault{Kind: timeline.OfTable, Subject: s, Cause: result.Cause}, result.Reason)
	default:
		r.End(time.Now(), s, timeline.Stopped)
	}
}
