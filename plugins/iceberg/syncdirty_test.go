//go:build long

package iceberg_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogTriesOnlyItsDirtyRowsAgain(t *testing.T) {
	syncrig.New(t, &program, newTable(t).url()).UseLoggedSource().ProveDirtyRows(true)
}
