package job

import (
	"strconv"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// SufficientErrorLimit returns the error limit that allows the dirty rows which a run has met. Each table has its own limit.
func SufficientErrorLimit(r *Result) remedy.Remedy {
	most := r.RowsDirty
	if len(r.Tables) > 0 {
		most = 0
	}
	for _, t := range r.Tables {
		most = max(most, t.RowsDirty)
	}
	if most == 0 {
		return remedy.ErrorLimit.To(remedy.AnyNumber)
	}
	return remedy.ErrorLimit.To(strconv.FormatInt(most, 10))
}
