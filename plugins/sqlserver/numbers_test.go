//go:build long

package sqlserver

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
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

func TestKeptDecimalsPassIntoAText(t *testing.T) {
	for old, want := range map[string]bool{"decimal(38,18)": true, "money": false} { // the server rounds the text of money
		if got := keepsValues(sqlddl.Column{Type: old}, sqlddl.Column{Type: "nvarchar(max)"}); got != want {
			t.Errorf("%s keeps its values: got %t, want %t", old, got, want)
		}
	}
}
