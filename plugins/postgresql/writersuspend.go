package postgresql

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// suspender drops keys, because only a superuser can turn them off.
var suspender = &sqldb.Suspender{Keys: suspendableKeys, Drop: dropKey, Add: addKey, Validate: validateKeys}

// suspendableKeysSQL ends before the oid of the table.
const suspendableKeysSQL = `SELECT conname, confrelid, confrelid = conrelid,
	regexp_replace(pg_get_constraintdef(k.oid), ' NOT VALID$', ''), obj_description(k.oid, 'pg_constraint'),
	CASE WHEN 'p' IN (child.relkind, parent.relkind) OR NOT conislocal THEN 'belongs to a partitioned table'
		WHEN NOT pg_has_role(child.relowner, 'USAGE') THEN 'belongs to a table that the account does not own'
		WHEN NOT has_table_privilege(confrelid, 'REFERENCES') THEN 'needs the privilege REFERENCES on ' || parent.relname
		WHEN confupdtype IN ('c', 'n', 'd') AND confrelid = conrelid
			AND NOT EXISTS (SELECT FROM pg_index WHERE indexrelid = conindid AND indisprimary)
			THEN 'has an ON UPDATE action for columns outside the primary key' END,
	NOT convalidated
	FROM pg_constraint k JOIN pg_class child ON child.oid = conrelid JOIN pg_class parent ON parent.oid = confrelid
	WHERE contype = 'f' AND current_setting('session_replication_role') <> 'replica' AND conrelid = `

// suspendableKeys reads the definitions without a search path, so that they name the same parent in any later session.
func suspendableKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (keys []sqldb.SuspendedKey, _ error) {
	oid, err := sqlconn.FirstValue(c.Query(ctx, "SELECT conrelid FROM pg_constraint WHERE contype = 'f' AND conrelid = "+regclass(t)+" LIMIT 1"))
	if err != nil || oid == "" {
		return nil, err
	}
	err = sqldb.WithTransaction(ctx, c, func() (err error) {
		if _, err = c.Exec(ctx, "SET LOCAL search_path = ''"); err == nil {
			keys, err = sqldb.ScanSuspendedKeys(queryDefinitions(ctx, c, suspendableKeysSQL+oid+" ORDER BY 1"))
		}
		return err
	})
	return keys, err
}

// queryDefinitions runs a query whose fourth column comes from pg_get_constraintdef. That function sees a newer catalogue
// than its statement, and returns NULL for a key that another session has dropped meanwhile. The key may be back under
// another oid, so the whole query is repeated.
func queryDefinitions(ctx context.Context, c sqldb.Conn, query string) ([][]*string, error) {
	const definition, tries = 3, 10
	for range tries {
		rows, err := c.Query(ctx, query)
		if err != nil || !slices.ContainsFunc(rows, func(row []*string) bool { return row[definition] == nil }) {
			return rows, err
		}
	}
	return nil, &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged,
		Err: errors.New("another session keeps dropping foreign keys of the table")}
}

func dropKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	_, err := c.Exec(ctx, "ALTER TABLE "+t.Quoted(quotes)+" DROP CONSTRAINT IF EXISTS "+quote(k.Name))
	return err
}

// keyDefinition matches one foreign key, and no further clause or statement. The text has been stored in a table.
var keyDefinition = lazyregexp.New(`^FOREIGN KEY ([\w .]|"[^"]*"|\(([\w ,]|"[^"]*")+\))+$`)

// addKey does nothing if the table is gone. It checks the rows at once for one of partitionKeys.
func addKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	if err := freeKeyName(ctx, c, t, k.Name); err != nil {
		return err
	}
	missing, err := c.Query(ctx, "SELECT 1 FROM pg_class t WHERE oid = "+regclass(t)+
		" AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = t.oid AND contype = 'f' AND conname = "+sqltext.QuoteText(k.Name)+")")
	if err != nil || len(missing) == 0 {
		return err
	}
	if !keyDefinition().MatchString(k.Definition) {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Err: errors.New("the stored definition is no foreign key")}
	}
	table, key := t.Quoted(quotes), quote(k.Name)
	if k.Table == "" {
		k.Definition += " NOT VALID"
	}
	_, err = c.Exec(ctx, "SET CONSTRAINTS ALL IMMEDIATE; ALTER TABLE "+table+" ADD CONSTRAINT "+key+" "+k.Definition+"; "+
		"COMMENT ON CONSTRAINT "+key+" ON "+table+" IS "+sqltext.QuoteText(k.Comment))
	return err
}

// freeKeyName renames a key that the server has derived for a partition, and to which it has given the name of a dropped one.
func freeKeyName(ctx context.Context, c sqldb.Conn, t sqlconn.Table, name string) error {
	renames, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT format('ALTER TABLE %s RENAME CONSTRAINT %I TO %I', conrelid::regclass, conname, 'fkey_' || oid) "+
		"FROM pg_constraint WHERE contype = 'f' AND coninhcount > 0 AND conrelid = "+regclass(t)+" AND conname = "+sqltext.QuoteText(name)))
	if err != nil {
		return err
	}
	return sqldb.ExecAll(ctx, c, renames...)
}

func validateKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, keys []sqldb.SuspendedKey, _ func(sqlconn.Table) bool) error {
	var statements []string
	for _, k := range keys {
		if k.Table == "" { // addKey has checked the others
			statements = append(statements, "ALTER TABLE "+t.Quoted(quotes)+" VALIDATE CONSTRAINT "+quote(k.Name))
		}
	}
	return validateEach(ctx, c, statements)
}

const foreignKeyViolation = "23503"

func isKeyViolation(err error) bool { return sqlState(err) == foreignKeyViolation }

// validateEach runs statements that validate one key each, and names all keys that do not hold.
func validateEach(ctx context.Context, c sqldb.Conn, statements []string) error {
	return sqldb.CheckEachKey(statements, isKeyViolation, func(statement string) error {
		validate := func() error { return sqldb.ExecAll(ctx, c, statement) }
		if c.(*writeSession).InTransaction() {
			return sqldb.WithSavepoint(ctx, c, "weft_key", validate)
		}
		return validate()
	})
}
