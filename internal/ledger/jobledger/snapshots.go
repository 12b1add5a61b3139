package jobledger

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// addDays sets IsLaterDay for a load that may replace the snapshot of a day. Jobs of other tools replace any day, as their tools do.
// Files and pipes may have the rows of any day under one name.
func (t *Target) addDays(ctx context.Context, r *ledger.Request, source Source) {
	readsPresentRows := source.IsStored && !source.HasFiles && !t.Spec.ReadsPipe() && !r.IsIncremental && r.RepairsAt.IsZero()
	if r.Mode != ledger.Replace || !SharesPositions(t.Spec) || !readsPresentRows || t.selectsItsDay() {
		return
	}
	own := r.Part
	if (rowsync.Series{Name: own}).Year() == 0 {
		return
	}
	r.IsLaterDay = func(other *ledger.Load) bool {
		series := rowsync.Series{Name: own, List: func(_ context.Context, dir string) ([]string, error) {
			return rowsync.NamesBelow([]string{other.Part}, dir), nil
		}}
		for day := range series.Days(ctx) { // List cannot fail
			isMistyped := series.IsAfter(day.Name, other.Planned) && !series.IsAfter(own, time.Now())
			return day.Name == other.Part && day.Order > 0 && !isMistyped
		}
		return false
	}
}

// selectsItsDay reports whether the rows of the run belong to its day although the reader's settings do not show that. A filter
// may have the date. If the source has the columns of the part, each row must have their values.
func (t *Target) selectsItsDay() bool {
	if job.DatesIn(t.Spec.Filter()) != "" {
		return true
	}
	step := t.Spec.Part()
	return step != nil && slices.ContainsFunc(t.Plan.Source, func(c plugins.Column) bool {
		return slices.ContainsFunc(step.Values, func(v plugins.PartValue) bool { return plugins.Part{v}.Has(c.Name) && job.DatesIn(v.Value) != "" })
	})
}
