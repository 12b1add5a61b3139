package ledger

import (
	"slices"
	"strings"
	"testing"
)

// appendAs returns the command of an append that no scheduler has started.
func (s *shop) appendAs(run, state string, flags ...string) []string {
	command := slices.DeleteFunc(s.command("append", 1), func(arg string) bool {
		return strings.HasPrefix(arg, "--run-id") || strings.HasPrefix(arg, "--logical-date") || strings.HasPrefix(arg, "--state-dir")
	})
	return slices.Concat(command, []string{"--run-id=" + run, state}, flags)
}

func TestAppendThatIsKilledAfterItsCommitIsNotRepeated(t *testing.T) {
	eachTarget(t, func(t *testing.T, s *shop) {
		state := "--state-dir=" + t.TempDir()
		s.addNight(1)
		s.killAt("finish.load.before", 0, s.appendAs("killed", state)).Want(t, -1)
		s.Says(1, "weft resume killed", s.appendAs("second", state)...)
		s.Says(0, "SUCCEEDED", "resume", "killed", state)
		s.wantRows(rowsOf(false, 1))

		s.killAt("finish.load.before", 0, s.appendAs("third", state)).Want(t, -1)
		s.Says(0, "30 written", s.appendAs("fourth", state, "--give-up=third")...)
		s.wantRows(slices.Sorted(slices.Values(slices.Repeat(rowsOf(false, 1), 3))))
	})
}

func TestAppendOfAnotherNightPassesAKilledCommit(t *testing.T) {
	eachTarget(t, func(t *testing.T, s *shop) {
		s.addNight(1)
		s.addNight(2)
		s.killAt("finish.load.before", 0, s.command("append", 1)).Want(t, -1)
		s.Says(0, "30 written", s.command("append", 2)...)
		s.wantRows(rowsOf(false, 1, 2))
	})
}
