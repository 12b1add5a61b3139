package checkpoint

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// rounds has a file for each recent round of a repeated run. It holds the job.Rounds at the start of that round.
const rounds fsys.Series = "round-"

// ClaimRound stores that a round begins. It returns fs.ErrExist if another master was faster.
func (f Folder) ClaimRound(ctx context.Context, r job.Rounds) error {
	return f.putNew(ctx, rounds.Name(r.Number), r)
}

// Round returns what ClaimRound has stored; fs.ErrNotExist after ForgetRound.
func (f Folder) Round(ctx context.Context, number int64) (*job.Rounds, error) {
	return get[job.Rounds](ctx, f, rounds.Name(number))
}

// ForgetRound removes the claim of an old round.
func (f Folder) ForgetRound(ctx context.Context, number int64) error {
	return ignoreAbsent(f.FS.Remove(ctx, path.Join(f.Dir, rounds.Name(number))))
}

// OfRound returns the run folder of a round, which is beside that of its repeated run.
func (f Folder) OfRound(run string) Folder {
	return Folder{FS: f.FS, Dir: path.Join(path.Dir(f.Dir), job.ID(run))}
}

// WithOwnDates returns the job of a repeated run with the dates of the round that has this folder.
func (f Folder) WithOwnDates(ctx context.Context, repeated *job.Spec) (*job.Spec, error) {
	if repeated.Dates == nil {
		return repeated, nil
	}
	stored, err := f.Spec(ctx)
	if err != nil { // a round without its job has not begun
		return repeated, ignoreAbsent(err)
	}
	return repeated.WithDates(stored.Dates)
}

// Rounds returns the stored state of a repeated run. It is zero before the first round, and for any other run.
func (f Folder) Rounds(ctx context.Context) (job.Rounds, error) {
	entries, err := f.FS.List(ctx, f.Dir)
	newest := rounds.Newest(entries)
	if err != nil || newest == 0 {
		return job.Rounds{}, err
	}
	state, err := f.Round(ctx, newest)
	if err != nil {
		return job.Rounds{}, err
	}
	round := f.OfRound(state.RunID)
	stored, err := f.FS.Stat(ctx, path.Join(round.Dir, resultName))
	if err != nil {
		return *state, ignoreAbsent(err)
	}
	result, err := round.Result(ctx)
	if err == nil {
		state.End(result, stored.ModTime)
	}
	return *state, ignoreAbsent(err)
}

// IsPlanned reports whether a run has fixed what it moves. Until then it has written nothing.
func (f Folder) IsPlanned(ctx context.Context) (bool, error) {
	for _, name := range []string{planName, tableListName, logRangeName} {
		if exists, err := fsys.Exists(ctx, f.FS, path.Join(f.Dir, name)); exists || err != nil {
			return exists, err
		}
	}
	return false, nil
}

// CheckGeneration returns ErrFenced if a later generation was claimed.
func (j *Journal) CheckGeneration(ctx context.Context) error {
	return j.folder.checkNewest(ctx, j.generation)
}
