//go:build long

package hive

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestHistoryIsMergedOnYARNWithoutItsSource(t *testing.T) {
	hadoop := shared.Hadoop(t)
	h, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive3, Queries: true, DefaultFS: "hdfs://" + hadoop.NNAddr})
	must(t, err)
	t.Cleanup(func() { h.Close() })
	w := &world{Rig: rig.New(t, hadoop, shared.LoggedMariaDB(t), &program), t: t, hive: h, database: "default"}
	w.query("CREATE DATABASE changes", "CREATE DATABASE merged")
	schema, db := w.Schema(t)
	weft := func(day string, args ...string) rig.Ran {
		return w.Run(t, rig.Call{Args: append(args, "--partition=dt="+day, "--submit", "--slots=1"), Env: []string{"HIVE_CONF_DIR=" + h.ConfDir}})
	}
	change := func(statements ...string) {
		for _, statement := range statements {
			_, err := db.ExecContext(t.Context(), statement)
			must(t, err)
		}
	}
	capture := func(day string) {
		weft(day, "copy", "mysql://test@"+w.DB.Addr()+"/"+schema, "hive://changes", "--history=mergeable", "--reader=password=file:"+rig.File(t, "password", "test")).Want(t, 0)
	}
	merge := func(day string) rig.Ran {
		return weft(day, "copy", "hive://changes", "hive://merged", "--current", "--replace")
	}

	change("CREATE TABLE t (ID int, k char(2), price decimal(5,2), PRIMARY KEY (k, ID))", "INSERT INTO t VALUES (1, 'a', 1), (2, 'a', 2), (3, 'a', 3)",
		"CREATE TABLE emptied (id int PRIMARY KEY)", "INSERT INTO emptied VALUES (1)")
	capture("1")
	merge("1").Want(t, 0)
	change("DELETE FROM t WHERE id = 1", "UPDATE t SET k = 'b' WHERE id = 2", "ALTER TABLE t ADD added int", "INSERT INTO t VALUES (4, 'a', 4.5, 4)", "DELETE FROM emptied")
	capture("2")
	change("DROP TABLE t, emptied")
	merge("2").Want(t, 0)
	w.want(w.query("SELECT * FROM merged.t"), "1|a|1.00|NULL|1", "2|a|2.00|NULL|1", "3|a|3.00|NULL|1", "2|b|2.00|NULL|2", "3|a|3.00|NULL|2", "4|a|4.50|4|2")
	w.want(w.query("SELECT * FROM merged.emptied"), "1|1")
	w.query("ALTER TABLE changes.t DROP PARTITION (dt='1')")
	merge("3").Want(t, 4, "lacks the run")
}

// changedTables have a column c, its first value, the change of the second night, and the value of a new row.
var changedTables = map[string][4]string{
	"added":           {"int", "7", "ADD d int DEFAULT 5", "8"},
	"added_in_middle": {"int", "7", "ADD d int DEFAULT 5 AFTER id", "8"},
	"dropped":         {"int", "7", "DROP z", "8"},
	"renamed":         {"int", "7", "CHANGE z y varchar(9)", "8"},
	"moved":           {"varchar(9)", "'a'", "MODIFY z varchar(9) AFTER id", "'b'"},
	"int_bigint":      {"int", "7", "MODIFY c bigint", "5000000000"},
	"int_text":        {"int", "7", "MODIFY c varchar(9)", "'01067'"},
	"text_int":        {"varchar(9)", "'7'", "MODIFY c int", "8"},
	"int_decimal":     {"int", "7", "MODIFY c decimal(12,2)", "8.25"},
	"more_places":     {"decimal(10,2)", "7.25", "MODIFY c decimal(10,4)", "8.1234"},
	"double_decimal":  {"double", "7.25", "MODIFY c decimal(12,2)", "8.25"},
	"date_datetime":   {"date", "'2026-01-02'", "MODIFY c datetime", "'2026-01-03 04:05:06'"},
	"wider_key":       {"int", "7", "DROP PRIMARY KEY, ADD PRIMARY KEY (id, c)", "8"},
	"new_index":       {"int", "7", "ADD INDEX (c)", "8"},
	"new_comment":     {"int", "7", "MODIFY c int COMMENT 'count'", "8"},
	"untouched":       {"int", "7", "COMMENT ''", "8"},
}

// trailingZeros are those of a fraction, which Hive and MariaDB print differently.
var trailingZeros = regexp.MustCompile(`\.0+(\||$)|(\.\d*[1-9])0+(\||$)`)

// wantSourceIn compares the columns that a table of the source has with those of a partition.
func (w *loggedWorld) wantSourceIn(table, partition string) {
	w.t.Helper()
	var columns, rows string
	must(w.t, w.source.QueryRowContext(w.t.Context(),
		"SELECT GROUP_CONCAT(column_name) FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = ?", table).Scan(&columns))
	values := "IFNULL(" + strings.ReplaceAll(columns, ",", ", 'NULL'), IFNULL(") + ", 'NULL')"
	must(w.t, w.source.QueryRowContext(w.t.Context(), "SELECT GROUP_CONCAT(CONCAT_WS('|', "+values+")) FROM "+table).Scan(&rows))
	plain := func(rows []string) []string {
		for i, row := range rows {
			rows[i] = table + ": " + trailingZeros.ReplaceAllString(row, "$1$2$3")
		}
		return rows
	}
	w.want(plain(w.query("SELECT "+columns+" FROM "+table+" WHERE "+partition)), plain(strings.Split(rows, ","))...)
}

// history runs the first command of a night, and merge the second.
func (w *loggedWorld) history(flags ...string) rig.Ran {
	args := []string{"copy", w.url, "hive://" + w.hive.MetastoreAddr + "/" + w.database + "_log", "--history=mergeable", "--state-dir", w.state,
		"--reader=password=file:" + rig.File(w.t, "password", "test")}
	return w.Weft(w.t, append(args, flags...)...)
}

func (w *loggedWorld) merge(flags ...string) rig.Ran {
	database := "hive://" + w.hive.MetastoreAddr + "/" + w.database
	return w.Weft(w.t, append([]string{"copy", database + "_log", database, "--current", "--replace", "--state-dir", w.state}, flags...)...)
}

func TestNightsGoOnAfterEachChangeOfATable(t *testing.T) {
	ways := map[string]func(w *loggedWorld, night int){
		"by log": func(w *loggedWorld, night int) { w.sync(day(night), "--by=log").Want(w.t, 0) },
		"merged": func(w *loggedWorld, night int) {
			w.history(day(night)).Want(w.t, 0)
			w.merge(day(night)).Want(w.t, 0, "current    as of 20")
		},
	}
	for name, load := range ways {
		t.Run(name, func(t *testing.T) {
			w := newLoggedWorld(t, cluster.Hive3)
			w.query("CREATE DATABASE " + w.database + "_log")
			for table, c := range changedTables {
				w.change("CREATE TABLE "+table+" (id int PRIMARY KEY, c "+c[0]+", z varchar(9))", "INSERT INTO "+table+" VALUES (1, "+c[1]+", 'z'), (2, "+c[1]+", 'z')")
			}
			load(w, 1)
			for table, c := range changedTables {
				w.change("UPDATE "+table+" SET z = 'y'", "ALTER TABLE "+table+" "+c[2], "DELETE FROM "+table+" WHERE id = 2",
					"INSERT INTO "+table+" (id, c) VALUES (3, "+c[3]+")")
			}
			load(w, 2)
			for table, c := range changedTables {
				w.change("INSERT INTO " + table + " (id, c) VALUES (4, " + c[3] + ")")
			}
			load(w, 3)
			for table := range changedTables {
				w.wantSourceIn(table, "dt = '3'")
			}
		})
	}
}

func TestMergeRefusesAHistoryThatHasFailed(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	w.query("CREATE DATABASE " + w.database + "_log")
	w.change("CREATE TABLE good (id int PRIMARY KEY)", "CREATE TABLE idle LIKE good", "CREATE TABLE bad (id int PRIMARY KEY, d date)", "INSERT INTO bad VALUES (1, NULL)")
	w.history(day(1)).Want(t, 0)
	asOf := func(ran rig.Ran, table string) time.Time {
		return gjson.Get(ran.Stdout, `tables.#(table=="`+table+`").current_as_of`).Time()
	}
	first := w.merge(day(1), "-o", "json")
	first.Want(t, 0)

	w.change("INSERT INTO good VALUES (1)", "SET STATEMENT sql_mode = '' FOR UPDATE bad SET d = '2026-00-00'")
	w.history(day(2), "--reader=zeroDate=error").Want(t, 3)
	second := w.merge(day(2), "-o", "json")
	w.refused(second, "1 of 3 tables failed: bad", "the history is outdated, because its last run")
	for _, table := range []string{"good", "idle"} {
		if before, after := asOf(first, table), asOf(second, table); before.IsZero() || !after.After(before) {
			t.Errorf("%s was current as of %s, and is as of %s", table, before, after)
		}
	}
	w.want(w.query("SELECT dt FROM bad"), "1")

	// The log still has the wrong date.
	const asNull = "--reader=zeroDate=null"
	w.change("UPDATE bad SET d = '2026-01-01'", "ALTER TABLE bad ADD n int DEFAULT 1") // the table starts again
	w.history(day(3), asNull).Want(t, 0)
	w.merge(day(3)).Want(t, 0)
	w.wantSourceIn("bad", "dt = '3'")

	w.change("SET STATEMENT binlog_format = 'STATEMENT' FOR UPDATE bad SET n = 2")
	w.refused(w.history(day(4), asNull), "has stopped at a gap")
	w.refused(w.merge(day(4)), "1 of 3 tables failed: bad", "the history has stopped at a gap")
}
