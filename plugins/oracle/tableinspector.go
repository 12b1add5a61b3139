package oracle

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// tableInspector tells whether others change a table that is being written.
type tableInspector struct{}

// TableIdentity implements sqldb.TableInspector.
func (tableInspector) TableIdentity(ctx context.Context, c sqldb.Conn, t sqlconn.Table) string {
	o, _ := resolve(ctx, c.Query, t) // best effort
	return o.identity
}

// SetQueryTimeout implements sqldb.TableInspector. Oracle has no such setting; queryTimeOut applies.
func (tableInspector) SetQueryTimeout(context.Context, sqldb.Conn, int) {}

// BytesLiteral implements sqldb.TableInspector.
func (tableInspector) BytesLiteral(digits string) string { return literal(plugins.KindBytes, digits) }

func triggerOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	o, err := resolve(ctx, c.Query, t)
	if err != nil {
		return "", err
	}
	return sqlconn.FirstValue(o.query(ctx, "SELECT trigger_name FROM all_triggers WHERE table_owner = :b1 AND table_name = :b2 AND status = 'ENABLED'"))
}
