package am

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// discardReplaced follows the stored result of a run that has succeeded. Until then, the old files show a successor how far the commit has come.
func (m *Master) discardReplaced(ctx context.Context) {
	target, ok := plugins.As[plugins.ReplacedDiscarder](m.committer)
	if !ok || m.unchanged != nil {
		return
	}
	ctx, cancel := m.shutdownContext(ctx)
	defer cancel()
	commit, err := m.folder.Commit(ctx)
	if err == nil {
		err = target.DiscardReplaced(ctx, commit.Ops)
	}
	if err != nil {
		m.o.Log.Warn("the replaced files are not removed: "+err.Error(), "hint", "weft clean tries again")
	}
}
