package mysql

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// keyCatalogue returns a table with a row for each foreign key that the account can see. The referential_constraints of
// MariaDB lack the tables that the account may only read.
func keyCatalogue(c sqldb.Conn) string {
	if s, ok := c.(*writeSession); ok && s.flavor.product == "mariadb" {
		return "(SELECT constraint_schema, table_name, constraint_name, referenced_table_schema AS unique_constraint_schema, referenced_table_name " +
			"FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL AND ordinal_position = 1) foreign_keys"
	}
	return "information_schema.referential_constraints"
}

// keysOf returns the schema, the table and the name of each foreign key that begins or ends at a table.
func keysOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([][]*string, error) {
	return c.Query(ctx, "SELECT constraint_schema, table_name, constraint_name FROM "+keyCatalogue(c)+" WHERE constraint_schema = "+schemaOrDefault+
		" AND table_name = ? OR unique_constraint_schema = "+schemaOrDefault+" AND referenced_table_name = ? ORDER BY 1, 2, 3", t.Schema, t.Name, t.Schema, t.Name)
}

// IsLinked implements sqldb.Refiller.
func (writerSQL) IsLinked(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	keys, err := keysOf(ctx, c, t)
	return len(keys) > 0, err
}

// Refill implements sqldb.Refiller.
func (w writerSQL) Refill(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table, columns string, approve, check func() error) error {
	into, from := target.Quoted(quotes), staging.Quoted(quotes)
	err := w.WithoutKeys(ctx, c, target, func() error {
		if _, err := c.Query(ctx, "SELECT 1 FROM "+into+" WHERE 1 = 0 FOR UPDATE"); err != nil { // ALTER TABLE waits from now on
			return err
		}
		if err := approve(); err != nil {
			return err
		}
		s := c.(*writeSession)
		defer func(usual time.Duration) { s.timeout = usual }(s.timeout)
		s.timeout = sqldb.AllRowsTimeout // the server is silent until it has been through all rows
		return sqldb.ExecAll(ctx, c, "DELETE FROM "+into, "INSERT INTO "+into+" ("+columns+") SELECT "+columns+" FROM "+from)
	}, check)
	if err == nil {
		_, err = c.Exec(ctx, "DROP TABLE IF EXISTS "+from)
	}
	return err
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
		rows, err := c.Query(ctx, "SELECT table_name, referenced_table_name FROM "+keyCatalogue(c))
		if err != nil {
			return err
		}
		s.linkedNames = map[string]bool{}
		for _, name := range slices.Concat(rows...) {
			s.linkedNames[strings.ToLower(sqlconn.Text(name))] = true
		}
	}
	if !s.linkedNames[strings.ToLower(t.Name)] {
		return nil
	}
	return checkKeys(ctx, c, t, sqldb.SkipNone)
}

// checkKeys looks for rows without their parent, because the server cannot check a key again. It does nothing in a
// session that has the checks off.
func checkKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, skips func(child sqlconn.Table) bool) error {
	keys, err := keysOf(ctx, c, t)
	if err != nil {
		return err
	}
	var found sqldb.Violations
	for _, key := range keys {
		var child, parent sqlconn.Table
		var name string
		sqlconn.Scan(key, &child.Schema, &child.Name, &name)
		if skips(child) {
			continue
		}
		rows, err := c.Query(ctx, "SELECT column_name, referenced_column_name, referenced_table_schema, referenced_table_name FROM information_schema.key_column_usage WHERE "+thisTable+
			" AND constraint_name = ? AND referenced_table_name IS NOT NULL AND @@foreign_key_checks", child.Schema, child.Name, name)
		var filled, equal []string
		for _, row := range rows {
			var column, reference string
			sqlconn.Scan(row, &column, &reference, &parent.Schema, &parent.Name)
			filled, equal = append(filled, "c."+quote(column)+" IS NOT NULL"), append(equal, "p."+quote(reference)+" = c."+quote(column))
		}
		if len(rows) > 0 {
			rows, err = c.Query(ctx, "SELECT 1 FROM "+child.Quoted(quotes)+" c WHERE "+strings.Join(filled, " AND ")+
				" AND NOT EXISTS (SELECT 1 FROM "+parent.Quoted(quotes)+" p WHERE "+strings.Join(equal, " AND ")+") LIMIT 1")
		}
		if err != nil {
			return err
		}
		if len(rows) > 0 {
			cause := fmt.Errorf("a row of %s violates the foreign key %s: %s lacks its parent", child, name, parent)
			found = append(found, &plugins.Error{Class: plugins.Fatal, Err: cause})
		}
	}
	return found.Err()
}
