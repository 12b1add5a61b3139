package sched

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// A fatal error is one that no other attempt can avoid, so it ends the run. But a container that
// YARN stops can lose its folder, its node or its connections first, and then report an error
// that looks fatal. The machine therefore waits for Config.FatalErrorDelay:
//
//   - If the container is still alive then, the error ends the run.
//   - If the container has ended, the attempt counts as one whose container has ended.
//
// The same error of two containers proves nothing, because YARN may stop both.

// fatal stores the fatal error of an attempt.
func (m *Machine) fatal(s *split, e umbilical.AttemptEnd) {
	a := s.attempt
	a.fatal = &Failure{Reason: e.Reason, Cause: fmt.Sprintf("split %d: %s", s.ID, e.Cause), Hint: e.Hint, Advice: e.Advice, Facts: e.Facts}
	a.endsRunAt = m.now.Add(m.config.FatalErrorDelay)
	a.dirty, a.sample = nil, example{} // endedDirty has them already
	s.cause, m.doubted[s.ID] = e.Cause, s
}

// endForFatalErrors stops the run for fatal errors whose delay is over.
func (m *Machine) endForFatalErrors() {
	if len(m.doubted) == 0 {
		return
	}
	for _, s := range m.inOrder(m.doubted) {
		a := s.attempt
		if m.phase != draining && m.now.Before(a.endsRunAt) {
			continue
		}
		m.endAttempt(s)
		m.stopRun(job.StateFailed, *a.fatal, m.config.DrainDeadline)
	}
}

// isFatal reports whether an attempt has ended with a fatal error.
func isFatal(e umbilical.AttemptEnd) bool {
	return e.Outcome == umbilical.OutcomeFailed && e.Class == plugins.Fatal
}
