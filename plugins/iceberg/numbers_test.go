//go:build long

package iceberg_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	tb := newTable(t)
	syncrig.ProveNumbers(t, &program, &servers, syncrig.NumberTarget{Digits: 38,
		URL:   func(table string) string { return strings.TrimSuffix(tb.url(), "t") + table },
		Table: func(table string) string { return strings.TrimSuffix(tb.name, "t") + table },
		Ask: func(queries []string) []string {
			rows, err := lake.Spark(t.Context(), queries...)
			must(t, err)
			return rows
		}})
}
