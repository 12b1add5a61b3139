package mysql

import (
	"context"
	"fmt"
	"strconv"
	"time"
)

// identity describes the server of a bulkConn.
type identity struct {
	thread   string        // the server's number for the connection
	server   string        // tells servers behind one address apart
	patience time.Duration // net_write_timeout
	progress progress      // last known replication position
}

// standardNetWrite is the default of net_write_timeout, for MySQL derivatives
// that do not tell theirs.
const standardNetWrite = 60 * time.Second

// identify reads the server's identity.
func (w *bulkConn) identify(ctx context.Context) error {
	w.who = identity{patience: standardNetWrite}
	row, err := w.ask(ctx, "SELECT CONNECTION_ID(), CONCAT_WS(':', @@hostname, @@port, @@server_id), @@SESSION.net_write_timeout")
	if serverErrorOf(err) != nil {
		return nil // killQuery is then unavailable
	}
	if err != nil {
		w.close()
		return fmt.Errorf("ask the server who it is: %w", err)
	}
	if len(row) == 3 {
		w.who.thread, w.who.server = row[0], row[1]
		if seconds, err := strconv.Atoi(row[2]); err == nil && seconds > 0 {
			w.who.patience = time.Duration(seconds) * time.Second
		}
	}
	return nil
}

// ask runs a query in the text protocol and returns its first row; NULL is "".
func (w *bulkConn) ask(ctx context.Context, query string) ([]string, error) {
	if _, err := w.query(ctx, query); err != nil {
		return nil, err
	}
	defer w.in.Watch(ctx)()
	var row []string
	for {
		p, size, err := w.in.next(ctx, controlBytes)
		if err != nil {
			return nil, err
		}
		done, err := endOfRows(p, size)
		if done || err != nil {
			return row, err
		}
		if row == nil {
			row = texts(p)
		}
	}
}

// texts splits a row of the text protocol. It stops at a malformed field.
func texts(p []byte) []string {
	var row []string
	for i := 0; i < len(p); {
		if p[i] == textNull {
			row, i = append(row, ""), i+1
			continue
		}
		from, end := field(p, i)
		if end < 0 {
			return row
		}
		row, i = append(row, string(p[from:end])), end
	}
	return row
}
