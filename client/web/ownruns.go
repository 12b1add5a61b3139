package web

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// This file gives each job its runs and its positions, by the rules of package identity.

// withIdentity reads the identity of a job anew, because it may change while the file does not.
func (s *Server) withIdentity(f listedFile) listedFile {
	if f.Summary != nil {
		origin := identity.OriginOf(s.client.StateDir, filepath.Join(s.jobs.Name(), f.File))
		f.identity = identity.Identity{Origin: origin, Name: f.Name, Route: f.Route}
	}
	return f
}

// runIdentities remembers the jobs of the listed runs, so that each run folder is read once.
type runIdentities struct {
	mu        sync.Mutex
	byBackend map[operation.Backend]map[startedRun]*identity.Identity
}

// startedRun tells a run from a removed one with its id.
type startedRun struct {
	id, user string
	started  int64
}

// readIdentifiedRuns is readRuns for one back end, with the job of each run whose folder can be read.
func (s *Server) readIdentifiedRuns(ctx context.Context, on operation.Backend) ([]listedRun, error) {
	runs, err := s.readRuns(ctx, on)
	if err != nil {
		return nil, err
	}
	state := stateOf[runIdentities](s)
	state.mu.Lock()
	known := state.byBackend[on]
	state.mu.Unlock()
	keyOf := func(r listedRun) startedRun { return startedRun{r.RunID, r.User, r.Started.UnixNano()} }
	var ids []string
	var places []int
	for i, r := range runs {
		if runs[i].identity = known[keyOf(r)]; runs[i].identity == nil {
			ids, places = append(ids, r.RunID), append(places, i)
		}
	}
	if len(ids) > 0 {
		// Without its folder a run goes by its name, and the next read tries again.
		_ = runhandle.VisitSpecs(ctx, s.client, on, ids, func(i int, spec *job.Spec) { runs[places[i]].identity = identityOf(spec) })
	}
	known = make(map[startedRun]*identity.Identity, len(runs))
	shared := map[identity.Identity]*identity.Identity{} // the runs of a job get one pointer, by which lists group them
	for i, r := range runs {
		if r.identity == nil {
			continue
		}
		if shared[*r.identity] == nil {
			shared[*r.identity] = r.identity
		}
		runs[i].identity, known[keyOf(r)] = shared[*r.identity], shared[*r.identity]
	}
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.byBackend == nil {
		state.byBackend = map[operation.Backend]map[startedRun]*identity.Identity{}
	}
	state.byBackend[on] = known
	return runs, nil
}

func identityOf(spec *job.Spec) *identity.Identity { return new(identity.Of(spec)) }

// ownRuns returns the runs of the job, in their order.
func (f listedFile) ownRuns(runs []listedRun) []listedRun {
	return runsByFile([]listedFile{f}, runs)[f.File]
}

// runsByFile returns the runs of each job file, in their order.
func runsByFile(files []listedFile, runs []listedRun) map[string][]listedRun {
	byName, byKey := map[string][]listedFile{}, map[string][]listedFile{}
	for _, f := range files {
		byName[f.Name] = append(byName[f.Name], f)
		for _, key := range []string{f.identity.Key(), f.identity.FirstFile} {
			if key != "" {
				byKey[key] = append(byKey[key], f)
			}
		}
	}
	owners := map[*identity.Identity][]listedFile{}
	own := map[string][]listedRun{}
	for _, r := range runs {
		found, isKnown := owners[r.identity]
		if r.identity == nil {
			found = byName[r.Job]
			if r.State.Final() { // an active run may not have written its folder yet
				found = slices.DeleteFunc(slices.Clone(found), listedFile.hasAutomaticName)
			}
		} else if !isKnown {
			found = slices.Concat(byName[r.identity.Name], byKey[r.identity.Key()], byKey[r.identity.File])
			found = slices.DeleteFunc(found, func(f listedFile) bool { return !f.identity.Has(*r.identity) })
			slices.SortFunc(found, func(a, b listedFile) int { return strings.Compare(a.File, b.File) })
			found = slices.CompactFunc(found, func(a, b listedFile) bool { return a.File == b.File })
			owners[r.identity] = found
		}
		for _, f := range found {
			own[f.File] = append(own[f.File], r)
		}
	}
	return own
}

// ownPositions returns a function that gives the positions of a job. all is the result of allPositions.
func ownPositions(all map[string][]position.Position, runs []listedRun) func(listedFile) []position.Position {
	jobs := map[string]*identity.Identity{}
	for _, r := range runs {
		jobs[r.RunID] = r.identity
	}
	return func(f listedFile) []position.Position {
		return slices.DeleteFunc(slices.Clone(all[job.ID(f.Name)]), func(p position.Position) bool {
			moved := jobs[job.WithoutTableRuns(p.Run)]
			if moved == nil { // the run was cleaned, or a person has set the position
				return !position.MayContinue(f.Summary, p)
			}
			isOfFile := (moved.Key() != "" || moved.RelativeFile != "") && f.identity.Has(*moved)
			return !isOfFile && (moved.Route != f.Route || !position.MayContinue(f.Summary, p))
		})
	}
}

// hasAutomaticName reports whether a command has named the job after its target, as it names many others.
func (f listedFile) hasAutomaticName() bool {
	return strings.HasSuffix("-"+f.Name, "-to-"+cmp.Or(f.To.Plugin, f.Target))
}
