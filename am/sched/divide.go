package sched

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Idle slots take over parts of the splits that would end much later than the others:
//
//	running --Estimate, Estimated--> stopping --drained--> Divide, Cut --> JournalDivision, DivisionJournalled --> done
//	                                    |                       |
//	                                    +-- any other end       +-- fewer than two parts: the split waits again
//
// A split is cut only after its attempt has drained. That attempt has taken the split from all earlier ones in
// the target, and all its units are accepted. So the target is not ahead of the journal, and nobody can write another
// unit of the split. If the ApplicationMaster dies before the division is journalled, the split simply continues.

// Estimate asks how many rows some running splits have left. The event Estimated must follow.
type Estimate struct{ Splits []Rest }

// Rest describes a running split after a position.
type Rest struct {
	Split, Attempt int
	At             plugins.Position
	// Read is the number of rows before the position. Rows is the answer of plugins.Divider.RowsAfter.
	Read, Rows int64
}

// Estimated has the splits of an Estimate with their Rows.
type Estimated struct{ Splits []Rest }

// Divide asks for the parts of a split after its accepted units. The event Cut must follow.
type Divide struct {
	Split int
	At    plugins.Position
	Parts int
}

// Cut has the parts of a split, without ids; none if it cannot be divided.
type Cut struct {
	Split int
	Parts []plugins.Split
}

// JournalDivision writes to the journal that a split ends after its units, and that Parts have its other rows. The
// event DivisionJournalled must follow.
type JournalDivision struct {
	Split, Units int
	Parts        []plugins.Split
}

// DivisionJournalled says that a JournalDivision is in the journal.
type DivisionJournalled struct{ Split int }

// SpareSlots says how many slots have no work. It is an effect of the machine of a run, and an event for the machines
// of its tables.
type SpareSlots struct{ Slots int }

func (Estimate) effect()          {}
func (Divide) effect()            {}
func (JournalDivision) effect()   {}
func (SpareSlots) effect()        {}
func (Estimated) event()          {}
func (Cut) event()                {}
func (DivisionJournalled) event() {}
func (SpareSlots) event()         {}

// Limits of divisions.
const (
	// paceWindow is the least time over which the rate of a long attempt is measured.
	paceWindow = 10 * time.Second
	// estimateLife is the time after which the source is asked again for the rest of a split.
	estimateLife = 30 * time.Second
	// runPerGain: a division must gain at least this fraction of the time for which the run has moved rows.
	runPerGain = 50
	// The source gets at most maxEstimates questions in a row, and cuts at most maxDivisions splits at a time.
	maxEstimates = 64
	maxDivisions = 16
	maxParts     = 128
)

// divisions is the state of this file.
type divisions struct {
	isAllowed    bool
	isEstimating bool
	began        time.Time   // the first report
	active       []*division // at most maxDivisions
	nextID       int         // of the next part; 0 before the first division
	spare        int         // the last SpareSlots
	// The bytes that all attempts have read between their reports, and the time that this took.
	bytes, seconds float64
}

// division is a split that is being divided.
type division struct {
	split     *split
	want      int
	rows      int64 // estimated for the whole split
	isDrained bool
	parts     []plugins.Split // being journalled
}

// pace is what the reports of an attempt say about its speed.
type pace struct {
	older, old, last sample // the rate is measured from older to last
	reached          plugins.Position
	isMoving         bool // the last report had a new position
	limitWait        time.Duration
	limited          time.Time // when limitWait last grew

	estimated time.Time
	total     int64 // rows of the whole split; 0 if it cannot be divided, -1 if unknown
}

// sample is how much of a split was read at some time.
type sample struct {
	at          time.Time
	rows, bytes int64
}

// observe notes the report of a unit that is not accepted yet.
func (m *Machine) observe(s *split, report umbilical.Progress) {
	p, d := &s.attempt.pace, &m.divisions
	now := sample{m.now, s.Counters.RowsRead + report.Counters.RowsRead, s.Counters.BytesRead + report.Counters.BytesRead}
	if d.began.IsZero() {
		d.began = m.now
	}
	if report.Unit != s.Next || now.rows == 0 { // an offered unit is in neither of the counters
		return
	}
	if p.last.at.IsZero() || now.rows < p.last.rows { // a unit is repeated
		p.older, p.old, p.last = now, now, now
	}
	if m.now.Sub(p.old.at) >= paceWindow {
		p.older, p.old = p.old, now
	}
	d.bytes, d.seconds = d.bytes+float64(now.bytes-p.last.bytes), d.seconds+m.now.Sub(p.last.at).Seconds()
	if report.LimitWait > p.limitWait {
		p.limited = m.now
	}
	p.isMoving = report.Reached != p.reached
	p.last, p.reached, p.limitWait = now, report.Reached, report.LimitWait
}

// idle returns the number of slots that could begin a part. Those without a container count only while the cluster
// grants what the run asks for.
func (m *Machine) idle() int {
	switch {
	case m.phase != running || m.splits.ready+m.tables.Ready > 0:
		return 0
	case m.config.Borrows:
		return m.divisions.spare
	case m.asked > 0:
		return min(len(m.waitingCalls), m.config.Slots-m.running())
	}
	return max(min(len(m.waitingCalls), m.config.Slots-m.running()), m.config.Slots-m.open())
}

// useIdleSlots lets the source estimate the running splits, or stops those that are worth a division.
func (m *Machine) useIdleSlots() {
	d, idle := &m.divisions, m.idle()
	if m.tables.IsUnfinished && idle+d.spare > 0 {
		d.spare = idle
		m.emit(SpareSlots{Slots: idle})
	}
	for _, active := range d.active {
		idle -= active.want - 1
	}
	if !d.isAllowed || d.isEstimating || idle <= 0 {
		return
	}
	var ask []Rest
	measured := m.movingWhere(m.isMeasured)
	for _, s := range measured {
		p := &s.attempt.pace
		age := m.now.Sub(p.estimated)
		if len(ask) < maxEstimates && (age >= estimateLife || p.total > 0 && p.last.rows >= p.total && age >= m.config.MinGain) {
			ask = append(ask, Rest{Split: s.ID, Attempt: s.attempt.number, At: p.reached, Read: p.last.rows})
		}
	}
	if d.isEstimating = len(ask) > 0; d.isEstimating {
		m.emit(Estimate{Splits: ask})
		return
	}
	m.stopLongest(measured, idle)
}

// isMeasured reports whether the rate of a running split is known, and whether more slots could raise it. They cannot
// if it stands still or waits for the speed limit.
func (m *Machine) isMeasured(s *split) bool {
	p := &s.attempt.pace
	return !s.Done && !s.isWhole && !s.isDividing && s.attempt.fatal == nil && p.reached != "" && p.isMoving &&
		p.last.rows > p.older.rows && p.last.at.Sub(p.older.at) >= m.config.MinGain/3 && m.now.Sub(p.limited) > paceWindow
}

func (m *Machine) estimated(ev Estimated) {
	m.divisions.isEstimating = false
	for _, rest := range ev.Splits {
		s := m.moving[rest.Split]
		if s == nil || s.attempt.number != rest.Attempt {
			continue
		}
		p := &s.attempt.pace
		if p.estimated, p.total = m.now, rest.Rows; rest.Rows > 0 {
			p.total += rest.Read
		}
	}
}

// rowsLeft estimates the rest of a running split. Without an answer of the source the plan decides. A split that has
// more rows than planned is taken to have as many more again.
func (s *split) rowsLeft() int64 {
	p := &s.attempt.pace
	if p.total >= 0 {
		return max(p.total-p.last.rows, 0)
	}
	planned := max(s.Weight, 0)
	return max(planned-p.last.rows, p.last.rows-planned)
}

// secondsLeft is the time that the attempt needs for the rest of its split.
func (s *split) secondsLeft() float64 {
	p := &s.attempt.pace
	return float64(s.rowsLeft()) / float64(p.last.rows-p.older.rows) * p.last.at.Sub(p.older.at).Seconds()
}

// stopLongest stops the splits that would end much later than if all slots shared the work.
func (m *Machine) stopLongest(splits []*split, idle int) {
	d := &m.divisions
	splits = slices.DeleteFunc(splits, func(s *split) bool { return s.rowsLeft() == 0 })
	slices.SortStableFunc(splits, func(a, b *split) int { return cmp.Compare(b.secondsLeft(), a.secondsLeft()) })
	var shared float64
	for _, s := range splits {
		shared += s.secondsLeft() / float64(len(splits)+idle)
	}
	minGain := max(m.config.MinGain, m.now.Sub(d.began)/runPerGain).Seconds()
	for _, s := range splits {
		left := s.secondsLeft()
		want := int(min(math.Ceil(left/shared), max(m.usualSeconds(s)/m.config.MinGain.Seconds(), 2), float64(min(idle+1, maxParts))))
		if want < 2 || len(d.active) == maxDivisions || left-max(shared, left/float64(want)) < minGain {
			return
		}
		s.isDividing, idle = true, idle-(want-1)
		d.active = append(d.active, &division{split: s, want: want, rows: s.attempt.pace.last.rows + s.rowsLeft()})
	}
}

// usualSeconds is the time that an average slot needs for the rest of a split. It limits the number of parts, so that
// those of a slow slot do not become tiny files.
func (m *Machine) usualSeconds(s *split) float64 {
	p, d, left := &s.attempt.pace, &m.divisions, s.secondsLeft()
	if d.bytes <= 0 {
		return left
	}
	rate := float64(p.last.bytes-p.older.bytes) / p.last.at.Sub(p.older.at).Seconds()
	return left * min(rate/(d.bytes/d.seconds), 1)
}

// divisionOf returns the division of a split, or nil.
func (m *Machine) divisionOf(id int) *division {
	for _, d := range m.divisions.active {
		if d.split.ID == id {
			return d
		}
	}
	return nil
}

// drained asks for the parts of a split whose attempt has drained, if it was stopped for that.
func (m *Machine) drained(s *split) {
	if d := m.divisionOf(s.ID); d != nil && m.phase == running && !s.Done && !s.journalling && s.From != "" {
		d.isDrained = true
		m.emit(Divide{Split: s.ID, At: s.From, Parts: d.want})
	}
}

// dropDivisions gives up the divisions whose attempts have ended in another way.
func (m *Machine) dropDivisions() {
	for i := len(m.divisions.active) - 1; i >= 0; i-- {
		if d := m.divisions.active[i]; d.split.attempt == nil && !d.isDrained {
			m.endDivision(d)
		}
	}
}

func (m *Machine) endDivision(d *division) {
	m.divisions.active = slices.DeleteFunc(m.divisions.active, func(other *division) bool { return other == d })
	d.split.isDividing = false
	m.file(d.split)
}

func (m *Machine) cut(ev Cut) {
	d := m.divisionOf(ev.Split)
	if d == nil || !d.isDrained || d.parts != nil {
		return
	}
	s := d.split
	if s.isWhole = len(ev.Parts) < 2; s.isWhole || m.phase != running || !m.inWindow() {
		m.endDivision(d)
		return
	}
	d.parts = slices.Clone(ev.Parts)
	first := max(m.divisions.nextID, len(m.splits.entries))
	for i := range d.parts {
		part := &d.parts[i]
		if part.ID = first + i; part.Rows < 0 && s.Weight >= 0 {
			part.Rows = max(d.rows-s.Counters.RowsRead, 0) / int64(len(d.parts))
		}
	}
	m.divisions.nextID = first + len(d.parts)
	m.journalling++
	m.emit(JournalDivision{Split: s.ID, Units: s.Next, Parts: d.parts})
}

func (m *Machine) divisionJournalled(ev DivisionJournalled) {
	d := m.divisionOf(ev.Split)
	if d == nil || d.parts == nil || m.phase == finished {
		return
	}
	m.journalling--
	for _, part := range d.parts {
		m.addSplit(SplitStart{ID: part.ID, Weight: part.Rows})
	}
	s := d.split
	if s.Done = true; s.Weight >= 0 {
		s.Weight = s.Counters.RowsRead
	}
	m.endDivision(d)
}
