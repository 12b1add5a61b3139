package sqlwrite

import (
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// A text file has bytes as base64. A reader that takes them for text would store that text.
func TestTextIntoABinaryColumnIsWarnedOf(t *testing.T) {
	m := Mapping{Table: "t", Zone: time.UTC, Columns: []sqldb.TargetColumn{{Column: plugins.Column{Name: "b", Kind: plugins.KindBytes}}}}
	for kind, want := range map[plugins.Kind]int{plugins.KindString: 1, plugins.KindBytes: 0} {
		_, found, err := m.Map([]plugins.Column{{Name: "b", Kind: kind}})
		if err != nil || len(found) != want || want > 0 && !strings.Contains(found[0].Hint, "base64") {
			t.Errorf("from %v: %+v, %v; want %d warnings", kind, found, err, want)
		}
	}
}
