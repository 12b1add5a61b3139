package audit

import (
	"crypto/sha256"
	"encoding/binary"
	"time"
)

const (
	// DefaultPeriod holds for a job without compareEvery.
	DefaultPeriod = 7 * 24 * time.Hour
	// Never is the value of compareEvery that turns the audit off.
	Never = "never"
	// MaxRest limits the pause after some work. So a run that had to finish a pass does not hold up the later ones.
	MaxRest = time.Minute
	// FirstRangeRows is the size of a range until the width of the rows is known.
	FirstRangeRows = 1000
)

// Schedule says when one table is checked. The zero value checks nothing.
type Schedule struct {
	// Period is 0 if the audit is off. WhyOff then says why.
	Period time.Duration `json:"period_ns,omitempty"`
	WhyOff string        `json:"why_off,omitempty"`
	// Setting is compareEvery in the spelling of the job; "" for the default.
	Setting string `json:"setting,omitempty"`
	// Phase lies between 0 and 1. It differs from table to table, so that they are not all due together.
	Phase float64 `json:"phase,omitempty"`
}

// NewSchedule takes the valid settings of a sync by log. name tells the table from others.
func NewSchedule(name, compareEvery string, failsOnGap bool) Schedule {
	sum := sha256.Sum256([]byte(name))
	s := Schedule{Period: DefaultPeriod, Setting: compareEvery, Phase: float64(binary.BigEndian.Uint32(sum[:])) / (1 << 32)}
	switch {
	case compareEvery == Never:
		return Schedule{WhyOff: "the job has --compare-every never"}
	case compareEvery != "":
		s.Period, _ = time.ParseDuration(compareEvery) // the settings are valid
	case failsOnGap:
		return Schedule{WhyOff: "the job has --on-gap fail without --compare-every"}
	}
	return s
}

// OfTopic is the schedule of a topic of changes.
var OfTopic = Schedule{WhyOff: "a topic has no source to compare with"}

// IsOn reports whether the table has an audit.
func (s Schedule) IsOn() bool { return s.Period > 0 }

// PeriodText returns the period for a message.
func (s Schedule) PeriodText() string {
	if s.Setting == "" {
		return "7 days"
	}
	return s.Setting
}

// Repairs reports whether the audit may change rows.
func (s Schedule) Repairs(state State) bool { return s.IsOn() && (state.Repairs || s.Setting != "") }

// span is the time over which a pass is spread. The rest of the period is left for delays.
func (s Schedule) span() time.Duration { return s.Period - s.Period/10 }

// IsUnscheduled reports whether the first pass of an older mirror has no start yet. Its period begins when that is stored,
// because an upgrade must not make all tables due at once.
func (s Schedule) IsUnscheduled(state State) bool {
	return s.IsOn() && !s.Repairs(state) && state.Pass.Began.IsZero()
}

// Began returns the start of the period of the open pass.
func (s Schedule) Began(state State, now time.Time) time.Time {
	began := state.Pass.Began
	switch latest := state.Proved.Add(s.span()); {
	case s.IsUnscheduled(state):
		return now
	case began.IsZero():
		began = state.Proved
	case s.Setting != "" && began.After(latest): // the job has got a shorter period, or only reports no longer
		began = latest
	}
	if began.After(now.Add(s.Period + maxSkew)) { // a wrong clock has stored it
		return now.Add(-s.Period)
	}
	return began
}

// maxSkew is how far the clocks of two machines may differ without any effect.
const maxSkew = 10 * time.Minute

// NextRange returns when the next range of the open pass is due.
func (s Schedule) NextRange(state State, now time.Time) time.Time {
	if s.IsUnscheduled(state) {
		return now
	}
	size := float64(max(state.Size, 1))
	ahead := (1 + 7*s.Phase) / 8 * min(FirstRangeRows, size)
	share := min((float64(state.Pass.Done)+ahead)/size, 1)
	return s.Began(state, now).Add(max(time.Duration(share*float64(s.span())), time.Nanosecond))
}

// IsDue reports whether the audit has work in a table that is read in ranges.
func (s Schedule) IsDue(state State, now time.Time) bool {
	return s.IsOn() && !s.NextRange(state, now).After(now)
}

// IsLate reports whether the open pass has taken longer than its period.
func (s Schedule) IsLate(state State, now time.Time) bool {
	return s.IsOn() && now.After(s.Began(state, now).Add(s.Period))
}

// MustFinish reports whether a run that ends must complete the pass, whatever its budget. A job that sets the period gets
// that promise.
func (s Schedule) MustFinish(state State, now time.Time) bool {
	return s.Setting != "" && s.IsLate(state, now)
}

// Complete returns the state after the open pass has read its last range. A pass that has taken very long makes the next
// one due at once, because its proof is too old.
func (s Schedule) Complete(state State, isProved bool, now time.Time) State {
	pass := state.Pass
	next := s.Began(state, now).Add(s.span())
	if next.Before(pass.Started) {
		next = pass.Started
	}
	state.Pass, state.Size, state.Differing = Pass{Began: next.UTC()}, pass.Done, 0
	if !s.Repairs(state) {
		state.Differing = pass.Found
	}
	if isProved && state.Differing == 0 {
		state.Proved, state.Unrepaired = pass.Started, 0
	}
	return state
}

// Turn returns when a table outside of the stream is due for an ordinary comparison; zero if it never is. A table that a
// stream has audited is due when that pass is late. Any other one has its own moment in each period.
func (s Schedule) Turn(state State, now time.Time) time.Time {
	switch {
	case !s.Repairs(state):
		return time.Time{}
	case state.NoRanges == "" && !state.Pass.Began.IsZero():
		return s.Began(state, now).Add(s.Period)
	case state.Proved.After(now.Add(maxSkew)): // a wrong clock has stored it
		return now
	}
	latest, phase := state.Proved.Add(s.Period), time.Duration(s.Phase*float64(s.Period))
	turn := latest.Add(-phase).Truncate(s.Period).Add(phase)
	if turn.Before(state.Proved.Add(s.Period / 8)) { // the table was compared just before its moment
		return latest
	}
	return turn
}
