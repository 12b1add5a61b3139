package cli

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

func TestFollowerPrintsOnlyChangesOfItsTarget(t *testing.T) {
	views := func(count int, names ...string) tracker.Snapshot {
		return tracker.Snapshot{Lacks: []job.Lack{{Kind: "views", Count: count, Names: names}}}
	}
	const hint = "           = --missing-sql FILE writes the reason and the SQL of each into a file to edit\n"
	for _, c := range []struct {
		before, now tracker.Snapshot
		want        string
	}{
		{views(2, "a", "b"), views(2, "a", "b"), ""},
		{views(2, "a", "b"), views(2, "b", "c"), "schema     the target no longer lacks views: a\nwarning    the target lacks views: c\n" + hint},
		{views(9, "b", "c"), views(10, "a", "b"), "warning    the target lacks views: a\n" + hint}, // c is beyond the listed names now
		{tracker.Snapshot{Checks: []string{"t.a"}}, tracker.Snapshot{Checks: []string{"t.a", "t.b"}}, "schema     the target has the checks t.b\n"},
	} {
		if got := lackNews(c.before, c.now); got != c.want {
			t.Errorf("from %v to %v:\n%q, want\n%q", c.before.Lacks, c.now.Lacks, got, c.want)
		}
	}
}

func TestUnaskedPartsShareOneNote(t *testing.T) {
	lack := func(kind string) job.Lack { return job.Lack{Kind: kind, Count: 1, Names: []string{"t.a"}} }
	unasked := func(kind string) job.Lack {
		l := lack(kind)
		l.IsUnasked = true
		return l
	}
	with := func(f remedy.FrontEnd, kind, value string) job.Lack {
		l := unasked(kind)
		l.Hint, l.Advice = f.Spell(remedy.Hint("%s helps", remedy.With.To(value))).Fields()
		return l
	}
	const flags, note = remedy.CommandLine, "\nnote       the target lacks "
	hidden, indexes := unasked(job.LackUnknown), with(flags, "indexes", "indexes")
	for _, c := range []struct {
		list []job.Lack
		want string
	}{
		{[]job.Lack{hidden}, ""},
		{[]job.Lack{unasked("tables")}, note + "tables: t.a (the job leaves them out)\n"},
		{[]job.Lack{lack(job.LackUnknown)}, "\nwarning    the target may lack more: t.a\n"},
		{[]job.Lack{hidden, indexes}, note + "indexes: t.a (--with indexes adds them to new tables)\n"},
		{[]job.Lack{unasked("views"), with(flags, "checks", "schema"), with(flags, "defaults", "defaults"), indexes},
			note + "defaults, indexes (--with all adds them to new tables); checks (--with schema helps); views (--missing-sql FILE writes their SQL)\n"},
		{[]job.Lack{with(remedy.JobFile, "defaults", "defaults"), with(remedy.JobFile, "indexes", "indexes")},
			note + `defaults, indexes ("createWith": ["all"] in the writer adds them to new tables)` + "\n"},
		{[]job.Lack{lack(job.LackSchemas), indexes},
			"\nwarning    the target lacks schemas: t.a" + note + "indexes: t.a (--with indexes adds them to new tables)\n"},
	} {
		var b strings.Builder
		if writeLacks(&b, "lacks", c.list); b.String() != c.want {
			t.Errorf("%v:\n%q, want\n%q", c.list, b.String(), c.want)
		}
	}
}
