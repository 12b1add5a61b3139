package plan

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// LoggedTable is LoggedShards for a job that must not merge tables.
func LoggedTable(spec *job.Spec, source cdc.Source) (_ cdc.Table, why string) {
	return sqlread.OnlyShard(LoggedShards(spec, source))
}

// LoggedShards is cdc.Source.LoggedShards for a job with its transforms.
func LoggedShards(spec *job.Spec, source cdc.Source) (_ []cdc.Table, why string) {
	if transform.Steps(spec.Transforms).FiltersByTime() {
		return nil, "the filter of the transform may depend on the time"
	}
	return source.LoggedShards()
}

// GapOf says why a window may lack changes that a target with this position needs; "" if it has all.
func GapOf(part *changelog.Part, stored tablesync.Position) string {
	switch {
	case part.Unlogged != "" || stored.WhyInvalid != "":
		return cmp.Or(part.Unlogged, stored.WhyInvalid)
	case stored.Log.At == "":
		return tablesync.NoPosition
	case stored.Log.At != string(part.From):
		return "the position in the target has changed since the log was read"
	case part.Gap != "":
		return part.Gap
	case part.IsTruncated:
		return "the table was truncated"
	case stored.Definition != part.Definition:
		return "the columns or keys of the source have changed"
	case stored.Storage != part.Storage:
		return "the table was rewritten, or its partitions or its publication have changed"
	case stored.Dependencies != "" && stored.Dependencies != part.Dependencies:
		return "a type of its columns has changed, or it may have left its publication for a while"
	}
	return ""
}

// chooseLog lets the plan read the changes of the window, or else says why it reads all rows.
func (p changePlanner) chooseLog(ctx context.Context, made *Result, source cdc.Source) (why string, _ error) {
	if p.Streamed != nil {
		return p.chooseStream(ctx, made, source)
	}
	_, why = LoggedShards(p.Spec, source)
	var part *changelog.Part
	if why == "" && p.Window != nil {
		part = p.ownPart()
		if why = part.Unlogged; part.Remedy != "" {
			why += ". To end that: " + part.Remedy
		}
	}
	if why != "" {
		return why, p.refuseGap(why)
	}
	stored, err := p.storedPosition(ctx, source)
	if err != nil || part == nil { // only a run has a window
		return stored.WhyInvalid, err
	}
	next := tablesync.Position{Log: tablesync.LogCursor{At: string(p.Window.End)}, Definition: part.Definition, Storage: part.Storage,
		Dependencies: part.Dependencies, Partitioning: part.Partitioning, Compared: time.Now().UTC()}
	if next.Fingerprint, err = p.fingerprint(source, ""); err != nil {
		return "", err
	}
	switch why = cmp.Or(GapOf(part, stored), part.Unordered); {
	case why == tablesync.NoPosition || why == tablesync.NewTarget:
	case why != "":
		err = p.refuseGap(why)
	case stored.Fingerprint != next.Fingerprint:
		why, err = changedFingerprint, p.refuseGap(changedFingerprint)
	case p.settings.IsComparisonDue(stored.Compared, next.Compared):
		why = "the last comparison is older than " + p.settings.CompareEvery
	default:
		if why, err = p.planMirror(ctx, part); why != "" {
			err = p.refuseGap(why)
		} else {
			next.Compared = stored.Compared
		}
	}
	p.target.SetPosition(next)
	return why, err
}

// ownPart needs a window.
func (p changePlanner) ownPart() *changelog.Part {
	missing := cdc.TableState{Unlogged: "a run reads only one log, and each of its tables once"}
	return cmp.Or(p.Window.Parts[p.Spec.TableName()], &changelog.Part{TableState: missing})
}

// refuseGap returns an error if the job forbids to compare in place of the log.
func (p changePlanner) refuseGap(why string) error {
	if p.settings.OnGap != rowsync.FailOnGap || p.Spec.Rebuilds() {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Err: errors.New("the table must be compared, because " + why),
		Hint: "run it once with --on-gap compare. --by TABLE.compare compares a table in each sync"}
}
