//go:build long

package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncChangesNoValue(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	url := "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/t"
	// Without this setting, the plan already refuses another type.
	syncrig.New(t, &program, url, "--writer=schemaChange=ignore").ProveChangedType()
}
