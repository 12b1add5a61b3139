//go:build long

package iceberg_test

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestIncrementsContinueAfterALostStateFolder(t *testing.T) {
	for _, target := range []*table{newTable(t), newTable(t, createPairs)} {
		source := "sqlite:" + filepath.Join(t.TempDir(), "source.db") + "/t"
		night := func(row string) rig.Ran {
			target.weft("copy", rig.File(t, "row.csv", "id,v\n"+row+"\n"), source, "--append").Want(t, 0)
			return target.weft("copy", source, target.url(), "--incremental", "id", "--append")
		}
		night("1,a").Want(t, 0)
		night("2,b").Want(t, 0)
		target.state = t.TempDir()
		night("3,c").Want(t, 0)
		sameRows(t, "weft", target.read(), []string{`[1,"a"]`, `[2,"b"]`, `[3,"c"]`})
	}
}
