package postgresql

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

var fileStager = &sqldb.FileStager{Create: createFileStaging, Rename: renameIfEmpty}

// createFileStaging leaves out the indexes that refuse no row, and the columns that would use up the numbers of a sequence.
// A trigger may complete or correct a row, so such a table also loses its checks and all columns that the job omits.
func createFileStaging(ctx context.Context, c sqldb.Conn, r sqldb.FileStaging) error {
	staging := r.Staging.Quoted(quotes)
	return sqldb.WithTransaction(ctx, c, func() error {
		parts := pick.If(r.HasTrigger, "INCLUDING ALL EXCLUDING CONSTRAINTS", "INCLUDING ALL")
		if _, err := c.Exec(ctx, "CREATE TABLE IF NOT EXISTS "+staging+" (LIKE "+r.Target.Quoted(quotes)+" "+parts+")"); err != nil {
			return err
		}
		if err := revokePrivileges(ctx, c, r.Staging); err != nil {
			return err
		}
		statements, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT 'DROP INDEX ' || indexrelid::regclass::text FROM pg_index "+
			"WHERE NOT indisunique AND NOT indisexclusion AND indrelid = "+regclass(r.Staging)))
		if err != nil {
			return err
		}
		numbered, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT attname FROM pg_attribute JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum "+
			"WHERE attrelid = "+regclass(r.Staging)+" AND pg_get_expr(adbin, adrelid) LIKE '%nextval(%'"))
		if err != nil {
			return err
		}
		for _, name := range r.Target.WritableNames() {
			if !slices.Contains(r.Written, name) && (r.HasTrigger || slices.Contains(numbered, name)) {
				statements = append(statements, "ALTER TABLE "+staging+" DROP COLUMN IF EXISTS "+quote(name)+" CASCADE")
			}
		}
		return sqldb.ExecAll(ctx, c, statements...)
	})
}

// renameIfEmpty is sqldb.FileStager.Rename.
func renameIfEmpty(ctx context.Context, c sqldb.Conn, target, staging, replaced sqlconn.Table) (bool, error) {
	if flavorBehind(c).IsRelative() {
		return false, nil
	}
	why, err := swapIfEmpty(ctx, c, target, staging, replaced)
	return why == "", err
}

// swapIfEmpty swaps the tables in the open transaction, or says why the target must stay.
func swapIfEmpty(ctx context.Context, c sqldb.Conn, target, staging, replaced sqlconn.Table) (why string, _ error) {
	if _, err := c.Exec(ctx, "LOCK TABLE "+target.Quoted(quotes)+" IN ACCESS EXCLUSIVE MODE"); err != nil {
		return "", err
	}
	rows, err := c.Query(ctx, "SELECT 1 FROM "+target.Quoted(quotes)+" LIMIT 1")
	if err != nil || len(rows) > 0 {
		return "another session has added rows", err
	}
	err = sqldb.WithSavepoint(ctx, c, "weft_swap", func() error { return swapTables(ctx, c, target, staging, replaced) })
	if unsafe, isUnsafe := errors.AsType[*sqldb.UnsafeSwapError](err); isUnsafe {
		return unsafe.Why, nil
	}
	return "", err
}
