package filetarget

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Other programs read a target with its hidden folders. So a commit moves the replaced files out of it, into a backup:
//
//	<parent>/.weft-replaced-<name of the target>/.weft-<run>/replaced/
//
// If files cannot be moved there, the backup is <target>/.weft-<run>/replaced/. The commit plan says where it is. The
// backup shows a resumed commit how far it has come, so it is deleted only after the run has succeeded.

const (
	backupsPrefix = runFolderPrefix + "replaced-"
	trialName     = "trial"
)

// backups returns the folder beside the target that has a folder for each run with a backup.
func (t *Target) backups() string {
	return path.Join(path.Dir(t.at.Name), backupsPrefix+path.Base(t.at.Name))
}

// outside returns the folder of this run in backups.
func (t *Target) outside() string { return path.Join(t.backups(), t.folder()) }

// chooseBackup returns the folder that gets "replaced". staging is the folder of the run.
func (t *Target) chooseBackup(ctx context.Context, staging string) string {
	if staging != t.inside() {
		return staging
	}
	trial := path.Join(staging, trialName)
	err := fsys.MkdirForWriters(ctx, t.fs, trial)
	if err == nil {
		err = t.moveOut(ctx, trial)
	}
	if err != nil && !errors.Is(err, errExist) {
		t.Log.Info("the replaced files stay in the target until the run has succeeded", "why", err)
		return staging
	}
	return t.outside()
}

// moveOut makes the folder outside of this run from a folder in the target. Only such a try shows whether the parent may be
// written, and whether it has the same file system and encryption zone.
func (t *Target) moveOut(ctx context.Context, folder string) error {
	if t.at.Name == "/" {
		return errors.New("the target has no parent")
	}
	if err := fsys.MkdirForWriters(ctx, t.fs, t.backups()); err != nil {
		return err
	}
	own, ownErr := t.fs.Stat(ctx, folder)
	backups, err := t.fs.Stat(ctx, t.backups())
	if err := errors.Join(ownErr, err); err != nil {
		return err
	}
	if own.Owner != backups.Owner {
		return errors.New(t.backups() + " belongs to another user")
	}
	if err = t.fs.RenameNoReplace(ctx, folder, t.outside()); err != nil {
		t.removeEmptyBackups(ctx)
	}
	return err
}

// removeEmptyBackups ignores errors, because the parent may be closed to this user, and an empty folder does no harm.
func (t *Target) removeEmptyBackups(ctx context.Context) { _ = t.fs.Remove(ctx, t.backups()) }

// makeBackupFolder adds the operation that backupFolders looks for.
func (p *planner) makeBackupFolder(backup string) {
	away := path.Join(backup, replacedName)
	p.add(doMkdir, "make "+away, step{To: away})
}

// backupFolders returns the folders of the run into which the commit plan moves old files.
func (t *Target) backupFolders(ops []plugins.Op) []string {
	var dirs []string
	for _, dir := range slices.Compact([]string{t.inside(), t.beside(), t.outside()}) {
		for _, op := range ops {
			var s step
			if op.Do == doMkdir && json.Unmarshal(op.Data, &s) == nil && s.To == path.Join(dir, replacedName) {
				dirs = append(dirs, dir)
				break
			}
		}
	}
	return dirs
}

var _ plugins.ReplacedDiscarder = (*Target)(nil)

// DiscardReplaced follows the success of a run. It deletes the backup, and clears the target of what earlier runs have left.
func (t *Target) DiscardReplaced(ctx context.Context, ops []plugins.Op) error {
	return t.discardReplaced(ctx, ops, t.Mode == Overwrite && t.scope() == "" && t.ScopeExtension == "")
}

// DiscardReplaced is Target.DiscardReplaced for a table, in which other runs may load other partitions.
func (t Table) DiscardReplaced(ctx context.Context, ops []plugins.Op) error {
	return t.discardReplaced(ctx, ops, false)
}

func (t *Target) discardReplaced(ctx context.Context, ops []plugins.Op, replacesAll bool) error {
	if t.Mode != Overwrite && !t.repeats() {
		return nil
	}
	if err := t.openFS(ctx); err != nil || t.store != nil { // an object store has no backups
		return err
	}
	var err error
	for _, dir := range t.backupFolders(ops) {
		if !t.keepsBackup(ops) {
			err = errors.Join(err, t.fs.RemoveAll(ctx, path.Join(dir, replacedName)), t.removeIfEmpty(ctx, dir))
		}
	}
	err = errors.Join(err, t.eachRunFolder(ctx, t.at.Name, func(ctx context.Context, run, _ string) error {
		return t.ofRun(run).clearLeftover(ctx, t, replacesAll)
	}))
	if t.Transforms && replacesAll { // the parent may be a folder of exports, too
		err = errors.Join(err, t.eachRunFolder(ctx, t.backups(), func(ctx context.Context, run, folder string) error {
			if isOpen, err := fsys.Exists(ctx, t.fs, t.ofRun(run).inside()); isOpen || err != nil {
				return err
			}
			return t.fs.RemoveAll(ctx, folder)
		}))
	}
	t.removeEmptyBackups(ctx)
	return filesource.Classed("remove replaced files", err)
}

// keepsBackup reports whether a sync has taken foreign files over. They stay until weft clean, unless they are in the target.
func (t *Target) keepsBackup(ops []plugins.Op) bool {
	wereOwn := slices.ContainsFunc(ops, func(op plugins.Op) bool { return op.Changes != nil && op.Changes.Deleted > 0 })
	return t.Sync != nil && t.Sync.TakeOver && !wereOwn && !t.Transforms
}

// ofRun returns the target as a run with another id sees it.
func (t *Target) ofRun(run string) *Target {
	other := &Target{Settings: t.Settings, fs: t.fs, at: t.at}
	other.Run = run
	return other
}

// clearLeftover takes the folder of this run out of the target, after the success of the run next. A backup moves out, where
// weft clean finds it. It is deleted if that fails, or if it may have values that next hides.
func (t *Target) clearLeftover(ctx context.Context, next *Target, replacesAll bool) error {
	entries, err := t.fs.List(ctx, t.inside())
	if err != nil {
		return err
	}
	hasBackup := slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == replacedName })
	switch {
	case hasGeneration(entries):
		if isOutdated, err := t.isOutdated(ctx, next, hasBackup, replacesAll); !isOutdated || err != nil {
			return err
		}
	case !hasBackup || len(entries) > 1:
		return nil
	default:
		if hasLists, err := t.hasSupersededLists(ctx); hasLists || err != nil {
			return err
		}
	}
	if hasBackup && !next.Transforms {
		if err := (renamer{t}).clean(ctx, t.inside()); err != nil {
			return err
		}
		if t.moveOut(ctx, t.inside()) == nil {
			return nil
		}
	}
	return t.fs.RemoveAll(ctx, t.inside())
}

// isOutdated reports whether the folder of this unfinished run must go. That is so if the run has rested since before next has
// replaced all files, and has either begun to replace them itself, or may have values that next hides.
func (t *Target) isOutdated(ctx context.Context, next *Target, hasBackup, replacesAll bool) (bool, error) {
	if !hasBackup && !next.Transforms {
		if hasBegun, _ := fsys.Exists(ctx, t.fs, t.outside()); !hasBegun { // an error means that this user has made no backup there
			return false, nil
		}
	}
	usage, err := fsys.Measure(ctx, t.fs, t.inside())
	if err != nil || !usage.Changed.Before(next.Planned) {
		return false, err
	}
	if run, _, _ := strings.Cut(t.Run, "~"); !replacesAll && !strings.HasPrefix(next.Run, run+"~") {
		t.Log.Warn("the target still holds hidden rows of the unfinished run "+run, "folder", t.location(t.inside()),
			"hint", remedy.Hint("complete that run with %s, or remove the folder", remedy.Resume))
	}
	return replacesAll, nil
}

// hasSupersededLists reports whether the folder "replaced" has the lists of a versioned Table, which hold no rows.
func (t *Target) hasSupersededLists(ctx context.Context) (bool, error) {
	entries, err := t.fs.List(ctx, path.Join(t.inside(), replacedName))
	return slices.ContainsFunc(entries, func(e fsys.Info) bool {
		hash, isList := strings.CutSuffix(e.Name, listExtension)
		return isList && len(hash) == len(t.hash()) && strings.Trim(hash, "0123456789abcdef") == ""
	}), err
}
