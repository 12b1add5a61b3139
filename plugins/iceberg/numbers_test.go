//go:build long

package iceberg_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	tb := newTable(t)
	syncrig.ProveNumbers(t, &program, &servers, syncrig.NumberTarget{Digits: 38,
		URL:   func(table string) string { return strings.TrimSuffix(tb.url(), "t") + table },
		Table: func(table string) string { return strings.TrimSuffix(tb.name, "t") + table },
		Ask: func(queries []string) []string {
			rows, err := lake.Spark(t.Context(), queries...)
			must(t, err)
			return rows
		}})
}

func TestRebuildKeepsTheNumbersOfMarkedRows(t *testing.T) {
	tb, server := newTable(t), servers.LoggedPostgres(t)
	database, err := server.NewDatabase(t.Context())
	must(t, err)
	runner, state := rig.New(t, nil, nil, &program), "--state-dir="+t.TempDir()
	syncAfter := func(statement string, flags ...string) {
		t.Helper()
		_, err := server.Query(t.Context(), database, statement)
		must(t, err)
		args := []string{"sync", "postgresql://" + cluster.DatabaseUser + "@" + server.Addr() + "/" + database + "/t", tb.url(), "--deletes=mark", state}
		runner.Start(t, rig.Call{Args: append(args, flags...), Concurrent: true, Env: []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword}}).Wait(t).Want(t, 0)
	}
	syncAfter("CREATE TABLE t AS SELECT * FROM (VALUES (1, 1 / 3.0, 'NaN'::numeric), (2, 2, 2), (3, 3, 3)) v (id, third, special)", "--key=id")
	syncAfter("DELETE FROM t WHERE id = 1", "--key=id", rebuild)
	tb.hasTypes(`["int","decimal(38, 28)","string","timestamptz"]`)
	if got := strings.Join(tb.read(), " "); !strings.Contains(got, "0.33333333333333333333") || !strings.Contains(got, "NaN") {
		t.Errorf("the marked row has lost a number: %s", got)
	}
}
