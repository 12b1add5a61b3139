//go:build long

package hive

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

const idAndP = "id int, p string"

func TestWriteModes(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		into := func(mode string) rig.Side { return w.side("t", params{"partition": "p", "writeMode": mode}) }
		w.move(w.lines(idAndP, "1|a", "2|b"), into("nonConflict"))
		w.move(w.lines(idAndP, "3|b", "4|c"), into("append"))
		w.move(w.lines(idAndP, "5|c", "6|d"), into("overwrite"))
		w.refused(w.try(w.lines(idAndP, "7|e", "8|a"), into("nonConflict")), "the job needs an empty target")
		w.want(w.query("SELECT * FROM t"), "1|a", "2|b", "3|b", "5|c", "6|d")

		w.move(w.lines(idAndP), into("overwrite"))
		w.move(w.lines("id int"), w.side("t", params{"partition": "p=d", "writeMode": "overwrite"}), "--allow-mass-delete")
		w.want(w.query("SELECT * FROM t"), "1|a", "2|b", "3|b", "5|c")
		w.want(w.counts("t"), "p=a:1", "p=b:2", "p=c:1", "p=d:0")
	})
}

// Hive gives the same answers from statistics as from the files.
func TestStatistics(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		const believing, counting = "SET hive.compute.query.using.stats=true", "SET hive.compute.query.using.stats=false"
		w.move(w.lines(idAndP, "1|a", "2|b"), w.side("parts", params{"create": "managed", "partition": "p"}))
		w.move(w.lines(idAndP, "3|b"), w.side("parts", nil))
		w.want(w.counts("parts"), "p=a:1", "p=b:2")
		w.want(w.query(believing, "SELECT count(*) FROM parts"), "3")
		w.want(w.query(counting, "SELECT count(*) FROM parts"), "3")
		if w.hive.Version == cluster.Hive3 { // Hive 4 makes the table external and always counts
			if plan := strings.Join(w.query(believing, "EXPLAIN SELECT count(*) FROM parts"), "\n"); strings.Contains(plan, "TableScan") {
				t.Errorf("Hive 3 does not answer from the statistics:\n%s", plan)
			}
		}

		w.move(w.lines("id int", "1", "2"), w.side("t", params{"create": "managed", "fileType": text}))
		w.query("ANALYZE TABLE t COMPUTE STATISTICS FOR COLUMNS")
		w.move(w.lines("id int", "9"), w.side("t", nil))
		w.want(w.counts("t"), ":3")
		w.want(w.query(believing, "SELECT count(*), max(id) FROM t"), "3|9")

		must(t, os.WriteFile(w.folder("t")+"/foreign", []byte("4\n"), 0o644))
		w.move(w.lines("id int", "5"), w.side("t", nil))
		w.want(w.counts("t"), ":-1")
		w.want(w.query(believing, "SELECT count(*) FROM t"), "5")
		w.move(w.lines("id int", "6"), w.side("t", params{"writeMode": "overwrite"}))
		w.want(w.counts("t"), ":1")
	})
}

func TestPartitionValues(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		good := []string{"1|a/b=c", "2|50%2F #1?*[x]{y}", `3|it's: "中文" \+`, "4|..", "5|NULL"}
		job := jobOf(w.lines(idAndP, append(good, "6|", "7|"+strings.Repeat("/", 90), "8|blank ")...), w.side("t", params{"partition": "p"}))
		job.Setting["errorLimit"] = params{"record": 2}
		w.Run(t, w.call(job, "--run-id", "values")).Want(t, 0, "the limit is 255", "ends with a space")
		w.want(w.query("SELECT * FROM t WHERE id < 5"), good[:4]...)
		w.want(w.query("SELECT id FROM t WHERE p = '"+metastore.DefaultPartition+"'"), "5", "6")
		w.want(w.read("t", nil), append(good, "6|NULL")...)

		w.Weft(t, "verify", "values", "--state-dir", w.state).Want(t, 0)
		must(t, os.RemoveAll(w.folder("t")+"/p=.."))
		w.refused(w.Weft(t, "verify", "values", "--state-dir", w.state), "is gone")

		const typed = "id int, n int, d date, ts timestamp, price decimal(5,2), ok boolean"
		w.move(w.lines(typed, "1|-3|2026-03-01|2026-03-01 10:00:00|10.50|true"), w.side("typed", params{"partition": []string{"n", "d", "ts", "price", "ok"}}))
		w.want(w.query("SELECT id FROM typed WHERE n = -3 AND d = '2026-03-01' AND ts = '2026-03-01 10:00:00' AND price = 10.5 AND string(ok) = 'TRUE'"), "1")

		w.query("CREATE TABLE months (id int) PARTITIONED BY (m int)")
		must(t, w.client.AddPartitions(t.Context(), w.table("months"), metastore.PartitionAt("file://"+w.folder("months")+"/m=03", "03")))
		w.move(w.lines("id int, m int", "1|3"), w.side("months", nil))
		w.want(w.counts("months"), "m=03:1")

		w.query("CREATE TABLE padded (id int) PARTITIONED BY (c char(4))", "ALTER TABLE padded ADD PARTITION (c='ab')")
		w.move(w.lines("id int, c string", "1|ab"), w.side("padded", params{"writeMode": "overwrite"}))
		if counts := w.counts("padded"); len(counts) != 1 {
			t.Errorf("the partitions are %q, want the one that Hive has made", counts)
		}
		w.want(w.read("", params{"database": w.database, "table": "padded", "partitionFilter": "c = 'ab' and c = 'ab '"}), "1|ab")
	})
}

// Rows in no order still give one file for each partition, with one open file.
func TestMorePartitionsThanOpenFiles(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	var rows []string
	for i := range 40_000 {
		rows = append(rows, fmt.Sprintf("%d|%d.5|%s|%d", i, i, []string{"NULL", "", strings.Repeat("x", 900)}[i%3], i%20))
	}
	source := w.lines("id int, x double, note string, p int", rows...)
	w.refused(w.try(source, w.side("t", params{"partition": "p", "maxPartitions": 19})), "more than 19 partitions")
	w.want(w.counts("t"))

	job := jobOf(source, w.side("t", params{"maxOpenFiles": 1}))
	job.Setting["speed"] = params{"channel": 1}
	w.Run(t, w.call(job)).Want(t, 0)
	if files, err := filepath.Glob(w.folder("t") + "/p=*/part-*"); err != nil || len(files) != 20 {
		t.Errorf("%d files, %v; want 20", len(files), err)
	}
	w.want(w.read("t", nil), rows...)
}

// A run that is repeated under its id replaces its own rows, also in a partition that gets none now.
func TestRunAgain(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	to, source := w.side("t", params{"partition": "p"}), w.lines(idAndP, "2|a", "3|b")
	w.move(w.lines(idAndP, "1|a"), to)
	w.move(source, to, "--run-id", "day")
	must(t, os.WriteFile(strings.TrimPrefix(source.Parameter["path"].(string), "file://"), []byte("2|a\n3|c\n"), 0o644))
	w.move(source, to, "--run-id", "day", "--again", "2")
	w.want(w.query("SELECT * FROM t"), "1|a", "2|a", "3|c")
}

// Hive makes the same table from the printed DDL as weft does.
func TestPlanPrintsDDL(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		job := jobOf(w.lines("id long, name string", "1|a"), w.side("t", params{"fileType": text, "partition": "dt=1", "comment": "it's; new",
			"properties": params{"team": "sales"}, "column": []any{"select", params{"name": "name", "type": "varchar(9)", "comment": `a\b`}}}))
		got := w.Weft(t, "plan", job.File(t), "-o", "json")
		got.Want(t, 0)
		var plan struct{ DDL []string }
		must(t, json.Unmarshal([]byte(got.Stdout), &plan))
		describe := func() string {
			t := w.table("t")
			s := t.Storage
			return fmt.Sprint(t.Kind, s.Columns, t.PartitionKeys, s.Location, s.InputFormat, s.OutputFormat, s.Serializer, s.Parameters, t.Parameters["comment"], t.Parameters["team"])
		}
		w.query(plan.DDL...)
		want := describe()
		w.query("DROP TABLE t")
		w.Run(t, w.call(job)).Want(t, 0)
		w.want([]string{describe()}, want)

		for _, kind := range []string{createExternal, createManaged} { // Hive 4 has rules for folders in the warehouse
			w.move(w.lines("id int", "1"), w.side("", params{"table": w.database + kind, "create": kind}))
		}
	})
}

func TestWriterRefuses(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int) PARTITIONED BY (dt date)", "CREATE TABLE buckets (id int) CLUSTERED BY (id) SORTED BY (id) INTO 2 BUCKETS",
		"CREATE TABLE doubles (id double) CLUSTERED BY (id) INTO 2 BUCKETS")
	for _, tt := range []struct {
		columns string
		more    params
		want    string
	}{
		{"id int", nil, `"dt" has no value`},
		{"id int", params{"partition": "day=1"}, `"day" is no partition column`},
		{"id int", params{"partition": "dt=soon"}, `partition column "dt"`},
		{"id int", params{"partition": "dt="}, "empty value"},
		{"idd int, dt date", nil, `no column "idd"`},
		{"id int, dt boolean", nil, "cannot become"},
		{"id int, dt date", params{"column": []string{"id"}}, "the writer lists 1"},
		{"id int, dt date", params{"compress": "rar"}, "rar"},
		{"id int", params{"table": w.database + ".buckets"}, "buckets are sorted"},
		{"id int", params{"table": w.database + ".doubles"}, "has the type double"},
		{"id int", params{"database": "other"}, "but the table is in"},
		{"id int", params{"commit": "atomic"}, "rename or switch"},
		{"id int", params{"commit": "switch", "maxPartitions": 1001}, "1000 partitions at once"},
		{"id int", params{"table": w.database + ".missing", "create": "never"}, "not found"},
		{"id int", params{"table": "nowhere.t"}, "CREATE DATABASE"},
		{"id int", params{"table": "a.b/../c"}, "no name of a Hive table"},
	} {
		w.refused(w.try(w.lines(tt.columns), w.side("t", tt.more)), tt.want)
	}
	if left, err := os.ReadDir(w.folder("t")); err != nil || len(left) > 0 {
		t.Errorf("the table holds %v, %v", left, err)
	}
}

func TestJobsOfFlinkXAndDataX(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	run := func(count, writer string) {
		t.Helper()
		job := `{"job": {"setting": {"speed": {"channel": 1}}, "content": [{"writer": ` + writer + `, "reader": {"name": "streamreader", "parameter": {"sliceRecordCount": ` +
			count + `, "column": [{"type": "long", "value": "7"}, {"type": "string", "value": "a"}]}}}]}}`
		w.Run(t, rig.Call{Args: []string{"run", rig.File(t, "job.json", job)}, Env: []string{"HIVE_CONF_DIR=" + w.hive.ConfDir}}).Want(t, 0)
	}
	today := func() string { return "7|a|" + time.Now().UTC().Add(8*time.Hour).Format("20060102") }
	before := today()
	run("[1]", `{"name": "hivewriter", "parameter": {"jdbcUrl": "jdbc:hive2://`+w.hive.ServerAddr+"/"+w.database+`;auth=noSasl", "username": "", "password": "",
		"fileType": "text", "fieldDelimiter": "\u0001", "writeMode": "overwrite", "compress": "", "charsetName": "UTF-8", "partition": "pt", "partitionType": "DAY",
		"tablesColumn": "{\"flinkx\": [{\"key\": \"id\", \"type\": \"NUMBER(9,0)\", \"part\": false}, {\"key\": \"name\", \"type\": \"VARCHAR2\", \"comment\": \"who\"}]}"}}`)
	if got := w.query("SELECT * FROM flinkx"); len(got) != 1 || !slices.Contains([]string{before, today()}, got[0]) {
		t.Errorf("rows %q, want %q", got, before)
	}
	w.want([]string{fmt.Sprint(w.table("flinkx").Storage.Columns)}, "[{id int } {name string who}]")

	w.query("CREATE TABLE datax (id bigint, name string) STORED AS ORC")
	run("1", `{"name": "hdfswriter", "parameter": {"defaultFS": "file:///", "path": "`+w.folder("datax")+`", "fileName": "x", "fileType": "orc", "compress": "SNAPPY",
		"writeMode": "truncate", "fieldDelimiter": "\t", "column": [{"name": "id", "type": "BIGINT"}, {"name": "name", "type": "STRING"}]}}`)
	w.want(w.query("SELECT * FROM datax"), "7|a")
}

// Hive skips the first line of each file of such a table.
func TestTableWithHeader(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	for table, rowFormat := range map[string]string{"plain": "DELIMITED FIELDS TERMINATED BY ','", "csv": "SERDE 'org.apache.hadoop.hive.serde2.OpenCSVSerde'"} {
		w.query("CREATE TABLE " + table + " (id string, p string) ROW FORMAT " + rowFormat + " TBLPROPERTIES ('skip.header.line.count'='1')")
		w.move(w.lines(idAndP, "1|a", "2|b"), w.side(table, params{"maxFileSize": 1}))
		w.want(w.query("SELECT * FROM "+table), "1|a", "2|b")
		w.want(w.read(table, nil), "1|a", "2|b")
	}
	w.want(linesIn(t, w.folder("plain")), "id,p", "1,a", "id,p", "2,b")
}
