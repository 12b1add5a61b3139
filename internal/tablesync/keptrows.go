package tablesync

import (
	"context"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkKeptRows refuses to delete the rows that earlier syncs have kept, unless the job says what becomes of deleted rows.
func (p *Planner) checkKeptRows(ctx context.Context) error {
	if p.Settings.Deletes != "" || p.Settings.TakeOver {
		return nil
	}
	if mayHave, err := p.mayHaveKeptRows(ctx); err != nil || !mayHave {
		return err
	}
	hint := remedy.Hint("add %s. To delete those rows instead, sync once with %s", remedy.Deletes.To("keep"), remedy.Deletes.To("apply"))
	return fault.Fatal(plugins.ReasonConfig, hint,
		"earlier syncs have kept the rows of %s that the source lacks, and this one would delete them", p.info().Name)
}

func (p *Planner) mayHaveKeptRows(ctx context.Context) (bool, error) {
	last := p.record.record
	switch {
	case !last.KeepsDeleted:
		return false, nil
	case last.Position != nil || last.IsUnfinished: // the last sync may not have counted the rows of the source
		return p.hasRows(ctx)
	}
	rows, err := p.countRows(ctx, last.Rows+1)
	return rows > last.Rows, err
}
