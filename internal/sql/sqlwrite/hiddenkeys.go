package sqlwrite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// MySQL hides the foreign keys of a table from an account that has no privilege for it. Their cascades still work. So a
// sync updates and deletes only while the keys are off. It tries a delete with the keys on first, and undoes that. A
// hidden key without a cascade can then refuse the delete.

func (w *Writer) mayHideKeys() bool {
	return w.System.Linker != nil && w.System.Linker.HasAnyKey != nil
}

// withoutCascades runs a change in the open transaction. If the server may hide keys, it checks none meanwhile.
func (w *Writer) withoutCascades(ctx context.Context, s Session, change func() error) error {
	if !w.mayHideKeys() {
		return change()
	}
	return w.System.Linker.KeysOff(ctx, s, nil, nil, change)
}

var errUndone = errors.New("the change was only tried")

// tryAndUndo returns the error with which the server refuses a change in the open transaction.
func tryAndUndo(ctx context.Context, s Session, change func() error) error {
	err := WithSavepoint(ctx, s, "weft_trial", func() error { return cmp.Or(change(), errUndone) })
	if err == errUndone { // a failed rollback joins a second error
		return nil
	}
	return err
}

// DeleteRepeater is a Session whose server cannot delete the rows of some tables again after a rollback to a savepoint.
type DeleteRepeater interface {
	CanRepeatDelete(ctx context.Context, t sqlconn.Table) (bool, error)
}

// tryDelete is tryAndUndo for a delete from the target. It does nothing if the server could not repeat that.
func (w *Writer) tryDelete(ctx context.Context, s Session, remove func() error) error {
	if repeater, ok := s.(DeleteRepeater); ok {
		if canRepeat, err := repeater.CanRepeatDelete(ctx, w.Target); !canRepeat {
			return err
		}
	}
	return tryAndUndo(ctx, s, remove)
}

// tryDeletes lets hidden keys refuse the deletes of a table. No visible key may refer to that table.
func (m merge) tryDeletes(ctx context.Context) error {
	if w := m.writer; !w.mayHideKeys() || len(m.key) == 0 || m.Deleted == 0 || !w.Config.Sync.Removes() {
		return nil
	}
	return m.writer.tryDelete(ctx, m.session, func() error { return m.delete(ctx) })
}

// runUnlinked is run for a table in which the session sees no foreign key.
func (m merge) runUnlinked(ctx context.Context) error {
	if err := m.tryDeletes(ctx); err != nil {
		return err
	}
	return m.writer.withoutCascades(ctx, m.session, func() error { return m.run(ctx) })
}

// execWithoutCascades tries a statement, and then runs it. It returns the number of changed rows.
func (t *appliedTable) execWithoutCascades(ctx context.Context, statement string) (rows int64, err error) {
	exec := func() error {
		changed, err := t.session.Exec(ctx, statement)
		rows = max(rows, changed) // an engine without transactions does not undo the try
		return err
	}
	if t.writer.mayHideKeys() {
		err = t.writer.tryDelete(ctx, t.session, exec)
	}
	if err == nil {
		err = t.writer.withoutCascades(ctx, t.session, exec)
	}
	return rows, err
}

// deleteRows deletes the rows that a condition selects, or marks them. marks is the result of markRows.
func (t *appliedTable) deleteRows(ctx context.Context, marks, condition string) (int64, error) {
	if marks != "" {
		return t.session.Exec(ctx, marks+" WHERE "+condition)
	}
	return t.execWithoutCascades(ctx, "DELETE FROM "+t.name+" WHERE "+condition)
}

// updateRows overwrites some rows. If it turns the keys off for that, it looks for the parents of these rows itself.
func (t *appliedTable) updateRows(ctx context.Context, batch *plugins.Batch, rows []int32) (bytes int64, _ error) {
	err := t.writer.withoutCascades(ctx, t.session, func() (err error) {
		bytes, err = t.send(ctx, t.updates, batch, rows)
		return err
	})
	if err != nil || !t.writer.mayHideKeys() {
		return bytes, err
	}
	for _, l := range t.parents {
		for some := range slices.Chunk(rows, keysPerStatement) {
			if err := t.requireParents(ctx, l, t.key.selects(batch, some)); err != nil {
				return 0, err
			}
		}
	}
	return bytes, nil
}

// requireParents fails if a row that a condition selects violates a foreign key.
func (t *appliedTable) requireParents(ctx context.Context, l link, condition string) error {
	if !l.isEnforced {
		return nil
	}
	system := &t.writer.System
	var columns, references []string
	for i := range l.columns {
		columns = append(columns, system.Quote(l.columns[i]))
		references = append(references, system.Quote(l.references[i]))
	}
	children := "(SELECT " + strings.Join(columns, ", ") + " FROM " + t.name + " WHERE " + condition + ") c"
	hasParent := exists(t.writer.quoted(l.parent)+" p", equal("p", references, "c", columns))
	orphans, err := t.session.Query(ctx, system.Limit("SELECT 1 FROM "+children+" WHERE "+JoinEach("c.%s IS NOT NULL", columns, " AND ")+" AND NOT "+hasParent, 1))
	if len(orphans) > 0 {
		return fmt.Errorf("a changed row lacks its parent in %s", l.parent)
	}
	return err
}

// SendWithoutCascades tries some rows, and then sends those that the server has taken again, with the keys off.
func (l *Load) SendWithoutCascades(ctx context.Context, rows []int32, send func(rows []int32) error) error {
	if err := l.Begin(ctx); err != nil {
		return err
	}
	unitRows, unitBytes := l.UnitRows, l.UnitBytes
	l.UnitRows++ // send must not begin another transaction
	defer func() { l.UnitRows = unitRows }()
	if err := tryAndUndo(ctx, l.Session, func() error { return send(rows) }); err != nil {
		return err
	}
	l.UnitBytes = unitBytes
	taken := slices.DeleteFunc(slices.Clone(rows), func(row int32) bool { return l.refused.Has(int(row)) })
	if len(taken) == 0 {
		return nil
	}
	return l.System.Linker.KeysOff(ctx, l.Session, nil, nil, func() error { return send(taken) })
}
