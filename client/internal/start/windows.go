package start

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A run of a job with ${previousStart} appends a window of time. The ledger refuses a second run of the same window. This file
// refuses a window that overlaps a loaded one, as when a server has lost its state and begins at loadedUntil again.

// window has the values of ${previousStart} and ${now} in seconds since 1970.
type window struct{ start, end int64 }

// windowCheckID is the run id under which the ledgers are asked. No run has it.
const windowCheckID = "(check of a window)"

// refuseLoadedWindow returns an error if another run has appended a part of the job's window.
func refuseLoadedWindow(ctx context.Context, env *operation.Env, j *jobload.Job, o Options) error {
	if !j.UsesPreviousStart || o.AllowOlder || !jobload.MayAppend(env, j.Spec) {
		return nil
	}
	on := cmp.Or(o.Backend, operation.Local)
	earlier, end, err := findLoadedWindow(ctx, env, j, o, on)
	switch {
	case err != nil && on.IsCluster(): // perhaps only the cluster can reach the target
		return nil
	case earlier == nil:
		return err
	}
	until := end.Format(time.RFC3339)
	return job.RefusedLoaded.Mark(apierror.Usage("start job "+j.Name, `write "loadedUntil": "`+until+`" into the schedule of the job file`,
		"its window begins at %s, but run %s has appended the rows up to %s, so they would be doubled",
		j.Options.PreviousStart.In(end.Location()).Format(time.RFC3339), earlier.RunID, until))
}

// findLoadedWindow returns the latest run whose window overlaps that of the job, and its end. It reads the job file with each
// window that the ledgers suggest. So it knows the job under any name, and tells it from other jobs of the same target.
func findLoadedWindow(ctx context.Context, env *operation.Env, j *jobload.Job, o Options, on operation.Backend) (*EarlierAppend, time.Time, error) {
	now := cmp.Or(j.Options.Now, j.Options.PlannedTime, time.Now())
	own := window{j.Options.PreviousStart.Unix(), now.Unix()}
	found, err := askLedgers(ctx, env, j, windowCheckID, on, func(ctx context.Context, target *jobledger.Target) ([]window, error) {
		head, err := target.Read(ctx)
		if err != nil {
			return nil, err
		}
		return overlappingWindows(head.Loads, own), nil
	})
	if err != nil {
		return nil, time.Time{}, err
	}
	windows := slices.Concat(found...)
	slices.SortFunc(windows, func(a, b window) int { return cmp.Or(cmp.Compare(b.end, a.end), cmp.Compare(b.start, a.start)) })
	for _, w := range slices.Compact(windows) {
		then := j.Options
		then.PreviousStart, then.Now = time.Unix(w.start, 0), time.Unix(w.end, 0).In(now.Location())
		earlier, err := FindEarlierAppend(ctx, env, j.File, then, windowCheckID, on)
		isRepeated := earlier != nil && o.Again != "" && earlier.RunID == job.ID(o.RunID) // the rules of --again decide
		if err != nil || earlier != nil && !isRepeated {
			return earlier, then.Now, err
		}
	}
	return nil, time.Time{}, nil
}

// overlappingWindows returns the windows that some loads may have had, if they overlap own and differ from it. A ledger has only
// the end of a window. Its start is the end of the job's previous load, or the old position at which own begins too.
func overlappingWindows(loads []ledger.Load, own window) (windows []window) {
	for _, l := range loads {
		end := l.LogicalDate.Unix()
		if l.State != ledger.Committed || end <= own.start {
			continue
		}
		previous := int64(0)
		for _, other := range loads {
			if other.State == ledger.Committed && other.Job == l.Job && other.LogicalDate.Before(l.LogicalDate) {
				previous = max(previous, other.LogicalDate.Unix())
			}
		}
		for _, w := range []window{{cmp.Or(previous, own.start), end}, {own.start, end}} {
			if w != own && w.start < own.end {
				windows = append(windows, w)
			}
		}
	}
	return windows
}
