//go:build long

package manual

import "testing"

func TestFollowPageWithPaimon(t *testing.T) {
	openShop(t, startSource(t)).play(t, "docs/systems/paimon.md")
}
