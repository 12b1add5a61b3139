package initialload

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const primaryKey = "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass AND contype = 'p'"

func TestLargeTableGetsItsKeyAfterItsRows(t *testing.T) {
	eachSource(t, func(t *testing.T, l load) {
		l.source.Exec("CREATE UNIQUE INDEX t_n ON t (n)", "CREATE TABLE child (id int PRIMARY KEY, up bigint, FOREIGN KEY (up) REFERENCES t (id))", "INSERT INTO child VALUES (1, 7)")
		if l.source.Plugin == "postgresql" {
			l.source.Exec("ALTER TABLE t RENAME CONSTRAINT t_pkey TO its_key", "COMMENT ON TABLE t IS 'large'", "COMMENT ON COLUMN t.n IS 'a number'")
		}
		built := before(l.toTarget, buildsKey, nil)
		l.Says(0, "SUCCEEDED", l.copyArgs("--with", "all")...)
		requireSome(t, built, buildsKey)
		l.source.Equals(l.target, sumOfRows)
		l.requireNoStaging("child", "t")
		l.Says(0, "", "verify", "first")

		usual := dbrig.NewPostgres(t) // an upsert needs the key from the start
		l.source.CopySays(usual, 0, "SUCCEEDED", "--with", "all", "--upsert")
		dbrig.Same(t, "catalogue", usual.Catalogue(), l.target.Catalogue())
		l.target.Expect("INSERT INTO t (n) VALUES (0) RETURNING id > "+fmt.Sprint(rows), "t")

		l.source.Exec("ALTER TABLE t ADD later int")
		l.Says(0, "SUCCEEDED", "copy", l.sourceURL, l.targetURL, "--with", "all", "--upsert")
		l.target.Expect("SELECT count(later) FROM t", "0")
	})
}

func TestEachModeCanBuildTheKeyLater(t *testing.T) {
	for _, command := range [][]string{{"copy", "--replace"}, {"sync"}, {"sync", "--by", "log"}} {
		t.Run(strings.Join(command, " "), func(t *testing.T) {
			l := newLoad(dbrig.NewLoggedPostgres(t))
			built := before(l.toTarget, buildsKey, nil)
			args := append(command, l.sourceURL, l.targetURL)
			l.Says(0, "SUCCEEDED", args...)
			requireSome(t, built, buildsKey)
			l.source.Equals(l.target, sumOfRows, primaryKey)
			l.source.Exec("UPDATE t SET n = 0 WHERE id = 5", "DELETE FROM t WHERE id = 6")
			l.Says(0, "SUCCEEDED", args...)
			l.source.Equals(l.target, sumOfRows, primaryKey)
			l.requireNoStaging("t")
		})
	}
}

// addPaddedKeys makes the key of t a text, and adds two keys that differ from others by a space at their end. It returns the
// flags for a type that takes such keys for equal.
func (l load) addPaddedKeys() []string {
	if l.source.Plugin == "mysql" {
		l.source.Exec("ALTER TABLE t MODIFY id varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin", "ANALYZE TABLE t")
	} else {
		l.source.Exec("ALTER TABLE t ALTER id DROP IDENTITY", "ALTER TABLE t ALTER id TYPE text", "ANALYZE t")
	}
	l.source.Exec("INSERT INTO t VALUES ('5 ', 5), ('6 ', 6)")
	return []string{"--type", "id=char(9)"}
}

func (l load) requireEachKeyOnce() {
	l.T.Helper()
	l.target.Expect("SELECT count(*), count(DISTINCT id), sum(n - id::int) FROM t", firstRows)
	l.target.Expect(primaryKey, "t_pkey|PRIMARY KEY (id)")
}

func TestRepeatedKeysBecomeDirtyRows(t *testing.T) {
	eachSource(t, func(t *testing.T, l load) {
		ran := l.Start(l.copyArgs(append(l.addPaddedKeys(), "--setting", "errorLimit.record=2", "-o", "json")...)...).Wait(t)
		ran.Want(t, 0, "the table is loaded again")
		if got := ran.Result(t); got.RowsRead != rows+2 || got.RowsWritten != rows || got.RowsDirty != 2 {
			t.Errorf("the summary has %+v", got)
		}
		l.requireEachKeyOnce()
		l.requireNoStaging("t")
		l.Says(0, "duplicate", "dirty", "first")
	})
}

func TestRepeatedKeysStopAtTheErrorLimit(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	out := l.Says(3, "weft resume first --error-limit", l.copyArgs(l.addPaddedKeys()...)...)
	if !regexp.MustCompile(`--error-limit [12] `).MatchString(out) { // the run may stop before the second one
		t.Errorf("the hint lacks the number of dirty rows:\n%s", out)
	}
	l.Says(0, "SUCCEEDED", "resume", "first", "--error-limit", "2")
	l.requireEachKeyOnce()
}

func TestOthersMayUseTheTableDuringTheLoad(t *testing.T) {
	for name, c := range map[string]struct{ statement, query, want string }{
		"a row":    {"INSERT INTO t VALUES (0, 5)", "SELECT n FROM t WHERE id = 0", "5"},
		"a view":   {"CREATE VIEW v AS SELECT id FROM t", "SELECT count(*) FROM v", fmt.Sprint(rows)},
		"an index": {"CREATE INDEX mine ON t (n)", "SELECT tablename FROM pg_indexes WHERE indexname = 'mine'", "t"},
		"a column": {"ALTER TABLE t ADD mine int DEFAULT 1", "SELECT sum(mine) FROM t", fmt.Sprint(rows)},
		"a grant":  {"GRANT SELECT ON t TO PUBLIC", "SELECT has_table_privilege('public', 't', 'SELECT')", "t"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoad(dbrig.NewPostgres(t))
			before(l.toTarget, buildsKey, func() { l.target.Exec(c.statement) })
			l.Says(0, "SUCCEEDED", l.copyArgs()...)
			l.source.Equals(l.target, sumOfRows+" WHERE id > 0", primaryKey)
			l.target.Expect(c.query, c.want)
			l.requireNoStaging("t")
		})
	}
}

func TestForeignRowWithAKeyOfTheLoadStopsIt(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	before(l.toTarget, buildsKey, func() { l.target.Exec("INSERT INTO t VALUES (5, 0)") })
	ran := l.Start(l.copyArgs()...).Wait(t)
	if ran.Code == 0 || !strings.Contains(ran.Stderr, "delete them, and then weft resume first") {
		t.Fatalf("the run ended with %d:\n%s", ran.Code, ran.Stderr)
	}
	l.target.Expect("DELETE FROM t RETURNING id, n", "5|0")
	l.Says(0, "SUCCEEDED", "resume", "first")
	l.source.Equals(l.target, sumOfRows)
	l.requireNoStaging("t")
}

func TestPublishedDatabaseGetsItsRowsDirectly(t *testing.T) {
	for name, statement := range map[string]string{
		"a publication": "CREATE PUBLICATION everything FOR ALL TABLES",
		"a slot":        "SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoad(dbrig.NewPostgres(t))
			l.target = dbrig.NewLoggedPostgres(t).Exec("DROP PUBLICATION weft", statement)
			l.targetURL, l.toTarget = behindProxy(l.target)
			built := before(l.toTarget, buildsKey, nil)
			l.Says(0, "slower     t: the new table is loaded with its key in place, because its database has the", l.copyArgs()...)
			l.source.Equals(l.target, sumOfRows, primaryKey)
			if built.Load() > 0 {
				t.Error("the readers of the log have got the rows of a staging table")
			}
		})
	}
}

func TestKeyThatTheServerMayNotSortIsKeptInPlace(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	for _, setting := range []string{"temp_file_limit = 100", "maintenance_work_mem = 1024"} {
		l.target.Exec("DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET " + setting + "', current_database()); END $$")
	}
	l.Says(0, "the table is loaded again", l.copyArgs()...)
	l.source.Equals(l.target, sumOfRows, primaryKey)
}

func TestIdentityGrowsWithItsColumn(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.source.Exec("ALTER TABLE t ALTER id TYPE int", "ANALYZE t")
	built := before(l.toTarget, buildsKey, nil)
	l.Says(0, "SUCCEEDED", l.copyArgs("--with", "all")...)
	requireSome(t, built, buildsKey)
	for _, d := range []*dbrig.Database{l.source, l.target} {
		d.Exec("ALTER TABLE t ALTER id TYPE bigint")
	}
	l.source.Equals(l.target, "SELECT data_type, max_value FROM pg_sequences")
}

// killAtStep kills a copy while its nth step is on the way to the target. It reports false if the copy has fewer steps.
func (l load) killAtStep(n int64, flags ...string) bool {
	var steps atomic.Int64
	started := make(chan *rig.Running, 1)
	l.toTarget.BeforeRequest(func(piece []byte) {
		isStep := dbrig.DDLStep.Match(piece) || bytes.Contains(piece, []byte("COMMIT"))
		if isStep && steps.Add(1) == n {
			(<-started).Kill(l.T)
		}
	})
	running := l.Start(l.copyArgs(flags...)...)
	started <- running
	ran := running.Wait(l.T)
	isKilled := steps.Load() >= n
	if !isKilled {
		ran.Want(l.T, 0)
	}
	return isKilled
}

func TestKillAtEachStepOfTheLoad(t *testing.T) {
	eachSource(t, func(t *testing.T, l load) {
		n := int64(1)
		for ; l.killAtStep(n, "--with", "all"); n++ {
			l.Says(0, "SUCCEEDED", l.copyArgs("--with", "all")...) // as a scheduler repeats it
			l.source.Equals(l.target, sumOfRows)
			l.target.Expect(primaryKey, "t_pkey|PRIMARY KEY (id)")
			l.requireNoStaging("t")
			if t.Failed() {
				t.Fatalf("the kill was at step %d", n)
			}
			l.target.Exec("DROP SCHEMA public CASCADE", "CREATE SCHEMA public")
			l.User = dbrig.NewUser(t, nil)
		}
		if n < 10 {
			t.Errorf("the run has only %d steps", n-1)
		}
	})
}

func TestNewRunFollowsAKilledLoad(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.killBefore(buildsKey)
	l.Says(0, "--give-up first", "copy", l.sourceURL, l.targetURL, "--run-id", "second")
	l.source.Equals(l.target, sumOfRows)
	if ran := l.Start("resume", "first").Wait(t); ran.Code == 0 {
		t.Errorf("the first run has succeeded too:\n%s", ran.Stderr)
	}
	l.source.Equals(l.target, sumOfRows)
}
