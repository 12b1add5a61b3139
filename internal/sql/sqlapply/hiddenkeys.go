package sqlapply

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// execWithoutCascades tries a statement, and then runs it. It returns the number of changed rows.
func (t *appliedTable) execWithoutCascades(ctx context.Context, statement string) (rows int64, err error) {
	exec := func() error {
		changed, err := t.session.Exec(ctx, statement)
		rows = max(rows, changed) // an engine without transactions does not undo the try
		return err
	}
	if t.writer.MayHideForeignKeys() {
		err = t.writer.DB.TryDelete(ctx, t.session, exec)
	}
	if err == nil {
		err = t.writer.DB.WithoutCascades(ctx, t.session, exec)
	}
	return rows, err
}

// deleteRows deletes the rows that a condition selects, or marks them. marks is the result of SoftDeleteStatement.
func (t *appliedTable) deleteRows(ctx context.Context, marks, condition string) (int64, error) {
	if marks != "" {
		return t.session.Exec(ctx, marks+" WHERE "+condition)
	}
	return t.execWithoutCascades(ctx, "DELETE FROM "+t.name+" WHERE "+condition)
}

// updateRows overwrites some rows. If it turns the keys off for that, it looks for the parents of these rows itself.
func (t *appliedTable) updateRows(ctx context.Context, batch *plugins.Batch, rows []int32) (bytes int64, _ error) {
	err := t.writer.DB.WithoutCascades(ctx, t.session, func() (err error) {
		bytes, err = t.send(ctx, t.updates, batch, rows)
		return err
	})
	if err != nil || !t.writer.MayHideForeignKeys() {
		return bytes, err
	}
	for _, l := range t.parents {
		for some := range slices.Chunk(rows, sqldb.KeysPerStatement) {
			if err := t.requireParents(ctx, l, t.key.Selects(batch, some)); err != nil {
				return 0, err
			}
		}
	}
	return bytes, nil
}

// requireParents fails if a row that a condition selects violates a foreign key.
func (t *appliedTable) requireParents(ctx context.Context, l sqlcatalog.ForeignKey, condition string) error {
	if !l.IsEnforced {
		return nil
	}
	system := &t.writer.System
	var columns, references []string
	for i := range l.Columns {
		columns = append(columns, system.Quote(l.Columns[i]))
		references = append(references, system.Quote(l.References[i]))
	}
	children := "(SELECT " + strings.Join(columns, ", ") + " FROM " + t.name + " WHERE " + condition + ") c"
	hasParent := sqldb.Exists(t.writer.Quoted(l.Parent)+" p", sqldb.EqualColumns("p", references, "c", columns))
	orphans, err := t.session.Query(ctx, system.Limit("SELECT 1 FROM "+children+" WHERE "+sqldb.JoinEach("c.%s IS NOT NULL", columns, " AND ")+" AND NOT "+hasParent, 1))
	if len(orphans) > 0 {
		return fmt.Errorf("a changed row lacks its parent in %s", l.Parent)
	}
	return err
}
