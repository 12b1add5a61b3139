//go:build long

package iceberg_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func TestOwnSourceUnderAnotherAddress(t *testing.T) {
	target := pairs(t, `[1,"a"]`)
	tunnel, err := proxy.Listen(strings.TrimPrefix(lake.URL, "http://"))
	must(t, err)
	defer tunnel.Close()
	source := *target
	source.catalog = "http://" + tunnel.Addr()
	target.copyFrom(&source, "--append").Want(t, 2, "which is where it writes")
	sameRows(t, "weft", target.read(), []string{`[1,"a"]`})
}
