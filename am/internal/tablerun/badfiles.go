package tablerun

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run of files whose rows wait for the commit can discard all of them. It does that in two cases, and the master plans again:
//
//	a file of an inbox is bad, and others may be good   the next plan lacks that file. The run fails after its commit
//	the target has refused the staged rows              the next plan tries each row, which makes the refused ones dirty
//
// Only the stored plan knows which files are left out. After a kill between two plans, the next master finds them again.
// If no file would remain, the run keeps its plan and its staged rows, so that it can be resumed with a higher error limit.

// FileFindings are what the discarded plans of a table have found out about its files.
type FileFindings struct {
	bad       []job.BadFile
	triesRows bool
	// refusal ends the next Run, once that has removed the staged rows. The target has refused them in spite of trials.
	refusal error
}

// FileFindings returns Options.Files for the next Run. It follows End.
func (r *Run) FileFindings() FileFindings { return *cmp.Or(r.nextFiles, &r.o.Files) }

// HasFoundBadFiles reports whether the table is planned again because of its files. It follows End.
func (r *Run) HasFoundBadFiles() bool { return r.nextFiles != nil }

// mayBlameFiles reports whether End could give up the plan because of its files. It does no I/O.
func (r *Run) mayBlameFiles(final sched.Finish) bool {
	why := final.Failure
	isAboutFiles := why.Reason == job.ReasonErrorLimit || why.Facts.BadFile != ""
	return final.State == job.StateFailed && (r.rowsRefusal.Load() != nil || isAboutFiles && r.isStagedInbox())
}

func (r *Run) isStagedInbox() bool {
	return r.plan != nil && r.plan.NewFiles != nil && r.target != nil && !plugins.DeliveryOf(r.committer).IsDirect()
}

// replanForFiles gives up the plan in the two cases above, and reports whether it has.
func (r *Run) replanForFiles(ctx context.Context, final *sched.Finish) bool {
	if !r.mayBlameFiles(*final) || ctx.Err() != nil {
		return false
	}
	next, err := r.blameFiles(ctx, &final.Failure)
	if next != nil && err == nil {
		err = r.discardForFiles(ctx)
	}
	if err != nil {
		cause := final.Failure.Cause
		final.Failure = step.FailureOf(err)
		final.Failure.Cause = cause + "; the files cannot be planned again: " + final.Failure.Cause
		return false
	}
	r.nextFiles = next
	return next != nil
}

func (r *Run) discardForFiles(ctx context.Context) error {
	if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
		return err
	}
	if err := r.journal.Outdate(ctx, r.plan); err != nil || r.load == nil || !r.load.isOpen {
		return err
	}
	return r.load.insist(ctx, func(ctx context.Context) error { // no other machine must complete the refused commit
		return r.load.target.ChangeOwn(ctx, func(entry *ledger.Load) {
			entry.State, entry.HasBegunCommit, entry.Saved = ledger.Open, false, ""
		})
	})
}

// blameFiles returns the findings for the next plan; nil if the run keeps its plan. It notes the bad file in the failure.
func (r *Run) blameFiles(ctx context.Context, why *sched.Failure) (*FileFindings, error) {
	next := FileFindings{triesRows: r.plan.FileStaging == job.StageTriedRows}
	if r.plan.NewFiles != nil {
		next.bad = slices.Clone(r.plan.NewFiles.BadFiles)
	}
	if refusal := r.rowsRefusal.Load(); refusal != nil {
		if next.triesRows {
			next.refusal = *refusal
		}
		next.triesRows = true
		r.Log.Info("the files are read again, because " + why.Cause)
		return &next, nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return nil, err
	}
	if why.Reason == plugins.ReasonChanged && !r.hasMadePlan { // somebody may have mended the file since
		return &FileFindings{}, nil
	}
	paths, err := r.plannedPaths()
	if err != nil {
		return nil, err
	}
	found := []job.BadFile{plan.BadFileOf(why.Facts.BadFile, why.Cause, why.Reason, remedy.None)}
	if why.Reason == job.ReasonErrorLimit {
		if found, err = r.findDirtyFiles(ctx, paths); len(found) == 0 || err != nil {
			return nil, err
		}
	}
	why.Facts.BadFile = found[0].Path
	isBad := func(path string) bool {
		return slices.ContainsFunc(found, func(f job.BadFile) bool { return f.Path == path })
	}
	waitsForFirst := plugins.DeliveryOf(r.committer).Repeat == plugins.RepeatMerges && isBad(paths[0])
	if !r.plan.NewFiles.MayLeaveOut() || waitsForFirst || len(found) == len(paths) || !slices.ContainsFunc(paths, isBad) {
		return nil, nil
	}
	r.Log.Info("the run goes on without a bad file: " + found[0].Cause)
	next.bad = append(next.bad, found...)
	return &next, nil
}

// plannedPaths returns the files of the plan in the order of the alphabet.
func (r *Run) plannedPaths() ([]string, error) {
	isPlanned := map[string]bool{}
	for id := range r.splits.Len() {
		pieces, err := filesource.ParseFiles(r.splits.At(id).Data)
		if err != nil {
			return nil, err
		}
		for _, piece := range pieces {
			isPlanned[piece.Path()] = true
		}
	}
	return slices.Sorted(maps.Keys(isPlanned)), nil
}

// dirtyFile is a source file with dirty rows.
type dirtyFile struct {
	job.BadFile
	rows int64
}

// findDirtyFiles returns the files with the most dirty rows, and as few as bring the rest within the error limit.
func (r *Run) findDirtyFiles(ctx context.Context, paths []string) (bad []job.BadFile, _ error) {
	files, err := r.countDirtyRows(ctx, paths)
	if err != nil {
		return nil, err
	}
	var rest int64
	for _, f := range files {
		rest += f.rows
	}
	limit := r.Spec.Setting.ErrorLimit.Record
	for _, f := range files {
		bad = append(bad, f.BadFile)
		if rest -= f.rows; limit < 0 || rest <= limit { // the next plan shows whether the rest keeps a percentage
			break
		}
	}
	return bad, nil
}

// countDirtyRows returns the files that have dirty rows, those with the most first.
func (r *Run) countDirtyRows(ctx context.Context, paths []string) ([]*dirtyFile, error) {
	state, err := checkpoint.ReadState(ctx, r.Folder)
	if err != nil {
		return nil, err
	}
	fileOf := plan.FileFinder(paths)
	files := map[string]*dirtyFile{}
	for _, name := range r.dirtyFileNames(state.Units(r.splits.Len())) {
		err := dirty.Each(ctx, r.Folder.FS, path.Join(r.Folder.DirtyDir(), name), func(row dirty.Row) error {
			source := fileOf(row.Place)
			if source == "" {
				return nil
			}
			if files[source] == nil {
				files[source] = &dirtyFile{BadFile: job.BadFile{Path: source, Cause: describeDirty(row), Reason: job.ReasonErrorLimit}}
			}
			files[source].rows++
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return slices.SortedFunc(maps.Values(files), func(a, b *dirtyFile) int {
		return cmp.Or(cmp.Compare(b.rows, a.rows), cmp.Compare(a.Path, b.Path))
	}), nil
}

func describeDirty(row dirty.Row) string {
	if row.Column != "" {
		return row.Place + ", column " + row.Column + ": " + row.Cause
	}
	return row.PlaceAndCause()
}

// failForBadFiles lets a run fail that has left out bad files, also if it has loaded all others.
func (r *Run) failForBadFiles(result *job.Result) {
	if r.plan != nil && r.target != nil && plugins.DeliveryOf(r.committer).IsDirect() { // a new run could double its rows
		result.Facts.BadFile = ""
	}
	if r.plan == nil || r.plan.NewFiles == nil || r.plan.NewFiles.Bad == 0 {
		return
	}
	files, mask := r.plan.NewFiles, r.o.Parent.Mask
	if result.State != job.StateSucceeded {
		result.Cause = mask(plan.DescribeBadFiles(files)) + "; then: " + result.Cause
		return
	}
	first := files.BadFiles[0]
	failed := r.o.Parent.NewResult(r.Table, r.began, sched.Finish{State: job.StateFailed,
		Failure: sched.Failure{Reason: first.Reason, Cause: plan.DescribeBadFiles(files), Facts: job.Facts{BadFile: first.Path}}})
	result.State, result.Reason, result.Cause, result.Facts = failed.State, failed.Reason, failed.Cause, failed.Facts
	result.ExitCode = failed.ExitCode
	if result.ExitCode != job.ExitErrorLimit { // most other codes promise that nothing was changed
		result.ExitCode = job.ExitFailed
	}
	result.Facts.Obstacle, result.Facts.HasLoadedOthers = job.NeedsPerson, true
	hint := remedy.Hint("the other files are loaded. Mend or remove each bad file, and the next run goes on")
	result.Hint, result.Advice = remedy.Map(remedy.Join("; ", hint, first.Hint), mask).Fields()
}
