// Package sqlddltest checks the table of types in the manual against a dialect. Each plugin that creates tables
// calls it with its own.
package sqlddltest

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// page is the manual as seen from the folder of a plugin.
const page = "../../docs/topics/types.md"

// rows are the source columns of the table, by the text of their first cell.
var rows = map[string]plugins.Column{
	"bool":                     {Kind: plugins.KindBool},
	"integer of 1 byte":        {Kind: plugins.KindInt64, Length: 1},
	"integer of 2 bytes":       {Kind: plugins.KindInt64, Length: 2},
	"integer of 4 bytes":       {Kind: plugins.KindInt64, Length: 4},
	"integer of 8 bytes":       {Kind: plugins.KindInt64},
	"unsigned of 8 bytes":      {Kind: plugins.KindUint64},
	"float":                    {Kind: plugins.KindFloat32},
	"double":                   {Kind: plugins.KindFloat64},
	"decimal(12,2)":            {Kind: plugins.KindDecimal, Precision: 12, Scale: 2},
	"text of 20 characters":    {Kind: plugins.KindString, Length: 20},
	"text without a limit":     {Kind: plugins.KindString},
	"20 bytes":                 {Kind: plugins.KindBytes, Length: 20},
	"bytes without a limit":    {Kind: plugins.KindBytes},
	"date":                     {Kind: plugins.KindDate},
	"time(3)":                  {Kind: plugins.KindTime, Scale: 3},
	"datetime(3)":              {Kind: plugins.KindDatetime, Scale: 3},
	"timestamp(3), an instant": {Kind: plugins.KindTimestamp, Scale: 3},
	"UUID":                     {Kind: plugins.KindString, Length: 36, IsUUID: true},
	"json":                     {Kind: plugins.KindJSON},
}

// CheckManual compares the column of a system with the types that its dialect chooses.
func CheckManual(t *testing.T, system string, d sqlddl.Dialect) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	at, checked := -1, 0
	for line := range strings.Lines(string(text)) {
		cells := strings.Split(strings.Trim(line, "| \n"), " | ")
		c, isType := rows[cells[0]]
		if cells[0] == "source" {
			at = slices.Index(cells, system)
		}
		if !isType || at < 0 {
			continue
		}
		if checked++; cells[at] != "`"+d.TypeOf(c, false).Name+"`" {
			t.Errorf("%s becomes %s, but the manual says %s", cells[0], d.TypeOf(c, false).Name, cells[at])
		}
	}
	if checked != len(rows) {
		t.Errorf("the manual has %d of %d types for %s", checked, len(rows), system)
	}
}
