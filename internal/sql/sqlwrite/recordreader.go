package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

var _ changelog.RecordReader = (*Writer)(nil)

// ReadRecord implements changelog.RecordReader.
func (w *Writer) ReadRecord(ctx context.Context, entry string) (string, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return "", err
	}
	text, err := sqlconn.FirstValue(s.Query(ctx, w.inOwnTable(SyncedTable, "SELECT {position} FROM {} WHERE {name} = ?"), entry))
	return text, w.System.WrapError("read "+SyncedTable, err)
}
