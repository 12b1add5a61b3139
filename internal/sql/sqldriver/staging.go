package sqldriver

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// stager is the sqlwrite.Stager of a System without one of its own. It replaces the rows of
// the target and not the table, so that indexes, triggers and views stay. DROP TABLE comes
// last, because it may commit. If only the commit happens, Swap copies the same rows again.
type stager struct{ *System }

// Refuse implements sqlwrite.Stager.
func (s stager) Refuse(ctx context.Context, c sqlwrite.Conn, target sqlconn.Table) error {
	if s.RefuseStaging == nil {
		return nil
	}
	return s.RefuseStaging(ctx, c, target)
}

// Create implements sqlwrite.Stager.
func (s stager) Create(ctx context.Context, c sqlwrite.Conn, target, staging sqlconn.Table) error {
	return s.Like(ctx, c, target, staging)
}

// Swap implements sqlwrite.Stager.
func (s stager) Swap(ctx context.Context, c sqlwrite.Conn, target, staging, _ sqlconn.Table) error {
	return sqlwrite.Transact(ctx, c, func() error {
		if s.Lock != "" {
			if _, err := c.Exec(ctx, fmt.Sprintf(s.Lock, target.Quoted(s.SQL.Quotes))); err != nil {
				return err
			}
		}
		f, err := s.LookUp(ctx, c.Query, staging)
		if err != nil || len(f.Columns) == 0 { // it was done before
			return err
		}
		var names []string
		for _, column := range f.Columns {
			if !column.Generated {
				names = append(names, s.SQL.Quote(column.Name))
			}
		}
		list, into, from := strings.Join(names, ", "), target.Quoted(s.SQL.Quotes), staging.Quoted(s.SQL.Quotes)
		if err := s.empty(ctx, c, target); err != nil {
			return err
		}
		if err := s.Writes.MoveAll(ctx, c, "SELECT COUNT(*) FROM "+from, "INSERT INTO "+into+" ("+list+") SELECT "+list+" FROM "+from); err != nil {
			return err
		}
		_, err = c.Exec(ctx, s.Writes.DropTable(from))
		return err
	})
}

// empty deletes the rows of a table. A trigger may keep some of them on purpose.
func (s stager) empty(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) error {
	from := " FROM " + t.Quoted(s.SQL.Quotes)
	trigger, err := s.Writes.Trigger(ctx, c, t)
	switch {
	case err != nil:
		return err
	case trigger == "":
		return s.Writes.MoveAll(ctx, c, "SELECT COUNT(*)"+from, "DELETE"+from)
	}
	_, err = c.Exec(ctx, "DELETE"+from)
	return err
}

// watcher is the sqlwrite.Watcher of a System without one of its own.
type watcher struct{ *System }

// Identity implements sqlwrite.Watcher: nothing is known of it.
func (watcher) Identity(context.Context, sqlwrite.Conn, sqlconn.Table) string { return "" }

// Limit implements sqlwrite.Watcher: each statement has a deadline anyway.
func (watcher) Limit(context.Context, sqlwrite.Conn, int) {}

// Bytes implements sqlwrite.Watcher.
func (w watcher) Bytes(digits string) string { return w.SQL.Literal(plugins.KindBytes, digits) }
