package enginetest

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// Plugin returns the plugin "store" of one process. Its settings are "table" and "sync", and each of its jobs is a sync.
func (s *Store) Plugin(hook Hook) plugins.Plugin {
	return plugins.Plugin{
		Name: "store", Summary: "a target of syncs, for tests",
		NewWriterConfig: func() plugins.Config { return new(storeConfig) },
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			w := &storeWriter{store: s, hook: hook, table: c.(*storeConfig).Table, run: setup.Run, columns: namesOf(setup.Columns)}
			if s.Kind == Transactional {
				return &stagingWriter{storeWriter: w}, nil
			}
			return keyedWriter{w}, nil
		},
		Target: func(_ plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
			return plugins.Edits{"/table": t.Name}, t.Name, nil
		},
	}
}

// SyncConfig returns the settings of the plugin "store". table is "" in a job with many tables. sync is the JSON of the
// setting of that name.
func SyncConfig(table, sync string) json.RawMessage {
	return fmt.Appendf(nil, `{"table": %q, "mode": "sync", "sync": %s}`, table, sync)
}

type storeConfig struct {
	Table string              `json:"table" doc:"The name of the table."`
	Mode  string              `json:"mode" doc:"Always sync."`
	Sync  syncconfig.Settings `json:"sync" doc:"The settings of the sync."`
}

func (c *storeConfig) Validate() []plugins.Finding { return c.Sync.Validate() }

// SyncSettings implements syncconfig.Config.
func (c *storeConfig) SyncSettings() syncconfig.Settings { return c.Sync }

// storeWriter has what the writers of all kinds of stores share: the definition of a table, its keys and its record.
type storeWriter struct {
	store      *Store
	hook       Hook
	table, run string
	columns    []string
	attempt    plugins.Attempt
	sync       plugins.SyncRun

	// comparesOnly says that the writer serves an audit.
	comparesOnly bool

	// Set by Map.
	isNew   bool
	changes plugins.SchemaChanges
}

func (w *storeWriter) hasKey() bool { return slices.Contains(w.columns, KeyColumn) }

func (w *storeWriter) read(ctx context.Context, name string) (*Contents, error) {
	err := w.hook.ask(ctx, name, w.table)
	return w.store.Contents(), err
}

func (w *storeWriter) change(ctx context.Context, name string, edit func(*Contents) error) error {
	return w.hook.do(ctx, name, w.table, func() error { return w.store.change(ctx, edit) })
}

// NeedsSourceKey implements plugins.SourceKeyUser.
func (w *storeWriter) NeedsSourceKey() bool { return true }

// Map implements plugins.Mapper.
func (w *storeWriter) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	c, err := w.read(ctx, "store describe")
	t := c.tables[w.table]
	if w.columns, w.isNew, w.changes = namesOf(source), t == nil, (plugins.SchemaChanges{}); w.isNew {
		return slices.Clone(source), nil, err
	}
	for _, name := range without(w.columns, t.columns) {
		w.changes.Steps = append(w.changes.Steps, fmt.Sprintf("column %q is new", name))
		w.changes.AddedColumns = append(w.changes.AddedColumns, name)
	}
	w.changes.StaleColumns = without(t.columns, w.columns)
	return slices.Clone(source), nil, err
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

// TargetInfo implements plugins.TargetDescriber.
func (w *storeWriter) TargetInfo() plugins.TargetInfo {
	name := "table " + w.table
	sync := plugins.SyncInfo{IsOn: true, Name: name, TakesStream: w.store.Kind == KeyedStream,
		SyncAbilities: plugins.SyncAbilities{WithKey: plugins.SyncDifferences},
		Table:         plugins.SyncTable{HasKey: w.hasKey(), IsNew: w.isNew, IsAltered: len(w.changes.Steps) > 0},
		Identity: func(ctx context.Context) (string, error) {
			c, err := w.read(ctx, "store describe")
			if t := c.tables[w.table]; t != nil {
				return fmt.Sprint(t.identity), err
			}
			return "", err
		},
		CountRows: func(ctx context.Context, _ int64) (int64, error) {
			c, err := w.read(ctx, "store count")
			return int64(len(c.rows(w.table))), err
		},
	}
	if w.hasKey() {
		sync.Table.Key = []int{slices.Index(w.columns, KeyColumn)}
	}
	delivery := plugins.Delivery{Visible: plugins.VisibleAtWrite, ChecksKeys: true}
	if w.store.Kind == Transactional {
		sync.WithoutKey, sync.IsAtomic = plugins.SyncReplace, true
		delivery = plugins.Delivery{Visible: plugins.VisibleAtCommit}
	}
	return plugins.TargetInfo{Target: plugins.Target{Name: w.table}, Delivery: delivery, Sync: sync, SchemaChanges: w.changes,
		Removal: plugins.Removal{Extent: plugins.RemovesAll, Key: "mode"},
		FindRows: func(ctx context.Context) (string, error) {
			if c, err := w.read(ctx, "store count"); err != nil || len(c.rows(w.table)) == 0 {
				return "", err
			}
			return name, nil
		},
	}
}

// UseSync implements plugins.SyncTarget.
func (w *storeWriter) UseSync(run plugins.SyncRun) { w.sync = run }

// LoadRecord implements plugins.SyncTarget.
func (w *storeWriter) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	c, err := w.read(ctx, "store load record")
	return plugins.SyncRecord{Text: c.records[w.table]}, err
}

// SwapRecord implements plugins.SyncTarget.
func (w *storeWriter) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	return w.change(ctx, "store swap record", func(c *Contents) error {
		if c.records[w.table] != change.Old {
			return plugins.ErrRecordChanged
		}
		c.records[w.table] = change.New
		return nil
	})
}

// EachKey implements plugins.KeyedTarget.
func (w *storeWriter) EachKey(ctx context.Context, only plugins.KeyBatches, visit plugins.KeyVisitor) error {
	c, err := w.read(ctx, "store list keys")
	if err != nil {
		return err
	}
	stored := c.rows(w.table)
	visitStored := func(rows []Row) error {
		for _, row := range rows {
			if id := row[KeyColumn]; stored[id] != nil {
				if err := visit(keyOf(id), keyOf(id)); err != nil {
					return err
				}
			}
		}
		return nil
	}
	if only == nil {
		return visitStored(inOrder(stored))
	}
	return only(ctx, func(keys *plugins.Batch) error { return visitStored(rowsOf([]string{KeyColumn}, keys)) })
}

// accept returns the rows of some batches that the store takes. The error is a *plugins.RowErrors with the others, or nil.
func (w *storeWriter) accept(batches ...*plugins.Batch) (rows []Row, _ error) {
	var refused []plugins.RowError
	for i, row := range rowsOf(w.columns, batches...) {
		if w.store.Refuses != nil && w.store.Refuses(row) {
			refused = append(refused, plugins.RowError{Index: i, Code: plugins.RowTooLong, Cause: "the store refuses it"})
		} else {
			rows = append(rows, row)
		}
	}
	if refused != nil {
		return rows, &plugins.RowErrors{Rows: refused}
	}
	return rows, nil
}

// stateOf compares a row with the stored one that has its key.
func (w *storeWriter) stateOf(c *Contents, row Row) plugins.RowState {
	switch old := c.rows(w.table)[row[KeyColumn]]; {
	case old == nil:
		return plugins.RowMissing
	case maps.Equal(old.Only(w.columns), row):
		return plugins.RowEqual
	}
	return plugins.RowDifferent
}

// put inserts or updates a row. A column that the plan lacks keeps its value.
func (w *storeWriter) put(c *Contents, row Row) {
	t := c.tables[w.table]
	if id := row[KeyColumn]; w.hasKey() {
		t.rows[id] = t.rows[id].Only(without(t.columns, w.columns)).With(row)
	} else {
		t.rows[c.nextSerial()] = row
	}
}

// Prepare implements plugins.Committer.
func (w *storeWriter) Prepare(ctx context.Context) error {
	return w.change(ctx, "store prepare", func(c *Contents) error {
		if c.tables[w.table] == nil {
			c.tables[w.table] = &storedTable{identity: c.nextSerial(), rows: map[int64]Row{}}
		}
		t := c.tables[w.table]
		t.columns = append(t.columns, without(w.columns, t.columns)...)
		return nil
	})
}

// Fence implements plugins.Committer. The record is the only fence of a Store.
func (w *storeWriter) Fence(context.Context, int64, []plugins.Attempt) error { return nil }

// Abort implements plugins.Committer.
func (w *storeWriter) Abort(context.Context) error { return nil }

// Close implements plugins.Writer.
func (w *storeWriter) Close() error { return nil }
