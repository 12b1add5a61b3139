package knowncolumns

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// night takes "dropped names; columns; row; row", where - is NULL. It returns the next list and the refused columns.
func night(earlier List, text string) (List, string) {
	parts := strings.Split(text, ";")
	var columns []plugins.Column
	for name := range strings.FieldsSeq(parts[1]) {
		columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString})
	}
	b := plugins.NewBatch(columns)
	for _, row := range parts[2:] {
		for i, value := range strings.Fields(row) {
			b.Columns[i].AppendString(strings.Trim(value, "-"))
		}
		b.Rows++
	}
	s := NewSource(columns, transform.Steps{{Drop: strings.Fields(parts[0])}})
	s.Follow(earlier)
	found := s.FindRenamed()
	for _, scan := range s.Scans() {
		scan.Add(b)
		found = cmp.Or(found, scan.End(), s.FindRenamed())
	}
	if found != nil {
		return earlier, strings.Join(found.Columns, " ")
	}
	return s.List(), ""
}

func TestWhichMigrationsStopATable(t *testing.T) {
	for name, c := range map[string]struct{ nights, want string }{
		"renamed":                  {"mail; id x city", "x"},
		"dropped, later a new one": {"mail; id city | mail; id city x", ""},
		"mask removed":             {"; id x city", ""},
		"mask renamed too":         {"x; id x city y", ""},
		"mask renamed otherwise":   {"z; id x city", "x"},
		"name used again":          {"mail; id x city mail", "x"},
		"name used again in place": {"mail; id x mail city; 1 ann - a", "x"},
		"new one before it":        {"mail; id x mail city; 1 hello ann a", ""},
		"copied in capitals":       {"mail; id mail city x; 1 ann a ANN", "x"},
		"copied into a text":       {"mail; id mail city x; 1 ann@a.org a <ann@a.org>", "x"},
		"default, then copied":     {"mail; id mail city x; 1 ann a none | mail; id mail city x; 1 ann a none; 2 bob a bob", "x"},
		"equal by a default":       {"mail; id mail city x; 1 none a none; 2 bob a none", ""},
		"equal flags":              {"mail; id mail city x; 1 0 a 0; 2 1 a 1", ""},
		"empty, then moved":        {"mail; id mail city x | mail; id city x; 1 a ann", "x"},
		"empty, then dropped":      {"mail; id mail city x | mail; id city x; 1 a -", ""},
		"default, then moved":      {"mail; id mail city x; 1 ann a none; 2 bob a none | mail; id city x; 1 a ann; 2 a bob", "x"},
		"filled, then dropped":     {"mail; id mail city x; 1 ann a b | mail; id city x; 1 a b", ""},
	} {
		list, got := night("", "mail; id mail city")
		for text := range strings.SplitSeq(c.nights, "|") {
			if got != "" {
				t.Errorf("%s: refuses %q too early", name, got)
			}
			list, got = night(list, text)
		}
		if got != c.want {
			t.Errorf("%s: refuses %q, want %q", name, got, c.want)
		}
	}
}

func TestACutListKeepsItsHiddenColumns(t *testing.T) {
	var wide strings.Builder
	for i := range 1600 {
		fmt.Fprintf(&wide, "c%d ", i)
	}
	list, _ := night("", "mail;"+wide.String()+"mail")
	list = list.Cut(1000)
	if len(list) > 1000 || list.IsWhole() {
		t.Errorf("the list has %d bytes, or seems whole", len(list))
	}
	if _, got := night(list, "mail;"+wide.String()+"mail x"); got != "" {
		t.Errorf("a harmless column refuses %q", got)
	}
	if _, got := night(list, "mail;"+wide.String()+"x"); !strings.HasSuffix(got, " x") {
		t.Error("the renamed column passes")
	}
}
