//go:build long

package elasticsearch

import "testing"

func TestSyncChangesNoValue(t *testing.T) {
	s := firstServer(t)
	syncInto(s, s.name()).ProveLongNumbers()
	syncInto(s, s.name()).ProveChangedType()
}
