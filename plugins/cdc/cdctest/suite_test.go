package cdctest

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// memory is a system whose log breaks one promise. A position is the number of the transactions before it.
type memory struct {
	flaw string
	log  transactions
	lost int
}

func (m *memory) suite() Suite {
	return Suite{
		NewReader: func(table int, _ plugins.Setup) (plugins.Reader, error) {
			return &memoryReader{memory: m, table: table}, nil
		},
		Commit: func(writes []Write) error {
			m.log = append(m.log, writes)
			return nil
		},
		Rollback: func(writes []Write) error {
			if m.flaw == "passes a rollback" {
				m.log = append(m.log, writes)
			}
			return nil
		},
		Lose: func() error {
			m.lost = len(m.log)
			return nil
		},
	}
}

// memoryReader is the reader of a table, and its decoder.
type memoryReader struct {
	*memory
	table int
}

func (l *memoryReader) Open(context.Context, plugins.Split, plugins.Position) error { return nil }
func (l *memoryReader) Read(context.Context, *plugins.Batch) error                  { return io.EOF }
func (l *memoryReader) Close() error                                                { return nil }
func (l *memoryReader) Selection() string                                           { return "" }
func (l *memoryReader) LoggedTable() (cdc.Table, string) {
	return cdc.Table{Name: strconv.Itoa(l.table)}, ""
}

func (l *memoryReader) Describe(context.Context) ([]plugins.Column, error) {
	return []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "v", Kind: plugins.KindString}}, nil
}

func (l *memoryReader) OpenLog(context.Context, string) (cdc.Log, error) {
	return flawedLog{memory: l.memory}, nil
}

func (l *memoryReader) NewDecoder(context.Context, []plugins.Column) (cdc.Decoder, error) {
	return l, nil
}

func (l *memoryReader) Append(b *plugins.Batch, _ string, image []byte) error {
	var w Write
	_, _ = fmt.Sscan(string(image), &w.ID, &w.Value) // a delete has no value
	if b.Columns[0].AppendInt(w.ID); len(b.Columns) > 1 {
		b.Columns[1].AppendString(w.Value)
	}
	b.EndRow(len(image))
	return nil
}

type flawedLog struct {
	cdc.Defaults
	*memory
}

func (l flawedLog) AwaitVisible(context.Context, cdc.Position) error { return nil }

func (l flawedLog) Inspect(_ context.Context, tables []cdc.Table) ([]cdc.TableState, error) {
	return make([]cdc.TableState, len(tables)), nil
}

func (l flawedLog) End(context.Context) (cdc.Position, error) {
	return cdc.Position(strconv.Itoa(len(l.log))), nil
}

func (l flawedLog) OffsetOf(p, _ cdc.Position) (cdc.Offset, bool) {
	n, err := strconv.Atoi(string(p))
	return cdc.Offset(n), err == nil
}

func (l flawedLog) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	var starts []int
	for _, t := range r.Tables {
		n, err := strconv.Atoi(string(t.From))
		if (err != nil || n < l.lost) && l.flaw != "skips lost changes" {
			return &cdc.LostError{Why: "the position is gone"}
		}
		starts = append(starts, max(n, l.lost))
	}
	until, err := strconv.Atoi(string(r.Until))
	if err != nil || l.flaw == "ignores Until" {
		until = -1
	}
	for n := slices.Min(starts); n != until && n < len(l.log); n++ {
		if err := l.pass(n, r, starts, sink); err != nil {
			return err
		}
	}
	if r.Until != "" || l.flaw == "ends by itself" {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}

func (l flawedLog) pass(n int, r cdc.Request, starts []int, sink cdc.Sink) error {
	writes, next := slices.Clone(l.log[n]), n+1
	switch l.flaw {
	case "reverses changes":
		slices.Reverse(writes)
	case "has an early position":
		next = n
	}
	for _, w := range writes {
		table := slices.IndexFunc(r.Tables, func(t cdc.TableRequest) bool { return t.Name == strconv.Itoa(w.Table) })
		if table < 0 && l.flaw == "passes other tables" {
			table = 0
		}
		if table < 0 || n < starts[table] && l.flaw != "has one start" {
			continue
		}
		c := cdc.Change{Op: w.Op, Committed: time.Now(), After: fmt.Appendf(nil, "%d %s", w.ID, w.Value)}
		if w.Op == cdc.Delete {
			c.Before, c.After = c.After, nil
		}
		if err := sink.Add(table, &c); err != nil && l.flaw != "ignores an error" {
			return err
		}
		if l.flaw == "splits transactions" && w == writes[0] && len(writes) > 1 {
			_ = sink.Commit(cdc.Offset(n), func() cdc.Position { return "" }) // the suite has noted the mistake
		}
	}
	return sink.Commit(cdc.Offset(n+1), func() cdc.Position { return cdc.Position(strconv.Itoa(next)) })
}

func TestLogWithoutFlawConforms(t *testing.T) { Check(t, new(memory).suite()) }

func TestSuiteFindsEachFlaw(t *testing.T) {
	for flaw, name := range map[string]string{
		"reverses changes":      "whole transactions in their order",
		"splits transactions":   "whole transactions in their order",
		"ignores Until":         "nothing after Until",
		"has an early position": "resumes from each position",
		"passes other tables":   "other tables are left out",
		"has one start":         "each table has its own start",
		"ignores an error":      "an error of the sink ends the read",
		"ends by itself":        "a read without end waits and can be cancelled",
		"passes a rollback":     "nothing of a rolled back transaction",
		"skips lost changes":    "a lost position is reported",
	} {
		s := &system{Suite: (&memory{flaw: flaw}).suite()}
		cases := s.cases()
		if cases[slices.IndexFunc(cases, func(c testCase) bool { return c.name == name })].run(t.Context()) == nil {
			t.Errorf("a log that %s has passed %q", flaw, name)
		}
	}
}
