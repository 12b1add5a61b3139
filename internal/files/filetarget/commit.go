package filetarget

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Prepare implements plugins.Committer. It checks that the target may be written, and creates the
// folder of the run. If that folder exists, it changes no file.
func (t *Target) Prepare(ctx context.Context) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	switch _, err := t.staging(ctx); {
	case err == nil: // a kill may have left it open
		return filesource.Classed(t.at.String(), t.closeStaging(ctx, t.listOldFiles))
	case !errors.Is(err, errNotExist):
		return filesource.Classed(t.at.String(), err)
	}
	info, err := t.fs.Stat(ctx, t.at.Name)
	switch {
	case errors.Is(err, errNotExist):
		return filesource.Classed(t.at.String(), t.publisher().prepareNew(ctx))
	case err != nil:
		return filesource.Classed(t.at.String(), err)
	case !info.Dir:
		return filesource.Fatal(plugins.ReasonConfig, "", "name a folder", fmt.Errorf("%s is a file", t.at))
	}
	if err := t.refuseTable(ctx); err != nil {
		return err
	}
	if _, err := t.replaced(ctx); err != nil {
		return err
	}
	return filesource.Classed(t.at.String(), t.prepareInside(ctx, t.listOldFiles))
}

// prepareInside creates the folder of the run in the target. listOld is for closeStaging.
func (t *Target) prepareInside(ctx context.Context, listOld func(context.Context) (string, []fsys.Info, error)) error {
	name := t.publisher().stagingPlaces()[0]
	isPrivate, err := fsys.MkdirPrivateOrForWriters(ctx, t.fs, name)
	if err != nil {
		return err
	}
	if !isPrivate {
		return t.closeStaging(ctx, listOld)
	}
	t.found = stagingFolder{name: name, isPrivate: true}
	return nil
}

// replaced lists the old files that the commit moves away, because of the mode or because the run has
// read their rows again. It fails if the mode does not allow the target's content.
func (t *Target) replaced(ctx context.Context) ([]fsys.Info, error) {
	var own []fsys.Info
	if t.repeats() {
		var err error
		if own, err = t.ownFiles(ctx); err != nil {
			return nil, filesource.Classed("list target", err)
		}
	}
	if t.Mode == Append {
		return own, cmp.Or(t.refuseTakenName(ctx), t.refuseOtherLayout(ctx))
	}
	files, folders, err := t.listExisting(ctx)
	if err != nil {
		return nil, err
	}
	if t.repeats() {
		files = slices.DeleteFunc(files, func(f fsys.Info) bool { return t.isFromEarlierRun(f.Name) })
	}
	op := t.at.String()
	if t.Mode == NonConflict && len(files)+len(folders) > 0 {
		first, hint := append(files, folders...)[0].Name, remedy.JobHint("%s, or choose another path", remedy.WriteMode)
		if t.Single.Name != "" {
			hint = moveOrOverwriteHint
		}
		return nil, filesource.Fatal(plugins.ReasonExists, op, hint,
			fmt.Errorf("it holds %d files and %d folders (%s ...), and the job needs an empty target", len(files), len(folders), first))
	}
	if t.Mode == Overwrite && len(folders) > 0 {
		return nil, filesource.Fatal(plugins.ReasonExists, op, "name the folder of one partition",
			fmt.Errorf("it holds the folder %s: only the files of one folder are overwritten", folders[0].Name))
	}
	for _, f := range files {
		if err := t.checkRemovable(t.at.Name, f); err != nil {
			return nil, err
		}
	}
	if err := t.checkReplacedSingle(ctx, files); err != nil {
		return nil, err
	}
	return append(own, files...), nil
}

// checkRemovable refuses an old file or folder in dir that the plan of a commit cannot name.
func (t *Target) checkRemovable(dir string, old fsys.Info) error {
	return filesource.CheckUTF8("replace the old files", t.location(path.Join(dir, old.Name)))
}

// Plan implements plugins.Committer. It checks all sealed files first, so a missing file stops the run
// before anything is visible.
func (t *Target) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	return t.PlanStream(ctx, slices.Values(units), len(units))
}

var _ plugins.StreamPlanner = (*Target)(nil)

// PlanStream is Plan for n units in any order, which need not be in memory together. Package am/commit prefers it, so
// a type that embeds a Target must override both methods or neither.
func (t *Target) PlanStream(ctx context.Context, units iter.Seq[plugins.Manifest], n int) ([]plugins.Op, error) {
	files, total, err := t.auditedFiles(ctx, units, n)
	if err != nil {
		return nil, err
	}
	staging, err := t.staging(ctx)
	if err != nil {
		return nil, filesource.Classed(t.at.String(), err)
	}
	if files, err = t.outputFiles(ctx, files, staging); err != nil {
		return nil, filesource.Classed(t.at.String(), err)
	}
	if err := t.own(ctx); err != nil {
		return nil, err
	}
	if err := t.checkPartitions(ctx, staging, files); err != nil {
		return nil, err
	}
	p := &planner{Target: t}
	if t.Sync != nil {
		old, err := t.replaced(ctx)
		if err != nil {
			return nil, err
		}
		p.addRecord(len(old) > 0, total.RowsWritten)
		p.ops[len(p.ops)-1].Identity = t.identityOfSealed(files)
	}
	markers := t.markerNames(files)
	for _, name := range slices.Backward(markers) {
		if name == t.Markers.File || t.Single.Name != "" {
			p.add(doUnmark, "remove the marker "+name, step{From: path.Join(t.at.Name, name)})
		}
	}
	if err := t.publisher().planFolder(ctx, p, staging, files); err != nil {
		return nil, filesource.Classed(t.at.String(), err)
	}
	for _, name := range markers { // after all moves, because a receiver may take a file away when it sees its marker
		p.add(doMark, "write the marker "+name, step{To: path.Join(t.at.Name, name)})
	}
	if t.SuccessFile {
		p.success(total, len(files))
	}
	if t.keepsReceipt && total.RowsWritten > 0 {
		p.add(doReceipt, "write the receipt of the run", step{To: t.receiptName(), Text: t.hash()})
	}
	t.publisher().planClean(p, files, t.beside())
	return p.ops, p.err
}

// oldFiles lists the files that the commit replaces. It returns errNotExist if there is no target.
func (t *Target) oldFiles(ctx context.Context) ([]fsys.Info, error) {
	info, err := t.fs.Stat(ctx, t.at.Name)
	if err != nil {
		return nil, err
	}
	if !info.Dir {
		return nil, fmt.Errorf("%s has become a file", t.at)
	}
	return t.replaced(ctx)
}

// markerNames returns the markers of the files, and then that of the folder.
func (t *Target) markerNames(files []sealedFile) (names []string) {
	if t.Markers.Suffix != "" {
		for _, f := range files {
			names = append(names, t.finalName(f)+t.Markers.Suffix)
		}
	}
	if t.Markers.File != "" {
		names = append(names, t.Markers.File)
	}
	return names
}

func (p *planner) success(total plugins.Counters, files int) {
	text := fmt.Sprintf("{\"run\":%q,\"rows\":%d,\"bytes\":%d,\"files\":%d}\n", p.Run, total.RowsWritten, total.BytesWritten, files)
	to := path.Join(p.at.Name, successName)
	p.add(doWrite, "write "+to, step{To: to, Text: text})
}

// Apply implements plugins.Committer. It skips an operation that is already done. If the files match
// neither the state before nor after it, a Fatal error says what was expected.
func (t *Target) Apply(ctx context.Context, op plugins.Op) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	steps, err := stepsOf(op)
	if err == nil {
		err = t.checkOwner(ctx)
	}
	if err == nil {
		err = t.noteCommit(ctx, op)
	}
	if err != nil {
		return filesource.Classed("", err)
	}
	switch s := steps[0]; op.Do {
	case doMkdir:
		err = t.applyMkdir(ctx, s)
	case doMkdirAll:
		if err = fsys.MkdirAllShared(ctx, t.fs, path.Dir(s.To), dirPerm); err == nil {
			err = t.applyMkdir(ctx, s)
		}
	case doPrune:
		err = t.removeIfEmpty(ctx, s.From)
	case doUnmark:
		err = ignoreMissing(t.fs.Remove(ctx, s.From))
	case doWrite:
		if op.Record != nil {
			err = t.writeRecord(ctx, s.To, op.Record.New)
		} else {
			err = t.publisher().writeWhole(ctx, s.To, []byte(s.Text))
		}
	case doReceipt:
		err = t.writeReceipt(ctx, s)
	case doClean:
		err = errors.Join(t.disown(ctx), t.publisher().apply(ctx, op.Do, steps))
	default:
		err = t.publisher().apply(ctx, op.Do, steps)
	}
	return filesource.Classed("", err) // the caller knows the label
}

func (t *Target) applyMkdir(ctx context.Context, s step) error {
	var err error
	if perm := dirPerm &^ s.Withheld; t.isInPrivateStaging(s.To) { // out becomes the target, so it gets the target's permissions
		err = fsys.EnsureDir(ctx, t.fs, s.To, perm)
	} else {
		err = fsys.MkdirShared(ctx, t.fs, s.To, perm)
	}
	if err == nil && s.Rights != nil {
		err = t.keepRightsOfFolder(ctx, s.To, *s.Rights)
	}
	if errors.Is(err, errNotExist) && s.Unless != "" {
		if there, lookErr := fsys.Exists(ctx, t.fs, s.Unless); there || lookErr != nil {
			return lookErr // the commit has already ended
		}
	}
	return err
}
