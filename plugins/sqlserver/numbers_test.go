//go:build long

package sqlserver

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	var servers cluster.Shared
	t.Cleanup(func() { servers.Close() })
	s := newSchema(t)
	syncrig.ProveNumbers(t, &program, &servers, syncrig.NumberTarget{Digits: 38,
		Password: tds.Password,
		URL: func(table string) string {
			return fmt.Sprintf("sqlserver://%s@%s/%s/%s.%s", tds.User, server.Addr(), tds.Database, s.name, table)
		},
		Table: func(table string) string { return "~." + table },
		Ask: func(queries []string) (rows []string) {
			for _, query := range queries {
				rows = append(rows, s.stored(query)...)
			}
			return rows
		}})
}
