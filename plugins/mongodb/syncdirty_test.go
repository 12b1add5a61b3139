//go:build long

package mongodb

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogTriesOnlyItsDirtyRowsAgain(t *testing.T) {
	syncrig.New(t, &program, urlOf(open(t, "dirty", "t"))).UseLoggedSource().ProveDirtyRows(false)
}
