package jobledger

import (
	"cmp"
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// FindSameAppend returns another run of this job that has added the rows of the same source, and whose logical date or start is
// after a time. It returns "" if there is none, or if the target has been emptied or replaced since. It needs no plan.
func (t *Target) FindSameAppend(ctx context.Context, after time.Time) (run string, _ error) {
	head, err := t.Read(ctx)
	if err != nil {
		return "", err
	}
	own := t.jobDigests()
	var last ledger.Load
	for _, l := range head.Loads {
		isEditedJob := l.Job == t.Spec.Name && l.Reads == own.Reads || l.DatedSource != "" && l.DatedSource == own.DatedSource
		isSame := (l.HasJobOf(own) || isEditedJob) && l.HasRows && cmp.Or(l.LogicalDate, l.FirstTry).After(after)
		if l.State == ledger.Committed && l.Part == t.Part && l.Number > last.Number && (isSame || l.Mode == ledger.Replace) {
			last = l
		}
	}
	if !last.AddsRows() || last.Run == t.Run {
		return "", nil
	}
	if isEmpty, err := t.IsEmpty(ctx); isEmpty || err != nil {
		return "", err
	}
	return last.Run, nil
}
