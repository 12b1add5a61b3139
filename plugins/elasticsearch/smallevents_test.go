//go:build long

package elasticsearch

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogFollowsCascades(t *testing.T) {
	s := firstServer(t)
	syncrig.New(t, &program, "elasticsearch://"+s.Addr, "--exclude=events", "--as", s.name()+"_{table}").UseShop().Prove()
}
