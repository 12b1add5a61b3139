package tablesync

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/plugins"
)

func TestTheRecordOfAWideTableStaysSmall(t *testing.T) {
	text := record{Source: &source{}, Columns: knowncolumns.List(strings.Repeat("AAAAs", 1600) + "BBBBT")}.text()
	again, err := parseRecord(plugins.SyncRecord{Text: text})
	if err != nil || len(text) > maxRecordBytes || !again.Columns.HidesAny() || again.text() != text {
		t.Errorf("the record has %d bytes: %s", len(text), text)
	}
}
