package web

import (
	"context"
	"net/url"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// listings has the runs and positions of both back ends.
type listings struct {
	localRuns, clusterRuns           listing[listedRun]
	localPositions, clusterPositions listing[position.Position]
}

func (h *listings) close() {
	h.localRuns.close()
	h.clusterRuns.close()
	h.localPositions.close()
	h.clusterPositions.close()
}

// listedRun is a run in a list.
type listedRun struct {
	backend.Summary
	// identity says to which job the run belongs; nil if only the name is known.
	identity *identity.Identity
}

// Link is the address of the run's page.
func (r listedRun) Link() string { return runLink(r.RunID, operation.Backend(r.Backend), "") }

// TableLink is the address of the run's page with a search for a table.
func (r listedRun) TableLink(table string) string { return r.Link() + "&q=" + url.QueryEscape(table) }

// gaps says what a list of both back ends lacks, for the template "lists.gaps".
type gaps struct {
	LocalPending, ClusterPending bool
	Local, Cluster               *apierror.Error
	HasCluster                   bool
	// On is the cluster of the site.
	On operation.Backend
}

// Pending reports whether a back end has not answered yet.
func (g gaps) Pending() bool { return g.LocalPending || g.ClusterPending }

// fromBoth returns the items of both back ends in a new list.
func fromBoth[T any](s *Server, local, cluster *listing[T], read func(context.Context, operation.Backend) ([]T, error)) ([]T, gaps) {
	there := cluster.get(clusterPace, func(ctx context.Context) ([]T, error) { return read(ctx, s.client.Cluster()) })
	here := local.get(localPace, func(ctx context.Context) ([]T, error) { return read(ctx, operation.Local) })
	g := gaps{!here.ready, !there.ready, s.problemOf(here.err), s.problemOf(there.err), there.ready, s.client.Cluster()}
	if g.Cluster != nil && g.Cluster.Code == errcode.NoHadoopConf {
		g.Cluster, g.HasCluster = nil, false
	}
	return slices.Concat(here.items, there.items), g
}

var allStates = []job.State{job.StateAccepted, job.StateRunning, job.StateSucceeded, job.StateFailed, job.StateKilled}

// allRuns returns every run once, the newest first.
func (s *Server) allRuns() ([]listedRun, gaps) {
	h := stateOf[listings](s)
	runs, g := fromBoth(s, &h.localRuns, &h.clusterRuns, s.readIdentifiedRuns)
	runs = stateOf[newRuns](s).addTo(runs)
	slices.SortStableFunc(runs, func(a, b listedRun) int { return b.Started.Compare(a.Started) })
	s.addOutcomes(runs)
	return runs, g
}

// readRuns asks a back end, or both, for every run.
func (s *Server) readRuns(ctx context.Context, on operation.Backend) (runs []listedRun, _ error) {
	rows, err := runhandle.List(ctx, s.client, runhandle.ListOptions{Backend: on, States: allStates})
	seen := make(map[[3]string]bool, len(rows))
	for _, row := range rows { // a resumed run has several applications
		if key := [3]string{row.Backend, row.User, row.RunID}; !seen[key] {
			runs, seen[key] = append(runs, listedRun{Summary: row}), true
		}
	}
	return runs, err
}

// allPositions returns the positions by the names of their jobs; see ownPositions. They are values of rows, so only an editor gets them.
func (c *call) allPositions() (map[string][]position.Position, gaps) {
	if !c.seesValues() {
		return nil, gaps{}
	}
	s := c.Server
	h := stateOf[listings](s)
	all, g := fromBoth(s, &h.localPositions, &h.clusterPositions, func(ctx context.Context, on operation.Backend) ([]position.Position, error) {
		return position.List(ctx, s.client, on)
	})
	byJob := map[string][]position.Position{}
	for _, p := range all {
		byJob[p.Job] = append(byJob[p.Job], p)
	}
	return byJob, g
}
