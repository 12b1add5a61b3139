package jobledger

import (
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/question"
)

func TestDateIsAppendedOnce(t *testing.T) {
	noon := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	dated, undated, nextDay := source{"/in/2026-03-01.csv"}, source{"/in/orders.csv"}, source{"/in/2026-03-02.csv"}
	at := func(run string, hours time.Duration, s source) night {
		return night{run: run, source: s, logicalDate: noon.Add(hours * time.Hour)}
	}
	shell := night{run: "shell", source: dated}
	for name, tt := range map[string]struct {
		earlier   []night
		next      night
		isEmptied bool
		want      ledger.Reason
	}{
		"after a shell":           {earlier: []night{shell}, next: at("next", 0, dated), want: ledger.DateAppended},
		"after another scheduler": {earlier: []night{at("old", -2, dated)}, next: at("next", 0, dated), want: ledger.DateAppended},
		"the next date":           {earlier: []night{shell}, next: at("next", 0, nextDay)},
		"a source without a date": {earlier: []night{at("old", -1, undated)}, next: at("next", 0, undated)},
		"a second shell":          {earlier: []night{shell}, next: night{run: "next", source: dated}},
		"an emptied target":       {earlier: []night{shell}, next: at("next", 0, dated), isEmptied: true},
		"an hourly job":           {earlier: []night{at("a", -2, dated), at("b", -1, dated), at("c", 0, nextDay)}, next: at("next", 1, nextDay)},
	} {
		w := newWorld(t)
		w.hasRows = !tt.isEmptied
		for _, n := range tt.earlier {
			w.leave(n, ledger.Committed)
		}
		target, r := w.open(tt.next)
		for _, r := range []ledger.Request{r, target.RequestForDate()} {
			if v := w.decide(target, r); v.Reason != tt.want {
				t.Errorf("%s, step %d: %s (%s), want the reason %q", name, r.Step, v.Action, v.Reason, tt.want)
			}
		}
		r.Permitted = r.With(question.OlderLoad)
		if v := w.decide(target, r); v.Action != ledger.Proceed {
			t.Errorf("%s with --allow-older: %s (%s)", name, v.Action, v.Reason)
		}
	}
}

func TestTaskTakesANewRunAfterTheEndOfItsLoad(t *testing.T) {
	for name, tt := range map[string]struct {
		state       ledger.State
		stateFolder string
		want        ledger.Action
	}{
		"unfinished":          {ledger.Open, "/other", ledger.Proceed},
		"committed here":      {ledger.Committed, "", ledger.Proceed},
		"committed elsewhere": {ledger.Committed, "/other", ledger.NewRun},
		"given up":            {ledger.GivenUp, "", ledger.NewRun},
	} {
		w := newWorld(t)
		w.leave(night{}, tt.state)
		target, _ := w.open(night{stateFolder: tt.stateFolder})
		r, err := target.RequestForTask(t.Context())
		w.must(err)
		if v := w.decide(target, r); v.Action != tt.want {
			t.Errorf("%s: %s, want %s", name, v.Action, tt.want)
		}
	}
}
