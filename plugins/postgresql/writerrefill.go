package postgresql

import (
	"context"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// keysOf selects the foreign keys that begin or end at a table. pg_constraint has no index for the second.
func keysOf(t sqlconn.Table) string {
	return " FROM pg_constraint WHERE contype = 'f' AND oid IN (SELECT oid FROM pg_constraint WHERE conrelid = " + regclass(t) +
		" UNION SELECT objid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = " + regclass(t) + " AND classid = 'pg_constraint'::regclass)"
}

// uncheckedNote begins the comment of a foreign key that was valid before Refill. So the catalogue itself says what a
// resumed or a later run has to validate.
const uncheckedNote = "weft validates this key at the end of its run. "

// refillLock lets one table be refilled at a time, because each locks its neighbours.
const refillLock = "SELECT pg_advisory_xact_lock(hashtext('weft refill'))"

// IsLinked implements sqldb.Refiller.
func (writerSQL) IsLinked(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	rows, err := c.Query(ctx, "SELECT 1"+keysOf(t)+" LIMIT 1")
	return len(rows) > 0, err
}

// Refill implements sqldb.Refiller.
func (w writerSQL) Refill(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table, columns string, approve, check func() error) error {
	return w.WithoutKeys(ctx, c, target, func() error {
		if err := approve(); err != nil {
			return err
		}
		if err := sqldb.ExecAll(ctx, c, "LOCK TABLE "+staging.Quoted(quotes)+" IN ACCESS EXCLUSIVE MODE", "TRUNCATE "+target.Quoted(quotes)); err != nil {
			return err
		}
		return moveRows(ctx, c, target, staging, columns)
	}, check)
}

// moveRows inserts some quoted columns of the staged rows into the target, and drops the staging table.
func moveRows(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table, columns string) error {
	into, from := target.Quoted(quotes), staging.Quoted(quotes)
	if err := execOnAllRows(ctx, c, "INSERT INTO "+into+" ("+columns+")"+overriding(c)+" SELECT "+columns+" FROM "+from); err != nil {
		return err
	}
	return sqldb.ExecAll(ctx, c, "DROP TABLE "+from)
}

// WithoutKeys implements sqldb.Refiller.
func (writerSQL) WithoutKeys(ctx context.Context, c sqldb.Conn, target sqlconn.Table, change, check func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		dropped, err := dropKeysOf(ctx, c, []sqlconn.Table{target})
		if err != nil {
			return err
		}
		if err := dropped.addAfter(ctx, c, change); err != nil {
			return err
		}
		return check()
	})
}

// droppedKeys are off within one transaction. Only a superuser can turn foreign keys off, but their owner can drop them and
// add them again. Other sessions always see the keys, which check all of their changes.
type droppedKeys struct {
	plain       []string // the statements that add them as NOT VALID
	partitioned []sqldb.SuspendedKey
}

// dropKeysOf locks some tables and their neighbours, and drops the keys between them.
func dropKeysOf(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table) (dropped droppedKeys, _ error) {
	for _, t := range tables {
		if _, err := c.Exec(ctx, refillLock+"; LOCK TABLE "+t.Quoted(quotes)+" IN ACCESS EXCLUSIVE MODE"); err != nil {
			return dropped, err
		}
		rows, err := c.Query(ctx, "SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname), "+
			"format('ALTER TABLE %1$s ADD CONSTRAINT %2$I %3$s %4$s; COMMENT ON CONSTRAINT %2$I ON %1$s IS %5$L', conrelid::regclass, conname, pg_get_constraintdef(oid), "+
			"CASE WHEN convalidated THEN 'NOT VALID' END, concat(CASE WHEN convalidated THEN "+sqltext.QuoteText(uncheckedNote)+" END, obj_description(oid, 'pg_constraint')))"+
			keysOf(t)+" AND "+isPlainKey+" ORDER BY oid")
		if err != nil {
			return dropped, err
		}
		for _, row := range rows {
			if _, err := c.Exec(ctx, sqlconn.Text(row[0])); err != nil {
				return dropped, err
			}
			dropped.plain = append(dropped.plain, sqlconn.Text(row[1]))
		}
		keys, err := partitionKeys(ctx, c, t)
		if err != nil {
			return dropped, err
		}
		for _, k := range keys {
			if err := dropKey(ctx, c, k.Owner(t), k); err != nil {
				return dropped, err
			}
		}
		dropped.partitioned = append(dropped.partitioned, keys...)
	}
	return dropped, nil
}

// addAfter changes the rows, and adds the keys again. The server checks those of partitioned tables at once.
func (d droppedKeys) addAfter(ctx context.Context, c sqldb.Conn, change func() error) error {
	if err := change(); err != nil {
		return err
	}
	if err := sqldb.ExecAll(ctx, c, append([]string{"SET CONSTRAINTS ALL IMMEDIATE"}, d.plain...)...); err != nil {
		return err
	}
	return sqldb.CheckEachKey(d.partitioned, isKeyViolation, func(k sqldb.SuspendedKey) error {
		return sqldb.WithSavepoint(ctx, c, "weft_key", func() error { return addKey(ctx, c, k.Owner(sqlconn.Table{}), k) })
	})
}

// CheckKeys implements sqldb.Refiller. Each text is one transaction, unless one is open.
func (writerSQL) CheckKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	const comment = "obj_description(oid, 'pg_constraint')"
	statements, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT format('ALTER TABLE %1$s VALIDATE CONSTRAINT %2$I; COMMENT ON CONSTRAINT %2$I ON %1$s IS %3$L', conrelid::regclass, conname, "+
		"substr("+comment+", "+strconv.Itoa(len(uncheckedNote)+1)+"))"+keysOf(t)+" AND strpos("+comment+", "+sqltext.QuoteText(uncheckedNote)+") = 1 ORDER BY oid"))
	if err != nil {
		return err
	}
	return validateEach(ctx, c, statements)
}
