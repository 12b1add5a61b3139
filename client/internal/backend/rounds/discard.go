package rounds

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// keptRounds is how many rounds keep their run folders.
const keptRounds = 10

// discardUpTo removes a round and all before it, the oldest first.
func (l *Loop) discardUpTo(ctx context.Context, number int64) error {
	if number < 1 {
		return nil
	}
	round, err := l.folder.Round(ctx, number)
	if err != nil {
		return backend.IgnoreMissing(err)
	}
	if err := l.discardUpTo(ctx, number-1); err != nil {
		return err
	}
	if err := l.removeLeftovers(ctx, round.RunID); ctx.Err() != nil {
		return context.Cause(ctx)
	} else if err != nil {
		l.o.Master.Log.Warn("an old round may have left something in source or target", "run", round.RunID, "err", err)
	}
	if err := l.folder.OfRound(round.RunID).Remove(ctx); backend.IgnoreMissing(err) != nil {
		return err
	}
	return l.folder.ForgetRound(ctx, number)
}

// removeLeftovers removes what the tables of a round have left outside its folder.
func (l *Loop) removeLeftovers(ctx context.Context, run string) error {
	folder := l.folder.OfRound(run)
	spec, err := folder.WithOwnDates(ctx, l.o.Master.Spec)
	if err != nil {
		return err
	}
	if !spec.HasTables() {
		return l.cleanTable(ctx, run, spec)
	}
	begun, err := folder.TableRuns(ctx, run)
	if err != nil {
		return err
	}
	list, err := folder.Tables(ctx)
	if err != nil {
		return backend.IgnoreMissing(err)
	}
	slices.Sort(begun)
	for _, table := range list.Tables {
		id := job.TableRun(run, table.Name)
		if _, hasBegun := slices.BinarySearch(begun, id); !hasBegun {
			continue
		}
		one, err := spec.ForTable(table)
		if err != nil {
			return err
		}
		if err := l.cleanTable(ctx, id, one); err != nil {
			return err
		}
	}
	return nil
}

// cleanTable removes uncommitted output and exports, or the files that a commit has replaced.
func (l *Loop) cleanTable(ctx context.Context, run string, spec *job.Spec) (err error) {
	ctx, cancel := backend.TargetDeadline(ctx, spec)
	defer cancel()
	o := l.o.Master
	folder := o.Root.Run(run)
	plan, err := folder.PlanWithoutSplits(ctx)
	if err != nil {
		return backend.IgnoreMissing(err)
	}
	writer, err := spec.NewWriter(o.Registry, run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	commit, err := folder.Commit(ctx)
	can := abilities.OfWriter(writer)
	if target := can.Committer; target != nil && errors.Is(err, fs.ErrNotExist) {
		return errors.Join(target.Abort(ctx), l.removeExports(ctx, run, spec))
	}
	target := can.Cleaner
	if target == nil || err != nil {
		return backend.IgnoreMissing(err)
	}
	if isUnfinished, err := folder.UnfinishedCommit(ctx); isUnfinished || err != nil { // the replaced files may be the only ones
		return err
	}
	return target.Clean(ctx, commit.Ops)
}

func (l *Loop) removeExports(ctx context.Context, run string, spec *job.Spec) (err error) {
	o := l.o.Master
	places, err := o.Root.Run(run).Exports(ctx)
	if len(places) == 0 {
		return err
	}
	reader, err := spec.NewReader(o.Registry, run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	if source := abilities.OfReader(reader).Exporter; source != nil {
		for _, place := range places {
			err = errors.Join(err, source.RemoveExport(ctx, place))
		}
	}
	return err
}
