package tables

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

// WarnOfUnusedTypes names the entries of the writer's setting types that match no column of any table. It refuses none,
// because one list of types may serve many databases. planOf returns nil for a table without a plan, which may have any column.
func WarnOfUnusedTypes(log *slog.Logger, spec *job.Spec, list []job.Table, planOf func(index int) *job.Plan) {
	var writer struct {
		Types map[string]string `json:"types"`
	}
	_ = json.Unmarshal(spec.Writer.Config, &writer) // the writer checks its settings
	unused := slices.Sorted(maps.Keys(writer.Types))
	for i := 0; i < len(list) && len(unused) > 0; i++ {
		plan := planOf(i)
		if plan == nil || len(plan.Columns) == 0 {
			return
		}
		names := schemachange.TableNames(list[i].Name, plan.Definition)
		unused = slices.DeleteFunc(unused, func(key string) bool { return schemachange.MatchesAny(key, names, plan.Columns) })
	}
	showTable := remedy.Command("plan", cmp.Or(spec.Arguments, remedy.AnyJob), "--table", "NAME")
	for _, key := range unused {
		log.Warn(fmt.Sprintf("--type %q has no effect: no table has a column of that name or type", key), "subject", "types",
			"hint", remedy.Hint("correct or remove it; %s shows the columns of a table and their types", showTable))
	}
}
