package tablerun

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// An ALTER waits for all readers of its table, and the application waits behind it. So while attempts read, the master asks
// the source whether the table has a queue. If it has, the attempts seal their units and end, as before a division. The
// next ones wait behind the ALTER, and get the moment of the table again if it still exists.

const (
	// probeEvery is the pause between two questions. A table that is read in less time gets none.
	probeEvery = time.Second
	// probeAfterError is the pause after a question that has failed. The source may allow no further connection.
	probeAfterError = 15 * time.Second
	probeDeadline   = 10 * time.Second
	// queueLife is how long the attempts have to learn of a queue.
	queueLife = 5 * time.Second
	// maxRestarts is how often a split without positions gives way. It starts again each time, and must end some day.
	maxRestarts = 3
)

// queueWatch is the state of this file. The loop owns it, except for the fields that say otherwise.
type queueWatch struct {
	began     map[int]time.Time // the newest attempt of each split that this master has assigned, until it ends
	hasUnits  map[int]bool      // of the same attempts
	restarts  map[int]int
	hasProbed bool // a goroutine takes the questions
	// hasGivenWay says that an attempt has ended for a queue.
	hasGivenWay bool

	questions chan plugins.Split
	first     time.Time
	// queued is the last time at which the source had a queue. The goroutine sets it.
	queued atomic.Pointer[time.Time]
}

// giveWay follows each step of the machine. It drains the attempts that are in the way.
func (r *Run) giveWay(now time.Time, ev sched.Event, effects []sched.Effect) {
	w := &r.queue
	if r.Spec.Setting.Consistency == plugins.ConsistencySnapshot || r.plan.Logged != nil {
		return
	}
	if w.began == nil {
		w.began, w.hasUnits, w.restarts, w.first = map[int]time.Time{}, map[int]bool{}, map[int]int{}, now
	}
	for i, effect := range effects {
		switch e := effect.(type) {
		case sched.Assign:
			w.began[e.Split] = now
			delete(w.hasUnits, e.Split)
		case sched.JournalUnit:
			w.hasUnits[e.Manifest.Split] = true
		case sched.Instruct:
			if e.Directive == umbilical.GoOn && r.isInTheWay(now, ev) {
				e.Directive = umbilical.Drain
				effects[i] = e
			}
		}
	}
}

// isInTheWay looks at a call of a current attempt. One that has no rows yet may itself be waiting for the lock.
func (r *Run) isInTheWay(now time.Time, ev sched.Event) bool {
	w := &r.queue
	switch e := ev.(type) {
	case sched.AttemptEnded:
		if e.KeepsView {
			r.probe(now, e.Split)
			w.hasGivenWay = w.hasGivenWay || r.mustGiveWay(now, e.Split)
		}
		delete(w.began, e.Split)
		delete(w.hasUnits, e.Split)
	case sched.Reported:
		if e.Counters.RowsRead == 0 && !w.hasUnits[e.Split] {
			return false
		}
		if r.probe(now, e.Split); !r.mustGiveWay(now, e.Split) {
			return false
		}
		if e.Reached == "" && e.From == "" {
			if w.restarts[e.Split] == maxRestarts || plugins.DeliveryOf(r.committer).Visible == plugins.VisibleAtWrite { // it would double rows
				return false
			}
			w.restarts[e.Split]++
		}
		r.Log.Info("the split gives way to a statement that waits for its table", "split", e.Split)
		w.began[e.Split], w.hasGivenWay = now, true
		return true
	}
	return false
}

// mustGiveWay reports whether the attempt of a split had begun when the source had a queue.
func (r *Run) mustGiveWay(now time.Time, split int) bool {
	queued := r.queue.queued.Load()
	return queued != nil && now.Sub(*queued) < queueLife && r.queue.began[split].Before(*queued)
}

// IgnoresNewColumns reports whether the next task goes on although an ALTER has added columns. A sync is planned again instead.
func (r *Run) IgnoresNewColumns() bool { return r.queue.hasGivenWay && !r.Spec.OnlySyncs() }

// probe asks about the table of a split, unless the last question is too recent. It does not block.
func (r *Run) probe(now time.Time, split int) {
	w := &r.queue
	if now.Sub(w.first) < probeEvery/2 {
		return
	}
	if !w.hasProbed {
		w.hasProbed, w.questions = true, make(chan plugins.Split, 1)
		r.startStep(func() { r.answerProbes(r.working) }, cannotContinue)
	}
	if len(w.questions) == 0 { // only the loop sends
		w.questions <- r.splitOf(split)
	}
}

// answerProbes has one connection to the source, until the run ends.
func (r *Run) answerProbes(ctx context.Context) {
	reader, err := r.newReader()
	if err != nil {
		return
	}
	defer reader.Close() // it has only read
	database := abilities.OfReader(reader).SQL
	if database == nil {
		return
	}
	source := database.Shared()
	defer source.Plugin().Disconnect() // no other reader may get the session
	for pause := time.Duration(0); retry.Sleep(ctx, pause) == nil; {
		select {
		case <-ctx.Done():
			return
		case split := <-r.queue.questions:
			limited, cancel := context.WithTimeout(ctx, probeDeadline)
			hasQueue, err := source.HasQueueAt(limited, split)
			cancel()
			switch pause = probeEvery; {
			case errors.Is(err, errors.ErrUnsupported):
				return
			case err != nil:
				r.Log.Debug("the source does not tell whether a statement waits for the table", "err", err)
				source.Plugin().Disconnect()
				pause = probeAfterError
			case hasQueue:
				r.queue.queued.Store(new(time.Now()))
			}
		}
	}
}
