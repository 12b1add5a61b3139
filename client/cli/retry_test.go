package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// A scheduler repeats the same command. The old plan would count the dirty row that the source no longer has.
func TestRetrySucceedsAfterADirtyRowIsCorrected(t *testing.T) {
	for name, command := range map[string][]string{
		"a sync of many tables": {"sync", "shop", "dwh"},
		"a sync of one table":   {"sync", "shop/due", "dwh/due"},
		"a replacing copy":      {"copy", "shop", "dwh", "--replace"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.exec("CREATE TABLE due (id int PRIMARY KEY, day date)",
				"SET STATEMENT sql_mode = 'ALLOW_INVALID_DATES' FOR INSERT INTO due VALUES (1, '2026-03-05'), (2, '2026-02-30')")
			task := append(command, "--run-id", "night", "--accept-changed", "--again", "0")
			s.weft(task...).want(t, 3)
			s.weft(task...).want(t, 3, "would fail in the same way")

			s.exec("UPDATE due SET day = '2026-02-28' WHERE id = 2", "DELETE FROM orders")
			s.weft(task...).want(t, 0)
			s.has("SELECT string_agg(day::text, ' ' ORDER BY id) FROM due", "2026-03-05 2026-02-28")
			if !strings.Contains(command[1], "/") { // it had succeeded in the first try
				s.has("SELECT count(*) FROM orders", "100")
			}
			s.weft(task...).want(t, 0, "nothing was moved this time")
		})
	}
}

func TestRetryDoesNotAddRowsTwice(t *testing.T) {
	s := newShop(t)
	s.execInTarget("CREATE TABLE orders (id int CHECK (id <> 100), note text, total numeric(8,2))")
	task := []string{"copy", "shop/orders", "dwh/orders", "--append", "--run-id", "night", "--setting", "unitBytes=200", "--setting", "speed.channel=1"}
	s.weft(task...).want(t, 3)
	s.has("SELECT count(*) > 0 FROM orders", "t")
	s.weft(task...).want(t, 3, "keeps its plan", "delete them from the target")
	s.has("SELECT count(*) - count(DISTINCT id) FROM orders", "0")

	s.exec("DELETE FROM orders WHERE id = 100")
	s.execInTarget("DELETE FROM orders")
	s.weft(task...).want(t, 0)
	s.hasOrders("orders")
}

func TestRetrySucceedsAfterAnEmptiedSourceIsFilled(t *testing.T) {
	n := newNights(t)
	n.sync("/t", "2026-03-01/").want(t, 0)
	n.change("ALTER TABLE t RENAME TO kept")
	n.change("CREATE TABLE t (id integer PRIMARY KEY, day text)")
	n.sync("/t", "2026-03-02/", "--run-id", "night").want(t, 2, "E3030")
	n.change("INSERT INTO t SELECT * FROM kept")
	n.sync("/t", "2026-03-02/", "--run-id", "night").want(t, 0)
	n.wantRows("2026-03-02", 2000)
}

// The first try has created nothing in the target, not even the table of checkpoints.
func TestRetryOfARunThatWasRefused(t *testing.T) {
	t.Run("with a decision", func(t *testing.T) {
		t.Parallel()
		s := newShop(t)
		s.execInTarget("CREATE TABLE orders (id int PRIMARY KEY, note text, total numeric(8,2))", "INSERT INTO orders VALUES (-1)")
		task := []string{"sync", "shop/orders", "dwh/orders", "--run-id", "night", "--accept-changed"}
		s.weft(task...).want(t, 1, "E3031")
		s.weft(append(task, "--take-over")...).want(t, 0)
		s.hasOrders("orders")
	})
	t.Run("after an ALTER", func(t *testing.T) {
		t.Parallel()
		s := newShop(t)
		s.execInTarget("CREATE TABLE orders (id int PRIMARY KEY, note text)")
		task := []string{"copy", "shop/orders", "dwh/orders", "--run-id", "night", "--no-check"}
		s.weft(task...).want(t, 2, "total")
		s.execInTarget("ALTER TABLE orders ADD total numeric(8,2)")
		s.weft(task...).want(t, 0)
		s.hasOrders("orders")
	})
}

func TestRetryOfASyncWhoseCommitWasRefused(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"/t", ""} {
		n := newNights(t)
		n.change("CREATE TABLE child (id integer PRIMARY KEY, t integer REFERENCES t)")
		n.mirror("sync", table).want(t, 0)
		n.change("ATTACH '" + n.dir + "/mirror.db' AS mirror; CREATE TRIGGER mirror.closed BEFORE INSERT ON t WHEN NEW.day = 'never' " +
			"BEGIN SELECT RAISE(ABORT, 'wrong day'); END; DETACH mirror")
		n.change("INSERT INTO t VALUES (2001, 'never'); INSERT INTO child VALUES (1, 2001)")
		n.mirror("sync", table, "--run-id=night").want(t, 1, "wrong day")
		n.mirror("sync", table, "--run-id=night").want(t, 1, "wrong day")

		n.change("UPDATE t SET day = '2026-03-02' WHERE id = 2001")
		n.mirror("sync", table, "--run-id=night").want(t, 0, "2000 unchanged")
		weftAt(t, n.dir, nil, "diff", "sqlite://"+n.dir+"/shop.db"+table, "sqlite://"+n.dir+"/mirror.db"+table).want(t, 0)
	}
}

// failOnce lets a copy of t fail after its plan, by a time limit that the next command lacks.
func (n *nights) failOnce(args ...string) {
	n.t.Helper()
	n.weft(append(args, "--setting=speed.record=500", "--setting=unitInterval=1s", "--setting=timeout.run=3s")...).want(n.t, 10)
}

func TestRetryOfAnOldNightKeepsTheNewerRows(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]string{"one table": "/t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNights(t)
			n.change("INSERT INTO t SELECT id + 2000, day FROM t")
			source, target := "sqlite://"+n.dir+"/shop.db"+table, "sqlite://"+n.dir+"/mirror.db"+table
			night := func(run string) []string { return []string{"copy", source, target, "--replace", "--run-id", run} }
			n.failOnce(night("monday")...)
			n.change("UPDATE t SET day = '2026-03-02'")
			n.weft(night("tuesday")...).want(t, 0)

			n.weft("resume", "monday").want(t, 1, "run tuesday has replaced the target since", "--from-scratch")
			n.weft(night("monday")...).want(t, 0)
			weftAt(t, n.dir, nil, "diff", source, target).want(t, 0)
		})
	}
}

func TestRetryOfAnOvertakenIncrement(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("INSERT INTO t SELECT id + 2000, day FROM t")
	night := func(run string) []string {
		return []string{"copy", "sqlite://" + n.dir + "/shop.db/t", n.dir + "/out/", "--format=csv", "--incremental=id", "--run-id", run}
	}
	n.failOnce(night("monday")...)
	n.weft(night("tuesday")...).want(t, 0)
	n.change("INSERT INTO t VALUES (4001, '2026-03-02')")
	n.weft(night("monday")...).want(t, 0, "is planned again")
	n.wantRows("out", 4001)
}

func TestClearedCopyReplacesItsOwnFiles(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	load := func(key string) ran {
		return n.weft("copy", "sqlite://"+n.dir+"/shop.db/t", n.dir+"/out/", "--format=csv", "--run-id=monday", "--again", key)
	}
	load("0").want(t, 0)
	n.change("DELETE FROM t WHERE id = 1")
	load("1").want(t, 0)
	n.wantRows("out", 1999)

	write(t, n.dir+"/out/t/foreign.csv", "1,2026-03-01\n")
	load("2").want(t, 1, "E3005")
	n.wantRows("out", 2000)
}

func TestHintRestoresTheDeletedDayOfAnIncrement(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	night := func(day string, flags ...string) ran {
		return n.weft(append([]string{"copy", "sqlite://" + n.dir + "/shop.db/t", n.dir + "/" + day + "/", "--format=csv", "--incremental=id"}, flags...)...)
	}
	for _, day := range []string{"2026-03-01", "2026-03-02", "2026-03-03"} {
		night(day).want(t, 0)
		n.change("INSERT INTO t (day) VALUES ('" + day + "'), ('" + day + "')")
	}
	if err := os.RemoveAll(n.dir + "/2026-03-02"); err != nil {
		t.Fatal(err)
	}
	night("2026-03-02").want(t, 2, "a new run with --from 2000 --until 2002 --accept-deleted reads")
	night("2026-03-02", "--from", "2000", "--until", "2002", "--accept-deleted").want(t, 0)
	n.wantRows("2026-03-02", 2)
}

func TestRetryAfterANightThatHasPartlyFailed(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("INSERT INTO t SELECT id + 2000, day FROM t")
	n.change("CREATE TABLE u (id integer PRIMARY KEY, amount integer)")
	source, target := "sqlite://"+n.dir+"/shop.db", "sqlite://"+n.dir+"/mirror.db"
	night := func(run string) []string { return []string{"copy", source, target, "--replace", "--run-id", run} }
	n.failOnce(night("monday")...)
	n.change("UPDATE t SET day = '2026-03-02'")
	n.change("INSERT INTO u VALUES (1, 'no number')")
	n.weft(night("tuesday")...).want(t, 3)

	n.weft("resume", "monday").want(t, 1, "run tuesday has replaced the target since")
	n.change("DELETE FROM u")
	n.weft(night("monday")...).want(t, 0)
	weftAt(t, n.dir, nil, "diff", source, target).want(t, 0)
}

func TestAgainRestoresTheDeletedDayOfAnIncrement(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	night := func(day string, flags ...string) ran {
		return n.weft(append([]string{"run", jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "daily", "job": {"content": [{
			"reader": {"name": "sqlite", "parameter": {"url": %q, "table": "t", "increColumn": "id"}},
			"writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": %q, "writeMode": "append"}}}]}}`, "jdbc:sqlite:"+n.dir+"/shop.db", n.dir+"/"+day)), "--run-id", day}, flags...)...)
	}
	for _, day := range []string{"2026-03-01", "2026-03-02", "2026-03-03"} {
		night(day).want(t, 0)
		n.change("INSERT INTO t (day) VALUES ('" + day + "'), ('" + day + "')")
	}
	if err := os.RemoveAll(n.dir + "/2026-03-02"); err != nil {
		t.Fatal(err)
	}
	night("2026-03-02", "--again", "1").want(t, 1, "are gone from the target", "--accept-deleted")
	night("2026-03-02", "--again", "1", "--accept-deleted").want(t, 0)
	if got := linesBelow(t, n.dir+"/2026-03-02"); got != 2 {
		t.Errorf("the day has %d rows, want 2", got)
	}
}

func TestAgainDoesNotDoubleAReplayedRow(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer PRIMARY KEY, amount integer); INSERT INTO u VALUES (1, 5), (2, 'no number')")
	load := func(run string, flags ...string) ran {
		return n.weft(append([]string{"copy", "sqlite://" + n.dir + "/shop.db/u", n.dir + "/" + run + "/", "--format=csv", "--append", "--run-id", run}, flags...)...)
	}
	const limit = "--setting=errorLimit.record=1"
	load("succeeded", limit).want(t, 0)
	load("failed").want(t, 3)
	for _, run := range []string{"succeeded", "failed"} {
		write(t, n.dir+"/"+run+".csv", "id,amount\n2,6\n")
		n.weft("dirty", run, "--replay", "--export", n.dir+"/"+run+".csv").want(t, 0)
	}
	n.change("UPDATE u SET amount = 6 WHERE id = 2")

	load("succeeded", limit, "--again=1").want(t, 1, "weft dirty --replay would be duplicated", "--accept-deleted")
	load("succeeded", limit, "--again=1", "--accept-deleted").want(t, 0, "2 written")
	load("succeeded", limit, "--again=2").want(t, 0, "2 written")
	load("failed").want(t, 3, "keeps its plan", "weft dirty --replay would be duplicated")
	load("failed", limit).want(t, 0, "1 written")
}

func TestRetryDoesNotDoubleARowThatWasReplayedIntoATable(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer, amount integer); INSERT INTO u VALUES (2, 'no number')")
	load := func() ran { return n.mirror("copy", "/u", "--append", "--run-id=night") }
	load().want(t, 3)
	n.weft("dirty", "night", "--replay", "--export", write(t, n.dir+"/repaired.csv", "id,amount\n2,6\n")).want(t, 0)
	n.weft("run", n.dir+"/repaired-replay.json").want(t, 0, "1 written")
	n.change("UPDATE u SET amount = 6")

	load().want(t, 3, "keeps its plan", "weft dirty --replay would be duplicated")
	weftAt(t, n.dir, nil, "diff", "sqlite://"+n.dir+"/shop.db/u", "sqlite://"+n.dir+"/mirror.db/u").want(t, 0)
}

// Sunday's commit fails after it has replaced the rows, and Monday's before that.
func TestRetryOfACommitThatALaterNightHasOvertaken(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]string{"one table": "/t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNights(t)
			source, target := "sqlite://"+n.dir+"/shop.db"+table, "sqlite://"+n.dir+"/mirror.db"+table
			inTarget := func(statement string) {
				n.change("ATTACH '" + n.dir + "/mirror.db' AS mirror; " + statement + "; DETACH mirror")
			}
			night := func(run string) ran {
				return n.weft("copy", source, target, "--replace", "--writer=postSql=DELETE FROM later", "--run-id", run)
			}
			night("sunday").want(t, 1, "postSql")
			inTarget("CREATE TABLE mirror.later (id); CREATE TRIGGER mirror.closed BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, 'closed'); END")
			night("monday").want(t, 1, "in the place of")
			inTarget("DROP TRIGGER mirror.closed")
			n.change("UPDATE t SET day = '2026-03-02'")
			night("tuesday").want(t, 0)

			n.weft("resume", "sunday").want(t, 0)
			n.weft("resume", "monday").want(t, 1, "run tuesday has replaced the target since")
			night("monday").want(t, 0, "again")
			weftAt(t, n.dir, nil, "diff", source, target).want(t, 0)
		})
	}
}

// Each run encrypts the password of the target with its own key.
func TestRetryFindsTheLaterRunOfATargetWithAPassword(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	night := func(run string) ran { return s.weft("copy", "shop/orders", "dwh/orders", "--replace", "--run-id", run) }
	night("sunday").want(t, 0)
	s.execInTarget("CREATE TABLE items (id int REFERENCES orders)", "INSERT INTO items VALUES (100)")
	s.exec("UPDATE orders SET id = 101 WHERE id = 100")
	night("monday").want(t, 1, "the table has its old rows")
	s.execInTarget("DROP TABLE items")
	s.exec("UPDATE orders SET id = 100 WHERE id = 101")
	night("tuesday").want(t, 0)

	s.weft("resume", "monday").want(t, 1, "run tuesday has replaced the target since")
	night("monday").want(t, 0, "planned again")
	s.has("SELECT count(*) || ' ' || max(id) FROM orders", "100 100")
}

func TestOvertakenCommitOfFilesIsRefused(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"copy t.csv --replace", "sync t.csv", "copy out/ --replace --format=csv"} {
		n, words := newNights(t), strings.Fields(command)
		night := func(run string) ran {
			return n.weft(append([]string{words[0], "sqlite://" + n.dir + "/shop.db/t", n.dir + "/" + words[1], "--run-id", run}, words[2:]...)...)
		}
		night("monday").want(t, 0)
		// After a kill within the commit, neither a result nor a ledger says that the run has ended.
		for _, name := range []string{"/state/runs/monday/result.json", "/state/ledgers", "/out/.weft-ledger-t"} {
			if err := os.RemoveAll(n.dir + name); err != nil {
				t.Fatal(err)
			}
		}
		night("tuesday").want(t, 0)
		night("monday").want(t, 1, "run tuesday has replaced the target since", "a new --run-id")
	}
}

func TestRefusedAgainKeepsTheSuccess(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		table, target string
		flags         []string
		// change is a statement for the source, and foreign a file for the target.
		change, foreign string
		code            int
		refusal         string
	}{
		"a single file":  {table: "/t", target: "DIR/t.csv", code: 1, refusal: "is not empty"},
		"a foreign file": {table: "/t", target: "DIR/out/", flags: []string{"--format=csv"}, foreign: "/out/t/foreign.csv", code: 1, refusal: "E3005"},
		"many tables":    {target: "DIR/out/", flags: []string{"--format=csv"}, foreign: "/out/t/foreign.csv", code: 1, refusal: "E3005"},
		"a new column": {table: "/t", target: "sqlite://DIR/mirror.db/t", flags: []string{"--upsert", "--writer=schemaChange=fail"},
			change: "ALTER TABLE t ADD added text", code: 2, refusal: "added"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNights(t)
			load := func(flags ...string) ran {
				command := []string{"copy", "sqlite://" + n.dir + "/shop.db" + tt.table, strings.Replace(tt.target, "DIR", n.dir, 1), "--run-id=monday"}
				return n.weft(slices.Concat(command, tt.flags, flags)...)
			}
			load().want(t, 0)
			if tt.change != "" {
				n.change(tt.change)
			}
			if tt.foreign != "" {
				write(t, n.dir+tt.foreign, "id,day\n1,2026-03-01\n")
			}
			load("--again=1").want(t, tt.code, tt.refusal)
			load().want(t, 0, "nothing was moved this time")
		})
	}
}

func TestAgainNeedsAnEmptyTargetButForItsOwnFiles(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	load := func(key string) ran {
		return n.weft("copy", "sqlite://"+n.dir+"/shop.db/t", n.dir+"/out/", "--format=csv", "--append", "--setting=requireEmptyTarget=true",
			"--run-id=monday", "--again", key)
	}
	load("0").want(t, 0)
	load("1").want(t, 0)
	write(t, n.dir+"/out/t/foreign.csv", "id,day\n1,2026-03-01\n")
	load("2").want(t, 1, "is not empty")
}

func TestRetryDoesNotReplaceTheRowsOfANewerSource(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("INSERT INTO t SELECT id + 2000, day FROM t")
	night := func(run, condition string) []string {
		return []string{"copy", "sqlite://" + n.dir + "/shop.db/t", "sqlite://" + n.dir + "/mirror.db/t", "--replace", "--name=latest", "--where", condition, "--run-id", run}
	}
	n.failOnce(night("monday", "id > 0")...)
	n.weft(night("tuesday", "id <= 10")...).want(t, 0)
	n.weft(night("monday", "id > 0")...).want(t, 1, "run tuesday has replaced the target since")
	n.wantEachRowOnce(10)
}

func TestAppendThatDeletesSomeRowsResumesAfterALaterRun(t *testing.T) {
	t.Parallel()
	for _, statement := range []string{"DELETE FROM t WHERE day < '2020-01-01'", "DELETE FROM t WHERE day = 'never'"} {
		n := newKeylessNights(t)
		night := func(run, condition string) []string {
			return []string{"--append", "--name=nightly", "--writer", "preSql=" + statement, "--where", condition, "--run-id", run}
		}
		n.failAt(lateID, "/t", night("monday", "id < 9500")...)
		n.mirror("copy", "/t", night("tuesday", "id >= 9500")...).want(t, 0)
		n.weft("resume", "monday").want(t, 0)
		n.wantEachRowOnce(manyRows)
	}
}
