//go:build long

package clickhouse_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	d := newDatabase(t, current)
	syncrig.ProveNumbers(t, &program, &servers, syncrig.NumberTarget{URL: d.url, Digits: 76, WidensInPlace: true, Rewrites: true,
		Table: func(table string) string {
			if strings.Contains(d.run("SHOW CREATE TABLE "+table), "ReplacingMergeTree") {
				return table + " FINAL"
			}
			return table
		},
		Ask: func(queries []string) (rows []string) {
			for _, query := range queries {
				rows = append(rows, strings.ReplaceAll(d.run(query), "\t", "|"))
			}
			return rows
		}})
}
