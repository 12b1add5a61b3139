package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func TestUnlistedTablesHaveOnlyTheirOwnProofs(t *testing.T) {
	for proved, want := range map[int]string{0: "no proof yet", 1: "1 without a proof yet", 2: "their proofs are newer"} {
		report := &cutover.Report{Tables: make([]cutover.Proof, shownProofs+2)}
		for i := range proved {
			report.Tables[i] = cutover.Proof{Proved: time.Now(), AgeSeconds: new(1.0)}
		}
		if text := cutoverText(report, ""); !strings.Contains(text, "2 more tables: "+want+";") {
			t.Errorf("%d proofs give:\n%s", proved, text)
		}
	}
}

func TestRoundOfAFollowerShowsNoWaitAsItsTime(t *testing.T) {
	round := &job.RoundEnd{Number: 2, State: job.StateSucceeded, Ended: time.Date(2026, 3, 1, 10, 4, 6, 0, time.Local), DurationMillis: 246_000}
	if got, want := roundText(round), "round 2 SUCCEEDED at 2026-03-01 10:04:06 in 4m6s: 0 rows written"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	round.Log = new(changelog.Report)
	if got, want := roundText(round), "round 2 SUCCEEDED at 2026-03-01 10:04:06, following the log since 2026-03-01 10:00:00: 0 rows written"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
