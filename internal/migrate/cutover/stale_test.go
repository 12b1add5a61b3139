package cutover

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
)

func cutoverWith(o Options, prunes bool) *cutover {
	spec := new(job.Spec)
	spec.Setting.Prune = prunes
	return &cutover{Options: o, mirror: &mirror{spec: spec}, report: new(Report)}
}

func textsOf(findings []Finding) (texts string) {
	for _, f := range findings {
		texts += f.Text + " = " + f.Hint + "\n"
	}
	return texts
}

// hasOrIsEmpty reports whether a text has a part. An empty part stands for no text at all.
func hasOrIsEmpty(text, part string) bool {
	return strings.Contains(text, part) && (text == "") == (part == "")
}

func TestOnlyWhatPruneCanDropIsRefused(t *testing.T) {
	column, archive := newStalePart("columns", "t.c", ""), newStalePart("tables", "old", "it is an archive")
	for name, test := range map[string]struct {
		Options
		prunes, hasSynced bool
		parts             []stalePart
		problem, note     string
	}{
		"nothing is stale":     {},
		"a column":             {parts: []stalePart{column}, problem: "stale columns: t.c = add --prune"},
		"its kind is accepted": {Options: Options{Accepted: []string{"stale"}}, parts: []stalePart{column}, note: "t.c = \n"},
		"its name is accepted": {Options: Options{AcceptedObjects: []string{"t.c"}}, parts: []stalePart{column}, note: "t.c = \n"},
		"another kind":         {Options: Options{Accepted: []string{"views"}}, parts: []stalePart{column}, problem: "--accept-missing=views,stale-columns"},
		"an archive":           {parts: []stalePart{archive}, note: "old = --prune does not drop that, because it is an archive"},
		"a dry run prunes":     {prunes: true, parts: []stalePart{column}, note: "the cut-over will drop stale columns: t.c"},
		"a sync has pruned":    {prunes: true, hasSynced: true, parts: []stalePart{column}, note: "--prune has left that"},
	} {
		c := cutoverWith(test.Options, test.prunes)
		if test.hasSynced {
			c.last = new(job.Result)
		}
		c.refuseStale(test.parts)
		if problems, notes := textsOf(c.report.Problems), textsOf(c.report.Notes); !hasOrIsEmpty(problems, test.problem) || !hasOrIsEmpty(notes, test.note) {
			t.Errorf("%s: got the problems %q and the notes %q", name, problems, notes)
		}
	}
}

func TestPruneDropsNothingThatIsAcceptedByName(t *testing.T) {
	parts := []stalePart{newStalePart("columns", "t.c", ""), newStalePart("tables", "old", "it is an archive")}
	for _, test := range []struct {
		Options
		problem string
	}{
		{Options{AcceptedObjects: []string{"t.c"}}, "t.c"},
		{Options{Accepted: []string{"stale"}}, "t.c"},
		{Options{Accepted: []string{"stale-columns"}}, "t.c"},
		{Options{Accepted: []string{AllKinds, "views"}, AcceptedObjects: []string{"old", "v"}}, ""},
	} {
		c := cutoverWith(test.Options, true)
		c.refusePruneOfAccepted(parts)
		if got := textsOf(c.report.Problems); !hasOrIsEmpty(got, test.problem) {
			t.Errorf("%v and %v: got %q", test.Accepted, test.AcceptedObjects, got)
		}
	}
}
