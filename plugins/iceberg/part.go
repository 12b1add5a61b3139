package iceberg

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// With KEY=VALUE in the setting partition, a run loads only the rows that have this value. The table must be partitioned by
// that column, so that each file lies inside the part or outside of it.

// partFilter has the value that the files of the part have at each place of their tuple.
type partFilter map[int][]byte

func (f partFilter) matches(e entry) bool {
	values := splitTuple(e.tuple)
	for at, want := range f {
		if values[at] == nil || !bytes.Equal(values[at], want) {
			return false
		}
	}
	return true
}

// filterOf returns the filter for the files of a spec. It is nil if that spec does not keep the part apart from other rows.
func (m *metadata) filterOf(part plugins.Part, spec partitionSpec) (partFilter, error) {
	types, err := m.partitionType(spec)
	if err != nil {
		return nil, err
	}
	filter := partFilter{}
	for _, v := range part {
		at := slices.IndexFunc(spec.Fields, func(p partitionField) bool {
			source, _ := m.field(p.Source)
			return strings.EqualFold(source.Name, v.Column) && (p.Transform == "identity" || p.Transform == "day" && source.Type.name == "date")
		})
		if at < 0 {
			return nil, nil
		}
		column := types.Parts[at].Value
		column.Name = v.Column
		value, err := v.In(column)
		if err != nil {
			return nil, err
		}
		filter[at] = lake.AppendValue(nil, types.Parts[at], value, 0)
	}
	return filter, nil
}

// checkPart refuses a table that is not partitioned by the columns of the part.
func (w *writer) checkPart() error {
	d := w.design
	filter, err := d.filterOf(w.config.part, d.spec(d.SpecID))
	if filter != nil || err != nil {
		return err
	}
	return fault.Fatal(plugins.ReasonConfig, "let Spark add that partition with ALTER TABLE ADD PARTITION FIELD, or load a new table",
		"%s is not partitioned by the columns of %s, so its files mix those rows with others", w.subject(), w.config.part)
}

// inPart returns the files that belong to a part. It fails if a data file may mix rows of the part with other rows.
func (t *table) inPart(m *metadata, part plugins.Part, files []entry) (found []entry, err error) {
	filters := map[int]partFilter{}
	for _, e := range files {
		filter, isKnown := filters[e.spec]
		if !isKnown {
			if filter, err = m.filterOf(part, m.spec(e.spec)); err != nil {
				return nil, err
			}
			filters[e.spec] = filter
		}
		if filter == nil && e.Content == contentData {
			return nil, fault.Fatal(plugins.ReasonSchema, "let Spark call rewrite_data_files with rewrite-all, after it has partitioned the table by these columns",
				"%s has files that may mix the partition %s with other rows", t.subject(), part)
		}
		if filter != nil && filter.matches(e) {
			found = append(found, e)
		}
	}
	return found, nil
}

// readablePart is inPart for a caller that reads the rows. It also fails for a delete file that applies to all partitions,
// because no part has it. An empty part has all files.
func (t *table) readablePart(m *metadata, part plugins.Part, files []entry) ([]entry, error) {
	if len(part) == 0 {
		return files, nil
	}
	isGlobal := func(e entry) bool { return e.Content != contentData && len(m.spec(e.spec).Fields) == 0 }
	if slices.ContainsFunc(files, isGlobal) {
		return nil, fault.Fatal(plugins.ReasonSchema, "let Spark call rewrite_data_files with rewrite-all and remove-dangling-deletes",
			"%s has deletes for all its partitions, so weft cannot read only the partition %s", t.subject(), part)
	}
	return t.inPart(m, part, files)
}

// pathsInPart returns the files that a part has in a snapshot.
func (w *writer) pathsInPart(ctx context.Context, part plugins.Part, snapshot int64) (map[string]bool, error) {
	m := w.design.metadata
	files, err := w.liveFiles(ctx, m, m.snapshot(snapshot))
	if err != nil {
		return nil, err
	}
	files, err = w.readablePart(m, part, files)
	paths := map[string]bool{}
	for _, e := range files {
		paths[e.Path] = true
	}
	return paths, err
}

// hasFilesOf reports whether the rows that a sync compares are still in the files of a snapshot. The loads of other parts
// do not count.
func (w *writer) hasFilesOf(ctx context.Context, snapshot int64) (bool, error) {
	d := w.design
	if _, isKnown := d.since(snapshot); d.Current == snapshot || len(w.config.part) == 0 || !isKnown {
		return d.Current == snapshot, nil
	}
	before, err := w.pathsInPart(ctx, w.config.part, snapshot)
	if err != nil {
		return false, err
	}
	now, err := w.pathsInPart(ctx, w.config.part, d.Current)
	return maps.Equal(before, now), err
}

var _ rowsync.PartRemover = (*writer)(nil)

// RemovePart implements rowsync.PartRemover. It commits a snapshot of its own.
func (w *writer) RemovePart(ctx context.Context, part plugins.Part) error {
	return commitBackoff.Do(ctx, func(err error) bool { return errors.Is(err, lake.ErrConflict) }, func() error {
		w.shared.reloadNext()
		if err := w.load(ctx); err != nil {
			return err
		}
		d := w.design
		removed, err := w.pathsInPart(ctx, part, d.Current)
		if len(removed) == 0 || err != nil {
			return err
		}
		id := snapshotIDOf(w.fullName(), w.setup.Run+part.Partition(), w.setup.Planned)
		next, err := w.newSnapshot(ctx, id, d.snapshot(d.Current), nil, removed)
		if err != nil {
			return err
		}
		next.Summary["operation"] = "delete"
		_, err = w.catalog.commit(ctx, d.base, change{snapshots: []snapshot{*next}})
		return err
	})
}

// countInPart is countRows for the part.
func (w *writer) countInPart(ctx context.Context, m *metadata) (rows int64, _ error) {
	files, err := w.liveFiles(ctx, m, m.snapshot(m.Current))
	if err != nil {
		return 0, err
	}
	files, err = w.inPart(m, w.config.part, files)
	for _, e := range files {
		if e.Content == contentData {
			rows += e.Rows
		}
	}
	return rows, err
}

// refuseStrays fails if a new file lies outside of the part. The next load of the part would not remove it.
func (w *writer) refuseStrays(added []entry) error {
	inside, err := w.inPart(w.design.metadata, w.config.part, added)
	if err != nil || len(inside) == len(added) {
		return err
	}
	return fault.Fatal(plugins.ReasonMismatch, "the table has its old rows; write the value of the partition as the table shows it",
		"%d of the new files lie outside of the partition %s", len(added)-len(inside), w.config.part)
}

// countLostPartitions is plugins.TargetInfo.CountLostPartitions. Files of an earlier partitioning do not count.
func (w *writer) countLostPartitions(ctx context.Context, units []plugins.Manifest) (lost, all int, _ error) {
	if err := w.audit(ctx, units); err != nil {
		return 0, 0, err
	}
	d := w.design
	change, err := w.changeOf(units)
	if err != nil {
		return 0, 0, err
	}
	added, err := w.addedFiles(ctx, change)
	if err != nil {
		return 0, 0, err
	}
	live, err := w.liveFiles(ctx, d.metadata, d.snapshot(d.Current))
	old := map[partition]bool{}
	for _, e := range live {
		if e.Content == contentData && e.spec == d.SpecID {
			old[e.partition] = true
		}
	}
	all = len(old)
	for _, e := range added {
		delete(old, e.partition)
	}
	return len(old), all, err
}
