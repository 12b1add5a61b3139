package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// triggerLookup implements sqldb.TriggerLookup, on the connection of a reader or of a writer. The catalog leaves out the
// triggers and events that an account has no privilege for. SHOW fails for them instead.
type triggerLookup struct{ query inventory.Query }

func newTriggerLookup(query inventory.Query) sqldb.TriggerLookup { return triggerLookup{query} }

var _ sqldb.TriggerSource = (*Reader)(nil)

// TriggerLookup implements sqldb.TriggerSource.
func (r *Reader) TriggerLookup(ctx context.Context) (sqldb.TriggerLookup, error) {
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	return triggerLookup{conn.query}, nil
}

// Place implements sqldb.TriggerLookup.
func (l triggerLookup) Place(ctx context.Context, schema string) (string, error) {
	row, err := sqlconn.FirstRow(l.query(ctx, "SELECT @@hostname, @@port, @@datadir, "+schemaOrDefault, schema))
	place := ""
	for _, part := range row {
		place += sqlconn.Text(part) + "\x00"
	}
	return place, err
}

// HidesTrigger implements sqldb.TriggerLookup.
func (l triggerLookup) HidesTrigger(ctx context.Context, schema, name string) (bool, error) {
	_, err := l.query(ctx, "SHOW CREATE TRIGGER "+sqlconn.Table{Schema: schema, Name: name}.Quoted(quotes))
	switch {
	case wire.IsServerError(err, wire.ErrPrivilegeNeeded, wire.ErrTableDenied):
		return true, nil
	case wire.IsServerError(err, errNoSuchTrigger):
		return false, nil
	}
	return false, err
}

// Events implements sqldb.TriggerLookup.
func (l triggerLookup) Events(ctx context.Context, schema string) (list []sqldb.Event, areHidden bool, _ error) {
	rows, err := l.query(ctx, "SELECT event_schema, event_name, status = 'ENABLED', event_definition FROM information_schema.events WHERE event_schema = "+schemaOrDefault, schema)
	if err == nil && len(rows) == 0 {
		_, err = l.query(ctx, "SHOW EVENTS"+pick.If(schema == "", "", " FROM "+quote(schema)))
	}
	if wire.ServerErrorOf(err) != nil && !isLockConflict(err) { // a server that refuses these for another reason has no scheduler that works
		return nil, wire.IsServerError(err, wire.ErrDatabaseDenied), nil
	}
	for _, row := range rows {
		e := sqldb.Event{Trigger: sqldb.Trigger{Kind: sqldb.KindEvent}}
		sqlconn.Scan(row, &e.Schema, &e.Name, &e.IsEnabled, &e.Body)
		list = append(list, e)
	}
	return list, false, err
}
