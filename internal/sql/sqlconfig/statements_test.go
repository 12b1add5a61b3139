package sqlconfig

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestStatements(t *testing.T) {
	for text, want := range map[string]Statements{
		`"DELETE FROM @table WHERE v = ';'"`: {"DELETE FROM @table WHERE v = ';'"},
		`["A", " ", "B; C"]`:                 {"A", "B; C"}, `null`: nil, `[]`: nil, `""`: nil,
	} {
		var got Statements
		if err := json.Unmarshal([]byte(text), &got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", text, diff)
		}
	}
	if err := json.Unmarshal([]byte(`7`), new(Statements)); err == nil {
		t.Error("a number is taken for a statement")
	}
	if got := (Statements{"TRUNCATE @table"}).For("`a`.`b`"); got[0] != "TRUNCATE `a`.`b`" {
		t.Errorf("got %q", got)
	}
}

func TestSeveralStatementsInOne(t *testing.T) {
	for text, want := range map[string]bool{
		"DELETE FROM t": false, "DELETE FROM t; \n": false, "DELETE FROM t WHERE v = 'a;b' OR v = 'it''s;' ;": false,
		"DELETE FROM t; DELETE FROM u": true, "SET @a = ';';SELECT 1;": true, "UPDATE `a;b` SET c = \"x;y\"": false,
	} {
		if found := (Statements{"SELECT 1", text}).check("preSql"); len(found) > 0 != want || want && found[0].Key != "preSql[1]" {
			t.Errorf("%s: %+v", text, found)
		}
	}
}
