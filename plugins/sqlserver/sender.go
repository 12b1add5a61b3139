package sqlserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// sender sends the rows of an attempt by bulk copy.
type sender struct {
	*sqlwrite.Load
	bulk *bulkCopy
	// move brings the rows from the table temp into the target; "" if bulk copy writes the target itself.
	move, temp string
	// ignoresDuplicates says that INSERT drops rows whose key exists. counted says that the count of
	// move includes every row.
	ignoresDuplicates, counted bool
}

var errAltered = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged, Err: errors.New("the columns of the table were changed just now")}

func newSender(ctx context.Context, _ *sqldriver.DB, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	s := &sender{Load: l, temp: tempTableOf(l)}
	return s, wrapError("prepare the bulk copy into "+l.Into.String(), s.prepare(ctx))
}

// prepare chooses the way of the rows.
func (s *sender) prepare(ctx context.Context) error {
	all, err := readColumns(ctx, s.Session.Query, s.Into)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(all, s.Table.Columns, func(c column, t sqldb.TargetColumn) bool { return c.typ.column(c.Name, c.IsNullable) == t.Column }) {
		return errAltered
	}
	indexes, err := readBTrees(ctx, s.Session.Query, s.Into)
	if err != nil {
		return err
	}
	inserts := s.Config.Writes() == sqlconfig.Insert
	s.ignoresDuplicates = inserts && slices.ContainsFunc(indexes, func(index index) bool { return index.ignoresDuplicates })
	direct := inserts && !s.ignoresDuplicates && !slices.ContainsFunc(all, func(c column) bool { return c.IsDenied })
	written := make([]column, len(s.Columns))
	for i, c := range s.Columns {
		written[i] = all[c.TableIndex]
		direct = direct && written[i].isDirect()
	}
	if s.bulk = newBulkCopy(s.Columns, written, direct); direct {
		return nil
	}
	s.move, s.counted = moveStatement(s.Load, written, all)
	return execAll(ctx, s.Session, "IF OBJECT_ID(N'tempdb.."+s.temp+"') IS NOT NULL DROP TABLE "+s.temp, createTempTable(s.temp, written))
}

// CheckBatch implements sqlwrite.Sender. Bulk copy cannot express a NULL for a column that takes none.
func (s *sender) CheckBatch(_ context.Context, b *plugins.Batch) error {
	for _, c := range s.Columns {
		v := &b.Columns[c.BatchIndex]
		for i := 0; !c.Nullable && v.Nulls > 0 && i < b.Rows; i++ {
			if v.IsNull(i) && !s.Refused(i) {
				s.Refuse(plugins.RowError{Index: i, Column: c.Name, Code: plugins.RowNull, Cause: "the column takes no NULL"})
			}
		}
	}
	return nil
}

// Send implements sqlwrite.Sender.
func (s *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if err := s.Begin(ctx); err != nil {
		return err
	}
	s.bulk.batch = b
	for _, round := range groupByUniqueKey(b, rows, s.Key) {
		for part := range slices.Chunk(round, s.Config.BatchSize) {
			if err := s.Bisect(ctx, part, nil, s.try); err != nil {
				return err
			}
		}
	}
	return nil
}

// try stores all rows or none. A single row of a MERGE gets a second try, in case another slot
// has just inserted its key.
func (s *sender) try(ctx context.Context, rows []int32) error {
	err := s.atomically(ctx, rows)
	if e, _ := rowError(&s.LoadTarget, err); e.Code == plugins.RowDuplicate && s.Key != nil && len(rows) == 1 {
		return s.atomically(ctx, rows)
	}
	return err
}

func (s *sender) atomically(ctx context.Context, rows []int32) error {
	save := "SAVE TRANSACTION weft"
	if s.move != "" {
		save = "TRUNCATE TABLE " + s.temp + "; " + save
	}
	if _, err := s.Session.Exec(ctx, save); err != nil {
		return err
	}
	refused := s.store(ctx, rows)
	if refused == nil {
		s.UnitBytes += s.bulk.bytes
	}
	if !s.IsRowError(refused) {
		return refused
	}
	_, err := s.Session.Exec(ctx, "ROLLBACK TRANSACTION weft")
	if len(serverErrors(err)) > 0 {
		return &plugins.Error{Class: plugins.Permanent, Err: fmt.Errorf("the server ended the whole transaction because of one row: %w", refused),
			Hint: "correct the row; an error within a trigger, or under SET XACT_ABORT ON, cannot become a dirty row"}
	}
	return cmp.Or(err, refused)
}

func (s *sender) store(ctx context.Context, rows []int32) error {
	s.bulk.rows = rows
	if s.move == "" {
		_, err := s.Session.Exec(ctx, s.Into.Quoted(quotes), s.bulk)
		return err
	}
	if _, err := s.Session.Exec(ctx, s.temp, s.bulk); err != nil {
		return err
	}
	stored, err := s.Session.Exec(ctx, s.move)
	switch {
	case err != nil || !s.counted:
		return err
	case s.ignoresDuplicates && stored < int64(len(rows)):
		return errIgnored
	}
	return sqldb.CheckRowCount(stored, int64(len(rows)))
}
