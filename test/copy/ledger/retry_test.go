package ledger

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// A scheduler without run ids repeats an append while its first try still works.
func TestSecondTryTakesThePlaceOfASlowAppend(t *testing.T) {
	for _, name := range []string{"folder", "iceberg"} {
		t.Run(name, func(t *testing.T) {
			s := localTargets[name](t)
			s.addNight(1)
			s.addNight(2)
			s.Says(0, "SUCCEEDED", s.command("append", 1)...)
			withoutID := func() []string {
				return slices.DeleteFunc(s.command("append", 2), func(arg string) bool { return strings.HasPrefix(arg, "--run-id") })
			}
			s.points.Stop(t, "copy.close.journal.before", 1)
			slow := s.Start(withoutID()...)
			slow.AwaitStopped(t)
			s.Says(0, "SUCCEEDED", withoutID()...)
			slow.Signal(t, syscall.SIGCONT)
			slow.Wait(t).Want(t, 1, "another run of the same command has taken the place")
			s.wantRows(rowsOf(false, 1, 2))
		})
	}
}

func checkSlowRunLoses(t *testing.T, s *shop) {
	s.addNight(1)
	s.addNight(2)
	s.points.Stop(t, "copy.close.journal.before", 1)
	slow := s.Start(s.command("replace", 1)...)
	slow.AwaitStopped(t)
	s.Says(0, "SUCCEEDED", s.command("replace", 2)...)
	slow.Signal(t, syscall.SIGCONT)
	if strings.HasPrefix(s.target, "iceberg:") { // its own check comes first
		slow.Wait(t).Want(t, 1, "another writer has changed rows")
	} else {
		slow.Wait(t).Want(t, 1, "run night-2 has replaced the target since", "--allow-older")
	}
	s.Says(1, "--allow-older", s.command("replace", 1)...)
	s.wantRows(rowsOf(true, 2))

	s.Says(0, "SUCCEEDED", s.command("replace", 1, "--allow-older")...)
	s.wantRows(rowsOf(true, 1))
}

func TestSlowRunDoesNotOverwriteANewerOne(t *testing.T) { eachTarget(t, checkSlowRunLoses) }

func TestSuccessIsNotReportedForAnEmptiedTarget(t *testing.T) {
	for _, name := range []string{"postgresql", "folder"} {
		t.Run(name, func(t *testing.T) {
			s, state := localTargets[name](t), "--state-dir="+t.TempDir()
			s.addNight(1)
			s.Says(0, "SUCCEEDED", s.command("append", 1, state)...)
			s.empty()
			const hint = "--again 1 --accept-deleted"
			s.Says(1, hint, s.command("append", 1, state)...)
			s.Says(1, hint, s.command("append", 1)...)
			s.Says(0, "SUCCEEDED", s.command("append", 1, "--again=1", "--accept-deleted")...)
			s.Says(0, "nothing was moved this time", s.command("append", 1, "--again=1", "--accept-deleted", state)...)
			s.wantRows(rowsOf(false, 1))
		})
	}
}

func TestAgainReplacesItsFilesFromANewMachine(t *testing.T) {
	s := inFolder(t)
	s.addNight(1)
	s.addNight(2)
	for _, key := range []string{"0", "1", "2"} {
		s.Says(0, "SUCCEEDED", s.command("append", 1, "--again", key)...)
		s.Says(0, "SUCCEEDED", s.command("append", 2)...)
	}
	s.wantRows(rowsOf(false, 1, 2))
	// For the pattern dir/*, DuckDB reads each file of the folder. Spark also reads those in a hidden folder, unless they are hidden too.
	for _, name := range dbrig.Must(filepath.Glob(s.target + "/*"))(t) {
		isFolder := dbrig.Must(os.Stat(name))(t).IsDir()
		if !strings.HasPrefix(filepath.Base(name), "part-") && (!isFolder || dbrig.Must(filepath.Glob(name+"/[^.]*"))(t) != nil) {
			t.Errorf("the pattern dir/* would read %s", name)
		}
	}
}

func TestIncrementContinuesInTheFolderOfTheNextDay(t *testing.T) {
	for _, layout := range []string{"%s/t/dt=2026-03-0%d", "%s/2026-03-0%d/t"} {
		s, dir := inFolder(t), t.TempDir()
		for night := 1; night <= 3; night++ {
			s.addNight(night)
			s.target = fmt.Sprintf(layout, dir, night)
			s.Says(0, fmt.Sprint(" ", rowsPerNight, " written"), s.command("incremental", night)...)
		}
		s.Says(0, "id after 130 up to 230", "loads", s.source.URL()+"/t", s.target, "--format=csv")
	}
}

func TestCommandWithGiveUpCanBeRepeated(t *testing.T) {
	s := inDatabase(dbrig.NewPostgres)(t)
	s.addNight(1)
	s.killAt("close.journal.before", 1, s.command("append", 1)).Want(t, -1)
	s.empty()
	state := "--state-dir=" + t.TempDir()
	s.killAt("close.journal.before", 1, s.command("append", 1, "--give-up=night-1", state)).Want(t, -1)
	s.killAt("rename.commit.before", 0, s.command("append", 1, "--give-up=night-1", state)).Want(t, -1)
	for range 2 {
		s.Says(0, "SUCCEEDED", s.command("append", 1, "--give-up=night-1")...)
	}
	s.wantRows(rowsOf(false, 1))
}

func TestReplayDoesNotJoinANewerTable(t *testing.T) {
	s, state := inDatabase(dbrig.NewPostgres)(t), "--state-dir="+t.TempDir()
	dbrig.Must(0, os.WriteFile(s.fileOf(1), []byte("id,night\n1,1\n,1\n"), 0o600))(t)
	s.Says(0, "1 dirty", s.command("replace", 1, state, "--setting=errorLimit.record=1")...)
	repaired := s.Home + "/repaired.csv"
	dbrig.Must(0, os.WriteFile(repaired, []byte("id,night\n2,1\n"), 0o600))(t)
	s.Says(0, "repaired-replay.json", "dirty", "night-1", "--replay", "--export", repaired, state)
	s.addNight(2)
	s.Says(0, "SUCCEEDED", s.command("replace", 2)...)

	s.Env = append(s.Env, "WRITER_PASSWORD=test")
	s.Says(1, "run night-2 has replaced the target since", "run", s.Home+"/repaired-replay.json")
	s.wantRows(rowsOf(true, 2))
}

func TestAppendDoesNotContinueInAReplacedTable(t *testing.T) {
	s, state := inDatabase(dbrig.NewPostgres)(t), "--state-dir="+t.TempDir()
	s.addNight(1)
	s.killAt("close.journal.before", 2, s.command("append", 1, state)).Want(t, -1)
	s.Says(0, "SUCCEEDED", "copy", s.source.URL()+"/t", s.target, "--replace", "--run-id=repair")
	s.Says(1, "run repair has replaced the target since", s.command("append", 1, state)...)
	s.Says(1, "run repair has replaced the target since", s.command("append", 1)...)
	s.wantRows(rowsOf(false, 1))
}

func TestIncrementIsOvertakenAtTheBeginningOfItsCommit(t *testing.T) {
	for _, isSameMachine := range []bool{false, true} {
		s := inFolder(t)
		s.addNight(1)
		retry := s.command("incremental", 1)
		s.killAt("rename.commit.after", 0, retry).Want(t, -1)
		s.addNight(2)
		s.Says(0, "60 written", s.command("incremental", 2)...)
		if !isSameMachine {
			retry = s.command("incremental", 1)
		}
		s.Says(0, " 0 written", retry...)
		s.wantRows(rowsOf(false, 1, 2))
	}
}

func TestNewBeginningReachesEachMachine(t *testing.T) {
	s, state := inDatabase(dbrig.NewSQLite)(t), "--state-dir="+t.TempDir()
	file := s.Home + "/job.json"
	s.addNight(1)
	s.Says(0, "saved", "copy", s.source.URL()+"/t", s.target, "--incremental=id", "--append", "--save", file)
	s.Says(0, "30 written", "run", file, state)
	for _, command := range [][]string{{"position", "reset"}, {"run"}} {
		s.empty()
		s.Says(0, "", append(command, file, "--state-dir="+t.TempDir())...)
		s.Says(0, "SUCCEEDED", "run", file, state)
		s.wantRows(rowsOf(false, 1))
	}
}

func TestTablesAreReplacedAgainOnlyAfterAFailure(t *testing.T) {
	s := inDatabase(dbrig.NewSQLite)(t)
	s.source.Exec("CREATE TABLE u (n integer)", "INSERT INTO u VALUES ('no number')")
	replace := func(night, code int, want string) {
		s.addNight(night)
		s.Says(code, want, "copy", s.source.URL(), s.database.URL(), "--replace", "--run-id=night", "--state-dir="+t.TempDir())
	}
	replace(1, 3, "1 succeeded")
	s.source.Exec("UPDATE u SET n = 1")
	replace(2, 0, "2 succeeded")
	replace(3, 0, "an earlier try has loaded 2 of 2 tables")
	s.wantRows(rowsOf(false, 1, 2))
}

func TestNextNightCompletesAStoppedCommit(t *testing.T) {
	for _, name := range []string{"folder", "iceberg"} {
		s, state := localTargets[name](t), "--state-dir="+t.TempDir()
		s.addNight(1)
		s.Says(0, "30 written", s.command("incremental", 1, state)...)
		s.addNight(2)
		s.killAt("rename.position.after", 0, s.command("incremental", 2, state)).Want(t, -1)
		s.addNight(3)
		s.Says(0, "the unfinished run night-2 is complete now", s.command("incremental", 3, state)...)
		s.wantRows(rowsOf(false, 1, 2, 3))
	}
}

// Cron gives no run id, so nobody repeats the killed run. With a key, each later night would fail on its rows.
func TestNextNightCompletesAKilledIncrement(t *testing.T) {
	for _, name := range []string{"sqlite", "postgresql"} {
		s, state := localTargets[name](t), "--state-dir="+t.TempDir()
		if name == "sqlite" {
			s.database.Exec("CREATE UNIQUE INDEX t_id ON t (id)")
		}
		cron := []string{"copy", s.source.URL() + "/t", s.target, "--incremental=id", "--slots=1", "--setting=unitBytes=100", state}
		var nights []int
		addNight := func() {
			nights = append(nights, len(nights)+1)
			s.addNight(len(nights))
		}
		for point, skip := range map[string]int{"close.journal.before": 2, "rename.commit.after": 0} {
			addNight()
			s.killAt(point, skip, cron).Want(t, -1)
			addNight()
			s.Says(0, "is complete now", cron...)
			s.wantRows(rowsOf(false, nights...))
		}

		addNight()
		s.killAt("close.journal.before", 2, cron).Want(t, -1)
		s.Says(0, "rows written: 30", append(cron, "--fail-on-empty")...)

		addNight()
		s.killAt("close.journal.before", 2, cron).Want(t, -1)
		if output := s.Start(append(cron, "--drop=night")...).Wait(t); output.Code == 0 || strings.Contains(output.Stderr, "is complete now") {
			t.Errorf("%s: a changed job has continued the run of the old one:\n%s", name, output.Stderr)
		}
	}
}

// The checkpoints are lost together with the ledger, so only the record still shows the rows of the killed run.
func TestKilledIncrementIsNoticedWithoutItsLedger(t *testing.T) {
	for _, name := range []string{"sqlite", "postgresql"} {
		for _, nightsBefore := range []int{0, 1} {
			s, state := localTargets[name](t), "--state-dir="+t.TempDir()
			cron := []string{"copy", s.source.URL() + "/t", s.target, "--incremental=id", "--after=0", "--slots=1", "--setting=unitBytes=100"}
			if s.addNight(1); nightsBefore > 0 {
				s.Says(0, "30 written", append(cron, state)...)
				s.addNight(2)
			}
			s.killAt("close.journal.before", 2, append(cron, state)).Want(t, -1)
			s.database.Exec("DELETE FROM _weft_checkpoint")
			for _, folder := range []string{"--state-dir=" + t.TempDir(), state} {
				s.Says(2, "may have all, some or none of its rows", append(cron, folder)...)
			}
			s.database.Exec("DELETE FROM t")
			s.Says(0, "", "position", "reset", cron[1], cron[2], "--incremental=id", state)
			s.Says(0, "", append(cron, state)...)
			s.wantRows(rowsOf(false, []int{1, 2}[:nightsBefore+1]...))
		}
	}
}

// For the pattern dir/*, Spark also reads the files in a hidden folder, unless their own names hide them.
func TestKilledRunLeavesNothingThatSparkReads(t *testing.T) {
	for mode, point := range map[string]string{"append": "rename.committing.after", "replace": "close.journal.before"} {
		s := inFolder(t)
		s.addNight(1)
		s.addNight(2)
		s.Says(0, "SUCCEEDED", s.command(mode, 1)...)
		s.killAt(point, 0, s.command(mode, 2)).Want(t, -1)
		for _, name := range dbrig.Must(filepath.Glob(s.target + "/*/[^._]*"))(t) {
			if info := dbrig.Must(os.Stat(name))(t); !info.IsDir() && info.Size() > 0 {
				t.Errorf("%s has left %s", mode, name)
			}
		}
	}
}

func TestUpsertsOfAScheduleAreOrderedWhateverTheirFileNames(t *testing.T) {
	s := inDatabase(dbrig.NewSQLite)(t)
	s.database.Exec("CREATE UNIQUE INDEX t_id ON t (id)")
	upsert := func(night int, file string) []string {
		s.addNight(night)
		command := s.command("upsert", night)
		command[1] = s.Home + "/" + file
		dbrig.Must(0, os.Rename(s.fileOf(night), command[1]))(t)
		return command
	}
	s.Says(0, "SUCCEEDED", upsert(2, "tuesday.csv")...)
	s.Says(1, "--allow-older", upsert(1, "monday.csv")...)
	s.wantRows(rowsOf(true, 2))
}

// The proxy stands for localhost, which leads to another server on each machine.
func TestMachinesWithTheirOwnLocalhostShareNoLoad(t *testing.T) {
	s := inDatabase(dbrig.NewSQLite)(t)
	const create = "CREATE TABLE t (id integer PRIMARY KEY, night integer)"
	east, localhost := dbrig.BehindProxy(dbrig.NewPostgres(t).Exec(create))
	s.source = east
	for night := 1; night <= 2; night++ { // fresh containers, each with a proxy of the same server
		s.Host = fmt.Sprint("pod", night)
		s.addNight(night)
		s.Says(0, " 30 written", s.command("incremental", night)...)
	}
	s.Says(0, "nothing was moved this time", s.command("incremental", 1)...)

	west := dbrig.NewLoggedPostgres(t).Exec("CREATE DATABASE " + east.Name)
	localhost.Lead(west.Address)
	dbrig.Must(east.Connections().Exec(create + "; INSERT INTO t VALUES (1, 1)"))(t)
	s.Host = "west"
	s.Says(2, "would write again", s.command("incremental", 3, "--append")...)
	s.Says(0, " 1 written", s.command("append", 1, "--run-id=shared")...)
	localhost.Lead(dbrig.NewPostgres(t).Address)
	s.Host = "east"
	s.Says(11, "put its name into --run-id", s.command("append", 1, "--run-id=shared")...)
}

func TestOldDayLeavesTheNewRowsToTheNextOne(t *testing.T) {
	s, dir := inFolder(t), t.TempDir()
	load := func(night int, want string) {
		s.target = fmt.Sprintf("%s/t/dt=2026-03-0%d", dir, night)
		s.Says(0, want, s.command("incremental", night)...)
	}
	s.addNight(3)
	load(3, " 30 written")
	s.addNight(4)
	load(1, "has the older date 2026-03-01")
	load(4, " 30 written")
	s.wantRows(rowsOf(false, 4))
}

// The flag says that the rows are gone from all tables. The user has removed those of one.
func TestAcceptDeletedReplacesTheFilesThatAreLeft(t *testing.T) {
	s, dir, state := inFolder(t), t.TempDir(), "--state-dir="+t.TempDir()
	s.source.Exec("CREATE TABLE u (id integer PRIMARY KEY)")
	command := func(night int, flags ...string) []string {
		return append([]string{"copy", s.source.URL(), dir + "/", "--format=csv", "--incremental=t.id,u.id", fmt.Sprint("--run-id=night-", night), state}, flags...)
	}
	for night := 1; night <= 2; night++ {
		s.addNight(night)
		s.source.Exec(fmt.Sprint("INSERT INTO u VALUES (", night, ")"))
		s.Says(0, "SUCCEEDED", command(night)...)
	}
	dbrig.Must(0, os.RemoveAll(dir+"/u"))(t)
	s.Says(1, "first remove its rows from the others too", command(2)...)
	s.Says(0, "31 written", command(2, "--again=1", "--accept-deleted")...)
	s.target = dir + "/t"
	s.wantRows(rowsOf(false, 1, 2))
}

func TestLateIncrementLoadsUnderItsRunID(t *testing.T) {
	for name, table := range map[string]string{"one table": "/t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			s := inDatabase(dbrig.NewSQLite)(t)
			night := func(day int) []string {
				return []string{"copy", s.source.URL() + table, s.database.URL() + table, "--incremental=id", "--fail-on-empty", "-o", "json",
					fmt.Sprint("--run-id=night-", day), fmt.Sprint("--logical-date=2026-03-0", day), "--state-dir=" + t.TempDir()}
			}
			s.addNight(1)
			s.Says(0, `"rows_written":30`, night(1)...)
			s.Says(9, `"retry":"may_help"`, night(3)...)
			s.addNight(3)
			s.Says(0, `"rows_written":30`, night(3)...)
			s.Says(0, `"rows_written":30`, night(3)...)
			s.addNight(4)
			s.Says(9, `"retry":"not_needed"`, night(2)...)
			s.wantRows(rowsOf(false, 1, 3))
		})
	}
}

// SQLite has no sessions that would show the first run to the second.
func TestIncrementsOfTwoMachinesDoNotOverlap(t *testing.T) {
	s := inDatabase(dbrig.NewSQLite)(t)
	s.addNight(1)
	s.Says(0, "30 written", s.command("incremental", 1)...)
	s.addNight(2)
	s.HoldAfter(t, 0)
	slow := s.Start(s.command("incremental", 2)...)
	dbrig.Eventually(t, "the entry of the slow run", func() bool {
		return strings.Contains(s.Says(0, "", "loads", s.source.URL()+"/t", s.target), "night-2")
	})
	s.Says(1, "run night-2 writes the same rows of the target, and is under way", s.command("incremental", 3)...)
	s.Release(t)
	slow.Wait(t).Want(t, 0)
	s.wantRows(rowsOf(false, 1, 2))
}

func TestIncrementKnowsTheFullLoadOfAnotherMachine(t *testing.T) {
	for _, name := range []string{"sqlite", "folder"} {
		s := localTargets[name](t)
		s.addNight(1)
		s.Says(0, "30 written", s.command("incremental", 1)...)
		s.addNight(2)
		job := append([]string{s.source.URL() + "/t", s.target, "--name=nightly"}, s.flags...)
		s.Says(0, "60 written", slices.Concat([]string{"copy"}, job, []string{"--replace", "--run-id=full"})...)
		s.addNight(3)
		state := "--state-dir=" + t.TempDir()
		s.Says(2, "run full has written to", s.command("incremental", 3, state)...)
		file := s.Home + "/job.json"
		s.Says(0, "saved", slices.Concat([]string{"copy"}, job, []string{"--incremental=id", "--save", file})...)
		s.Says(0, "", "position", "set", file, "--at=230", state)
		s.Says(0, "30 written", s.command("incremental", 3)...)
		s.wantRows(rowsOf(false, 1, 2, 3))
	}
}
