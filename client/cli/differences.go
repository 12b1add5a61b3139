package cli

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// addDifferences names the cases in which the job's own tool would give other values.
func (c *jobCheck) addDifferences(dialect plugins.Dialect, plan *job.Plan) {
	if names := job.Differences(dialect, plan.Columns, plan.Target); len(names) > 0 {
		c.add(plugins.Note, "", "values", "these values may differ from those of the old tool: "+strings.Join(names, ", "),
			"docs/reference/differences.md explains each name")
	}
}
