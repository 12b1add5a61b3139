package syncrig

import (
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/test/rig"
)

// diffJob saves the sync with these flags, and gives that job to weft diff.
func (u *User) diffJob(flags ...string) rig.Ran {
	u.t.Helper()
	return u.rig.Weft(u.t, "diff", u.saveJob(flags...))
}

// saveJob returns the file of the sync with these flags.
func (u *User) saveJob(flags ...string) string {
	u.t.Helper()
	file := filepath.Join(u.t.TempDir(), "job.json")
	u.rig.Weft(u.t, slices.Concat(u.command, flags, []string{"--save", file})...).Want(u.t, 0)
	return file
}

// SyncAndVerify expects that weft verify accepts a sync.
func (u *User) SyncAndVerify(flags ...string) {
	u.t.Helper()
	state := u.t.TempDir()
	u.Sync(append(flags, "--state-dir", state, "--run-id", "verified")...).Want(u.t, 0)
	u.rig.Weft(u.t, "verify", "verified", "--state-dir", state).Want(u.t, 0)
}
