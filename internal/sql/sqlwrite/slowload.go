package sqlwrite

import (
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// noticeableRows is the size of a load from which a slower way to send its rows is worth a line in the summary.
const noticeableRows = 50_000

// reportSlowLoad tells the summary if the server has kept a large load from the fastest way.
func (w *Writer) reportSlowLoad(s sqldb.Session, units []plugins.Manifest) {
	var rows int64
	for _, unit := range units {
		rows += unit.Counters.RowsWritten
	}
	isComparison := w.Config.Syncs() && w.Migrator.Plan != nil && w.Migrator.Plan.ComparedKey != nil // it sends only the rows that differ
	if w.System.ExplainSlowLoad == nil || rows < noticeableRows || isComparison {
		return
	}
	if why := w.System.ExplainSlowLoad(s); why != "" {
		weaker.ReportSlower(w.Setup.Log, why)
	}
}
