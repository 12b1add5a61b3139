package am

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// maxSlowWays limits the result of a run with thousands of tables. The log has all of them.
const maxSlowWays = 100

// summaryNotes collects the slower ways, the weaker guarantees and the notes about time zones from the log, for the result of the run.
// It is safe for concurrent use.
type summaryNotes struct {
	mu     sync.Mutex
	list   []job.SlowWay
	weaker weaker.List
	// Of each note about a time zone, only the first is kept.
	zone, assumedZone string
}

// listenTo returns a logger that also passes its reports to s. mask hides the secrets in a text.
func (s *summaryNotes) listenTo(log *slog.Logger, mask func(string) string) *slog.Logger {
	reports := job.WarningHandler{Level: slog.LevelInfo, Found: func(_ slog.Level, event job.Warning) {
		switch event.Subject {
		case weaker.SlowerSubject:
			s.add(job.SlowWay{Table: event.Table, Message: mask(event.Message)})
		case weaker.Subject:
			s.mu.Lock()
			defer s.mu.Unlock()
			addWeaker(&s.weaker, event)
		case plan.AssumedZoneSubject:
			s.mu.Lock()
			defer s.mu.Unlock()
			s.assumedZone = cmp.Or(s.assumedZone, mask(event.Message))
		case jobsetting.SessionZoneKey:
			s.mu.Lock()
			defer s.mu.Unlock()
			s.zone = cmp.Or(s.zone, mask(event.Message))
		}
	}}
	return slog.New(slog.NewMultiHandler(log.Handler(), reports))
}

func (s *summaryNotes) add(way job.SlowWay) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.list) < maxSlowWays && !slices.Contains(s.list, way) {
		s.list = append(s.list, way)
	}
}

func (s *summaryNotes) addTo(r *job.Result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.Slower = slices.Clone(s.list)
	r.SessionZone = s.zone
	r.AssumedZone = s.assumedZone
	r.Weaker.AddAll(s.weaker)
}

// addWeaker adds an event to the list, if it reports a weaker guarantee.
func addWeaker(list *weaker.List, event job.Warning) {
	if code := weaker.CodeOf(event.Message); code != "" {
		list.Add(code, event.Table)
	}
}

// completeWeaker adds what the slots have warned of, and what other fields of the result say. A script then needs only one list.
func completeWeaker(r *job.Result) {
	for _, w := range r.Warnings {
		addWeaker(&r.Weaker, w)
	}
	r.Weaker.AddIf(r.RowsDirty > 0, weaker.DirtyRows)
	r.Weaker.AddIf(r.RecentTables > 0, weaker.RecentRows)
	r.Weaker.AddIf(r.Guarantee == string(plugins.AtLeastOnce), weaker.AtLeastOnce)
	r.Weaker.AddIf(r.Degraded != "", weaker.SnapshotLost)
}
