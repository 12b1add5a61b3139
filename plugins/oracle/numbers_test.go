//go:build long

package oracle

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	var servers cluster.Shared
	t.Cleanup(func() { servers.Close() })
	s, names := newSchema(t), strings.NewReplacer("amount", `"AMOUNT"`, " id", ` "ID"`)
	syncrig.ProveNumbers(t, &program, &servers, syncrig.NumberTarget{Digits: 38, WidensInPlace: true,
		Password: tns.Password,
		URL:      func(table string) string { return urlOf(s, table) },
		Table:    func(table string) string { return fmt.Sprintf("%q.%q", s.user, strings.ToUpper(table)) },
		Ask: func(queries []string) (lines []string) {
			for _, query := range queries {
				rows, err := server.Postgres.Query(t.Context(), "", names.Replace(query))
				must(t, err)
				for _, row := range rows {
					var values []string
					for _, value := range row {
						values = append(values, *value)
					}
					lines = append(lines, strings.Join(values, "|"))
				}
			}
			return lines
		}})
}
