package sqlwrite

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

func TestParseMode(t *testing.T) {
	for text, want := range map[string]Mode{"": Insert, "INSERT": Insert, "update": Upsert, "upsert": Upsert, "replace": Replace,
		"on duplicate  key update": Upsert, "REPLACE INTO": Replace} {
		if got, err := ParseMode(text); got != want || err != nil {
			t.Errorf("%q: %s, %v, want %s", text, got, err, want)
		}
	}
	if _, err := ParseMode("INSERT IGNORE"); err == nil || !strings.Contains(err.Error(), "errorLimit") {
		t.Errorf("insert ignore: %v, want the way to do without", err)
	}
	if _, err := ParseMode("merge"); err == nil {
		t.Error("merge is taken for a mode")
	}
}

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

func TestStagingNames(t *testing.T) {
	seen := make(map[string]bool)
	for _, run := range []string{"a", "b"} {
		for _, table := range []string{"t", strings.Repeat("x", 64), strings.Repeat("x", 63) + "y", strings.Repeat("长", 30)} {
			staging, replaced := StagingNames(run, table, 63)
			for _, name := range []string{staging, replaced} {
				if len(name) > 63 || !utf8.ValidString(name) || seen[name] {
					t.Errorf("name %q of %d bytes, or not the first", name, len(name))
				}
				seen[name] = true
			}
		}
	}
}

func TestOrder(t *testing.T) {
	columns := []plugins.Column{{Kind: plugins.KindString}, {Kind: plugins.KindUint64, Nullable: true}}
	b := plugins.NewBatch(columns)
	add := func(text string, n int64) {
		b.Columns[0].AppendString(text)
		if n == 0 {
			b.Columns[1].AppendNull()
		} else {
			b.Columns[1].AppendInt(n)
		}
		b.EndRow(1)
	}
	add("b", 1)
	add("a", -1) // the largest
	add("a", 2)
	add("b", 1) // again: behind the first
	add("a", 0)
	for key, want := range map[string][]int32{"0": {1, 2, 4, 0, 3}, "1": {4, 0, 3, 2, 1}, "01": {4, 2, 1, 0, 3}, "": {0, 1, 2, 3, 4}} {
		var places []int
		for _, c := range key {
			places = append(places, int(c-'0'))
		}
		if diff := cmp.Diff(want, SortByKey(nil, b, places)); diff != "" {
			t.Errorf("by %q: %s", key, diff)
		}
	}
}
