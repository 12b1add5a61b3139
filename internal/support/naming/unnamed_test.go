package naming

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestPlace(t *testing.T) {
	for _, c := range []struct{ name, source, table, want string }{
		{"as many fields as columns", "c0 c1", "id note", "id note"},
		{"a column of the job", "c0 c1 dt", "id DT note", "id note dt"},
		{"too few fields", "c0", "id note", ""},
		{"too many fields", "c0 c1 c2", "id note", ""},
		{"the table has such a name", "c0 c1", "id c0", ""},
		{"a dropped field", "c0 c2", "id note", ""},
		{"a header", "id note", "id note", ""},
		{"the table lacks the column of the job", "c0 c1 dt", "id note", ""},
	} {
		var source []plugins.Column
		for name := range strings.FieldsSeq(c.source) {
			source = append(source, plugins.Column{Name: name})
		}
		if got := strings.Join(PlaceUnnamed(source, strings.Fields(c.table)), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
