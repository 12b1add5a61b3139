package sqlite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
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
//
// An upsert may meet another row by a second unique key. An earlier row of the unit may change that
// row, so only the target can decide. The sender then flushes, and writes the rest of the unit directly.
type sender struct {
	*sqldriver.InsertSender
	direct      *sqldriver.InsertSender
	db          *sqldriver.DB
	keys        []catalogIndex // unique keys to check against the target
	meetsOthers bool           // the batch is such an upsert
}

// hasTriggerOrCheckedKey reports whether a table has a trigger, or a foreign key that the session checks.
func hasTriggerOrCheckedKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	if trigger, err := triggerOf(ctx, c, t); err != nil || trigger != "" {
		return err == nil, err
	}
	keys, err := readForeignKeys(ctx, c.Query, sqlcatalog.KeysFrom(t, sqlcatalog.WithSession))
	return len(keys.Checked()) > 0, err
}

// replacesRows matches a key by which a new row deletes an old one without an error. Both would count as written.
var replacesRows = lazyregexp.New(`(?is)\b(UNIQUE|PRIMARY\s+KEY)\b(\s*\([^)]*\)|\s+(ASC|DESC))?\s*ON\s+CONFLICT\s+REPLACE\b`)

// newSender returns the Sender of an attempt. It writes directly to a table with triggers, foreign
// keys, or unique partial or expression indexes, because only that table can check them.
func newSender(ctx context.Context, db *sqldriver.DB, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	statement, err := statementOf(ctx, db.Query, l.Into)
	if err != nil {
		return nil, wrapError("look up table "+l.Into.String(), err)
	}
	isStrict := l.Native && replacesRows().MatchString(statement)
	if l.IsStreamed || l.HasTrial || isStrict { // the transactions of a stream are short, and a trial needs one
		plain := sqldriver.NewInsertSender(db, l, l.Into)
		plain.Insertion.IsStrict = isStrict
		return plain, nil
	}
	direct, err := hasTriggerOrCheckedKey(ctx, db, l.Into)
	if err != nil {
		return nil, wrapError("look up triggers", err)
	}
	list, err := readIndexes(ctx, db.Query, l.Into)
	if err != nil {
		return nil, wrapError("look up indexes", err)
	}
	s := &sender{db: db, direct: sqldriver.NewInsertSender(db, l, l.Into)}
	for _, index := range withRowid(list, l.Table.Columns) {
		direct = direct || !index.IsPlain()
		isSecond := l.Config.Writes() == sqlconfig.Upsert && isSecondKey(l, index)
		switch isWritten := len(writtenColumns(l, index)) == len(index.Columns); {
		case isSecond && (!isWritten || l.Config.KeepsOld()): // its values depend on the old row
			direct = true
		case isSecond, isWritten && l.Config.Writes() == sqlconfig.Insert:
			s.keys = append(s.keys, index)
		}
	}
	if direct || len(l.Columns) == 0 { // no SELECT has rows without columns
		return s.direct, nil
	}
	if _, err := db.Exec(ctx, "DROP TABLE IF EXISTS temp."+unitTable); err != nil {
		return nil, wrapError("prepare a unit", err)
	}
	s.InsertSender = sqldriver.NewInsertSender(db, l, sqlconn.Table{Name: unitTable})
	return s, wrapError("prepare a unit", createLike(ctx, db, l.Into, sqlconn.Table{Schema: "temp", Name: unitTable}))
}

// isSecondKey reports whether an upsert, which finds rows by another key, can violate a unique index.
func isSecondKey(l *sqlwrite.Load, index catalogIndex) bool {
	written := writtenColumns(l, index)
	if len(written) == 0 {
		return slices.ContainsFunc(index.ColumnNames(), func(name string) bool {
			c, _ := l.Table.Column(name)
			return c.Generated || !c.OmittedIsUnique
		})
	}
	return len(index.Columns) != len(l.Key) || !slices.EqualFunc(written, l.Key, func(c sqldb.SentColumn, at int) bool { return c.BatchIndex == at })
}

// writtenColumns returns the columns of a key that are written.
func writtenColumns(l *sqlwrite.Load, index catalogIndex) []sqldb.SentColumn {
	var list []sqldb.SentColumn
	for _, name := range index.ColumnNames() {
		if i := slices.IndexFunc(l.Columns, func(c sqldb.SentColumn) bool { return c.Name == name }); i >= 0 {
			list = append(list, l.Columns[i])
		}
	}
	return list
}

// keysPerQuery is how many rows one query looks up.
const keysPerQuery = 1000

// CheckBatch implements sqlwrite.Sender.
func (s *sender) CheckBatch(ctx context.Context, b *plugins.Batch) error {
	s.meetsOthers = false
	for _, index := range s.keys {
		for from := 0; from < b.Rows && !s.db.InTransaction(); from += keysPerQuery {
			rows, err := s.findTakenKeys(ctx, b, index, from, min(from+keysPerQuery, b.Rows))
			if err != nil {
				return err
			}
			if s.Config.Writes() == sqlconfig.Upsert {
				s.meetsOthers = s.meetsOthers || len(rows) > 0
				continue
			}
			for _, found := range rows {
				var n int
				sqlconn.Scan(found, &n)
				s.Refuse(plugins.RowError{Index: n, Code: plugins.RowDuplicate, Cause: "UNIQUE constraint failed: " + s.Into.Name + "." + strings.Join(index.ColumnNames(), ", ")})
			}
		}
	}
	return nil
}

// findTakenKeys returns the places of those of the rows from..to whose key is in the target. The row that an upsert
// would update does not count.
func (s *sender) findTakenKeys(ctx context.Context, b *plugins.Batch, index catalogIndex, from, to int) ([][]*string, error) {
	columns := writtenColumns(s.Load, index)
	var conditions, differences []string
	for n, name := range index.ColumnNames() { // column1 is the place in the batch
		conditions = append(conditions, fmt.Sprintf("t.%s = column%d COLLATE %s", quotes.Quote(name), n+2, quotes.Quote(index.collations[n])))
	}
	for _, c := range s.Columns {
		if slices.Contains(s.Key, c.BatchIndex) {
			columns = append(columns, c)
			differences = append(differences, fmt.Sprintf("(t.%s = column%d COLLATE BINARY) IS NOT TRUE", quotes.Quote(c.Name), len(columns)+1))
		}
	}
	if differences != nil {
		conditions = append(conditions, "("+strings.Join(differences, " OR ")+")")
	}
	var values strings.Builder
	var args []any
	for i := from; i < to; i++ {
		fmt.Fprintf(&values, ", (%d%s)", i, strings.Repeat(", ?", len(columns)))
		for _, c := range columns {
			args = append(args, c.Value(&b.Columns[c.BatchIndex], i))
		}
	}
	return s.db.Query(ctx, "SELECT column1 FROM (VALUES "+values.String()[2:]+") WHERE EXISTS (SELECT 1 FROM "+s.Into.Quoted(quotes)+" t WHERE "+
		strings.Join(conditions, " AND ")+")", args...)
}

// Send implements sqlwrite.Sender.
func (s *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if s.meetsOthers {
		if _, err := s.db.Exec(ctx, "BEGIN"); err != nil {
			return err
		}
		if err := s.Flush(ctx); err != nil {
			return err
		}
	}
	if s.db.InTransaction() {
		return s.direct.Send(ctx, b, rows)
	}
	return s.InsertSender.Send(ctx, b, rows)
}

// Flush implements sqlwrite.BufferingSender.
func (s *sender) Flush(ctx context.Context) error {
	insert := s.Insertion
	insert.Into = s.Into.Quoted(quotes)
	insert.From = "SELECT " + strings.Join(insert.Columns, ", ") + " FROM temp." + unitTable + " WHERE true"
	const raced = "another slot wrote the same key meanwhile; the unit is written again" // CheckBatch had not found it
	stored, err := s.db.Exec(ctx, sqldb.OnConflict(insert))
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
