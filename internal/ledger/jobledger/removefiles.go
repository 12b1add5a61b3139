package jobledger

import (
	"context"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// FindFilesOf returns the number of files that the stopped commit of a run has made visible, if the target still has all of
// them. Otherwise its error is a ledger.NoProof.
func (t *Target) FindFilesOf(ctx context.Context, run string) (files int64, _ error) {
	err := t.withStoppedCommit(ctx, run, func(remover ledger.CommitRemover, ops []plugins.Op) (err error) {
		files, _, err = remover.CountCommittedFiles(ctx, ops)
		return err
	})
	return files, err
}

// RemoveFilesOf removes those files, if they still have this number. The caller then gives the run up.
func (t *Target) RemoveFilesOf(ctx context.Context, run string, files int64) error {
	return t.withStoppedCommit(ctx, run, func(remover ledger.CommitRemover, ops []plugins.Op) error {
		visible, _, err := remover.CountCommittedFiles(ctx, ops)
		if err != nil {
			return err
		}
		if visible != files {
			return ledger.NoProof("its commit has gone on since the question")
		}
		return remover.RemoveCommit(ctx, ops)
	})
}

// withStoppedCommit makes the writer of a run whose commit keeps this run from going on.
func (t *Target) withStoppedCommit(ctx context.Context, run string, use func(ledger.CommitRemover, []plugins.Op) error) error {
	stopped, err := t.findStoppedCommit(ctx, ledger.AtCheck)
	if err != nil {
		return err
	}
	if stopped == nil || job.WithoutTableRuns(stopped.Run) != run {
		return ledger.NoProof("the target shows no stopped commit of it")
	}
	saved, err := t.savedCommitOf(ctx, stopped.Run)
	if err != nil {
		return err
	}
	return t.withWriter(stopped.Run, saved.Plan, func(writer *abilities.Writer) error {
		if writer.CommitRemover == nil {
			return ledger.NoProof("this kind of target cannot tell them from other rows")
		}
		return use(writer.CommitRemover, saved.Commit.Ops)
	})
}

// savedCommitOf looks in the ledger, and then in the state folder. It fails unless a new run would read the same rows again.
func (t *Target) savedCommitOf(ctx context.Context, run string) (saved Saved, _ error) {
	h, err := t.Read(ctx)
	if err != nil {
		return saved, err
	}
	load, err := t.Entry(ctx, h, run)
	if err != nil {
		return saved, err
	}
	if err := t.refuseRunning(ctx, load); err != nil {
		return saved, err
	}
	if load != nil {
		if load.State == ledger.Committed || load.TakesNewFiles {
			return saved, ledger.NoProof("the ledger may count them as loaded")
		}
		if saved, err = ReadSaved(load.Saved); err != nil {
			return saved, err
		}
	}
	if saved.Plan == nil || saved.Commit == nil {
		folder := t.Root.Run(run)
		if saved.Plan, err = folder.Plan(ctx); err == nil {
			saved.Commit, err = folder.Commit(ctx)
		}
		if err != nil {
			return saved, ledger.NoProof("neither the ledger nor this state folder has the list of its files")
		}
	}
	if saved.Plan.Until != "" {
		return saved, ledger.NoProof("it has moved the position, so no later run would read them again")
	}
	return saved, nil
}
