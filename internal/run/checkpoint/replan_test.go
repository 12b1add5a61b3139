package checkpoint

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/job"
)

var replanStores = map[string]func() fsys.FS{
	"files":   func() fsys.FS { return mem.New(mem.Options{}) },
	"objects": func() fsys.FS { return mem.NewBucket(mem.BucketOptions{}) },
}

// Whatever step is the last, the next master finds the old plan with all its units, or no plan and what to discard.
func TestKilledReplanIsCompletedByTheNextMaster(t *testing.T) {
	for name, newStore := range replanStores {
		t.Run(name, func(t *testing.T) {
			ctx, plan, kept, discarded := t.Context(), &job.Plan{Run: "old"}, 0, 0
			for step, isDone := 1, false; !isDone; step++ {
				f := newFolder(t, newStore())
				dying := faulty.Wrap(f.FS)
				j, _ := mustOpen(t, Folder{FS: dying, Dir: f.Dir})
				appendUnits(t, j, 0, 3)
				expect(t, "first plan", errors.Join(f.PutPlan(ctx, plan), j.PutCommit(ctx, &Commit{})), nil)
				dying.Add(faulty.Rule{DurableNth: dying.Durable() + step, Dead: true})
				err := j.Outdate(ctx, plan)
				if err == nil {
					_, err = j.Reopen(ctx, "test")
				}
				isDone = err == nil
				_ = j.Close() // a killed process loses its lock too

				_, err = ReadState(ctx, f)
				expect(t, "weft resume", err, nil)
				next, state := mustOpen(t, f)
				if _, err := f.Plan(ctx); err == nil {
					kept++
					expectUnits(t, f, 3)
					continue
				}
				discarded++
				_, err = f.Commit(ctx)
				expect(t, "commit of the old plan", err, fs.ErrNotExist)
				if old, err := f.Discarded(ctx); err != nil || old.Run != plan.Run || state.UnitCount() > 0 {
					t.Fatalf("step %d: discarded plan %+v, %v, and %d units", step, old, err, state.UnitCount())
				}
				appendUnits(t, next, 0, 1)
				expectUnits(t, f, 1)
			}
			if kept == 0 || discarded < 5 {
				t.Errorf("the plan was kept %d times, and discarded %d times", kept, discarded)
			}
		})
	}
}

func TestReplacedMasterCannotReplan(t *testing.T) {
	ctx, f := t.Context(), newFolder(t, mem.NewBucket(mem.BucketOptions{}))
	old, _ := mustOpen(t, f)
	successor, _ := mustOpen(t, f)
	expect(t, "outdate", old.Outdate(ctx, &job.Plan{}), ErrFenced)
	_, err := old.Reopen(ctx, "test")
	expect(t, "reopen", err, ErrFenced)
	expect(t, "result of the successor", successor.PutResult(ctx, &job.Result{}), nil)
}
