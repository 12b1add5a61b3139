//go:build long

package hive

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// server returns the settings of a reader that has HiveServer2.
func (w *world) server(exportDir string) params {
	return params{"jdbcUrl": w.hive.JDBCURL(), "exportDir": exportDir}
}

// serverConfig is server for readAll.
func (w *world) serverConfig(config ReaderConfig) ReaderConfig {
	config.JDBCURL, config.ExportDir = w.hive.JDBCURL(), w.t.TempDir()
	return config
}

// wantRead wants the reader to deliver these rows.
func (w *world) wantRead(table string, config ReaderConfig, rows ...string) {
	w.t.Helper()
	got, err := w.readAll(table, w.serverConfig(config))
	must(w.t, err)
	for _, dirty := range got.dirty {
		got.rows = append(got.rows, "dirty: "+dirty.Column)
	}
	for i, row := range got.rows {
		got.rows[i] = strings.ReplaceAll(row, `"`, "")
	}
	w.want(got.rows, rows...)
}

func (w *world) wantEqual(table string) {
	w.t.Helper()
	if outcome, details := w.judge(table, w.serverConfig(ReaderConfig{})); outcome != equal {
		w.t.Errorf("%s: %s: %s", table, outcome, details)
	}
}

// textTable creates a table with these lines.
func (w *world) textTable(name, columns string, lines ...string) {
	w.tableOfLines(name, columns, "ROW FORMAT DELIMITED FIELDS TERMINATED BY '|' COLLECTION ITEMS TERMINATED BY ','", lines)
}

// tableOfLines creates an external table whose only file has these lines.
func (w *world) tableOfLines(name, columns, rowFormat string, lines []string) {
	file := rig.File(w.t, "rows", strings.Join(lines, "\n")+"\n")
	w.query(fmt.Sprintf("CREATE EXTERNAL TABLE %s (%s) %s LOCATION 'file://%s'", name, columns, rowFormat, filepath.Dir(file)))
}

func TestExportKeepsEveryValue(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		w.textTable("t", "id int, ts timestamp, d date, z timestamp with local time zone, n array<timestamp>",
			"1|1969-12-31 23:59:59.5|1582-10-10|1988-09-11 01:30:00.25 +08:00|1582-10-10 01:00:00,1988-04-17 02:30:00",
			"2|0001-01-01 00:00:00|0001-01-01|1988-09-11 01:30:00.25 +09:00",
			"3|1988-04-17 02:30:00.000001|9999-12-31|1969-12-31 23:59:58.75 UTC",
			"4|2026-03-01 10:00:00.123456789|||1969-12-31 23:59:59.5")
		w.query(`CREATE VIEW v AS SELECT id, ts, d, n, IF(id = 1, '', 'a\nb\r\001\\N') s, unhex('00ff0a5c') b, CAST(id AS tinyint) tiny, id = 1 yes,
			CAST(IF(id = 1, 'NaN', '-1e-320') AS double) x, CAST(id / 3 AS float) f, CAST('-0.000000000000000001' AS decimal(38,18)) dec1, CAST('a' AS char(3)) c,
			array('') one, array(IF(id = 1, NULL, id)) nulls, map('k', named_struct('a', d, 'b', array(1.5))) m FROM t WHERE id < 4`)
		w.wantEqual("v")
		// Hive shows the first two instants alike, because summer time ended.
		w.wantRead("", ReaderConfig{Query: "WITH a AS (SELECT * FROM t) SELECT id, z, NULL nothing, array(d) ds, ts FROM a -- all\n;", TruncateNanos: true,
			Column: []Column{{Name: "z"}, {Name: "nothing"}, {Name: "ds"}, {Name: "ts", Type: "string"}, {Name: "id", Type: "string"}}},
			"z=1988-09-10 17:30:00.250000 nothing=null ds=[1582-10-10] ts=1969-12-31 23:59:59.5 id=1",
			"z=1988-09-10 16:30:00.250000 nothing=null ds=[0001-01-01] ts=0001-01-01 00:00:00 id=2",
			"z=1969-12-31 23:59:58.750000 nothing=null ds=[9999-12-31] ts=1988-04-17 02:30:00.000001 id=3",
			"z=null nothing=null ds=[null] ts=2026-03-01 10:00:00.123456789 id=4")
		w.wantRead("t", ReaderConfig{Via: viaServer, PartitionFilter: "id = 4", Column: []Column{{Name: "n"}}}, "dirty: n")
		if _, err := w.readAll("", w.serverConfig(ReaderConfig{Query: "SELECT array(z) a FROM t"})); err == nil || !strings.Contains(err.Error(), "Hive cannot export") {
			t.Errorf("nested instants: %v", err)
		}
	})
}

// Hive 4 would write these rows into its cache of query results. Sites have the cache; the test servers do not.
func TestExportWithTheResultsCache(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		w.textTable("t", "id int", "1", "2")
		config := w.serverConfig(ReaderConfig{Query: "SELECT id FROM t WHERE id = 1 UNION ALL SELECT id FROM t WHERE id = 2"})
		config.JDBCURL += "?hive.query.results.cache.enabled=true;hive.query.results.cache.directory=" + t.TempDir() + "/cache"
		got, err := w.readAll("", config)
		must(t, err)
		w.want(got.rows, `id="1"`, `id="2"`)
	})
}

func TestExportOfTransactionalTables(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		w.query("CREATE TABLE acid (id int, name string) PARTITIONED BY (p string) STORED AS ORC TBLPROPERTIES ('transactional'='true')",
			"SET hive.exec.dynamic.partition.mode=nonstrict",
			`INSERT INTO acid PARTITION (p) VALUES (1, 'a', 'x'), (2, 'b', 'x'), (3, 'c', 'it\'s'), (4, 'd', NULL)`,
			"UPDATE acid SET name = 'new' WHERE id = 1", "DELETE FROM acid WHERE id = 2",
			"CREATE TABLE inserts (id int) TBLPROPERTIES ('transactional'='true', 'transactional_properties'='insert_only')",
			"INSERT INTO inserts VALUES (1)")
		// A failed INSERT has the write id 2. Its folder gets rows, as if a task had finished. So does that of an open one.
		if _, err := w.run("INSERT INTO inserts SELECT IF(assert_true(id = 0) IS NULL, 2, 2) FROM inserts"); err == nil {
			t.Fatal("the INSERT did not fail")
		}
		gate := newGate(t)
		open := make(chan error, 1)
		go func() {
			_, err := w.run("INSERT INTO inserts " + gate.query("inserts"))
			open <- err
		}()
		gate.await(t)
		for _, delta := range []string{"/delta_0000002_0000002_0000", "/delta_0000003_0000003_0000"} {
			must(t, os.MkdirAll(w.folder("inserts")+delta, 0o755))
			must(t, os.WriteFile(w.folder("inserts")+delta+"/000009_0", []byte("9\n"), 0o644))
		}
		w.wantRead("inserts", ReaderConfig{}, "id=1")
		gate.open()
		must(t, <-open)

		w.wantRead("acid", ReaderConfig{}, "id=1 name=new p=x", "id=3 name=c p=it's", "id=4 name=d p=null")
		w.wantRead("acid", ReaderConfig{Column: []Column{{Name: "id"}}, PartitionFilter: `p is null or p = "it's"`}, "id=3", "id=4")
		w.wantRead("acid", ReaderConfig{PartitionFilter: `p < 'a'`})
	})
}

// gate holds the first statement that uses its query. Later ones pass.
type gate struct {
	dir  string
	pipe *os.File
}

func newGate(t *testing.T) *gate {
	g := &gate{dir: t.TempDir()}
	script := fmt.Sprintf("cd %s; if mkdir first; then cat pipe >/dev/null; fi; cat\n", g.dir)
	must(t, os.WriteFile(g.dir+"/script", []byte(script), 0o644))
	must(t, syscall.Mkfifo(g.dir+"/pipe", 0o600))
	t.Cleanup(g.open)
	return g
}

func (g *gate) query(table string) string {
	return fmt.Sprintf("SELECT TRANSFORM (id) USING '/bin/sh %s/script' AS (id int) FROM %s", g.dir, table)
}

// await waits until a statement stands at the gate.
func (g *gate) await(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), rig.Timeout)
	defer cancel()
	for {
		pipe, err := os.OpenFile(g.dir+"/pipe", os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if err == nil {
			g.pipe = pipe
			return
		}
		must(t, retry.Sleep(ctx, 50*time.Millisecond))
	}
}

func (g *gate) open() { _ = g.pipe.Close() } // it may be nil or closed

func exportsIn(t *testing.T, dir, below string) []string {
	found, err := filepath.Glob(dir + "/" + exportPrefix + "*" + below)
	must(t, err)
	return found
}

func TestExportIsResumedAndRemoved(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.textTable("t", "id int", "1", "2")
	dir, out, gate, points := t.TempDir(), t.TempDir(), newGate(t), program.PointsFor(t)
	from := rig.Side{Name: "hive", Parameter: w.server(dir).And(params{"database": w.database, "query": gate.query("t")})}
	job := jobOf(from, rig.Text("file://"+out, nil))
	w.Weft(t, "plan", job.File(t), "--state-dir", w.state).Want(t, 0, "through HiveServer2, because the job has a query: INSERT OVERWRITE DIRECTORY")
	w.want(exportsIn(t, dir, ""))

	call := w.call(job, "--run-id", "killed")
	during := w.Start(t, call)
	gate.await(t)
	during.Kill(t)
	old := exportsIn(t, dir, "/*/rows")
	points.Kill(t, "run.offer.unit.before", 0)
	w.Run(t, call).Want(t, -1)
	gate.open()
	// The old statement ends late, and the table changes.
	w.query((&export{Select: "SELECT 7"}).statement("file://"+old[0]), "DROP TABLE t")
	if folders := exportsIn(t, dir, ""); len(folders) != 2 {
		t.Errorf("exports: %q", folders)
	}
	w.Weft(t, "resume", "killed", "--state-dir", w.state).Want(t, 0)
	w.want(linesIn(t, out), "1", "2")
	w.want(exportsIn(t, dir, ""))
	w.Weft(t, "verify", "killed", "--state-dir", w.state).Want(t, 0)
	parts, err := filepath.Glob(out + "/part*")
	must(t, err)
	must(t, os.WriteFile(parts[0], []byte("1\n3\n"), 0o644))
	w.Weft(t, "verify", "killed", "--state-dir", w.state).Want(t, 4, "the export of HiveServer2 was removed")

	from.Parameter["query"] = "SELECT 1 AS id"
	points.Kill(t, "run.rename.plan.before", 0)
	w.try(from, rig.Text("file://"+t.TempDir(), nil)).Want(t, -1)
	w.Weft(t, "clean", "--state-dir", w.state, "-D", "clean.runs=1ms", "--yes").Want(t, 0, "removed  export")
	w.want(exportsIn(t, dir, ""))
}

func TestReaderChoosesTheWay(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		w.textTable("t", "id int", "1", "2")
		w.query("CREATE EXTERNAL TABLE rc (id int) STORED AS RCFILE", "INSERT INTO rc SELECT * FROM t",
			"CREATE EXTERNAL TABLE footer (id int) LOCATION 'file://"+w.folder("t")+"' TBLPROPERTIES ('skip.footer.line.count'='1')",
			"CREATE EXTERNAL TABLE lzo (id int)")
		must(t, os.WriteFile(w.folder("lzo")+"/a.lzo_deflate", []byte("\x89LZO\x00"), 0o644))
		_, err := w.client.EnsureTable(t.Context(), &metastore.Table{Database: w.database, Name: "handled", Storage: w.table("t").Storage,
			Parameters: map[string]string{"storage_handler": "org.apache.hadoop.hive.ql.metadata.DefaultStorageHandler"}})
		must(t, err)
		plan := func(table string, more params) rig.Ran {
			job := jobOf(w.side(table, w.server(t.TempDir()).And(more)), rig.Text("file://"+t.TempDir(), nil))
			return w.Weft(t, "plan", job.File(t), "--state-dir", w.state)
		}
		plan("t", nil).Want(t, 0, "from the files, because")
		plan("t", params{"via": "hiveserver"}).Want(t, 0, `through HiveServer2, because the job has "via"`)
		plan("lzo", nil).Want(t, 0, "through HiveServer2, because file a.lzo_deflate")
		plan("handled", nil).Want(t, 0, "through HiveServer2, because it is stored by")
		w.refused(plan("rc", params{"via": "files"}), "RCFileInputFormat", "leave out via")
		w.refused(plan("rc", params{"jdbcUrl": ""}), "RCFileInputFormat", "hive.jdbcUrl")
		w.refused(w.try(w.side("rc", w.server(t.TempDir()+"/missing")), rig.Text("file://"+t.TempDir(), nil)), "exportDir")
		w.want(w.read("rc", w.server(t.TempDir())), "1", "2")
		w.wantRead("footer", ReaderConfig{}, "id=1")
	})
}
