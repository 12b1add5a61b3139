package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// property is something that a table may have.
type property struct {
	what string
	// find names one that a table has; "" if it has none.
	find func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error)
}

// firstOf returns a property.find for a query that takes the oid of the table.
func firstOf(query string) func(context.Context, sqldb.Conn, sqlconn.Table) (string, error) {
	return func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
		return sqlconn.FirstValue(c.Query(ctx, fmt.Sprintf(query, regclass(t))+" LIMIT 1"))
	}
}

// lostBySwap lists the properties of a table that a swap would lose.
var lostBySwap = append([]property{
	{"partitions or children", firstOf("SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhrelid = %[1]s OR inhparent = %[1]s " +
		"UNION ALL SELECT relname::text FROM pg_class WHERE relkind = 'p' AND oid = %[1]s")},
	{"triggers", firstOf("SELECT tgname FROM pg_trigger WHERE tgrelid = %[1]s AND NOT tgisinternal")},
	{"foreign keys that tie it to a partitioned table or to one of another owner", findFixedKey},
}, boundToTable...)

// boundToTable lists those that no rebuild can give to another table either.
var boundToTable = []property{
	{"rules", firstOf("SELECT rulename FROM pg_rewrite WHERE ev_class = %[1]s")},
	{"row security policies", firstOf("SELECT polname FROM pg_policy WHERE polrelid = %[1]s")},
	{"publications", findPublication},
	{"privileges on single columns", firstOf("SELECT attname FROM pg_attribute WHERE attrelid = %[1]s AND attacl IS NOT NULL")},
}

// findFixedKey names a foreign key from or to a table that the account cannot drop and add again as NOT VALID.
func findFixedKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	keys, err := readForeignKeys(ctx, c.Query, keysTouching(t), withPrivileges)
	for _, k := range keys {
		if k.hasPartitionedEnd() || !k.OwnsChild || !k.MayReferToColumn {
			return k.Name, nil
		}
	}
	return "", err
}

func findPublication(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	if flavorBehind(c).lacksPublications {
		return "", nil
	}
	return firstOf("SELECT pubname FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = %[1]s")(ctx, c, t)
}

// CheckStaging implements sqldb.Stager.
func (writerSQL) CheckStaging(ctx context.Context, c sqldb.Conn, target sqlconn.Table) error {
	op := "prepare the staging of " + target.String()
	for _, p := range lostBySwap {
		name, err := p.find(ctx, c, target)
		if err != nil {
			return wrapWriteError(op, err)
		}
		if name != "" {
			return sqlconn.Fatal(op, plugins.ReasonConfig, sqldb.InPlaceHint(),
				"it has %s (%s), which a swap of tables would lose", p.what, name)
		}
	}
	return nil
}

// CreateStaging implements sqldb.Stager: with the target's owner and comment.
func (writerSQL) CreateStaging(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	return createLike(ctx, c, target, staging, "INCLUDING ALL")
}

// createLike creates a staging table with some parts of its target, which are options of LIKE.
func createLike(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table, parts string) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		if _, err := c.Exec(ctx, "CREATE TABLE IF NOT EXISTS "+staging.Quoted(quotes)+" (LIKE "+target.Quoted(quotes)+" "+parts+")"); err != nil {
			return err
		}
		if err := revokePrivileges(ctx, c, staging); err != nil {
			return err
		}
		statements, err := ownerStatements(ctx, c, target, staging)
		if err != nil {
			return err
		}
		if err := sqldb.ExecAll(ctx, c, statements...); err != nil {
			return err
		}
		return copyOptions(ctx, c, target, staging)
	})
}

// copyOptions gives a table the storage parameters and the full replica identity of its model, so that the two can be swapped.
// It also gives the sequence of each identity column the type of that column. LIKE makes it a bigint with the limits of its
// model, and such a sequence would not grow with its column.
func copyOptions(ctx context.Context, c sqldb.Conn, model, t sqlconn.Table) error {
	if server := flavorBehind(c); server.lacksIdentity || server.IsRelative() {
		return nil
	}
	statements, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT format('ALTER SEQUENCE %s AS %s', pg_get_serial_sequence(attrelid::regclass::text, attname), atttypid::regtype) "+
		"FROM pg_attribute WHERE attrelid = "+regclass(t)+" AND attidentity <> '' AND atttypid <> 'bigint'::regtype AND NOT attisdropped "+
		"UNION ALL SELECT format('ALTER TABLE %s %s', "+regclass(t)+", clause) FROM pg_class, LATERAL (VALUES ("+
		"(SELECT 'SET (' || string_agg(format('%I=%L', option_name, option_value), ', ') || ')' FROM pg_options_to_table(reloptions) "+
		"WHERE relam = (SELECT s.relam FROM pg_class s WHERE s.oid = "+regclass(t)+"))), "+
		"(CASE relreplident WHEN 'f' THEN 'REPLICA IDENTITY FULL' END)) AS o (clause) WHERE clause IS NOT NULL AND oid = "+regclass(model)))
	if err != nil {
		return err
	}
	return sqldb.ExecAll(ctx, c, statements...)
}
