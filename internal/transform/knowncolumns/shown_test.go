package knowncolumns

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

func TestMayHaveShown(t *testing.T) {
	columns := []plugins.Column{{Name: "id"}, {Name: "mail"}, {Name: "pin"}, {Name: "city"}}
	list := NewSource(columns, transform.Steps{{Drop: []string{"mail", "pin", "optional"}}}).List()
	for _, c := range []struct {
		name, column string
		list         List
		want         bool
	}{
		{"nothing was hidden", "mail", "", true},
		{"shown", "CITY", list, true},
		{"hidden", "mail", list.WithNewMasks([]string{"mail"}), false},
		{"hidden, but absent", "optional", list, false},
		{"new", "phone", list, false},
		{"shown and forgotten", "city", list.Cut(3*entryBytes + 1), true},
		{"hidden and forgotten", "pin", list.Cut(entryBytes + 1), false},
	} {
		if got := c.list.MayHaveShown(c.column); got != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}
