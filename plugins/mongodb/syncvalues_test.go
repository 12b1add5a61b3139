//go:build long

package mongodb

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncChangesNoValue(t *testing.T) {
	// The second row has a Decimal128, which diff reads as an object of Extended JSON.
	syncrig.New(t, &program, urlOf(open(t, "sync", "numbers"))).ProveLongNumbers("--where=id = 1", "--deletes=keep")
}
