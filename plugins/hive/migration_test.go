//go:build long

package hive

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/migrationrig"
)

// load runs weft copy or weft sync from the source's table t. Without a target table it takes all tables.
func (w *world) load(command string, s source, table string, flags ...string) rig.Ran {
	w.t.Helper()
	from, to := "mysql://test@"+w.DB.Addr()+"/"+s.schema, "hive://"+w.hive.MetastoreAddr+"/"+w.database
	if table != "" {
		from, to = from+"/t", to+"/"+table
	}
	password := "--reader=password=file:" + rig.File(w.t, "password", "test")
	return w.Weft(w.t, append([]string{command, from, to, password, "--state-dir", w.t.TempDir()}, flags...)...)
}

func (w *world) acidFlags() []string {
	return []string{"--writer=create=managed", `--writer=properties={"transactional": "true"}`, "--writer=jdbcUrl=" + w.hive.JDBCURL()}
}

// A killed run is not resumed: the next one finds what it has left, and perhaps another migration.
func TestRandomMigrations(t *testing.T) {
	seed := testenv.Seed(t)
	moments := []string{"alter.table.before", "alter.table.after", "rename.commit.after", "rename.replaced.after", "rename.data.after"}
	for i, tt := range []struct {
		version cluster.HiveVersion
		flags   string
	}{
		{cluster.Hive4, "--format=orc"},
		{cluster.Hive3, "--format=parquet --writer=commit=switch"},
		{cluster.Hive3, "--format=text --partition=p --column=p=part>9"},
		{cluster.Hive4, "--writer=commit=switch --partition=p --column=p=part>9"},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			w, first, flags := newWorld(t, tt.version), newWorld(t, tt.version), strings.Fields(tt.flags)
			points, random := program.PointsFor(t), rand.New(rand.NewPCG(seed, uint64(i)))
			app := migrationrig.New(seed+uint64(i), migrationrig.MySQL)
			s := w.newSource(app.Create()...)
			w.load("sync", s, "", flags...).Want(t, 0)
			for range 4 {
				s.exec(app.Migrate()...)
				moment := "sync." + moments[random.IntN(len(moments))]
				points.Kill(t, moment, 0)
				ran := w.load("sync", s, "", flags...)
				points.Disarm(t)
				if !points.Hit(moment) {
					ran.Want(t, 0)
				} else if random.IntN(2) == 0 {
					w.load("sync", s, "", flags...).Want(t, 0)
				}
			}
			w.load("sync", s, "", append(flags, "--prune")...).Want(t, 0)
			first.load("sync", s, "", flags...).Want(t, 0)
			for _, table := range migrationrig.Tables {
				all := func(w *world) []string {
					return append(w.query("SELECT * FROM "+table), w.shape(table), w.table(table).Parameters["comment"])
				}
				w.want(all(w), all(first)...)
			}
		})
	}
}

// After a kill a query shows the old rows, the new ones or none. The same run then ends the commit.
func TestKilledInARebuild(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	points := program.PointsFor(t)
	for i, tt := range []struct{ commit, partition, side, shown string }{
		{commitRename, "", "before", ""},
		{commitRename, "id", "after", ""},
		{commitSwitch, "", "before", "old"},
		{commitSwitch, "", "after", "8"},
		{commitSwitch, "id", "before", ""},
		{commitSwitch, "id", "after", ""},
	} {
		table := fmt.Sprint("t", i)
		s := w.newSource("CREATE TABLE t (id int PRIMARY KEY, c varchar(9))", "INSERT INTO t VALUES (1, 'old')")
		to := w.side(table, params{"writeMode": "sync", "commit": tt.commit, "partition": tt.partition})
		w.move(s.side("t"), to)
		s.exec("UPDATE t SET c = '8'", "ALTER TABLE t MODIFY c int")
		call := w.call(jobOf(s.side("t"), to), "--run-id", table)
		points.Kill(t, "run.alter.table."+tt.side, 0)
		w.Run(t, call).Want(t, -1)
		w.want(w.query("SELECT c FROM "+table), strings.Fields(tt.shown)...)
		points.Kill(t, "run.rename.result.before", 0)
		w.Run(t, call).Want(t, -1)
		w.Run(t, call).Want(t, 0)
		w.want(w.query("SELECT c DIV 2 FROM "+table), "4")
	}
}

func TestRebuildKeepsWhatTheUserHasMade(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	s := w.newSource("CREATE TABLE t (id int PRIMARY KEY, gone int, c varchar(9), flag tinyint)", "INSERT INTO t VALUES (1, 2, '7', 1)")
	w.load("copy", s, "t", "--type=flag=boolean").Want(t, 0)
	w.query("ALTER TABLE t ADD COLUMNS (mine date)", "ALTER TABLE t CHANGE id id bigint COMMENT 'mine'",
		"ALTER TABLE t SET TBLPROPERTIES ('team'='sales')", "CREATE VIEW v AS SELECT c FROM t")
	s.exec("ALTER TABLE t DROP gone, MODIFY c int, MODIFY id int COMMENT 'theirs'")
	w.load("copy", s, "t", "--replace", "--dry-run").Want(t, 0, "CHANGE COLUMN `c` `c` int")
	w.load("copy", s, "t", "--replace").Want(t, 0)
	w.want(w.query("SELECT * FROM t"), "1|NULL|7|true|NULL")
	w.load("copy", s, "t", "--replace", "--prune").Want(t, 0)
	w.want(append(w.query("SELECT * FROM v"), w.shape("t"), w.table("t").Parameters["team"]),
		"7", "id bigint COMMENT 'mine', c int, flag boolean, mine date; key [id]; not null [id]", "sales")

	// A table of the user needs a decision. One of weft 0.4.0 keeps what weft may not have made.
	const columns = " (c date, mine int, id string) STORED AS ORC"
	w.query("CREATE TABLE theirs"+columns, "CREATE TABLE released"+columns+" TBLPROPERTIES ('weft.created'='true')")
	w.refused(w.load("sync", s, "theirs"), "--rebuild t")
	w.query("GRANT SELECT ON theirs TO ROLE public")
	w.load("sync", s, "theirs", "--rebuild=t").Want(t, 0)
	if grants := w.query("SHOW GRANT ROLE public ON TABLE theirs"); len(grants) != 1 {
		t.Errorf("the table has the grants %q", grants)
	}
	w.load("sync", s, "released", "--prune").Want(t, 0)
	w.want(append(w.query("SELECT * FROM theirs"), w.shape("theirs"), w.shape("released")), "1|7|1|NULL",
		"id int, c int, flag tinyint, mine int; key [id]; not null [id]", "c int, mine int, id string, flag tinyint; key [id]; not null [id]")
}

func TestRebuildOfATransactionalTable(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	s := w.newSource("CREATE TABLE t (id int PRIMARY KEY, c varchar(9))", "INSERT INTO t VALUES (1, '7')")
	w.load("sync", s, "t", w.acidFlags()...).Want(t, 0)
	s.exec("ALTER TABLE t MODIFY c int")
	w.load("sync", s, "t", append(w.acidFlags(), "--rebuild=t")...).Want(t, 0)
	w.want(append(w.query("SELECT * FROM t"), w.shape("t")), "1|7", "id int, c int; key [id]; not null [id]")
}

func TestRewriteKeepsAColumnThatOnlyTheFilesHave(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	s := w.newSource("CREATE TABLE t (id int, c int, old int)", "INSERT INTO t VALUES (1, 2, 3)")
	night := func(day string) rig.Ran { return w.load("sync", s, "t", "--format=parquet", "--partition=dt="+day) }
	night("1").Want(t, 0)
	w.query("ALTER TABLE t CHANGE old renamed int CASCADE")
	s.exec("ALTER TABLE t DROP old, MODIFY c varchar(9)")
	w.refused(night("2"), "add that column")
	w.query("ALTER TABLE t ADD COLUMNS (old int) CASCADE")
	night("2").Want(t, 0)
	w.want(w.query("SELECT dt, c, old FROM t"), "1|2|3", "2|2|NULL")
}

func TestOlderPartitionsKeepTheirValues(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		points := program.PointsFor(t)
		tables := map[string][]string{orc: nil, parquet: {"--format=parquet"}, text: {"--format=text"}}
		if w.hive.Version == cluster.Hive4 {
			tables["acid"] = w.acidFlags()
		}
		s := w.newSource("CREATE TABLE t (gone int, a int, b int, c varchar(9), d int, e decimal(10,2), f double, g date, h datetime, i datetime)",
			"INSERT INTO t VALUES (0, 1, 2, 'x', 4, 5.25, 6.125, '2026-01-02', '2026-01-02 03:04:05', '2026-01-02 03:04:05')")
		sync := func(table, day string, flags ...string) rig.Ran {
			return w.load("sync", s, table, slices.Concat(tables[table], flags, []string{"--partition=dt=" + day, "--setting=timezone=" + cluster.HiveZone})...)
		}
		for table := range tables {
			sync(table, "1").Want(t, 0)
		}
		s.exec("DELETE FROM t", "ALTER TABLE t DROP gone, MODIFY a bigint, MODIFY b varchar(9), MODIFY c int, MODIFY d decimal(6,2), "+
			"MODIFY e decimal(10,4), MODIFY f decimal(12,2), MODIFY g datetime, MODIFY h text, MODIFY i date",
			"INSERT INTO t VALUES (5000000000, '01067', 8, 8.25, 8.1234, 8.1, '2026-01-03 04:05:06', 'y', '2026-01-03')")
		var queries []string
		var rows [][]string
		for table := range tables {
			isRewritten, day := table == orc || table == parquet, "2026-01-02"
			for _, side := range []string{"before", "after"} {
				points.Kill(t, "sync.alter.table."+side, 0)
				sync(table, "2").Want(t, -1)
			}
			sync(table, "3", "--prune").Want(t, 0)
			w.refused(sync(table, "3", "--rebuild=t"), "does not replace all its rows")
			isDropped := indexOf(w.table(table).Storage.Columns, "gone") < 0
			if isDropped != (table == parquet || table == orc && w.hive.Version == cluster.Hive3) {
				t.Errorf("%s has %s", table, w.shape(table))
			}
			if isRewritten {
				day += " 00:00:00"
			}
			query := "SELECT concat(a, '|', b, '|', c, '|', cast(d * 100 AS int), '|', cast(e * 10000 AS int), '|', f, '|', g, '|', h, '|', i) " +
				"FROM " + table + " WHERE b IN ('2', '01067') AND d > 3.5"
			want := []string{"1|2|x|400|52500|6.125|" + day + "|2026-01-02 03:04:05|2026-01-02 03:04:05",
				"5000000000|01067|8|825|81234|8.1|2026-01-03 04:05:06|y|2026-01-03 00:00:00"}
			t.Log(table, w.shape(table))
			w.want(w.query(query), want...)
			w.want(w.query("SET hive.fetch.task.conversion=none", query), want...) // vectorized
			queries, rows = append(queries, query), append(rows, want)
		}
		if w.hive.Version == cluster.Hive3 {
			for i, shown := range w.spark(queries...) {
				w.want(shown, rows[i]...)
			}
		}
	})
}

func TestFileThatCannotBeConvertedChangesNothing(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	s := w.newSource("CREATE TABLE t (c int, ts datetime)", "INSERT INTO t VALUES (1, NULL)")
	w.load("sync", s, "t", "--partition=dt=1").Want(t, 0)
	w.query("INSERT INTO t PARTITION (dt='2') VALUES (2, '2026-01-02 03:04:05.123456789')")
	s.exec("ALTER TABLE t MODIFY c text")
	w.refused(w.load("sync", s, "t", "--partition=dt=3"), "cannot keep exactly", "overwrite or drop that partition")
	w.want([]string{w.shape("t")}, "c int, ts timestamp; key []; not null []")
	w.query("INSERT OVERWRITE TABLE t PARTITION (dt='2') VALUES (2, NULL)")
	w.load("copy", s, "", "--append", "--partition=dt=1").Want(t, 0)
	w.want(append(w.query("SELECT c, dt FROM t"), w.shape("t")), "1|1", "1|1", "2|2", "c string, ts timestamp; key []; not null []")
}

// SET LOCATION neither creates the new folder nor moves the partitions.
func TestMovedTableGetsANewType(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	s := w.newSource("CREATE TABLE t (c int)", "INSERT INTO t VALUES (1)")
	load := func(day string) rig.Ran {
		return w.load("copy", s, "t", "--replace", "--format=parquet", "--partition=dt="+day)
	}
	load("1").Want(t, 0)
	old := w.folder("t")
	moved := old + "_moved"
	w.query("ALTER TABLE t SET LOCATION 'file:" + moved + "'")
	s.exec("ALTER TABLE t MODIFY c bigint", "UPDATE t SET c = 5000000000")
	w.refused(load("2"), "partition dt=1", "copy its files to file:"+moved+"/dt=1")

	must(t, os.CopyFS(moved+"/dt=1", os.DirFS(old+"/dt=1")))
	w.query("ALTER TABLE t PARTITION (dt='1') SET LOCATION 'file:" + moved + "/dt=1'")
	load("2").Want(t, 0)
	w.want(w.query("SELECT c, dt FROM t"), "1|1", "5000000000|2")
}

func TestHintsForOneTableAmongMany(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	s := w.newSource("CREATE TABLE t AS SELECT 1 AS id, 'x' AS dt", "CREATE TABLE other AS SELECT 2 AS id")
	w.refused(w.load("copy", s, "", "--replace", "--partition=dt=1"), `{"rename": {"dt": "source_dt"}, "optional": ["dt"]}`)
	w.load("copy", s, "", "--replace", "--partition=dt=1", "--rename=*.dt=source_dt").Want(t, 0)
	w.want(w.query("SELECT * FROM t"), "1|x|1")
	w.refused(w.load("copy", s, "quoted", "--replace", "--partition=dt=a'b"), "has a value in the job and a column")

	// The owner's column takes the texts that are numbers. So it keeps its type, and another text makes its row dirty.
	w.query("CREATE TABLE numbers (id int, source_dt int) PARTITIONED BY (dt string) STORED AS ORC")
	w.load("sync", s, "numbers", "--partition=dt=1", "--rename=dt=source_dt").Want(t, 3, `"x" is no INT`)

	// No value fits this column. Dropping the table would lose its earlier days.
	w.query("CREATE TABLE own (id binary, source_dt string) PARTITIONED BY (dt string) STORED AS ORC",
		"INSERT INTO own PARTITION (dt='0') VALUES (NULL, '0')")
	w.refused(w.load("sync", s, "own", "--partition=dt=1", "--rename=dt=source_dt"), "copy its rows into a new table")
}

func TestVanishedTables(t *testing.T) {
	whole, daily := newWorld(t, cluster.Hive3), newWorld(t, cluster.Hive3)
	s := whole.newSource("CREATE TABLE t AS SELECT 1 AS id", "CREATE TABLE gone AS SELECT 2 AS id")
	whole.load("sync", s, "").Want(t, 0)
	daily.load("sync", s, "", "--partition=dt=1", "--format=text").Want(t, 0)
	whole.query("CREATE TABLE mine (id int)")
	folder := whole.folder("gone")
	s.exec("DROP TABLE gone")
	daily.load("sync", s, "", "--partition=dt=2", "--prune").Want(t, 0, daily.database+".gone") // an archive
	daily.want(daily.query("SELECT * FROM gone"), "2|1")
	whole.load("sync", s, "", "--prune").Want(t, 0)
	whole.want(whole.query("SHOW TABLES"), "mine", "t")
	if left, err := os.ReadDir(folder); !os.IsNotExist(err) {
		t.Errorf("the folder of the dropped table has %v (%v)", left, err)
	}
}

// The partition of the night is new, so only the other ones have old rows.
func TestOtherPartitionsDecideAboutARename(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	for _, format := range []string{"orc", "text"} {
		s := w.newSource("CREATE TABLE t (id int PRIMARY KEY, name varchar(9), fax varchar(9))", "INSERT INTO t VALUES (1, 'Ann', 'f')")
		day := func(n string) rig.Ran {
			return w.load("copy", s, "as_"+format, "--replace", "--format="+format, "--partition=dt="+n, "--where=id = "+n)
		}
		day("1").Want(t, 0)
		s.exec("ALTER TABLE t DROP fax, ADD gift varchar(9)", "INSERT INTO t VALUES (2, 'Bob', 'g')")
		day("2").Want(t, 0)
		s.exec("ALTER TABLE t CHANGE gift card varchar(9)", "INSERT INTO t VALUES (3, 'Cy', 'h')")
		w.refused(day("3"), "--rename card=gift")
		w.want(w.query("SELECT id, fax, gift FROM as_"+format), "1|f|NULL", "2|NULL|g")
	}
}
