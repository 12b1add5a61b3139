package hive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Committer = (*writer)(nil)

// Prepare implements plugins.Committer. It creates or alters the table, so that a refusal comes before any row moves.
func (w *writer) Prepare(ctx context.Context) error {
	if err := w.load(ctx); err != nil {
		return err
	}
	defer w.disconnect() // the commit may be hours away
	if err := w.checkFolderOfNewTable(ctx); err != nil {
		return err
	}
	endForesight := w.foresee()
	_, err := w.previewCommit(ctx)
	if endForesight(); err != nil && !w.deletesFirst() {
		return err
	}
	if err := w.prepareTable(ctx); err != nil {
		return err
	}
	// The folder comes first, so that preSql removes no rows that the run may not replace.
	if err := w.prepareFolder(ctx); err != nil || len(w.config.PreSQL) == 0 {
		return err
	}
	if err := w.runStatements(ctx, "preSql", w.config.PreSQL.For(w.quotedName())); err != nil {
		return err
	}
	if _, err := w.previewCommit(ctx); err != nil || w.planned.IsStaged {
		return err
	}
	return w.folder.Prepare(ctx) // a TRUNCATE has removed the folder
}

func (w *writer) prepareFolder(ctx context.Context) error {
	if w.planned.IsStaged {
		return w.prepareStaging(ctx)
	}
	return w.folder.Prepare(ctx)
}

// withUnalteredTable calls fn with the table, if that still fits the plan.
func (w *writer) withUnalteredTable(ctx context.Context, fn func(*metastore.Client, *metastore.Table) error) error {
	err := w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		t.Storage.Columns = w.foreseen(t.Storage.Columns, true)
		if err := w.unaltered(t); err != nil {
			return err
		}
		return fn(client, t)
	})
	var classed *plugins.Error
	switch {
	case errors.Is(err, metastore.ErrNotFound):
		return w.altered("it was dropped or renamed")
	case errors.As(err, &classed) && classed.Class == plugins.Transient && classed.Hint == "":
		classed.Hint, classed.Advice = remedy.Hint("when the metastore is back, %s completes the run: the sealed files are kept", remedy.Resume.Of(w.setup.Run)).Fields()
	}
	return err
}

// previewCommit says what the commit will do to a static partition, or why it will refuse.
func (w *writer) previewCommit(ctx context.Context) (filetarget.Change, error) {
	if w.planned.isDynamic() {
		return filetarget.Change{}, nil
	}
	name := w.planned.staticName()
	if w.planned.IsStaged && w.planned.IsNew {
		return filetarget.Change{}, nil
	} else if w.planned.IsStaged {
		return filetarget.Change{}, w.refuseConflict(ctx, map[string]bool{name: true})
	}
	var stored map[string]*metastore.Partition
	if !w.planned.IsNew && !w.isNewPartitionOfPlannedTable(ctx) {
		var err error
		if stored, err = w.loadable(ctx, map[string]bool{name: true}, false); err != nil {
			return filetarget.Change{}, err
		}
	}
	isMissing, err := w.previewNewPartition(ctx, name, stored)
	if err != nil {
		return filetarget.Change{}, err
	}
	change, err := w.folder.Preview(ctx, filetarget.Partition{Name: name, Location: w.locationOf(name, stored), IsLoaded: true, IsMissing: isMissing})
	if err != nil {
		return change, err
	}
	return change, cmp.Or(w.checkKeptFolders(change), w.checkImmutable(change))
}

// isNewPartitionOfPlannedTable reports whether the table need not be read again before the commit. That is the usual night: the
// plan has just seen the table, no statement of the run changes it, and it lacks the partition.
func (w *writer) isNewPartitionOfPlannedTable(ctx context.Context) bool {
	isChanged := w.planned.Before != nil || len(w.config.PreSQL) > 0
	return !isChanged && time.Since(w.setup.Planned) < metastore.MaxTableAge && w.hasOnlyOtherPartitions(ctx)
}

// previewNewPartition checks the folder of a partition that is not stored. Without its plan, a run cannot know the files of
// its own stopped commit. So it leaves the check to Prepare if it has begun before.
func (w *writer) previewNewPartition(ctx context.Context, name string, stored map[string]*metastore.Partition) (isMissing bool, _ error) {
	if stored[name] != nil {
		return false, nil
	}
	if w.setup.Planned.IsZero() && !w.planned.IsNew {
		if hasBegun, err := w.folder.HasRunFolder(ctx); hasBegun || err != nil {
			return false, err
		}
	}
	missing, err := w.checkFoldersOfNewPartitions(ctx, []string{name})
	return missing[name], err
}

// locationOf returns the folder of a partition, which may be a new one.
func (w *writer) locationOf(name string, stored map[string]*metastore.Partition) string {
	if p := stored[name]; p != nil {
		return p.Storage.Location
	}
	if w.folder.Versioned && name != "" {
		return w.folder.Placeholder(name)
	}
	return strings.TrimSuffix(w.planned.Location+"/"+name, "/")
}

// loadable returns the loaded partitions that already exist. It refuses one whose old files are incompatible with the
// new ones. withOthers adds the other partitions of the table.
func (w *writer) loadable(ctx context.Context, loaded map[string]bool, withOthers bool) (stored map[string]*metastore.Partition, _ error) {
	err := w.withUnalteredTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		if stored, err = w.findPartitions(ctx, client, t, func(name string) bool { return withOthers || loaded[name] }); err != nil {
			return err
		}
		for name, p := range stored {
			if !loaded[name] {
				continue
			}
			if isPattern(p.Storage.Location) {
				return w.fatal(plugins.ReasonConfig, patternHint, "partition %s: %s", name, patternProblem(p.Storage.Location))
			}
			if err := w.checkAppend(t, name, p); err != nil {
				return err
			}
		}
		return nil
	})
	return stored, err
}

// checkAppend refuses to add files to a partition whose old files the table's definition does not describe.
func (w *writer) checkAppend(t *metastore.Table, name string, p *metastore.Partition) error {
	var difference string
	switch f, err := w.formatOf(t, p.Storage, ""); {
	case w.config.mode != filetarget.Append:
		return nil
	case err != nil, f != w.planned.Format, !beginsWith(t.Storage.Columns, w.foreseen(p.Storage.Columns, false)):
		difference = "other columns or another format"
	case w.planned.Buckets.Count > 0 && bucketingOf(t, p.Storage) != w.planned.Buckets:
		difference = "other buckets"
	case p.Storage.IsSkewed:
		return w.fatal(plugins.ReasonSchema, "", "partition %s keeps skewed values in their own folders; %s", name, w.loadWorkaround(t))
	default:
		return nil
	}
	return w.fatal(plugins.ReasonSchema, "overwrite the partition, or alter it to match the table",
		"partition %s has %s than the table, so rows cannot be appended", name, difference)
}

// findPartitions returns the wanted partitions by their canonical names: the rows of month=3 belong
// into an existing month=03. A table without partition keys is its own partition "".
func (w *writer) findPartitions(ctx context.Context, client *metastore.Client, t *metastore.Table, isWanted func(string) bool) (map[string]*metastore.Partition, error) {
	names, err := partitionNames(ctx, client, t)
	if err != nil {
		return nil, err
	}
	canonicalName := func(name string) string {
		return metastore.Directory(t.PartitionKeys, canonicalValues(t.PartitionKeys, name))
	}
	found, err := partitionsOf(ctx, client, t, slices.DeleteFunc(names, func(name string) bool { return !isWanted(canonicalName(name)) }))
	stored := make(map[string]*metastore.Partition, len(found))
	for name, p := range found {
		if name = canonicalName(name); stored[name] != nil {
			return nil, w.fatal(plugins.ReasonExists, "drop one of them", "the partitions %q and %q have the same values", p.Values, stored[name].Values)
		}
		stored[name] = p
	}
	return stored, err
}

// Plan implements plugins.Committer.
func (w *writer) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	if err := w.load(ctx); err != nil {
		return nil, err
	}
	loaded := map[string]bool{}
	if !w.planned.isDynamic() {
		loaded[w.planned.staticName()] = true
	}
	for _, unit := range units {
		for _, f := range unit.Files {
			loaded[f.Partition] = true
			if err := w.limitPartitions(len(loaded), f.Partition); err != nil {
				return nil, err
			}
		}
	}
	plan := w.planFiles
	if w.planned.IsStaged {
		plan = w.planStaged
	}
	ops, err := plan(ctx, units, loaded)
	if err != nil {
		return nil, err
	}
	return w.withPostSQL(ops)
}

// planFiles returns the operations that put the files into the loaded partitions.
func (w *writer) planFiles(ctx context.Context, units []plugins.Manifest, loaded map[string]bool) ([]plugins.Op, error) {
	if err := w.folder.Own(ctx); err != nil {
		return nil, err
	}
	if err := w.addLostPartitions(ctx, loaded); err != nil {
		return nil, err
	}
	// An earlier run with this id may have put the same rows into other partitions.
	stored, err := w.loadable(ctx, loaded, w.folder.Repeats() && (w.planned.isDynamic() || w.config.PartitionType != ""))
	if err != nil {
		return nil, err
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(loaded)), maps.Keys(stored))
	slices.Sort(names)
	added := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return stored[name] != nil })
	isMissing, err := w.checkFoldersOfNewPartitions(ctx, added)
	if err != nil {
		return nil, err
	}
	var partitions []filetarget.Partition
	for _, name := range slices.Compact(names) {
		partitions = append(partitions, filetarget.Partition{Name: name, Location: w.locationOf(name, stored), IsLoaded: loaded[name],
			IsMissing: isMissing[name]})
	}
	plan, err := w.folder.PlanPartitions(ctx, units, partitions)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(w.checkKeptFolders(plan.Changes...), w.checkImmutable(plan.Changes...)); err != nil {
		return nil, err
	}
	if err := w.planVersion(ctx, &plan); err != nil {
		return nil, err
	}
	w.removeDroppedRecords(ctx)
	w.hasPlannedCommit = true
	var uncount, register []plugins.Op
	for changes := range slices.Chunk(plan.Changes, partitionsPerOp) {
		data, err := json.Marshal(w.entriesOf(changes, stored))
		if err != nil {
			return nil, err
		}
		what := strings.TrimSpace(w.fullName() + " " + changes[0].Name)
		if len(changes) > 1 {
			what += fmt.Sprintf(" and %d more", len(changes)-1)
		}
		if w.folder.Versioned {
			register = append(register, plugins.Op{Do: doSwitch, Label: "switch the location of " + what, Output: w.fullName(), Data: data})
			continue
		}
		uncount = append(uncount, plugins.Op{Do: doUncount, Label: "remove the row counts of " + what, Data: data})
		register = append(register, plugins.Op{Do: doRegister, Label: "register the files of " + what, Output: w.fullName(), Data: data})
	}
	rebuild, err := w.planRebuild(ctx, w.entriesOf(plan.Changes, stored))
	if w.folder.Versioned {
		return slices.Concat(plan.Gather, plan.Publish, rebuild, register, plan.Clean), err
	}
	return slices.Concat(plan.Gather, uncount, plan.Empty, rebuild, plan.Publish, register, plan.Clean), err
}

// Apply implements plugins.Committer.
func (w *writer) Apply(ctx context.Context, op plugins.Op) error {
	if err := w.load(ctx); err != nil {
		return err
	}
	switch op.Do {
	case doInsert:
		return w.insert(ctx, op)
	case doUnstage:
		return w.unstage(ctx)
	case doPostSQL:
		return w.runPostSQL(ctx, op)
	}
	if isPlaced, err := w.isPlaced(ctx); isPlaced || err != nil {
		return err
	}
	if op.Do == doBeginSync {
		return w.beginSync(ctx, op)
	}
	if op.Do != doUncount && op.Do != doRegister && op.Do != doSwitch && op.Do != doRebuild {
		return w.folder.Apply(ctx, op)
	}
	var entries []entry
	if err := json.Unmarshal(op.Data, &entries); err != nil {
		return &plugins.Error{Class: plugins.Bug, Err: err}
	}
	if op.Do == doUncount && w.hasNoRowCounts(entries) {
		return nil
	}
	return w.withUnalteredTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		switch op.Do {
		case doUncount:
			return w.clearRowCounts(ctx, client, t, entries)
		case doRebuild:
			return w.rebuild(ctx, client, t, entries)
		case doSwitch:
			return w.switchLocations(ctx, client, t, entries)
		}
		return w.register(ctx, client, t, entries)
	})
}

// Fence implements plugins.Committer.
func (w *writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if err := w.load(ctx); err != nil {
		return w.unlessUnplanned(err)
	}
	return w.folder.Fence(ctx, generation, adopted)
}

// Abort implements plugins.Committer. A table that the run has created stays.
func (w *writer) Abort(ctx context.Context) error {
	if err := w.load(ctx); err != nil {
		return w.unlessUnplanned(err)
	}
	if w.planned.IsStaged {
		return w.unstage(ctx)
	}
	return w.folder.Abort(ctx)
}

// unlessUnplanned drops the error of a run that was refused before it had a plan: it has written nothing.
func (w *writer) unlessUnplanned(err error) error {
	if w.setup.Survey == "" && plugins.ClassOf(err) == plugins.Fatal {
		return nil
	}
	return err
}

// Audit is plugins.TargetInfo.Audit.
func (w *writer) Audit(ctx context.Context, units []plugins.Manifest) error {
	if err := w.load(ctx); err != nil {
		return err
	}
	return w.folder.Audit(ctx, units)
}

// CheckCommit is plugins.TargetInfo.CheckCommit.
func (w *writer) CheckCommit(ctx context.Context, ops []plugins.Op) error {
	if err := w.load(ctx); err != nil {
		return err
	}
	if isPlaced, err := w.isPlaced(ctx); isPlaced || err != nil {
		return err
	}
	return w.folder.CheckCommit(ctx, ops)
}

var _ commitstatus.Reporter = (*writer)(nil)

// CommitStatus implements commitstatus.Reporter.
func (w *writer) CommitStatus(ctx context.Context) (status commitstatus.Status, err error) {
	if err := w.load(ctx); err != nil {
		return status, err
	}
	if !w.planned.IsStaged {
		status.IsPublished, err = w.isPlaced(ctx)
		return status, err
	}
	status.IsPublished, err = w.hasNote(ctx, noteInserted)
	status.IsStaged = !status.IsPublished
	return status, err
}

// DuplicateRows is plugins.TargetInfo.DuplicateRows.
func (w *writer) DuplicateRows(ctx context.Context, ops []plugins.Op) (string, error) {
	if err := w.load(ctx); err != nil || w.deletesFirst() && ledger.RemovesRecentRows(w.removalByStatements()) {
		return "", err
	}
	if !w.planned.IsStaged {
		return w.folder.DuplicateRows(ctx, ops)
	}
	if w.config.mode != filetarget.Append {
		return "", nil
	}
	rows, err := w.countLoaded(ctx, 1)
	if rows == 0 || err != nil {
		return "", err
	}
	return "the rows that it has inserted into " + w.fullName() + ", which Hive cannot tell from others", nil
}

var _ plugins.NotebookUser = (*writer)(nil)

// The notes of a commit. A successor applies the commit plan from its beginning, but HiveServer2 changes what
// the earlier operations look for.
const (
	// notePlaced says that the operations on files and on the metastore are done.
	notePlaced = "placed"
	// noteInserted says that doInsert is done, so that its checkpoint table may be gone.
	noteInserted = "inserted"
)

// UseNotebook implements plugins.NotebookUser.
func (w *writer) UseNotebook(notes plugins.Notebook) { w.notes = notes }

func (w *writer) addNote(ctx context.Context, name string) error {
	if err := w.notes.Add(ctx, name); !errors.Is(err, fs.ErrExist) {
		return filesource.Classed("write a note of the run", err)
	}
	return nil
}

func (w *writer) hasNote(ctx context.Context, name string) (bool, error) {
	there, err := w.notes.Has(ctx, name)
	return there, filesource.Classed("read a note of the run", err)
}

// isPlaced looks for notePlaced.
func (w *writer) isPlaced(ctx context.Context) (bool, error) {
	if !w.planned.IsStaged && len(w.config.PostSQL) == 0 {
		return false, nil
	}
	return w.hasNote(ctx, notePlaced)
}
