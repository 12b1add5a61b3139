package feed

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
)

// Following is what the rounds of a repeated run know of their stream. One round uses it at a time.
type Following struct {
	rounds *logsync.Rounds
	began  time.Time
	// asOf says for each table until when it has all changes.
	asOf map[string]time.Time
	// hasFailed has the tables whose last run has failed.
	hasFailed   map[string]bool
	comparisons comparisons
	audits      map[string]audit.Table
}

// NewFollowing returns the state before the first round of a job with this interval.
func NewFollowing(every time.Duration) *Following {
	return &Following{rounds: logsync.NewRounds(every), began: time.Now(), asOf: map[string]time.Time{}, hasFailed: map[string]bool{},
		audits: map[string]audit.Table{}}
}

// HasCounters reports whether AdvanceCounters has work. It may be called during a round.
func (f *Following) HasCounters() bool { return f.rounds.HasCounters() }

// AdvanceCounters sets the sequences and auto-increments of the target after the last round. It warns if it cannot.
func (f *Following) AdvanceCounters(ctx context.Context) { f.rounds.AdvanceCounters(ctx) }

// noteStreamed notes how far an attempt of the stream has brought its tables. f may be nil.
func (f *Following) noteStreamed(a *streamAttempt) {
	if f == nil || a.state.AsOf.IsZero() {
		return
	}
	for _, t := range a.task.Tables {
		f.asOf[t.Table.Name] = a.state.AsOf
	}
}

// NoteEnded notes the outcome of a table in this round. An idle table has succeeded.
func (f *Feed) NoteEnded(table string, state job.State) {
	following := f.o.Following
	if following == nil {
		return
	}
	following.hasFailed[table] = state == job.StateFailed
	if state == job.StateSucceeded && f.o.Began.After(following.asOf[table]) {
		following.asOf[table] = f.o.Began
	}
}

// NoteRun follows the end of a table's own run.
func (f *Feed) NoteRun(table string, result *job.Result, way job.SyncWay) {
	state := result.State
	warn := slog.New(slog.DiscardHandler) // the summary of a single run has the reason
	if f.o.Following != nil {
		f.o.Following.rounds.Forget(table)
		warn = f.o.Log
	}
	if state == job.StateSucceeded {
		f.comparisons.noteRun(cmp.Or(table, f.o.Spec.Name), way, warn)
	}
	if state == job.StateSucceeded && way.ComparedCode != "" {
		f.audits.noteCompared(table, f.o.Began)
		mayBeDrift := way.ComparedCode == string(decide.ComparisonDue) || way.ComparedCode == string(decide.InvalidPosition)
		if c := result.Changes; c != nil && mayBeDrift {
			f.audits.repaired[table] = c.Inserted + c.Updated + c.Deleted
		}
	}
}

// Status returns the state and the replication lag of each table of a repeated sync by log. For other runs it returns nil.
func (f *Feed) Status(tables []job.TableResult) *tracker.Stream {
	s, following := &f.stream, f.o.Following
	if following == nil || !f.followsLog {
		return nil
	}
	now, live, isStreamed := time.Now(), job.StreamState{}, map[string]bool{}
	if s.attempt != nil {
		live = s.attempt.state
		for _, t := range s.attempt.task.Tables {
			isStreamed[t.Table.Name] = true
		}
	}
	status := &tracker.Stream{Log: changelog.Report{Retention: live.Retention}}
	for name := range live.Tables {
		f.comparisons.noteApplied(cmp.Or(name, f.o.Spec.Name))
	}
	status.Log.ComparedTables = f.comparisons.list()
	status.Log.Audit = f.listAudits(live.Audits)
	for _, result := range tables {
		name := result.Table
		t := tracker.StreamTable{Name: name, State: tracker.TableSyncing, AsOf: following.asOf[name]}
		counts := s.sum[name]
		counts.Add(live.Tables[name])
		t.Changes = counts.Changes
		status.Changes = *status.Changes.Plus(&counts.Changes)
		status.Log.Changes += counts.Logged
		switch {
		case isStreamed[name]:
			t.State = tracker.TableStreaming
		case following.hasFailed[name]:
			t.State = tracker.TableBehind
		}
		if isStreamed[name] && live.AsOf.After(t.AsOf) {
			t.AsOf = live.AsOf
		}
		t.DelayMillis = now.Sub(slices.MaxFunc([]time.Time{t.AsOf, following.began}, time.Time.Compare)).Milliseconds()
		if isStreamed[name] && now.Sub(live.AsOf) < currentFor+s.attempt.task.Every {
			t.DelayMillis = live.DelayMillis
		}
		status.Log.DelayMillis = max(status.Log.DelayMillis, t.DelayMillis)
		status.Tables = append(status.Tables, t)
	}
	if len(isStreamed) == len(status.Tables) {
		status.AsOf = live.AsOf
	}
	return status
}

// currentFor is how long a stream counts as current after its last proof. The next one needs a probe and a report.
const currentFor = 3 * time.Second

// Counters returns what the stream has moved in this generation.
func (f *Feed) Counters() (sum plugins.Counters) {
	s := &f.stream
	for _, counts := range s.sum {
		sum.Add(counts.Counters)
	}
	if s.attempt != nil {
		for _, counts := range s.attempt.state.Tables {
			sum.Add(counts.Counters)
		}
	}
	return sum
}

// Streamed returns what the stream has done to a table. ok is false if it has not changed the table. It follows End.
func (f *Feed) Streamed(table string) (_ job.StreamedCounts, ok bool) {
	counts, ok := f.stream.sum[table]
	return counts, ok
}

// AddStreamed adds the totals of the stream to the result of the run. hash is the sum of the hashes of the rows that the
// runs of the tables have written. It follows End.
func (f *Feed) AddStreamed(r *job.Result, hash uint64) {
	s := &f.stream
	if len(s.sum) == 0 {
		return
	}
	for _, counts := range s.sum {
		r.Counters.Add(counts.Counters)
		r.Changes = r.Changes.Plus(&counts.Changes)
		if r.Log != nil {
			r.Log.Changes += counts.Logged
		}
		hash += counts.Hash
	}
	if f.o.Spec.Setting.Verify != job.VerifyOff && r.State == job.StateSucceeded { // a stream writes each row that it reads, or commits none
		r.Verify, r.Hash = "conserved", fmt.Sprintf("%016x", hash)
	}
	r.Guarantee = cmp.Or(r.Guarantee, string(plugins.ExactlyOnce))
	if r.Log != nil && !f.wentOn && !s.oldest.IsZero() { // a dropped partition has no time
		r.Log.DelayMillis = max(r.Log.DelayMillis, time.Since(s.oldest).Milliseconds())
	}
	if r.ExitCode == job.ExitUsage { // it promises that nothing was changed
		r.ExitCode = job.ExitFailed
	}
}
