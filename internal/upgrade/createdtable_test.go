package upgrade

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestCreatedChoicesInSQL(t *testing.T) {
	for mark, want := range map[string][]CreatedChoice{
		`{"types":{"a.b":"text","c":"integer"},"overridden":["a.b"]}`:     {{"a.b", "text"}},
		`{"types":{"a":"text"},"choices":[{"column":"a","type":"text"}]}`: nil,
	} {
		if got := CreatedChoicesInSQL([]byte(mark)); !slices.Equal(got, want) {
			t.Errorf("%s has %v", mark, got)
		}
	}
}

func TestCreatedChoiceInHiveEndsWithItsType(t *testing.T) {
	choices := CreatedChoicesInHive{"a": {Type: "string", InPlaceOf: "int"}}
	if got, isFound := choices.Find("a", "int"); got != "string" || !isFound {
		t.Errorf("got %q, %t", got, isFound)
	}
	if _, isFound := choices.Find("a", "bigint"); isFound {
		t.Error("the choice holds for another type of the source")
	}
}

func TestCreatedNameByColumns(t *testing.T) {
	for _, c := range []struct{ system, suffix, column, want string }{
		{"sqlite", "idx", "a", "t_a_key"},
		{"sqlite", "fk", "a", "t_a_fkey"},
		{"sqlite", "chk", "a", ""},
		{"sqlite", "idx", "taken", ""},
		{"mysql", "idx", "a", ""},
	} {
		source := &plugins.Definition{System: c.system, Name: "t", Indexes: []plugins.Index{{Name: "T_taken_key"}}}
		if got := CreatedNameByColumns(source, c.suffix, []string{c.column}); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
