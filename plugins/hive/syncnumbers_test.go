//go:build long

package hive

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	syncrig.ProveNumbers(t, &program, &shared, syncrig.NumberTarget{Digits: 38, Rewrites: true, HasNoKeys: true,
		URL:   func(table string) string { return "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/" + table },
		Table: func(table string) string { return w.database + "." + table },
		Ask: func(queries []string) (lines []string) {
			for _, query := range queries {
				rows, err := w.hive.Query(t.Context(), query)
				must(t, err)
				for _, row := range rows {
					lines = append(lines, strings.Join(row, "|"))
				}
			}
			return lines
		}})
}
