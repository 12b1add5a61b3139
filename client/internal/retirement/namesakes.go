package retirement

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// This file keeps Retire away from the other jobs that have the name of the retired one.

// refuseSeveralFiles refuses a name whose runs belong to several job files.
func (r *retirement) refuseSeveralFiles() error {
	if r.o.Job != nil {
		return nil
	}
	var files, ends []string
	isSeen := map[identity.Identity]bool{}
	for _, run := range r.runs {
		of := identity.Of(run.Spec)
		if isSeen[of] {
			continue
		}
		isSeen[of] = true
		saved := identity.Identity{Origin: identity.OriginOf(r.op.Env.StateDir, of.File), Name: of.Name}
		if saved.File != "" && saved.Has(of) {
			files = append(files, saved.File)
		} else if of.RelativeFile != "" {
			ends = append(ends, of.RelativeFile)
		}
	}
	slices.SortFunc(ends, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	for _, end := range ends {
		if !slices.ContainsFunc(files, func(file string) bool { return strings.HasSuffix("/"+file, end) }) {
			files = append(files, end[1:])
		}
	}
	if files = slices.Compact(slices.Sorted(slices.Values(files))); len(files) < 2 {
		return nil
	}
	return apierror.Usage("retire job "+r.o.Name, "give the file of the job, as in weft retire "+job.ShellWord(files[0]),
		"several jobs have this name: %s", strings.Join(files, ", "))
}

// twin returns a run of another job that needs the position, the slot and the records of this one; nil if there is none.
// An earlier job of the same file needs nothing any more.
func (r *retirement) twin() *operation.StoredRun {
	if r.o.Job == nil {
		return nil
	}
	own := identity.Of(r.o.Job.Spec)
	for i, run := range r.others {
		if run.Spec.Name != own.Name {
			continue
		}
		if other := identity.Of(run.Spec); own.SharesState(other) && other.File != own.File {
			return &r.others[i]
		}
	}
	return nil
}

// ownState returns the files and folders that only the retired job uses. If another job has its name, these are its positions.
func (r *retirement) ownState(ctx context.Context, at operation.Place, root checkpoint.Root) ([]string, error) {
	if r.twin() != nil {
		return nil, nil
	}
	var specs []*job.Spec
	for _, run := range r.runs {
		specs = append(specs, run.Spec)
	}
	if r.o.Job != nil {
		own, hasOthers, err := r.ownPositions(ctx, at, root)
		hasNamesake := slices.ContainsFunc(r.others, func(run operation.StoredRun) bool { return run.Spec.Name == r.report.Job })
		if err != nil || hasOthers || hasNamesake {
			return own, err
		}
		specs = append(specs, r.o.Job.Spec)
	}
	return root.StateOfJob(ctx, r.report.Job, specs)
}

// ownPositions returns the folders of the positions that the runs of the job have moved, or that its next run would use.
func (r *retirement) ownPositions(ctx context.Context, at operation.Place, root checkpoint.Root) (folders []string, hasOthers bool, _ error) {
	positions, err := allPositions(ctx, root, r.report.Job)
	var next []position.History
	if slices.ContainsFunc(positions, func(p checkpoint.Position) bool { return !hasMoved(r.runs, p) && !hasMoved(r.others, p) }) {
		next = r.nextPositions(ctx, at)
	}
	if err != nil {
		return nil, false, err
	}
	for _, p := range positions {
		isNext := func(h position.History) bool {
			return h.Position == p.Stream.ID && h.Location == p.Location && (p.Table == "" || h.Table == p.Table)
		}
		if !hasMoved(r.runs, p) && !slices.ContainsFunc(next, isNext) {
			hasOthers = true
			continue
		}
		root.Table = p.Table
		folder, err := root.FolderOfPosition(ctx, r.report.Job, p)
		if err != nil {
			return nil, false, err
		} else if folder != "" {
			folders = append(folders, folder)
		}
	}
	return folders, hasOthers, nil
}

// allPositions returns the positions of all jobs with a name, and the positions of their tables.
func allPositions(ctx context.Context, root checkpoint.Root, name string) (all []checkpoint.Position, _ error) {
	tables, err := root.TablesOfJob(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, root.Table = range append([]string{""}, tables...) {
		positions, err := root.AllPositions(ctx, name)
		if checkpoint.IgnoreDamage(err) != nil {
			return nil, err
		}
		all = append(all, positions...)
	}
	return all, nil
}

func hasMoved(runs []operation.StoredRun, p checkpoint.Position) bool {
	last := job.WithoutTableRuns(p.Run)
	return slices.ContainsFunc(runs, func(run operation.StoredRun) bool { return run.ID == last })
}

// nextPositions asks the source. Without an answer, the positions whose runs were cleaned stay.
func (r *retirement) nextPositions(ctx context.Context, at operation.Place) []position.History {
	if r.o.Job.Spec.HasTables() {
		list, _ := position.OfTables(ctx, r.op.Env, at.Backend, r.o.Job) // see above
		return list
	}
	if one, _ := position.Of(ctx, r.op.Env, at.Backend, r.o.Job); one != nil { // see above
		return []position.History{*one}
	}
	return nil
}
