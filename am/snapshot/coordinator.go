package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Coordinator. A duration of zero gets the default named here.
type Options struct {
	// Slots is the number of slots that have work. The snapshot is taken when so many have
	// asked for it.
	Slots int
	// Loss says whether the run fails or continues when the snapshot is lost.
	Loss job.SnapshotLoss
	// Gather limits the wait for more slots after the first one has asked; default 60 s.
	// LockTimeout limits how long the source is locked; default 5 s.
	// Poll is when a request without an answer is told to ask again; default 10 s.
	Gather, LockTimeout, Poll time.Duration
	// Earlier is the snapshot of an earlier generation. If that generation accepted units
	// without a snapshot, Earlier.Degraded has the reason. Nil if nothing was read yet.
	Earlier *job.HeldSnapshot
	// Anew says that no unit was accepted yet. Another snapshot can then be taken when the
	// earlier one is lost.
	Anew bool
}

// phase is a state of the diagram in the package comment.
type phase uint8

const (
	off phase = iota
	waiting
	acquiring
	attaching
	releasing
	journalling // the snapshot is written to the journal; no slot reads yet
	opened
)

// call is a slot's request for work that has no answer yet.
type call struct {
	id    uint64
	want  umbilical.TaskRequest
	since time.Time
}

// refusalsInARow is how many slots in a row may fail to join a Late snapshot that no slot
// has. Then it counts as lost.
const refusalsInARow = 5

// triesToAttach is how often the snapshot is taken again when no slot could join it.
const triesToAttach = 2

// retryPause is when a slot that could not join a Late snapshot tries again.
const retryPause = time.Second

// Coordinator decides which slots get work. Only the loop of the ApplicationMaster uses it.
// The zero Coordinator gives work to every slot.
type Coordinator struct {
	o        Options
	phase    phase
	snapshot plugins.Snapshot
	parked   map[job.SlotID]call
	told     map[job.SlotID]bool // were told to attach and have not answered
	attached map[job.SlotID]bool
	adopted  map[string]bool // containers of an earlier generation that have a Late snapshot
	tries    int             // how often no slot could attach
	first    time.Time       // when the first slot asked
	until    time.Time       // the end of attaching
	refused  int             // in a row
	refusal  string          // the newest
	asked    int             // containers the scheduler wants
	degraded string
	done     bool // all splits are read
	out      []Action
}

// Begin starts to coordinate: no slot gets work before the snapshot exists. With
// Options.Earlier, the slots that still have the earlier snapshot get work; call Adopt next.
func (g *Coordinator) Begin(o Options) {
	set := func(v *time.Duration, d time.Duration) {
		if *v <= 0 {
			*v = d
		}
	}
	set(&o.Gather, time.Minute)
	set(&o.LockTimeout, 5*time.Second)
	set(&o.Poll, 10*time.Second)
	g.o, g.phase = o, waiting
	g.parked, g.told, g.attached, g.adopted = map[job.SlotID]call{}, map[job.SlotID]bool{}, map[job.SlotID]bool{}, map[string]bool{}
	if o.Earlier != nil {
		g.snapshot, g.phase = o.Earlier.Snapshot, opened
		for _, s := range o.Earlier.Slots { // Adopt removes those that have ended
			g.attached[s] = true
		}
	}
}

// Adopt takes the containers of the earlier generation that still run. Their slots may
// still have the snapshot. It is called once, after Begin with Options.Earlier.
func (g *Coordinator) Adopt(now time.Time, containers []string) []Action {
	return g.step(now, func() {
		late := g.snapshot.Late
		g.snapshot.Late = false // the ApplicationMaster that held it has ended
		maps.DeleteFunc(g.attached, func(s job.SlotID, _ bool) bool { return !slices.Contains(containers, s.Container) })
		for _, c := range containers {
			if late {
				g.adopted[c] = true
			}
		}
	})
}

// Done says that all splits are read. From now on the snapshot is not needed.
func (g *Coordinator) Done() { g.done = true }

// NotDone takes Done back, because a table is planned again.
func (g *Coordinator) NotDone() { g.done = false }

// Held returns the journal record of a Late snapshot, or of its loss; nil before it is taken.
func (g *Coordinator) Held() *job.HeldSnapshot {
	if g.phase != opened && g.degraded == "" {
		return nil
	}
	return &job.HeldSnapshot{Snapshot: g.snapshot, Degraded: g.degraded}
}

// Outcome returns whether all rows were read in the snapshot, the name that the database
// gives to its moment, if any, and the reason if a part was read without it.
func (g *Coordinator) Outcome() (snapshot bool, point, degraded string) {
	return g.phase == opened, g.snapshot.Point, g.degraded
}

// Snapshot returns the snapshot for tasks that are given out now; nil if there is none.
func (g *Coordinator) Snapshot() *plugins.Snapshot {
	if g.phase != opened {
		return nil
	}
	s := g.snapshot
	return &s
}

// Ask takes the number of containers that the scheduler wants and returns how many to
// request. A new container is useless when it can no longer join the snapshot.
func (g *Coordinator) Ask(containers int) int {
	g.asked = containers
	if (g.phase == opened || g.phase == journalling) && !g.snapshot.Late || g.phase == releasing {
		return 0
	}
	return containers
}

// Request handles a slot's request for work.
func (g *Coordinator) Request(now time.Time, id uint64, w umbilical.TaskRequest) []Action {
	return g.step(now, func() { g.decide(call{id: id, want: w, since: now}) })
}

// Ended handles the end of a container.
func (g *Coordinator) Ended(now time.Time, container string) []Action {
	return g.step(now, func() {
		delete(g.adopted, container)
		for _, list := range []map[job.SlotID]bool{g.told, g.attached} {
			for s := range list {
				if s.Container == container {
					delete(list, s)
				}
			}
		}
		for s := range g.parked {
			if s.Container == container {
				delete(g.parked, s)
			}
		}
	})
}

// Tick handles the timeouts. It is called regularly.
func (g *Coordinator) Tick(now time.Time) []Action { return g.step(now, func() {}) }

// Acquired handles the result of Acquire.
func (g *Coordinator) Acquired(now time.Time, s plugins.Snapshot, err error) []Action {
	return g.step(now, func() {
		switch {
		case g.phase != acquiring:
		case err != nil:
			g.fail(fmt.Errorf("take the snapshot: %w", err))
		case s.Late:
			g.snapshot, g.phase = s, journalling
			g.emit(Taken{job.HeldSnapshot{Snapshot: s}})
		default:
			g.snapshot, g.phase, g.until = s, attaching, now.Add(g.o.LockTimeout)
			g.unpark()
		}
	})
}

// Released handles the result of Release.
func (g *Coordinator) Released(now time.Time, err error) []Action {
	return g.step(now, func() {
		switch {
		case g.phase != releasing:
		case err != nil:
			g.fail(fmt.Errorf("take the snapshot: %w", err))
		case len(g.attached) == 0 && g.tries < triesToAttach:
			g.tries++
			g.phase, g.first, g.told = waiting, time.Time{}, map[job.SlotID]bool{}
			g.unpark()
		case len(g.attached) == 0:
			g.fail(&plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonSnapshotLost, Op: "take the snapshot",
				Err: fmt.Errorf("no slot could join it within %s: %s", g.o.LockTimeout, orNone(g.refusal))})
		default:
			g.phase = journalling
			g.emit(Taken{job.HeldSnapshot{Snapshot: g.snapshot, Slots: g.holders()}})
		}
	})
}

// Journalled says that Taken is in the journal. Slots may read from now on, because a later
// generation will know the snapshot.
func (g *Coordinator) Journalled(now time.Time) []Action {
	return g.step(now, func() {
		if g.phase != journalling {
			return
		}
		g.phase = opened
		if !g.snapshot.Late {
			g.emit(Ask{Containers: g.Ask(g.asked)})
		}
		g.unpark()
	})
}

// Accepted must be called before a unit is journalled. From then on the snapshot cannot be
// replaced, because the run would mix rows of two snapshots.
func (g *Coordinator) Accepted() { g.o.Anew = false }

// holders lists the slots that have the snapshot, in order.
func (g *Coordinator) holders() []job.SlotID {
	return slices.SortedFunc(maps.Keys(g.attached), func(a, b job.SlotID) int {
		return cmp.Or(strings.Compare(a.Container, b.Container), a.Number-b.Number)
	})
}

func orNone(text string) string {
	if text == "" {
		return "no answer"
	}
	return text
}

func (g *Coordinator) emit(a Action) { g.out = append(g.out, a) }

// step runs do, then advancePhase, and returns the actions of both.
func (g *Coordinator) step(now time.Time, do func()) []Action {
	g.out = nil
	do()
	g.advancePhase(now)
	return g.out
}

// advancePhase does what the phase and the time require after any event.
func (g *Coordinator) advancePhase(now time.Time) {
	switch g.phase {
	case waiting:
		if n := len(g.parked); n > 0 && (n >= g.o.Slots || now.Sub(g.first) >= g.o.Gather) {
			g.phase = acquiring
			g.emit(Acquire{})
		}
	case attaching:
		if len(g.told) == 0 || !now.Before(g.until) {
			g.phase = releasing
			g.emit(Release{})
		}
	case opened:
		g.checkLost()
	}
	for s, c := range g.parked {
		wait := g.o.Poll
		if g.phase == opened {
			wait = retryPause
		}
		if now.Sub(c.since) >= wait {
			delete(g.parked, s)
			g.answerWaiting(s, c)
		}
	}
}

// answerWaiting answers a request that has waited long enough.
func (g *Coordinator) answerWaiting(s job.SlotID, c call) {
	if g.phase == opened && !g.attached[s] {
		g.emit(Answer{ID: c.id, Directive: umbilical.Attach, Snapshot: g.Snapshot()})
		return
	}
	g.emit(Answer{ID: c.id, Directive: umbilical.Wait})
}

// checkLost handles the loss of the snapshot: no slot has it any more.
func (g *Coordinator) checkLost() {
	if g.done || len(g.attached)+len(g.adopted) > 0 || g.snapshot.Late && g.refused < refusalsInARow {
		return
	}
	if g.o.Anew {
		g.o.Earlier, g.o.Anew, g.snapshot = nil, false, plugins.Snapshot{}
		g.phase, g.first, g.refused, g.refusal = waiting, time.Time{}, 0, ""
		g.emit(Ask{Containers: g.asked})
		g.unpark()
		return
	}
	cause := "no slot has it any more"
	switch {
	case g.o.Earlier == nil:
	case g.o.Earlier.Degraded != "":
		cause = g.o.Earlier.Degraded
	default:
		cause = "it ended with the master that took it, or with its containers"
	}
	if g.refusal != "" {
		cause += ": " + g.refusal
	}
	if g.o.Loss != job.LossDegrade {
		g.fail((&plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: "read in one snapshot", Err: errors.New(cause)}).
			WithAdvice(remedy.Hint("%s reads the remaining rows as they are now, %s starts again; onSnapshotLoss: degrade continues automatically",
				remedy.Consistency.To("split").Of(remedy.AnyRun), remedy.FromScratch)))
		return
	}
	g.phase, g.degraded = off, cause
	g.emit(Degraded{Cause: cause})
	g.emit(Ask{Containers: g.asked})
	g.unpark()
}

// fail ends the run, and tells the waiting slots to stop.
func (g *Coordinator) fail(err error) {
	g.phase = off
	g.emit(Fail{Err: err})
	for s, c := range g.parked {
		delete(g.parked, s)
		g.emit(Answer{ID: c.id, Directive: umbilical.Stop})
	}
}

// unpark decides again about every parked request.
func (g *Coordinator) unpark() {
	calls := g.parked
	g.parked = map[job.SlotID]call{}
	for _, c := range calls {
		g.decide(c)
	}
}

// decide answers or parks a request.
func (g *Coordinator) decide(c call) {
	s := job.SlotID{Container: c.want.Container, Number: c.want.Slot}
	has := c.want.Snapshot != "" && c.want.Snapshot == g.snapshot.Token
	switch g.phase {
	case off:
		g.emit(Admit{ID: c.id, TaskRequest: c.want})
	case waiting, acquiring:
		if len(g.parked) == 0 && g.first.IsZero() {
			g.first = c.since
		}
		g.parked[s] = c
	case attaching:
		g.decideWhileHeld(s, c, has)
	case journalling:
		g.parked[s] = c
	case releasing:
		g.parked[s] = c // a slot that attaches only now may have done so after the release
	case opened:
		g.decideWhenTaken(s, c, has)
	}
}

// decideWhileHeld handles a request while the source is locked.
func (g *Coordinator) decideWhileHeld(s job.SlotID, c call, has bool) {
	switch {
	case has:
		delete(g.told, s)
		g.attached[s] = true
		g.parked[s] = c
	case g.told[s]:
		delete(g.told, s)
		g.refusal = c.want.Refused
		g.emit(Answer{ID: c.id, Directive: umbilical.Stop})
	default:
		g.told[s] = true
		g.emit(Answer{ID: c.id, Directive: umbilical.Attach, Snapshot: &g.snapshot})
	}
}

// decideWhenTaken handles a request after the snapshot was taken.
func (g *Coordinator) decideWhenTaken(s job.SlotID, c call, has bool) {
	if has && (g.snapshot.Late || g.attached[s] || g.adopted[s.Container]) {
		g.attached[s], g.refused = true, 0
		g.emit(Admit{ID: c.id, TaskRequest: c.want})
		return
	}
	delete(g.attached, s)
	if c.want.Refused != "" {
		g.refused++
		g.refusal = c.want.Refused
	}
	switch {
	case !g.snapshot.Late:
		g.emit(Answer{ID: c.id, Directive: umbilical.Stop})
	case c.want.Refused == "":
		g.emit(Answer{ID: c.id, Directive: umbilical.Attach, Snapshot: g.Snapshot()})
	case g.refused < refusalsInARow:
		g.parked[s] = c
	default:
		g.emit(Answer{ID: c.id, Directive: umbilical.Stop})
	}
}
