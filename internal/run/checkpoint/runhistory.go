package checkpoint

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/timeline"
)

// HistoryName is an optional file of a run folder. A run needs nothing of it.
const HistoryName = "history.json"

// PutHistory replaces the history with its JSON text.
func (f Folder) PutHistory(ctx context.Context, text []byte) error {
	return fsys.ReplaceFile(ctx, f.FS, path.Join(f.Dir, HistoryName), text, filePerm)
}

// History returns the history; fs.ErrNotExist if there is none.
func (f Folder) History(ctx context.Context) (*timeline.History, error) {
	return get[timeline.History](ctx, f, HistoryName)
}
