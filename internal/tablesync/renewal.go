package tablesync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
)

// A plugins.Renewer has a record for each of its versions. A commit stores that before the files, with their identity.
// So a position counts exactly while the files are complete and unchanged, and a sync continues from the newest such one.

// baseVersion is the version from which a sync continues.
type baseVersion struct {
	record
	name     string
	position Position
}

func (t Target) renewer() (plugins.Renewer, bool) {
	renewer := t.writer.Renewer
	return renewer, renewer != nil && t.info().Renews
}

// findBase returns an invalid position if no version is intact.
func findBase(ctx context.Context, renewer plugins.Renewer) (baseVersion, error) {
	versions, err := renewer.Versions(ctx)
	why := ""
	var newest audit.State // of the first version that is not intact
	for _, v := range versions {
		stored, identity, err := v.Load(ctx)
		if err != nil {
			return baseVersion{}, err
		}
		r, err := parseRecord(stored)
		if err != nil {
			return baseVersion{}, err
		}
		if r.Position == nil {
			continue
		}
		isIntact := r.Identity == identity
		if !isIntact && r.Position.Replays && v.IsWidened != nil { // any other source is read again, and may have values for a new column
			if isIntact, err = v.IsWidened(ctx, r.Identity); err != nil {
				return baseVersion{}, err
			}
		}
		if !isIntact {
			if why == "" {
				why, newest = "the files or the columns of "+describeVersion(v.Name)+" have changed", r.auditState()
			}
			continue
		}
		base := baseVersion{record: r.record, name: v.Name, position: *r.Position}
		base.position.Audit = r.auditState()
		if !v.IsOwn { // the table is not idle, because another version must be written
			base.position.Log.Job = ""
		}
		return base, nil
	}
	if why == "" {
		return baseVersion{position: missingPosition(decide.ReasonNoPosition)}, err
	}
	return baseVersion{record: record{Audit: newest}, position: Position{WhyInvalid: why, Audit: newest}}, err
}

func describeVersion(name string) string {
	if name == "" {
		return "the table"
	}
	return "partition " + name
}

// useSourceKey identifies the rows of a Renewer by the primary key of the source.
func (p *Planner) useSourceKey() {
	var key []int
	for _, name := range cmp.Or(p.o.Plan.Definition, &plugins.Definition{}).Key {
		key = append(key, slices.IndexFunc(p.o.Plan.Columns, func(c plugins.Column) bool { return c.Name == name }))
	}
	if !slices.Contains(key, -1) {
		p.plan.Table.Key = key
	}
}

// refuseRenewal says why the earlier rows cannot be merged with changes; "" if they can.
func (p *Planner) refuseRenewal(renewer plugins.Renewer) string {
	for _, i := range p.Key() {
		if from, to := p.o.Plan.Columns[i], p.o.Plan.Target[i]; !keepsValuesApart(from, to) {
			return fmt.Sprintf("different values of the key column %q may be one in the target", from.Name)
		}
	}
	return renewer.RefuseRenewal(p.Key())
}

// keepsValuesApart reports whether a conversion rounds and cuts nothing.
func keepsValuesApart(from, to plugins.Column) bool {
	isAny := func(c plugins.Column, kinds ...plugins.Kind) bool { return slices.Contains(kinds, c.Kind) }
	switch {
	case isAny(from, plugins.KindInt64, plugins.KindUint64):
		return isAny(to, plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal) || to.Kind == plugins.KindString && to.Length == 0
	case from.Kind == plugins.KindDecimal:
		refusesMoreDigits := to.Rules == "" // only the rules of FlinkX and DataX round
		return to.Kind == from.Kind && (refusesMoreDigits || from.Precision > 0 && to.Scale >= from.Scale)
	case isAny(from, plugins.KindDatetime, plugins.KindTimestamp):
		return isAny(to, plugins.KindDatetime, plugins.KindTimestamp) && to.Scale >= from.Scale
	case to.Kind == plugins.KindString:
		isPadded := strings.HasPrefix(strings.ToLower(to.SourceType), "char")
		return !isPadded && (to.Length == 0 || from.Kind == to.Kind && from.Length > 0 && from.Length <= to.Length)
	}
	return from.Kind == to.Kind
}

// PlanKept follows Complete. It adds the splits of the earlier rows to a plan that reads only the log into a Renewer.
func (p *Planner) PlanKept(ctx context.Context, newWriter func() (plugins.Writer, error), want int) (err error) {
	if p == nil || p.base == nil || !p.o.Plan.IsByLog {
		return nil
	}
	plan := p.o.Plan
	writer, err := newWriter()
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	renewer := abilities.OfWriter(writer).Renewer // the first writer was one
	reader, err := renewer.ReadVersion(ctx, p.base.name, plan.Target)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	splitter := abilities.OfReader(reader).Splitter
	if splitter == nil {
		return contractError("a Splitter of its versions")
	}
	splits, err := splitter.Splits(ctx, want)
	if err != nil && plugins.ClassOf(err) != plugins.Transient {
		failure := changelog.KeptRowsError(plugins.Fatal, plugins.ReasonMismatch, "read the rows of the last sync", err)
		return errors.Join(failure, distrust(ctx, renewer, p.base.name))
	} else if err != nil {
		return err
	}
	if now, err := findBase(ctx, renewer); err != nil {
		return err
	} else if now.name != p.base.name || now.Identity != p.base.Identity {
		return fault.Fatal(plugins.ReasonChanged, "sync again", "%s has changed while the run was planned", describeVersion(p.base.name))
	}
	plan.Kept = &changelog.KeptPlan{Version: p.base.name, Rows: p.base.Rows, Key: p.Key(), FirstSplit: len(plan.Splits)}
	for _, split := range splits {
		split.ID = len(plan.Splits)
		plan.Splits = append(plan.Splits, split)
	}
	return nil
}

// countRenewal returns what the units of a renewal change. A changed row is a delete and an insert. It fails unless each
// earlier row was read, and none was lost.
func (r *Run) countRenewal(ctx context.Context, units iter.Seq[plugins.Manifest]) (plugins.Changes, error) {
	var c plugins.Changes
	kept := r.o.Plan.Kept
	for unit := range units {
		if kept.Has(unit.Split) {
			c.Unchanged += unit.Counters.RowsWritten
			c.Deleted += unit.Counters.RowsFiltered
		} else {
			c.Inserted += unit.Counters.RowsWritten
		}
	}
	if found := c.Unchanged + c.Deleted; found != kept.Rows {
		cause := fmt.Errorf("the last sync has written %d rows into %s, but this one could take over %d",
			kept.Rows, describeVersion(kept.Version), found)
		failure := changelog.KeptRowsError(plugins.Fatal, plugins.ReasonMismatch, "", cause)
		return c, errors.Join(failure, r.DistrustKept(ctx))
	}
	return c, nil
}

// DistrustKept follows a changelog.KeptRowsError. It lets the next sync read the source.
func (r *Run) DistrustKept(ctx context.Context) error {
	if r == nil || r.o.Plan.Kept == nil {
		return nil
	}
	renewer, _ := r.renewer() // only such a plan has Kept
	return distrust(ctx, renewer, r.o.Plan.Kept.Version)
}

func distrust(ctx context.Context, renewer plugins.Renewer, name string) error {
	versions, err := renewer.Versions(ctx)
	at := slices.IndexFunc(versions, func(v plugins.Version) bool { return v.Name == name })
	if at < 0 {
		return err
	}
	stored, _, err := versions[at].Load(ctx)
	if err != nil {
		return err
	}
	r, err := parseRecord(stored)
	if err != nil || r.Position == nil {
		return err
	}
	r.Position = r.Position.invalidated("the rows of " + describeVersion(name) + " could not be read back")
	return versions[at].Swap(ctx, plugins.RecordChange{Old: stored.Text, New: r.text()})
}
