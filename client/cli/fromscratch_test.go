package cli

import "testing"

// A copy has no job file, so the hint must not ask for one.
func TestFromScratchOfASuccessfulCopyNamesItsCommand(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.mirror("copy", "/t", "--replace", "--run-id=night").want(t, 0)
	n.weft("resume", "night", "--from-scratch").want(t, 11, "repeat the command that has started it with --run-id night --again 1")
	n.mirror("copy", "/t", "--replace", "--run-id=night", "--again=1").want(t, 0, "2000 written")
}
