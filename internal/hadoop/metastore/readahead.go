package metastore

import (
	"context"
	"time"
)

// A metastore describes many tables in one call for less than half of what single calls cost it.

// MaxTableAge is how long a table that was read stands for the present one. That is for plans only: a commit must read its
// table again.
const MaxTableAge = 10 * time.Second

// ReadAhead reads the tables of one database before they are wanted. It is safe for concurrent use.
//
// Only the first question about a table can get an answer that was read ahead. So a second plan sees what the first has changed.
// ReadAhead reads twice as many tables as were wanted since its last call, and none after a pause. So a run with slow
// tables reads few in vain.
type ReadAhead struct {
	database string
	// busy has a value while the other fields are in use. Unlike a mutex, it lets a waiting caller give up.
	busy chan struct{}
	// isTaken has the names that were wanted or read ahead.
	isTaken map[string]bool
	ready   map[string]readTable
	// lastCall is when a table was last missed, and wanted is the number of questions since.
	lastCall time.Time
	wanted   int
	now      func() time.Time
}

type readTable struct {
	table *Table
	at    time.Time
}

// NewReadAhead returns a ReadAhead that has no tables.
func NewReadAhead(database string) *ReadAhead {
	return &ReadAhead{database: database, busy: make(chan struct{}, 1), isTaken: map[string]bool{}, ready: map[string]readTable{}, now: time.Now}
}

// Table is Client.Table. next names the tables that will be wanted next, in their order.
func (r *ReadAhead) Table(ctx context.Context, c *Client, name string, next []string) (*Table, error) {
	if t := r.take(ctx, c, name, next); t != nil {
		return t, nil
	}
	return c.Table(ctx, r.database, name) // only this call tells a missing table from a forbidden one
}

// take returns nil if the table must be read alone.
func (r *ReadAhead) take(ctx context.Context, c *Client, name string, next []string) *Table {
	select {
	case r.busy <- struct{}{}:
		defer func() { <-r.busy }()
	case <-ctx.Done():
		return nil
	}
	if !r.isTaken[name] {
		r.read(ctx, c, name, next)
	}
	r.wanted++
	found := r.ready[name]
	delete(r.ready, name)
	if r.now().Sub(found.at) > MaxTableAge {
		return nil
	}
	return found.table
}

// read reads a table together with some of the next ones. It leaves a table without such companions to its caller.
func (r *ReadAhead) read(ctx context.Context, c *Client, name string, next []string) {
	began := r.now()
	limit := min(2*r.wanted, tablesPerCall)
	if began.Sub(r.lastCall) > MaxTableAge {
		limit = 0
	}
	r.lastCall = began
	r.wanted = 0
	r.isTaken[name] = true
	names := []string{name}
	for _, other := range next {
		if len(names) < limit && !r.isTaken[other] {
			r.isTaken[other] = true
			names = append(names, other)
		}
	}
	if len(names) == 1 {
		return
	}
	keep := func(t *Table) { r.ready[t.Name] = readTable{table: t, at: began} }
	_ = c.eachNamedTable(ctx, r.database, names, keep) // each table is then read alone, and reports its own error
}
