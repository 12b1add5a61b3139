package jobload

import (
	"testing"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
)

func TestSecondRunFollowsWhatTheTargetDeclares(t *testing.T) {
	env, err := operation.New(operation.Options{Environ: []string{"HOME=" + t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	const (
		table      = `"name": "postgresql", "parameter": {"url": "postgresql://u@127.0.0.1/d", "table": "orders"`
		clickHouse = `"name": "clickhouse", "parameter": {"address": "http://127.0.0.1:8123", "database": "d", "table": "orders"`
		folder     = `"name": "txtfile", "parameter": {"path": "/data/orders", "fileFormat": "csv"`
	)
	check := func(reader, writer string, want jobledger.SecondRun) {
		t.Helper()
		text := []byte(`{"weft": 1, "job": {"content": [{"reader": {` + reader + `}}, "writer": {` + writer + `}}}]}}`)
		j, err := Load(env, "job.json", Options{Text: text})
		if err != nil {
			t.Errorf("%s: %v", writer, err)
			return
		}
		if got := SecondRunOf(env, j.Spec); got != want {
			t.Errorf("%s to %s: %d, want %d", reader, writer, got, want)
		}
		if got := Summarize(env, "job.json", text).MayAppend; got != (want != jobledger.KeepsRowsOnce) {
			t.Errorf("%s to %s: MayAppend is %v", reader, writer, got)
		}
	}
	for want, writers := range map[jobledger.SecondRun][]string{
		jobledger.DoublesRows: {table, folder, clickHouse,
			table + `, "postSql": ["ANALYZE orders"]`,
			table + `, "postSql": "DELETE FROM log"`,
			table + `, "postSql": "DELETE FROM orders WHERE dt < '2020-01-01'"`,
			table + `, "preSql": ["TRUNCATE TABLE log"]`,
			clickHouse + `, "preSql": "OPTIMIZE TABLE orders"`},
		jobledger.MayDoubleRows: {
			table + `, "preSql": "CALL prepare()"`,
			table + `, "postSql": "CALL merge_orders()"`,
			table + `, "postSql": ["INSERT INTO final SELECT * FROM orders", "TRUNCATE TABLE \"orders\""]`,
			table + `, "postSql": "DROP TABLE @table"`,
			clickHouse + `, "postSql": "OPTIMIZE TABLE orders FINAL DEDUPLICATE"`},
		jobledger.KeepsRowsOnce: {
			table + `, "preSql": "DELETE FROM orders WHERE dt = '20260301'", "postSql": "ANALYZE"`,
			table + `, "mode": "staging"`,
			table + `, "mode": "update", "updateKey": ["id"]`,
			clickHouse + `, "preSql": "ALTER TABLE orders DELETE WHERE dt = '20260301'"`,
			folder + `, "writeMode": "overwrite"`,
			folder + `, "writeMode": "nonConflict"`},
	} {
		for _, writer := range writers {
			check(table, writer, want)
		}
	}
	check(table+`, "increColumn": "id"`, table, jobledger.KeepsRowsOnce)
}
