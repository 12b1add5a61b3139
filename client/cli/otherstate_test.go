package cli

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// copyElsewhere copies from the source with a new state folder.
func (n *nights) copyElsewhere(table, target string, flags ...string) ran {
	n.t.Helper()
	args := []string{"copy", "sqlite://" + n.dir + "/shop.db" + table, target, "--state-dir", n.t.TempDir()}
	return weftAt(n.t, n.dir, nil, append(args, flags...)...)
}

func TestSingleFileKnowsItsRunInAnotherStateFolder(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	file := n.dir + "/export.csv"
	n.copyElsewhere("/t", file, "--run-id=night").want(t, 0, "2000 written")
	n.change("DELETE FROM t WHERE id > 5")
	n.copyElsewhere("/t", file, "--run-id=night").want(t, 0, "nothing was moved this time").lacks(t, "WARN")
	n.copyElsewhere("/t", file, "--run-id=other").want(t, errcode.ExitFailed, "E3005")
	n.copyElsewhere("/t", file, "--run-id=night", "--where=id > 1").want(t, errcode.ExitRunning, "with another job")
	n.wantRows("export.csv", 2000)

	write(t, file, "the rows of somebody else\n")
	n.copyElsewhere("/t", file, "--run-id=night").want(t, errcode.ExitFailed, "E3005")
}

func TestVanishedTableIsReportedInAnotherStateFolder(t *testing.T) {
	t.Parallel()
	for _, vanished := range []string{"a", "t", "z"} {
		n := newNights(t)
		n.change("CREATE TABLE a AS SELECT * FROM t LIMIT 1; CREATE TABLE z AS SELECT * FROM a")
		night := func() ran { return n.copyElsewhere("", n.dir+"/lake/", "--format=csv", "--replace") }
		const warning = "of the job's previous run"
		night().want(t, 0).lacks(t, warning)
		n.change("DROP TABLE " + vanished)
		night().want(t, 0, "lacks 1 table "+warning+": "+vanished)
		night().want(t, 0).lacks(t, warning)
	}
}
