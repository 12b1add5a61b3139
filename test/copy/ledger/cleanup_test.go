package ledger

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// A preSql that deletes only old rows leaves those of the last run. So such a job has all guards of a plain append.

const deletesOldRows = "--writer=preSql=DELETE FROM t WHERE night < 0"

func TestAgainIsRefusedIfPreSQLDeletesOnlyOldRows(t *testing.T) {
	for _, name := range []string{"sqlite", "mariadb", "postgresql"} {
		t.Run(name, func(t *testing.T) {
			s, state := localTargets[name](t), "--state-dir="+t.TempDir()
			s.addNight(1)
			s.Says(0, "SUCCEEDED", s.command("append", 1, deletesOldRows, state)...)
			s.Says(1, "would be duplicated", s.command("append", 1, deletesOldRows, "--again=1", state)...)
			s.Says(1, "would be duplicated", s.command("append", 1, deletesOldRows, "--again=1")...)
			s.wantRows(rowsOf(false, 1))
		})
	}
}

func TestAgainIsAllowedIfTheBoundOfPreSQLReachesAllRows(t *testing.T) {
	s, state := inDatabase(dbrig.NewSQLite)(t), "--state-dir="+t.TempDir()
	s.addNight(1)
	for _, again := range []string{"--again=1", "--again=2"} {
		s.Says(0, " 30 written", s.command("append", 1, "--writer=preSql=DELETE FROM t WHERE night <= 1", again, state)...)
	}
	s.wantRows(rowsOf(false, 1))
}

func TestIncrementThatDeletesOldRowsNoticesAPlainAppend(t *testing.T) {
	s, state := inDatabase(dbrig.NewSQLite)(t), "--state-dir="+t.TempDir()
	s.addNight(1)
	s.Says(0, "SUCCEEDED", s.command("incremental", 1, deletesOldRows, state)...)
	s.addNight(2)
	s.Says(0, "SUCCEEDED", s.command("append", 2, deletesOldRows, state)...)
	s.Says(2, "without moving the position", s.command("incremental", 3, deletesOldRows, state)...)
	s.wantRows(rowsOf(false, 1, 2))
}

func TestRetryThatDeletesOldRowsNoticesALaterAppend(t *testing.T) {
	s := inDatabase(dbrig.NewSQLite)(t)
	s.addNight(1)
	scheduled := func() []string {
		return slices.DeleteFunc(s.command("append", 1, deletesOldRows), func(arg string) bool { return strings.HasPrefix(arg, "--logical-date") })
	}
	s.database.Exec("CREATE TRIGGER outage BEFORE INSERT ON t BEGIN SELECT abs(-9223372036854775807 - 1); END")
	s.Says(2, "integer overflow", scheduled()...)
	s.database.Exec("DROP TRIGGER outage")
	byHand := slices.DeleteFunc(scheduled(), func(arg string) bool { return strings.HasPrefix(arg, "--run-id") })
	s.Says(0, "SUCCEEDED", byHand...)
	s.Says(1, "has loaded the same source", scheduled()...)
	s.wantRows(rowsOf(false, 1))
}
