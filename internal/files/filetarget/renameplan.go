package filetarget

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
)

func (t renamer) planFolder(ctx context.Context, p *planner, staging string, files []sealedFile) error {
	switch old, err := t.oldFiles(ctx); {
	case errors.Is(err, errNotExist):
		p.newFolder(staging, files)
	case err != nil:
		return err
	default:
		if err := t.keepFolderRights(ctx, files, old); err != nil {
			return err
		}
		p.oldFolder(ctx, staging, files, old)
	}
	return nil
}

func (t renamer) planClean(p *planner, _ []sealedFile, other string) {
	p.add(doClean, "remove the folder of the run", step{From: t.inside(), To: other})
}

// newFolder fills the folder "out" and renames it to the target. On some file systems this rename
// could replace a target that another run has just created. There, newFolder creates the target and
// moves the files into it. It does the same for partition folders, which a later run could not merge.
func (p *planner) newFolder(staging string, files []sealedFile) {
	if !fsys.IsExclusive(p.fs) || len(p.Keys) > 0 {
		p.add(doMkdir, "make "+p.at.Name, step{To: p.at.Name})
		p.moveAll(files, p.at.Name, p.at.Name)
		return
	}
	out := path.Join(staging, outName)
	p.add(doMkdir, "make "+out, step{To: out, Unless: p.at.Name})
	p.moveAll(files, out, p.at.Name)
	p.add(doPublish, fmt.Sprintf("rename %s to %s", out, p.at.Name), step{From: out, To: p.at.Name})
}

// oldFolder moves the new files in, and then the old ones away. An old file with the name of a new one
// goes first.
func (p *planner) oldFolder(ctx context.Context, staging string, files []sealedFile, old []fsys.Info) {
	backup := staging
	if len(old) > 0 {
		backup = p.chooseBackup(ctx, staging)
	}
	sealed := make(map[string]string, len(old)) // the new file that needs the name of an old one
	for _, f := range old {
		sealed[f.Name] = ""
	}
	for _, f := range files {
		name := p.finalName(f)
		if _, isTaken := sealed[name]; isTaken {
			sealed[name] = f.path()
		}
	}
	var first, last []step
	away := path.Join(backup, replacedName)
	for _, f := range old {
		s := step{From: path.Join(p.at.Name, f.Name), To: path.Join(away, f.Name), Bytes: f.Size, While: sealed[f.Name]}
		if s.While == "" {
			last = append(last, s)
			continue
		}
		s.To += "." + p.hash() // an earlier run with this id may have moved a file of this name
		first = append(first, s)
	}
	replace := func(steps []step) {
		if len(steps) > 0 {
			p.makeBackupFolder(backup)
			p.makeFolders(away, oldFolders(old))
		}
		for _, s := range steps {
			p.add(doReplace, fmt.Sprintf("move away %s", s.From), s)
		}
	}
	replace(first)
	p.moveAll(files, p.at.Name, p.at.Name)
	replace(last)
	for _, dir := range slices.Backward(p.emptiedFolders(old, files)) {
		p.add(doPrune, "remove the empty folder "+dir, step{From: path.Join(p.at.Name, dir)})
	}
}

// moveAll moves files into dir. finalDir is the name of that folder after the commit.
func (p *planner) moveAll(files []sealedFile, dir, finalDir string) {
	p.makeFolders(dir, p.newFolders(files))
	if len(files) > stepsPerOp && !p.isFileServer() {
		p.moveMany(files, dir, finalDir)
		return
	}
	for _, f := range files {
		name := p.finalName(f)
		s := step{From: f.path(), To: path.Join(dir, name), Final: path.Join(finalDir, name), Bytes: f.bytes}
		p.add(doMove, fmt.Sprintf("rename %s to %s", s.From, s.To), s)
	}
}

// The operations for partitions.
const (
	doMkdirAll = "mkdirs" // To, with its parents
	doSwap     = "swap"   // the old folder To to Final, then From to To
)

// inspect decides whether the partition gets a whole new folder, and checks the permission for the renames.
func (t renamer) inspect(ctx context.Context, s *partitionState, getsFiles bool) error {
	overwrites := s.IsLoaded && t.Mode == Overwrite
	s.isWhole = getsFiles && s.Name != "" && s.dir == path.Join(t.at.Name, s.Name) && (overwrites && !t.EmptiesFirst || !s.exists)
	if s.exists && (s.isWhole || t.Versioned) {
		rights, err := t.lookAtRights(ctx, s.dir)
		if err != nil {
			return err
		}
		s.withheld, s.rights = 0o077&^(rights.Mode&^groupBits|rights.Mask()<<3), &rights
	}
	switch {
	case t.Versioned: // the old folder stays as it is
	case s.isWhole && s.Replaces, s.IsLoaded && !s.exists:
		return mayWrite(ctx, t.fs, path.Dir(s.dir))
	case s.IsLoaded || s.Replaces:
		return mayWrite(ctx, t.fs, s.dir)
	}
	return nil
}

// mayWrite checks the write permission of a folder, or of its nearest existing parent.
func mayWrite(ctx context.Context, f fsys.FS, dir string) error {
	err := fsys.Access(ctx, f, dir, fsys.WriteAndEnter)
	switch {
	case errors.Is(err, fsys.ErrUnsupported):
		return nil
	case errors.Is(err, errNotExist) && dir != "/":
		return mayWrite(ctx, f, path.Dir(dir))
	}
	return err
}

func (t renamer) planPartitions(ctx context.Context, gather, publish *planner, partitions []partitionState) error {
	backup := t.inside()
	if !t.Versioned && slices.ContainsFunc(partitions, func(s partitionState) bool { return s.Replaces }) {
		backup = t.chooseBackup(ctx, t.inside())
		gather.makeBackupFolder(backup)
	}
	for _, s := range partitions {
		if err := Table(t).keepPartitionRights(ctx, s); err != nil {
			return filesource.Classed("write to "+s.Location, err)
		}
		t.planPartition(gather, publish, s, backup)
	}
	return nil
}

// planPartition adds the operations of one partition. A whole new folder is filled in the folder of the run.
func (t renamer) planPartition(gather, publish *planner, s partitionState, backup string) {
	if t.Versioned {
		gather.add(doMkdirAll, "make "+s.newDir, step{To: s.newDir, Withheld: s.withheld, Rights: s.rights})
		gather.moveAll(s.files, s.newDir, s.newDir)
		return
	}
	away := path.Join(backup, replacedName, t.hash(), s.Name)
	if s.isWhole {
		out := path.Join(t.inside(), outName+strconv.Itoa(s.number))
		gather.add(doMkdir, "make "+out, step{To: out, Unless: s.dir, Withheld: s.withheld, Rights: s.rights})
		gather.moveAll(s.files, out, s.dir)
		publish.add(doSwap, fmt.Sprintf("rename %s to %s", out, s.dir), step{From: out, To: s.dir, Final: away, Old: s.oldFiles})
		return
	}
	if !s.exists {
		gather.add(doMkdirAll, "make "+s.dir, step{To: s.dir})
	}
	if s.Replaces {
		gather.add(doMkdirAll, "make "+away, step{To: away})
	}
	for _, e := range s.replaced {
		from := path.Join(s.dir, e.Name)
		publish.add(doReplace, "move away "+from, step{From: from, To: path.Join(away, e.Name), Bytes: e.Size})
	}
	publish.moveAll(s.files, s.dir, s.dir)
}
