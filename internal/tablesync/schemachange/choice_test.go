package schemachange

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestChoicesFromRunToRun(t *testing.T) {
	var earlier []Choice
	for _, run := range []struct{ why, source, types, want string }{
		{"a name comes before a type", "a tinyint(1), b tinyint(1), c tinyint(4)", "tinyint(1)=boolean b=text tinyint=int", "boolean text int"},
		{"later runs keep them", "a tinyint(1), b tinyint(1), c tinyint(4)", "", "boolean text int"},
		{"a bare type holds for another size", "a tinyint(1), b tinyint(1), c tinyint(3)", "", "boolean text int"},
		{"only a choice by type ends with it", "a int, b int, c tinyint(3)", "tinyint(1)=boolean", "- text int"},
		{"its entry stays valid", "a int, b int, c tinyint(3)", "tinyint(1)=boolean", "- text int"},
		{"a misspelled one is not", "a int, b int, c tinyint(3)", "tinyint(2)=boolean", "refused"},
		{"auto ends one", "a int, b int, c tinyint(3)", "b=AUTO", "- - int"},
		{"or all others", "a int, b int, c tinyint(3)", "*=auto a=text", "text - -"},
		{"for good", "a int, b int, c tinyint(3)", "", "text - -"},
	} {
		r := ChoiceRequest{Types: map[string]string{}, Earlier: earlier, IsDeclared: true}
		for column := range strings.SplitSeq(run.source, ", ") {
			name, typ, _ := strings.Cut(column, " ")
			r.Source = append(r.Source, plugins.Column{Name: name, SourceType: typ})
		}
		for entry := range strings.FieldsSeq(run.types) {
			key, typ, _ := strings.Cut(entry, "=")
			r.Types[key] = typ
		}
		chosen, found := Choose(r)
		var got []string
		for _, c := range chosen.Of {
			got = append(got, map[bool]string{true: "-", false: c.Type}[c.Type == ""])
		}
		if found != nil {
			got = []string{"refused"}
		} else if text, err := json.Marshal(chosen.Stored()); err != nil {
			t.Fatal(err)
		} else if earlier = nil; json.Unmarshal(text, &earlier) != nil {
			t.Fatalf("cannot read %s", text)
		}
		if strings.Join(got, " ") != run.want {
			t.Errorf("%s: got %q, want %q", run.why, got, run.want)
		}
	}
}

func TestChoiceByTableAndColumn(t *testing.T) {
	source := []plugins.Column{{Name: "name", SourceType: "varchar(9)"}}
	table := TableNames("", &plugins.Definition{Schema: "shop", Name: "users"})
	for key, want := range map[string]string{"users.name": "citext", "shop.users.name": "citext", "column USERS.Name": "citext",
		"orders.name": "text", "other.users.name": "text", "type users.name": "text", ".name": "text"} {
		chosen, _ := Choose(ChoiceRequest{Types: map[string]string{key: "citext", "name": "text"}, Source: source, Table: table, ManyTables: true})
		if got := chosen.Of[0]; got.Type != want || got.IsByType {
			t.Errorf("with %s the column gets %+v, want %s", key, got, want)
		}
	}
}
