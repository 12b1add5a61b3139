//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogFollowsSmallEvents(t *testing.T) {
	shop := syncrig.New(t, &program, newDatabase(t, current).url("")).UseShop()
	shop.Prove()
	shop.ProveFollower()
	shop.ProveKills(3)
	shop.ProveKilledAppends()
}
