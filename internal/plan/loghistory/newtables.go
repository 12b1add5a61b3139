package loghistory

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// A job with a binlogreader makes no copy, so its new tables begin in the log. A table that one run has not listed was
// created after the log range of the run before.

// startOfNew returns where tables without a mark begin; "" for the end of this log range.
func (h *History) startOfNew(ctx context.Context, log cdc.Log) (_ cdc.Position, err error) {
	old, p := h.o.Spec.Binlog, h.position
	locator, ok := log.(changelog.Locator)
	switch {
	case old == nil || !ok:
		return "", nil
	case len(p.Marks) > 0, p.EndBefore != "" && old.Start == changelog.Origin{}:
		return p.EndBefore, nil
	}
	if err := changelog.RefusalOf(log.Check(ctx, nil)); err != nil {
		return "", err
	}
	if old.Start == (changelog.Origin{}) {
		p.End, err = log.End(ctx)
	} else {
		p.End, err = locator.Locate(ctx, old.Start)
	}
	if p.EndBefore = p.End; err != nil {
		return "", err
	}
	return p.End, h.store(ctx)
}
