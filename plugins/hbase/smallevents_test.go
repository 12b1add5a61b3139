//go:build long

package hbase

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogFollowsCascades(t *testing.T) {
	prefix := fmt.Sprintf("t%d_", counter.Add(1))
	for _, table := range []string{"customers", "orders", "items"} {
		_, err := server(t).CreateTable(t.Context(), "shop:"+prefix+table)
		must(t, err)
	}
	syncrig.New(t, &program, "hbase://"+started.Quorum+"/shop", "--writer=family=a", "--exclude=events", "--as", prefix+"{table}").UseShop().Prove()
}
