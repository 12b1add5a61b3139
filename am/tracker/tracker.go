// Package tracker calculates the progress of a run: how much is done, how fast it is, whether
// reader or writer is slower, and when it will end.
//
//	t := tracker.New(tracker.Snapshot{RunID: "r1", Job: "orders"}, time.Now())
//	t.Report(progress)
//	snapshot := t.Observe(time.Now(), "RUNNING", machine.Status())
//
// The ApplicationMaster passes each report and, every second, a sched.Status to the Tracker. The
// Tracker returns a Snapshot with stable JSON keys. The progress line, `--progress json` and
// /api/v1/status all show the same Snapshot.
//
// The percentage is the share of rows that were moved, by the estimate of each split. For files it
// is the share of their bytes. It reaches 100 only when all splits are done. Rates are those of the last ten seconds.
package tracker

import (
	"cmp"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// window is the period over which rates are measured.
const window = 10 * time.Second

// MaxListed is the largest number of splits that a Snapshot lists completely.
const MaxListed = 10_000

// keptEnds is the number of ended attempts whose repeated messages the Tracker recognizes.
const keptEnds = 10_000

// Snapshot is the state of a run at one moment.
type Snapshot struct {
	// RunID is the id of the run, and Job the name of its job.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// State is one of the states of a run, such as RUNNING.
	State string `json:"state"`
	// Phase is what an active run does: "planning", "recovering", "moving", "verifying", "committing" or "stopping".
	Phase string `json:"phase,omitempty"`
	// Percent is 0 to 100; -1 while it cannot be estimated.
	Percent float64 `json:"percent"`
	// Splits counts the parts of the source that are read in parallel. SplitsDone of them are done, and SplitsRunning are being read.
	Splits        int `json:"splits"`
	SplitsDone    int `json:"splits_done"`
	SplitsRunning int `json:"splits_running"`
	// Containers counts the containers that the run has now.
	Containers int `json:"containers"`
	// The counters include accepted units and units in progress.
	plugins.Counters
	// DirtyLimit is the largest tolerated number of dirty rows; -1 for none.
	DirtyLimit int64 `json:"dirty_limit"`
	// RowsPerSecond and BytesPerSecond are the present rates. The bytes are those of the source.
	RowsPerSecond  float64 `json:"rows_per_second"`
	BytesPerSecond float64 `json:"bytes_per_second"`
	// ReaderWait is the percentage of time that readers waited for writers, and WriterWait the
	// reverse. Bottleneck is the slower side: "reader", "writer" or empty.
	ReaderWait float64 `json:"reader_wait_percent"`
	WriterWait float64 `json:"writer_wait_percent"`
	Bottleneck string  `json:"bottleneck"`
	// LimitWait is the percentage of time that readers waited for the speed limit.
	LimitWait float64 `json:"limit_wait_percent,omitempty"`
	// LimitedBy says what keeps the run from being faster. It is empty if nothing stands out.
	LimitedBy timeline.Limit `json:"limited_by,omitempty"`
	// MissingContainers counts those that the run has asked for and not got yet.
	MissingContainers int `json:"containers_missing,omitempty"`
	// ReaderWaitSeconds and WriterWaitSeconds add up these waits of all slots, since the present attempt began.
	ReaderWaitSeconds float64 `json:"reader_wait_seconds,omitempty"`
	WriterWaitSeconds float64 `json:"writer_wait_seconds,omitempty"`
	// SplitAttempts counts the attempts of all splits.
	SplitAttempts int `json:"split_attempts,omitempty"`
	// ETASeconds is the estimated remaining time; -1 if unknown.
	ETASeconds int64 `json:"eta_seconds"`
	// Attempt is the generation: the number of ApplicationMasters, or local processes, that the run has had.
	Attempt int64 `json:"attempt"`
	// Beginning says where this attempt began, and why. It is empty until that is known.
	Beginning string `json:"beginning"`
	// Waiting says why the run has no containers. Until the ApplicationMaster starts, the client
	// fills in YARN's diagnostics.
	Waiting string `json:"waiting,omitempty"`
	// ElapsedSeconds is the time since this attempt began.
	ElapsedSeconds float64 `json:"elapsed_seconds"`
	// Warnings are those of this attempt so far. Progress lines omit them.
	Warnings []job.Warning `json:"warnings,omitempty"`
	// Lacks says what the target of a repeated run lacks of its source, and Checks names the checks of the source that it
	// has. Progress lines omit both.
	Lacks  []job.Lack `json:"lacks,omitempty"`
	Checks []string   `json:"checks,omitempty"`
	// Rounds is set for a repeated run. The figures above are then those of its newest round.
	Rounds *job.Rounds `json:"rounds,omitempty"`
	// Tables is the progress of a run with many tables.
	Tables *Tables `json:"tables,omitempty"`
	// Stream is set for a repeated sync by log. Progress lines omit its tables.
	Stream *Stream `json:"stream,omitempty"`
	// Detail lists the splits. Of very many, it has only those that have begun and are not done, and those that have failed. Progress
	// lines omit it.
	Detail []Split `json:"splits_detail,omitempty"`
}

// Tables counts the tables of a run, and lists those that are active.
type Tables struct {
	// Total counts all tables of the run. Succeeded and Failed count those that have ended.
	Total     int `json:"total"`
	Succeeded int `json:"succeeded"`
	Failed    int `json:"failed"`
	// Active has the tables that the run is working on.
	Active []Table `json:"active,omitempty"`
}

// Table is one active table.
type Table struct {
	// Name is the name in the source.
	Name string `json:"table"`
	// State and Percent are as in the status of a run.
	State   string  `json:"state"`
	Percent float64 `json:"percent"`
	plugins.Counters
}

// Split is one split of a Snapshot.
type Split struct {
	// ID is the number of the split.
	ID int `json:"id"`
	// State is waiting, running or done.
	State string `json:"state"`
	// Attempt counts the tries of the split, and Failures those that have failed. Cause says why the last one has failed. Container is
	// where it runs.
	Attempt   int    `json:"attempt"`
	Container string `json:"container,omitempty"`
	Failures  int    `json:"failures,omitempty"`
	Cause     string `json:"cause,omitempty"`
	plugins.Counters
}

// Tracker follows one run. It belongs to the master's goroutine.
type Tracker struct {
	begin   Snapshot // what never changes
	start   time.Time
	samples []sample
	waits   map[int]wait // by split, of its newest attempt
	ended   []int        // splits whose attempts have ended, the oldest first
	sum     wait         // of all attempts
}

// sample is the progress at one time.
type sample struct {
	at      time.Time
	c       plugins.Counters
	percent float64
	waits   wait
}

// wait adds up how long both sides waited. For one attempt, it also says how far the reader is.
type wait struct {
	attempt               int
	reader, writer, limit time.Duration
	hasEnded              bool
	read                  umbilical.Extent
}

// New returns a Tracker. fixed carries RunID, Job, Attempt and DirtyLimit.
func New(fixed Snapshot, now time.Time) *Tracker {
	return &Tracker{begin: fixed, start: now, waits: map[int]wait{}}
}

// Report records the waiting times of an attempt, and how far its reader is.
func (t *Tracker) Report(p umbilical.Progress) {
	old := t.waits[p.Split]
	read := cmp.Or(p.Read, old.read)
	if old.attempt != p.Attempt {
		old = wait{}
	}
	t.sum.reader += p.ReaderWait - old.reader
	t.sum.writer += p.WriterWait - old.writer
	t.sum.limit += p.LimitWait - old.limit
	t.waits[p.Split] = wait{attempt: p.Attempt, reader: p.ReaderWait, writer: p.WriterWait, limit: p.LimitWait, hasEnded: old.hasEnded, read: read}
}

// End records the last waiting times of an attempt.
func (t *Tracker) End(e umbilical.AttemptEnd) {
	if e.ReaderWait+e.WriterWait+e.LimitWait > 0 || e.Read.Total > 0 { // an attempt that has failed to open has none
		t.Report(umbilical.Progress{Sender: e.Sender, Read: e.Read, ReaderWait: e.ReaderWait, WriterWait: e.WriterWait, LimitWait: e.LimitWait})
	}
	if w, ok := t.waits[e.Split]; ok && w.attempt == e.Attempt {
		w.hasEnded = true
		t.waits[e.Split], t.ended = w, append(t.ended, e.Split)
	}
	if len(t.ended) > keptEnds {
		if t.waits[t.ended[0]].hasEnded {
			delete(t.waits, t.ended[0])
		}
		t.ended = t.ended[1:]
	}
}

// Observe returns the current snapshot. state is the name of the run's state. now must not
// decrease.
func (t *Tracker) Observe(now time.Time, state string, s sched.Status) Snapshot {
	snap := t.begin
	snap.State, snap.Containers = state, s.Containers
	snap.Counters = s.Accepted
	snap.Add(s.Live)
	snap.Splits = len(s.Splits) + s.Unlisted.Waiting.Splits + s.Unlisted.Done.Splits
	snap.SplitsDone, snap.SplitAttempts = s.Unlisted.Done.Splits, s.Unlisted.Attempts
	snap.Detail = slices.Grow(snap.Detail, len(s.Splits))
	snap.ElapsedSeconds = now.Sub(t.start).Seconds()
	for _, split := range s.Splits {
		switch split.State {
		case "done":
			snap.SplitsDone++
		case "running":
			snap.SplitsRunning++
		}
		snap.SplitAttempts += split.Attempt
		snap.Detail = append(snap.Detail, Split{ID: split.ID, State: split.State, Attempt: split.Attempt,
			Container: split.Container, Failures: split.Failures, Cause: split.Cause, Counters: split.Counters})
	}
	snap.Percent = percent(t.weighedBySize(s), s.Unlisted)
	snap.Phase, snap.MissingContainers = phaseOf(s.Phase), s.Missing
	if t.rates(&snap, now); snap.Phase == "recovering" { // the rows of adopted attempts were moved before
		t.samples = nil
	}
	snap.LimitedBy = limitOf(&snap)
	return snap
}

// phaseOf returns the name of a phase of the state machine for users.
func phaseOf(phase string) string {
	switch phase {
	case "attaching", "fencing":
		return "recovering"
	case "running":
		return "moving"
	case "draining":
		return "stopping"
	case "finished":
		return ""
	}
	return phase
}

// limitOf says what keeps a run from moving rows faster. At the speed limit, more containers would not help.
func limitOf(s *Snapshot) timeline.Limit {
	switch {
	case s.Phase != "moving":
	case s.SplitsRunning > 0 && s.LimitWait > 10:
		return timeline.SpeedLimit
	case s.MissingContainers > 0:
		return timeline.Containers
	case s.Bottleneck == "reader":
		return timeline.Source
	case s.Bottleneck == "writer":
		return timeline.Target
	}
	return ""
}

// percent estimates the progress. A split without an estimate gets the average weight.
func percent(splits []sched.SplitStatus, unlisted sched.Totals) float64 {
	if len(splits)+unlisted.Waiting.Splits+unlisted.Done.Splits == 0 {
		return -1
	}
	known, sum := unlisted.Waiting.Known+unlisted.Done.Known, unlisted.Waiting.Sum+unlisted.Done.Sum
	for _, s := range splits {
		if s.Weight >= 0 {
			known++
			sum += s.Weight
		}
	}
	average := 1.0
	if known > 0 && sum > 0 {
		average = float64(sum) / float64(known)
	}
	weigh := func(w sched.Weights) float64 {
		return max(float64(w.Sum), float64(w.Known)*average/1000) + float64(w.Splits-w.Known)*average
	}
	moved := weigh(unlisted.Done)
	total, open := moved+weigh(unlisted.Waiting), unlisted.Waiting.Splits > 0
	for _, s := range splits {
		weight := average
		if s.Weight >= 0 {
			weight = max(float64(s.Weight), average/1000)
		}
		total += weight
		switch {
		case s.State == "done":
			moved += weight
		case s.Weight > 0:
			open = true
			moved += min(float64(s.Counters.RowsRead), 0.99*weight)
		default:
			open = true
		}
	}
	if open {
		if known == 0 && moved == 0 {
			return -1
		}
		return min(100*moved/total, 99.9)
	}
	return 100
}

// rates sets the rates and the remaining time. Sampling starts when the plan is known, so
// that rows moved before a resume do not count as speed.
func (t *Tracker) rates(snap *Snapshot, now time.Time) {
	snap.ETASeconds = -1
	if snap.Splits == 0 {
		return
	}
	here := sample{at: now, c: snap.Counters, percent: snap.Percent, waits: t.sum}
	snap.ReaderWaitSeconds, snap.WriterWaitSeconds = here.waits.reader.Seconds(), here.waits.writer.Seconds()
	t.samples = append(t.samples, here)
	for len(t.samples) > 2 && now.Sub(t.samples[1].at) >= window {
		t.samples = t.samples[1:]
	}
	from := t.samples[0]
	seconds := now.Sub(from.at).Seconds()
	if seconds <= 0 {
		return
	}
	// A repeated unit lowers the counters. Avoid negative rates.
	snap.RowsPerSecond = max(float64(here.c.RowsRead-from.c.RowsRead)/seconds, 0)
	snap.BytesPerSecond = max(float64(here.c.BytesRead-from.c.BytesRead)/seconds, 0)
	slots := float64(max(snap.SplitsRunning, 1))
	snap.ReaderWait = share(here.waits.reader-from.waits.reader, seconds*slots)
	snap.WriterWait = share(here.waits.writer-from.waits.writer, seconds*slots)
	snap.LimitWait = share(here.waits.limit-from.waits.limit, seconds*slots)
	switch {
	case snap.WriterWait > snap.ReaderWait+10:
		snap.Bottleneck = "reader"
	case snap.ReaderWait > snap.WriterWait+10:
		snap.Bottleneck = "writer"
	}
	if speed := (here.percent - max(from.percent, 0)) / seconds; here.percent >= 0 && speed > 0 {
		snap.ETASeconds = int64((100-here.percent)/speed + 0.5)
	}
}

func share(d time.Duration, seconds float64) float64 {
	return min(max(100*d.Seconds()/seconds, 0), 100)
}
