package ledger

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// wantNoLedgerBytes expands patterns as Hadoop does, for which a star also matches hidden names.
func wantNoLedgerBytes(t *testing.T, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		for _, name := range dbrig.Must(filepath.Glob(pattern))(t) {
			if info := dbrig.Must(os.Stat(name))(t); strings.Contains(name, ".weft-ledger") && !info.IsDir() && info.Size() > 0 {
				t.Errorf("%s matches %s", pattern, name)
			}
		}
	}
}

func wantFolderModes(t *testing.T, dir string, want fs.FileMode) {
	t.Helper()
	dbrig.Must(0, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if err == nil && info.IsDir() && info.Mode() != fs.ModeDir|want {
			t.Errorf("%s has the mode %v, want %v", name, info.Mode(), want)
		}
		return err
	}))(t)
}

func TestPatternsForRowsMatchNoLedger(t *testing.T) {
	s := inFolder(t)
	lake := filepath.Dir(s.target)
	s.addNight(1)
	s.Says(0, "30 written", s.command("append", 1)...)
	wantNoLedgerBytes(t, lake+"/*/*")
	s.target = lake + "/days/dt=2026-03-01"
	s.Says(0, "30 written", s.command("append", 1)...)
	s.Says(0, "nothing was moved this time", s.command("append", 1)...)
	wantNoLedgerBytes(t, lake+"/t/*", lake+"/days/*", lake+"/days/*/*", lake+"/*/*/*", lake+"/*/*/*/*", lake+"/*/*/*/*/*/*")
}

func TestLedgerFollowsTheModeOfItsTable(t *testing.T) {
	s := inFolder(t)
	dbrig.Must(0, os.Mkdir(s.target, 0o700))(t)
	for i, mode := range []fs.FileMode{0o700, 0o775, 0o750} {
		dbrig.Must(0, os.Chmod(s.target, mode))(t)
		s.addNight(i + 1)
		s.Says(0, "30 written", s.command("append", i+1)...)
		wantFolderModes(t, filepath.Dir(s.target)+"/.weft-ledger-t", mode)
	}
}

func TestGroupMayUseWhatARunLeavesInItsTable(t *testing.T) {
	s := inFolder(t)
	dbrig.Must(0, os.Mkdir(s.target, 0o700))(t)
	dbrig.Must(0, os.Chmod(s.target, 0o775))(t)
	s.addNight(1)
	s.killAt("rename.commit.before", 0, s.command("append", 1)).Want(t, -1)
	wantFolderModes(t, s.target+"/.weft-night-1", 0o770)
}

// The folder of one day has no room for the ledger of all days, and the name above the days is taken.
func TestRunWithoutAPlaceForItsLedgerAsks(t *testing.T) {
	s := inFolder(t)
	lake := filepath.Dir(s.target)
	dbrig.Must(0, os.WriteFile(lake+"/.weft-ledger-t", nil, 0o600))(t)
	s.target = lake + "/2026-03-01/t"
	s.addNight(1)
	state := "--state-dir=" + t.TempDir()
	s.Says(6, "cannot keep a ledger", s.command("append", 1, state)...)
	s.Says(0, "", "accept", "night-1", state, "state-folder")
	if said := s.Says(0, "30 written", s.command("append", 1, state)...); strings.Contains(said, "warning") {
		t.Errorf("the run warns of what the user has accepted: %s", said)
	}
	// The state folder still knows the run when the target has a place, and the run folder is gone.
	dbrig.Must(0, os.Remove(lake+"/.weft-ledger-t"))(t)
	dbrig.Must(0, os.RemoveAll(strings.TrimPrefix(state, "--state-dir=")+"/runs"))(t)
	s.Says(0, "nothing was moved this time", s.command("append", 1, state)...)
	s.wantRows(rowsOf(false, 1))
}

func TestLedgerContinuesRelease070(t *testing.T) { continueLedger(t, syncrig.Release070) }

// The release has loaded more nights than the head of a ledger holds.
func continueLedger(t *testing.T, release syncrig.Release) {
	const nights = 32
	f := release.NewFolder(t, &dbrig.Program, "folder", "ledger")
	night := func(n int) []string {
		source := fmt.Sprintf("%s/in-%d.csv", f.Dir, n)
		dbrig.Must(0, os.WriteFile(source, fmt.Appendf(nil, "id,night\n%d,%d\n", n, n), 0o600))(t)
		return []string{"copy", source, "./lake/t/dt=1", "--format=csv", "--append", fmt.Sprint("--run-id=night-", n), "--state-dir=" + t.TempDir()}
	}
	if release.Records() {
		for n := 1; n <= nights; n++ {
			f.RunOld(0, night(n)...)
			dbrig.Must(0, os.Remove(fmt.Sprintf("%s/in-%d.csv", f.Dir, n)))(t)
		}
		f.Pack()
		return
	}
	f.Unpack()
	dbrig.Must(0, os.Chmod(f.Dir+"/lake/t", 0o770))(t)
	wantKnown := func(n int) { // the run is refused, because its source has another path here
		f.Run(night(n)...).Want(t, 11, fmt.Sprintf("run night-%d has ", n))
	}
	wantKnown(1)
	f.Run(night(nights+1)...).Want(t, 0)
	wantKnown(1)
	wantKnown(nights)
	wantFolderModes(t, f.Dir+"/lake/.weft-ledger-t", 0o770)
	wantNoLedgerBytes(t, f.Dir+"/lake/*/*/*")
	if files := dbrig.Must(filepath.Glob(f.Dir + "/lake/t/dt=1/part-*"))(t); len(files) != nights+1 {
		t.Errorf("the table has %d files, want %d", len(files), nights+1)
	}
}
