package start

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// RunThatMayBeDoubled returns the id of the newest run whose rows a new run of a job could add again. It is empty if
// the job keeps each row once, or if no run is known to have written any. That may be the run of a job with another name.
func RunThatMayBeDoubled(ctx context.Context, env *operation.Env, j *jobload.Job) (string, error) {
	if !jobload.MayAppend(env, j.Spec) {
		return "", nil
	}
	runs, err := runhandle.List(ctx, env, runhandle.ListOptions{States: runhandle.AllStates()})
	if err != nil {
		return "", err
	}
	others := map[operation.Backend][]backend.Summary{}
	for _, r := range runs {
		if r.Job != j.Name {
			others[operation.Backend(r.Backend)] = append(others[operation.Backend(r.Backend)], r)
		} else if mayHaveRowsOf(ctx, env, r, j.Spec.Masked()) {
			return r.RunID, nil
		}
	}
	for _, on := range slices.Sorted(maps.Keys(others)) {
		if id, err := runWithSameRows(ctx, env, j, on, others[on]); id != "" || err != nil {
			return id, err
		}
	}
	return "", nil
}

// runWithSameRows returns the first of some runs that has written rows of the job's source to its target.
func runWithSameRows(ctx context.Context, env *operation.Env, j *jobload.Job, on operation.Backend, runs []backend.Summary) (string, error) {
	ids := make([]string, len(runs))
	for i, r := range runs {
		ids[i] = r.RunID
	}
	hasSameRows, err := RunsWithSameRows(ctx, env, j, on, ids)
	if err != nil {
		return "", err
	}
	for i, r := range runs {
		if hasSameRows[i] && mayHaveRowsOf(ctx, env, r, nil) {
			return r.RunID, nil
		}
	}
	return "", nil
}

// mayHaveRowsOf reports whether a listed run may have written rows that next would load again. It is true if the folder of
// the run cannot be read, as when another user owns it. next is nil if the load is the same.
func mayHaveRowsOf(ctx context.Context, env *operation.Env, listed backend.Summary, next *job.Spec) bool {
	run, err := runhandle.Find(ctx, env, listed.RunID, runhandle.FindOptions{Backend: operation.Backend(listed.Backend)})
	if err != nil {
		return true
	}
	if earlier, err := run.Spec(ctx); err == nil && next != nil && isOtherLoad(earlier, next) {
		return false
	}
	status, err := run.Status(ctx)
	return err != nil || status.Result == nil || status.RowsWritten > 0 || status.Result.Uncounted != ""
}

// isOtherLoad reports whether two runs have other targets, or other values for a variable of the reader or the writer.
// ${now} proves nothing, because it differs for each run.
func isOtherLoad(a, b *job.Spec) bool {
	_, earlier := route.Endpoints(a)
	if _, next := route.Endpoints(b); next != earlier {
		return true
	}
	for name, value := range a.Variables {
		if other, has := b.Variables[name]; has && other != value && !strings.HasPrefix(name, "now") {
			return true
		}
	}
	return false
}
