package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// damagedSuffix ends the name of a file that weft has moved aside. Nothing reads such a file.
const damagedSuffix = ".damaged"

// IgnoreDamage returns nil for ErrCorrupt, and any other error as it is.
func IgnoreDamage(err error) error {
	if errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}

// moveAside keeps a damaged file for a person. It copies the file, because an object store cannot rename.
func (f Folder) moveAside(ctx context.Context, name string) error {
	name = path.Join(f.Dir, name)
	err := f.copyTree(ctx, name, name+damagedSuffix, false)
	if err == nil {
		err = f.FS.Remove(ctx, name)
	}
	return ignoreAbsent(err) // another run was faster
}

// getUnlessDamaged reads a file without which a run can go on, as it does on a new machine. It moves a damaged one aside, and
// then returns fs.ErrNotExist.
func getUnlessDamaged[T any](ctx context.Context, f Folder, name string) (*T, error) {
	v, err := get[T](ctx, f, name)
	if errors.Is(err, ErrCorrupt) {
		err = cmp.Or(f.moveAside(ctx, name), fs.ErrNotExist)
	}
	return v, err
}

// damagedRuns name the folders that have the files of a run as they were when weft found one of them damaged.
const damagedRuns fsys.Series = "damaged-"

// processesName is the folder through which the processes of a local run know of each other.
const processesName = "local"

// FindDamage returns ErrCorrupt if a file is damaged that a retry of the run would read. It ignores other errors. A run that is
// active may look damaged.
func (f Folder) FindDamage(ctx context.Context, run string) error {
	_, specErr := f.Spec(ctx)
	_, _, submissionErr := f.NewestSubmission(ctx)
	_, listErr := f.Tables(ctx)
	_, rangeErr := f.LogRange(ctx)
	_, roundsErr := f.Rounds(ctx)
	if damage := firstDamage(f.CheckFormat(ctx), specErr, submissionErr, listErr, rangeErr, roundsErr); damage != nil || specErr != nil {
		return damage
	}
	tables, _ := f.TableRuns(ctx, run) // see above
	return firstDamage(f.findDamageOfTable(ctx), forAll(ctx, len(tables), func(ctx context.Context, i int) error {
		return f.Table(tables[i]).findDamageOfTable(ctx)
	}))
}

func (f Folder) findDamageOfTable(ctx context.Context) error {
	result, resultErr := f.Result(ctx)
	_, planErr := f.PlanWithoutSplits(ctx)
	_, commitErr := f.Commit(ctx)
	if resultErr == nil && result.State == job.StateSucceeded {
		return firstDamage(planErr, commitErr)
	}
	_, _, splitsErr := f.PackedPlan(ctx)
	_, journalErr := ReadState(ctx, f)
	return firstDamage(resultErr, planErr, splitsErr, commitErr, journalErr)
}

func firstDamage(errs ...error) error {
	for _, err := range errs {
		if errors.Is(err, ErrCorrupt) {
			return err
		}
	}
	return nil
}

// MoveAside leaves the folder of an inactive run as it would be on a new machine. It returns the subfolder with the old files.
// The spec is emptied first and removed last, so the folder stays damaged if this is interrupted.
func (f Folder) MoveAside(ctx context.Context) (aside string, _ error) {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return "", err
	}
	aside = path.Join(f.Dir, damagedRuns.Name(damagedRuns.Newest(entries)+1))
	spec := path.Join(f.Dir, specName)
	if err := f.copyTree(ctx, spec, path.Join(aside, specName), false); ignoreAbsent(err) != nil {
		return "", err
	}
	if err := fsys.ReplaceFile(ctx, f.FS, spec, nil, filePerm); err != nil {
		return "", err
	}
	for _, e := range entries {
		if _, isAside := damagedRuns.Number(e.Name); isAside || e.Name == specName || e.Name == processesName {
			continue
		}
		if err := f.moveTree(ctx, path.Join(f.Dir, e.Name), path.Join(aside, e.Name), e.Dir); ignoreAbsent(err) != nil {
			return "", err
		}
	}
	return aside, f.FS.Remove(ctx, spec)
}

func (f Folder) moveTree(ctx context.Context, from, to string, isDir bool) error {
	if !f.IsOnObjectStore() {
		return cmp.Or(makeParent(ctx, f.FS, to), f.FS.RenameNoReplace(ctx, from, to))
	}
	if err := f.copyTree(ctx, from, to, isDir); err != nil {
		return err
	}
	return f.FS.RemoveAll(ctx, from)
}

func (f Folder) copyTree(ctx context.Context, from, to string, isDir bool) error {
	if !isDir {
		data, err := fsys.ReadFile(ctx, f.FS, from, maxFileBytes)
		if err = cmp.Or(err, makeParent(ctx, f.FS, to)); err != nil {
			return err
		}
		return fsys.ReplaceFile(ctx, f.FS, to, data, filePerm)
	}
	entries, err := f.FS.List(ctx, from)
	for _, e := range entries {
		if err := f.copyTree(ctx, path.Join(from, e.Name), path.Join(to, e.Name), e.Dir); err != nil {
			return err
		}
	}
	return err
}
