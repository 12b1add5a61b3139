//go:build long

package iceberg_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogFollowsSmallEvents(t *testing.T) {
	shop := syncrig.New(t, &program, strings.TrimSuffix(newTable(t).url(), "/t")).UseShop()
	shop.Prove()
	shop.ProveKills(3)
}
