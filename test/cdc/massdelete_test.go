package cdc

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var allowingCommand = regexp.MustCompile(`run: weft (mass-delete allow .*)`)

// allowAsHinted runs the command of a hint in a shell.
func allowAsHinted(u dbrig.User, said string) {
	u.T.Helper()
	hint := allowingCommand.FindStringSubmatch(strings.ReplaceAll(said, "******@", "test@")) // the user has the name of its password
	if hint == nil {
		u.T.Fatalf("no hint names the command:\n%s", said)
	}
	weft, _ := dbrig.Job{T: u.T, Home: u.T.TempDir()}.Command()
	shell := exec.Command("bash", "-c", `weft() { "$0" "$@"; }; weft `+hint[1], weft.Path)
	shell.Env = append(weft.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	if out, err := shell.CombinedOutput(); err != nil || !strings.Contains(string(out), "allowed") {
		u.T.Fatalf("%s ended with %v:\n%s", hint[1], err, out)
	}
}

// refusal returns the output of a command that the guard against mass deletes stops.
func refusal(u dbrig.User, args ...string) string {
	u.T.Helper()
	ran := u.Start(args...).Wait(u.T)
	if ran.Code == 0 || !strings.Contains(ran.Stderr, "E3030") {
		u.T.Fatalf("weft %q ended with %d:\n%s%s", args, ran.Code, ran.Stdout, ran.Stderr)
	}
	return ran.Stdout + ran.Stderr
}

func TestMassDeletesAreAllowedBesideAFollower(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newTarget func(*testing.T) *dbrig.Database) {
		fill := "INSERT INTO t VALUES " + dbrig.Numbers(1200)
		source := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, fill, "CREATE TABLE other (id int PRIMARY KEY, n int); INSERT INTO other SELECT * FROM t")
		target := newTarget(t)
		if target.Plugin == "sqlite" {
			target.Exec("PRAGMA journal_mode = WAL") // so that the test can read at any time
		}
		hasRows := func(count string) { target.AwaitTrue("(SELECT count(*) FROM t) = " + count) }
		f := follow(source, target)
		f.awaitStates("other=streaming t=streaming")
		guard := func(verb string, flags ...string) []string {
			return append([]string{"mass-delete", verb, source.URL(), target.URL()}, flags...)
		}

		source.Exec("DELETE FROM t")
		f.awaitStates("other=streaming t=behind")
		f.AwaitMessage(t, "run: weft mass-delete allow postgresql://")
		f.Says(0, "allowed", guard("allow", "--table", "t")...)
		hasRows("0")
		f.awaitStates("other=streaming t=streaming")

		// The stream reads the permission itself, and changing it does not end the round.
		source.Exec(fill)
		hasRows("1200")
		round := f.status().Rounds.Number
		f.Says(0, "refused", guard("revoke", "-t", "t")...)
		f.Says(0, "allowed", guard("allow", "-t", "t")...)
		source.Exec("DELETE FROM t")
		hasRows("0")
		source.Exec(fill)
		hasRows("1200")
		if now := f.status().Rounds.Number; now != round {
			t.Errorf("round %d has ended, and %d has begun", round, now)
		}

		f.Says(0, "refused", guard("revoke", "-t", "*")...)
		source.Exec("DELETE FROM t")
		f.awaitStates("other=streaming t=behind")
		target.Expect("SELECT count(*) FROM t", "1200")
		f.stop()
	})
}

func TestPermissionForMassDeletesStaysWithItsTable(t *testing.T) {
	fill := "INSERT INTO t VALUES " + dbrig.Numbers(1200)
	source, target := dbrig.NewSQLite(t).Exec(dbrig.NumberedTable, fill, "CREATE TABLE other AS SELECT * FROM t"), dbrig.NewPostgres(t)
	u, file := dbrig.NewUser(t, nil), filepath.Join(t.TempDir(), "job.json")
	sync := []string{"sync", source.URL(), target.URL(), "--as", "copy_{table}"}
	u.Says(0, "saved", append(sync, "--save", file)...)
	u.Says(2, "has no record of a sync", "mass-delete", "allow", file, "-t", "t")
	u.Says(0, "SUCCEEDED", sync...)
	u.Says(2, "--table NAME", "mass-delete", "allow", file)
	u.Says(2, "no table has such a name", "mass-delete", "allow", file, "-t", "other", "-t", "typo")

	source.Exec("DELETE FROM t")
	allowAsHinted(u, refusal(u, sync...))
	u.Says(0, "1200 deleted", sync...)
	losesAllRows := func(flags ...string) {
		t.Helper()
		source.Exec(fill)
		u.Says(0, "SUCCEEDED", append(sync, flags...)...)
		source.Exec("DELETE FROM t")
		dbrig.NewUser(t, nil).Says(0, "1200 deleted", sync...)
	}
	losesAllRows("--rebuild", "t")
	losesAllRows("--take-over")
	target.Exec("DROP TABLE copy_t")
	losesAllRows()

	source.Exec("DELETE FROM other")
	allowAsHinted(u, refusal(u, "run", file))
	u.Says(0, "1200 deleted", "run", file)
	u.Says(0, "other  copy_other  allowed", "mass-delete", "show", file)
}

func TestDailySnapshotsPassThePermissionOn(t *testing.T) {
	source, dir := dbrig.NewSQLite(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(1200)), t.TempDir()
	u := dbrig.NewUser(t, nil)
	day := func(command, n string) []string {
		return append(strings.Fields(command), source.URL()+"/t", dir+"/dt=2026-03-0"+n+"/", "--format", "csv")
	}
	u.Says(0, "SUCCEEDED", day("sync", "1")...)
	source.Exec("DELETE FROM t WHERE id > 1")
	allowAsHinted(u, refusal(u, day("sync", "2")...))
	u.Says(0, "SUCCEEDED", day("sync", "2")...)
	if err := os.RemoveAll(dir + "/dt=2026-03-01"); err != nil {
		t.Fatal(err)
	}
	shrinksAfter := func(n string) {
		source.Exec("DELETE FROM t", "INSERT INTO t VALUES "+dbrig.Numbers(1200))
		u.Says(0, "SUCCEEDED", day("sync", n)...)
		source.Exec("DELETE FROM t WHERE id > 1")
	}
	shrinksAfter("3")
	u.Says(0, "SUCCEEDED", day("sync", "4")...)
	shrinksAfter("5")
	u.Says(0, "refused", day("mass-delete revoke", "6")...)
	refusal(u, day("sync", "6")...)
}
