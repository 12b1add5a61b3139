package audit

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Table is all that a run knows about the audit of one table.
type Table struct {
	Schedule Schedule `json:"schedule"`
	State    State    `json:"state,omitzero"`
	// NoStream says why no stream can audit the table; "" if one can. EachRun says that each run compares it anyway.
	NoStream string `json:"no_stream,omitempty"`
	EachRun  bool   `json:"each_run,omitempty"`
	// DirtyRows counts the known dirty rows, which no proof covers. Only a follower sets it.
	DirtyRows int `json:"dirty_rows,omitempty"`
}

// HasRanges reports whether a stream audits the table.
func (t Table) HasRanges() bool {
	return t.Schedule.IsOn() && t.NoStream == "" && t.State.NoRanges == "" && !t.EachRun
}

// The values of Status.Method.
const (
	ByRanges     = "ranges"
	ByComparison = "comparison"
	Off          = "off"
)

// Status is what the summary, the status, the page and the metrics say about the audit of one table.
type Status struct {
	// Table is the name in the source.
	Table string `json:"table"`
	// Method is ranges, comparison or off. Because says why it is not ranges.
	Method  string `json:"method"`
	Because string `json:"because,omitempty"`
	// OnlyReports says that the audit changes no row, because an earlier weft has created the mirror.
	OnlyReports bool `json:"only_reports,omitempty"`
	// PeriodSeconds is the time in which the audit wants to compare all rows once.
	PeriodSeconds float64 `json:"period_seconds,omitempty"`
	// Proved is the time as of which all rows are known to be equal. Percent is the progress of the next proof.
	Proved  time.Time `json:"proved,omitzero"`
	Percent float64   `json:"percent,omitempty"`
	// IsOverdue says that the audit has not kept its period.
	IsOverdue bool `json:"overdue,omitempty"`
	// Differing counts the rows that are known to differ, and are not repaired.
	Differing int64 `json:"differing_rows,omitempty"`
	// DirtyRows counts the rows that a follower has left out, and that the proof does not cover.
	DirtyRows int `json:"dirty_rows,omitempty"`
	// Drifted and Repaired count the rows since the mirror was created. LastDrift is when the newest difference was found.
	Drifted   int64     `json:"drifted_rows"`
	Repaired  int64     `json:"repaired_rows"`
	LastDrift time.Time `json:"last_drift,omitzero"`
	// Run has the counts of this run or round.
	Run Counts `json:"run"`
}

// Status describes the audit at a time.
func (t Table) Status(name string, run Counts, now time.Time) Status {
	s, state := t.Schedule, t.State
	status := Status{Table: name, Method: ByComparison, Because: cmp.Or(t.NoStream, state.NoRanges), PeriodSeconds: s.Period.Seconds(),
		DirtyRows: t.DirtyRows, Proved: state.Proved, Differing: state.Differing, Drifted: state.Drifted, Repaired: state.Repaired, LastDrift: state.LastDrift, Run: run}
	switch {
	case t.EachRun:
	case !s.IsOn():
		status.Method, status.Because = Off, s.WhyOff
	case t.HasRanges():
		status.Method, status.OnlyReports = ByRanges, !s.Repairs(state)
		status.IsOverdue = s.IsLate(state, now) && !s.Began(state, now).IsZero() // the period begins with the first success
		status.Percent = min(math.Floor(100*float64(state.Pass.Done)/float64(max(state.Size, 1))), 99)
		if status.OnlyReports {
			status.Differing = max(state.Differing, state.Pass.Found)
		}
	case !s.Repairs(state):
		status.Method, status.PeriodSeconds = Off, 0
		status.Because += ", so only a comparison can check it. A mirror of an earlier weft needs --compare-every for that"
	default:
		status.IsOverdue = !state.Proved.IsZero() && now.After(s.Turn(state, now).Add(s.Period/4))
	}
	return status
}

// Summary sums up the audit of all tables of a job.
type Summary struct {
	Counts
	// Proved is the oldest proof of the tables, and Unproved counts those that have none.
	Proved   time.Time
	Unproved int
	// Tables counts all, Off those without an audit, and Overdue those whose audit has not kept its period.
	Tables, Off, Overdue int
	// Differing and RepairedEver sum the fields Differing and Repaired of each Status.
	Differing, RepairedEver int64
}

// Summarize adds some tables up.
func Summarize(tables []Status) Summary {
	sum := Summary{Tables: len(tables)}
	for _, t := range tables {
		sum.Counts = sum.Plus(t.Run)
		sum.Differing += t.Differing
		sum.RepairedEver += t.Repaired
		if t.Proved.IsZero() {
			sum.Unproved++
		} else if sum.Proved.IsZero() || t.Proved.Before(sum.Proved) {
			sum.Proved = t.Proved
		}
		if t.Method == Off {
			sum.Off++
		}
		if t.IsOverdue {
			sum.Overdue++
		}
	}
	return sum
}

// WorstFirst returns the tables with differences, then the overdue ones, then those with repairs, then the others.
func WorstFirst(tables []Status) []Status {
	rank := func(t Status) int {
		return slices.Index([]bool{t.Differing > 0, t.IsOverdue, t.Drifted > 0, true}, true)
	}
	return slices.SortedStableFunc(slices.Values(tables), func(a, b Status) int { return rank(a) - rank(b) })
}
