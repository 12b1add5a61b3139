//go:build long

package manual

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestFollowPageWithIceberg(t *testing.T) {
	catalogue, err := cluster.StartIceberg(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { catalogue.Close() })
	term := openShop(t, startSource(t), "http://catalog:8181", catalogue.URL)
	term.play(t, "docs/systems/iceberg.md")
}
