package enginetest

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ changelog.Target = (*stagingWriter)(nil)

// StreamDatabase implements changelog.Target.
func (w *stagingWriter) StreamDatabase() string { return "store" }

// OpenApplier implements changelog.Target.
func (w *stagingWriter) OpenApplier(ctx context.Context) (changelog.Applier, error) {
	return &storeSession{store: w.store, hook: w.hook}, w.hook.ask(ctx, "store connect", "")
}

// storeSession applies a stream to a Transactional store. An open transaction keeps all other writers waiting.
type storeSession struct {
	store *Store
	hook  Hook
	token string // guarded by store.mu
	// open is the store as the open transaction sees it.
	open *Contents
}

var _ interface {
	changelog.Applier
	changelog.RecordKeeper
} = (*storeSession)(nil)

// ForeignKeyIDs implements changelog.Applier. A Store has no foreign keys.
func (s *storeSession) ForeignKeyIDs(context.Context, plugins.Writer) ([]string, error) {
	return nil, nil
}

// Own implements changelog.Applier.
func (s *storeSession) Own(_ context.Context, token string) {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	s.token = token
}

// Evict implements changelog.Applier.
func (s *storeSession) Evict(ctx context.Context, token string) {
	if s.hook.ask(ctx, "store evict", "") == nil {
		s.store.endTransaction(func(holder *storeSession) bool { return holder.token == token }, nil)
	}
}

// endTransaction ends the open transaction, if isMeant is true for its session. It commits next, unless that is nil.
func (s *Store) endTransaction(isMeant func(holder *storeSession) bool, next *Contents) (hasEnded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holder == nil || !isMeant(s.holder) {
		return false
	}
	if s.holder = nil; next != nil {
		s.committed = next
	}
	<-s.writing
	return true
}

func (s *storeSession) is(other *storeSession) bool { return s == other }

// LocksDatabase implements changelog.Applier.
func (s *storeSession) LocksDatabase() bool { return false }

// Begin implements changelog.Applier.
func (s *storeSession) Begin(ctx context.Context) error {
	if err := s.hook.ask(ctx, "store begin", ""); err != nil {
		return err
	}
	if err := s.store.lock(ctx); err != nil {
		return err
	}
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	s.store.holder, s.open = s, s.store.committed.clone()
	return nil
}

var errEvicted = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Err: errors.New("the store has ended the session")}

// Commit implements changelog.Applier.
func (s *storeSession) Commit(ctx context.Context) (bool, error) {
	return true, s.hook.do(ctx, "store commit", "", func() error {
		if !s.store.endTransaction(s.is, s.open) {
			return errEvicted
		}
		return nil
	})
}

// Finish implements changelog.Applier.
func (s *storeSession) Finish(context.Context) error { return nil }

// Close implements changelog.Applier.
func (s *storeSession) Close() { s.store.endTransaction(s.is, nil) }

// Open implements changelog.Applier.
func (s *storeSession) Open(_ context.Context, w plugins.Writer) (changelog.AppliedTable, error) {
	own, _ := plugins.As[*stagingWriter](w) // it has the StreamDatabase of this session
	return &sessionTable{session: s, writer: own.storeWriter}, nil
}

// Apply implements changelog.Applier.
func (s *storeSession) Apply(ctx context.Context, tables []*changelog.TableChanges) error {
	for _, changes := range tables {
		t := changes.Table.(*sessionTable)
		err := s.hook.ask(ctx, "store write", t.writer.table)
		if err == nil {
			err = t.apply(changes)
		}
		if err != nil && plugins.ClassOf(err) != plugins.Transient && ctx.Err() == nil {
			return &changelog.TableError{Table: t, Err: err}
		} else if err != nil {
			return err
		}
	}
	return nil
}

// sessionTable implements changelog.AppliedTable.
type sessionTable struct {
	session *storeSession
	writer  *storeWriter
}

func (t *sessionTable) apply(changes *changelog.TableChanges) error {
	w, c, counts := t.writer, t.session.open, &changes.Changes
	stored := c.rows(w.table)
	rows, refusal := w.accept(changes.Rows...)
	if refusal != nil {
		return errors.New("the store refuses a row")
	}
	for _, gone := range rowsOf(w.columns, changes.Gone...) {
		ids := slices.Sorted(maps.Keys(stored))
		at := slices.IndexFunc(ids, func(id int64) bool { return maps.Equal(stored[id].Only(w.columns), gone) })
		if at < 0 {
			return errors.New("the table lacks a row that the log deletes")
		}
		delete(stored, ids[at])
		counts.Deleted++
	}
	isWritten := map[int64]bool{}
	byState := [...]*int64{plugins.RowMissing: &counts.Inserted, plugins.RowDifferent: &counts.Updated, plugins.RowEqual: &counts.Unchanged}
	for _, row := range rows {
		*byState[w.stateOf(c, row)]++
		w.put(c, row)
		isWritten[row[KeyColumn]] = true
	}
	for _, key := range rowsOf([]string{KeyColumn}, changes.Keys...) {
		if id := key[KeyColumn]; stored[id] != nil && !isWritten[id] {
			delete(stored, id)
			counts.Deleted++
		}
	}
	return nil
}

// CountRows implements changelog.AppliedTable.
func (t *sessionTable) CountRows(ctx context.Context, _ int64) (int64, error) {
	return int64(len(t.session.open.rows(t.writer.table))), t.session.hook.ask(ctx, "store count", t.writer.table)
}

// KeysOfChildren implements changelog.AppliedTable. A Source has no cascades.
func (t *sessionTable) KeysOfChildren(context.Context, []int, changelog.Values, int) (*plugins.Batch, error) {
	return nil, errors.ErrUnsupported
}

// ClearChildren implements changelog.AppliedTable.
func (t *sessionTable) ClearChildren(context.Context, []int, changelog.Values) (int64, error) {
	return 0, errors.ErrUnsupported
}

// DeleteRange implements changelog.AppliedTable. A Source has no partitions.
func (t *sessionTable) DeleteRange(context.Context, int, cdc.Range) (int64, error) {
	return 0, errors.ErrUnsupported
}

// MoveSequences implements changelog.AppliedTable. A Store has no sequences.
func (t *sessionTable) MoveSequences(context.Context) error { return nil }
