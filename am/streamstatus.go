package am

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/internal/feed/logsync"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Following is what the rounds of a repeated run know of their stream. One round uses it at a time.
type Following struct {
	// RetryPause is how long the round lasts if a table fails.
	RetryPause time.Duration

	rounds *logsync.Rounds
	began  time.Time
	// asOf says for each table until when it has all changes.
	asOf map[string]time.Time
	// hasFailed has the tables whose last run has failed.
	hasFailed map[string]bool
}

// NewFollowing returns that of a job with this interval.
func NewFollowing(every time.Duration) *Following {
	return &Following{rounds: logsync.NewRounds(every), began: time.Now(), asOf: map[string]time.Time{}, hasFailed: map[string]bool{}}
}

// HasCounters reports whether AdvanceCounters has work. It may be called during a round.
func (f *Following) HasCounters() bool { return f.rounds.HasCounters() }

// AdvanceCounters sets the sequences and auto-increments of the target after the last round. It warns if it cannot.
func (f *Following) AdvanceCounters(ctx context.Context) { f.rounds.AdvanceCounters(ctx) }

// noteCurrent follows an attempt of the stream.
func (m *Master) noteCurrent(a *streamAttempt) {
	if m.o.Following == nil || a.state.AsOf.IsZero() {
		return
	}
	for _, t := range a.task.Tables {
		m.o.Following.asOf[t.Table.Name] = a.state.AsOf
	}
}

// noteEnded follows the run of a table, and the window of an idle one.
func (m *Master) noteEnded(table string, state job.State) {
	f := m.o.Following
	if f == nil {
		return
	}
	f.hasFailed[table] = state == job.StateFailed
	if state == job.StateSucceeded && m.start.After(f.asOf[table]) {
		f.asOf[table] = m.start
	}
}

// observeStream adds the state of each table of a repeated sync by log, and the rows of the stream.
func (m *Master) observeStream(snap *tracker.Snapshot) {
	s, f := &m.tables.stream, m.o.Following
	if f == nil || !m.tables.followsLog {
		return
	}
	now, live, isStreamed := time.Now(), job.StreamState{}, map[string]bool{}
	if s.attempt != nil {
		live = s.attempt.state
		for _, t := range s.attempt.task.Tables {
			isStreamed[t.Table.Name] = true
		}
	}
	status := &tracker.Stream{Log: changelog.Report{Retention: live.Retention}}
	for _, result := range m.tables.summary.tables {
		name := result.Table
		t := tracker.StreamTable{Name: name, State: tracker.TableSyncing, AsOf: f.asOf[name]}
		counts := s.sum[name]
		counts.Add(live.Tables[name])
		t.Changes = counts.Changes
		status.Changes = *status.Changes.Plus(&counts.Changes)
		status.Log.Changes += counts.Logged
		switch {
		case isStreamed[name]:
			t.State = tracker.TableStreaming
		case f.hasFailed[name]:
			t.State = tracker.TableBehind
		}
		if isStreamed[name] && live.AsOf.After(t.AsOf) {
			t.AsOf = live.AsOf
		}
		t.DelayMillis = now.Sub(slices.MaxFunc([]time.Time{t.AsOf, f.began}, time.Time.Compare)).Milliseconds()
		if isStreamed[name] && now.Sub(live.AsOf) < currentFor+s.attempt.task.Every {
			t.DelayMillis = live.DelayMillis
		}
		status.Log.DelayMillis = max(status.Log.DelayMillis, t.DelayMillis)
		status.Tables = append(status.Tables, t)
	}
	if len(isStreamed) == len(status.Tables) {
		status.AsOf = live.AsOf
	}
	snap.Stream = status
}

// currentFor is how long a stream counts as current after its last proof. The next one needs a probe and a report.
const currentFor = 3 * time.Second

// counters returns what the stream has moved in this generation.
func (s *streamSlot) counters() (sum plugins.Counters) {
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

// addStreamed adds what the stream has done to the result of the run.
func (m *Master) addStreamed(r *job.Result) {
	s := &m.tables.stream
	if len(s.sum) == 0 {
		return
	}
	isVerified := m.o.Spec.Setting.Verify != job.VerifyOff // a stream writes each row that it reads, or commits none
	hash := m.tables.summary.hash
	r.Tables = slices.Clone(r.Tables)
	for i := range r.Tables {
		t := &r.Tables[i]
		counts, ok := s.sum[t.Table]
		if !ok {
			continue
		}
		wasIdle := t.IsIdle
		t.Counters.Add(counts.Counters)
		t.Changes, t.IsIdle = t.Changes.Plus(&counts.Changes), false
		r.Counters.Add(counts.Counters)
		r.Changes = r.Changes.Plus(&counts.Changes)
		if r.Log != nil {
			r.Log.Changes += counts.Logged
		}
		hash += counts.Hash
		if wasIdle && isVerified {
			t.Verify = "conserved"
		}
		if wasIdle {
			r.Outputs = append(r.Outputs, t.Target)
			m.reportStreamed(m.tables.list.Tables[i], *t, counts.Plan)
		}
	}
	if isVerified && r.State == job.StateSucceeded {
		r.Verify, r.Hash = "conserved", fmt.Sprintf("%016x", hash)
	}
	slices.Sort(r.Outputs)
	r.Guarantee = weaker(guarantees, r.Guarantee, string(plugins.ExactlyOnce))
	if r.Log != nil && !m.tables.wentOn && !s.oldest.IsZero() { // a dropped partition has no time
		r.Log.DelayMillis = max(r.Log.DelayMillis, time.Since(s.oldest).Milliseconds())
	}
	if r.ExitCode == job.ExitUsage { // it promises that nothing was changed
		r.ExitCode = job.ExitFailed
	}
}

// reportStreamed tells the observer of a table that only the stream has changed.
func (m *Master) reportStreamed(table job.Table, result job.TableResult, plan *job.Plan) {
	if m.o.Observer == nil {
		return
	}
	if spec, err := m.o.Spec.ForTable(table); err == nil && plan != nil {
		m.o.Observer.Planned(spec, plan)
	}
	m.o.Observer.TableEnded(result)
}
