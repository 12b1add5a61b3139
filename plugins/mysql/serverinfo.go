package mysql

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// serverInfo describes the server of a bulkConn.
type serverInfo struct {
	connectionID    string        // the server's number for the connection
	name            string        // tells servers behind one address apart
	netWriteTimeout time.Duration // net_write_timeout
	zone            serverZone
	position        gtidPosition // last known replication position
}

// defaultNetWriteTimeout is the default of net_write_timeout, for MySQL derivatives
// that do not tell theirs.
const defaultNetWriteTimeout = 60 * time.Second

// identify reads the server's identity.
func (conn *bulkConn) identify(ctx context.Context) error {
	conn.server = serverInfo{netWriteTimeout: defaultNetWriteTimeout}
	row, err := conn.queryRow(ctx, "SELECT CONNECTION_ID(), CONCAT_WS(':', @@hostname, @@port, @@server_id), @@SESSION.net_write_timeout, "+serverZoneSQL)
	if wire.ServerErrorOf(err) != nil {
		return nil // killQuery is then unavailable
	}
	if err != nil {
		conn.close()
		return fmt.Errorf("ask the server who it is: %w", err)
	}
	if len(row) == 5 {
		conn.server.zone = serverZone{row[3], row[4]}
		conn.server.connectionID, conn.server.name = row[0], row[1]
		if seconds, err := strconv.Atoi(row[2]); err == nil && seconds > 0 {
			conn.server.netWriteTimeout = time.Duration(seconds) * time.Second
		}
	}
	return nil
}

// queryRow runs a query in the text protocol and returns its first row; NULL is "".
func (conn *bulkConn) queryRow(ctx context.Context, query string) ([]string, error) {
	if _, err := conn.query(ctx, query); err != nil {
		return nil, err
	}
	defer conn.in.CancelOn(ctx)()
	var row []string
	for {
		p, size, err := conn.in.next(ctx, controlBytes)
		if err != nil {
			return nil, err
		}
		done, err := endOfRows(p, size)
		if done || err != nil {
			return row, err
		}
		if row == nil {
			row = splitTextRow(p)
		}
	}
}

// splitTextRow splits a row of the text protocol. It stops at a malformed field.
func splitTextRow(p []byte) []string {
	var row []string
	for i := 0; i < len(p); {
		if p[i] == textNull {
			row, i = append(row, ""), i+1
			continue
		}
		from, end := lengthEncodedField(p, i)
		if end < 0 {
			return row
		}
		row, i = append(row, string(p[from:end])), end
	}
	return row
}
