package created

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var allowingCommand = regexp.MustCompile(`run: weft (mass-delete allow .*)`)

// allowAsHinted runs the command of a hint in a shell.
func (u user) allowAsHinted(said string) {
	u.t.Helper()
	hint := allowingCommand.FindStringSubmatch(strings.ReplaceAll(said, "******@", "test@")) // the user has the name of its password
	if hint == nil {
		u.t.Fatalf("no hint names the command:\n%s", said)
	}
	weft, _ := job{t: u.t, home: u.t.TempDir()}.command()
	shell := exec.Command("bash", "-c", `weft() { "$0" "$@"; }; weft `+hint[1], weft.Path)
	shell.Env = append(weft.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	if out, err := shell.CombinedOutput(); err != nil || !strings.Contains(string(out), "allowed") {
		u.t.Fatalf("%s ended with %v:\n%s", hint[1], err, out)
	}
}

// refusal returns the output of a command that the guard against mass deletes stops.
func (u user) refusal(args ...string) string {
	u.t.Helper()
	ran := u.start(args...).Wait(u.t)
	if ran.Code == 0 || !strings.Contains(ran.Stderr, "E3030") {
		u.t.Fatalf("weft %q ended with %d:\n%s%s", args, ran.Code, ran.Stdout, ran.Stderr)
	}
	return ran.Stdout + ran.Stderr
}

func TestMassDeletesAreAllowedBesideAFollower(t *testing.T) {
	eachSystem(t, func(t *testing.T, newTarget func(*testing.T) *database) {
		fill := "INSERT INTO t VALUES " + numbers(1200)
		source := newLoggedPostgres(t).exec(numberedTable, fill, "CREATE TABLE other (id int PRIMARY KEY, n int); INSERT INTO other SELECT * FROM t")
		target := newTarget(t)
		if target.plugin == "sqlite" {
			target.exec("PRAGMA journal_mode = WAL") // so that the test can read at any time
		}
		hasRows := func(count string) { target.awaitTrue("(SELECT count(*) FROM t) = " + count) }
		f := source.follow(target)
		f.awaitStates("other=streaming t=streaming")
		guard := func(verb string, flags ...string) []string {
			return append([]string{"mass-delete", verb, source.url(), target.url()}, flags...)
		}

		source.exec("DELETE FROM t")
		f.awaitStates("other=streaming t=behind")
		f.AwaitMessage(t, "run: weft mass-delete allow postgresql://")
		f.says(0, "allowed", guard("allow", "--table", "t")...)
		hasRows("0")
		f.awaitStates("other=streaming t=streaming")

		// The stream reads the permission itself, and changing it does not end the round.
		source.exec(fill)
		hasRows("1200")
		round := f.status().Rounds.Number
		f.says(0, "refused", guard("revoke", "-t", "t")...)
		f.says(0, "allowed", guard("allow", "-t", "t")...)
		source.exec("DELETE FROM t")
		hasRows("0")
		source.exec(fill)
		hasRows("1200")
		if now := f.status().Rounds.Number; now != round {
			t.Errorf("round %d has ended, and %d has begun", round, now)
		}

		f.says(0, "refused", guard("revoke", "-t", "*")...)
		source.exec("DELETE FROM t")
		f.awaitStates("other=streaming t=behind")
		target.expect("SELECT count(*) FROM t", "1200")
		f.stop()
	})
}

func TestPermissionForMassDeletesStaysWithItsTable(t *testing.T) {
	fill := "INSERT INTO t VALUES " + numbers(1200)
	source, target := newSQLite(t).exec(numberedTable, fill, "CREATE TABLE other AS SELECT * FROM t"), newPostgres(t)
	u, file := newUser(t, nil), filepath.Join(t.TempDir(), "job.json")
	sync := []string{"sync", source.url(), target.url(), "--as", "copy_{table}"}
	u.says(0, "saved", append(sync, "--save", file)...)
	u.says(2, "has no record of a sync", "mass-delete", "allow", file, "-t", "t")
	u.says(0, "SUCCEEDED", sync...)
	u.says(2, "--table NAME", "mass-delete", "allow", file)
	u.says(2, "no table has such a name", "mass-delete", "allow", file, "-t", "other", "-t", "typo")

	source.exec("DELETE FROM t")
	u.allowAsHinted(u.refusal(sync...))
	u.says(0, "1200 deleted", sync...)
	losesAllRows := func(flags ...string) {
		t.Helper()
		source.exec(fill)
		u.says(0, "SUCCEEDED", append(sync, flags...)...)
		source.exec("DELETE FROM t")
		newUser(t, nil).says(0, "1200 deleted", sync...)
	}
	losesAllRows("--rebuild", "t")
	losesAllRows("--take-over")
	target.exec("DROP TABLE copy_t")
	losesAllRows()

	source.exec("DELETE FROM other")
	u.allowAsHinted(u.refusal("run", file))
	u.says(0, "1200 deleted", "run", file)
	u.says(0, "other  copy_other  allowed", "mass-delete", "show", file)
}

func TestDailySnapshotsPassThePermissionOn(t *testing.T) {
	source, dir := newSQLite(t).exec(numberedTable, "INSERT INTO t VALUES "+numbers(1200)), t.TempDir()
	u := newUser(t, nil)
	day := func(command, n string) []string {
		return append(strings.Fields(command), source.url()+"/t", dir+"/dt=2026-03-0"+n+"/", "--format", "csv")
	}
	u.says(0, "SUCCEEDED", day("sync", "1")...)
	source.exec("DELETE FROM t WHERE id > 1")
	u.allowAsHinted(u.refusal(day("sync", "2")...))
	u.says(0, "SUCCEEDED", day("sync", "2")...)
	if err := os.RemoveAll(dir + "/dt=2026-03-01"); err != nil {
		t.Fatal(err)
	}
	shrinksAfter := func(n string) {
		source.exec("DELETE FROM t", "INSERT INTO t VALUES "+numbers(1200))
		u.says(0, "SUCCEEDED", day("sync", n)...)
		source.exec("DELETE FROM t WHERE id > 1")
	}
	shrinksAfter("3")
	u.says(0, "SUCCEEDED", day("sync", "4")...)
	shrinksAfter("5")
	u.says(0, "refused", day("mass-delete revoke", "6")...)
	u.refusal(day("sync", "6")...)
}
