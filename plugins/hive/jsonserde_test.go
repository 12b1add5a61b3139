//go:build long

package hive

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

const (
	usualJSON    = "ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.JsonSerDe'"
	rawBytesJSON = usualJSON + " WITH SERDEPROPERTIES ('json.binary.format'='rawstring')"
)

// jsonTable creates a table that has each JSON value in a column of a type, and in a list of that type.
func (w *world) jsonTable(name, typ, rowFormat string, values ...string) {
	var lines []string
	for i, value := range values {
		lines = append(lines, fmt.Sprintf(`{"id": %d, "v": %s, "list": [%[2]s]}`, i, value))
	}
	w.tableOfLines(name, fmt.Sprintf("id int, v %s, list array<%[1]s>", typ), rowFormat, lines)
}

// Hive 4.1 has changed how JsonSerDe reads booleans, numbers and bytes.
func TestJSONFollowsTheReleaseOfHive4(t *testing.T) {
	for _, version := range []cluster.HiveVersion{cluster.Hive40, cluster.Hive4} {
		t.Run(string(version), func(t *testing.T) {
			w := newWorld(t, version)
			flags := []string{"true", "false", `"true"`, `"TRUE"`, `"False"`, `" false"`, `" FALSE"`, `"no"`, `""`, "0", "1", "-2",
				`" true"`, `"0"`, `"1"`, "0.0", "1.5"}
			blobs := []string{`"YWJj"`, `"YQ=="`}
			if version == cluster.Hive4 {
				blobs = append(blobs, `"YQ"`, `"a b!"`, `"YWJj\n"`, `"é"`, "1234", "true", "1.50")
			}
			w.jsonTable("flags", "boolean", usualJSON, flags...)
			w.jsonTable("texts", "string", usualJSON, "1.50", "100.0", "1e3", "-1.25e5", "0.0", "0.000001", "1.5e-7", "0.12345678901234567890123", "12")
			w.jsonTable("blobs", "binary", usualJSON, blobs...)
			w.jsonTable("raw_blobs", "binary", rawBytesJSON, blobs...)
			for _, table := range []string{"flags", "texts", "blobs", "raw_blobs"} {
				if outcome, details := w.judge(table, ReaderConfig{}); outcome != equal {
					t.Errorf("%s: %s: %s", table, outcome, details)
				}
			}

			w.query("CREATE EXTERNAL TABLE written (b binary) " + rawBytesJSON)
			w.move(w.newSource("CREATE TABLE t AS SELECT CAST('abcd' AS binary) AS b").side("t"), w.side("written", nil))
			w.want(w.query("SELECT CAST(b AS string) FROM written"), "abcd")
		})
	}
}
