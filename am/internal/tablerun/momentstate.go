package tablerun

import (
	"cmp"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// moments keeps the splits of a table at one moment, and notices when that is lost. It does no I/O, and its zero value
// does nothing. It takes no row back, so the kind of target does not matter:
//
//	any slot joins --a slot is refused--> narrow: only the slots that have the moment get splits
//	narrow --no such slot, no accepted unit--> narrow: one slot begins a view of its own, and reads all splits
//	narrow --no such slot, accepted units----> each split has its own view
//
// The accepted units alone say whether the moment is lost, because each names the one that it has seen.
type moments struct {
	log *slog.Logger
	// insists says that the run gives up slots to keep the moment. isWatched says that the summary reports its loss.
	insists, isWatched bool
	// hasManySources says that the job merges several tables or queries. Each has a moment of its own.
	hasManySources bool

	// shared is the moment of all sources, and isOfRun says that the other tables have it too. Otherwise stamps has one
	// for each source that has any.
	shared  sqlread.Moment
	isOfRun bool
	stamps  map[string]sqlread.Moment

	// seen has the moment of the first accepted unit of each source.
	seen   map[string]sqlread.Moment
	isLost bool
	// isWritten says that the source has shown a write to the table during the run. repair, if not nil, is called when such
	// a table loses its moment. If it returns true, the summary does not report the loss.
	isWritten bool
	repair    func() bool

	isNarrow bool
	// kept has the slots that are between two splits, and have kept their view.
	kept []keptView
	// want is what the machine wants, and told is what the master has heard instead.
	want, told sched.WantSlots
}

// keptView is a slot that will ask for its next split.
type keptView struct {
	container string
	since     time.Time
}

// viewPatience is how long a table waits for such a slot.
const viewPatience = 15 * time.Second

// of returns the moment of a split's next attempt.
func (m *moments) of(split plugins.Split) sqlread.Moment {
	moment := m.shared
	if moment == "" && len(m.stamps) > 0 {
		moment = m.stamps[sqlread.SourceOf(split)]
	}
	if m.isNarrow && m.want.Open > 1 || m.isNarrow && len(m.seen) > 0 {
		return cmp.Or(moment, sqlread.OwnView)
	}
	return moment
}

// ofRun returns the snapshot of the run if no split was refused it; otherwise "".
func (m *moments) ofRun() sqlread.Moment {
	if m.isOfRun {
		return m.shared
	}
	return ""
}

// allowsParts reports whether other slots may take over parts of a running split.
func (m *moments) allowsParts(split plugins.Split) bool {
	return !m.insists || !m.isWatched || m.isLost && !m.hasManySources || !m.isNarrow && m.of(split) != ""
}

// see takes the Snapshot of an accepted unit.
func (m *moments) see(snapshot string) {
	s := sqlread.ParseSighting(snapshot)
	if s.Moment == "" || !m.isWatched {
		return
	}
	if m.seen == nil {
		m.seen = map[string]sqlread.Moment{}
	}
	m.seen[s.Source] = cmp.Or(m.seen[s.Source], s.Moment)
	if !m.isLost && (m.seen[s.Source] != s.Moment || s.Moment == sqlread.SeveralMoments) {
		m.isLost = true
		if !m.isWritten || m.repair == nil || !m.repair() {
			weaker.Report(m.log, weaker.Moments)
		}
	}
}

// narrow notes that no further slot can get the moment of a source.
func (m *moments) narrow(source string) {
	if m.isOfRun {
		m.isOfRun = false
		weaker.Report(m.log, weaker.TablesApart)
	}
	if m.isNarrow = m.insists && !m.hasManySources && !m.isLost; !m.isNarrow {
		m.shared = ""
		delete(m.stamps, source)
	}
}

// attemptEnded returns the event for the machine, for which a refused moment is no failure. givesWay says that the slot
// must not keep its view.
func (m *moments) attemptEnded(now time.Time, e sched.AttemptEnded, sourceOf func(split int) string, givesWay bool) sched.AttemptEnded {
	if e.KeepsView && !givesWay {
		m.kept = append(m.kept, keptView{e.Container, now})
	}
	if m.isWatched && sqlread.IsRefusal(e.Class, e.Reason) {
		m.isWritten = m.isWritten || e.Reason == plugins.ReasonChanged
		m.log.Info("a slot cannot join the moment of the table", "split", e.Split, "err", e.Cause)
		m.narrow(sourceOf(e.Split))
		e.Outcome = umbilical.OutcomeStopped
	}
	return e
}

// takeBack notes that a slot of a container has asked for its next split.
func (m *moments) takeBack(container string) {
	if i := slices.IndexFunc(m.kept, func(v keptView) bool { return v.container == container }); i >= 0 {
		m.kept = slices.Delete(m.kept, i, i+1)
	}
}

// limit follows each step of the machine. It changes the effects so that a narrow table asks for no further slot.
func (m *moments) limit(effects []sched.Effect, attempts int) []sched.Effect {
	mustTell := false
	effects = slices.DeleteFunc(effects, func(e sched.Effect) bool {
		switch e := e.(type) {
		case sched.JournalUnit:
			m.see(e.Manifest.Snapshot)
		case sched.WantSlots:
			m.want, mustTell = e, true
			return true
		}
		return false
	})
	holders := attempts + len(m.kept)
	if m.isNarrow && (m.isLost || holders == 0 && m.want.Ready > 0) {
		m.shared, m.stamps, m.isNarrow = "", nil, len(m.seen) == 0
	}
	want := m.want
	if m.isNarrow {
		want = sched.WantSlots{Ready: min(want.Ready, max(1-holders, 0)), Open: min(want.Open, max(holders, 1))}
	}
	if mustTell || want != m.told {
		m.told = want
		return slices.Insert(effects, 0, sched.Effect(want))
	}
	return effects
}
