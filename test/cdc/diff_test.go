//go:build long

package cdc

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// diffOutcome is what weft diff has said about the table t.
type diffOutcome struct {
	client.TableDiff
	// rows has the kind and the id of each difference, sorted.
	rows []string
}

// runDiff expects the same state for the table t and for the whole result.
func runDiff(t *testing.T, state string, args ...string) (o diffOutcome) {
	t.Helper()
	cmd, out := dbrig.Job{T: t, Home: t.TempDir()}.Command(slices.Concat(args, []string{"-o", "json", "--rows", "1000"})...)
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	err := cmd.Run()
	var d client.Diff
	if json.Unmarshal(out.Bytes(), &d) != nil || d.State != state || cmd.ProcessState.ExitCode() != map[bool]int{false: 4}[state == "equal"] {
		t.Fatalf("weft %q ended with %v, want %s:\n%s", args, err, state, out)
	}
	for _, table := range d.Tables {
		if table.Table == "t" {
			o.TableDiff = table
		} else if table.Differences() > 0 {
			t.Fatalf("weft %q reports a false difference:\n%s", args, out)
		}
	}
	for _, row := range o.Rows {
		o.rows = append(o.rows, row.Kind+" "+*row.Key["id"])
	}
	slices.Sort(o.rows)
	if o.State != state || o.Warning != "" {
		t.Fatalf("weft %q: want t %s without a warning:\n%s", args, state, out)
	}
	return o
}

const diffRows = 400

// changeEvenRows returns a step of the writers. The first rows switch between two values, and the next ones come and go.
func changeEvenRows(source *dbrig.Database, random *rand.Rand) func() error {
	db := source.Connections()
	return func() error {
		switching, passing, other := 2+2*random.IntN(10), 22+2*random.IntN(10), 42+2*random.IntN(diffRows/2-21)
		for _, statement := range []string{
			fmt.Sprintf("UPDATE t SET v = 1 - v WHERE id = %d", switching),
			fmt.Sprintf("DELETE FROM t WHERE id = %d", passing),
			fmt.Sprintf("UPDATE t SET v = v + 1 WHERE id = %d", other),
			fmt.Sprintf("INSERT INTO t VALUES (%d, 0)", passing),
			fmt.Sprintf("INSERT INTO events VALUES (%d)", other),
		} {
			if _, err := db.Exec(statement); err != nil {
				return err
			}
		}
		return nil
	}
}

// damageOddRows edits the target, and returns the differences that this makes.
func damageOddRows(target *dbrig.Database, random *rand.Rand) (want []string) {
	for i, n := range random.Perm(diffRows / 2)[:9] {
		id := 2*n + 1
		switch i % 3 {
		case 0:
			target.Exec(fmt.Sprintf("UPDATE t SET v = 1 WHERE id = %d", id))
			want = append(want, fmt.Sprint("changed ", id))
		case 1:
			target.Exec(fmt.Sprintf("DELETE FROM t WHERE id = %d", id))
			want = append(want, fmt.Sprint("missing ", id))
		default:
			target.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d, 0)", -id))
			want = append(want, fmt.Sprint("extra ", -id))
		}
	}
	return slices.Sorted(slices.Values(want))
}

func readerOf(d *dbrig.Database) string { return "r_" + d.Name }

// asReader returns the database with an account that may only read. MySQL tells the end of its log only with two privileges.
func asReader(d *dbrig.Database) *dbrig.Database {
	reader := *d
	reader.User = readerOf(d)
	if d.Plugin == "mysql" {
		d.Exec("CREATE USER "+reader.User+" IDENTIFIED BY 'test'", "GRANT SELECT ON "+d.Name+".* TO "+reader.User,
			"GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO "+reader.User)
	} else {
		d.Exec("CREATE ROLE "+reader.User+" LOGIN PASSWORD 'test'", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO "+reader.User,
			"ALTER ROLE "+reader.User+" SET default_transaction_read_only = on")
	}
	return &reader
}

func TestDiffIsExactBesideAFollower(t *testing.T) {
	seed := testenv.Seed(t)
	newTargets := map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewPostgres, "postgresql": dbrig.NewMariaDB}
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, target := newSource(t), newTargets[name](t)
			source.Exec("CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES "+dbrig.Numbers(diffRows), "UPDATE t SET v = 0",
				"CREATE TABLE events (n int)")
			if source.Plugin == "postgresql" {
				source.Exec("ALTER TABLE events REPLICA IDENTITY FULL")
			}
			neighbour := newSource(t).Exec("CREATE TABLE unrelated (n int)")
			source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
			byURLs := asReader(source).Diff(asReader(target))
			byJob := []string{"diff", dbrig.SaveSync(t, source.URL(), target.URL(), "--by", "log").File}
			follower, said := source.SyncCommand(target, dbrig.ByLog("--every", "200ms")...)
			if err := follower.Start(); err != nil {
				t.Fatal(err)
			}
			signal := func(s syscall.Signal) {
				if err := follower.Process.Signal(s); err != nil {
					t.Fatal(err)
				}
			}
			target.AwaitTrue("EXISTS (SELECT 1 FROM _weft_synced WHERE name LIKE '_weft stream %')")
			stopWriters := dbrig.KeepBusy(t, changeEvenRows(source, rand.New(rand.NewPCG(seed, 1))))

			var inFlight int64
			for _, args := range [][]string{byURLs, byJob, byURLs, byJob} {
				inFlight += runDiff(t, "equal", args...).InFlight
			}
			if inFlight == 0 {
				t.Error("no row was in flight, so the writers have tested nothing")
			}

			damaged := damageOddRows(target, rand.New(rand.NewPCG(seed, 2)))
			dbrig.Same(t, "the differences beside writers", damaged, runDiff(t, "different", byURLs...).rows)
			dbrig.Same(t, "the differences of the job", damaged, runDiff(t, "different", byJob...).rows)

			signal(syscall.SIGSTOP)
			source.Exec("UPDATE t SET v = v + 1 WHERE id = 100")
			for _, args := range [][]string{byURLs, byJob} {
				if got := runDiff(t, "behind", append(args, "--wait", "1s")...); got.Differences() > 0 || got.Pending <= 9 || got.LagSeconds < 1 {
					t.Errorf("a paused follower gives %+v", got)
				}
			}
			signal(syscall.SIGCONT)

			stopWriters()
			events := source.Rows("SELECT count(*) FROM events")[0]
			target.AwaitTrue("(SELECT count(*) FROM events) = " + events)
			neighbour.Exec("INSERT INTO unrelated VALUES (1)")
			dbrig.Same(t, "the differences beside an idle follower", damaged, runDiff(t, "different", byURLs...).rows)

			signal(syscall.SIGKILL) // this leaves the tables in its stream
			if _ = follower.Wait(); strings.Contains(said.String(), "FAILED") {
				t.Errorf("the follower has failed:\n%s", said)
			}
			proveDiffWithoutFollower(t, source, target, neighbour, damaged)
		})
	}
}

// proveDiffWithoutFollower takes a damaged target that has all changes of its source.
func proveDiffWithoutFollower(t *testing.T, source, target, neighbour *dbrig.Database, damaged []string) {
	stored := func() []string {
		rows := target.Rows("SELECT * FROM _weft_synced ORDER BY 1")
		if source.Plugin == "postgresql" {
			source.AwaitTrue("NOT EXISTS (SELECT FROM pg_replication_slots WHERE database = current_database() AND active)")
			rows = append(rows, source.Rows("SELECT slot_name, confirmed_flush_lsn FROM pg_replication_slots WHERE database = current_database()")...)
		}
		return rows
	}
	before := stored()
	neighbour.Exec("INSERT INTO unrelated VALUES (2)")
	dbrig.Same(t, "the differences of a quiet source", damaged, runDiff(t, "different", source.Diff(target, "--wait", "1s")...).rows)
	source.Exec("UPDATE t SET v = v + 1 WHERE id = 100")
	dbrig.Says(t, source.Diff(target, "--wait", "1s"), 4, "t behind", "is behind its source by", "may still arrive: 10", "BEHIND 1 of 2")
	dbrig.Says(t, source.Diff(target, "--wait", "0", "--all"), 4, "t different", `"key":{"id":"100"}`)
	dbrig.Same(t, "the records and slots", before, stored())

	source.SyncSays(target, 0, "1 updated", dbrig.ByLog()...)
	neighbour.Exec("INSERT INTO unrelated VALUES (3)")
	if source.Plugin == "mysql" { // the reader of PostgreSQL cannot read the log anyway
		source.Exec("REVOKE REPLICATION SLAVE ON *.* FROM " + readerOf(source))
	}
	reader := *source
	reader.User = readerOf(source)
	dbrig.Says(t, reader.Diff(target, "--wait", "1s"), 4, "t different", "on its way counts as a difference")
}
