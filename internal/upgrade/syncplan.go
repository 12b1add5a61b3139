package upgrade

import (
	"cmp"
	"encoding/json"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

// SyncPlanOfSurvey returns the plan of a sync whose run has stored none. weft 0.4.0 let each writer keep the positions in its
// survey. The source of such a plan is unknown. table is what the writer says today.
func SyncPlanOfSurvey(survey string, table plugins.SyncTable) (json.RawMessage, error) {
	fields := gjson.Parse(survey)
	if inSQL := fields.Get("position"); inSQL.IsObject() {
		fields = inSQL
	}
	if table.Key == nil && table.HasKey {
		_ = json.Unmarshal([]byte(fields.Get("key").Raw), &table.Key) // only a sync with a position has it
	}
	plan := map[string]any{"table": table, "loose_claim": true, "no_dirty_keys": true}
	for _, name := range []string{"found", "next"} {
		if position := fields.Get(name).String(); gjson.Valid(position) { // SQL databases had the JSON of found in a string
			plan[name] = json.RawMessage(position)
		}
	}
	return json.Marshal(plan)
}

// SyncOpOfPosition is the operation by which a commit plan of weft 0.4.0 stored the position in an SQL database. It has nothing
// left to do, because the engine stores the position after the last operation. It stays in the plan, whose steps are numbered.
const SyncOpOfPosition = "position"

// SyncKeyFile returns the description of the file that has the keys of a unit. The manifests of weft 0.4.0 have it in Store.
func SyncKeyFile(unit plugins.Manifest) string { return cmp.Or(unit.KeyFile, unit.Store) }
