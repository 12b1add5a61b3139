package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// Swap implements sqldb.Stager, in one transaction.
//
// The new table gets the privileges of the old one. Owned sequences move to it, identity columns keep their counters, and
// indexes their names. The old table is dropped in the same transaction.
func (writerSQL) Swap(ctx context.Context, c sqldb.Conn, target, staging, replaced sqlconn.Table, markApplied func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		rows, err := c.Query(ctx, "SELECT "+regclass(staging)+" IS NULL")
		if err != nil {
			return err
		}
		if sqlconn.Text(rows[0][0]) == "t" {
			return sqldb.ErrStagingGone
		}
		if err := swapTables(ctx, c, target, staging, replaced); err != nil {
			return err
		}
		return markApplied()
	})
}

// swapTables is Swap in the open transaction, which the caller rolls back after an error.
func swapTables(ctx context.Context, c sqldb.Conn, target, staging, replaced sqlconn.Table) error {
	for _, statement := range []string{
		"LOCK TABLE " + target.Quoted(quotes) + " IN ACCESS EXCLUSIVE MODE",
		"ALTER TABLE " + target.Quoted(quotes) + " RENAME TO " + quote(replaced.Name),
		"ALTER TABLE " + staging.Quoted(quotes) + " RENAME TO " + quote(target.Name),
	} {
		if _, err := c.Exec(ctx, statement); err != nil {
			return err
		}
	}
	// The privileges are read after the renames, because GRANT and REVOKE wait for these, and not for the lock.
	if err := copyPrivileges(ctx, c, replaced, target); err != nil {
		return err
	}
	if err := requireAlike(ctx, c, replaced, target); err != nil {
		return err
	}
	rows, err := c.Query(ctx, "SELECT CASE WHEN d.deptype = 'a' THEN format('ALTER SEQUENCE %s OWNED BY %s.%I', s.oid::regclass, "+
		sqltext.QuoteText(target.Quoted(quotes))+", a.attname) ELSE format('SELECT setval(pg_get_serial_sequence(%L, %L), last_value, is_called) FROM %s', "+
		sqltext.QuoteText(target.Quoted(quotes))+", a.attname, s.oid::regclass) END "+
		"FROM pg_depend d JOIN pg_class s ON s.oid = d.objid AND s.relkind = 'S' "+
		"JOIN pg_attribute a ON a.attrelid = d.refobjid AND a.attnum = d.refobjsubid "+
		"WHERE d.classid = 'pg_class'::regclass AND d.deptype IN ('a', 'i') AND d.refclassid = 'pg_class'::regclass AND d.refobjid = "+regclass(replaced))
	if err != nil {
		return err
	}
	for _, r := range rows {
		if _, err := c.Query(ctx, sqlconn.Text(r[0])); err != nil {
			return err
		}
	}
	if err := takeOverNames(ctx, c, replaced, target); err != nil {
		return err
	}
	_, err = c.Exec(ctx, "DROP TABLE "+replaced.Quoted(quotes))
	if sqlState(err) == dependentObjectsExist {
		return &sqldb.UnsafeSwapError{Why: "another object needs its row type or its sequence"}
	}
	return err
}

// namedParts lists the indexes and identity sequences of table %[1]s. Two parts with the same what and n are copies.
const namedParts = `(SELECT *, row_number() OVER (PARTITION BY what ORDER BY id) AS n FROM (
	SELECT indexrelid AS id, concat(indisprimary, indisunique, substring(pg_get_indexdef(indexrelid) FROM ' USING \w+ \(.*')) AS what FROM pg_index WHERE indrelid = %[1]s
	UNION ALL SELECT pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass, attname FROM pg_attribute
	WHERE attrelid = %[1]s AND to_jsonb(pg_attribute) ->> 'attidentity' <> '' AND NOT attisdropped) AS part)`

// takeOverNames gives the indexes and sequences of a table the names that they had in the table that it has replaced. The
// server has named them after the staging table.
func takeOverNames(ctx context.Context, c sqldb.Conn, from, to sqlconn.Table) error {
	rows, err := c.Query(ctx, forEachTable+"SELECT format('ALTER TABLE %s RENAME TO %I; ALTER TABLE %s RENAME TO %I', o.id::regclass, '_weft_old_' || o.id, m.id::regclass, "+
		"(SELECT relname FROM pg_class WHERE oid = o.id)) FROM "+fmt.Sprintf(namedParts, regclass(from))+" o JOIN "+fmt.Sprintf(namedParts, regclass(to))+" m USING (what, n)")
	for _, r := range rows {
		if _, err := c.Exec(ctx, sqlconn.Text(r[0])); err != nil {
			return err
		}
	}
	return err
}
