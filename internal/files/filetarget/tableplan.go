package filetarget

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Change is what a commit does to a partition.
type Change struct {
	Partition
	// Kept are the old files that stay. Added are the new ones, with Rows rows.
	Kept, Added Content
	Rows        int64
	// KeptFolders are the names of the subfolders that stay.
	KeptFolders []string
	// Replaces says that old files leave the partition.
	Replaces bool
	// Version is the new location in a versioned Table.
	Version string
}

// TablePlan is a commit plan in parts, between which a plugin puts its own operations.
type TablePlan struct {
	// Gather changes nothing that is visible. Publish makes the files visible. Clean removes the
	// folder of the run.
	Gather, Publish, Clean []plugins.Op
	// Empty comes before Publish. It moves all old files away if the table EmptiesFirst.
	Empty   []plugins.Op
	Changes []Change
	// Digest is that of the new files, when they are visible.
	Digest FileDigest
}

// partitionState describes the folder of a partition before the commit.
type partitionState struct {
	Change
	dir      string
	exists   bool
	replaced []fsys.Info
	// isWhole: the partition gets a whole new folder.
	isWhole bool
	// oldFiles are all its files, if it gets a whole new folder or a version.
	oldFiles fileTimes
	// withheld are the permission bits of group and others that the old folder lacks.
	withheld fs.FileMode
	// rights are those of the old folder, if a new one takes its place.
	rights *fsys.Rights
	// number counts the partitions of a commit. files are the new ones, which belong into newDir: dir, or a version.
	number int
	files  []sealedFile
	newDir string
}

// Preview returns what a commit would do to the old files of a partition, or why it would fail.
func (t Table) Preview(ctx context.Context, p Partition) (Change, error) {
	s, err := t.inspectPartition(ctx, p, true)
	return s.Change, filesource.Classed("write to "+p.Location, err)
}

func (t Table) inspectPartition(ctx context.Context, p Partition, getsFiles bool) (s partitionState, err error) {
	s.Partition = p
	if s.dir, err = t.nameOf(ctx, p.Location); err != nil {
		return s, err
	}
	var entries []fsys.Info
	if !p.IsMissing {
		entries, err = t.visible(ctx, s.dir)
		if s.exists = err == nil; ignoreMissing(err) != nil {
			return s, err
		}
	}
	overwrites := p.IsLoaded && t.Mode == Overwrite
	for _, e := range entries {
		switch {
		case overwrites && e.Dir && strings.Contains(e.Name, "="):
			return s, filesource.Fatal(plugins.ReasonExists, "overwrite "+p.Location, "move that folder away",
				fmt.Errorf("it holds %s, which looks like another partition", e.Name))
		case overwrites, t.repeats() && t.isFromEarlierRun(e.Name):
			if err := t.checkRemovable(s.dir, e); err != nil {
				return s, err
			}
			s.replaced, s.Replaces = append(s.replaced, e), true
		case p.IsLoaded && t.Mode == NonConflict && !t.isFromThisRun(e.Name):
			return s, filesource.Fatal(plugins.ReasonExists, "write to "+p.Location, remedy.JobHint("%s", remedy.WriteMode),
				fmt.Errorf("it holds %s, and the job needs an empty target", e.Name))
		default:
			if e.Dir {
				s.KeptFolders = append(s.KeptFolders, e.Name)
			}
			if err := t.walk(ctx, s.dir, e, func(f fsys.Info) { s.Kept.add(f.Size) }); err != nil {
				return s, err
			}
		}
	}
	if err := t.publisher().inspect(ctx, &s, getsFiles); err != nil || !t.Versioned && !s.isWhole {
		return s, err
	}
	s.oldFiles, err = t.timesOf(ctx, s.dir, entries)
	return s, err
}

// PlanPartitions plans the commit. Call Own first. partitions must include the partition of every file
// in the units.
func (t Table) PlanPartitions(ctx context.Context, units []plugins.Manifest, partitions []Partition) (TablePlan, error) {
	var plan TablePlan
	sealed, total, err := t.auditedFiles(ctx, slices.Values(units), len(units))
	if err != nil {
		return plan, err
	}
	t.hasAudited = true
	if err := t.checkStaged(sealed, t.inside()); err != nil {
		return plan, err
	}
	files := map[string][]sealedFile{}
	for _, f := range sealed {
		files[f.partition.Value()] = append(files[f.partition.Value()], f)
	}
	gather, publish, clean := &planner{Target: t.Target}, &planner{Target: t.Target}, &planner{Target: t.Target}
	superseded := map[string]fileTimes{}
	var changed []partitionState
	for i, p := range partitions {
		s, err := t.inspectPartition(ctx, p, len(files[p.Name]) > 0)
		if err != nil {
			return plan, filesource.Classed("write to "+p.Location, err)
		}
		if needsNoVersion := t.Versioned && s.exists && len(files[p.Name]) == 0; !s.Replaces && (!p.IsLoaded || needsNoVersion) {
			continue
		}
		s.number, s.files, s.newDir = i, files[p.Name], s.dir
		for _, f := range s.files {
			s.Added.add(f.bytes)
			s.Rows += f.rows
			plan.Digest.add(p.Name, t.finalName(f), f.bytes)
		}
		if t.Versioned {
			s.newDir = t.versionDir(p.Name)
			s.Version, superseded[s.dir] = t.location(s.newDir), s.oldFiles
		}
		changed = append(changed, s)
		plan.Changes = append(plan.Changes, s.Change)
		delete(files, p.Name)
	}
	if len(files) > 0 {
		return plan, &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("the files of %d partitions have no folder", len(files))}
	}
	if t.Sync != nil {
		hasFiles := slices.ContainsFunc(plan.Changes, func(c Change) bool { return c.IsLoaded && c.Replaces })
		gather.addRecord(hasFiles, total.RowsWritten)
	}
	if err := t.publisher().planPartitions(ctx, gather, publish, changed); err != nil {
		return plan, err
	}
	if t.Versioned {
		gather.makeBackupFolder(t.inside())
		gather.listSuperseded(superseded)
	}
	t.publisher().planClean(clean, sealed, t.inside())
	plan.Gather, plan.Clean = gather.ops, clean.ops
	for _, op := range publish.ops {
		if t.EmptiesFirst && op.Do == doReplace {
			plan.Empty = append(plan.Empty, op)
		} else {
			plan.Publish = append(plan.Publish, op)
		}
	}
	return plan, errors.Join(gather.err, publish.err, clean.err)
}
