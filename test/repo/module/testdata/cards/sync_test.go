package cards

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/plugins/plugintest/synctest"
)

// The test needs the program: go build -o bin/ ./...
func TestSyncConforms(t *testing.T) {
	synctest.Check(t, synctest.Suite{Program: "../bin/cardweft", Plugin: Cards, NewTarget: newTarget})
}

func newTarget(t *testing.T) synctest.Target {
	folder := t.TempDir()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	return synctest.Target{
		Args: []string{"cards:" + folder},
		Fill: func() { must(os.WriteFile(folder+"/own.json", []byte(`{"id": "9", "v": "foreign"}`), 0o644)) },
		Read: func() (rows []string) {
			files, err := filepath.Glob(folder + "/*.json")
			must(err)
			for _, file := range files {
				text, err := os.ReadFile(file)
				must(err)
				var values map[string]string
				must(json.Unmarshal(text, &values))
				if values["deleted_at"] == "" {
					rows = append(rows, values["id"]+"="+values["v"])
				}
			}
			return rows
		},
	}
}
