//go:build long

package clickhouse_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func TestOwnSourceUnderAnotherAddress(t *testing.T) {
	for server, other := range map[*cluster.ClickHouse]*cluster.ClickHouse{current: old, old: current} {
		d := newDatabase(t, server, numbered)
		tunnel, err := proxy.Listen(server.Addr)
		must(t, err)
		defer tunnel.Close()
		source := strings.Replace(d.url("a"), server.Addr, tunnel.Addr(), 1)
		weft(t, "copy", source, d.url("a"), "--replace", direct).Want(t, 2, "which is where it writes")

		twin := database{t, other, d.name}
		_, err = other.Query(t.Context(), "default", "CREATE DATABASE "+d.name)
		must(t, err)
		twin.run(numbered)
		weft(t, "copy", source, twin.url("a"), "--replace", direct).Want(t, 0)
		twin.want("SELECT count() FROM a", "1000")
	}
}
