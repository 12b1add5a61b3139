package clickhouse

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

// ledgerID is the id of the rows of recordsTable that hold the texts of ledgers. Their column planned has the revision.
const ledgerID = "ledger"

var _ plugins.LedgerKeeper = (*writer)(nil)

// Ledger implements plugins.LedgerKeeper. A replicated or distributed table has no ledger. Its address may lead to several
// servers, and each of them has its own recordsTable.
func (w *writer) Ledger(ctx context.Context) (plugins.LedgerStore, string, error) {
	if err := w.connect(ctx); err != nil || w.release() < firstStagingRelease || w.known[cloudMode] == "1" {
		return nil, "", err
	}
	t, err := w.findTable(ctx, w.Table)
	if err != nil || t != nil && !t.isLocalMergeTree() {
		return nil, "", err
	}
	return &ledgerStore{writer: w}, w.Table, nil
}

var _ ledger.RowDoubler = (*writer)(nil)

// DoublesRows implements ledger.RowDoubler.
func (w *writer) DoublesRows() bool { return w.design.DoublesRows }

// ledgerStore compares and sets with a guarded insert; see guard.go.
type ledgerStore struct {
	writer   *writer
	hasTable bool
}

// Place implements ledger.Store.
func (s *ledgerStore) Place() string { return s.writer.Database + "." + recordsTable }

// ledgerRows follows FROM in a query of the revisions of a text.
func ledgerRows(name string) string {
	return fmt.Sprintf("%s WHERE name = %s AND id = %s", recordsTable, literal(name), literal(ledgerID))
}

// Get implements ledger.Store.
func (s *ledgerStore) Get(ctx context.Context, name string) (string, int64, error) {
	row, err := s.writer.askList(ctx, "SELECT planned, record FROM %s ORDER BY planned DESC LIMIT 1", ledgerRows(name))
	s.hasTable = err == nil
	switch reason := plugins.ReasonOf(err); {
	case reason == plugins.ReasonNotFound, reason == plugins.ReasonSchema: // the table or its column is missing
		return "", 0, nil
	case len(row) != 2:
		return "", 0, ledger.UnusableIfDenied(err)
	}
	return row[1], integer(row[0]), nil
}

// Put implements ledger.Store.
func (s *ledgerStore) Put(ctx context.Context, name, text string, revision int64) error {
	if revision == 0 {
		err := s.writer.checkQueryIDs(ctx)
		if plugins.ReasonOf(err) == plugins.ReasonConfig {
			return fmt.Errorf("%w: %w", ledger.ErrUnusable, err)
		}
		if err != nil {
			return err
		}
	}
	if !s.hasTable {
		if err := s.writer.createRecordsTable(ctx); err != nil {
			return ledger.UnusableIfDenied(err)
		}
	}
	const guard = "NOT throwIf(ifNull((SELECT max(planned) FROM %s), 0) != %d, 'the ledger has changed')"
	statement := fmt.Appendf(nil, insertRecord+"SELECT %d, %s, %s, %s, '' WHERE "+guard,
		revision+1, literal(name), literal(ledgerID), literal(text), ledgerRows(name), revision)
	err := s.writer.sendAlone(ctx, name, statement, url.Values{})
	if errors.Is(err, plugins.ErrRecordChanged) {
		return ledger.ErrChanged
	}
	return ledger.UnusableIfDenied(err)
}
