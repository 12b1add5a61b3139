package cutover

import (
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

// This file makes the job of the last sync from that of the mirror. A job that has the whole schema already keeps its
// digest, so its idle tables need no run.

// lastSync returns a job that runs once, and leaves the proof to the cut-over. It brings the whole schema, unless it is data-only.
func lastSync(spec *job.Spec) *job.Spec {
	var writer struct {
		CreateWith []string
		Sync       rowsync.RecentSettings
	}
	_ = json.Unmarshal(spec.Writer.Config, &writer) // the writer reports wrong settings
	last := new(*spec)
	if !slices.Contains(writer.CreateWith, sqlddl.WithSchema) && !spec.IsDataOnly() {
		parts, _ := json.Marshal(append(writer.CreateWith, sqlddl.WithSchema)) // strings always marshal
		last = withWriterEdits(spec, job.Edits{"/createWith": parts})
	}
	last.IsOfCutover = true
	last.Setting.Every = 0
	if writer.Sync.OnGap == rowsync.FailOnGap {
		last.Setting.Decisions.OnGap = rowsync.CompareOnGap
	}
	return last
}

// withSchema returns the job that would copy the schema in the place of a data-only job. It never runs. schemacopy needs it to
// find and copy the large objects.
func withSchema(spec *job.Spec) *job.Spec {
	null := json.RawMessage("null")
	return withWriterEdits(spec, job.Edits{"/dataOnly": null, "/createWith": json.RawMessage(`["` + sqlddl.WithSchema + `"]`)})
}

// withoutLog returns a job that compares all its tables.
func withoutLog(spec *job.Spec) *job.Spec {
	null := json.RawMessage("null")
	return withWriterEdits(spec, job.Edits{"/sync/by": null, "/sync/compareEvery": null, "/sync/auditBudget": null, "/sync/onGap": null})
}

// withWriterEdits leaves settings as they are that the edits do not fit. The writer reports their mistakes.
func withWriterEdits(spec *job.Spec, edits job.Edits) *job.Spec {
	edited := *spec
	settings, problems := jsontree.Parse(spec.Writer.Config, jsontree.Standard)
	if jsontree.HasFatal(problems) {
		return &edited
	}
	if settings, err := edits.Apply(settings); err == nil {
		edited.Writer.Config = settings.JSON()
	}
	return &edited
}
