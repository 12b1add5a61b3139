//go:build long

package hive

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// spark runs statements in the time zone of Hive, and returns the first column of each result.
func (w *world) spark(statements ...string) (results [][]string) {
	python, err := cluster.Python(w.t.Context(), "testdata/spark.txt")
	must(w.t, err)
	javaHome, err := cluster.Java17Home(w.t.Context())
	must(w.t, err)
	script, err := filepath.Abs("testdata/spark.py")
	must(w.t, err)
	list, err := json.Marshal(append([]string{"USE " + w.database}, statements...))
	must(w.t, err)
	var stderr strings.Builder
	cmd := exec.CommandContext(w.t.Context(), python, script, w.hive.MetastoreURI(), cluster.HiveZone, string(list))
	cmd.Dir, cmd.Stderr = w.t.TempDir(), &stderr
	cmd.Env = append(os.Environ(), "TZ="+cluster.HiveZone, "SPARK_LOCAL_IP=127.0.0.1", "PYSPARK_PYTHON="+python,
		"JAVA_HOME="+javaHome, "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1")
	out, err := cmd.Output()
	if err != nil {
		w.t.Fatalf("Spark: %v\n%s", err, stderr.String())
	}
	for line := range strings.Lines(string(out)) {
		var rows []string
		must(w.t, json.Unmarshal([]byte(line), &rows))
		results = append(results, rows)
	}
	return results[1:]
}

// asInORC undoes what Spark does to the times in ORC files that java.sql.Timestamp does not have in its zone.
var asInORC = strings.NewReplacer("0002-01-01 00:00", "0001-01-01 00:00", "1582-10-25 01:00", "1582-10-15 01:00", "1988-04-17 03:30", "1988-04-17 02:30")

// Spark shows the rows of random tables as weft wrote them, and weft reads Spark's times. The client of Spark 4.0 cannot use the metastore of Hive 4.
func TestSparkShowsWhatWasWritten(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	var tables, statements []string
	var loads []load
	for _, seed := range seedsOfWriting(8, 9, 10, 11, 12, 23, 24, 25, 26, 27) {
		r := newRandomTable(seed, cluster.Hive3)
		r.kind = []string{orc, parquet}[seed%2]
		r.columns = slices.DeleteFunc(append(r.columns, randomColumn{"at", mustType("timestamp")}), func(c randomColumn) bool { return c.typ.String() == localZoneType })
		if l := w.loadRandomRows(r, true); !l.isRefused {
			tables, loads = append(tables, r.name), append(loads, l)
			statements = append(statements, "SELECT to_json(struct(*), map('timestampFormat', 'yyyy-MM-dd HH:mm:ss.SSSSSS', 'ignoreNullFields', 'false')) FROM "+r.name)
		}
	}
	if len(tables) < 5 {
		t.Fatalf("only %d tables were written", len(tables))
	}
	w.query("CREATE TABLE times (ts timestamp) STORED AS PARQUET")
	results := w.spark(append(statements, "INSERT INTO times VALUES (TIMESTAMP '2024-01-02 03:04:05')")...)
	for i, name := range tables {
		table := w.table(name)
		var shown []string
		for _, line := range results[i] {
			var row map[string]json.RawMessage
			line = strings.ReplaceAll(line, "0E-10", "0")
			if loads[i].settings["fileType"] == orc {
				line = asInORC.Replace(line)
			}
			must(t, json.Unmarshal([]byte(line), &row))
			var values []string
			for _, c := range slices.Concat(table.Storage.Columns, table.PartitionKeys) {
				n := nestedText{rest: string(row[c.Name])}
				values = append(values, c.Name+"="+n.next(mustType(c.Type), ",]}"))
			}
			shown = append(shown, strings.Join(values, " "))
		}
		if difference := loads[i].compare(nil, shown); difference != "" {
			t.Errorf("%s.%s %v: %s", w.database, name, loads[i].settings["fileType"], difference)
		}
	}

	got, err := w.readAll("times", ReaderConfig{})
	must(t, err)
	w.want(got.rows, `ts="2024-01-02 03:04:05"`)
	withoutZone := jobOf(w.side("times", nil), rig.Side{Name: "print", Parameter: params{}})
	w.Run(t, rig.Call{Args: []string{"check", "--connect", withoutZone.File(t)}}).Want(t, 0, "names no time zone")
}
