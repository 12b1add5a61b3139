package am

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// observe shows the tracker each active table as one split, the tables that have ended as another, and so those that wait.
func (l *manyTables) observe(status sched.Status) tracker.Snapshot {
	m := l.m
	if m.tables.list == nil {
		return observe(m.tracker, status)
	}
	s := &m.tables.summary
	counts := &tracker.Tables{Total: len(s.tables), Succeeded: s.succeeded, Failed: s.failed}
	status.Accepted, status.Splits = s.sum.Counters, []sched.SplitStatus{{State: "done", Weight: s.ended}}
	status.Accepted.Add(m.feed.Counters())
	waiting, splits, done := s.total-s.ended, s.sum.Splits, s.sum.Splits
	attempts := s.sum.Attempts
	for _, t := range m.tables.active {
		one, weight := tracker.Snapshot{State: string(job.StateAccepted), Percent: -1}, s.weights[t.index]
		if machine := t.run.Machine(); machine != nil {
			one = observe(t.tracker, machine.Overview(0))
		}
		counts.Active = append(counts.Active, tracker.Table{Name: s.tables[t.index].Table, State: one.State, Percent: one.Percent, Counters: one.Counters})
		status.Live.Add(one.Counters)
		attempts += one.SplitAttempts
		moved := plugins.Counters{RowsRead: int64(max(one.Percent, 0) / 100 * float64(weight))}
		status.Splits = append(status.Splits, sched.SplitStatus{State: "waiting", Weight: weight, Counters: moved})
		for range one.SplitsRunning {
			status.Splits = append(status.Splits, sched.SplitStatus{State: "running"})
		}
		waiting, splits, done = waiting-weight, splits+one.Splits, done+one.SplitsDone
	}
	if waiting > 0 {
		status.Splits = append(status.Splits, sched.SplitStatus{State: "waiting", Weight: waiting})
	}
	snap := observe(m.tracker, status)
	snap.Tables, snap.Splits, snap.SplitsDone, snap.Detail = counts, splits, done, nil
	snap.SplitAttempts, snap.Stream = attempts, m.feed.Status(s.tables)
	return snap
}

// result adds up the results of the tables and the work of the stream.
func (l *manyTables) result(final sched.Finish, log *changelog.Report) *job.Result {
	m, t := l.m, &l.m.tables
	r, sum := m.parent.NewResult(m.self(), m.start, final), &t.summary.sum
	r.Divided, r.Changes, r.RecentTables = sum.Divided, sum.Changes, sum.RecentTables
	r.CurrentAsOf, r.Log = sum.CurrentAsOf, log
	r.Tables, r.Counters, r.Splits, r.Attempts, r.AdjustedValues = t.summary.tables, sum.Counters, sum.Splits, sum.Attempts, sum.AdjustedValues
	r.Guarantee, r.Dirty, r.DirtyReasons, r.DirtySample, r.DirtyExamples = sum.Guarantee, sum.Dirty, sum.DirtyReasons, sum.DirtySample, sum.DirtyExamples
	r.Ledger = sum.Ledger
	r.Weaker.AddAll(sum.Weaker)
	r.Outputs = append(r.Outputs, sum.Outputs...)
	r.LoadsPartOfTable = l.m.o.Spec.LoadsPartOfTable()
	r.StaleTargets, r.ObjectChanges = l.vanished.staleTargets(), l.objects.Load().Changes()
	if t.list != nil {
		r.NewTables, r.VanishedTables = t.list.New, t.list.Vanished
	}
	if r.State == job.StateSucceeded && sum.Verify != "off" && sum.Verify != "" {
		r.Verify, r.VerifyNote, r.Hash = sum.Verify, sum.VerifyNote, fmt.Sprintf("%016x", t.summary.hash)
	}
	mayHaveWritten := r.RowsRead > 0 || t.summary.succeeded > 0
	if r.Reason == plugins.ReasonMassDelete { // a comparison has read all rows before it can tell, and a log has read none
		mayHaveWritten = slices.ContainsFunc(r.Tables, mayHaveChanged)
	}
	if r.ExitCode == job.ExitUsage && (mayHaveWritten || r.ObjectChanges.HasAny()) { // ExitUsage promises that nothing was changed
		r.ExitCode = job.ExitFailed
	}
	m.feed.AddStreamed(r, t.summary.hash)
	for i := range r.Tables {
		l.addStreamed(r, i)
	}
	slices.Sort(r.Outputs)
	return r
}

// mayHaveChanged is false for a table that was refused before its first change, and for a sync that has found its table equal.
func mayHaveChanged(t job.TableResult) bool {
	if t.State != job.StateSucceeded {
		return t.RowsRead > 0 && t.ExitCode != job.ExitUsage
	}
	c := t.Changes
	return c == nil && !t.IsIdle || c != nil && c.Inserted+c.Updated+c.Deleted > 0 || t.SchemaChanges != nil && len(t.SchemaChanges.Steps) > 0
}

// addStreamed adds what the stream has done to the result of one table. The observer has not heard yet of a table that
// only the stream has changed.
func (l *manyTables) addStreamed(r *job.Result, index int) {
	m, t := l.m, &r.Tables[index]
	counts, ok := m.feed.Streamed(t.Table)
	if !ok {
		return
	}
	wasIdle := t.IsIdle
	t.Counters.Add(counts.Counters)
	t.Changes, t.IsIdle = t.Changes.Plus(&counts.Changes), false
	if !wasIdle {
		return
	}
	if m.o.Spec.Setting.Verify != job.VerifyOff {
		t.Verify = "conserved"
	}
	t.SchemaChanges = counts.WithBetterTypes(t.SchemaChanges)
	r.Outputs = append(r.Outputs, t.Target)
	if m.o.Observer == nil {
		return
	}
	if spec, err := m.o.Spec.ForTable(m.tables.list.Tables[index]); err == nil && counts.Plan != nil {
		m.o.Observer.Planned(spec, counts.Plan)
	}
	m.o.Observer.TableEnded(*t)
}
