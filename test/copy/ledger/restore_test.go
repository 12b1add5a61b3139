package ledger

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// restorable is a job into a file of SQLite, which has the table together with its ledger. All runs share one state folder.
type restorable struct {
	*shop
	state string
}

func newRestorable(t *testing.T) restorable {
	return restorable{inDatabase(dbrig.NewSQLite)(t), "--state-dir=" + t.TempDir()}
}

// backUp returns the function that brings the target back to its present state.
func (s restorable) backUp() (restore func()) {
	backup := s.T.TempDir() + "/backup.db"
	s.database.Exec("VACUUM INTO '" + backup + "'")
	return func() {
		file := strings.TrimPrefix(s.database.URL(), "sqlite:")
		dbrig.Must(0, os.WriteFile(file, dbrig.Must(os.ReadFile(backup))(s.T), 0o600))(s.T)
	}
}

func (s restorable) load(mode string, night int, flags ...string) {
	s.addNight(night)
	s.Says(0, "SUCCEEDED", s.command(mode, night, append(flags, s.state)...)...)
}

func TestLostNightIsLoadedAgain(t *testing.T) {
	for name, tt := range map[string]struct {
		mode  string
		flags []string
		want  []string
	}{
		"append":  {"append", nil, rowsOf(false, 1, 2)},
		"again":   {"append", []string{"--again=1"}, rowsOf(false, 1, 2)},
		"replace": {"replace", nil, rowsOf(true, 2)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newRestorable(t)
			s.load(tt.mode, 1)
			restore := s.backUp()
			s.load(tt.mode, 2)
			restore()
			repeat := s.command(tt.mode, 2, append(tt.flags, s.state)...)
			s.Says(0, "had succeeded and runs again", repeat...)
			s.Says(0, "nothing was moved this time", repeat...)
			s.wantRows(tt.want)
		})
	}
}

func TestLostIncrementIsLoadedAfterItsHint(t *testing.T) {
	s := newRestorable(t)
	file := s.Home + "/job.json"
	s.addNight(1)
	s.Says(0, "saved", "copy", s.source.URL()+"/t", s.target, "--incremental=id", "--save", file)
	s.Says(0, "30 written", "run", file, "--run-id=night-1", s.state)
	restore := s.backUp()
	s.addNight(2)
	night := []string{"run", file, "--run-id=night-2", s.state}
	s.Says(0, "30 written", night...)
	restore()
	at := regexp.MustCompile(`position set .*--at (\d+)`).FindStringSubmatch(s.Says(2, "was restored or replaced", night...))
	if at == nil {
		t.Fatal("the error has no command")
	}
	s.Says(0, "", "position", "set", file, "--at", at[1], s.state)
	s.Says(0, "30 written", night...)
	s.wantRows(rowsOf(false, 1, 2))
}

func TestBackupFromTheMiddleOfAnAppend(t *testing.T) {
	s := newRestorable(t)
	s.load("append", 1)
	s.addNight(2)
	night := s.command("append", 2, s.state)
	s.killAt("close.journal.before", 2, night).Want(t, -1)
	restore := s.backUp()
	s.Says(0, "SUCCEEDED", night...)
	restore()
	s.Says(1, "with a new --run-id", night...)
	s.Says(1, "weft cannot remove the rows of run night-2, because the table had rows before", append(night, "--run-id=new")...)
	s.database.Exec("DELETE FROM t WHERE night = 2")
	s.Says(0, "accepted", "accept", "new", "give-up", s.state)
	s.Says(0, "30 written", append(night, "--run-id=new")...)
	s.wantRows(rowsOf(false, 1, 2))
}

func TestRestoreStopsAnUnfinishedCommit(t *testing.T) {
	s := newRestorable(t)
	s.load("append", 1)
	restore := s.backUp()
	s.addNight(2)
	s.killAt("rename.commit.after", 0, s.command("append", 2, s.state)).Want(t, -1)
	restore()
	s.Says(1, "a new --run-id loads the rows again", s.command("append", 2, s.state)...)
	s.Says(0, "30 written", s.command("append", 2, s.state, "--run-id=new")...)
	s.wantRows(rowsOf(false, 1, 2))
}

func TestBackupFromBeforeTheFirstLoad(t *testing.T) {
	s := newRestorable(t)
	s.database.Exec("INSERT INTO t VALUES (0, 0)")
	restore := s.backUp()
	s.load("append", 1)
	restore()
	s.Says(1, "the ledger of the target does not know it", s.command("append", 1, s.state)...)
	s.Says(0, "30 written", s.command("append", 1, s.state, "--again=1", "--accept-deleted")...)
	s.wantRows(append([]string{"0,0"}, rowsOf(false, 1)...))
}
