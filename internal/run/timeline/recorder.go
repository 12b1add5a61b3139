package timeline

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// The bounds of a History. Spans that are open come on top: there is one for each slot or active table.
const (
	maxMasters    = 50
	maxSamples    = 240
	maxSpans      = 400
	maxFaults     = 60
	firstFaults   = 10
	maxCauseBytes = 400
)

// Recorder makes the History of one generation. It is safe for concurrent use. The times of its calls must not decrease.
type Recorder struct {
	mu    sync.Mutex
	h     History // without the open spans
	began time.Time
	step  float64 // the length of a full sample
	open  map[Subject]*openSpan
}

type openSpan struct {
	Span
	isOver bool // To is set, but the outcome is not known yet
}

// NewRecorder returns the Recorder of a generation.
func NewRecorder(generation int64, began time.Time) *Recorder {
	return &Recorder{began: began, step: 1, open: map[Subject]*openSpan{},
		h: History{Masters: []Master{{Generation: generation, Began: began}}, LimitedBy: map[Limit]float64{}}}
}

func (r *Recorder) clock(now time.Time) float64 {
	return float64(now.Sub(r.began).Milliseconds()) / 1000
}

// Observe notes the rate and the limit of the time since the last call.
func (r *Recorder) Observe(now time.Time, rowsPerSecond float64, limit Limit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &r.h
	next := Sample{From: h.Seconds, To: r.clock(now), RowsPerSecond: rowsPerSecond}
	if next.To <= next.From {
		return
	}
	if h.Seconds = next.To; limit != "" {
		h.LimitedBy[limit] += next.To - next.From
	}
	if h.Samples = appendSample(h.Samples, next, r.step); len(h.Samples) > maxSamples {
		r.step *= 2
		h.Samples = coarser(h.Samples, r.step)
	}
}

// appendSample merges a sample into the last one, unless that is as long as step.
func appendSample(samples []Sample, next Sample, step float64) []Sample {
	if n := len(samples); n > 0 && samples[n-1].To-samples[n-1].From < step && next.To > samples[n-1].From {
		last := &samples[n-1]
		rows := last.RowsPerSecond*(last.To-last.From) + next.RowsPerSecond*(next.To-next.From)
		last.To, last.RowsPerSecond = next.To, rows/(next.To-last.From)
		return samples
	}
	return append(samples, next)
}

func coarser(samples []Sample, step float64) (merged []Sample) {
	for _, s := range samples {
		merged = appendSample(merged, s, step)
	}
	return merged
}

// Begin opens a span, unless that attempt is open. It stops an earlier attempt.
func (r *Recorder) Begin(now time.Time, s Subject, attempt int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if old := r.open[s]; old != nil && old.Attempt == attempt {
		return
	}
	r.end(now, s, Stopped)
	r.open[s] = &openSpan{Span: Span{Subject: s, Attempt: attempt, From: r.clock(now), Outcome: Running}}
}

// Over notes the end of an attempt whose outcome follows with End.
func (r *Recorder) Over(now time.Time, s Subject, attempt int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if span := r.open[s]; span != nil && span.Attempt == attempt && !span.isOver {
		span.To, span.isOver = r.clock(now), true
	}
}

// End closes the open span of a subject, if it has one.
func (r *Recorder) End(now time.Time, s Subject, outcome Outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.end(now, s, outcome)
}

func (r *Recorder) end(now time.Time, s Subject, outcome Outcome) {
	span := r.open[s]
	if span == nil {
		return
	}
	delete(r.open, s)
	if span.Outcome = outcome; !span.isOver {
		span.To = r.clock(now)
	}
	r.h.Spans = append(r.h.Spans, span.Span)
	r.h.boundSpans()
}

// Fail notes a fault. Its cause must have neither secrets nor values.
func (r *Recorder) Fail(now time.Time, f Fault) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if f.At, f.Time = r.clock(now), now; len(f.Cause) > maxCauseBytes {
		f.Cause = strings.ToValidUTF8(f.Cause[:maxCauseBytes], "") + "…"
	}
	r.h.Faults = append(r.h.Faults, f)
	r.h.boundFaults()
}

// Finish notes the final state of the run, and stops the open spans.
func (r *Recorder) Finish(now time.Time, state string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for s := range r.open {
		r.end(now, s, Stopped)
	}
	r.h.Masters[0].State = state
}

// After returns the history of the run: that of the earlier generations, which may be nil, and then this one.
func (r *Recorder) After(earlier *History, now time.Time) *History {
	h := &History{Masters: []Master{}, Samples: []Sample{}, Spans: []Span{}, Faults: []Fault{}, LimitedBy: map[Limit]float64{}}
	r.mu.Lock()
	defer r.mu.Unlock()
	if earlier != nil {
		h.append(earlier)
		h.Interrupt()
	}
	if own := r.h.Masters[0]; len(h.Masters) > 0 && h.Masters[len(h.Masters)-1].State == "" {
		h.Faults = append(h.Faults, Fault{Kind: OfMaster, At: h.Seconds, Time: own.Began, Subject: Subject{Split: -1}})
	}
	own := r.h
	own.Seconds, own.Spans = max(own.Seconds, r.clock(now)), slices.Clone(own.Spans)
	for span := range maps.Values(r.open) {
		if own.Spans = append(own.Spans, span.Span); !span.isOver {
			own.Spans[len(own.Spans)-1].To = own.Seconds
		}
	}
	h.append(&own)
	h.Masters = h.Masters[max(len(h.Masters)-maxMasters, 0):]
	if len(h.Samples) > maxSamples {
		h.Samples = coarser(h.Samples, h.Seconds/(maxSamples-1))
	}
	h.boundSpans()
	h.boundFaults()
	slices.SortFunc(h.Spans, func(a, b Span) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Table, b.Table), cmp.Compare(a.Split, b.Split))
	})
	return h
}

// Interrupt stops the spans that were running when their master was last heard of.
func (h *History) Interrupt() {
	for i := range h.Spans {
		if h.Spans[i].Outcome == Running {
			h.Spans[i].Outcome = Stopped
		}
	}
}

// append adds a later history, whose clock begins at 0.
func (h *History) append(later *History) {
	for _, m := range later.Masters {
		m.From += h.Seconds
		h.Masters = append(h.Masters, m)
	}
	for _, s := range later.Samples {
		h.Samples = append(h.Samples, Sample{s.From + h.Seconds, s.To + h.Seconds, s.RowsPerSecond})
	}
	for _, s := range later.Spans {
		s.From, s.To = s.From+h.Seconds, s.To+h.Seconds
		h.Spans = append(h.Spans, s)
	}
	for _, f := range later.Faults {
		f.At += h.Seconds
		h.Faults = append(h.Faults, f)
	}
	for limit, seconds := range later.LimitedBy {
		h.LimitedBy[limit] += seconds
	}
	h.Seconds, h.OmittedSpans, h.OmittedFaults = h.Seconds+later.Seconds, h.OmittedSpans+later.OmittedSpans, h.OmittedFaults+later.OmittedFaults
}

// boundSpans drops a quarter of too many spans. Running, failed and long ones stay.
func (h *History) boundSpans() {
	if len(h.Spans) <= maxSpans {
		return
	}
	rank := func(s Span) int { return slices.Index([]Outcome{Failed, Running}, s.Outcome) }
	slices.SortFunc(h.Spans, func(a, b Span) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(b.To-b.From, a.To-a.From))
	})
	const kept = maxSpans * 3 / 4
	h.Spans, h.OmittedSpans = h.Spans[:kept], h.OmittedSpans+len(h.Spans)-kept
}

func (h *History) boundFaults() {
	if extra := len(h.Faults) - maxFaults; extra > 0 {
		h.Faults, h.OmittedFaults = slices.Delete(h.Faults, firstFaults, firstFaults+extra), h.OmittedFaults+extra
	}
}
