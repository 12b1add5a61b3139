package hive

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// TableRecord implements abilities.TableRecorder, so that a run into a new partition finds the position of its job. The
// folder of a transactional table belongs to Hive, so such a table has only the records of its partitions.
func (w *writer) TableRecord(ctx context.Context) (plugins.SyncTarget, error) {
	if err := w.load(ctx); err != nil || w.planned.IsStaged {
		return nil, err
	}
	return w.folder.WithRecordOf("positions"), nil
}
