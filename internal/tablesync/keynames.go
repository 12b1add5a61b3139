package tablesync

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// KeyNames returns the source's columns by which a sync finds its rows; nil if the plan has none.
func KeyNames(plan *job.Plan) (names []string) {
	var p syncPlan
	if json.Unmarshal(plan.Sync, &p) != nil {
		return nil
	}
	for _, i := range p.Table.Key {
		names = append(names, plan.Columns[i].Name)
	}
	return names
}
