package changelog

import (
	"cmp"
	"context"
	"errors"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Outcome is what a read of the log has found beside the changes.
type Outcome struct {
	// Tables has an entry for each table of the request.
	Tables []TableOutcome
	// IsRedefined says that the log may have created or altered a table.
	IsRedefined bool
}

// TableOutcome is what a read has found about one table.
type TableOutcome struct {
	// Gap is the first reason why the log may lack changes of the table. Its changes end before that transaction.
	Gap string
	// Unordered says why two of its rows may have had the same key.
	Unordered string
}

// destination takes the changes that a collector lets pass: the batches of a stream, the spool, or a list in memory.
type destination interface {
	// add copies a change of the open transaction. It returns a gapError for a change that it cannot take.
	add(table int, c *cdc.Change) error
	// takeBack says that a table has got a gap, and that its last changes do not count. They are of the open transaction.
	takeBack(table int, changes int64)
	// commit ends the open transaction. Its arguments are explained at cdc.Sink.Commit.
	commit(at cdc.Offset, position func() cdc.Position) error
	// confirmed returns the position before which the server may remove its log, or "". Any goroutine may call it.
	confirmed() cdc.Position
}

// gapError says why a destination cannot take the further changes of a table.
type gapError string

// Error implements error.
func (e gapError) Error() string { return string(e) }

// collector is the cdc.Sink of each read. It cuts the log at commits, and ends each table at its first gap.
type collector struct {
	Outcome
	to destination
	// needsOrder makes it a gap if two rows may have had the same key.
	needsOrder bool
	// open counts the changes of each table in the open transaction. changed lists the tables that have any.
	open    []int64
	changed []int
}

// collect reads the log into a destination. The outcome is valid also with an error.
func collect(ctx context.Context, log cdc.Log, r cdc.Request, to destination) (Outcome, error) {
	c := &collector{to: to, needsOrder: r.IsStream, open: make([]int64, len(r.Tables))}
	c.Tables = make([]TableOutcome, len(r.Tables))
	switch err := log.Read(ctx, r, c); {
	case err != nil:
		return c.Outcome, err
	case ctx.Err() != nil:
		return c.Outcome, context.Cause(ctx)
	case r.Until == "":
		return c.Outcome, &plugins.Error{Class: plugins.Bug, Err: errors.New("the log has ended a read without end")}
	case len(c.changed) > 0:
		return c.Outcome, &plugins.Error{Class: plugins.Bug, Err: errors.New("the log has ended its read within a transaction")}
	}
	return c.Outcome, nil
}

// Add implements cdc.Sink.
func (c *collector) Add(table int, change *cdc.Change) error {
	if c.Tables[table].Gap != "" {
		return nil
	}
	err := c.to.add(table, change)
	if why, isGap := err.(gapError); isGap {
		c.Gap(table, string(why))
		return nil
	}
	if c.open[table]++; c.open[table] == 1 {
		c.changed = append(c.changed, table)
	}
	return err
}

// Commit implements cdc.Sink.
func (c *collector) Commit(at cdc.Offset, position func() cdc.Position) error {
	for _, table := range c.changed {
		c.open[table] = 0
	}
	c.changed = c.changed[:0]
	return c.to.commit(at, position)
}

// Gap implements cdc.Sink.
func (c *collector) Gap(table int, why string) {
	if c.Tables[table].Gap == "" {
		c.Tables[table].Gap = cmp.Or(why, "the log has a gap")
		c.to.takeBack(table, c.open[table])
	}
}

// Unordered implements cdc.Sink.
func (c *collector) Unordered(table int, why string) {
	c.Tables[table].Unordered = why
	if c.needsOrder {
		c.Gap(table, why)
	}
}

// Redefined implements cdc.Sink.
func (c *collector) Redefined() {
	c.IsRedefined = true
	if b, ok := c.to.(*Batcher); ok {
		b.isRedefined = true
	}
}

// Confirmed implements cdc.Sink.
func (c *collector) Confirmed() cdc.Position { return c.to.confirmed() }

// storing has the methods of a destination that no target waits for.
type storing struct{}

func (storing) commit(cdc.Offset, func() cdc.Position) error { return nil }

func (storing) confirmed() cdc.Position { return "" }

// ErrFailoverJustNow ends a read on another server than that of Request.End. The next attempt takes a new end.
var ErrFailoverJustNow error = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged, Op: "read the log",
	Err: errors.New("the source has just had a failover")}
