//go:build long

package elasticsearch

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestDiffFindsThePositionOfAnIndex(t *testing.T) {
	s := firstServer(t)
	url := "elasticsearch://" + s.Addr + "/" + s.name()
	syncrig.New(t, &program, url, "--table", "t").UseLoggedSource().UseStream().ProveLaggingDiff("--table", "t")
}
