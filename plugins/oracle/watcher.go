package oracle

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// watcher tells whether others change a table that is being written.
type watcher struct{}

// Identity implements sqlwrite.Watcher.
func (watcher) Identity(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) string {
	o, _ := resolve(ctx, c.Query, t) // best effort
	return o.identity
}

// Limit implements sqlwrite.Watcher. Oracle has no such setting; queryTimeOut applies.
func (watcher) Limit(context.Context, sqlwrite.Conn, int) {}

// Bytes implements sqlwrite.Watcher.
func (watcher) Bytes(digits string) string { return literal(plugins.KindBytes, digits) }

func triggerOf(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) (string, error) {
	o, err := resolve(ctx, c.Query, t)
	if err != nil {
		return "", err
	}
	return sqlconn.FirstValue(o.rows(ctx, "SELECT trigger_name FROM all_triggers WHERE table_owner = :b1 AND table_name = :b2 AND status = 'ENABLED'"))
}
