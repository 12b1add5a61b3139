//go:build long

package mongodb

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogFollowsSmallEvents(t *testing.T) {
	shop := syncrig.New(t, &program, "mongodb://"+server.Addr+"/"+open(t, "shop", "events").Database).UseShop()
	shop.Prove()
	shop.ProveFollower()
	shop.ProveKills(3)
	shop.ProveKilledAppends()
}
