//go:build long

package iceberg_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestIncrementalReaderGetsEachInsertOnce(t *testing.T) {
	rest, folder := newTable(t), t.TempDir()
	for target, find := range map[string]func() *table{
		rest.url(): func() *table { return rest },
		"iceberg://shop/t?warehouse=file://" + folder: func() *table {
			version, err := os.ReadFile(folder + "/shop/t/metadata/version-hint.text")
			must(t, err)
			return &table{t: t, name: fmt.Sprintf("file://%s/shop/t/metadata/v%s.metadata.json", folder, version)}
		},
	} {
		u := syncrig.New(t, &program, target, `--writer=properties={"commit.manifest.min-count-to-merge": "3"}`)
		var want []string
		for id := range 9 {
			u.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d, 'a')", id))
			u.Changes(1, 0, 0, int64(id))
			want = append(want, fmt.Sprintf(`[%d,"a"]`, id))
		}
		tb := find()
		sameRows(t, "the incremental scan", tb.java("appended"), want)
		tb.javaFinds(want...)
		if snapshots := tb.java("snapshots"); len(snapshots) != 11 {
			t.Errorf("nine syncs that fold twice have left %d snapshots", len(snapshots))
		}
	}
}

func TestFoldingChangesNoRow(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url())
	for file := range 4 {
		for id := range 10 {
			u.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d, 'a')", file*10+id))
		}
		u.Exec([]string{"", "", "DELETE FROM t WHERE id = 1", ""}[file])
		u.Sync().Want(t, 0)
	}
	u.Exec("UPDATE t SET v = 'b' WHERE id = 11; DELETE FROM t WHERE id = 21")
	u.KillAt(beforeCommit, 0)().Want(t, 0)
	u.WantEqual(tb.rows)
	var operations []string
	for _, operation := range tb.loaded().Get("metadata.snapshots.#.summary.operation").Array() {
		operations = append(operations, operation.Str)
	}
	if want := strings.Fields("append append overwrite append overwrite replace"); !slices.Equal(operations, want) {
		t.Fatalf("the snapshots are %s, want %s", operations, want)
	}
	sameRows(t, "before the folding, Java", tb.at(tb.java("snapshots")[4]), tb.java("read"))
	if got := fmt.Sprint(tb.total("data-files"), tb.total("delete-files"), tb.total("records")); got != "2 0 38" {
		t.Errorf("the data files, delete files and records are %s", got)
	}
}
