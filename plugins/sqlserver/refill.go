package sqlserver

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// refiller changes the rows of a table that has foreign keys.
type refiller struct{}

// link is an enabled foreign key. Its names are quoted.
type link struct {
	table, name string
	isUntrusted bool
}

func (l link) alter(action string) string {
	return "ALTER TABLE " + l.table + " " + action + " CONSTRAINT " + l.name
}

const linksQuery = `SELECT SCHEMA_NAME(o.schema_id), o.name, f.name, f.is_not_trusted
FROM sys.foreign_keys f JOIN sys.objects o ON o.object_id = f.parent_object_id
WHERE OBJECT_ID(@p1) IN (f.parent_object_id, f.referenced_object_id) AND f.is_disabled = 0 ORDER BY f.object_id`

// linksOf returns the keys that begin or end at a table.
func linksOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (links []link, _ error) {
	rows, err := c.Query(ctx, linksQuery, t.Quoted(quotes))
	for _, row := range rows {
		var child sqlconn.Table
		var name string
		var isUntrusted bool
		sqlconn.Scan(row, &child.Schema, &child.Name, &name, &isUntrusted)
		links = append(links, link{child.Quoted(quotes), quotes.Quote(name), isUntrusted})
	}
	return links, err
}

// IsLinked implements sqldb.Refiller.
func (refiller) IsLinked(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	links, err := linksOf(ctx, c, t)
	return len(links) > 0, err
}

// Refill implements sqldb.Refiller. There is nothing to approve, because the System has no FindInterference.
func (r refiller) Refill(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table, _ string, _, check func() error) error {
	return r.WithoutKeys(ctx, c, target, func() error { return moveRows(ctx, c, target, staging) }, check)
}

// refillLock lets one table be changed at a time, because each locks its neighbours.
const refillLock = "EXEC sys.sp_getapplock N'weft refill', 'Exclusive', 'Transaction', -1"

// WithoutKeys implements sqldb.Refiller.
func (refiller) WithoutKeys(ctx context.Context, c sqldb.Conn, target sqlconn.Table, change, check func() error) error {
	return sqldb.WithTransaction(ctx, c, func() error {
		if err := keysOff(ctx, c, []sqlconn.Table{target}, nil, change); err != nil {
			return err
		}
		return check()
	})
}

// keysOff is sqldb.Linker.KeysOff. ALTER TABLE is part of the transaction, so no key stays off. The keys are
// untrusted afterwards, which tells CheckKeys of this or a later run what to check.
func keysOff(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table, _ func(string), change func() error) error {
	if err := execAll(ctx, c, refillLock); err != nil {
		return err
	}
	var off, on []string
	for _, t := range tables {
		links, err := linksOf(ctx, c, t)
		if err != nil {
			return err
		}
		for _, l := range links {
			if !slices.Contains(off, l.alter("NOCHECK")) {
				off, on = append(off, l.alter("NOCHECK")), append(on, l.alter("WITH NOCHECK CHECK"))
			}
		}
	}
	if err := execAll(ctx, c, off...); err != nil {
		return err
	}
	if err := change(); err != nil {
		return err
	}
	return execAll(ctx, c, on...)
}

// CheckKeys implements sqldb.Refiller.
func (refiller) CheckKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	links, err := linksOf(ctx, c, t)
	if err != nil {
		return err
	}
	const constraintConflict = 547
	return sqldb.CheckEachKey(links, hasErrorNumber(constraintConflict), func(l link) error {
		if !l.isUntrusted {
			return nil
		}
		return execAll(ctx, c, l.alter("WITH CHECK CHECK"))
	})
}
