package cdctest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Tables is the number of tables that a Suite needs. They are empty, and one log has them all. Each has two columns: an
// integer that is its key, and a text of up to 100 characters.
const Tables = 3

// Write changes one row.
type Write struct {
	// Table counts from 0.
	Table int
	// Op is cdc.Insert for a row that is missing, and cdc.Update or cdc.Delete for one that exists.
	Op cdc.Op
	ID int64
	// Value is the new text, of letters and digits. It is empty in a delete.
	Value string
}

// Suite describes the system under test. Its functions must not use the code of the log.
type Suite struct {
	// NewReader returns the reader of a table, with these settings. It must be a cdc.Source and a plugins.Describer.
	NewReader func(table int, setup plugins.Setup) (plugins.Reader, error)
	// Commit makes the writes in one transaction, in their order. It returns when the log has them.
	Commit func(writes []Write) error
	// Rollback makes the writes in one transaction, and rolls that back. It is nil if the system cannot do that.
	Rollback func(writes []Write) error
	// FailOver lets a replica that has all transactions take over. All readers then reach the new primary, and so do the
	// other functions. It is nil if the log does not continue after a failover.
	FailOver func() error
	// Lose removes what the log has so far, as its retention does. The suite calls it last.
	Lose func() error
}

// caseTimeout ends a read that should have returned.
const caseTimeout = 2 * time.Minute

// Check runs each case as a subtest. The cases share the tables, and use different keys.
func Check(t *testing.T, s Suite) {
	t.Helper()
	if s.NewReader == nil || s.Commit == nil || s.Lose == nil {
		t.Fatal("cdctest: the suite needs NewReader, Commit and Lose")
	}
	system := &system{Suite: s}
	for _, c := range system.cases() {
		t.Run(c.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), caseTimeout)
			defer cancel()
			if err := c.run(ctx); err != nil {
				t.Error(err)
			}
		})
	}
}

// system is a Suite with what the cases have done so far.
type system struct {
	Suite
	lastID int64
	// columns has the columns of each table, once they are described.
	columns [Tables][]plugins.Column
}

func (s *system) newID() int64 {
	s.lastID++
	return s.lastID
}

func (s *system) newReader(table int) (plugins.Reader, error) {
	return s.NewReader(table, plugins.Setup{Run: "cdctest", Job: "cdctest", Columns: s.columns[table], Dialect: plugins.DialectNative, Zone: time.UTC,
		MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)})
}

// withSource passes a new reader of a table to use.
func (s *system) withSource(ctx context.Context, table int, use func(cdc.Source) error) error {
	if err := s.describe(ctx, table); err != nil {
		return fmt.Errorf("describe table %d: %w", table, err)
	}
	reader, err := s.newReader(table)
	if err != nil {
		return err
	}
	source, ok := plugins.As[cdc.Source](reader)
	if !ok {
		return errors.Join(errors.New("the reader is no cdc.Source"), reader.Close())
	}
	return errors.Join(use(source), reader.Close())
}

func (s *system) describe(ctx context.Context, table int) (err error) {
	if s.columns[table] != nil {
		return nil
	}
	reader, err := s.newReader(table)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	describer, ok := plugins.As[plugins.Describer](reader)
	if !ok {
		return errors.New("the reader is no plugins.Describer")
	}
	columns, err := describer.Describe(ctx)
	if err == nil && len(columns) != 2 {
		return fmt.Errorf("it has %d columns, and the suite needs 2", len(columns))
	}
	s.columns[table] = columns
	return err
}

// withLog opens a log of its own, as each run of weft does, and inspects all tables.
func (s *system) withLog(ctx context.Context, use func(log cdc.Log, tables []cdc.Table) error) error {
	tables := make([]cdc.Table, Tables)
	for i := range tables {
		err := s.withSource(ctx, i, func(source cdc.Source) error {
			var why string
			if tables[i], why = source.LoggedTable(); why != "" {
				return errors.New("the reader has no logged table: " + why)
			} else if tables[i].Server != tables[0].Server {
				return fmt.Errorf("table %d has another Server than table 0", i)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return s.withSource(ctx, 0, func(source cdc.Source) (err error) {
		log, err := source.OpenLog(ctx, "cdctest")
		if err != nil {
			return fmt.Errorf("open the log: %w", err)
		}
		defer func() { err = errors.Join(err, log.Close()) }()
		states, err := log.Inspect(ctx, tables)
		if err != nil {
			return fmt.Errorf("inspect the tables: %w", err)
		} else if len(states) != Tables {
			return fmt.Errorf("the log has returned %d states for %d tables", len(states), Tables)
		}
		for i, state := range states {
			if state.Unlogged != "" {
				return fmt.Errorf("table %d is unlogged, because %s", i, state.Unlogged)
			}
		}
		return use(log, tables)
	})
}

func (s *system) end(ctx context.Context) (end cdc.Position, err error) {
	err = s.withLog(ctx, func(log cdc.Log, _ []cdc.Table) (err error) {
		if end, err = log.End(ctx); err != nil {
			return fmt.Errorf("take the end of the log: %w", err)
		}
		if _, ok := log.OffsetOf(end, end); !ok || end == "" {
			return fmt.Errorf("the end %q of the log has no offset", end)
		}
		return log.AwaitVisible(ctx, end)
	})
	return end, err
}
