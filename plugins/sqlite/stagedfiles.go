package sqlite

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

var fileStager = &sqldb.FileStager{Create: createFileStaging, Rename: renameIfEmpty}

// createFileStaging copies the table. A trigger of SQLite cannot change a new row, so the copy refuses no further rows.
func createFileStaging(ctx context.Context, c sqldb.Conn, r sqldb.FileStaging) error {
	statement, err := statementOf(ctx, c.Query, r.Target.Table)
	if err != nil {
		return err
	}
	if r.HasTrigger && replacesRows().MatchString(statement) {
		return errors.New("the table has a trigger, and a key that replaces rows")
	}
	return createLike(ctx, c, r.Target.Table, r.Staging)
}

// renameIfEmpty is sqldb.FileStager.Rename. It keeps a table that has an index or a trigger, and any table of a file with
// views or triggers. SQLite would check these while the table is missing.
func renameIfEmpty(ctx context.Context, c sqldb.Conn, target, staging, _ sqlconn.Table) (bool, error) {
	others, err := c.Query(ctx, "SELECT 1 FROM main.sqlite_schema WHERE type IN ('view', 'trigger') OR type = 'index' AND sql IS NOT NULL AND "+
		"lower(tbl_name) = lower(?) UNION ALL SELECT 1 FROM "+target.Quoted(quotes)+" LIMIT 1", target.Name)
	if err != nil || len(others) > 0 {
		return false, err
	}
	have, err := statementOf(ctx, c.Query, target)
	if err != nil {
		return false, err
	}
	staged, err := statementOf(ctx, c.Query, staging)
	if err != nil || definitionOf(have) != definitionOf(staged) {
		return false, err
	}
	return true, sqldb.ExecAll(ctx, c, "DROP TABLE "+target.Quoted(quotes), "ALTER TABLE "+staging.Quoted(quotes)+" RENAME TO "+quotes.Quote(target.Name))
}
