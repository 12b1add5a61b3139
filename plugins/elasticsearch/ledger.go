package elasticsearch

import (
	"context"
	"fmt"
	"net/http"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

// ledgerIndex has a document for each text of the ledgers of a cluster. Only an administrator creates it, because it would
// appear in the searches of all indices.
const ledgerIndex = "weft-ledger"

var _ plugins.LedgerKeeper = (*writer)(nil)

// Ledger implements plugins.LedgerKeeper.
func (w *writer) Ledger(ctx context.Context) (plugins.LedgerStore, string, error) {
	if err := w.client.connect(ctx); err != nil {
		return nil, "", err
	}
	return ledgerStore{w.client}, w.jobIndex, nil
}

var _ ledger.RowDoubler = (*writer)(nil)

// DoublesRows implements ledger.RowDoubler. A pipeline may compute ids, and so does a data stream of time series.
func (w *writer) DoublesRows() bool {
	return !w.hasIDs() && w.config.Pipeline == "" && !w.config.DataStream
}

// ledgerStore takes the version of a document for its revision.
type ledgerStore struct{ client *client }

// Place implements ledger.Store.
func (ledgerStore) Place() string { return "index " + ledgerIndex }

func ledgerPath(name string) string { return pathOf(ledgerIndex) + "/_doc/" + name }

// Get implements ledger.Store.
func (s ledgerStore) Get(ctx context.Context, name string) (string, int64, error) {
	answer, err := s.client.call(ctx, "read the ledger", "GET", ledgerPath(name), nil)
	switch {
	case isKind(err, "index_not_found_exception"), statusOf(err) == http.StatusForbidden:
		return "", 0, fmt.Errorf("%w: %w", ledger.ErrUnusable, err)
	case statusOf(err) == http.StatusNotFound:
		return "", 0, nil
	}
	return answer.Get("_source.text").Str, answer.Get("_version").Int(), err
}

// Put implements ledger.Store. The server takes an external version only if it is above the stored one.
func (s ledgerStore) Put(ctx context.Context, name, text string, revision int64) error {
	path := fmt.Sprintf("%s?version_type=external&version=%d", ledgerPath(name), revision+1)
	if revision == 0 { // the server remembers the version of a deleted document for a minute
		path = ledgerPath(name) + "?op_type=create"
	}
	_, err := s.client.call(ctx, "write the ledger", "PUT", path, object{"text": text})
	switch statusOf(err) {
	case http.StatusConflict:
		return ledger.ErrChanged
	case http.StatusForbidden, http.StatusNotFound:
		return fmt.Errorf("%w: %w", ledger.ErrUnusable, err)
	}
	return err
}
