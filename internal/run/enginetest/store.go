package enginetest

import (
	"context"
	"maps"
	"slices"
	"sync"
)

// StoreKind says which kind of target a Store imitates.
type StoreKind string

// The kinds of stores.
const (
	// KeyedStream changes rows at once, and takes the stream, as Elasticsearch does. Each table has its own record.
	KeyedStream StoreKind = "keyed stream"
	// KeyedRuns is KeyedStream without the stream, so each changed table gets a run from the spool.
	KeyedRuns StoreKind = "keyed runs"
	// Transactional has transactions and one list of records, as an SQL database does. It also takes tables without a key.
	Transactional StoreKind = "transactional"
)

// StoreKinds lists all kinds.
var StoreKinds = []StoreKind{KeyedStream, KeyedRuns, Transactional}

// Store is a fake target of syncs. It creates tables and adds columns, and keeps those that the source has dropped. Its
// methods are safe for concurrent use.
type Store struct {
	Kind StoreKind
	// Refuses, if not nil, says which rows are dirty, as a constraint does. Change it only while no process runs.
	Refuses func(Row) bool

	// writing has a value while a request or a transaction changes the store. Readers do not wait for it.
	writing chan struct{}

	mu sync.Mutex
	// committed never changes. A writer replaces it.
	committed *Contents
	// holder is the session whose transaction is open; nil if there is none.
	holder *storeSession
}

// Contents are the tables and records of a Store at one moment.
type Contents struct {
	tables  map[string]*storedTable
	records map[string]string
	// staged has the sealed units that no commit has applied, by the run of their table.
	staged map[string]map[unitID][]Row
	// serial numbers the tables, and the rows without a key.
	serial int64
}

type storedTable struct {
	identity int64
	columns  []string
	rows     map[int64]Row
}

// NewStore returns an empty store.
func NewStore(kind StoreKind) *Store {
	return &Store{Kind: kind, writing: make(chan struct{}, 1),
		committed: &Contents{tables: map[string]*storedTable{}, records: map[string]string{}, staged: map[string]map[unitID][]Row{}}}
}

// Contents returns what is committed. It serves as a backup too, because later changes do not show in it.
func (s *Store) Contents() *Contents {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.committed
}

// Restore replaces the tables and the records by those of a backup.
func (s *Store) Restore(ctx context.Context, backup *Contents) error {
	return s.change(ctx, func(c *Contents) error {
		c.tables, c.records = backup.tables, backup.records
		return nil
	})
}

// Empty deletes the rows of a table, if it exists. Its record stays.
func (s *Store) Empty(ctx context.Context, table string) error {
	return s.change(ctx, func(c *Contents) error {
		clear(c.rows(table))
		return nil
	})
}

// Edit replaces the row with an id, as a person would. A nil row deletes it.
func (s *Store) Edit(ctx context.Context, table string, id int64, row Row) error {
	return s.change(ctx, func(c *Contents) error {
		if delete(c.rows(table), id); row != nil {
			c.rows(table)[id] = row.With(Row{KeyColumn: id})
		}
		return nil
	})
}

// EditRecord changes the text of an entry of the records.
func (s *Store) EditRecord(ctx context.Context, entry string, edit func(string) string) error {
	return s.change(ctx, func(c *Contents) error {
		c.records[entry] = edit(c.records[entry])
		return nil
	})
}

func (s *Store) lock(ctx context.Context) error {
	select {
	case s.writing <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// change commits all that edit does, or nothing after an error.
func (s *Store) change(ctx context.Context, edit func(*Contents) error) error {
	if err := s.lock(ctx); err != nil {
		return err
	}
	defer func() { <-s.writing }()
	next := s.Contents().clone()
	if err := edit(next); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.committed = next
	return nil
}

func (c *Contents) clone() *Contents {
	own := &Contents{tables: map[string]*storedTable{}, records: maps.Clone(c.records), staged: maps.Clone(c.staged), serial: c.serial}
	for name, t := range c.tables {
		own.tables[name] = &storedTable{t.identity, slices.Clone(t.columns), maps.Clone(t.rows)}
	}
	return own
}

// Rows returns the rows of a table; none if it is missing.
func (c *Contents) Rows(table string) []Row { return inOrder(c.rows(table)) }

// Record returns an entry of the records; "" if it is missing. The entry of a table has its name.
func (c *Contents) Record(entry string) string { return c.records[entry] }

func (c *Contents) rows(table string) map[int64]Row {
	if t := c.tables[table]; t != nil {
		return t.rows
	}
	return nil
}

func (c *Contents) nextSerial() int64 {
	c.serial++
	return c.serial
}
