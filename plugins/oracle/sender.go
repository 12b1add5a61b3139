package oracle

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// maxArrayRows stays below the 65535 that the driver can count.
const maxArrayRows = 10_000

// sender sends rows as arrays of binds. A row with a long value goes alone.
type sender struct {
	*sqlwrite.Load
	// columns has LOBs and LONGs last, as Oracle demands (ORA-24816). longest has their maxBindBytes.
	columns        []sqldb.SentColumn
	bindLimits     []int
	shortStatement string // the statement of rows without long values
	// defaults are those of the table's columns; only replace needs them.
	defaults map[string]string

	data    []byte
	offsets []int
}

func newSender(ctx context.Context, _ *sqldriver.DB, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	s := &sender{Load: l}
	for _, unbounded := range []bool{false, true} {
		for _, c := range l.Columns {
			if isUnbounded(c.Column) == unbounded {
				s.columns, s.bindLimits = append(s.columns, c), append(s.bindLimits, typeOf(c.Column).maxBindBytes())
			}
		}
	}
	if l.Config.Writes() == sqlconfig.Replace {
		o, err := resolve(ctx, l.Session.Query, l.Into)
		if err == nil {
			s.defaults, err = o.defaults(ctx)
		}
		if err != nil {
			return nil, wrapError("look up the defaults of "+l.Into.String(), err)
		}
	}
	s.shortStatement = s.statement(func(int) bool { return false })
	return s, nil
}

// CheckBatch implements sqlwrite.Sender. Oracle stores -0 as 0; the hash of the rows has to agree.
func (s *sender) CheckBatch(_ context.Context, b *plugins.Batch) error {
	for c := range b.Columns {
		for i, x := range b.Columns[c].Floats {
			if x == 0 {
				b.Columns[c].Floats[i] = 0
			}
		}
	}
	return nil
}

func (s *sender) isLong(b *plugins.Batch, column int, row int32) bool {
	return isLonger(&b.Columns[s.columns[column].BatchIndex], row, s.bindLimits[column])
}

func (s *sender) hasLong(b *plugins.Batch, row int32) bool {
	for column := range s.columns {
		if s.isLong(b, column, row) {
			return true
		}
	}
	return false
}

// Send implements sqlwrite.Sender.
func (s *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	insert := func(ctx context.Context, rows []int32) error { return s.insert(ctx, b, rows) }
	err := s.Begin(ctx)
	for err == nil && len(rows) > 0 {
		n := min(len(rows), s.Config.BatchSize, maxArrayRows)
		if at := slices.IndexFunc(rows[:n], func(row int32) bool { return s.hasLong(b, row) }); at >= 0 {
			n = max(at, 1)
		}
		err, rows = s.Bisect(ctx, rows[:n], nil, insert), rows[n:]
	}
	return err
}

// insert writes all of the rows or none.
func (s *sender) insert(ctx context.Context, b *plugins.Batch, rows []int32) error {
	// Users of the driver report that a MERGE of an array hangs until queryTimeOut if it meets ORA-00001. With batchSize 1
	// each row goes alone, which avoids that.
	if len(rows) == 1 {
		statement := s.statement(func(column int) bool { return s.isLong(b, column, rows[0]) })
		err := s.execute(ctx, statement, b, rows)
		if hasCode(err, oraDuplicate) && s.Key != nil { // MERGE did not see the row that another slot has just committed
			err = s.execute(ctx, statement, b, rows)
		}
		return err
	}
	if _, err := s.Session.Exec(ctx, "SAVEPOINT weft_rows"); err != nil {
		return err
	}
	err := s.execute(ctx, s.shortStatement, b, rows)
	if !s.IsRowError(err) { // after other errors the session is closed
		return err
	}
	if _, err := s.Session.Exec(ctx, "ROLLBACK TO SAVEPOINT weft_rows"); err != nil { // Oracle keeps the good rows of an array
		return err
	}
	return err
}

func (s *sender) execute(ctx context.Context, statement string, b *plugins.Batch, rows []int32) error {
	args, total := make([]any, len(s.columns)), 0
	for i := range s.columns {
		array, size := s.array(&s.columns[i], &b.Columns[s.columns[i].BatchIndex], rows)
		args[i], total = array, total+size
	}
	n, err := s.Session.Exec(ctx, statement, args...)
	if err != nil {
		return err
	}
	if s.UnitBytes += int64(total); s.Key != nil && !strings.Contains(statement, whenMatched) { // existing rows are not counted
		return nil
	}
	return sqldb.CheckRowCount(n, int64(len(rows)))
}
