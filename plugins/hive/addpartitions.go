package hive

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// The operations of a commit plan that change the metastore. Their data is a list of entries.
const (
	doUncount  = "uncount"
	doRegister = "register"
	doSwitch   = "switch"
)

// partitionsPerOp is how many partitions the metastore changes in one transaction.
const partitionsPerOp = 1000

// entry is a partition as it should be after the commit.
type entry struct {
	// Name is spelled as in the metastore.
	Name       string               `json:"name"`
	Location   string               `json:"location"`
	IsLoaded   bool                 `json:"loaded"`
	Statistics metastore.Statistics `json:"statistics"`
	// Version is the folder that a switch puts in the place of Location.
	Version string `json:"version,omitempty"`
	// Existed says that the metastore had the partition before the commit.
	Existed bool `json:"existed,omitempty"`
}

// describe gives a partition its location and statistics. New files have the table's columns and format.
func (e entry) describe(p *metastore.Partition, t *metastore.Table, location string) {
	if e.IsLoaded {
		p.Storage = t.Storage
	}
	p.Storage.Location, p.Parameters = location, e.Statistics.In(p.Parameters)
}

func entryNames(entries []entry) []string {
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name
	}
	return names
}

// entriesOf computes the statistics. It trusts an old row count only if the stored numbers
// of files and bytes still match, because other tools add files without updating the
// metastore.
func (w *writer) entriesOf(changes []filetarget.Change, stored map[string]*metastore.Partition) []entry {
	entries := make([]entry, len(changes))
	for i, c := range changes {
		e := entry{Name: c.Name, Location: c.Location, IsLoaded: c.IsLoaded, Version: c.Version,
			Statistics: metastore.Statistics{Rows: -1, Files: c.Kept.Files + c.Added.Files, Bytes: c.Kept.Bytes + c.Added.Bytes}}
		old := metastore.Statistics{Rows: -1}
		if p := stored[c.Name]; p != nil {
			e.Name, e.Existed, old = metastore.Directory(w.planned.Keys, p.Values), true, metastore.StatisticsOf(p.Parameters)
		}
		if c.Kept.Bytes == 0 {
			e.Statistics.Rows = c.Rows
		} else if old.Rows > 0 && old.Files == c.Kept.Files && old.Bytes == c.Kept.Bytes {
			e.Statistics.Rows = old.Rows + c.Rows
		}
		entries[i] = e
	}
	return entries
}

// unmoved returns an error if a partition is no longer where the plan puts its files.
func (w *writer) unmoved(entries []entry, stored map[string]*metastore.Partition) error {
	for _, e := range entries {
		if p := stored[e.Name]; p != nil && !sameLocation(p.Storage.Location, e.Location) {
			return w.altered("the location " + e.Location + " has become " + p.Storage.Location)
		}
	}
	return nil
}

// clearRowCounts removes row counts before files change, so that no query uses a stale count, even
// after a crash. It also alters partitions without a count, so that a missing privilege
// stops the commit early.
func (w *writer) clearRowCounts(ctx context.Context, client *metastore.Client, t *metastore.Table, entries []entry) error {
	stored, err := partitionsOf(ctx, client, t, entryNames(entries))
	if err != nil {
		return err
	}
	if err := w.unmoved(entries, stored); err != nil {
		return err
	}
	var lost []string // since the commit was planned
	for _, e := range entries {
		if e.Existed && stored[e.Name] == nil {
			lost = append(lost, e.Name)
		}
	}
	if _, err := w.checkFoldersOfNewPartitions(ctx, lost); err != nil {
		return err
	}
	if err := clearTableRowCount(ctx, client, t); err != nil {
		return err
	}
	for _, p := range stored {
		p.Parameters = metastore.WithoutRows(p.Parameters)
	}
	return alterPartitions(ctx, client, t, slices.Collect(maps.Values(stored)))
}

// hasNoRowCounts reports whether clearRowCounts would find nothing to do, because this writer has just planned the commit.
// The files of a new partition become visible only in register, which reads the table again.
func (w *writer) hasNoRowCounts(entries []entry) bool {
	if !w.hasPlannedCommit || w.planned.Way == byRebuild || slices.ContainsFunc(entries, func(e entry) bool { return e.Existed }) {
		return false
	}
	return len(metastore.WithoutRows(w.lastRead.Parameters)) == len(w.lastRead.Parameters)
}

// clearTableRowCount removes the row count of all partitions together, which Impala and Spark store in the table.
func clearTableRowCount(ctx context.Context, client *metastore.Client, t *metastore.Table) error {
	left := metastore.WithoutRows(t.Parameters)
	if len(t.PartitionKeys) == 0 || len(left) == len(t.Parameters) {
		return nil
	}
	t.Parameters = left
	return client.AlterTable(ctx, t)
}

// register adds the partitions and sets their statistics.
func (w *writer) register(ctx context.Context, client *metastore.Client, t *metastore.Table, entries []entry) error {
	old := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return !e.Existed })
	stored, err := partitionsOf(ctx, client, t, entryNames(old))
	if err != nil {
		return err
	}
	if err := w.addMissing(ctx, client, t, entries, stored, func(e entry) string { return e.Location }); err != nil {
		return err
	}
	if err := w.unmoved(entries, stored); err != nil {
		return err
	}
	var all, outdated []*metastore.Partition
	for _, e := range entries {
		p := stored[e.Name]
		all = append(all, p)
		if !e.isAddedAs(p, t) {
			e.describe(p, t, p.Storage.Location)
			outdated = append(outdated, p)
		}
	}
	if err := w.store(ctx, client, t, outdated); err != nil {
		return err
	}
	if err := w.storeCorrections(ctx, client, t, all); err != nil {
		return err
	}
	w.fireInsertEvents(ctx, client, t, entries)
	if name := w.planned.staticName(); !w.planned.isDynamic() && stored[name] != nil {
		w.registered = map[string]*metastore.Partition{name: stored[name]}
	}
	return nil
}

// isAddedAs reports whether a new partition needs no further change. A metastore may drop the row count when it adds the
// partition, and somebody else may have added it first.
func (e entry) isAddedAs(p *metastore.Partition, t *metastore.Table) bool {
	hasStatistics := e.Statistics.Rows >= 0 && metastore.StatisticsOf(p.Parameters) == e.Statistics
	return !e.Existed && hasStatistics && p.Storage.HasFormatOf(t.Storage)
}

// fireInsertEvents sends an INSERT event for each partition that existed. Without it Impala keeps its list of the old files.
// A new partition and a new location have their own events. The rows are visible, so a failure is only a warning.
func (w *writer) fireInsertEvents(ctx context.Context, client *metastore.Client, t *metastore.Table, entries []entry) {
	for _, e := range entries {
		if !e.Existed {
			continue
		}
		var values []string
		if e.Name != "" {
			values = metastore.ValuesOf(e.Name)
		}
		if err := client.FireInsert(ctx, t, values, e.IsLoaded && w.config.mode == filetarget.Overwrite); err != nil {
			w.setup.Log.Warn("Impala may not see the new files", "err", err, "hint", "run in Impala: REFRESH "+w.quotedName())
			return
		}
	}
}

// addMissing creates the partitions that are not in stored, in one call, and adds them to stored.
func (w *writer) addMissing(ctx context.Context, client *metastore.Client, t *metastore.Table, entries []entry,
	stored map[string]*metastore.Partition, locationOf func(entry) string) error {
	var names []string
	var missing, counted []*metastore.Partition
	for _, e := range entries {
		if stored[e.Name] != nil {
			continue
		}
		p := metastore.PartitionAt(locationOf(e), metastore.ValuesOf(e.Name)...)
		names = append(names, e.Name)
		missing = append(missing, p)
		if e.Version == "" { // a switch stores the statistics together with the new location
			p.Parameters = e.Statistics.InNewPartition()
			counted = append(counted, p)
		}
	}
	if missing == nil {
		return nil
	}
	if !w.hasPlannedCommit { // else it has just seen the folders, and storeCorrections finds what others have added since
		if _, err := w.correct(ctx, counted); err != nil {
			return err
		}
	}
	added, err := client.EnsurePartitions(ctx, t, missing...)
	if err != nil {
		return err
	}
	for _, name := range names {
		if stored[name] = added[name]; added[name] == nil {
			return w.fatal(plugins.ReasonChanged, "check the character set and the collation of the metastore's database, then resume the run",
				"the metastore has accepted partition %s, but does not return it", name)
		}
	}
	return nil
}

// store writes partitions to the metastore, in one call.
func (w *writer) store(ctx context.Context, client *metastore.Client, t *metastore.Table, partitions []*metastore.Partition) error {
	if _, err := w.correct(ctx, partitions); err != nil {
		return err
	}
	if err := w.folder.CheckOwner(ctx); err != nil {
		return err
	}
	return alterPartitions(ctx, client, t, partitions)
}

// storeCorrections follows store. Another run may have appended and registered its files while store was at work.
func (w *writer) storeCorrections(ctx context.Context, client *metastore.Client, t *metastore.Table, partitions []*metastore.Partition) error {
	changed, err := w.correct(ctx, partitions)
	if err != nil {
		return err
	}
	return alterPartitions(ctx, client, t, changed)
}

// correct updates and returns the partitions whose statistics differ from their folders.
// Another writer has changed them, so their row count becomes unknown.
func (w *writer) correct(ctx context.Context, partitions []*metastore.Partition) (changed []*metastore.Partition, _ error) {
	for _, p := range partitions {
		now, err := w.folder.Measure(ctx, p.Storage.Location)
		if err != nil {
			return nil, err
		}
		if s := metastore.StatisticsOf(p.Parameters); s.Files != now.Files || s.Bytes != now.Bytes {
			p.Parameters = metastore.Statistics{Rows: -1, Files: now.Files, Bytes: now.Bytes}.In(p.Parameters)
			changed = append(changed, p)
		}
	}
	return changed, nil
}
