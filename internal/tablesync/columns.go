package tablesync

import (
	"context"

	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/plugins"
)

// KnownColumns returns the columns of the source that a target has recorded; "" if it has none. isCurrent says that each
// run of this writer renews them, which an append does not.
func KnownColumns(ctx context.Context, writer plugins.Writer) (_ knowncolumns.List, isCurrent bool, _ error) {
	target, ok := TargetOf(writer)
	if !ok {
		return "", false, nil
	}
	info := plugins.TargetInfoOf(writer)
	r, err := loadFrom(ctx, target.tableRecord())
	if err != nil && !info.Sync.IsOn && plugins.ClassOf(err) != plugins.Transient { // a copy needs no privilege for it
		return "", false, nil
	}
	return r.Columns, info.Sync.IsOn || info.Removal.Extent == plugins.RemovesAll, err
}

// SetColumns gives the columns that the run records.
func (p *Planner) SetColumns(list knowncolumns.List) {
	if p != nil {
		p.plan.Columns = list
	}
}

// FirstColumns returns the columns that the first of some appends has recorded. isKnown is false without such a record.
func FirstColumns(ctx context.Context, writer plugins.Writer) (_ knowncolumns.List, isKnown bool, _ error) {
	target, ok := TargetOf(writer)
	if !ok {
		return "", false, nil
	}
	r, err := target.load(ctx)
	if err != nil && plugins.ClassOf(err) != plugins.Transient { // a copy needs no privilege for it
		return "", false, nil
	}
	return r.Columns, r.Source != nil, err
}

// lastRun returns the record of the run whose rows a sync continues.
func (p *Planner) lastRun() record {
	switch {
	case p.base != nil && p.base.Source != nil:
		return p.base.record
	case p.plan.Copy != nil:
		return *p.plan.Copy
	}
	return p.record.record
}

// MayHaveShown reports whether earlier runs may have left the clear values of a column of the source. It is false
// without a record, and for one whose source is unknown, because its masks are unknown too.
func (p *Planner) MayHaveShown(column string) bool {
	last := p.lastRun()
	if last.Source == nil || p.plan.Table.IsNew {
		return false
	}
	return last.Columns.MayHaveShown(column) || last.IsUnfinished && last.Columns.HasNewMask(column)
}

// HasOldRows reports whether the sync continues from any rows. It takes an open writer of the same target.
func (p *Planner) HasOldRows(ctx context.Context, writer plugins.Writer) (bool, error) {
	if p.base != nil && p.base.Rows > 0 {
		return true, nil
	}
	target, _ := TargetOf(writer) // the first writer was one
	return target.hasRows(ctx)
}

// UpdatesInPlace reports whether a row keeps the values of the columns that the sync does not write.
func (p *Planner) UpdatesInPlace() bool {
	if p.plan.Table.HasKey || p.Key() != nil {
		return p.info().ChangesRows()
	}
	return p.info().WithoutKey == plugins.SyncDifferences
}

// AppliesTopic reports whether the sync changes only the rows for which a topic still has records.
func (p *Planner) AppliesTopic() bool {
	return p.plan.Next != nil && p.plan.Next.Replays && (p.o.Plan.IsByLog || p.o.Plan.Logged != nil)
}
