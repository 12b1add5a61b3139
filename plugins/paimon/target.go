package paimon

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// TargetInfo implements plugins.TargetDescriber.
func (w *writer) TargetInfo() plugins.TargetInfo {
	c := w.config
	info := plugins.TargetInfo{
		Target:    plugins.Target{Name: w.fullName(), Servers: w.servers(), Partition: c.part.Partition()},
		Part:      c.part,
		Resources: w.resources,
		Audit:     w.audit,
		Delivery: plugins.Delivery{Visible: plugins.VisibleAtCommit, IsAtomic: true, Repeat: plugins.RepeatDoubles,
			Ledger: lake.LedgerFolder + " in the folder of the table"},
		Guarantee: func() (plugins.Guarantee, string) {
			return plugins.ExactlyOnce, "one snapshot makes all accepted files visible"
		},
		FindRows: func(ctx context.Context) (string, error) {
			if n, err := w.countRows(ctx, "", 1); n == 0 || err != nil {
				return "", err
			}
			return c.part.Of(w.subject()), nil
		},
		Sync: plugins.SyncInfo{IsOn: c.syncs(), Name: w.subject(), CommitsRecord: true,
			SyncAbilities: plugins.SyncAbilities{WithKey: plugins.SyncDifferences, WithoutKey: plugins.SyncReplace, IsAtomic: true},
			CountRows: func(ctx context.Context, most int64) (int64, error) {
				return w.countRows(ctx, c.Sync.MarkColumn(), most)
			},
			HasMarks: func(_ context.Context, column string) (bool, error) { // only a scan could tell more
				return w.design == nil || indexOfName(w.design.base.Fields, column) >= 0, nil
			}},
	}
	if folder, isLocal := strings.CutPrefix(w.Warehouse, "file://"); isLocal {
		info.LocalFiles = []string{folder}
	}
	if d := w.design; d != nil {
		if info.SchemaChanges = d.plan.Changes(); d.plan.Made != nil {
			info.SchemaChanges.ChosenTypes = slices.Concat(info.SchemaChanges.ChosenTypes, d.chosen.Describe())
		}
		info.Sync.Table = plugins.SyncTable{HasKey: d.hasKey(), Key: w.keyColumns(), IsNew: w.survey.Created == 0,
			IsAltered: d.changes != nil || d.plan.WhyRebuilt != ""}
	}
	if c.WriteMode == modeOverwrite || c.syncs() && c.Sync.Removes() {
		info.Removal, info.Delivery.Empties = plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}, plugins.EmptiesAtCommit
		info.CountRemoved = func(ctx context.Context, most int64) (int64, error) { return w.countRows(ctx, "", most) }
	}
	if c.WriteMode == modeOverwrite && len(c.Partition) > 0 && len(c.part) == 0 {
		info.CountLostPartitions = w.countLostPartitions
	}
	if c.syncs() || c.WriteMode == modeUpsert {
		info.Delivery.Repeat, info.Delivery.CommitsUpsert = plugins.RepeatMerges, !c.syncs()
	}
	return info
}

// countRows counts the rows of the part that have no value in the column mark. It may stop at most.
func (w *writer) countRows(ctx context.Context, mark string, most int64) (int64, error) {
	v, err := w.latestView(ctx)
	if v == nil || err != nil || len(v.live) == 0 {
		return 0, err
	}
	isInPart, err := v.scopeOf(w.config.part)
	if err != nil {
		return 0, err
	}
	return v.countRows(ctx, isInPart, indexOfName(v.Fields, mark), pick.If(most > 0, most, math.MaxInt64))
}

// countLostPartitions is plugins.TargetInfo.CountLostPartitions.
func (w *writer) countLostPartitions(ctx context.Context, units []plugins.Manifest) (lost, all int, _ error) {
	v, _, err := w.load(ctx)
	if err != nil {
		return 0, 0, err
	}
	old := map[string]bool{}
	for p := range byPlace(v.live) {
		name, _ := v.partitionName(p.partition) // a damaged one gets no rows
		old[name] = true
	}
	all = len(old)
	for _, unit := range units {
		for _, f := range unit.Files {
			delete(old, f.Partition)
		}
	}
	return len(old), all, nil
}

// Reread implements plugins.Rereader.
func (w *writer) Reread(ctx context.Context, unit plugins.Manifest, _ []plugins.Column) (plugins.Reader, plugins.Split, error) {
	own := &writer{table: w.services.table(w.config.Address), config: w.config, setup: w.setup, survey: w.survey} // w may be writing
	_, _, err := own.load(ctx)
	if err == nil && own.design.hasKey() {
		err = fmt.Errorf("the commit merges the files of a table with a key; weft diff compares the table: %w", plugins.ErrNotReadable)
	}
	if err != nil {
		return nil, plugins.Split{}, errors.Join(err, own.Close())
	}
	s := scan{Root: own.root, Schema: own.design.schema, Fields: own.design.written}
	for _, f := range unit.Files {
		s.Tasks = append(s.Tasks, task{Files: []dataFile{{Path: f.Path, Rows: f.Rows, Schema: newSchemaID}}, To: f.Rows})
	}
	return &reader{table: own.table, config: new(ReaderConfig)}, plugins.Split{Data: jsonOf(s)}, nil
}

var _ interface {
	plugins.ComparableWriter
	plugins.ScratchTarget
	plugins.TableKeeper
} = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(context.Context) (plugins.Contents, error) {
	newReader := func(setup plugins.Setup, part plugins.Part) (plugins.Reader, error) {
		a := w.config.Address
		return &reader{table: w.services.table(a), config: &ReaderConfig{Address: a}, setup: setup, part: part}, nil
	}
	return plugins.Contents{Key: w.config.Key,
		NewReader:      func(setup plugins.Setup) (plugins.Reader, error) { return newReader(setup, w.config.part) },
		NewWholeReader: func(setup plugins.Setup) (plugins.Reader, error) { return newReader(setup, nil) }}, nil
}

// Scratch implements plugins.ScratchTarget.
func (w *writer) Scratch(context.Context, string) (func(context.Context) error, error) {
	return w.drop, nil
}

// KeptPlace implements plugins.TableKeeper.
func (w *writer) KeptPlace() (schema, table string) { return w.Database, w.Table }

// sibling returns another table of the database.
func (w *writer) sibling(name string) *table {
	a := w.config.Address
	a.Table = name
	return w.services.table(a)
}

// KeptTables implements plugins.TableKeeper.
func (w *writer) KeptTables(ctx context.Context, skip func(string) bool) (kept []plugins.KeptTable, _ error) {
	names, err := w.list(ctx)
	if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound {
		return nil, err
	}
	for _, name := range slices.DeleteFunc(names, skip) {
		other := w.sibling(name)
		record, err := other.LoadRecord(ctx)
		if reason := plugins.ReasonOf(err); reason == plugins.ReasonPermission || reason == plugins.ReasonSchema {
			err = nil // weft can read the tables that it has created
		}
		if err := errors.Join(err, other.Disconnect()); err != nil {
			return nil, err
		}
		if record.IsCreated {
			kept = append(kept, plugins.KeptTable{Name: name, Record: record.Text})
		}
	}
	return kept, nil
}

// RetireTable implements plugins.TableKeeper. No table of Paimon holds another back.
func (w *writer) RetireTable(context.Context, string) error { return nil }

// DropTable implements plugins.TableKeeper.
func (w *writer) DropTable(ctx context.Context, name string) error {
	other := w.sibling(name)
	return errors.Join(other.drop(ctx), other.Disconnect())
}
