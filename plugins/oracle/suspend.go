package oracle

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// suspender disables the foreign keys of a table for a sync whose changes satisfy them in no order.
var suspender = &sqldb.Suspender{Blocking: enabledKeys, Drop: disableKey, Add: enableKey, Validate: validateKeys}

// enabledKeys is sqldb.Suspender.Blocking.
func enabledKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([]sqldb.SuspendedKey, error) {
	o, err := resolve(ctx, c.Query, t)
	if err != nil {
		return nil, err
	}
	const keys = "SELECT r.owner, r.table_name, r.constraint_name, r.validated FROM all_constraints r "
	const enabled = "WHERE r.constraint_type = 'R' AND r.status = 'ENABLED' "
	return sqldb.ScanBlockingKeys(c.Query(ctx, keys+enabled+"AND r.owner = :b1 AND r.table_name = :b2 UNION "+
		keys+"JOIN all_constraints k ON r.r_owner = k.owner AND r.r_constraint_name = k.constraint_name "+
		enabled+"AND k.owner = :b3 AND k.table_name = :b4", o.Schema, o.Name, o.Schema, o.Name))
}

// alterKey changes the state of a key if it exists and fits a condition. Another table of the run may have done so before.
func alterKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, key, condition, state string) error {
	rows, err := c.Query(ctx, "SELECT 1 FROM all_constraints WHERE owner = :b1 AND table_name = :b2 AND constraint_name = :b3 AND "+condition, t.Schema, t.Name, key)
	if err != nil || len(rows) == 0 {
		return err
	}
	_, err = c.Exec(ctx, "ALTER TABLE "+t.Quoted(quotes)+" "+state+" CONSTRAINT "+quotes.Quote(key))
	return err
}

func disableKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	return alterKey(ctx, c, t, k.Name, "status = 'ENABLED'", "DISABLE")
}

func enableKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	return alterKey(ctx, c, t, k.Name, "status = 'DISABLED'", "ENABLE NOVALIDATE")
}

// parentKeysNotFound is the error for a foreign key that old rows violate.
const parentKeysNotFound = 2298

func validateKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, keys []sqldb.SuspendedKey, _ func(sqlconn.Table) bool) error {
	isViolation := func(err error) bool { return codeOf(err) == parentKeysNotFound }
	return sqldb.CheckEachKey(keys, isViolation, func(k sqldb.SuspendedKey) error {
		if !k.WasValidated() {
			return nil
		}
		return alterKey(ctx, c, k.Owner(t), k.Name, "validated <> 'VALIDATED'", "ENABLE VALIDATE")
	})
}
