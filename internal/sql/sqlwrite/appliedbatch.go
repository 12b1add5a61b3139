package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// tableBatch has the steps by which an applier changes one table.
type tableBatch struct {
	*appliedTable
	changes *changelog.TableChanges

	// inserted and updated have the rows of each batch of changes.Rows.
	inserted, updated [][]int32
	// deleted has the stored keys of the rows that are still to be deleted.
	deleted []string
}

// convert gives a batch the types of the target, and returns its rows.
func (t *appliedTable) convert(ctx context.Context, b *plugins.Batch) ([]int32, error) {
	load := t.inserts.load
	load.Convert(b)
	if err := t.inserts.CheckBatch(ctx, b); err != nil {
		return nil, err
	}
	return slices.Clone(load.parentsFirst(b, load.Rows(b))), t.refusal()
}

// refusal returns an error if a row of the last batch was refused.
func (t *appliedTable) refusal() error {
	if refused := t.inserts.load.refused.Rows(); len(refused) > 0 {
		return refusedRowError(refused[0])
	}
	return nil
}

// storedRow is what the target has under a changed key.
type storedRow struct {
	key                       string // as the target finds it
	exists, isLive, isWritten bool
}

// classify converts the rows, and divides the changes into inserts, updates and deletes.
func (b *tableBatch) classify(ctx context.Context) error {
	stored, order, err := b.lookUp(ctx)
	if err != nil {
		return err
	}
	for _, batch := range b.changes.NewKeys {
		_, keys := convertKeys(batch, b.keyConverter, b.key, b.written(b.key))
		if slices.ContainsFunc(keys, func(key string) bool { return stored[key].isLive }) {
			return errors.New("a new row has the key of one from another of the merged tables")
		}
	}
	counts := &b.changes.Changes
	for _, batch := range b.changes.Rows {
		rows, err := b.convert(ctx, batch)
		if err != nil {
			return err
		}
		var inserted, updated []int32
		var keys []string
		if b.key != nil {
			keys = b.key.keys(b.key.Settled(b.key.pick(batch)))
		}
		for _, row := range rows {
			old := &storedRow{}
			if b.key != nil {
				old = stored[keys[row]]
			}
			if old == nil || old.isWritten {
				return errors.New("the key of a row differs from that in the log")
			}
			old.isWritten = true
			if old.exists {
				updated = append(updated, row)
			} else {
				inserted = append(inserted, row)
			}
			if old.isLive {
				counts.Updated++
			} else {
				counts.Inserted++
			}
		}
		b.inserted, b.updated = append(b.inserted, inserted), append(b.updated, updated)
	}
	for _, old := range order {
		if old.isLive && !old.isWritten && b.writer.Config.Sync.Deletes != rowsync.Keep {
			b.deleted = append(b.deleted, old.key)
		}
	}
	counts.Deleted = int64(len(b.deleted))
	return nil
}

// lookUp returns the rows of the changed keys, by their normal forms and in their order.
func (b *tableBatch) lookUp(ctx context.Context) (found map[string]*storedRow, order []*storedRow, _ error) {
	if b.key == nil {
		return nil, nil, nil
	}
	found = map[string]*storedRow{}
	var keys []string
	for _, batch := range b.changes.Keys {
		stored, normal := convertKeys(batch, b.keyConverter, b.key, b.written(b.key))
		rows := make([]storedRow, len(stored))
		for i, key := range stored {
			if found[normal[i]] == nil {
				rows[i].key = key
				found[normal[i]] = &rows[i]
				order, keys = append(order, &rows[i]), append(keys, key)
			}
		}
	}
	query := "SELECT " + b.keyTexts() + ", CASE WHEN " + b.writer.isLiveIn(b.table) + " THEN 1 END FROM " + b.name + " WHERE "
	for some := range slices.Chunk(keys, keysPerStatement) {
		rows, err := b.session.Query(ctx, query+b.key.sql.OneOf(b.key.named, some))
		if err != nil {
			return nil, nil, err
		}
		isLive := make([]bool, len(rows))
		for i, row := range rows {
			isLive[i], rows[i] = row[len(row)-1] != nil, row[:len(row)-1]
		}
		values, err := parseValues(rows, b.writer.plan.Written, b.key.columns)
		if err != nil {
			return nil, nil, err
		}
		for i, key := range b.key.keys(b.key.Settled(values)) {
			if found[key] == nil {
				return nil, nil, errors.New("the target takes two keys of the source for equal, or spells a key in another way")
			}
			found[key].exists, found[key].isLive = true, isLive[i]
		}
	}
	return found, order, nil
}

// deleteIfChildless deletes early, because a new row may need the unique value of a deleted one.
func (b *tableBatch) deleteIfChildless(ctx context.Context) error {
	if b.key == nil {
		return b.deleteEqualRows(ctx)
	}
	_, err := b.deleteUnlessReferenced(ctx)
	return err
}

func (b *tableBatch) deleteRest(ctx context.Context) error {
	child, err := b.deleteUnlessReferenced(ctx)
	if err == nil && child != nil {
		return fmt.Errorf("a deleted row still has children in %s", child.child)
	}
	return err
}

// deleteUnlessReferenced deletes as long as no row has a child, which a cascade could reach. It returns the key of such a child.
func (b *tableBatch) deleteUnlessReferenced(ctx context.Context) (*link, error) {
	marks := b.writer.markRows(b.table)
	for len(b.deleted) > 0 {
		some := b.deleted[:min(len(b.deleted), keysPerStatement)]
		condition := b.key.sql.OneOf(b.key.named, some)
		if marks == "" {
			if child, err := b.findChild(ctx, condition); child != nil || err != nil {
				return child, err
			}
		}
		rows, err := b.deleteRows(ctx, marks, condition)
		if err != nil {
			return nil, err
		}
		if !b.refersToItself() { // the count lacks what has cascaded among these rows
			if err := CheckRowCount(rows, int64(len(some))); err != nil {
				return nil, err
			}
		}
		b.deleted = b.deleted[len(some):]
	}
	return nil, nil
}

func (t *appliedTable) isOwnChild(l link) bool {
	return slices.ContainsFunc(t.parents, func(parent link) bool { return parent.id() == l.id() })
}

func (t *appliedTable) refersToItself() bool { return slices.ContainsFunc(t.children, t.isOwnChild) }

// findChild returns a foreign key by which another row refers to one of some rows. The lock keeps new children away.
func (t *appliedTable) findChild(ctx context.Context, condition string) (*link, error) {
	if len(t.children) == 0 {
		return nil, nil
	}
	system := &t.writer.System
	if _, err := t.session.Query(ctx, "SELECT 1 FROM "+t.name+system.LockHint+" WHERE "+condition+system.LockClause); err != nil {
		return nil, err
	}
	for _, l := range t.children {
		var columns, references []string
		for i := range l.columns {
			columns = append(columns, system.Quote(l.columns[i]))
			references = append(references, system.Quote(l.references[i]))
		}
		parents := "(SELECT " + strings.Join(references, ", ") + " FROM " + t.name + " WHERE " + condition + ") p"
		children := t.writer.quoted(l.child) + " c"
		if t.isOwnChild(l) {
			children = "(SELECT " + strings.Join(columns, ", ") + " FROM " + t.name + " WHERE NOT " + condition + ") c"
		}
		rows, err := t.session.Query(ctx, system.Limit("SELECT 1 AS one FROM "+parents+" JOIN "+children+" ON "+equal("c", columns, "p", references), 1))
		if err != nil || len(rows) > 0 {
			return &l, err
		}
	}
	return nil, nil
}

// deleteEqualRows deletes from a table without a key.
func (b *tableBatch) deleteEqualRows(ctx context.Context) error {
	if len(b.changes.Gone) == 0 {
		return nil
	}
	if len(b.children) > 0 {
		return errors.New("it has children, but no key")
	}
	if b.writer.System.Merger.DeleteEach == nil {
		return errors.New("it has no key, and has lost a row")
	}
	if err := b.openGone(ctx); err != nil {
		return err
	}
	for _, batch := range b.changes.Gone {
		rows, err := b.convert(ctx, batch)
		if err == nil {
			err = b.send(ctx, b.gone, batch, rows)
		}
		if err != nil {
			return err
		}
		b.changes.Changes.Deleted += int64(len(rows))
	}
	merger, gone := b.writer.System.Merger, b.writer.quoted(b.gone.load.Into)
	var deleted int64
	err := b.writer.withoutCascades(ctx, b.session, func() (err error) {
		deleted, err = merger.DeleteEach(ctx, b.session, b.name, gone, merger.Content(b.writer.contentColumns(b.table)))
		return err
	})
	if err != nil {
		return err
	}
	if deleted != b.changes.Changes.Deleted {
		return errors.New("the target lacks a row that the source has deleted")
	}
	return ExecAll(ctx, b.session, "DELETE FROM "+gone)
}

// write updates first, because a new row may need the old unique value of a changed one. But in a tree a changed row may
// refer to a new one.
func (b *tableBatch) write(ctx context.Context) error {
	first, second := b.update, b.insert
	if b.refersToItself() {
		first, second = second, first
	}
	if err := first(ctx); err != nil {
		return err
	}
	if err := second(ctx); err != nil {
		return err
	}
	for _, batch := range b.changes.Rows {
		b.inserts.load.normalizer.Normalize(batch)
		for _, hash := range plugins.HashRows(nil, batch) {
			b.changes.Hash += hash
		}
	}
	return nil
}

func (b *tableBatch) insert(ctx context.Context) error {
	for i, batch := range b.changes.Rows {
		if err := b.send(ctx, b.inserts, batch, b.inserted[i]); err != nil {
			return err
		}
	}
	return nil
}

func (b *tableBatch) update(ctx context.Context) error {
	for i, batch := range b.changes.Rows {
		if err := b.refuseNewReferences(ctx, batch, b.updated[i]); err != nil {
			return err
		}
		if err := b.updateRows(ctx, batch, b.updated[i]); err != nil {
			return err
		}
	}
	return nil
}

// refuseNewReferences keeps ON UPDATE from changing the children of some rows.
func (b *tableBatch) refuseNewReferences(ctx context.Context, batch *plugins.Batch, rows []int32) error {
	if b.referenced == nil {
		return nil
	}
	for some := range slices.Chunk(rows, keysPerStatement) {
		same, err := queryNumber(ctx, b.session, "SELECT COUNT(*) FROM "+b.name+" WHERE "+b.referenced.selects(batch, some))
		if err != nil {
			return err
		}
		if same != int64(len(some)) {
			return errors.New("a value has changed to which other rows may refer")
		}
	}
	return nil
}

func (b *tableBatch) send(ctx context.Context, to streamSender, batch *plugins.Batch, rows []int32) error {
	if len(rows) == 0 {
		return nil
	}
	to.load.refused.Reset(batch.Rows)
	to.load.UnitRows, to.load.UnitBytes = 1, 0 // the Sender must not begin another transaction
	if err := to.Send(ctx, batch, rows); err != nil {
		return err
	}
	b.changes.BytesWritten += to.load.UnitBytes
	return b.refusal()
}
