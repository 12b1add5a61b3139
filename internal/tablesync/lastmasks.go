package tablesync

import (
	"context"
	"maps"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// planMasks notes the masks of a copy into an SQL database. If the copy adds to the rows of an earlier one, it loads the
// masks of that one too.
func (p *Planner) planMasks(ctx context.Context) error {
	if p.writer.RecordLister == nil || p.o.Plan.History != nil {
		return nil
	}
	p.plan.Masks = p.o.Transforms.Masks()
	reads, _ := p.o.Spec.LoadSettings()
	p.plan.MasksOf = ledger.Digest(job.WithoutDates(reads))
	if p.plan.Table.IsNew || p.o.Plan.NeedsEmptyTarget(p.o.Spec) || plugins.TargetInfoOf(p.writer).Removal.Extent != "" {
		return nil
	}
	last, err := p.load(ctx)
	if err != nil && !fault.IsDeniedOrMissing(err) { // a copy needs no privilege for the record
		return err
	}
	if last.isCopyOf(p.plan.Source) {
		p.lastMasks = last.Masks
		p.readsAsLast = last.MasksOf == p.plan.MasksOf
	}
	return nil
}

func (r record) isCopyOf(s *source) bool {
	return r.IsCopy && r.Source != nil && s != nil && r.Source.isSameAs(s)
}

// ChangedMasks returns the masks of the last copy, if this copy adds to its rows with other masks. Otherwise it returns nil.
func (p *Planner) ChangedMasks() transform.Masks {
	if p == nil || maps.Equal(p.lastMasks, p.plan.Masks) {
		return nil
	}
	return p.lastMasks
}

// MayShareSource reports whether another job may add other rows from a source that the record cannot tell from this one.
func (p *Planner) MayShareSource() bool {
	if p.readsAsLast && !p.o.Spec.ReadsPipe() {
		return false
	}
	return p.plan.IsFiltered || !p.plan.Source.namesTables(p.o.Spec.Reader.Plugin)
}
