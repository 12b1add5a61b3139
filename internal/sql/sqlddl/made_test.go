package sqlddl

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// threeTypes is a dialect that can only parse the types of this file.
type threeTypes struct{ Dialect }

func (threeTypes) Parse(typ string) plugins.Column {
	return map[string]plugins.Column{
		"bigint":       {Kind: plugins.KindInt64},
		"varchar(768)": {Kind: plugins.KindString, Length: 768},
		"longtext":     {Kind: plugins.KindString},
	}[typ]
}

func TestTableStaysWeftsUntilItsColumnIsWidened(t *testing.T) {
	table := &Table{Columns: []Column{{Name: "id", Type: "bigint"}, {Name: "link", Type: "varchar(768)"}}}
	made := &Made{Types: map[string]string{"id": "bigint", "link": "varchar(768)"}, Design: table}
	wider := Relaxation{Kind: OfLength, Name: "link", Wider: &Wider{Type: "longtext"}}
	if made.Relax(wider).Describes(threeTypes{}, table) {
		t.Error("a table with the old type counts as weft's, although weft has widened its column")
	}
	wider.Pending = new(Table)
	if !made.Relax(wider).Describes(threeTypes{}, table) {
		t.Error("the table counts as the user's after a kill before the ALTER TABLE")
	}
}
