// Package timeline is what a run remembers for its chart and its timeline. It has a bounded size, and no value of a
// row. Nothing else depends on it.
//
// Its times are seconds on the clock of the run. That clock stands still while the run has no master.
package timeline

import "time"

// History is the content of history.json.
type History struct {
	// Seconds is how long the run has been active.
	Seconds float64 `json:"seconds"`
	// Masters are the newest generations, the oldest first.
	Masters []Master `json:"masters"`
	// Samples follow each other in time. Old ones are merged.
	Samples []Sample `json:"samples"`
	// Spans are attempts of splits, or tables. OmittedSpans counts the short ones that were dropped.
	Spans        []Span `json:"spans"`
	OmittedSpans int    `json:"omitted_spans"`
	// Faults has the first and the newest faults. OmittedFaults counts those between.
	Faults        []Fault `json:"faults"`
	OmittedFaults int     `json:"omitted_faults"`
	// LimitedBy says for how many seconds each thing has limited the run.
	LimitedBy map[Limit]float64 `json:"limited_by"`
}

// Master is one generation. State is empty until it has ended the run.
type Master struct {
	Generation int64     `json:"generation"`
	Began      time.Time `json:"began"`
	From       float64   `json:"from"`
	State      string    `json:"state,omitempty"`
}

// Sample is the mean rate of a period.
type Sample struct {
	From          float64 `json:"from"`
	To            float64 `json:"to"`
	RowsPerSecond float64 `json:"rows_per_second"`
}

// Subject is a table, a split, or a split of a table. Split is -1 if there is none.
type Subject struct {
	Table string `json:"table,omitempty"`
	Split int    `json:"split"`
}

// Span is the time in which something was worked on. A table has no Attempt.
type Span struct {
	Subject
	Attempt int     `json:"attempt,omitempty"`
	From    float64 `json:"from"`
	To      float64 `json:"to"`
	Outcome Outcome `json:"outcome"`
}

// Outcome says how a Span has ended.
type Outcome string

// The outcomes. Stopped is an interruption that is no failure of the span itself.
const (
	Running Outcome = "running"
	Done    Outcome = "succeeded"
	Failed  Outcome = "failed"
	Stopped Outcome = "stopped"
)

// Fault is something that has gone wrong.
type Fault struct {
	Kind FaultKind `json:"kind"`
	At   float64   `json:"at"`
	Time time.Time `json:"time"`
	Subject
	Attempt int    `json:"attempt,omitempty"`
	Cause   string `json:"cause,omitempty"`
}

// FaultKind says what has failed.
type FaultKind string

// The kinds of faults.
const (
	OfAttempt   FaultKind = "attempt"
	OfTable     FaultKind = "table"
	OfContainer FaultKind = "container"
	OfMaster    FaultKind = "master"
	OfRun       FaultKind = "run"
)

// Limit is what keeps a run from being faster.
type Limit string

// The limits.
const (
	Source     Limit = "source"
	Target     Limit = "target"
	SpeedLimit Limit = "speed_limit"
	Containers Limit = "containers"
)

// MainLimit returns what has limited the run for the longest time, and its share of all time in percent.
func (h *History) MainLimit() (main Limit, percent float64) {
	for _, limit := range []Limit{Source, Target, SpeedLimit, Containers} {
		if h.LimitedBy[limit] > h.LimitedBy[main] {
			main = limit
		}
	}
	return main, min(100*h.LimitedBy[main]/max(h.Seconds, 0.001), 100)
}
