package csv

import (
	"fmt"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestManyTablesInARelativeFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	for i, file := range []string{"t_0.csv", "t_[0-1].CSV", "v1.2", "twice.csv", "twice.txt"} {
		if err := os.WriteFile(file, fmt.Appendln(nil, i), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	names := []string{"t_0", "t_[0-1]", "v1.2", "twice.csv", "twice.txt"}
	for _, p := range []plugins.Plugin{Plugin(onDisk), Txtfile(onDisk)} {
		plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: p, Dialect: plugins.DialectNative, Names: names, Reader: `{"path": ["."], "column": ["*"]}`}})
	}
}
