package tablerun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/oldrows"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// This file applies the guard against mass deletes to a run that replaces rows. A sync counts its deletes itself. Both use
// the rule and the refusal of tablesync/massdelete.go.
//
// The guard looks at the last moment at which the target still has its old rows. For most targets that is the start of the
// commit, when the new rows are counted already. A target that is emptied first needs a look into the source.
//
// To count old files means to read them. So the guard first asks the ledger what the last load has left, and counts only if
// that is unknown or speaks of a mass delete. A run without rows always counts, because one old row decides.

// oldRowsDeadline limits one try to count the rows of source and target.
const oldRowsDeadline = time.Hour

// guardsRemoval reports whether the guard must judge the run at a moment.
func (r *Run) guardsRemoval(ctx context.Context, at plugins.Emptying) (bool, error) {
	spec, info := r.Spec.Accepting(r.accepted()...), plugins.TargetInfoOf(r.committer)
	removal := info.Removal
	switch {
	case cmp.Or(info.Delivery.Empties, plugins.EmptiesAtCommit) != at, !ledger.RemovesRecentRows(removal), removal.Extent == plugins.MayRemove:
		return false, nil
	case spec.IsOfOtherTool(), spec.Permits(question.MassDelete):
		return false, nil
	case !info.Sync.IsOn:
		holdsOneIncrement := r.plan.Stream != nil && r.plan.Stream.Source.Reread == plugins.RereadNothing
		return !holdsOneIncrement, nil
	}
	// The record of a sync does not count the rows in the files of others.
	settings := plan.RecentSettings(spec, r.Registry)
	if info.Sync.ListFiles == nil || !settings.TakeOver || settings.AllowMassDelete || r.syncRun.ReadsOnlyChanges() {
		return false, nil
	}
	stored, err := r.syncRun.MassDeletes(ctx)
	return !stored.AreAllowed, err
}

// refuseMassDeleteBeforePrepare guards a target that is emptied before the first new row arrives.
func (r *Run) refuseMassDeleteBeforePrepare(ctx context.Context) error {
	if isGuarded, err := r.guardsRemoval(ctx, plugins.EmptiesInPrepare); !isGuarded || r.isResumed || err != nil {
		return err
	}
	return r.refuseMassDelete(ctx, func(ctx context.Context) ([]oldrows.Part, error) {
		whole := r.wholeTarget()
		if whole.Expected <= 0 {
			counted, err := r.countPart(ctx, whole, math.MaxInt32)
			if counted == 0 || err != nil {
				return nil, err
			}
			whole.Expected = counted
		}
		enough := tablesync.EnoughRowsFor(whole.Expected)
		if r.hasOtherFilter() {
			enough = 1
		}
		var err error
		if whole.NewRows, err = r.countSource(ctx, enough); whole.NewRows >= enough || err != nil {
			return nil, err
		}
		return []oldrows.Part{whole}, nil
	})
}

// refuseMassDeleteAtCommit guards a target that keeps its old rows until the commit.
func (r *Run) refuseMassDeleteAtCommit(ctx context.Context) error {
	if isGuarded, err := r.guardsRemoval(ctx, plugins.EmptiesAtCommit); !isGuarded || err != nil {
		return err
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return err
	}
	whole, byPartition := r.wholeTarget(), map[string]int64{}
	for unit := range r.journal.EachUnit() {
		whole.NewRows += unit.Counters.RowsWritten
		for _, f := range unit.Files {
			byPartition[f.Partition] += f.Rows
		}
	}
	return r.refuseMassDelete(ctx, func(ctx context.Context) ([]oldrows.Part, error) {
		if plugins.RemovalOf(r.committer).Extent != plugins.RemovesPartitions {
			return []oldrows.Part{whole}, nil
		}
		if replacer := r.committer.PartitionReplacer; replacer != nil && len(byPartition) > 0 {
			return replacer.ReplacedParts(ctx, byPartition)
		}
		return nil, nil
	})
}

// refuseMassDelete judges each part that the run replaces, and asks one question about all that would lose too much.
func (r *Run) refuseMassDelete(ctx context.Context, list func(context.Context) ([]oldrows.Part, error)) error {
	var short shortfall
	err := retry.Insist(ctx, r.Log, oldRowsDeadline, "count the rows that the run replaces", func(ctx context.Context) error {
		short = shortfall{}
		parts, err := list(ctx)
		for i := 0; i < len(parts) && err == nil; i++ {
			err = r.judgePart(ctx, parts[i], &short)
		}
		return err
	})
	if err != nil || short.parts == nil {
		return err
	}
	q := question.MassDelete.About("").Counting(max(short.oldRows-short.newRows, 0), max(short.oldRows, 0))
	return r.ask(ctx, q, tablesync.RefuseReplacement(short.String()))
}

// shortfall has the tables, folders or partitions for which a replacement would be a mass delete.
type shortfall struct {
	parts []string
	// oldRows is negative if they cannot be counted.
	oldRows, newRows int64
}

func (s *shortfall) add(name string, oldRows, newRows int64) {
	s.parts = append(s.parts, name)
	s.oldRows += oldRows
	s.newRows += newRows
}

func (s *shortfall) String() string {
	name, old, fresh := s.parts[0], "the "+phrase.Plural(int(s.oldRows), "row"), "only "+phrase.Plural(int(s.newRows), "row")
	if len(s.parts) > 1 {
		name += " and " + phrase.Plural(len(s.parts)-1, "other partition")
	}
	if s.newRows == 0 {
		fresh = "none"
	}
	if s.oldRows < 0 {
		return fmt.Sprintf("the run would replace the rows of %s by %s, and the old rows cannot be counted", name, fresh)
	}
	if s.oldRows >= question.MostCounted {
		old = fmt.Sprintf("the %d or more rows", s.oldRows)
	}
	return fmt.Sprintf("the run would replace %s of %s by %s", old, name, fresh)
}

// judgePart adds a part to the shortfall if replacing it would be a mass delete.
func (r *Run) judgePart(ctx context.Context, part oldrows.Part, short *shortfall) error {
	least := tablesync.LeastForMassDelete(part.NewRows)
	if part.NewRows > 0 && (r.hasOtherFilter() || 0 <= part.Expected && part.Expected < least) {
		return nil
	}
	rows, err := r.countPart(ctx, part, least)
	if rows >= least && err == nil { // the person shall see what is at stake
		rows, err = r.countPart(ctx, part, max(least, question.MostCounted))
	}
	if rows < 0 {
		rows = part.Expected
	}
	// Rows that cannot be counted are no evidence. But a pipe does not show that it is complete, and a run without rows may empty
	// any table, unless a condition limits what it removes.
	isInDoubt := rows < 0 && (r.Spec.ReadsPipe() || part.NewRows == 0 && plugins.RemovalOf(r.committer).Condition == "")
	if rows >= least || isInDoubt {
		short.add(part.Name, rows, part.NewRows)
	}
	return err
}

// countPart returns only errors that can pass, and -1 for the others. An account need not be able to read its target.
func (r *Run) countPart(ctx context.Context, part oldrows.Part, most int64) (int64, error) {
	rows, err := part.Count(ctx, most)
	if err != nil && plugins.ClassOf(err) != plugins.Transient && ctx.Err() == nil {
		r.Log.Debug("the old rows cannot be counted", "err", err)
		return -1, nil
	}
	return rows, err
}

// hasOtherFilter reports whether somebody has changed the filter since the last load. That explains fewer rows, but not none.
func (r *Run) hasOtherFilter() bool {
	return r.load != nil && r.load.last != nil && r.load.request.HasOtherFilterThan(r.load.last)
}

// wholeTarget returns all that the run replaces as one part, without its NewRows.
func (r *Run) wholeTarget() oldrows.Part {
	info := plugins.TargetInfoOf(r.committer)
	whole := oldrows.Part{Name: cmp.Or(info.Sync.Name, info.Target.Name, "the target"), Expected: -1, Count: r.countOldRows}
	if len(info.Part) > 0 && info.Folder == nil { // the name of a folder has its part
		whole.Name = info.Part.Of(cmp.Or(info.Target.Name, whole.Name))
	}
	if r.load != nil && r.load.last != nil && info.Removal.Extent != plugins.RemovesSome {
		whole.Expected = r.load.last.RowsLeft()
	}
	return whole
}

// countOldRows is oldrows.Part.Count for the whole target. It asks the writer, and reads the rows if that counts only files or
// cannot tell.
func (r *Run) countOldRows(ctx context.Context, most int64) (int64, error) {
	info := plugins.TargetInfoOf(r.committer)
	if info.CountRemoved == nil {
		return -1, nil
	}
	rows, err := info.CountRemoved(ctx, most)
	isCounted := rows == 0 || rows > 0 && info.Folder == nil
	if err != nil || isCounted {
		return rows, err
	}
	if rows < 0 && info.FindRows != nil {
		if found, err := info.FindRows(ctx); err == nil && found == "" {
			return 0, nil
		}
	}
	if info.Removal.Extent != plugins.RemovesAll {
		return -1, nil
	}
	return r.readOldRows(ctx, most)
}

// readOldRows reads the target in the form that the job writes.
func (r *Run) readOldRows(ctx context.Context, most int64) (_ int64, err error) {
	target, err := r.OpenTarget(r.plan)
	if err != nil {
		return 0, err
	}
	defer job.Close("writer", target.Writer, &err)
	if target.Writer.ComparableWriter == nil {
		return 0, plugins.ErrNotReadable
	}
	contents, err := target.Writer.ComparableWriter.Contents(ctx)
	if err != nil {
		return 0, err
	}
	zone, err := time.LoadLocation(r.Spec.Setting.Zone)
	if err != nil {
		return 0, err
	}
	return oldrows.Count(ctx, contents.NewReader, plugins.Setup{Run: r.ID, Zone: zone, MaxRowBytes: r.Spec.Setting.MaxRowBytes, Log: r.Log}, most)
}
