//go:build long

package manual

import "testing"

func TestFollowPageWithPaimon(t *testing.T) {
	openShop(t, startSource(t)).followAll(t, readPage(t, "docs/how-to/paimon.md").steps(t), nil)
}
