package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The checkpoints of a run have the number of its rows and the sum of their hashes. A condition selects exactly those rows
// if it gives both again. The number alone proves nothing, because somebody may have deleted one row and added another.

// writtenRows describes rows that a load has inserted.
type writtenRows struct {
	count int64
	hash  uint64
	// fillTable says that the table had no rows before.
	fillTable bool
}

// FindOwnRows implements ledger.RowRemover.
func (w *Writer) FindOwnRows(ctx context.Context, search ledger.RowSearch) (int64, error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return 0, err
	}
	written, err := w.readWritten(ctx, s)
	if err == nil {
		_, err = w.proveRows(ctx, s, written, search)
	}
	return written.count, err
}

// RemoveOwnRows implements ledger.RowRemover.
func (w *Writer) RemoveOwnRows(ctx context.Context, search ledger.RowSearch, rows int64) error {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	return sqldb.WithTransaction(ctx, s, func() error {
		if err := w.DB.Checkpoints().Lock(ctx, s); err != nil {
			return err
		}
		written, err := w.readWritten(ctx, s)
		if err != nil {
			return err
		}
		if written.count != rows {
			return ledger.NoProof("it has written more rows since the question")
		}
		if err := w.DB.Checkpoints().Delete(ctx, s); err != nil {
			return err
		}
		return sqldb.OnAllRows(s, func() error { return w.deleteProven(ctx, s, written, search) })
	})
}

func (w *Writer) deleteProven(ctx context.Context, s sqldb.Session, written writtenRows, search ledger.RowSearch) error {
	condition, err := w.proveRows(ctx, s, written, search)
	if err != nil {
		return err
	}
	deleted, err := s.Exec(ctx, "DELETE FROM "+w.Quoted(w.Target)+" WHERE "+condition)
	if err == nil && deleted != written.count { // the proven rows are locked, so only a new one can have come
		return ledger.NoProof("somebody else is writing to the table")
	}
	return err
}

// readWritten reads the checkpoints of the run.
func (w *Writer) readWritten(ctx context.Context, s sqldb.Session) (written writtenRows, _ error) {
	run, err := w.DB.RunRowIfAny(ctx, s)
	if err != nil {
		return written, err
	}
	if run == nil || run.RunRecord().Planned != w.Setup.Planned.UTC().Format(time.RFC3339Nano) {
		return written, ledger.NoProof("the target has no checkpoints of it")
	}
	units, isComplete, err := w.DB.Checkpoints().CommittedUnits(ctx, s)
	if err != nil {
		return written, err
	}
	written.count, written.fillTable = sqldb.RowsWritten(units), run.RunRecord().Before == sqldb.WasEmpty
	for _, u := range units {
		written.hash += u.Hash
	}
	if !isComplete || written.hash == 0 {
		return written, ledger.NoProof("it has kept no checksum of them")
	}
	return written, w.refuseLaterRuns(ctx, s)
}

// refuseLaterRuns fails if a later unfinished run has rows. It may have written the same ones, after somebody had deleted them.
func (w *Writer) refuseLaterRuns(ctx context.Context, s sqldb.Session) error {
	others, err := w.DB.OtherRuns(ctx, s)
	if err != nil {
		return err
	}
	for _, other := range others {
		if planned, err := time.Parse(time.RFC3339Nano, other.Row.RunRecord().Planned); err == nil && planned.Before(w.Setup.Planned) {
			continue
		}
		committed, err := readCommittedRows(ctx, w.DB.Checkpoints(), s, other.Run)
		if err != nil {
			return err
		}
		if committed.hasRows {
			return ledger.NoProof("run " + other.Run + " has added rows since")
		}
	}
	return nil
}

// proveRows returns a condition that selects exactly the written rows. In a transaction it locks them.
func (w *Writer) proveRows(ctx context.Context, s sqldb.Session, written writtenRows, search ledger.RowSearch) (string, error) {
	if linker := w.System.Linker; s.InTransaction() && linker != nil && linker.LockChild != "" {
		if err := sqldb.ExecAll(ctx, s, fmt.Sprintf(linker.LockChild, w.Quoted(w.Target))); err != nil {
			return "", err
		}
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return "", err
	}
	if err := w.refuseSideEffects(ctx, s); err != nil {
		return "", err
	}
	conditions, err := w.guessConditions(ctx, s, t, written, search)
	if err != nil {
		return "", err
	}
	if len(conditions) == 0 {
		return "", ledger.NoProof("the table had rows before, and no key or increasing column tells them apart")
	}
	for _, condition := range conditions {
		if isExact, err := w.selectsExactly(ctx, s, t, condition, written); isExact || err != nil {
			return condition, err
		}
	}
	return "", ledger.NoProof("other rows lie among them, or some of them have been changed or deleted")
}

// refuseSideEffects fails if a DELETE could change other rows than those that it selects.
func (w *Writer) refuseSideEffects(ctx context.Context, s sqldb.Session) error {
	if w.System.FindTrigger == nil || w.System.ForeignKeys == nil || w.System.Merger == nil {
		return ledger.NoProof("it is unknown what else a DELETE changes in this database")
	}
	trigger, err := w.System.FindTrigger(ctx, s, w.Target)
	if err != nil {
		return err
	}
	if trigger != "" {
		return ledger.NoProof("the table has the trigger " + trigger)
	}
	if w.System.Triggers != nil {
		list, mayHide, err := w.System.Triggers.List(ctx, s, w.Target)
		if err != nil {
			return err
		}
		if len(list) > 0 || mayHide {
			return ledger.NoProof("the table has a rule, or the account may not see its triggers")
		}
	}
	keys, err := w.System.ForeignKeys(ctx, s, sqlcatalog.KeysTo(w.Target, 0))
	if keys = keys.Enabled(); len(keys) > 0 {
		return ledger.NoProof("a foreign key of table " + keys[0].Child.Name + " refers to the table")
	}
	if err != nil || w.System.Merger.Refuse == nil {
		return err
	}
	return w.System.Merger.Refuse(ctx, s, w.Target)
}

// plainBound matches the numbers and the times, which need no escapes in a statement.
var plainBound = lazyregexp.New(`^-?[0-9][-+0-9 :.TZ]*$`)

// guessConditions returns those that may select the written rows: the whole table, and the highest values of a column.
// No earlier load can have written the same values of that column, so equal rows of such a load are never selected.
func (w *Writer) guessConditions(ctx context.Context, s sqldb.Session, t *sqldb.Table, written writtenRows, search ledger.RowSearch) (conditions []string, _ error) {
	if written.fillTable {
		conditions = append(conditions, "1 = 1")
	}
	grows, _ := t.PartColumn(search.GrowingColumn)
	for _, planned := range w.Setup.Target {
		c, isKnown := t.Column(planned.Name)
		isKey := slices.ContainsFunc(t.Keys, func(key []string) bool { return slices.Equal(key, []string{c.Name}) })
		if !isKnown || planned.SourceType == sqldb.NotWritten || c.Generated || !isKey && c.Name != grows.Name {
			continue
		}
		name := w.System.Quote(c.Name)
		highest := w.System.Limit("SELECT "+name+" FROM "+w.Quoted(w.Target)+" WHERE "+name+" IS NOT NULL ORDER BY "+name+" DESC", int(written.count))
		bound, err := sqlconn.FirstValue(s.Query(ctx, "SELECT "+name+" FROM ("+w.System.Limit("SELECT "+name+" FROM ("+highest+") weft_highest ORDER BY "+name, 1)+") weft_bound"))
		if err != nil {
			return nil, err
		}
		if plainBound().MatchString(bound) {
			conditions = append(conditions, name+" >= "+w.boundLiteral(c, bound))
		}
	}
	return conditions, nil
}

func (w *Writer) boundLiteral(c sqldb.TargetColumn, bound string) string {
	if typed := w.System.Merger.KeyLiteral; typed != nil {
		return typed(sqlread.KeyColumn{Name: c.Name, Kind: c.Kind, Type: c.SourceType}, ">=", bound)
	}
	return "'" + bound + "'"
}

// selectsExactly counts the rows of a condition, and then reads them. In a transaction the count locks them.
func (w *Writer) selectsExactly(ctx context.Context, s sqldb.Session, t *sqldb.Table, condition string, written writtenRows) (_ bool, err error) {
	selected := "SELECT 1 AS one FROM " + w.Quoted(w.Target) + " WHERE " + condition
	if linker := w.System.Linker; s.InTransaction() && (linker == nil || linker.LockChild == "") {
		selected += w.System.LockClause
	}
	count, err := sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM ("+selected+") weft_selected")
	if err != nil || count != written.count {
		return false, err
	}
	reader, err := w.rereadRows(ctx, t, condition, w.Setup.Target)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	splits, err := reader.Splits(ctx, 1)
	if err != nil {
		return false, err
	}
	for _, split := range splits {
		rows, hash, err := plugins.HashSplit(ctx, reader, split, w.Setup.Target)
		if err != nil {
			return false, err
		}
		written.count, written.hash = written.count-rows, written.hash-hash
	}
	return written.count == 0 && written.hash == 0, nil
}
