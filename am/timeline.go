package am

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// The timeline is saved more rarely as the run gets older. The end of a run waits for it no longer than timelineTimeout.
const (
	firstTimelinePause   = 2 * time.Second
	longestTimelinePause = 30 * time.Second
	timelineTimeout      = 2 * time.Second
)

// timelineWriter records the timeline of a run, and saves it. It does nothing unless Options.SaveHistory is set.
type timelineWriter struct {
	o        *Options
	recorder atomic.Pointer[timeline.Recorder] // nil until the generation is claimed
	earlier  atomic.Pointer[timeline.History]
	open     map[int]bool // the splits whose spans may be open; only the loop uses it
}

// current returns the timeline, including earlier generations.
func (w *timelineWriter) current() *timeline.History {
	if r := w.recorder.Load(); r != nil {
		return r.After(w.earlier.Load(), time.Now())
	}
	return new(timeline.History)
}

// begin starts to record, and reports whether the run has a timeline.
func (w *timelineWriter) begin(generation int64, began time.Time) bool {
	if w.o.SaveHistory == nil {
		return false
	}
	w.open = map[int]bool{}
	w.recorder.Store(timeline.NewRecorder(generation, began))
	return true
}

// keepSaving reads the timeline of earlier generations, and then saves the whole one until ctx ends.
func (w *timelineWriter) keepSaving(ctx context.Context, folder checkpoint.Folder, generation int64, began time.Time) {
	if generation > 1 {
		reading, cancel := context.WithTimeout(context.WithoutCancel(ctx), timelineTimeout) // a short run needs it too
		if earlier, err := folder.History(reading); err == nil {                            // else the timeline begins again
			w.earlier.Store(earlier)
		}
		cancel()
	}
	for retry.Sleep(ctx, min(max(time.Since(began)/20, firstTimelinePause), longestTimelinePause)) == nil {
		w.save(ctx)
	}
}

// save stores the timeline. A failure is not worth a warning. A save that has begun ends before its master does,
// so that it leaves no temporary file.
func (w *timelineWriter) save(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timelineTimeout)
	defer cancel()
	text, err := json.Marshal(w.current())
	if err == nil {
		err = w.o.SaveHistory(ctx, text)
	}
	if err != nil {
		w.o.Log.Debug("timeline not stored", "err", err)
	}
}

// end saves the last timeline in the background, and returns the function that waits for that.
func (w *timelineWriter) end(ctx context.Context, result *job.Result) (wait func()) {
	var saving sync.WaitGroup
	if r := w.recorder.Load(); r != nil {
		if result.State == job.StateFailed {
			w.noteFault(timeline.Fault{Kind: timeline.OfRun, Subject: timeline.Subject{Split: -1}, Cause: result.Cause}, result.Reason)
		}
		r.Finish(time.Now(), string(result.State))
		saving.Go(func() { w.save(ctx) })
	}
	return saving.Wait
}

func (w *timelineWriter) noteFault(f timeline.Fault, reason plugins.Reason) {
	if r := w.recorder.Load(); r != nil {
		f.Cause = phrase.WithoutValues(w.o.Mask(f.Cause), reason)
		r.Fail(time.Now(), f)
	}
}

// noteContainer adds a fault if an event for the machine of the run says that a container has failed.
func (w *timelineWriter) noteContainer(ev sched.Event, machine *sched.Machine) {
	fault := timeline.Fault{Kind: timeline.OfContainer, Subject: timeline.Subject{Split: -1}}
	switch e := ev.(type) {
	case sched.StartFailed:
		fault.Cause = e.Container + ": " + e.Cause
	case sched.ContainerEnded:
		if e.Exit != 0 && machine.IsRunning() && !machine.AllRead() { // else this master has stopped it
			fault.Cause = e.Container + ": " + e.Cause
		}
	}
	if fault.Cause != "" {
		w.noteFault(fault, "")
	}
}

// noteAttempt adds the fault of a failed attempt. table is empty in a job with one table.
func (w *timelineWriter) noteAttempt(table string, e sched.JournalFailure) {
	w.noteFault(timeline.Fault{Kind: timeline.OfAttempt, Subject: timeline.Subject{Table: table, Split: e.Split}, Attempt: e.Attempt, Cause: e.Cause}, "")
}

// noteSplit begins or ends the span of a split, if an event or an effect of its machine asks for that.
func (w *timelineWriter) noteSplit(eventOrEffect any) {
	r := w.recorder.Load()
	if r == nil {
		return
	}
	begin := func(split, attempt int) {
		w.open[split] = true
		r.Begin(time.Now(), timeline.Subject{Split: split}, attempt)
	}
	switch e := eventOrEffect.(type) {
	case sched.Assign:
		begin(e.Split, e.Attempt)
	case sched.Adopt:
		for _, id := range e.Attempts {
			begin(id.Split, id.Number)
		}
	case sched.AttemptEnded:
		r.Over(time.Now(), timeline.Subject{Split: e.Split}, e.Attempt)
	case sched.JournalFailure:
		r.End(time.Now(), timeline.Subject{Split: e.Split}, timeline.Failed)
	}
}

// endSpans adds the outcomes of the splits that do not run any more.
func (w *timelineWriter) endSpans(machine *sched.Machine) {
	for id := range w.open {
		outcome := timeline.Stopped
		switch split, _ := machine.SplitStatus(id); split.State {
		case "running":
			continue
		case "done":
			outcome = timeline.Done
		}
		w.recorder.Load().End(time.Now(), timeline.Subject{Split: id}, outcome)
		delete(w.open, id)
	}
}

func (w *timelineWriter) noteRate(snap *tracker.Snapshot) {
	if r := w.recorder.Load(); r != nil {
		r.Observe(time.Now(), snap.RowsPerSecond, snap.LimitedBy)
	}
}

// noteTable adds the beginning of a table, or its end if it has a result. Any goroutine may call it.
func (w *timelineWriter) noteTable(name string, result *job.Result) {
	switch r, s := w.recorder.Load(), (timeline.Subject{Table: name, Split: -1}); {
	case r == nil:
	case result == nil:
		r.Begin(time.Now(), s, 0)
	case result.State == job.StateSucceeded:
		r.End(time.Now(), s, timeline.Done)
	case result.State == job.StateFailed:
		r.End(time.Now(), s, timeline.Failed)
		w.noteFault(timeline.Fault{Kind: timeline.OfTable, Subject: s, Cause: result.Cause}, result.Reason)
	default:
		r.End(time.Now(), s, timeline.Stopped)
	}
}
