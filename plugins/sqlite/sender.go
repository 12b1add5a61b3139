package sqlite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// unitTable is the temporary table in which the rows of a unit wait.
const unitTable = "weft_unit"

// sender collects a unit in a temporary table with the target's constraints. SQLite has one write
// lock per file. A transaction for a whole unit would block other slots and programs for minutes,
// so only the final copy takes the lock:
//
//	CheckBatch  look for rows whose key is in the target
//	Send        INSERT INTO temp.weft_unit
//	Flush       INSERT INTO target SELECT ... FROM temp.weft_unit
type sender struct {
	*sqlwrite.InsertSender
	db   *sqlwrite.DB
	keys []index // unique keys to check against the target
}

// triggersAndForeignKeysSQL finds triggers, and foreign keys that are checked.
const triggersAndForeignKeysSQL = `SELECT 1 FROM main.sqlite_schema WHERE type = 'trigger' AND lower(tbl_name) = lower(?1)
	UNION ALL SELECT 1 FROM pragma_foreign_key_list(?1), pragma_foreign_keys WHERE foreign_keys`

// newSender returns the Sender of an attempt. It writes directly to a table with triggers, foreign
// keys, or unique partial or expression indexes, because only that table can check them.
func newSender(ctx context.Context, db *sqlwrite.DB, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	special, err := db.Query(ctx, triggersAndForeignKeysSQL, l.Into.Name)
	if err != nil {
		return nil, wrapError("look up triggers", err)
	}
	list, err := indexes(ctx, db.Query, l.Into)
	if err != nil {
		return nil, wrapError("look up indexes", err)
	}
	s, direct := &sender{db: db}, len(special) > 0
	for _, index := range withRowid(list, l.Table.Columns) {
		direct = direct || !index.isPlain()
		if l.Config.Writes() == sqlwrite.Insert && len(writtenColumns(l, index)) == len(index.columns) {
			s.keys = append(s.keys, index)
		}
	}
	if direct {
		return sqlwrite.NewInsertSender(db, l, l.Into), nil
	}
	if _, err := db.Exec(ctx, "DROP TABLE IF EXISTS temp."+unitTable); err != nil {
		return nil, wrapError("prepare a unit", err)
	}
	s.InsertSender = sqlwrite.NewInsertSender(db, l, sqlconn.Table{Name: unitTable})
	return s, wrapError("prepare a unit", createLike(ctx, db, l.Into, sqlconn.Table{Schema: "temp", Name: unitTable}))
}

// writtenColumns returns the columns of a key that are written.
func writtenColumns(l *sqlwrite.Load, index index) []sqlwrite.SentColumn {
	var list []sqlwrite.SentColumn
	for _, name := range index.columns {
		if i := slices.IndexFunc(l.Columns, func(c sqlwrite.SentColumn) bool { return c.Name == name }); i >= 0 {
			list = append(list, l.Columns[i])
		}
	}
	return list
}

// keysPerQuery is how many rows one query looks up.
const keysPerQuery = 1000

// CheckBatch implements sqlwrite.Sender.
func (s *sender) CheckBatch(ctx context.Context, b *plugins.Batch) error {
	for _, index := range s.keys {
		for from := 0; from < b.Rows; from += keysPerQuery {
			if err := s.refuseExistingKeys(ctx, b, index, from, min(from+keysPerQuery, b.Rows)); err != nil {
				return err
			}
		}
	}
	return nil
}

// refuseExistingKeys refuses those of the rows from..to whose key is in the target.
func (s *sender) refuseExistingKeys(ctx context.Context, b *plugins.Batch, index index, from, to int) error {
	equal := make([]string, len(index.columns))
	for n, name := range index.columns { // column1 is the place in the batch
		equal[n] = fmt.Sprintf("t.%s = column%d COLLATE %s", quotes.Quote(name), n+2, quotes.Quote(index.collations[n]))
	}
	var values strings.Builder
	var args []any
	for i := from; i < to; i++ {
		fmt.Fprintf(&values, ", (%d%s)", i, strings.Repeat(", ?", len(equal)))
		for _, c := range writtenColumns(s.Load, index) {
			args = append(args, c.Value(&b.Columns[c.BatchIndex], i))
		}
	}
	rows, err := s.db.Query(ctx, "SELECT column1 FROM (VALUES "+values.String()[2:]+") WHERE EXISTS (SELECT 1 FROM "+s.Into.Quoted(quotes)+" t WHERE "+
		strings.Join(equal, " AND ")+")", args...)
	for _, found := range rows {
		var n int
		sqlconn.Scan(found, &n)
		s.Refuse(plugins.RowError{Index: n, Code: plugins.RowDuplicate, Cause: "UNIQUE constraint failed: " + s.Into.Name + "." + strings.Join(index.columns, ", ")})
	}
	return err
}

// Flush implements sqlwrite.BufferingSender.
func (s *sender) Flush(ctx context.Context) error {
	insert := s.Insertion
	insert.Into = s.Into.Quoted(quotes)
	insert.From = "SELECT " + strings.Join(insert.Columns, ", ") + " FROM temp." + unitTable + " WHERE true"
	const raced = "another slot wrote the same key meanwhile; the unit is written again" // CheckBatch had not found it
	stored, err := s.db.Exec(ctx, sqlwrite.OnConflict(insert))
	if rowErrorCodes[codeOf(err)] == plugins.RowDuplicate {
		return &plugins.Error{Class: plugins.Transient, Hint: raced, Err: err}
	} else if err != nil {
		return err
	}
	rows, err := s.db.Exec(ctx, "DELETE FROM temp."+unitTable)
	if err == nil && stored < rows && insert.CountsEveryRow() { // ON CONFLICT IGNORE
		return &plugins.Error{Class: plugins.Transient, Hint: raced, Err: fmt.Errorf("the table took %d of %d rows", stored, rows)}
	}
	return err
}
