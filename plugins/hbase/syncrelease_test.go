//go:build long

package hbase

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncContinuesRelease040(t *testing.T) {
	syncrig.ContinueRelease(t, &program, "table", storedTable,
		syncrig.Created, syncrig.ByColumn, syncrig.Marked, syncrig.Refused)
}

func storedTable(t *testing.T, _ string) syncrig.StoredTarget {
	f := newFixture(t)
	claims := started.Table("shop:_weft_synced")
	return syncrig.StoredTarget{
		Args: []string{"hbase://" + started.Quorum + "/" + strings.Replace(f.Name, ":", "/", 1), "--writer", "family=a"},
		Fill: func() { must(t, f.Put(t.Context(), cell("9", "a:v", 1, "foreign"))) },
		Save: func() (records, rows string) {
			return strings.ReplaceAll(saveCells(t, claims, f.Name), f.Name, "{table}"), saveCells(t, f.HBaseTable, "")
		},
		Restore: func(records, rows string) {
			client := hbaseclient.New(f.options)
			defer client.Close()
			name, err := hbaseclient.ParseTable(claims.Name)
			must(t, err)
			must(t, client.EnsureTable(t.Context(), name, "s"))
			restoreCells(t, claims, strings.ReplaceAll(records, "{table}", f.Name))
			restoreCells(t, f.HBaseTable, rows)
		},
		Read: func() (rows []string) {
			cells, err := f.Cells(t.Context(), "")
			must(t, err)
			isOlder := func(a, b cluster.HBaseCell) bool { return a.Row == b.Row && a.Column == b.Column }
			marked := ""
			for _, c := range slices.CompactFunc(cells, isOlder) {
				if c.Column == "a:deleted_at" {
					marked = c.Row
				}
				if c.Column == "a:v" && c.Row != marked {
					rows = append(rows, c.Row+"="+c.Value)
				}
			}
			return rows
		},
	}
}

func saveCells(t *testing.T, table cluster.HBaseTable, prefix string) string {
	cells, err := table.Cells(t.Context(), prefix)
	must(t, err)
	text, err := json.Marshal(cells)
	must(t, err)
	return string(text) + "\n"
}

func restoreCells(t *testing.T, table cluster.HBaseTable, text string) {
	var cells []cluster.HBaseCell
	must(t, json.Unmarshal([]byte(text), &cells))
	must(t, table.Put(t.Context(), cells...))
}
