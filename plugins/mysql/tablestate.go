package mysql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

var _ sqlread.StateShower = (*Reader)(nil)

// ShowState implements sqlread.StateShower.
func (r *Reader) ShowState(ctx context.Context, t sqlconn.Table) (string, error) {
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return "", err
	}
	return showState(ctx, conn.query, t, conn.family)
}

// showTargetState is sqldb.System.ShowState.
func showTargetState(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return showState(ctx, c.Query, t, c.(*writeSession).family)
}

// showState returns the text of SHOW CREATE TABLE, which has the AUTO_INCREMENT too. That is much faster than a query of
// information_schema, even one for all tables.
func showState(ctx context.Context, query sqlddl.Query, t sqlconn.Table, server family) (string, error) {
	if server.IsRelative() {
		return "", nil
	}
	text, err := showCreateTable(ctx, query, t, server)
	if err != nil || !strings.HasPrefix(text, "CREATE TABLE ") {
		return "", err
	}
	return text, nil
}
