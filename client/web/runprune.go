package web

import (
	"slices"

	"github.com/weft-hadoop/weft/client/internal/jobload"
)

// Pruning returns the remedy of a failed run if that drops columns or tables, and if the page can carry it out.
func (v *runView) Pruning() *jobload.RemedyOfRun {
	r := jobload.RemedyOfRunIn(v.Failure.Advice)
	if r == nil || !slices.Contains(r.Permissions, jobload.PermitPrune) || !v.canTake(stepTakeOver) {
		return nil
	}
	return r
}
