package am

import (
	"io"
	"log/slog"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

func TestSummaryTellsSlowerWaysFromWeakerGuarantees(t *testing.T) {
	var notes summaryNotes
	log := notes.listenTo(slog.New(slog.NewTextHandler(io.Discard, nil)), func(text string) string { return text })
	weaker.ReportSlower(log, "the table is read again")
	weaker.Report(log, weaker.TablesApart)
	var result job.Result
	notes.addTo(&result)
	if len(result.Slower) != 1 || result.Slower[0].Message != "the table is read again" {
		t.Errorf("the slower ways are %+v", result.Slower)
	}
	if len(result.Weaker) != 1 || result.Weaker[0].Code != weaker.TablesApart {
		t.Errorf("the weaker guarantees are %+v", result.Weaker)
	}
}
