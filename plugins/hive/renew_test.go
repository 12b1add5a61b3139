//go:build long

package hive

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// loggedWorld is a world with a source that has a binary log.
type loggedWorld struct {
	*world
	source *sql.DB
	url    string
}

func newLoggedWorld(t *testing.T, version cluster.HiveVersion) *loggedWorld {
	w := &loggedWorld{world: newWorld(t, version)}
	w.Rig = rig.New(t, nil, shared.LoggedMariaDB(t), &program)
	var schema string
	schema, w.source = w.Schema(t)
	w.url = "mysql://test@" + w.DB.Addr() + "/" + schema
	return w
}

func (w *loggedWorld) change(statements ...string) {
	w.t.Helper()
	for _, statement := range statements {
		_, err := w.source.ExecContext(w.t.Context(), statement)
		must(w.t, err)
	}
}

// sync has a new state folder, because the target has the position.
func (w *loggedWorld) sync(flags ...string) rig.Ran {
	args := []string{"sync", w.url, "hive://" + w.hive.MetastoreAddr + "/" + w.database, "--state-dir", w.t.TempDir(),
		"--reader=password=file:" + rig.File(w.t, "password", "test")}
	return w.Weft(w.t, append(args, flags...)...)
}

// renew fails if a table is read from the source.
func (w *loggedWorld) renew(want string, flags ...string) {
	w.t.Helper()
	w.sync(append(flags, "--by=log", "--on-gap=fail")...).Want(w.t, 0, want)
}

func day(n int) string { return fmt.Sprint("--partition=dt=", n) }

func TestSyncByLogMergesThePreviousPartition(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	w.change("CREATE TABLE t (id int, k varchar(9), v int, PRIMARY KEY (k, id))", "INSERT INTO t VALUES (1, 'a', 1), (2, 'a', 2), (3, 'a', 3), (4, 'a', 4)",
		"CREATE TABLE idle (id int PRIMARY KEY)", "INSERT INTO idle VALUES (1)")
	w.renew("5 inserted", day(1))
	w.change("DELETE FROM t WHERE id = 1", "UPDATE t SET k = 'A' WHERE id = 2", "UPDATE t SET v = 30 WHERE id = 3", "INSERT INTO t VALUES (5, '', NULL)",
		"SET STATEMENT sql_log_bin = 0 FOR UPDATE t SET v = 40 WHERE id = 4") // only a read of the table would show it
	w.renew("3 inserted, 0 updated, 3 deleted, 2 unchanged", day(2))
	w.want(w.query("SELECT * FROM t"), "1|a|1|1", "2|a|2|1", "3|a|3|1", "4|a|4|1", "2|A|2|2", "3|a|30|2", "4|a|4|2", "5||NULL|2")
	w.want(w.query("SELECT * FROM idle"), "1|1", "1|2")

	// A day is repeated, in place and after it was dropped. Older days can go.
	w.change("DELETE FROM t WHERE id = 5")
	w.renew("0 inserted, 0 updated, 1 deleted, 3 unchanged", day(2))
	w.query("ALTER TABLE t DROP PARTITION (dt='2')")
	w.renew("2 inserted, 0 updated, 3 deleted, 1 unchanged", day(2))
	w.query("ALTER TABLE t DROP PARTITION (dt='1')")
	w.renew("0 inserted, 0 updated, 0 deleted, 4 unchanged", day(3))
	w.want(w.query("SELECT id, k, v FROM t WHERE dt = '3'"), "2|A|2", "3|a|30", "4|a|4")

	// Rows that weft has not written are no base.
	w.query("ALTER TABLE t DROP PARTITION (dt='2')", "INSERT INTO t PARTITION (dt='3') VALUES (9, 'foreign', 9)")
	w.refused(w.sync(day(4), "--by=log", "--on-gap=fail"), "the files or the columns of partition dt=3 have changed")
	w.sync(day(4), "--by=log").Want(t, 0)
	w.want(w.query("SELECT id, k, v FROM t WHERE dt = '4'"), "2|A|2", "3|a|30", "4|a|40")
}

func TestSyncByLogGetsPastADamagedFile(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	w.change("CREATE TABLE orc (id int PRIMARY KEY)", "INSERT INTO orc VALUES (1), (2)", "CREATE TABLE txt LIKE orc", "INSERT INTO txt VALUES (1), (2)")
	w.query("CREATE EXTERNAL TABLE txt (id int) PARTITIONED BY (dt string)")
	w.renew("4 inserted", day(1))
	// The files keep their sizes. The text has fewer rows now, and the other file is no ORC.
	for table, damage := range map[string]func(string) string{
		"orc": func(old string) string { return strings.Repeat("x", len(old)) },
		"txt": func(old string) string { return strings.Replace(old, "\n", "0", 1) },
	} {
		files, err := filepath.Glob(w.folder(table) + "/dt=1/part-*")
		must(t, err)
		old, err := os.ReadFile(files[0])
		must(t, err)
		must(t, os.WriteFile(files[0], []byte(damage(string(old))), 0o644))
	}
	w.refused(w.sync(day(2), "--by=log"), "2 of 2 tables failed", "sync again: that reads the table from the source")
	w.sync(day(2), "--by=log").Want(t, 0, "could not be read back")
	w.renew("4 unchanged", day(3))
	w.want(w.query("SELECT id FROM txt WHERE dt = '3'"), "1", "2")
}

func TestSyncByLogReadsTheSourceIfItMust(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	w.change("CREATE TABLE keyless (id varchar(9))")
	for _, table := range []string{"acid", "cut", "txt"} {
		w.change("CREATE TABLE " + table + " (id varchar(9) PRIMARY KEY)")
	}
	w.query("CREATE TABLE acid (id string) STORED AS ORC TBLPROPERTIES ('transactional'='true')",
		"CREATE EXTERNAL TABLE cut (id char(9)) STORED AS ORC", "CREATE EXTERNAL TABLE txt (id string)")
	reasons := map[string]string{"keyless": "the table has no key", "acid": "the table is transactional", "cut": "may be one in the target", "txt": "a text file"}
	for table, why := range reasons {
		flags := []string{"--by=log", "--table", table, "--writer", "jdbcUrl=" + w.hive.JDBCURL()}
		if table == "cut" {
			flags = append(flags, "--type=id=char(9)")
		}
		w.change("INSERT INTO " + table + " VALUES ('a')")
		w.sync(flags...).Want(t, 0)
		w.change("UPDATE " + table + " SET id = 'b'")
		w.sync(flags...).Want(t, 0, why)
		w.want(w.query("SELECT trim(id) FROM "+table), "b")
	}
	w.refused(w.sync("--by=id"), "a column does not tell")
}

// Hive must show the same values after three merges as after a full load.
func TestSyncByLogChangesNoValue(t *testing.T) {
	inHive3(t, func(t *testing.T, plain *world) {
		w := newLoggedWorld(t, plain.hive.Version)
		w.change(`CREATE TABLE t (id bigint unsigned, price decimal(9,3), at datetime(3), d date, region varchar(5), f float, x double, name varchar(20), c char(4),
			b varbinary(9), flag bit(1), ts timestamp(6) NULL, clock time(3), j json, e enum('a','b'), PRIMARY KEY (id, price, at, d))`,
			`INSERT INTO t VALUES (18446744073709551615, -1.5, '1500-03-01 01:02:03.004', '1500-03-01', 'cn', 0.1, 1e300, 'é\\N ', 'a', x'00ff', 1,
				'2026-03-29 02:30:00.123456', '-100:00:00.5', '{"a": [1.50]}', 'a'),
				(1, 0, '2026-10-25 02:30:00', '2026-01-01', NULL, NULL, NULL, '', '', x'', NULL, NULL, NULL, NULL, NULL)`,
			"INSERT INTO t SELECT id, price + 1, at, d, 'us', f, x, name, c, b, flag, ts, clock, j, e FROM t")
		ways := map[string][]string{"orc": nil, "parquet": {"--format=parquet", "--setting=timezone=Europe/Berlin"}, "txt": {"--format=text"},
			"routed": {"--partition=region"}, "switched": {"--writer=commit=switch"}, "masked": {"--mask=name", "--where=price < 100"}}
		for night := range 4 {
			for name, flags := range ways {
				w.renew("", append(flags, "--table=t", "--as", name, "--setting=verify=checksum")...)
			}
			w.change(fmt.Sprint("UPDATE t SET price = price + 50 WHERE region = 'us' AND ", night, " < 3"))
		}
		for name, flags := range ways {
			w.sync(append(flags, "--table=t", "--as", name+"_full")...).Want(t, 0)
			want, err := w.selectAll(name + "_full")
			must(t, err)
			got, err := w.selectAll(name)
			must(t, err)
			if len(want) < 2 {
				t.Fatalf("%s has only %q", name, want)
			}
			w.want(got, want...)
		}
	})
}

func TestNightsByLogWithKillsAndMigrations(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	random, points := rand.New(rand.NewPCG(45, 1)), program.PointsFor(t)
	w.change("CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t SELECT seq, 0 FROM seq_1_to_300")
	migrations := map[int]string{4: "ALTER TABLE t ADD note varchar(9) DEFAULT 'new'", 7: "ALTER TABLE t MODIFY v bigint", 10: "ALTER TABLE t DROP note"}
	kills := []string{"sync.rename.data.after", "sync.rename.data.before", "sync.*.commit.after"}
	for night := 1; night <= 12; night++ {
		for range 20 {
			id := random.IntN(400)
			w.change([]string{
				fmt.Sprint("DELETE FROM t WHERE id = ", id),
				fmt.Sprintf("REPLACE INTO t (id, v) VALUES (%d, %d)", id, night),
				fmt.Sprintf("UPDATE IGNORE t SET id = %d WHERE id = %d", random.IntN(400), id),
			}[random.IntN(3)])
		}
		onGap := "--on-gap=fail"
		if migration, ok := migrations[night]; ok {
			w.change(migration)
			onGap = "--on-gap=compare"
		}
		if night%2 == 0 {
			points.Kill(t, kills[night/2%len(kills)], 0)
			w.sync(day(night), "--by=log", onGap).Want(t, -1)
		}
		w.sync(day(night), "--by=log", onGap).Want(t, 0)
		var want string
		must(t, w.source.QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(id, '|', v) FROM t").Scan(&want))
		w.want(w.query(fmt.Sprintf("SELECT id, v FROM t WHERE dt = '%d'", night)), slices.Collect(strings.SplitSeq(want, ","))...)
	}
	if files, _ := filepath.Glob(w.folder("t") + "/dt=12/part-*"); len(files) != 2 {
		t.Errorf("the last night has the files %q, want one with the kept rows and one with the changed ones", files)
	}
}
