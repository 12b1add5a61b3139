package increment

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
)

// maxLookAge is how long a job that had no position counts as one without. An incremental run that begins and commits within
// that time overlaps the run that has looked. A look for each table would not be sure to see it either.
const maxLookAge = 2 * time.Second

// JobLook lets the tables of a run share the look for positions, which most jobs lack. It is safe for concurrent use.
type JobLook struct {
	newest atomic.Pointer[positionLook]
}

type positionLook struct {
	began   time.Time
	hasNone bool
}

// findsNoPositions reports whether the job has no position, neither for one of its tables nor as a job with one table.
func (l *JobLook) findsNoPositions(ctx context.Context, o Options) (bool, error) {
	// A job keeps its positions, and a caller that expects some looks for itself.
	if last := l.newest.Load(); last != nil && (!last.hasNone || time.Since(last.began) < maxLookAge) {
		return last.hasNone, nil
	}
	look, root := &positionLook{began: time.Now()}, o.Root
	root.Table = ""
	tables, err := root.TablesOfJob(ctx, o.Spec.Name)
	if err != nil {
		return false, err
	}
	own, err := root.AllPositions(ctx, o.Spec.Name)
	if checkpoint.IgnoreDamage(err) != nil {
		return false, err
	}
	look.hasNone = len(tables)+len(own) == 0
	l.newest.Store(look)
	return look.hasNone, nil
}
