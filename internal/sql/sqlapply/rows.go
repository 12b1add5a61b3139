package sqlapply

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has the statements with which Apply changes the rows of one table.

var _ Table = (*appliedTable)(nil)

// Traits implements Table.
func (t *appliedTable) Traits() Traits { return t.traits }

// findTraits needs the key and the foreign keys of the table.
func (t *appliedTable) findTraits(ctx context.Context) (err error) {
	w := t.writer
	t.traits = Traits{HasKey: t.key != nil, KeepsDeletedRows: w.Config.Sync.Deletes == rowsync.Keep, CanUndo: t.table.ChecksUpdates}
	for _, l := range t.parents {
		t.traits.ForeignKeys = append(t.traits.ForeignKeys, l.ID())
	}
	for _, l := range t.children {
		t.traits.ReferencedBy = append(t.traits.ReferencedBy, l.ID())
	}
	if repeater, ok := t.session.(sqldb.DeleteRepeater); ok && t.traits.CanUndo {
		t.traits.CanUndo, err = repeater.CanRepeatDelete(ctx, w.Target)
	}
	countsDeletes := w.MarkColumn() == "" && !t.traits.RefersToItself()
	t.traits.ChecksKeys = t.traits.CanUndo && t.key != nil && countsDeletes && !slices.ContainsFunc(t.written(t.key), sqllookup.HasCollation)
	return err
}

// ConvertKeys implements Table.
func (t *appliedTable) ConvertKeys(keys *plugins.Batch) (stored, normal []string) {
	return sqllookup.ConvertKeys(keys, t.keyConverter, t.key, t.written(t.key))
}

// TargetKeys implements changelog.KeyConverter.
func (t *appliedTable) TargetKeys(_ context.Context, keys *plugins.Batch) ([]string, error) {
	var refused plugins.Refusals
	refused.Reset(keys.Rows)
	t.keyConverter.Convert(keys, &refused)
	normal := t.key.Keys(t.key.Settled(keys))
	for row := range normal {
		if refused.Has(row) || slices.ContainsFunc(keys.Columns, func(v plugins.Vector) bool { return v.IsNull(row) }) {
			normal[row] = ""
		}
	}
	return normal, nil
}

// ConvertRows implements Table.
func (t *appliedTable) ConvertRows(ctx context.Context, b *plugins.Batch) (rows []int32, keys []string, err error) {
	load := t.inserts.load
	load.Convert(b)
	if err := t.inserts.CheckBatch(ctx, b); err != nil {
		return nil, nil, err
	}
	rows = slices.Clone(load.ParentsFirst(b, load.Rows(b)))
	if err = t.refusal(); err == nil && t.key != nil {
		keys = t.key.Keys(t.key.Settled(t.key.Pick(b)))
	}
	return rows, keys, err
}

// refusal returns an error if a row of the last batch was refused.
func (t *appliedTable) refusal() error {
	if refused := t.inserts.load.Refusals.Rows(); len(refused) > 0 {
		return refusedRowError(refused[0])
	}
	return nil
}

// LookUp implements Table.
func (t *appliedTable) LookUp(ctx context.Context, keys []string, visit func(key string, isLive bool) error) error {
	query := "SELECT " + t.keyTexts() + ", CASE WHEN " + t.writer.LiveCondition(t.table) + " THEN 1 END FROM " + t.name + " WHERE "
	for some := range slices.Chunk(keys, sqldb.KeysPerStatement) {
		rows, err := t.session.Query(ctx, query+t.key.SQL.OneOf(t.key.Named, some))
		if err != nil {
			return err
		}
		isLive := make([]bool, len(rows))
		for i, row := range rows {
			isLive[i], rows[i] = row[len(row)-1] != nil, row[:len(row)-1]
		}
		values, err := sqllookup.ParseValues(rows, t.writer.Migrator.Plan.Written, t.key.Columns)
		if err != nil {
			return err
		}
		for i, key := range t.key.Keys(t.key.Settled(values)) {
			if err := visit(key, isLive[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// DeleteUnlessReferenced implements Table. It looks for children first, because a cascade could reach them.
func (t *appliedTable) DeleteUnlessReferenced(ctx context.Context, keys []string) (left []string, child string, _ error) {
	marks := t.writer.SoftDeleteStatement(t.table)
	for len(keys) > 0 {
		some := keys[:min(len(keys), sqldb.KeysPerStatement)]
		condition := t.key.SQL.OneOf(t.key.Named, some)
		if marks == "" {
			if foreignKey, err := t.findChild(ctx, condition); err != nil {
				return nil, "", err
			} else if foreignKey != nil {
				return keys, foreignKey.Child.String(), nil
			}
		}
		rows, err := t.deleteRows(ctx, marks, condition)
		if err != nil {
			return nil, "", err
		}
		if !t.traits.RefersToItself() { // the count lacks what has cascaded among these rows
			if err := sqldb.CheckRowCount(rows, int64(len(some))); err != nil {
				return nil, "", err
			}
		}
		keys = keys[len(some):]
	}
	return nil, "", nil
}

// findChild returns a foreign key by which another row refers to one of some rows. The lock keeps new children away.
func (t *appliedTable) findChild(ctx context.Context, condition string) (*sqlcatalog.ForeignKey, error) {
	if len(t.children) == 0 {
		return nil, nil
	}
	system := &t.writer.System
	if _, err := t.session.Query(ctx, "SELECT 1 FROM "+t.name+system.LockHint+" WHERE "+condition+system.LockClause); err != nil {
		return nil, err
	}
	for _, l := range t.children {
		var columns, references []string
		for i := range l.Columns {
			columns = append(columns, system.Quote(l.Columns[i]))
			references = append(references, system.Quote(l.References[i]))
		}
		parents := "(SELECT " + strings.Join(references, ", ") + " FROM " + t.name + " WHERE " + condition + ") p"
		children := t.writer.Quoted(l.Child) + " c"
		if slices.Contains(t.traits.ForeignKeys, l.ID()) {
			children = "(SELECT " + strings.Join(columns, ", ") + " FROM " + t.name + " WHERE NOT " + condition + ") c"
		}
		rows, err := t.session.Query(ctx, system.Limit("SELECT 1 AS one FROM "+parents+" JOIN "+children+" ON "+sqldb.EqualColumns("c", columns, "p", references), 1))
		if err != nil || len(rows) > 0 {
			return &l, err
		}
	}
	return nil, nil
}

// DeleteEqualRows implements Table.
func (t *appliedTable) DeleteEqualRows(ctx context.Context, gone []*plugins.Batch) (count, bytes int64, _ error) {
	merger := t.writer.System.Merger
	if merger.DeleteEach == nil {
		return 0, 0, errors.New("it has no key, and has lost a row")
	}
	if err := t.openGone(ctx); err != nil {
		return 0, 0, err
	}
	for _, batch := range gone {
		rows, _, err := t.ConvertRows(ctx, batch)
		if err != nil {
			return 0, 0, err
		}
		sent, err := t.send(ctx, t.gone, batch, rows)
		if err != nil {
			return 0, 0, err
		}
		count, bytes = count+int64(len(rows)), bytes+sent
	}
	goneTable := t.writer.Quoted(t.gone.load.Into)
	var deleted int64
	err := t.writer.DB.WithoutCascades(ctx, t.session, func() (err error) {
		deleted, err = merger.DeleteEach(ctx, t.session, t.name, goneTable, merger.Content(t.writer.Migrator.ContentColumns(t.table)))
		return err
	})
	if err != nil {
		return 0, 0, err
	}
	if deleted != count {
		return 0, 0, errors.New("the target lacks a row that the source has deleted")
	}
	return count, bytes, sqldb.ExecAll(ctx, t.session, "DELETE FROM "+goneTable)
}

// Insert implements Table.
func (t *appliedTable) Insert(ctx context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	return t.send(ctx, t.inserts, b, rows)
}

// Update implements Table.
func (t *appliedTable) Update(ctx context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	if err := t.refuseNewReferences(ctx, b, rows); err != nil {
		return 0, err
	}
	return t.updateRows(ctx, b, rows)
}

// UpdateExisting implements Table.
func (t *appliedTable) UpdateExisting(ctx context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	t.updates.load.MustExist = true
	defer func() { t.updates.load.MustExist = false }()
	return t.Update(ctx, b, rows)
}

// Hash implements Table.
func (t *appliedTable) Hash(b *plugins.Batch) uint64 {
	t.inserts.load.Normalizer.Normalize(b)
	var sum sqlread.RowSum
	sum.Add(b)
	return sum.Hash
}

// refuseNewReferences keeps ON UPDATE from changing the children of some rows.
func (t *appliedTable) refuseNewReferences(ctx context.Context, batch *plugins.Batch, rows []int32) error {
	if t.referenced == nil {
		return nil
	}
	for some := range slices.Chunk(rows, sqldb.KeysPerStatement) {
		same, err := sqldb.QueryNumber(ctx, t.session, "SELECT COUNT(*) FROM "+t.name+" WHERE "+t.referenced.Selects(batch, some))
		if err != nil {
			return err
		}
		if same != int64(len(some)) {
			return errors.New("a value has changed to which other rows may refer")
		}
	}
	return nil
}

// send counts the bytes that it has sent.
func (t *appliedTable) send(ctx context.Context, to streamSender, batch *plugins.Batch, rows []int32) (int64, error) {
	if len(rows) == 0 {
		return 0, nil
	}
	to.load.Refusals.Reset(batch.Rows)
	to.load.UnitRows, to.load.UnitBytes = 1, 0 // the Sender must not begin another transaction
	if err := to.Send(ctx, batch, rows); err != nil {
		return 0, err
	}
	return to.load.UnitBytes, t.refusal()
}
