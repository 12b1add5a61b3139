package sync

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// nightly syncs a source into two targets. The syncs into judge lose their kept plans, so they make all plans.
type nightly struct {
	*testing.T
	source, kept, judge *dbrig.Database
	home, judgeHome     string
	flags               []string
}

func newNightly(t *testing.T, source, kept, judge *dbrig.Database, flags ...string) *nightly {
	return &nightly{T: t, source: source, kept: kept, judge: judge, home: t.TempDir(), judgeHome: t.TempDir(), flags: append(flags, "--name", "nightly")}
}

func eachNightly(t *testing.T, test func(n *nightly), flags ...string) {
	for _, name := range []string{"mariadb", "postgresql"} {
		newDatabase := dbrig.Systems[name]
		t.Run(name, func(t *testing.T) { test(newNightly(t, newDatabase(t), newDatabase(t), newDatabase(t), flags...)) })
	}
}

const keptPlans = ".weft/kept-plans"

var keptLine = regexp.MustCompile(`keeps its plan.* table=(\w+)`)

// weft returns the output of a command, and the tables that have kept their plans.
func (n *nightly) weft(home string, args ...string) (out string, kept []string) {
	n.Helper()
	cmd, log := dbrig.Job{T: n.T, Home: home}.Command(append(args, "-v")...)
	var printed bytes.Buffer
	cmd.Stdout, cmd.Env = &printed, append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	if err := cmd.Run(); printed.Len() == 0 {
		n.Fatalf("weft %q ended with %v:\n%s", args, err, log)
	}
	for _, found := range keptLine.FindAllStringSubmatch(log.String(), -1) {
		kept = append(kept, found[1])
	}
	slices.Sort(kept)
	return printed.String(), kept
}

// syncInto returns the lines of the result that do not depend on the time or on the run.
func (n *nightly) syncInto(target *dbrig.Database, home string, flags []string) (result, kept []string) {
	n.Helper()
	out, kept := n.weft(home, slices.Concat([]string{"sync", n.source.URL(), target.URL(), "-o", "json"}, n.flags, flags)...)
	var r struct {
		State, Hash, Guarantee string
		Splits, Attempts       int
		Changes                map[string]int
		Outputs                []string
		Tables, Warnings       []map[string]any
	}
	if err := json.Unmarshal([]byte(strings.ReplaceAll(out, target.Name, "TARGET")), &r); err != nil {
		n.Fatalf("%v:\n%s", err, out)
	}
	result = append(result, fmt.Sprint(r.State, r.Hash, r.Guarantee, r.Splits, r.Attempts, r.Changes, r.Outputs, len(r.Warnings)))
	for _, table := range r.Tables {
		delete(table, "run_id")
		delete(table, "duration_ms")
		result = append(result, fmt.Sprint(table))
	}
	return result, kept
}

// sync requires the same result and the same tables in both targets. It returns the tables that have kept their plans.
func (n *nightly) sync(flags ...string) []string {
	n.Helper()
	got, kept := n.syncInto(n.kept, n.home, flags)
	if err := os.RemoveAll(filepath.Join(n.judgeHome, keptPlans)); err != nil {
		n.Fatal(err)
	}
	want, keptByJudge := n.syncInto(n.judge, n.judgeHome, flags)
	n.requireKept(keptByJudge)
	dbrig.Same(n.T, "the result", want, got)
	dbrig.Same(n.T, "the catalog", n.judge.Catalogue(), n.kept.Catalogue())
	return kept
}

func (n *nightly) requireKept(got []string, want ...string) {
	n.Helper()
	if !slices.Equal(got, want) {
		n.Errorf("the tables %q have kept their plans, want %q", got, want)
	}
}

// settle creates the targets, and syncs until these tables keep their plans.
func (n *nightly) settle(tables ...string) {
	n.Helper()
	n.requireKept(n.sync())
	n.requireKept(n.sync())
	n.requireKept(n.sync(), tables...)
}

func (n *nightly) inTargets(statements ...string) {
	n.Helper()
	n.kept.Exec(statements...)
	n.judge.Exec(statements...)
}

func (n *nightly) pick(mysql, postgres string) string {
	if n.source.Plugin == "mysql" {
		return mysql
	}
	return postgres
}

func (n *nightly) create(table string) {
	n.source.Exec("CREATE TABLE "+table+" (id "+n.pick("int AUTO_INCREMENT", "serial")+" PRIMARY KEY, n int NOT NULL)",
		"CREATE INDEX "+table+"_n ON "+table+" (n)", "INSERT INTO "+table+" (n) VALUES (1), (2), (3)")
}

// Each table gets one change, in the source (s_) or in the target (t_). {} stands for its name.
func TestKeptPlanEndsWithEachChange(t *testing.T) {
	eachNightly(t, func(n *nightly) {
		dropIndex := n.pick("DROP INDEX {}_n ON {}", "DROP INDEX {}_n")
		changes := map[string]string{
			"idle":      "",
			"s_insert":  "INSERT INTO {} VALUES (-1, 0)",
			"s_delete":  "DELETE FROM {} WHERE id = 1",
			"s_swap":    "UPDATE {} SET n = 3 - n WHERE id < 3",
			"s_column":  "ALTER TABLE {} ADD added int",
			"s_type":    n.pick("ALTER TABLE {} MODIFY n bigint NOT NULL", "ALTER TABLE {} ALTER n TYPE bigint"),
			"s_null":    n.pick("ALTER TABLE {} MODIFY n int", "ALTER TABLE {} ALTER n DROP NOT NULL"),
			"s_default": "ALTER TABLE {} ALTER n SET DEFAULT 7",
			"s_key":     "ALTER TABLE {} DROP " + n.pick("PRIMARY KEY", "CONSTRAINT {}_pkey") + ", ADD PRIMARY KEY (id, n)",
			"s_index":   dropIndex,
			"s_comment": n.pick("ALTER TABLE {} COMMENT 'new'", "COMMENT ON COLUMN {}.n IS 'new'"),
			"s_counter": n.pick("ALTER TABLE {} AUTO_INCREMENT = 90", "SELECT setval('{}_id_seq', 90, false)"),
			"s_dropped": "DROP TABLE {}",
			"t_insert":  "INSERT INTO {} VALUES (-1, 0)",
			"t_update":  "UPDATE {} SET n = 9 WHERE id = 2",
			"t_empty":   "DELETE FROM {}",
			"t_column":  "ALTER TABLE {} DROP n",
			"t_index":   dropIndex,
			"t_counter": n.pick("ALTER TABLE {} AUTO_INCREMENT = 50", "ALTER SEQUENCE {}_id_seq RESTART"),
			"t_dropped": "DROP TABLE {}",
			"t_record":  "DELETE FROM _weft_synced WHERE name = '{}'",
			"t_design":  "DELETE FROM _weft_created WHERE name = '{}'",
			"t_killed":  `INSERT INTO _weft_checkpoint (run, split, generation, attempt, sequence, manifest) VALUES ('killed', -1, 1, 0, 0, '1 {"table":"{}"} new')`,
			"t_parent":  "CREATE TABLE child (id int, CONSTRAINT up FOREIGN KEY (id) REFERENCES {} (id))",
			"t_trigger": "CREATE TRIGGER own BEFORE UPDATE ON {} FOR EACH ROW " + n.pick("SET NEW.n = NEW.n", "EXECUTE FUNCTION suppress_redundant_updates_trigger()"),
		}
		tables := slices.Sorted(maps.Keys(changes))
		for _, table := range tables {
			n.create(table)
		}
		n.settle(tables...)
		for table, change := range changes {
			if change = strings.ReplaceAll(change, "{}", table); table[0] == 's' {
				n.source.Exec(change)
			} else if table[0] == 't' {
				n.inTargets(change)
			}
		}
		n.create("added")
		n.requireKept(n.sync(), "idle")
		for _, table := range slices.DeleteFunc(tables, func(table string) bool { return table == "s_dropped" }) {
			n.source.Equals(n.kept, "SELECT * FROM "+table+" ORDER BY id")
		}
		n.kept.Expect("SELECT run, split, manifest FROM _weft_checkpoint WHERE split <> -2")      // that split has the ledgers
		n.kept.Expect("SELECT count(*) FROM _weft_checkpoint WHERE split = -2", n.pick("1", "0")) // a sync leaves no ledger for each table
		n.kept.Exec("INSERT INTO s_counter (n) VALUES (0)", "INSERT INTO t_counter (n) VALUES (0)")
		n.kept.Expect("SELECT id FROM s_counter WHERE n = 0", "90")
		n.kept.Expect("SELECT id FROM t_counter WHERE n = 0", n.pick("50", "4"))
	}, "--with", "indexes,identity,defaults")
}

func TestKeptPlanEndsWithItsJob(t *testing.T) {
	eachNightly(t, func(n *nightly) {
		n.create("t")
		n.settle("t")
		n.requireKept(n.sync("--with", "indexes"))
		n.requireKept(n.sync("--where", "id > 1"))
		n.kept.Expect("SELECT id FROM t ORDER BY id", "2", "3")
		n.requireKept(n.sync("--where", "id > 1"))
		n.requireKept(n.sync("--where", "id > 1"), "t")
		n.requireKept(n.sync("--where", "id > 1", "--column", "n=n * 0"))
		n.kept.Expect("SELECT n FROM t", "0", "0")
	})
}

// A label of an enum is no part of the table in PostgreSQL.
func TestKeptPlanEndsWithANewLabel(t *testing.T) {
	n := newNightly(t, dbrig.NewPostgres(t), dbrig.NewMariaDB(t), dbrig.NewMariaDB(t))
	n.source.Exec("CREATE TYPE mood AS ENUM ('sad')", "CREATE TABLE t (id int PRIMARY KEY, m mood)", "INSERT INTO t VALUES (1, 'sad')")
	n.settle("t")
	n.source.Exec("ALTER TYPE mood ADD VALUE 'confident'")
	n.requireKept(n.sync())
}

func TestKeptPlansAreOnlyACache(t *testing.T) {
	n := newNightly(t, dbrig.NewPostgres(t), dbrig.NewPostgres(t), dbrig.NewPostgres(t))
	n.create("t")
	n.settle("t")
	files := dbrig.Must(filepath.Glob(filepath.Join(n.home, keptPlans, "*")))(t)
	if len(files) != 1 {
		t.Fatalf("the kept plans are in %q", files)
	}
	for _, damage := range []func([]byte) []byte{
		func(text []byte) []byte { return text[:len(text)/2] },
		func(text []byte) []byte { return slices.Concat(text[:100], []byte("AAAAAAAA"), text[108:]) },
	} {
		if err := os.WriteFile(files[0], damage(dbrig.Must(os.ReadFile(files[0]))(t)), 0o600); err != nil {
			t.Fatal(err)
		}
		n.requireKept(n.sync())
		n.requireKept(n.sync(), "t")
	}
	n.weft(n.home, "retire", "nightly", "--yes")
	if _, err := os.Stat(files[0]); !os.IsNotExist(err) {
		t.Errorf("weft retire has left the kept plans: %v", err)
	}
}

// A kill before the results leaves a run folder with a kept plan. The resumed run must see what has changed since.
func TestRunContinuesWithAKeptPlan(t *testing.T) {
	eachNightly(t, func(n *nightly) {
		n.create("t")
		n.settle("t")
		_, kept := n.syncInto(n.kept, n.home, []string{"--run-id", "killed"})
		n.requireKept(kept, "t")
		for _, command := range [][]string{{"verify", "killed"}, {"status", "killed", "--table", "t"}} {
			if out, _ := n.weft(n.home, append(command, "-o", "json")...); !strings.Contains(out, `"exit_code":0`) {
				n.Errorf("weft %q says:\n%s", command, out)
			}
		}
		run := filepath.Join(n.home, ".weft", "runs", "killed")
		for _, file := range append(dbrig.Must(filepath.Glob(run+"/tables/*/result.json"))(n.T), run+"/result.json") {
			if err := os.Remove(file); err != nil {
				n.Fatal(err)
			}
		}
		n.source.Exec("UPDATE t SET n = 9 WHERE id = 1", "INSERT INTO t VALUES (7, 7)")
		if out, _ := n.weft(n.home, "resume", "killed"); !strings.Contains(out, "1 inserted, 1 updated, 0 deleted, 2 unchanged") {
			n.Errorf("the resumed run says:\n%s", out)
		}
		n.source.Equals(n.kept, "SELECT * FROM t ORDER BY id")
	})
}
