package plan

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// AssumedZoneSubject is the subject of the log record that passes the note about an assumed time zone to the summary.
	AssumedZoneSubject = "assumed zone"
	// ReasonAssumedZone marks that note among the findings.
	ReasonAssumedZone plugins.Reason = AssumedZoneSubject
)

// noteAssumedZone says that times without a zone become instants of UTC, which is the default. Only their application
// knows the true zone. A target that has no type for such times gets no note.
func noteAssumedZone(spec *job.Spec, registry *plugins.Registry, plan *job.Plan) []plugins.Finding {
	if spec.Setting.Zone != "UTC" || spec.IsOfOtherTool() {
		return nil
	}
	for i, c := range plan.Target {
		from := plan.Columns[i]
		if from.Kind != plugins.KindDatetime || c.Kind != plugins.KindTimestamp {
			continue
		}
		isChosen := slices.ContainsFunc(plan.ChosenTypes, func(t plugins.ChosenType) bool { return t.SourceColumn == from.Name })
		if isChosen || spec.WriterTraits(registry).SetsSessionZone {
			note := plugins.Finding{Severity: plugins.Note, Reason: ReasonAssumedZone,
				Text: fmt.Sprintf("times without a zone become instants, as in column %q, and weft takes them for UTC", from.Name)}
			return []plugins.Finding{note.WithAdvice(remedy.Hint("%s names another zone", remedy.Setting("timezone", "ZONE")))}
		}
	}
	return nil
}
