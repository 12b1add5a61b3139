package cutover

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// This file notices a client that only takes numbers from a free sequence of the source. No log shows that. The sequences
// of columns are left to checkCounters, because those of tables outside the job may go on.

// sequenceWatch has the next number of each sequence at one time.
type sequenceWatch struct {
	began time.Time
	next  map[sqlconn.Table]string
}

func (c *cutover) watchSequences(ctx context.Context) error {
	next, err := c.readFreeSequences(ctx)
	c.watched = &sequenceWatch{time.Now(), next}
	return err
}

// watchSequencesAgain serves a repeated command, which runs no sync.
func (c *cutover) watchSequencesAgain(ctx context.Context) error {
	if c.watched != nil {
		return nil
	}
	return c.watchSequences(ctx)
}

// checkSequences refuses a sequence that has moved since the watch began. That lasts for Options.Idle at least.
func (c *cutover) checkSequences(ctx context.Context) error {
	if c.watched == nil || len(c.watched.next) == 0 {
		return nil
	}
	if err := retry.Sleep(ctx, time.Until(c.watched.began.Add(c.Idle))); err != nil {
		return err
	}
	now, err := c.readFreeSequences(ctx)
	var moved []string
	for sequence, next := range now {
		if next != c.watched.next[sequence] {
			moved = append(moved, sequence.Name)
		}
	}
	if moved == nil {
		return err
	}
	slices.Sort(moved)
	f := Finding{Kind: "writes", Text: "a client still takes numbers from these sequences of the source: " + job.Lack{Count: len(moved), Names: moved}.Some()}
	if slices.Contains(c.Accepted, "counters") { // AllKinds accepts no writer
		c.report.noteOnce(f)
		return err
	}
	f.Hint = stopWriters + ". --accept-missing=counters goes on, and the target may then give these numbers again"
	c.report.Problems = append(c.report.Problems, f)
	return err
}

// readFreeSequences leaves out what the server refuses to show. The steps that set the sequences report that.
func (m *mirror) readFreeSequences(ctx context.Context) (map[sqlconn.Table]string, error) {
	next := map[sqlconn.Table]string{}
	if m.list == nil {
		return next, nil
	}
	return next, m.withReader(m.tables[0], func(reader plugins.Reader) error {
		source := abilities.OfReader(reader).SchemaSource
		if source == nil || source.SchemaSystem() == nil {
			return nil
		}
		for _, both := range m.schemaPairs() {
			names, err := source.SchemaSystem().Sequences.List(ctx, source.QuerySchema, both[0], true)
			if mayPass(ctx, err) {
				return err
			}
			for some := range slices.Chunk(names, sequencesPerQuery) {
				if err := readNextNumbers(ctx, source, some, next); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// sequencesPerQuery limits the locks of one statement.
const sequencesPerQuery = 100

// mayPass reports whether an error is something else than a refusal by the server.
func mayPass(ctx context.Context, err error) bool {
	return err != nil && (ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient)
}

// readNextNumbers reads the sequences one by one if the server refuses some of them.
func readNextNumbers(ctx context.Context, source sqlschema.Database, sequences []sqlconn.Table, into map[sqlconn.Table]string) error {
	var selects []string
	for i, sequence := range sequences {
		selects = append(selects, fmt.Sprintf("SELECT %d, state.* FROM (%s) state", i, source.SchemaSystem().Sequences.StateSQL(sequence)))
	}
	rows, err := source.QuerySchema(ctx, strings.Join(selects, " UNION ALL "))
	if mayPass(ctx, err) {
		return err
	}
	for _, row := range rows {
		var i int
		sqlconn.Scan(row, &i)
		into[sequences[i]] = sqlconn.Text(row[1])
	}
	if err == nil || len(sequences) == 1 {
		return nil
	}
	for one := range slices.Chunk(sequences, 1) {
		if err := readNextNumbers(ctx, source, one, into); err != nil {
			return err
		}
	}
	return nil
}
