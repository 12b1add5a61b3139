package csvreader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestComments(t *testing.T) {
	const comment, want = `,"commentPrefix":"#"`, "id bigint|name string\n1|a\n2|b"
	inferAll(t, "f.csv", []tableCase{
		{"anywhere", "\ufeff# made; by; hand\r\n\r\n#\r\nid,name\r\n1,a\r\n# 5\" long\r\n2,b\r\n# end", comment, want},
		{"more than the first rows", strings.Repeat("# a;b\n", 300) + "id,name\n1,a\n2,b\n", comment, want},
		{"and a title", "// x\nOrders\n\nid,name\n1,a\n2,b\n", `,"commentPrefix":"//"`, want},
		{"in values", "name,id\n\"#a\",1\nb#,2\n\"c\n# d\",3\n", comment, "name string|id bigint\n#a|1\nb#|2\nc\n# d|3"},
		{"without quotes", "id,name\n1,a\n#3,c\n2,b\n", comment + `,"quote":""`, want},
		{"a CR hides no row", "id,name\n1,a\n2,b\n# c\r3,c\n", comment, want + "\n! *has a CR"},
		{"never guessed", "id,name\n1,a\n# c\n2,b\n", "", want + "\n! *--comment '#'"},
		{"a refusal has the hint", "# made, today\n# by, hand\nid,name\n1,a\n2,b\n", "", `error: *"commentPrefix": "#"`},
	})
	inferAll(t, "f.jsonl", []tableCase{{"no CSV", `{"a":1}`, comment, "error: *no setting commentPrefix"}})
	tableCase{"no inference", "", comment + `,"header":true`, "id text|name text\n1|a"}.check(t, map[string]string{"f.csv": "# x\n\nid,name\n1,a\n"})
}

func TestRunsOfSpaces(t *testing.T) {
	const runs, want = `,"fieldDelimiter":"whitespace"`, "id bigint|name string\n1|a\n20|b"
	inferAll(t, "f.txt", []tableCase{
		{"aligned", "  id   name  \r\n   1\ta\r\n \r\n  20 \t b ", runs, want},
		{"as in pandas", "id\tname\n1\ta\n20\tb\n", `,"fieldDelimiter":"\\s+"`, want},
		{"comments", "  # x\nid name\n1 a\n\t# y z\n20 b\n", runs + `,"commentPrefix":"#"`, want},
		{"quotes", "name id\n \"a  b\"\t1 \n\"\"   2\n\"c\n d\" \"3\"  \n5\"x 4\n", runs, "name string|id bigint\na  b|1\n|2\nc\n d|3\n5\"x|4"},
		{"escapes", "id name\n1\ta\\ b \n", runs + `,"escapeChar":"\\"`, "id bigint|name string\n1|a b"},
		{"a gap moves no value", "id name\n1 a\n   c\n3 New York\n20 b\n", runs, want + "\n! *1 fields\n! *3 fields"},
		{"rows are wider than the header", "x y\n1 2 3\n4 5 6\n", runs + `,"header":true,"skipLines":0`, "x string|y string\n\n! *3 fields\n! *3 fields"},
	})
}

func TestPlainTextIsOnlySuggested(t *testing.T) {
	for _, c := range []struct{ text, settings, want string }{
		{"# made today\n# by hand\nid,name\n1,a\n2,b\n", "", "begin with comments"},
		{"id   name\n1    a\n20   b\n", "", "spaces seem"},
		{"id   name\n1    a\n20   b\n", `,"fieldDelimiter":" ","header":true`, "spaces seem"},
		{"# made today by hand\nx y\n1 2\n3 4\n", "", "comments, and columns"},
		{"#id,name\n1,a\n2,b\n", `,"commentPrefix":"#"`, "line 1 of"},
		{"#id,name\n1,a\n2,b\n", "", ""},
		{"# made, today\nid,name\n1,a\n", `,"commentPrefix":"#"`, ""},
		{"# made today\nid,name\n1,a\n2,b\n", `,"commentPrefix":""`, ""},
		{"full name\nAnn Lee\nBo Wu\n", "", ""},
		{"2026-03-01 09:00\n2026-03-02 09:00\n", "", ""},
		{"id,  name\n1,  a\n2,  b\n", "", ""},
	} {
		r := readerOf(t, write(t, map[string]string{"f.txt": c.text}), `{"path":["DIR"],"infer":true`+c.settings+`}`)
		got := ""
		if _, err := r.Describe(t.Context()); err != nil {
			got = err.Error()
		}
		for _, f := range r.findings {
			if f.Key == "commentPrefix" || f.Key == "fieldDelimiter" {
				got += f.Text
			}
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%q with %s: got %q, want %q", c.text, c.settings, got, c.want)
		}
	}
}

func TestCommentsKeepTheNumbersOfLines(t *testing.T) {
	text := "# a\nid\n" + strings.Repeat(strings.Repeat("1\n", 9)+"# b\n", 20) + "x\n"
	r := readerOf(t, write(t, map[string]string{"a.csv": text}), `{"path":["DIR"],"header":true,"commentPrefix":"#","column":[{"name":"id","type":"bigint"}]}`)
	r.minPiece = 1
	if rows, _ := readInPieces(t, r, 4, 1000); len(rows) != 181 || !strings.Contains(rows[180], "203") {
		t.Errorf("got %d rows, and the last is %q; want 181, and line 203", len(rows), rows[len(rows)-1])
	}
}

func TestRunsOfSpacesConformance(t *testing.T) {
	var want []string
	text := "# made today\n  id  name\n"
	for i := range 60 {
		text, want = text+fmt.Sprintf("%4d\t\"a\n# b\" \n", i), append(want, plugintest.Row(fmt.Sprint(i), "a\n# b"))
	}
	conform(t, map[string]string{"a.txt": text}, `,"fieldDelimiter":"whitespace","commentPrefix":"#"`, want, 0)
}
