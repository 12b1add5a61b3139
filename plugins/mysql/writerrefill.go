package mysql

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Refill implements sqldb.Refiller.
func (w writerSQL) Refill(ctx context.Context, c sqldb.Conn, r sqldb.Refill) error {
	into, from := r.Target.Quoted(quotes), r.Staging.Quoted(quotes)
	err := w.WithoutKeys(ctx, c, r.Target, func() error {
		if _, err := c.Query(ctx, "SELECT 1 FROM "+into+" WHERE 1 = 0 FOR UPDATE"); err != nil { // ALTER TABLE waits from now on
			return err
		}
		if err := r.Approve(); err != nil {
			return err
		}
		return sqldb.OnAllRows(c, func() error {
			_, err := c.Exec(ctx, "DELETE FROM "+into)
			switch {
			case err != nil:
			case r.Columns == "":
				_, err = merger.CopyNoColumns(ctx, c, "INSERT", into, from)
			default:
				_, err = c.Exec(ctx, "INSERT INTO "+into+" ("+r.Columns+") SELECT "+r.Columns+" FROM "+from)
			}
			return err
		})
	}, r.Check)
	if err == nil {
		_, err = c.Exec(ctx, "DROP TABLE IF EXISTS "+from)
	}
	return err
}

// OnAllRows implements sqldb.PatientConn.
func (s *writeSession) OnAllRows(step func() error) error {
	defer func(usual time.Duration) { s.timeout = usual }(s.timeout)
	s.timeout = sqldb.AllRowsTimeout
	return step()
}

// WithoutKeys implements sqldb.Refiller.
func (writerSQL) WithoutKeys(ctx context.Context, c sqldb.Conn, _ sqlconn.Table, change, check func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		if err := withVariable(ctx, c, "foreign_key_checks", "0", change); err != nil {
			return err
		}
		return check()
	})
}

// CheckKeys implements sqldb.Refiller. A run calls it for each table, after all of them have their rows. The server
// opens every table to find the keys to one, so a session asks only once which tables have any.
func (writerSQL) CheckKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	s := c.(*writeSession)
	if s.linkedNames == nil {
		keys, err := targetForeignKeys(ctx, c, sqlcatalog.AllKeys(sqlcatalog.WithParent))
		if err != nil {
			return err
		}
		s.linkedNames = map[string]bool{}
		for _, k := range keys {
			s.linkedNames[strings.ToLower(k.Child.Name)] = true
			s.linkedNames[strings.ToLower(k.Parent.Name)] = true
		}
	}
	if !s.linkedNames[strings.ToLower(t.Name)] {
		return nil
	}
	return checkKeys(ctx, c, t, sqldb.SkipNone)
}

// checkKeys looks for rows without their parent, because the server cannot check a key again. It does nothing in a
// session that has the checks off. It asks each child for the columns of its keys, because MySQL 8 reads the indexes of all
// tables to find the columns of the keys to one.
func checkKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, skips func(child sqlconn.Table) bool) error {
	touching, err := targetForeignKeys(ctx, c, sqlcatalog.KeysTouching(t, 0))
	if err != nil {
		return err
	}
	var children []sqlconn.Table
	isTouching := map[string]bool{}
	for _, k := range touching {
		children = append(children, k.Child)
		isTouching[k.ID()] = true
	}
	var found sqldb.Violations
	for _, child := range slices.Compact(children) {
		if skips(child) {
			continue
		}
		keys, err := checkedKeysFrom(ctx, c, child)
		if err != nil {
			return err
		}
		for _, k := range keys.Where(func(k sqlcatalog.ForeignKey) bool { return isTouching[k.ID()] }) {
			isViolated, err := hasOrphan(ctx, c, k)
			if err != nil {
				return err
			}
			if isViolated {
				cause := fmt.Errorf("a row of %s violates the foreign key %s: %s lacks its parent", k.Child, k.Name, k.Parent)
				found = append(found, &plugins.Error{Class: plugins.Fatal, Err: cause})
			}
		}
	}
	return found.Err()
}

// hasOrphan reports whether a row violates a foreign key.
func hasOrphan(ctx context.Context, c sqldb.Conn, k sqlcatalog.ForeignKey) (bool, error) {
	var filled, equal []string
	for i, column := range k.Columns {
		filled = append(filled, "c."+quote(column)+" IS NOT NULL")
		equal = append(equal, "p."+quote(k.References[i])+" = c."+quote(column))
	}
	rows, err := c.Query(ctx, "SELECT 1 FROM "+k.Child.Quoted(quotes)+" c WHERE "+strings.Join(filled, " AND ")+
		" AND NOT EXISTS (SELECT 1 FROM "+k.Parent.Quoted(quotes)+" p WHERE "+strings.Join(equal, " AND ")+") LIMIT 1")
	return len(rows) > 0, err
}
