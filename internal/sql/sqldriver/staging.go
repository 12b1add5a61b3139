package sqldriver

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// stager is the sqldb.Stager of a System without one of its own. It replaces the rows of
// the target and not the table, so that indexes, triggers and views stay. DROP TABLE comes
// last, because it may commit. If only the commit happens, Swap copies the same rows again.
type stager struct{ *System }

// CheckStaging implements sqldb.Stager.
func (s stager) CheckStaging(ctx context.Context, c sqldb.Conn, target sqlconn.Table) error {
	if s.RefuseStaging == nil {
		return nil
	}
	return s.RefuseStaging(ctx, c, target)
}

// CreateStaging implements sqldb.Stager.
func (s stager) CreateStaging(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	return s.CreateLike(ctx, c, target, staging)
}

// Swap implements sqldb.Stager.
func (s stager) Swap(ctx context.Context, c sqldb.Conn, target, staging, _ sqlconn.Table, markApplied func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		if s.LockFormat != "" {
			if _, err := c.Exec(ctx, fmt.Sprintf(s.LockFormat, target.Quoted(s.SQL.Quotes))); err != nil {
				return err
			}
		}
		table, err := s.DescribeTable(ctx, c.Query, staging)
		if err != nil {
			return err
		}
		if len(table.Write.Columns) == 0 {
			return sqldb.ErrStagingGone
		}
		list, into, from := s.SQL.QuoteAll(table.Write.WritableNames()), target.Quoted(s.SQL.Quotes), staging.Quoted(s.SQL.Quotes)
		if err := s.empty(ctx, c, target); err != nil {
			return err
		}
		if err := s.Writes.ExecCounted(ctx, c, "SELECT COUNT(*) FROM "+from, "INSERT INTO "+into+" ("+list+") SELECT "+list+" FROM "+from); err != nil {
			return err
		}
		if err := markApplied(); err != nil {
			return err
		}
		_, err = c.Exec(ctx, s.Writes.DropTable(from))
		return err
	})
}

// empty deletes the rows of a table. A trigger may keep some of them on purpose.
func (s stager) empty(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	from := " FROM " + t.Quoted(s.SQL.Quotes)
	trigger, err := s.Writes.FindTrigger(ctx, c, t)
	switch {
	case err != nil:
		return err
	case trigger == "":
		return s.Writes.ExecCounted(ctx, c, "SELECT COUNT(*)"+from, "DELETE"+from)
	}
	_, err = c.Exec(ctx, "DELETE"+from)
	return err
}

// tableInspector is the sqldb.TableInspector of a System without one of its own.
type tableInspector struct{ *System }

// TableIdentity implements sqldb.TableInspector: nothing is known of it.
func (tableInspector) TableIdentity(context.Context, sqldb.Conn, sqlconn.Table) string { return "" }

// SetQueryTimeout implements sqldb.TableInspector: each statement has a deadline anyway.
func (tableInspector) SetQueryTimeout(context.Context, sqldb.Conn, int) {}

// BytesLiteral implements sqldb.TableInspector.
func (w tableInspector) BytesLiteral(digits string) string {
	return w.SQL.Literal(plugins.KindBytes, digits)
}
