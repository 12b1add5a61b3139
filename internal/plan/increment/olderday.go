package increment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The rows above the position belong to the newest day. A scheduler may run an older day at any time, to repeat it or to fill
// it in. Such a run reads its own window again, or nothing.

// findLaterDay returns the entry of the history with the latest logical date, if that is after the date of this run. It
// returns nil otherwise. The days before a weft position set do not count, because the operator may load them again.
func (s *search) findLaterDay() (later *job.Increment) {
	newest := s.increment.LogicalDate
	if newest.IsZero() || s.Spec.Permits(question.OldIncrement) || s.Stream.Source.Reread == plugins.RereadAll {
		return nil
	}
	for _, n := range slices.Backward(s.History) {
		if n.Kind == job.SetByHand {
			break
		}
		n.LogicalDate = cmp.Or(n.LogicalDate, s.dateInLedger(n))
		if !n.KeepsPosition && n.LogicalDate.After(newest) {
			newest = n.LogicalDate
			later = &n
		}
	}
	return later
}

// readNothing chooses an empty range for an old day without a window. It refuses a run that would remove rows for it.
func (s *search) readNothing(ctx context.Context, later *job.Increment) error {
	keepsRows := !ledger.RemovesRecentRows(s.removal) || s.removal.Extent == plugins.RemovesPartitions
	if !keepsRows {
		o := jobledger.Options{Spec: s.Spec, Registry: s.Registry, Run: s.Run, Root: s.Options.Root, Log: s.Log}
		err := jobledger.With(ctx, o, func(t *jobledger.Target) (err error) {
			keepsRows, err = t.IsEmpty(ctx)
			return err
		})
		if err != nil {
			return err
		}
	}
	if !keepsRows {
		return s.refuseOldDay(later)
	}
	s.increment.KeepsPosition = true
	s.limit = new(s.Location)
	s.Why = fmt.Sprintf("position %s: an old day does not move it", s.Stream.ID)
	warning := plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: oldDayKey,
		Text: s.describeOldDay(later) + ", so it reads no rows"}
	s.Warnings = append(s.Warnings, warning.WithAdvice(oldDayHint))
	return nil
}

// oldDayKey marks the warning of an old day. It has no value of the increasing column.
const oldDayKey = "logical date"

var oldDayHint = remedy.Hint("the next day gets the new rows. Under a new %s, %s and %s name the rows of this day, and %s gives it the new ones",
	remedy.RunID, remedy.From.To("VALUE"), remedy.Until.To("VALUE"), remedy.AllowOlder)

func (s *search) refuseOldDay(later *job.Increment) error {
	q := question.OldIncrement.About(s.increment.LogicalDate.Format(time.RFC3339), later.Run)
	return q.Mark(job.NewerLoad.Mark(s.object(oldDayHint, "%s, so it must not take the new rows", s.describeOldDay(later))))
}

func (s *search) describeOldDay(later *job.Increment) string {
	return fmt.Sprintf("run %s has loaded the logical date %s, and this run has the older date %s",
		job.WithoutTableRuns(later.Run), later.LogicalDate.Format(time.RFC3339), s.increment.LogicalDate.Format(time.RFC3339))
}

// dateInLedger returns the logical date of a run whose entry has none. It is zero if the ledger no longer has that run among
// its recent loads.
func (s *search) dateInLedger(n job.Increment) time.Time {
	if load := s.recent[n.Run]; load.Planned.Equal(n.Planned) {
		return load.LogicalDate
	}
	return time.Time{}
}
