package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/changelog"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/tablesync"
	"github.com/weft-hadoop/weft/internal/engine/transform"
	"github.com/weft-hadoop/weft/internal/rowsync"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// LoggedTable is LoggedShards for a job that must not merge tables.
func LoggedTable(spec *job.Spec, source changelog.Source) (_ changelog.Table, why string) {
	return sqlread.OnlyShard(LoggedShards(spec, source))
}

// LoggedShards is changelog.Source.LoggedShards for a job with its transforms.
func LoggedShards(spec *job.Spec, source changelog.Source) (_ []changelog.Table, why string) {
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
func (p changePlanner) chooseLog(ctx context.Context, made *Result, source changelog.Source) (why string, _ error) {
	if p.Streamed != nil {
		return p.chooseStream(ctx, made, source)
	}
	_, why = LoggedShards(p.Spec, source)
	var part *changelog.Part
	if why == "" && p.Window != nil {
		part = p.ownPart()
		why = part.Unlogged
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
	missing := changelog.TableState{Unlogged: "a run reads only one log, and each of its tables once"}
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

// mirrorOf returns a plan without an extent, or else says why the log cannot tell the keys of the target.
func (p changePlanner) mirrorOf(state changelog.TableState, takesConstants bool) (_ *changelog.MirrorPlan, why string) {
	mirror := new(changelog.MirrorPlan)
	for _, i := range p.target.Key() {
		written, at := p.plan.Columns[i], i
		if p.transforms != nil {
			at = p.transforms.SourceOf(i)
		}
		switch {
		case takesConstants && p.isConstant(i) && written.Kind == p.plan.Target[i].Kind:
			continue
		case p.transforms != nil && p.transforms.IsComputed(i) || written.Constant != nil:
			return nil, fmt.Sprintf("the key column %q is computed", written.Name)
		case state.Identity != nil && !slices.Contains(state.Identity, p.source[at].Name):
			return nil, fmt.Sprintf("the key column %q is not in the replica identity of the source", written.Name)
		case written.Bits != 0 || written.SourceType == "money" || slices.Contains([]plugins.Kind{plugins.KindFloat32, plugins.KindFloat64, plugins.KindJSON}, written.Kind):
			return nil, fmt.Sprintf("weft cannot look up rows by the key column %q", written.Name)
		case written.Kind == plugins.KindString && p.plan.Target[i].Kind != plugins.KindString:
			return nil, fmt.Sprintf("different texts in the key column %q may be one value in the target", written.Name)
		case written.Kind == plugins.KindTimestamp && p.plan.Target[i].Kind != plugins.KindTimestamp && hasSummerTime(p.Spec.Setting.Zone):
			return nil, fmt.Sprintf("two instants in the key column %q may be one time in the zone of the job", written.Name)
		}
		mirror.Key = append(mirror.Key, at)
	}
	if mirror.Key == nil && p.target.Key() != nil {
		return nil, "the key is the same in all rows"
	}
	return mirror, ""
}

// isConstant reports whether a transform gives a column one value in all rows of a table of the source, such as its name.
func (p changePlanner) isConstant(i int) bool {
	return p.transforms != nil && p.transforms.IsComputed(i) && len(p.transforms.Origins(i)) == 0 &&
		!transform.Steps(p.Spec.Transforms).DependsOnTime(p.plan.Columns[i].Name)
}

// planMirror sets the Mirror of the plan, or else says why it cannot.
func (p changePlanner) planMirror(ctx context.Context, part *changelog.Part) (why string, err error) {
	if p.plan.Mirror, why = p.mirrorOf(part.TableState, part.Changes == 0); why != "" {
		return why, nil
	}
	p.plan.Mirror.Extent = part.Extent
	reader, err := p.Spec.NewReader(p.Registry, p.Run, p.plan, p.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("reader", reader, &err)
	changes, _ := plugins.As[*changelog.Mirror](reader) // the plan asks for it
	if err = changes.CheckKeys(ctx); errors.Is(err, changelog.ErrIncomplete) {
		p.plan.Mirror = nil
		return "the log has a key that weft cannot read", nil
	}
	return "", err
}

func hasSummerTime(name string) bool {
	zone, err := time.LoadLocation(name)
	if err != nil {
		return true
	}
	_, nextChange := time.Now().In(zone).ZoneBounds()
	return !nextChange.IsZero() && time.Until(nextChange) < 366*24*time.Hour
}
