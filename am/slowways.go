package am

import (
	"log/slog"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/slowway"
)

// maxSlowWays limits the result of a run with thousands of tables. The log has all of them.
const maxSlowWays = 100

// slowWays collects what slowway.Report logs, for the result of the run. It is safe for concurrent use.
type slowWays struct {
	mu   sync.Mutex
	list []job.SlowWay
}

// listenTo returns a logger that also passes its reports to s. mask hides the secrets in a text.
func (s *slowWays) listenTo(log *slog.Logger, mask func(string) string) *slog.Logger {
	reports := job.WarningHandler{Level: slog.LevelInfo, Found: func(_ slog.Level, event job.Warning) {
		if event.Subject == slowway.Subject {
			s.add(job.SlowWay{Table: event.Table, Message: mask(event.Message)})
		}
	}}
	return slog.New(slog.NewMultiHandler(log.Handler(), reports))
}

func (s *slowWays) add(way job.SlowWay) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.list) < maxSlowWays && !slices.Contains(s.list, way) {
		s.list = append(s.list, way)
	}
}

func (s *slowWays) all() []job.SlowWay {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.list)
}
