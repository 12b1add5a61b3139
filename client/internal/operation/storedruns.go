package operation

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// StoredRun is a run folder with its job.
type StoredRun struct {
	ID           string
	At           Place
	Began        time.Time
	HasSucceeded bool
	// Spec has its secrets encrypted.
	Spec *job.Spec
}

// SpecsAtOnce is how many run folders are read at the same time.
const SpecsAtOnce = 8

// FindRuns returns the wanted runs of this user, the newest first. It skips a cluster that is not configured.
func (op *Op) FindRuns(ctx context.Context, places []Place, isWanted func(*job.Spec) bool) (runs []StoredRun, _ error) {
	for _, at := range places {
		err := op.WithRoot(ctx, at, func(root checkpoint.Root) error {
			found, err := RunsInRoot(ctx, root, at, isWanted)
			runs = append(runs, found...)
			return err
		})
		if err != nil && (len(places) == 1 || !op.HasNoCluster(err)) {
			return nil, err
		}
	}
	slices.SortStableFunc(runs, func(a, b StoredRun) int { return b.Began.Compare(a.Began) })
	return runs, nil
}

// RunsInRoot returns the wanted runs in the folder of one place.
func RunsInRoot(ctx context.Context, root checkpoint.Root, at Place, isWanted func(*job.Spec) bool) ([]StoredRun, error) {
	ids, err := backend.StoredRuns(ctx, root)
	if err != nil {
		return nil, err
	}
	runs := make([]StoredRun, len(ids))
	err = parallel.Each(ctx, SpecsAtOnce, ids, func(ctx context.Context, i int, id string) error {
		spec, err := root.Run(id).Spec(ctx)
		if err != nil || !isWanted(spec) { // a damaged folder belongs to no job
			return ctx.Err()
		}
		summary := backend.StoredSummary(ctx, root, id)
		runs[i] = StoredRun{ID: id, At: at, Spec: spec, Began: summary.Started, HasSucceeded: summary.State == job.StateSucceeded}
		return nil
	})
	return slices.DeleteFunc(runs, func(r StoredRun) bool { return r.Spec == nil }), err
}

// SpecOfRun returns the job of the operation's run, with its secrets in clear.
func (op *Op) SpecOfRun(ctx context.Context, folder checkpoint.Folder) (*job.Spec, error) {
	stored, err := op.StoredSpecOfRun(ctx, folder)
	if err != nil {
		return nil, err
	}
	return op.WithConnectionPasswords(ctx, folder, stored)
}

// StoredSpecOfRun returns the job of the operation's run, with the passwords that the run has stored.
func (op *Op) StoredSpecOfRun(ctx context.Context, folder checkpoint.Folder) (*job.Spec, error) {
	spec, err := op.StoredSpec(ctx, folder, op.Run)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, backend.UnknownRunError(op.Run, fmt.Errorf("there is no run folder %s", folder.Dir),
			"weft list --all shows the known runs; --staging DIR names another staging folder")
	}
	return spec, err
}

// ListIfExists lists a folder. One that is not there is empty.
func ListIfExists(ctx context.Context, f fsys.FS, dir string) ([]fsys.Info, error) {
	entries, err := f.List(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, err
}
