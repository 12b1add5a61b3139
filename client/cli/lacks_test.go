package cli

import (
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func TestFollowerPrintsOnlyChangesOfItsTarget(t *testing.T) {
	views := func(count int, names ...string) client.Progress {
		return client.Progress{Lacks: []job.Lack{{Kind: "views", Count: count, Names: names}}}
	}
	const hint = "           = --missing-sql FILE writes the reason and the SQL of each into a file to edit\n"
	for _, c := range []struct {
		before, now client.Progress
		want        string
	}{
		{views(2, "a", "b"), views(2, "a", "b"), ""},
		{views(2, "a", "b"), views(2, "b", "c"), "schema     the target no longer lacks views: a\nwarning    the target lacks views: c\n" + hint},
		{views(9, "b", "c"), views(10, "a", "b"), "warning    the target lacks views: a\n" + hint}, // c is beyond the listed names now
		{client.Progress{Checks: []string{"t.a"}}, client.Progress{Checks: []string{"t.a", "t.b"}}, "schema     the target has the checks t.b\n"},
	} {
		if got := lackNews(c.before, c.now); got != c.want {
			t.Errorf("from %v to %v:\n%q, want\n%q", c.before.Lacks, c.now.Lacks, got, c.want)
		}
	}
}
