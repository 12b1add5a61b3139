//go:build long

package paimon_test

import (
	_ "embed"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

var (
	//go:embed testdata/flink.xml
	flinkPom string
	//go:embed testdata/FlinkSQL.java
	flinkSQL string
)

// flink returns the rows of the queries among some statements.
func (tb *table) flink(statements ...string) []string {
	t := tb.t
	t.Helper()
	java, err := cluster.Java17Program(t.Context(), flinkPom, "FlinkSQL", flinkSQL)
	must(t, err)
	flags := []string{"-Djava.io.tmpdir=" + t.TempDir(), "--add-opens=java.base/java.util=ALL-UNNAMED", "--add-opens=java.base/java.lang=ALL-UNNAMED"}
	catalog := []string{"CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = 'file://" + tb.warehouse + "')", "USE CATALOG lake"}
	var complaints strings.Builder
	cmd := exec.CommandContext(t.Context(), java[0], slices.Concat(flags, java[1:], catalog, statements)...)
	cmd.Env, cmd.Stderr = []string{"LANG=C.UTF-8", "TZ=UTC"}, &complaints
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("Flink: %v\n%s", err, &complaints)
	}
	return strings.Split(strings.TrimSpace(string(output)), "\n")
}

func TestFlinkReadsAndUpdatesWhatWeftHasWritten(t *testing.T) {
	source, tb := newTable(t, `create {"id":"BIGINT","v":"STRING","d":"DECIMAL(5,2)","t":"TIMESTAMP(6)"}, {`+fixed+`}`,
		`write [1,"größer","1.50","2026-03-01T01:02:03.000004"], [2,"b",null,null], [3,"c",null,null]`), newTable(t)
	tb.weft("sync", source).Want(t, 0)
	source.java(`add "n", "INT"`, `write [2,"changed","-0.25",null,7], [4,"new"]`, `delete [3]`)
	tb.weft("sync", source).Want(t, 0)

	sameRows(t, "Flink", tb.flink("SELECT * FROM shop.t", "INSERT INTO shop.t (id, v) VALUES (2, 'Flink'), (3, 'back')"), []string{
		"+I[1, größer, 1.50, 2026-03-01T01:02:03.000004, null]", "+I[2, changed, -0.25, null, 7]", "+I[4, new, null, null, null]"})
	source.java(`write [2,"Flink"], [3,"back"]`)
	tb.isReadByWeft().equals(source)
}
