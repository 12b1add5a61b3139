package web

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// All pages take the state and the count of a run from its backend.Outcome.

// The states that only the pages have.
const (
	stateStopped  job.State = "STOPPED"
	stateUnloaded job.State = "UNLOADED"
)

// lookOf returns the state that a page shows.
func lookOf(state job.State, o backend.Outcome) job.State {
	switch {
	case o.IsStopped:
		return stateStopped
	case o.IsOldDay:
		return stateUnloaded
	}
	return state
}

// Look returns the state that a list shows.
func (r listedRun) Look() job.State { return lookOf(r.State, r.Outcome) }

// outcomesOfCluster limits the runs of a cluster whose results a list reads.
const outcomesOfCluster = 200

// clusterOutcomes has the reports of the runs that have ended on a cluster, whose list has only their states.
type clusterOutcomes struct{ runReports }

// addOutcomes completes the newest runs of a cluster. runs has the newest first.
func (s *Server) addOutcomes(runs []listedRun) {
	var wanted []runKey
	for _, r := range runs {
		if r.key().on.IsCluster() && r.State.Final() && !r.IsCounted && len(wanted) < outcomesOfCluster {
			wanted = append(wanted, r.key())
		}
	}
	reports := s.reportsOf(&stateOf[clusterOutcomes](s).runReports, wanted)
	for i, r := range runs {
		if report, isKnown := reports[r.key()]; isKnown {
			runs[i].Outcome, runs[i].RowsDirty = report.outcome, report.dirty
		}
	}
}

// key changes when the run ends.
func (r listedRun) key() runKey {
	key := runKey{id: r.RunID, on: operation.Backend(r.Backend)}
	if r.State.Final() {
		key.ended = r.Started.Unix() + r.ElapsedSeconds
	}
	return key
}

// newRuns has the runs that this server has started, until a list has them. A list that is slow to read is up to a minute old.
type newRuns struct {
	mu   sync.Mutex
	runs []listedRun
}

// startListed starts a run, and lets all lists show it at once.
func (s *Server) startListed(ctx context.Context, j *jobload.Job, o start.Options) (*runhandle.Run, error) {
	run, err := start.Job(ctx, s.client, j, o)
	if err != nil || run.Ended {
		return run, err
	}
	n := stateOf[newRuns](s)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.runs = slices.DeleteFunc(n.runs, func(r listedRun) bool { return r.RunID == run.ID || r.isOverdue() })
	n.runs = append(n.runs, listedRun{Summary: backend.Summary{RunID: run.ID, Job: j.Name, State: job.StateRunning, Percent: -1,
		Started: time.Now().UTC(), Backend: string(run.Backend)}, identity: identityOf(j.Spec.Masked())})
	return run, nil
}

// isOverdue reports whether a list would have shown a new run by now, unless it has been removed.
func (r listedRun) isOverdue() bool { return time.Since(r.Started) > 2*longestRest }

// addTo appends the new runs that a list lacks.
func (n *newRuns) addTo(listed []listedRun) []listedRun {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.runs = slices.DeleteFunc(n.runs, func(r listedRun) bool {
		return r.isOverdue() || slices.ContainsFunc(listed, func(l listedRun) bool { return l.RunID == r.RunID && l.Backend == r.Backend })
	})
	return append(listed, n.runs...)
}
