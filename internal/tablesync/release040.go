package tablesync

import (
	"encoding/json"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// readRelease040 completes a record of weft 0.4.0. Most targets had the fields of today, with one column of marks. SQL
// databases had the fields of the position at the top, and named a run only while it was unfinished.
func (r *record) readRelease040(text string) {
	var old struct {
		Position
		Mark string `json:"mark"`
	}
	if json.Unmarshal([]byte(text), &old) != nil {
		return
	}
	if old.Mark != "" {
		r.MarkColumns = []string{old.Mark}
	}
	if old.Fingerprint != "" || old.WhyInvalid != "" {
		r.Position = &old.Position
		r.IsUnfinished = r.Run != ""
	}
}

// planOfRelease040 returns the plan of a sync that weft 0.4.0 has begun. Each writer then kept the positions in its survey.
func planOfRelease040(run *job.Plan, info plugins.SyncInfo) syncPlan {
	p := syncPlan{Table: info.Table, isOfRelease040: true}
	survey := gjson.Parse(run.Survey)
	if inSQL := survey.Get("position"); inSQL.IsObject() {
		survey = inSQL
	}
	_ = json.Unmarshal([]byte(survey.Get("next").Raw), &p.Next)        // it is missing in most plans
	_ = json.Unmarshal([]byte(survey.Get("found").String()), &p.Found) // so is this. SQL databases had its JSON in a string
	if p.Table.Key == nil && p.Table.HasKey {
		_ = json.Unmarshal([]byte(survey.Get("key").Raw), &p.Table.Key) // only a sync with a position has it
	}
	return p
}
