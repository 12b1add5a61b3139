package start

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
)

func TestWhichJobsHarmAFollower(t *testing.T) {
	const from, to = `{"url": "postgresql://localhost/src", "table": "people"}`, `{"url": "postgresql://db/dst", "table": "people"}`
	mask := []job.Transform{{Columns: []transform.Computed{{Name: "mail", Expression: "mask(mail)"}}}}
	specOf := func(reader, writer string, steps []job.Transform) *job.Spec {
		return &job.Spec{Reader: job.Side{Config: []byte(reader)}, Writer: job.Side{Config: []byte(writer)}, Transforms: steps}
	}
	with := func(side, setting string) string { return "{" + setting + ", " + side[1:] }
	follower := specOf(from, to, mask)
	for name, c := range map[string]struct {
		next            *job.Spec
		doubles, undoes bool
	}{
		"the same":         {specOf(from, to, mask), true, false},
		"no mask":          {specOf(from, to, nil), true, true},
		"another spelling": {specOf(`{"url": "jdbc:postgresql://u:p@127.0.0.1/src", "table": ["\"public\".\"people\""]}`, to, nil), true, true},
		"a filter":         {specOf(with(from, `"where": "id < 9"`), to, mask), false, false},
		"a clear filter":   {specOf(from, to, []job.Transform{{Where: "id < 9"}}), true, true},
		"a shard":          {specOf(strings.Replace(from, "src", "src2", 1), to, nil), false, false},
		"another table":    {specOf(strings.Replace(from, "people", "people2", 1), to, nil), false, false},
		"another schema":   {specOf(from, strings.Replace(to, "people", "old.people", 1), nil), false, false},
		"a schema by URL":  {specOf(from, strings.Replace(to, "dst", "dst?currentSchema=old", 1), nil), false, false},
		"a partition":      {specOf(from, with(to, `"partition": "region=eu"`), nil), false, false},
	} {
		harms := func(isHarm func(own, other rows) bool) bool {
			_, isFound := movesOf(c.next, nil).find(movesOf(follower, nil), isHarm)
			return isFound && hasSamePlaces(follower, c.next)
		}
		if doubles, undoes := harms(doublesFollower), harms(undoesFollower); doubles != c.doubles || undoes != c.undoes {
			t.Errorf("%s: as a follower it is refused: %v; as a single run: %v", name, doubles, undoes)
		}
	}
	if doublesFollower(rows{selection: "id < 9", shape: "a"}, rows{selection: "id >= 9", shape: "b"}) {
		t.Error("two filters cannot run side by side")
	}
}
