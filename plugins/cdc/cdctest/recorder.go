package cdctest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// read is one call of Log.Read.
type read struct {
	// from has the position of each table; "" leaves the table out.
	from [Tables]cdc.Position
	// seen may be "". Otherwise it is the Seen of the tables of a former primary, and the others have seen their From.
	seen, end cdc.Position
	isStream  bool
	isEndless bool
	// onAdd and onCommit may be nil. They follow the recording, and return the result of the sink's method.
	onAdd, onCommit func(*recorder) error
}

// fromAll returns the same position for all tables.
func fromAll(p cdc.Position) [Tables]cdc.Position { return [Tables]cdc.Position{p, p, p} }

// recorder is the cdc.Sink of the suite.
type recorder struct {
	read
	// tables has the number in the suite of each requested table.
	tables  []int
	changes []change
	commits []commit
	gaps    map[int]string
	isAtEnd bool
	// mistake is the first call that the contract forbids.
	mistake  error
	offsetOf func(cdc.Position) (cdc.Offset, bool)
}

// change is a cdc.Change of a table of the suite.
type change struct {
	cdc.Change
	table int
}

// commit is a call of Sink.Commit. changes counts those before it.
type commit struct {
	changes  int
	at       cdc.Offset
	position cdc.Position
}

// run returns the error of Read apart from the others.
func (s *system) run(ctx context.Context, r read) (_ *recorder, readErr, err error) {
	sink := &recorder{read: r, gaps: map[int]string{}}
	err = s.withLog(ctx, func(log cdc.Log, tables []cdc.Table) error {
		request := cdc.Request{End: r.end, Until: r.end, IsStream: r.isStream, AwaitsVisible: !r.isStream}
		if r.isEndless {
			request.Until, request.Interval = "", 50*time.Millisecond
		}
		for i, from := range slices.Backward(r.from[:]) { // so that an index of the request is not the number of the table
			if from != "" {
				t := cdc.TableRequest{Table: tables[i], From: from, Seen: r.seen}
				if _, isOfThisServer := log.OffsetOf(from, r.end); isOfThisServer && r.seen != "" {
					t.Seen = from
				}
				request.Tables = append(request.Tables, t)
				sink.tables = append(sink.tables, i)
			}
		}
		sink.offsetOf = func(p cdc.Position) (cdc.Offset, bool) { return log.OffsetOf(p, r.end) }
		readErr = log.Read(ctx, request, sink)
		return sink.mistake
	})
	return sink, readErr, err
}

func (r *recorder) fail(format string, args ...any) error {
	if r.mistake == nil {
		r.mistake = fmt.Errorf(format, args...)
	}
	return r.mistake
}

// Add implements cdc.Sink.
func (r *recorder) Add(table int, c *cdc.Change) error {
	if table < 0 || table >= len(r.tables) {
		return r.fail("a change has the table %d, but the request has %d tables", table, len(r.tables))
	}
	if r.isAtEnd {
		return r.fail("a change follows a commit at the offset of Until")
	}
	if age := time.Since(c.Committed); age.Abs() > 24*time.Hour {
		return r.fail("a change of just now has the commit time %s", c.Committed)
	}
	kept := change{*c, r.tables[table]}
	kept.Before, kept.After = slices.Clone(c.Before), slices.Clone(c.After)
	r.changes = append(r.changes, kept)
	if r.onAdd != nil {
		return r.onAdd(r)
	}
	return nil
}

// Commit implements cdc.Sink.
func (r *recorder) Commit(at cdc.Offset, position func() cdc.Position) error {
	c := commit{len(r.changes), at, position()}
	if last := r.lastCommit(); c.changes > last.changes && at <= last.at && len(r.commits) > 0 {
		return r.fail("the offset %d follows the offset %d, with changes in between", at, last.at)
	}
	if offset, ok := r.offsetOf(c.position); c.position != "" && ok && offset > at {
		return r.fail("the commit at offset %d has the position %q, whose offset is %d", at, c.position, offset)
	}
	if end, _ := r.offsetOf(r.end); !r.isEndless && at >= end && c.position != "" { // weft ends its read here
		r.isAtEnd = true
	}
	r.commits = append(r.commits, c)
	if r.onCommit != nil {
		return r.onCommit(r)
	}
	return nil
}

func (r *recorder) lastCommit() commit {
	if len(r.commits) == 0 {
		return commit{}
	}
	return r.commits[len(r.commits)-1]
}

// Gap implements cdc.Sink.
func (r *recorder) Gap(table int, why string) { r.gaps[r.tables[table]] = why }

// Unordered implements cdc.Sink.
func (r *recorder) Unordered(table int, why string) { r.Gap(table, why) }

// Redefined implements cdc.Sink. Another test may create tables on the same server.
func (r *recorder) Redefined() {}

// Confirmed implements cdc.Sink. The suite reads each part of the log several times.
func (r *recorder) Confirmed() cdc.Position { return "" }

// decode turns the changes into writes. An image that lacks its value gets unknownValue.
func (s *system) decode(ctx context.Context, changes []change) ([]Write, error) {
	writes := make([]Write, len(changes))
	for table := range Tables {
		if !slices.ContainsFunc(changes, func(c change) bool { return c.table == table }) {
			continue
		}
		err := s.withSource(ctx, table, func(source cdc.Source) error {
			d := imageDecoder{columns: s.columns[table]}
			var rowsErr, keysErr error
			d.rows, rowsErr = source.NewDecoder(ctx, d.columns)
			d.keys, keysErr = source.NewDecoder(ctx, d.columns[:1])
			err := errors.Join(rowsErr, keysErr)
			for i := 0; i < len(changes) && err == nil; i++ {
				if changes[i].table == table {
					writes[i], err = d.writeOf(changes[i])
				}
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("decode the changes of table %d: %w", table, err)
		}
	}
	return writes, nil
}

const unknownValue = "?"

// imageDecoder decodes the images of one table.
type imageDecoder struct {
	columns    []plugins.Column
	rows, keys cdc.Decoder
}

func (d imageDecoder) writeOf(c change) (w Write, _ error) {
	w = Write{Table: c.table, Op: c.Op}
	image := c.After
	if c.Op == cdc.Delete {
		image = c.Before
	}
	if len(image) == 0 || c.Op == cdc.Delete && len(c.After) > 0 || c.Op == cdc.Insert && len(c.Before) > 0 {
		return w, fmt.Errorf("a change %q has %d bytes before, and %d after", c.Op, len(c.Before), len(c.After))
	}
	key, err := textOf(d.keys, d.columns[:1], c.Layout, image)
	if err != nil {
		return w, err
	}
	if _, err := fmt.Sscan(key, &w.ID); err != nil || c.Op == cdc.Delete {
		return w, err
	}
	if w.Value, err = textOf(d.rows, d.columns, c.Layout, image); errors.Is(err, cdc.ErrIncomplete) {
		w.Value, err = unknownValue, nil
	}
	return w, err
}

// textOf returns the last column of an image.
func textOf(decoder cdc.Decoder, columns []plugins.Column, layout string, image []byte) (string, error) {
	b := plugins.NewBatch(columns)
	if err := decoder.Append(b, layout, image); err != nil {
		return "", err
	}
	if b.Rows != 1 || b.Columns[len(columns)-1].IsNull(0) {
		return "", fmt.Errorf("an image has become %d rows, or a NULL; refused: %v", b.Rows, b.Refused)
	}
	return string(plugins.AppendText(nil, &b.Columns[len(columns)-1], 0, 0)), nil
}
