package tablesync

import (
	"context"
	"errors"
	"iter"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// deletions says which rows leave the target. A dirty row keeps its old version. If its key is unknown, any missing row
// may be that version, so all stay.
func (r *Run) deletions(ctx context.Context, units []plugins.Manifest) (plugins.Deletions, error) {
	answer, err := r.archiveAnswer(ctx)
	if err != nil {
		return plugins.Deletions{}, err
	}
	d := plugins.Deletions{IsOff: r.settings.Deletes == rowsync.Keep || r.reads == plugins.ReadsRecentRows || answer == question.Keep}
	if r.reads == plugins.ReadsLoggedRows {
		d.Only = r.o.LoggedKeys
	}
	if d.IsOff || !r.plan.Table.HasKey || r.plan.LacksDirtyKeys || countersOf(slices.Values(units)).RowsDirty == 0 {
		return d, nil
	}
	dirtyKeys := func(ctx context.Context, visit func(*plugins.Batch) error) error {
		return r.eachDirtyKey(ctx, units, visit)
	}
	err = dirtyKeys(ctx, func(*plugins.Batch) error { return nil })
	if errors.Is(err, errUnknownKey) {
		r.o.Log.Warn("the sync deletes no row, because it cannot read the key of a dirty row",
			"hint", "correct that row in the source, or leave it out with a filter; the next sync then deletes")
		d.IsOff = true
		return d, nil
	}
	d.Except = dirtyKeys
	return d, err
}

// NameDirtyRows completes the hint of a failed commit. The old version of a dirty row may have a unique value that
// has moved, or a parent that is deleted.
func (r *Run) NameDirtyRows(failure error, units iter.Seq[plugins.Manifest]) error {
	if !r.IsSync() || !r.plan.Table.HasKey || !mayComeFromRows(failure) || countersOf(units).RowsDirty == 0 {
		return failure
	}
	hint := remedy.Hint("a dirty row keeps its old version, which may be the cause: first correct the dirty rows in the source")
	hint = remedy.Join(". Apart from that, ", hint, remedy.OfError(failure))
	return (&plugins.Error{Class: plugins.ClassOf(failure), Reason: plugins.ReasonOf(failure), Err: failure}).WithAdvice(hint)
}

var errUnknownKey = errors.New("the key of a dirty row is unknown")

// eachDirtyKey reads the keys from the files of dirty rows.
func (r *Run) eachDirtyKey(ctx context.Context, units []plugins.Manifest, visit func(*plugins.Batch) error) error {
	var columns []plugins.Column
	for _, i := range r.plan.Table.Key {
		columns = append(columns, r.o.Plan.Columns[i])
	}
	if columns == nil {
		return errUnknownKey
	}
	keys := plugins.NewBatch(columns)
	for _, unit := range units {
		if unit.Counters.RowsDirty == 0 {
			continue
		}
		err := dirty.Each(ctx, r.o.Folder.FS, path.Join(r.o.Folder.DirtyDir(), unit.DirtyFile), func(row dirty.Row) error {
			err := r.appendKey(keys, columns, row)
			if errors.Is(err, errUnknownKey) && r.plan.Next != nil && r.plan.Next.Replays { // no later run would make up for the deletes
				for i := range keys.Columns {
					keys.Columns[i].Truncate(keys.Rows)
				}
				return nil
			}
			if err != nil || !keys.Full() {
				return err
			}
			defer keys.Reset(columns)
			return visit(keys)
		})
		if err != nil {
			return err
		}
	}
	return visit(keys)
}

// appendKey adds the key of a dirty row to a batch. A row whose key is NULL, or is itself the refused value, has no old version.
// But a line of a file may only spell its key in a way that the reader refuses, as in another encoding.
func (r *Run) appendKey(keys *plugins.Batch, columns []plugins.Column, row dirty.Row) error {
	isUnread := row.Stage == dirty.StageRead
	if isUnread && r.plan.KeyInSource == nil {
		return errUnknownKey
	}
	if isUnread && slices.Contains(r.plan.KeyInSource, row.Column) {
		return pick.If(row.Place != "" || row.Code == plugins.RowEncoding, errUnknownKey, nil)
	}
	values := row.Texts()
	texts := make([]string, len(columns))
	for i, c := range columns {
		name := c.Name
		if isUnread {
			name = r.plan.KeyInSource[i]
		}
		text, isKnown := values[name]
		switch {
		case !isKnown || isUnread && !isSpelledAlike(c):
			return errUnknownKey
		case text == nil:
			return nil
		}
		texts[i] = *text
	}
	for i, text := range texts {
		if columns[i].Tagged || plugins.ParseText(&keys.Columns[i], []byte(text)) != nil {
			return errUnknownKey
		}
	}
	keys.EndRow(0)
	return nil
}

// isSpelledAlike reports whether the text that a reader shows of a refused row means the same to plugins.ParseText.
func isSpelledAlike(c plugins.Column) bool {
	return slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindString,
		plugins.KindDate, plugins.KindDatetime}, c.Kind)
}
