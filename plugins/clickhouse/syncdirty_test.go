//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncByLogTriesOnlyItsDirtyRowsAgain(t *testing.T) {
	syncrig.New(t, &program, newDatabase(t, current).url("t")).UseLoggedSource().ProveDirtyRows(true)
}
