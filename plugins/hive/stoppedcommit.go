package hive

import (
	"context"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

var _ ledger.CommitFinder = (*writer)(nil)

// FindStoppedCommit implements ledger.CommitFinder. A transactional table gets all rows of a run at once.
func (w *writer) FindStoppedCommit(ctx context.Context, step ledger.Step) (*ledger.StoppedCommit, error) {
	if err := w.load(ctx); err != nil || w.planned.IsStaged {
		return nil, w.unlessUnplanned(err)
	}
	return w.folder.FindStoppedCommit(ctx, step)
}

var _ ledger.CommitRemover = (*writer)(nil)

// CountCommittedFiles implements ledger.CommitRemover. A commit stores its statistics after the last file.
func (w *writer) CountCommittedFiles(ctx context.Context, ops []plugins.Op) (visible, all int64, err error) {
	if err := w.load(ctx); err != nil {
		return 0, 0, err
	}
	if visible, all, err = w.folder.CountCommittedFiles(ctx, ops); err == nil && visible == all {
		return 0, 0, ledger.NoProof("all its files are in place, so the statistics in the metastore may count them")
	}
	return visible, all, err
}

// RemoveCommit implements ledger.CommitRemover.
func (w *writer) RemoveCommit(ctx context.Context, ops []plugins.Op) error {
	return w.folder.RemoveCommit(ctx, ops)
}
