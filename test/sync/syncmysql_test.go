//go:build long

package sync

import (
	"math/rand/v2"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncOfMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			newDatabase := func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, version)) }
			checkSync(t, newDatabase)
			checkLinkedSync(t, newDatabase)
			checkKeylessSync(t, newDatabase)
			t.Run("tree", func(t *testing.T) { checkTreeSync(t, newDatabase(t), newDatabase(t)) })
			t.Run("busy", func(t *testing.T) {
				source, target := newDatabase(t), newDatabase(t)
				syncBusyShop(t, source, target, func(*rand.Rand) {}, func() { source.SyncSays(target, 0, "SUCCEEDED", "--with", "all") })
			})
		})
	}
}
