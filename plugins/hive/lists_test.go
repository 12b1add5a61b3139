//go:build long

package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func (w *world) arrays(flags ...string) *syncrig.Arrays {
	a := syncrig.New(w.t, &program, append([]string{"hive://" + w.hive.MetastoreAddr + "/" + w.database + "/t"}, flags...)...).UseArrays()
	a.ReplacesRows = true
	return a
}

func (w *world) wantArrays() {
	w.t.Helper()
	w.want(w.query("SELECT words[1], words[2] IS NULL, ints[2], prices[0], flags[1], days[0], days[1], clocks[0], moments[0], hex(raws[0]), cells[1][0], `day`, until FROM t WHERE n = 1"),
		`dark "blue", {\}|true|-9223372036854775808|1.50|false|0001-01-01|9999-12-31|2024-01-02 03:04:05.5|2024-01-01 19:04:05|00FF|3|0001-01-01|0001-01-01 00:00:00`)
	w.want(w.query("SELECT n, size(words), `day`, until FROM t WHERE amounts[0] > 10 AND ints[0] > 10"), "2|0|9999-12-31|9999-12-31 23:59:59.999")
}

func TestArraysBecomeLists(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	a := w.arrays()
	a.Prove(w.wantArrays)
	a.ProveOddArrays()
}

func TestArraysKeepTheirTextsUntilARebuild(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	a := w.arrays("--format=parquet")
	a.ProveKeptTexts()
	w.want(w.query("SELECT ints FROM t WHERE n = 2"), "{100}")
	a.Agrees("--rebuild=t")
	w.wantArrays()
}
