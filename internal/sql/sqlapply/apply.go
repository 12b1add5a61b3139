package sqlapply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// Apply changes some tables in an order that their foreign keys allow, and sets the counts in each TableChanges. It calls
// check after each step, which may fail it. With an error it returns the table that has failed.
func Apply(ctx context.Context, tables []*changelog.TableChanges, check func() error) (failed Table, _ error) {
	order := orderedBatches(tables)
	backward := slices.Clone(order)
	slices.Reverse(backward)
	steps := []struct {
		tables []*tableBatch
		do     func(*tableBatch, context.Context) error
	}{
		{order, (*tableBatch).classify},
		{backward, (*tableBatch).deleteIfChildless},
		{order, (*tableBatch).write},
		{backward, (*tableBatch).deleteRest},
	}
	for _, step := range steps {
		for _, b := range step.tables {
			err := step.do(b, ctx)
			if err == nil {
				err = check()
			}
			if err != nil {
				return b.table, err
			}
		}
	}
	return nil, nil
}

// tableBatch has the changes of one table, and the steps that apply them.
type tableBatch struct {
	table   Table
	traits  Traits
	changes *changelog.TableChanges

	// inserted and updated have the rows of each batch of changes.Rows.
	inserted, updated [][]int32
	// deleted has the stored keys of the rows that are still to be deleted.
	deleted []string
}

// orderedBatches returns the changes of each table, with parents before their children.
func orderedBatches(tables []*changelog.TableChanges) []*tableBatch {
	var all []*tableBatch
	referenced := map[string][]*tableBatch{} // by the id of a foreign key
	for _, changes := range tables {
		table := changes.Table.(Table)
		b := &tableBatch{table: table, traits: table.Traits(), changes: changes}
		all = append(all, b)
		for _, id := range b.traits.ReferencedBy {
			referenced[id] = append(referenced[id], b)
		}
	}
	return OrderByForeignKeys(all, func(b *tableBatch) (parents []*tableBatch) {
		for _, id := range b.traits.ForeignKeys {
			parents = append(parents, referenced[id]...)
		}
		return parents
	})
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
		_, keys := b.table.ConvertKeys(batch)
		if slices.ContainsFunc(keys, func(key string) bool { return stored[key].isLive }) {
			return errors.New("a new row has the key of one from another of the merged tables")
		}
	}
	for _, batch := range b.changes.Rows {
		if err := b.classifyRows(ctx, batch, stored); err != nil {
			return err
		}
	}
	for _, old := range order {
		if old.isLive && !old.isWritten && !b.traits.KeepsDeletedRows {
			b.deleted = append(b.deleted, old.key)
		}
	}
	b.changes.Changes.Deleted = int64(len(b.deleted))
	return nil
}

// classifyRows counts a row as inserted if it comes back after a soft delete, although it is updated.
func (b *tableBatch) classifyRows(ctx context.Context, batch *plugins.Batch, stored map[string]*storedRow) error {
	rows, keys, err := b.table.ConvertRows(ctx, batch)
	if err != nil {
		return err
	}
	var inserted, updated []int32
	for _, row := range rows {
		old := &storedRow{}
		if b.traits.HasKey {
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
			b.changes.Changes.Updated++
		} else {
			b.changes.Changes.Inserted++
		}
	}
	b.inserted, b.updated = append(b.inserted, inserted), append(b.updated, updated)
	return nil
}

// lookUp returns the rows of the changed keys, by their normal forms and in their order.
func (b *tableBatch) lookUp(ctx context.Context) (found map[string]*storedRow, order []*storedRow, _ error) {
	if !b.traits.HasKey {
		return nil, nil, nil
	}
	found = map[string]*storedRow{}
	var keys []string
	for _, batch := range b.changes.Keys {
		stored, normal := b.table.ConvertKeys(batch)
		rows := make([]storedRow, len(stored))
		for i, key := range stored {
			if found[normal[i]] == nil {
				rows[i].key = key
				found[normal[i]] = &rows[i]
				order, keys = append(order, &rows[i]), append(keys, key)
			}
		}
	}
	err := b.table.LookUp(ctx, keys, func(key string, isLive bool) error {
		if found[key] == nil {
			return errors.New("the target takes two keys of the source for equal, or spells a key in another way")
		}
		found[key].exists, found[key].isLive = true, isLive
		return nil
	})
	return found, order, err
}

// deleteIfChildless deletes early, because a new row may need the unique value of a deleted one.
func (b *tableBatch) deleteIfChildless(ctx context.Context) (err error) {
	if b.traits.HasKey {
		b.deleted, _, err = b.table.DeleteUnlessReferenced(ctx, b.deleted)
		return err
	}
	if len(b.changes.Gone) == 0 {
		return nil
	}
	if len(b.traits.ReferencedBy) > 0 {
		return errors.New("it has children, but no key")
	}
	rows, bytes, err := b.table.DeleteEqualRows(ctx, b.changes.Gone)
	b.changes.Changes.Deleted += rows
	b.changes.BytesWritten += bytes
	return err
}

func (b *tableBatch) deleteRest(ctx context.Context) error {
	if len(b.deleted) == 0 {
		return nil
	}
	left, child, err := b.table.DeleteUnlessReferenced(ctx, b.deleted)
	if err == nil && len(left) > 0 {
		return fmt.Errorf("a deleted row still has children in %s", child)
	}
	return err
}

// write updates first, because a new row may need the old unique value of a changed one. But in a tree a changed row may
// refer to a new one.
func (b *tableBatch) write(ctx context.Context) error {
	steps := []struct {
		rows [][]int32
		send func(context.Context, *plugins.Batch, []int32) (int64, error)
	}{{b.updated, b.table.Update}, {b.inserted, b.table.Insert}}
	if b.traits.RefersToItself() {
		slices.Reverse(steps)
	}
	for _, step := range steps {
		for i, batch := range b.changes.Rows {
			if len(step.rows[i]) == 0 {
				continue
			}
			bytes, err := step.send(ctx, batch, step.rows[i])
			if err != nil {
				return err
			}
			b.changes.BytesWritten += bytes
		}
	}
	for _, batch := range b.changes.Rows {
		b.changes.Hash += b.table.Hash(batch)
	}
	return nil
}
