package iceberg

import (
	"context"
	"sync"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// The history of a table shows whether only compactions have followed a sync. But maintenance also expires that history.
// Then the rows themselves must show it, so each sync keeps the sum of their hashes current.

// rowDigest is the sum of plugins.HashRows over some fields of all rows.
type rowDigest struct {
	Fields []int  `json:"fields"`
	Sum    uint64 `json:"sum,string"`
}

// digestAfter returns that of the rows after the commit; nil if it is unknown. before may be nil.
func (c *comparison) digestAfter(before *rowDigest) *rowDigest {
	next := &rowDigest{Sum: c.freshSum}
	for _, f := range pick.At(c.design.fields, c.design.written) {
		next.Fields = append(next.Fields, f.ID)
	}
	switch {
	case c.mark >= 0: // a mark changes the hash of its row
		return nil
	case c.wanted == nil && !c.deletions.IsOff && c.deletions.Except == nil:
		return next
	case c.wanted == nil || before == nil || jsonOf(before.Fields) != jsonOf(next.Fields):
		return nil
	}
	next.Sum = before.Sum + c.changedSum
	return next
}

// scannedDigests has the result of the last scan of each table. A run loads its record several times.
var scannedDigests sync.Map

type scannedDigest struct {
	snapshot int64
	fields   string
	sum      uint64
}

// isEdited reports whether the rows may have changed since the sync of a record.
func (w *writer) isEdited(ctx context.Context, m *metadata, r storedRecord) (bool, error) {
	if _, isKnown := m.since(r.Snapshot); isKnown || r.Digest == nil {
		return !m.hasRowsOf(r.Snapshot), nil
	}
	scanned := scannedDigest{snapshot: m.Current, fields: jsonOf(r.Digest.Fields)}
	if known, ok := scannedDigests.Load(m.UUID); ok && known.(scannedDigest).snapshot == scanned.snapshot && known.(scannedDigest).fields == scanned.fields {
		return known.(scannedDigest).sum != r.Digest.Sum, nil
	}
	var fields []field
	current := m.schema(m.SchemaID).Fields
	for _, id := range r.Digest.Fields {
		at := indexOfID(current, id)
		if at < 0 {
			return true, nil
		}
		fields = append(fields, current[at])
	}
	var err error
	if scanned.sum, err = w.sumRows(ctx, m, fields); err != nil {
		return false, err
	}
	scannedDigests.Store(m.UUID, scanned)
	return scanned.sum != r.Digest.Sum, nil
}

func (w *writer) sumRows(ctx context.Context, m *metadata, fields []field) (sum uint64, _ error) {
	files, err := w.liveFiles(ctx, m, m.snapshot(m.Current))
	if err != nil {
		return 0, err
	}
	s, err := newScan(m, fields, files)
	if err != nil {
		return 0, err
	}
	var hashes []uint64
	for _, task := range s.Tasks {
		deleted, err := w.deletedRows(ctx, s, task)
		if err != nil {
			return 0, err
		}
		err = w.eachRow(ctx, s, task, fields, func(in *lake.FileReader, row int) error {
			if row == 0 {
				hashes = plugins.HashRows(hashes, &in.Chunk)
			}
			if !deleted.Contains(in.Number(row)) {
				sum += hashes[row]
			}
			return nil
		})
		if err != nil {
			return 0, err
		}
	}
	return sum, nil
}
