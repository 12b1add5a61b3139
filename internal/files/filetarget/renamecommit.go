package filetarget

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

func (t renamer) apply(ctx context.Context, do string, steps []step) error {
	switch s := steps[0]; do {
	case doMove:
		return t.applyMove(ctx, s)
	case doMoves:
		return t.concurrently(ctx, len(steps), func(ctx context.Context, i int) error { return t.applyMove(ctx, steps[i]) })
	case doPublish:
		return t.applyPublish(ctx, s)
	case doReplace:
		return t.applyReplace(ctx, s)
	case doSwap:
		return t.applySwap(ctx, s)
	case doMark:
		if err := fsys.WriteFileExclusive(ctx, t.fs, s.To, nil, filePerm); !errors.Is(err, errExist) {
			return err
		}
		return nil
	case doClean:
		if s.To == s.From {
			return t.clean(ctx, s.From)
		}
		return errors.Join(t.clean(ctx, s.From), t.clean(ctx, s.To))
	}
	return unknownOperation(do)
}

// applyMove gives a sealed file its final name.
func (t renamer) applyMove(ctx context.Context, s step) error {
	err := t.checkSize(ctx, s)
	if err == nil {
		err = t.fs.RenameNoReplace(ctx, s.From, s.To)
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errExist):
		return changedError("%s exists, and so does %s", s.To, s.From)
	case !errors.Is(err, errNotExist) && !errors.Is(err, fsys.ErrOutcomeUnknown):
		return err
	}
	return t.confirmMove(ctx, s, err)
}

// renamesInOneStep reports whether the error of a rename can be trusted without a look at its two names. A file server
// may report the taken new name of a repeated rename, instead of the missing old one.
func (t renamer) renamesInOneStep() bool { return fsys.IsExclusive(t.fs) && !t.isFileServer() }

// checkSize compares a sealed file with its step, unless the audit of the commit plan has just done that.
func (t renamer) checkSize(ctx context.Context, s step) error {
	if t.hasAudited && t.renamesInOneStep() {
		return nil
	}
	info, err := t.fs.Stat(ctx, s.From)
	if err == nil && info.Size != s.Bytes {
		return changedError("%s has %d bytes, it was sealed with %d", s.From, info.Size, s.Bytes)
	}
	return err
}

// confirmMove checks a move whose source was not found, or whose answer was lost. It returns nil if
// the file is at its destination.
func (t renamer) confirmMove(ctx context.Context, s step, cause error) error {
	for _, name := range []string{s.To, s.Final} {
		info, err := t.fs.Stat(ctx, name)
		switch {
		case errors.Is(err, errNotExist):
			continue
		case err != nil:
			return err
		case info.Size != s.Bytes:
			return changedError("%s has %d bytes, it was sealed with %d", name, info.Size, s.Bytes)
		}
		return nil
	}
	if errors.Is(cause, fsys.ErrOutcomeUnknown) {
		return cause // not done: the same call may succeed
	}
	isSealed, sealedErr := fsys.Exists(ctx, t.fs, s.From)
	hasFolder, folderErr := fsys.Exists(ctx, t.fs, path.Dir(s.To))
	if err := errors.Join(sealedErr, folderErr); err != nil {
		return err
	}
	if isSealed && !hasFolder {
		return filesource.Fatal(plugins.ReasonChanged, "", remedy.Hint("put that folder back, or create it, then %s", remedy.Resume.Of(t.Run)),
			fmt.Errorf("the folder %s has been removed since the commit began", path.Dir(s.To)))
	}
	return filesource.Fatal(plugins.ReasonChanged, "", t.missingFileHint(true), fmt.Errorf("neither %s nor %s is there: a sealed file was lost (%v)", s.From, s.Final, cause))
}

// applyPublish renames the filled folder to the target. If another run has created the target
// meanwhile, it moves the files into it one by one.
func (t renamer) applyPublish(ctx context.Context, s step) error {
	err := t.fs.RenameNoReplace(ctx, s.From, s.To)
	if err == nil {
		return nil
	}
	out, outErr := fsys.Exists(ctx, t.fs, s.From)
	target, targetErr := fsys.Exists(ctx, t.fs, s.To)
	switch {
	case outErr != nil || targetErr != nil:
		return errors.Join(outErr, targetErr)
	case target && !out:
		return nil
	case target:
		return t.mergeIntoTarget(ctx, s)
	case !out:
		return changedError("neither %s nor %s is there: the sealed files were lost", s.From, s.To)
	}
	return err
}

// mergeIntoTarget moves the files of the filled folder into the target. The folder is empty if it was
// published earlier and a repeated mkdir created it again.
func (t renamer) mergeIntoTarget(ctx context.Context, s step) error {
	files, err := t.fs.List(ctx, s.From)
	if err != nil {
		return err
	}
	if len(files) > 0 && t.Mode == NonConflict {
		return filesource.Fatal(plugins.ReasonExists, "", "move it away and resume the run",
			fmt.Errorf("%s was made by somebody else while the run was writing; the new files are in %s", s.To, s.From))
	}
	for _, f := range files {
		to := path.Join(s.To, f.Name)
		if err := t.applyMove(ctx, step{From: path.Join(s.From, f.Name), To: to, Final: to, Bytes: f.Size}); err != nil {
			return err
		}
	}
	return nil
}

// applyReplace moves an old file away. A missing file counts as moved. If a file of that name was
// already moved, the current one is newer than the plan, and stays.
func (t renamer) applyReplace(ctx context.Context, s step) error {
	if s.While != "" {
		if waits, err := fsys.Exists(ctx, t.fs, s.While); !waits {
			return err
		}
	}
	err := t.fs.RenameNoReplace(ctx, s.From, s.To)
	switch {
	case errors.Is(err, fsys.ErrOutcomeUnknown):
		if moved, lookErr := fsys.Exists(ctx, t.fs, s.To); moved || lookErr != nil {
			return lookErr
		}
	case errors.Is(err, errExist):
		t.Log.Warn("a file came back after it was moved away; it stays", "file", s.From)
		return nil
	case errors.Is(err, errNotExist):
		moved, lookErr := fsys.Exists(ctx, t.fs, s.To)
		if !moved && lookErr == nil {
			t.Log.Warn("a file to be replaced was already gone", "file", s.From)
		}
		return lookErr
	}
	return err
}

// applySwap renames a filled folder to the folder of its partition. If that was already done, the
// filled folder is missing, or it is empty after a repeated mkdir.
func (t renamer) applySwap(ctx context.Context, s step) error {
	var refusal error
	// The partition is usually new, and then no folder need be listed. The moves have just found each file in one of the two.
	if len(s.Old) == 0 && t.renamesInOneStep() {
		if refusal = t.fs.RenameNoReplace(ctx, s.From, s.To); refusal == nil {
			return nil
		}
		if errors.Is(refusal, fsys.ErrOutcomeUnknown) {
			if waits, err := fsys.Exists(ctx, t.fs, s.From); !waits && err == nil {
				return t.applyPublish(ctx, s) // it looks for the folder at its new name
			}
		}
	}
	filled, err := t.fs.List(ctx, s.From)
	if len(filled) == 0 {
		return ignoreMissing(err)
	}
	if refusal != nil && !errors.Is(refusal, errExist) && !errors.Is(refusal, errNotExist) {
		return refusal
	}
	old, err := t.visible(ctx, s.To)
	switch {
	case errors.Is(err, errNotExist):
		err = nil
		if parent := path.Dir(s.To); parent != t.at.Name { // the table's folder exists, because the filled folder is in it
			err = fsys.MkdirAllShared(ctx, t.fs, parent, dirPerm)
		}
	case err == nil && t.Mode != Append && len(old) == 0:
		// One rename replaces an empty folder. If the folder has hidden files or cannot be replaced, the files
		// are moved into it.
		if t.fs.Rename(ctx, s.From, s.To) == nil {
			return nil
		}
	case err == nil && t.Mode == Overwrite && !t.anyOurs(old):
		if err = fsys.MkdirAllShared(ctx, t.fs, path.Dir(s.Final), dirPerm); err == nil {
			err = t.fs.RenameNoReplace(ctx, s.To, s.Final)
		}
		if errors.Is(err, errExist) {
			return filesource.Fatal(plugins.ReasonChanged, "", "move that folder away and resume the run",
				fmt.Errorf("somebody else has written into %s while this run was replacing it", s.To))
		}
	}
	if err != nil {
		return err
	}
	return t.applyPublish(ctx, s)
}

func (t renamer) anyOurs(entries []fsys.Info) bool {
	return slices.ContainsFunc(entries, func(e fsys.Info) bool { return t.isFromThisRun(e.Name) })
}

// maxListedFolders limits the listings that findRemainder keeps. Each attempt has a folder, and there may be millions.
const maxListedFolders = 10_000

func (t renamer) findRemainder(ctx context.Context, ops []plugins.Op, left remainder) error {
	list, visible := t.listing(), false
	var missing error
	for _, op := range ops {
		if kindOf(op) != doMove && op.Do != doReplace {
			continue
		}
		steps, err := stepsOf(op)
		if err != nil {
			return err
		}
		if s := steps[0]; op.Do == doReplace {
			_, isMoved, err := list.size(ctx, s.To) // Hive uses the same names in every load
			if err != nil {
				return err
			}
			if !isMoved {
				left.old[s.From] = s
			}
			continue
		}
		var dirs []string
		for _, s := range steps {
			dirs = append(dirs, path.Dir(s.From))
		}
		if err := t.listAhead(ctx, list, dirs); err != nil {
			return err
		}
		for _, s := range steps {
			found, arrived, err := list.find(ctx, s)
			dir := path.Dir(s.Final)
			switch {
			case err != nil:
				return err
			case arrived:
				visible = true
			case !found && missing == nil:
				missing = fmt.Errorf("%s was sealed with %d bytes, and no such file is there or at %s", s.From, s.Bytes, s.Final)
			case s.To == s.Final || dir == t.at.Name:
				left.folders[dir] = true
			default:
				left.swaps[dir] = true
			}
		}
		if op.Do == doMoves && len(list.folders) > maxListedFolders {
			for _, s := range steps {
				delete(list.folders, path.Dir(s.From))
			}
		}
	}
	if missing != nil {
		return filesource.Fatal(plugins.ReasonGone, "go on with the commit", t.missingFileHint(visible), missing)
	}
	return nil
}

// find looks for the file of a move at all possible paths. arrived is true if it has its final name.
func (l *listing) find(ctx context.Context, s step) (found, arrived bool, err error) {
	for _, name := range []string{s.From, s.To, s.Final} {
		size, there, err := l.size(ctx, name)
		if err != nil {
			return false, false, err
		}
		if there && size == s.Bytes {
			return true, name == s.Final, nil
		}
	}
	return false, false, nil
}

// missingFileHint returns the hint for a commit that lacks a file.
func (t renamer) missingFileHint(visible bool) plugins.Advice {
	hint := remedy.Hint("put the file back, then %s. If it is lost, ", remedy.Resume.Of(t.Run))
	if visible {
		hint = remedy.Hint("%sremove the files of this run that are visible, %s/%spart-*-%s%s, and ",
			hint, t.at, t.Prefix, t.hash(), t.Extension)
	}
	return remedy.Hint("%ssubmit the job %s", hint, remedy.Resubmit)
}

// changedError reports that the files do not match the commit plan.
func changedError(format string, args ...any) error {
	return filesource.Fatal(plugins.ReasonChanged, "", "", fmt.Errorf(format, args...))
}
