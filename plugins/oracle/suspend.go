package oracle

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// suspender disables the foreign keys of a table for a sync whose changes satisfy them in no order.
var suspender = &sqldb.Suspender{Blocking: enabledKeys, Drop: disableKey, Add: enableKey, Validate: validateKeys}

// enabledKeys implements sqldb.Suspender.Blocking.
func enabledKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (list []sqldb.SuspendedKey, _ error) {
	keys, err := targetForeignKeys(ctx, c, sqlcatalog.KeysTouching(t, 0))
	for _, k := range keys.Enabled() {
		list = append(list, sqldb.SuspendedKey{Schema: k.Child.Schema, Table: k.Child.Name, Name: k.Name,
			Definition: pick.If(k.IsValid, sqldb.Validated, sqldb.NotValidated)})
	}
	return list, err
}

// alterKey gives a key another state, if the key exists and needs it. Another table of the run may have done so before.
func alterKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, name, state string, needsIt func(sqlcatalog.ForeignKey) bool) error {
	keys, err := readForeignKeys(ctx, c.Query, sqlcatalog.KeysFrom(t, sqlcatalog.WithSession))
	if err != nil || !slices.ContainsFunc(keys, func(k sqlcatalog.ForeignKey) bool { return k.Name == name && needsIt(k) }) {
		return err
	}
	_, err = c.Exec(ctx, "ALTER TABLE "+t.Quoted(quotes)+" "+state+" CONSTRAINT "+quotes.Quote(name))
	return err
}

func disableKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	return alterKey(ctx, c, t, k.Name, "DISABLE", func(now sqlcatalog.ForeignKey) bool { return !now.IsDisabled })
}

func enableKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, k sqldb.SuspendedKey) error {
	return alterKey(ctx, c, t, k.Name, "ENABLE NOVALIDATE", func(now sqlcatalog.ForeignKey) bool { return now.IsDisabled })
}

// parentKeysNotFound is the error for a foreign key that old rows violate.
const parentKeysNotFound = 2298

func validateKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, keys []sqldb.SuspendedKey, _ func(sqlconn.Table) bool) error {
	isViolation := func(err error) bool { return codeOf(err) == parentKeysNotFound }
	return sqldb.CheckEachKey(keys, isViolation, func(k sqldb.SuspendedKey) error {
		if !k.WasValidated() {
			return nil
		}
		return alterKey(ctx, c, k.Owner(t), k.Name, "ENABLE VALIDATE", func(now sqlcatalog.ForeignKey) bool { return !now.IsValid })
	})
}
