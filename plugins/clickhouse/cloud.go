package clickhouse

import (
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseCloudSync refuses a sync before it creates a table. ClickHouse Cloud turns each MergeTree into a Shared engine. Its
// replicas answer in turn, so neither the staging tables nor the guards of a sync would hold.
func (w *writer) refuseCloudSync() error {
	if !w.config.syncs() || w.known[cloudMode] != "1" {
		return nil
	}
	return fault.Fatal(plugins.ReasonConfig, remedy.Hint("use %s", remedy.Command("copy", "--replace", "--writer", "atLeastOnce=true")),
		"a sync cannot promise the rows of %s, because ClickHouse Cloud gives each table a Shared engine", w.subject())
}
