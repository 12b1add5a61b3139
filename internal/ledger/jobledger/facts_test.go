package jobledger

import (
	"errors"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestTargetIsEmptyOnlyIfThatIsCertain(t *testing.T) {
	failure := func(reason plugins.Reason) error {
		return &plugins.Error{Class: plugins.Fatal, Reason: reason, Err: errors.New("no answer")}
	}
	for name, tt := range map[string]struct {
		hasRows           bool
		findErr           error
		isEmpty, hasError bool
	}{
		"no rows":        {isEmpty: true},
		"rows":           {hasRows: true},
		"a missing one":  {findErr: failure(plugins.ReasonNotFound), isEmpty: true},
		"no privilege":   {findErr: failure(plugins.ReasonPermission)},
		"a server fails": {findErr: failure(plugins.ReasonUnreachable), hasError: true},
	} {
		w := newWorld(t)
		w.hasRows = tt.hasRows
		w.findErr = tt.findErr
		target, _ := w.open(night{})
		if isEmpty, err := target.IsEmpty(t.Context()); isEmpty != tt.isEmpty || (err != nil) != tt.hasError {
			t.Errorf("%s: empty %t, error %v", name, isEmpty, err)
		}
	}
}

func TestWriterIsAskedOnceInEachStep(t *testing.T) {
	w := newWorld(t)
	target, r := w.open(night{})
	for _, r.Step = range []ledger.Step{ledger.AtBegin, ledger.AtBegin, ledger.AtCommit, ledger.AtCommit} {
		w.decide(target, r)
	}
	if w.searches != 2 {
		t.Errorf("the writer has looked %d times for a stopped commit, want 2", w.searches)
	}
}

func TestHintOfAStoppedCommitNamesOnlyWhatWorks(t *testing.T) {
	for name, tt := range map[string]struct {
		run          string
		state        ledger.State
		want, absent string
	}{
		"another run":            {"sunday", ledger.Committing, "--run-id sunday", "state folder"},
		"a run that is given up": {"sunday", ledger.GivenUp, "has been given up", "resume"},
		"the own run id":         {"monday", "", "with the state folder of that try", "resume"},
	} {
		w := newWorld(t)
		if tt.state != "" {
			w.leave(night{run: tt.run}, tt.state)
		}
		w.stopped = &ledger.StoppedCommit{Run: tt.run, Target: "/out", Undo: "remove its files"}
		target, r := w.open(night{})
		err := Refusal(r, w.decide(target, r))
		hint := plugins.FindingOf("", err).Hint
		isRight := strings.Contains(hint, tt.want) && strings.Contains(hint, "remove its files") && !strings.Contains(hint, tt.absent)
		if plugins.ReasonOf(err) != plugins.ReasonUnfinished || !isRight {
			t.Errorf("%s: %v; hint: %s", name, err, hint)
		}
	}
}

func TestOnlyTheLedgerOfARunCanMissIt(t *testing.T) {
	for place, want := range map[job.LedgerPlace]ledger.Action{
		job.LedgerInTarget: ledger.ReadAgain, job.LedgerInStateFolder: ledger.Report, "": ledger.Report,
	} {
		w := newWorld(t)
		w.hasRows = true
		w.leave(night{run: "sunday"}, ledger.Committed)
		target, _ := w.open(night{})
		r, err := target.RequestToReport(t.Context(), &job.Result{Ledger: place})
		w.must(err)
		if v := w.decide(target, r); v.Action != want {
			t.Errorf("a run with its ledger in %q: %s, want %s", place, v.Action, want)
		}
	}
}

// Without checkpoints, each row of the target could come from an unfinished load.
func TestRefusedLoadLeavesItsIDToAnotherStateFolder(t *testing.T) {
	for isUntouched, want := range map[bool]ledger.Action{false: ledger.Refuse, true: ledger.Replan} {
		w := newWorld(t)
		w.hasRows = true
		first := w.leave(night{destination: destination{IsDirect: true}}, ledger.Open)
		w.must(first.Change(t.Context(), first.Run, func(l *ledger.Load) (bool, error) {
			l.IsUntouched = isUntouched
			l.Generation = 1
			return true, nil
		}))
		corrected := night{source: source{"/in/corrected.csv"}, destination: destination{IsDirect: true}, stateFolder: "/other"}
		if v := w.decide(w.open(corrected)); v.Action != want {
			t.Errorf("untouched %t: %s (%s), want %s", isUntouched, v.Action, v.Reason, want)
		}
	}
}
