package tablesync

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// streamWriter is a writer with what a keyed store needs of its job.
type streamWriter struct {
	plugins.Writer
	plan     *job.Plan
	settings rowsync.Settings
}

// ForStream returns the writer that changelog.Applier.Open gets in place of a new one.
func ForStream(writer plugins.Writer, plan *job.Plan, settings rowsync.Settings) plugins.Writer {
	return &streamWriter{writer, plan, settings}
}

// Unwrap lets plugins.As find the interfaces of the plugin.
func (w *streamWriter) Unwrap() plugins.Writer { return w.Writer }

// keyedTable is a table of a keyedApplier. It implements changelog.AppliedTable.
type keyedTable struct {
	Target
	streamed *streamWriter
	deleter  plugins.KeyDeleter
	// key has the indexes of the columns of its key.
	key    []int
	cursor *ownCursor
	units  int

	// written has the rows of the batch that is being applied, by their keys. isRepeated says that one key has had two.
	written    map[string]plugins.RowState
	isRepeated bool
	// hasSent says that a request has followed the last look at the fence.
	hasSent bool
	// held has the stored keys of the rows that the commit deletes, by their keys.
	held map[string]string
	// leastRows is a lower bound of the rows in the target, with the held ones.
	leastRows int64
}

// maxHeld limits the deletes of one commit. An ordinary run keeps its keys on the disk.
const maxHeld = 200_000

// Open implements changelog.Applier.
func (a *keyedApplier) Open(ctx context.Context, writer plugins.Writer) (changelog.AppliedTable, error) {
	t, err := newKeyedTable(writer)
	if err != nil {
		return nil, err
	}
	t.cursor = a.cursors[t.info().Name]
	if err := t.openWriter(ctx, t.noteRow, t.beforeRequest); err != nil {
		return nil, err
	}
	a.tables = append(a.tables, t)
	return t, nil
}

// newKeyedTable takes a result of ForStream. It does no I/O.
func newKeyedTable(writer plugins.Writer) (*keyedTable, error) {
	w := writer.(*streamWriter)
	var plan syncPlan
	if err := json.Unmarshal(w.plan.Sync, &plan); err != nil {
		return nil, fmt.Errorf("read the plan of the sync: %w", err)
	}
	known := abilities.OfWriter(w)
	deleter := known.KeyDeleter
	if deleter == nil || !plan.Table.HasKey {
		return nil, errors.New("it has no key")
	}
	return &keyedTable{Target: Target{writer: known, plugin: deleter}, streamed: w, deleter: deleter, key: plan.Table.Key, held: map[string]string{}}, nil
}

func (t *keyedTable) openWriter(ctx context.Context, noteRow func([]byte, plugins.RowState), confirm func(context.Context) error) error {
	plan := t.streamed.plan
	t.deleter.UseSync(plugins.SyncRun{Reads: plugins.ReadsLoggedRows, Key: t.key, Target: plan.Target, NoteRow: noteRow, Confirm: confirm})
	_, err := t.streamed.Open(ctx, plugins.Attempt{Run: plan.Run, Columns: plan.Columns, Target: plan.Target})
	return err
}

func (t *keyedTable) noteRow(key []byte, before plugins.RowState) {
	_, isKnown := t.written[string(key)]
	t.isRepeated = t.isRepeated || isKnown
	t.written[string(key)] = before
}

// blame names the table, unless the same batch may pass in the next try.
func (t *keyedTable) blame(err error) error {
	if err == nil || plugins.ClassOf(err) == plugins.Transient || errors.Is(err, context.Canceled) || errors.Is(err, ErrStreamFenced) {
		return err
	}
	return &changelog.TableError{Table: t, Err: err}
}

// beforeRequest precedes each request that changes rows.
func (t *keyedTable) beforeRequest(ctx context.Context) error {
	if err := t.checkFence(ctx); err != nil {
		return err
	}
	t.hasSent, t.cursor.isAhead = true, true
	return nil
}

// afterRequests follows the last of them.
func (t *keyedTable) afterRequests(ctx context.Context) error {
	if !t.hasSent {
		return nil
	}
	return t.checkFence(ctx)
}

// checkFence fails if another run has the table. The last request may have overwritten newer rows then, because the store
// cannot refuse it. So the table is compared.
func (t *keyedTable) checkFence(ctx context.Context) error {
	isFenced := false
	err := t.update(ctx, func(now *loadedRecord) error {
		isFenced = !t.cursor.owns(now)
		if isFenced && t.hasSent && now.Position != nil {
			now.Position = now.Position.invalidated(lateWrite)
			now.HasLateWrite = now.IsUnfinished
		}
		return nil
	})
	if err != nil {
		return err
	}
	t.hasSent = false
	if isFenced {
		return ErrStreamFenced
	}
	return nil
}

// lateWrite is a Position.WhyInvalid.
const lateWrite = "an earlier run has written while it was being replaced"

func (t *keyedTable) apply(ctx context.Context, changes *changelog.TableChanges) error {
	err := t.eachLive(ctx, changes.NewKeys, func(_, _ []byte) error {
		return errors.New("a new row has the key of one from another of the merged tables")
	})
	if err != nil {
		return err
	}
	t.written = map[string]plugins.RowState{}
	err = t.write(ctx, changes)
	if fenced := t.afterRequests(ctx); fenced != nil {
		return fenced
	}
	if err != nil {
		return err
	}
	counts := &changes.Changes
	byState := [...]*int64{plugins.RowMissing: &counts.Inserted, plugins.RowDifferent: &counts.Updated, plugins.RowEqual: &counts.Unchanged}
	for key, before := range t.written {
		if _, wasDeleted := t.held[key]; wasDeleted {
			delete(t.held, key)
			before = plugins.RowMissing
		}
		*byState[before]++
	}
	return t.holdDeletes(ctx, changes)
}

func (t *keyedTable) write(ctx context.Context, changes *changelog.TableChanges) error {
	if len(changes.Rows) == 0 {
		return nil
	}
	for _, b := range changes.Rows {
		err := t.streamed.Write(ctx, b)
		if _, isRefusal := errors.AsType[*plugins.RowErrors](err); isRefusal { // its message may have values
			return errors.New("the target refuses a row")
		} else if err != nil {
			return err
		}
		for _, hash := range plugins.HashRows(nil, b) {
			changes.Hash += hash
		}
	}
	if t.isRepeated {
		return errors.New("the target takes two keys of the source for equal")
	}
	t.units++
	sealed, err := t.streamed.Seal(ctx, plugins.Unit{Sequence: t.units})
	changes.BytesWritten = sealed.Counters.BytesWritten
	return err
}

// holdDeletes finds the changed keys that have got no row.
func (t *keyedTable) holdDeletes(ctx context.Context, changes *changelog.TableChanges) error {
	changed := 0
	for _, b := range changes.Keys {
		changed += b.Rows
	}
	if changed == len(t.written) || t.streamed.settings.Deletes == rowsync.Keep {
		return nil
	}
	return t.eachLive(ctx, changes.Keys, func(key, stored []byte) error {
		if _, isWritten := t.written[string(key)]; isWritten {
			return nil
		}
		if len(t.held) == maxHeld {
			return fmt.Errorf("the log deletes more than %d rows at once", maxHeld)
		}
		t.held[string(key)] = string(stored)
		changes.Changes.Deleted++
		return nil
	})
}

// eachLive visits those of some keys whose rows exist, and are not held.
func (t *keyedTable) eachLive(ctx context.Context, keys []*plugins.Batch, visit plugins.KeyVisitor) error {
	if len(keys) == 0 {
		return nil
	}
	batches := func(_ context.Context, use func(*plugins.Batch) error) error {
		for _, b := range keys {
			if err := use(b); err != nil {
				return err
			}
		}
		return nil
	}
	return t.deleter.EachKey(ctx, batches, func(key, stored []byte) error {
		if _, isHeld := t.held[string(key)]; isHeld {
			return nil
		}
		return visit(key, stored)
	})
}

func (t *keyedTable) deleteHeld(ctx context.Context) (err error) {
	for keys := range slices.Chunk(slices.Sorted(maps.Values(t.held)), deletesAtOnce) {
		if err = t.beforeRequest(ctx); err != nil {
			break
		}
		if err = deleteKeys(ctx, t.deleter, t.streamed.settings, keys); err != nil {
			break
		}
	}
	t.leastRows -= int64(len(t.held))
	clear(t.held)
	if fenced := t.afterRequests(ctx); fenced != nil {
		return fenced
	}
	return err
}

// show does the commit of the writer, which may make its rows searchable.
func (t *keyedTable) show(ctx context.Context) error {
	ops, err := t.deleter.Plan(ctx, nil)
	for _, op := range ops {
		if err == nil {
			err = t.deleter.Apply(ctx, op)
		}
	}
	return err
}

// CountRows implements changelog.AppliedTable. It counts more than it must, so that the next deletes need no count.
func (t *keyedTable) CountRows(ctx context.Context, most int64) (rows int64, err error) {
	const spareRows = 1000
	held := int64(len(t.held))
	if t.leastRows-held < most {
		t.leastRows, err = t.countRows(ctx, most+held+spareRows)
	}
	return max(t.leastRows-held, 0), err
}

// errOnlyKeys refuses a change whose rows the log does not name.
func errOnlyKeys(what string) error {
	return errors.New(what + ", and the target finds rows only by their keys")
}

// KeysOfChildren implements changelog.AppliedTable.
func (t *keyedTable) KeysOfChildren(context.Context, []int, changelog.Values, int) (*plugins.Batch, error) {
	return nil, errOnlyKeys("a delete has cascaded into it")
}

// ClearChildren implements changelog.AppliedTable.
func (t *keyedTable) ClearChildren(context.Context, []int, changelog.Values) (int64, error) {
	return 0, errOnlyKeys("a delete has cascaded into it")
}

// DeleteRange implements changelog.AppliedTable.
func (t *keyedTable) DeleteRange(context.Context, int, cdc.Range) (int64, error) {
	if t.streamed.settings.Deletes == rowsync.Keep {
		return 0, nil
	}
	return 0, errOnlyKeys("a partition was dropped")
}

// MoveSequences implements changelog.AppliedTable. A keyed store has none.
func (t *keyedTable) MoveSequences(context.Context) error { return nil }
