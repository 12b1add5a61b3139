package increment

import (
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

const manyRuns = 30

// commitRows moves the position as the commit of a run with rows does, and returns the id of that run.
func (s *site) commitRows(c settings, newest string) string {
	s.t.Helper()
	o := s.options(c)
	p, release, err := s.begin(o, newest)
	s.must(err)
	defer release()
	p.Increment.Rows = 1
	s.must(PlannedPosition{Spec: o.Spec, Root: s.root, Plan: p}.Record(s.t.Context(), p, *p.Increment))
	return o.Run
}

func TestBackFillsDoNotHideAStoppedCommit(t *testing.T) {
	for _, isTable := range []bool{false, true} {
		s, nightly := newSite(t), settings{Target: "hdfs://127.0.0.1:2/out", isTable: isTable}
		s.commitRows(nightly, "10")
		stopped := s.root.Run(s.commitRows(nightly, "20"))
		s.must(stopped.Create(t.Context()))
		journal, _, err := checkpoint.Open(t.Context(), stopped, "test")
		s.must(err)
		s.must(journal.PutCommit(t.Context(), &checkpoint.Commit{Generation: 1}))
		s.must(journal.Close())
		s.want(nightly, "30", refused)

		repair := nightly
		repair.backFill, repair.acceptsDeleted = &job.Range{From: "1", Until: "5"}, true
		for range manyRuns {
			s.commitRows(repair, "30")
		}
		s.want(nightly, "30", refused)
		repair.backFill = &job.Range{From: "10", Until: "20"}
		s.commitRows(repair, "30")
		s.want(nightly, "30", "20-30")
	}
}

// Earlier releases have let runs go on after a stopped commit.
func TestLedgerKeepsAStoppedCommit(t *testing.T) {
	s := newSite(t)
	stopped := s.commitRows(settings{}, "10")
	for i := range manyRuns {
		s.commitRows(settings{}, strconv.Itoa(11+i))
	}
	for state, want := range map[ledger.State]string{ledger.Committing: stopped, ledger.Committed: "", ledger.GivenUp: ""} {
		search, err := newSearch(t.Context(), s.options(settings{}), true)
		s.must(err)
		s.must(search.findPosition(t.Context()))
		search.recent = map[string]ledger.Load{stopped: {State: state}}
		if err := search.chooseRange(t.Context(), nil); search.StoppedRun != want || (err != nil) != (want != "") {
			t.Errorf("a run that is %s stops the job as %q, want %q: %v", state, search.StoppedRun, want, err)
		}
	}
}
