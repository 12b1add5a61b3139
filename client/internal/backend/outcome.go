package backend

import (
	"slices"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Outcome is what all lists and pages say about a run, beside its state.
type Outcome struct {
	// RowsChanged counts the rows that the run has inserted, updated or deleted. A repeated run counts all rounds since its
	// last start. IsCounted is false if that number is unknown.
	RowsChanged int64 `json:"rows_changed,omitempty"`
	IsCounted   bool  `json:"-"`
	// IsOldDay says that the run has succeeded without loading a table, because a later day was loaded before.
	IsOldDay bool `json:"old_day,omitempty"`
	// IsStopped says that somebody has ended a repeated run, which is the only good end of such a run.
	IsStopped bool `json:"stopped,omitempty"`
}

// Changed returns RowsChanged, or -1 if that is unknown.
func (o Outcome) Changed() int64 {
	if !o.IsCounted {
		return -1
	}
	return o.RowsChanged
}

// ChangedRows leaves out the rows that a sync has found unchanged. It returns -1 if the written rows may be only staged.
func ChangedRows(t job.TableResult) int64 {
	switch c := t.Changes; {
	case t.State != job.StateSucceeded:
		return -1
	case c != nil:
		return c.Inserted + c.Updated + c.Deleted
	}
	return t.RowsWritten
}

// HasLeftOldDay reports whether a table has got no rows, because a later day was loaded before.
func HasLeftOldDay(t job.TableResult) bool {
	readsNothing := t.Range != nil && t.Range.Kind == job.NewRows && t.Range.KeepsPosition
	return t.State == job.StateSucceeded && (t.IsOldDay || readsNothing)
}

// TablesOf returns the tables of a result. The only table of a plain job has no name.
func TablesOf(r *job.Result) []job.TableResult {
	if len(r.Tables) > 0 {
		return r.Tables
	}
	return []job.TableResult{job.TableResultOf(new(job.Table), r)}
}

// OutcomeOf describes a run that has ended.
func OutcomeOf(r *job.Result) (o Outcome) {
	if r.Rounds != nil {
		o = outcomeOfRounds(r.Rounds)
		o.IsStopped = r.State == job.StateKilled && r.Facts.Obstacle != job.NeedsPerson
		return o
	}
	tables := TablesOf(r)
	o.IsOldDay = r.State == job.StateSucceeded && slices.ContainsFunc(tables, HasLeftOldDay)
	for _, t := range tables {
		if rows := ChangedRows(t); rows >= 0 && r.Uncounted == "" {
			o.RowsChanged, o.IsCounted = o.RowsChanged+rows, true
		}
	}
	return o
}

// OutcomeSoFar describes an active run. Only a repeated one knows which of its rows have reached the target.
func OutcomeSoFar(s tracker.Snapshot) Outcome { return outcomeOfRounds(s.Rounds) }

func outcomeOfRounds(r *job.Rounds) Outcome {
	if r == nil || r.Total == nil {
		return Outcome{}
	}
	return Outcome{RowsChanged: r.Total.Rows(), IsCounted: true}
}
