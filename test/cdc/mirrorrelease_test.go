//go:build long

package cdc

import (
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// newReleasedMove returns a source with a trigger, and an empty target on the same server.
func newReleasedMove(t *testing.T, system, state string) *releasedLog {
	l := newReleasedLog(t, syncrig.Release060, system, "cutover-"+state)
	l.source.Exec(map[string]string{
		"mariadb":    "CREATE TRIGGER noted BEFORE UPDATE ON t FOR EACH ROW SET @noted = 1",
		"postgresql": "CREATE TRIGGER noted BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()",
	}[system])
	l.target = namedDatabase(t, system, "released_target")
	l.args = slices.Concat([]string{syncrig.SocketURL(l.source, ""), syncrig.SocketURL(l.target, "")},
		syncrig.SocketFlags("reader"), syncrig.SocketFlags("writer"))
	return l
}

func (l *releasedLog) markHasState(state string) bool {
	marks, err := l.target.Query("SELECT mark FROM _weft_cutover") // the table may not exist yet
	return err == nil && len(marks) > 0 && strings.Contains(*marks[0][0], `"state":"`+state+`"`)
}

// recordCutover lets the release sync and cut over. It kills the cut-over at its first request after the mark has got a state.
func (l *releasedLog) recordCutover(state string) {
	t := l.source.T
	proxied, link := dbrig.BehindProxy(l.source)
	stop := syncrig.Relay(l.Dir, proxied)
	l.RunOld(0, l.command("sync", "--by=log", "--with=schema")...)

	// 0.6.0 takes an internal option of PostgreSQL 15.20 for a setting that the target lacks.
	cmd := l.OldCommand(l.command("cutover", "--idle=10ms", "--accept-missing=different,settings")...)
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out
	started := make(chan *os.Process, 1)
	kill := sync.OnceFunc(func() { _ = (<-started).Kill() }) // the last state may have ended it
	link.BeforeRequest(func([]byte) {
		if l.markHasState(state) {
			kill()
		}
	})
	dbrig.Must(0, cmd.Start())(t)
	started <- cmd.Process
	if err := cmd.Wait(); !l.markHasState(state) {
		t.Fatalf("the cut-over ended with %v, and not in the state %s:\n%s", err, state, &out)
	}
	stop()
	l.PackTables(l.target)
	l.pack()
}

// A mirror that the release has closed refuses each sync, and today's program ends the cut-over from each state.
func TestCutoverContinuesRelease060(t *testing.T) {
	for system := range dbrig.LoggedSystems {
		for _, state := range []string{"closed", "finished", "done"} {
			if syncrig.Release060.Records() {
				t.Run("record "+system+" "+state, func(t *testing.T) { newReleasedMove(t, system, state).recordCutover(state) })
			}
			t.Run(system+" "+state, func(t *testing.T) {
				l := newReleasedMove(t, system, state)
				l.unpack()
				l.UnpackTables(l.target)
				syncrig.Relay(l.Dir, l.source)
				l.proveClosedMirror()
			})
		}
	}
}

func (l *releasedLog) proveClosedMirror() {
	t := l.source.T
	const rows = "SELECT id, n FROM t ORDER BY id"
	l.target.Exec("INSERT INTO t VALUES (9, 9)") // the application has started
	l.Run(l.command("sync", "--by=log", "--with=schema")...).Want(t, 2, "has closed this mirror")

	l.succeeds("DONE", l.command("cutover", "--idle=10ms")...)
	move{dbrig.User{T: t}, l.source, l.target}.wantNothingLeft()
	schema := map[string]string{"mysql": "DATABASE()", "postgresql": "'public'"}[l.target.Plugin]
	l.target.Expect("SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = "+schema, "noted")
	l.Run(l.command("sync")...).Want(t, 2, "has closed this mirror")
	l.target.Expect(rows, "1|1", "2|2", "9|9")

	l.succeeds("1 deleted", l.command("sync", "--take-over")...)
	l.source.Equals(l.target, rows)
}
