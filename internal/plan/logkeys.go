package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// newChangePlan returns a plan without an extent, or else says why the log cannot tell the keys of the target.
func (p changePlanner) newChangePlan(state cdc.TableState, takesConstants bool) (_ *changelog.ChangePlan, why string) {
	changes := new(changelog.ChangePlan)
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
		changes.Key = append(changes.Key, at)
	}
	if changes.Key == nil && p.target.Key() != nil {
		return nil, "the key is the same in all rows"
	}
	return changes, ""
}

// isConstant reports whether a transform gives a column one value in all rows of a table of the source, such as its name.
func (p changePlanner) isConstant(i int) bool {
	return p.transforms != nil && p.transforms.IsComputed(i) && len(p.transforms.Origins(i)) == 0 &&
		!transform.Steps(p.Spec.Transforms).DependsOnTime(p.plan.Columns[i].Name)
}

// planSpooledChanges lets the plan read the changes of a part of the log range, or else says why it cannot apply them.
func (p changePlanner) planSpooledChanges(ctx context.Context, part *changelog.Part) (why string, err error) {
	if p.plan.Logged, why = p.newChangePlan(part.TableState, part.Changes == 0); why != "" {
		return why, nil
	}
	p.plan.Logged.Extent, p.plan.Logged.LooksUpRows = part.Extent, part.IsAltered
	if part.IsAltered && p.plan.Logged.IsAppend() && part.Changes > 0 {
		p.plan.Logged = nil
		return "the table has no key, and both its rows and its schema have changed", nil
	}
	reader, err := p.Spec.NewReader(p.Registry, p.Run, p.plan, p.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("reader", reader, &err)
	changes := abilities.OfReader(reader).Changes // the plan asks for it
	if p.plan.Logged.IsAppend() {
		why, err = p.refuseAppend(ctx, changes)
	} else if err = changes.CheckKeys(ctx); errors.Is(err, cdc.ErrIncomplete) {
		why, err = "the log has a key that weft cannot read", nil
	}
	if why != "" {
		p.plan.Logged = nil
	}
	return why, err
}

// refuseAppend says why changes cannot be added to a table without a key; "" if they can.
func (p changePlanner) refuseAppend(ctx context.Context, changes *changelog.ChangeReader) (why string, err error) {
	why = "the target can only replace all its rows"
	if p.target.CanAppend() {
		why, err = changes.RefuseAppend(ctx)
	}
	if why == "" {
		return "", err
	}
	return "the table has no key, and " + why, nil
}

func hasSummerTime(name string) bool {
	zone, err := time.LoadLocation(name)
	if err != nil {
		return true
	}
	_, nextChange := time.Now().In(zone).ZoneBounds()
	return !nextChange.IsZero() && time.Until(nextChange) < 366*24*time.Hour
}

// isKeyUnique also accepts a key that is unique in each merged table, if a stream watches for one that two of them have.
func (p changePlanner) isKeyUnique(ctx context.Context, source any) (bool, error) {
	d := p.plan.Definition
	if d == nil || sqlddl.IsUnique(d, p.plan.Columns, p.target.Key()) {
		return d != nil, nil
	}
	reader := databaseOf(source)
	if reader == nil {
		return false, nil
	}
	if shards, _ := reader.LoggedShards(); len(shards) < 2 || !p.settings.HasLog() {
		return false, nil
	}
	var key []int
	for _, i := range p.target.Key() {
		if p.transforms == nil {
			key = append(key, i)
		} else if !p.transforms.IsComputed(i) {
			key = append(key, p.transforms.SourceOf(i))
		}
	}
	each, err := reader.DefineEach(ctx)
	mayRepeat := func(d *plugins.Definition) bool { return !sqlddl.IsUnique(d, p.source, key) }
	return each != nil && !slices.ContainsFunc(each, mayRepeat), err
}
