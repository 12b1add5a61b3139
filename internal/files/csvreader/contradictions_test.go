package csvreader

import (
	"log/slog"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// warningsOf returns the warnings of a reader that infers, with their hints.
func warningsOf(t *testing.T, r *Reader) string {
	t.Helper()
	if _, err := r.Describe(t.Context()); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	_, findings := r.Inferred()
	for _, f := range findings {
		if f.Severity == plugins.Warn {
			text.WriteString(f.Text + "; " + f.Hint + "\n")
		}
	}
	return text.String()
}

func TestUTF8IsNotReadInAnotherEncoding(t *testing.T) {
	const refused, chinese, western = "error: *the file is in UTF-8", `,"encoding":"GB18030"`, `,"encoding":"Windows-1252"`
	const mixed = "error: *the file mixes two encodings"
	cases := []tableCase{
		{"after other lines", "id,s\n1,D\xfcren\n" + strings.Repeat("2,Müller\n", 5000), western, mixed},
		{"before another line", "id,s\n1,北京\n2,北京\n3,\xb1\xb1\n", chinese, mixed},
		{"one line by chance", "id,s\n1,\xb1\xb1\n2,\xd0\xbb\xd0\xa1\xd0\xa1\n", chinese, "id bigint|s string\n1|北\n2|谢小小"},
		{"Chinese", "id,s\n1,北京\n", chinese, refused},
		{"a German word", "id,s\n1,Müller\n", chinese, refused},
		{"Russian", "id,s\n1,Анна\n", `,"encoding":"Windows-1251"`, refused},
		{"one letter", "id,s\n1,café\n", western, refused},
		{"one sign", "id,s\n1,5 €\n", western, refused},
		{"after the sample", "id,s\n" + strings.Repeat("1,a\n", 100_000) + "2,北京\n", chinese + `,"inferRows":1`, refused},
		{"ASCII", "id,s\n1,a\n", chinese, "id bigint|s string\n1|a"},
		{"a byte order mark", "\ufeffid,s\n1,北京\n", chinese, "id bigint|s string\n1|北京"},
		{"valid in both", "id,s\n1,FU\xdf\x93\n", western, "id bigint|s string\n1|FUß“"},
	}
	for _, name := range []string{"谢", "毛", "魏伟", "陆小", "3楼a", "北京"} { // all but the last are valid UTF-8
		text, err := simplifiedchinese.GBK.NewEncoder().String("id,s\n1," + name + "\n")
		if err != nil {
			t.Fatal(err)
		}
		cases = append(cases, tableCase{name, text, chinese, "id bigint|s string\n1|" + name})
	}
	inferAll(t, "f.csv", cases)
	inferAll(t, "f.jsonl", []tableCase{{"JSON", `{"s":"北京"}`, chinese, refused},
		{"JSON without its encoding", "{\"s\":\"\xb1\xb1\"}", "", "error: *is not in UTF-8"}})
	tableCase{"no inference", "", chinese, refused}.check(t, map[string]string{"f": "1,北京\n"})
}

func TestISO2022JPNeedsItsEncoding(t *testing.T) {
	const text = "id,s\n1,\x1b$B;3ED\x1b(B\n"
	inferAll(t, "f.csv", []tableCase{
		{"without it", text, "", "error: *is not in UTF-8"},
		{"with it", text, `,"encoding":"ISO-2022-JP"`, "id bigint|s string\n1|山田"},
	})
}

func TestJobOfDataXIsOnlyWarned(t *testing.T) {
	c := NewConfig(false)
	c.Path, c.Encoding, c.Header = []string{write(t, map[string]string{"a": "1,北京\n2,北京\n"})}, "GBK", true
	if found := c.Validate(); len(found) > 0 {
		t.Fatal(found)
	}
	var log strings.Builder
	got, err := read(t, diskReader(c, plugins.Setup{Dialect: plugins.DialectDataX, Log: slog.New(slog.NewTextHandler(&log, nil))}))
	if err != nil || len(got.Rows) != 1 || got.Rows[0] != "2|鍖椾含" {
		t.Errorf("got %v, %v", got, err)
	}
	for _, want := range []string{"the file is in UTF-8", "its first line is taken for the header"} {
		if strings.Count(log.String(), want) != 1 {
			t.Errorf("want %q once in:\n%s", want, log.String())
		}
	}
}

func TestLaterFileWithOtherQuotes(t *testing.T) {
	const single, double, escaped = "id,s\n1,'a'\n2,'b'\n", "id,s\n3,\"c\"\n4,\"d\"\n", "id,s\n1,\"a \\\"b\\\" c\"\n"
	for _, c := range [][3]string{
		{single, double, "error: *needs another quote"},
		{double, single, "error: *needs another quote"},
		{escaped, "id,s\n2,C:\\new\n", "error: *needs another escapeChar"},
		{escaped, "id,s\n2,x\n", "id bigint|s string\n1|a \"b\" c\n2|x"},
		{double, "id,s\n5,'e'\n6,it's\n", "id bigint|s string\n3|c\n4|d\n5|'e'\n6|it's"},
	} {
		tableCase{c[1], "", `,"infer":true`, c[2]}.check(t, map[string]string{"a.csv": c[0], "b.csv": c[1]})
	}
}

func TestFileInAnotherNotation(t *testing.T) {
	const days, numbers = "v;n\n03/04/2026;1\n03/25/2026;2\n03/26/2026;3\n", "v;n\n1.250;1\n2.5;2\n3.75;3\n"
	inferAll(t, "f.csv", []tableCase{
		{"dates", days, `,"dateOrder":"DMY","fieldTypes":{"v":"date"}`, `error: *is written with "MDY"`},
		{"dates as text", days, `,"dateOrder":"DMY"`, "v string|n bigint\n03/04/2026|1\n03/25/2026|2\n03/26/2026|3"},
		{"one mistake", "v;n\n03/04/2026;1\n03/25/2026;2\n", `,"dateOrder":"DMY","fieldTypes":{"v":"date"}`, "v date|n bigint\n2026-04-03|1\n! *dateOrder"},
		{"numbers", numbers, `,"thousandsSeparator":".","fieldTypes":{"v":"double"}`, `error: *is written with "."`},
	})
}

func TestFormulasOfText(t *testing.T) {
	inferAll(t, "f.csv", []tableCase{
		{"values and names", "id,=\"zip\"\n1,=\"01067\"\n2,=\"\"\n3,=\"A b\"\n", "", "id bigint|zip string\n1|01067\n2|\n3|A b"},
		{"without zeros", "id,zip\n1,=\"10115\"\n", "", "id bigint|zip string\n1|10115"},
		{"in quotes", "id,isbn\n1,\"=\"\"043902348X\"\"\"\n", "", "id bigint|isbn string\n1|043902348X"},
		{"other formulas", "id,s\n1,=\"a\"&\"b\"\n2,\"=\"\"a\"\"\"\n", "", "id bigint|s string\n1|=\"a\"&\"b\"\n2|=\"a\""},
		{"a given quote", "id,zip\n1,=\"01067\"\n", `,"quote":"\""`, "id bigint|zip string\n1|=\"01067\""},
	})
}

func TestTotalBesideAnOddCell(t *testing.T) {
	const rows = "day,action,sum\n11/21/2023,Buy,-$10.00\n11/22/2023 as of 11/20/2023,Sell,$30.00\n"
	inferAll(t, "f.csv", []tableCase{
		{"a label", rows + "Transactions Total,,$20.00\n", "", "error: *skipLastLines"},
		{"no label", rows + ",,$20.00\n", "", "error: *skipLastLines"},
		{"a film", "title,n\nUp,1\nHer,2\nTotal Recall,3\n", "", "title string|n bigint\nUp|1\nHer|2\nTotal Recall|3"},
	})
}

func TestObjectAsOneRow(t *testing.T) {
	const order, whole = "{\r\n \"order_id\": 1,\n \"items\": [\n  {\"s\": \"a\\\"}\"}\n ]\n}\n", `,"rowsPath":"."`
	inferAll(t, "f.json", []tableCase{
		{"an order", order, "", "order_id bigint|items json\n1|*"},
		{"its items", order, `,"rowsPath":"items"`, "s string\na\"}"},
		{"several objects", order + order, whole, "order_id bigint|items json\n1|*\n1|*"},
		{"a list", "[\n{\"a\":\n1},\n{\"a\":2}\n]", whole, "a bigint\n1\n2"},
		{"cut off", order + "{\n\"order_id\": 2,\n", whole, "error: *not closed"},
	})
}

func TestWarningsOfInference(t *testing.T) {
	const resembles = "resemble numbers or dates"
	for _, c := range []struct{ file, text, settings, want string }{
		{"f.csv", "id,v\n1,1.50\n2,2.50\n3,3.5.0\n", "", resembles + `: "3.5.0" does not fit`},
		{"f.csv", "id,v\n1,2026-02-28\n2,2026-02-30\n", "", resembles + `: "2026-02-30" does not fit`},
		{"f.csv", "id,v\n1,1\n2,2\n3,120 kg\n", "", resembles + `: "120 kg" does not fit`},
		{"f.csv", "id,a,b,c,d,e\n1,536365,112-3456789-1234567,0x00401000,1234 5678 90,00:1a:22:33:44:55\n2,C536379,113-3456789-1234567,0x00401008,1234 5678 91,00:1a:22:33:44:56\n", "", ""},
		{"f.jsonl", `{"ids":",ci37868143,"}` + "\n" + `{"ids":",ak18384056,"}`, "", ""},
		{"f.jsonl", `{"v":"¥28.16"}`, "", `add "currency": "¥"`},
		{"f.jsonl", `{"v":"¥28.16"}`, `,"currency":"¥","decimalSeparator":"."`, ""},
		{"f.csv", "a,b\n01/04/2026,25/03/2026\n", "", "in the order of another column"},
		{"f.csv", "id,day,amount\n", "", ""},
		{"f.csv", "Ann,Rome\n", "", "is taken for the header"},
		{"f.csv", "id,s\n1,\xd0\xbb\n", `,"encoding":"GB18030"`, "fit both UTF-8 and GB18030"},
		{"f.csv", "id,s\n1,\xb1\xb1\n", `,"encoding":"GB18030"`, ""},
		{"f.csv", "s,t,n\na,x,1\nb,y,2\nDay total,,7\n", "", "may be a total"},
		{"f.csv", "s,t,n\na,x,1\nb,y,2\nTotal,,3\nby Ann\n", `,"skipLastLines":1`, `add "skipLastLines": 2`},
		{"f.json", "{\"shop\": \"a\", \"total\": 10,\n\"items\": [{\"id\": 1}]}", "", "these keys are not read: shop, total"},
	} {
		got := warningsOf(t, readerOf(t, write(t, map[string]string{c.file: c.text}), `{"path":["DIR"],"infer":true`+c.settings+`}`))
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%q: want %q, got %q", c.text, c.want, got)
		}
	}
	pages := write(t, map[string]string{"a.json": `{"data":[{"id":1}]}`, "b.json": `{"data":[{"id":2}],"refunds":[{"id":3}]}`})
	if got := warningsOf(t, readerOf(t, pages, `{"path":["DIR"],"infer":true}`)); !strings.Contains(got, "not read: refunds") {
		t.Errorf("the key of a later file is not named: %q", got)
	}
	laterRows := write(t, map[string]string{"a.csv": "d,i\n", "b.csv": "d,i\n2024-01-01,3\n"})
	if got := warningsOf(t, readerOf(t, laterRows, `{"path":["DIR"],"infer":true}`)); got != "" {
		t.Errorf("a later file confirms the header: %q", got)
	}
	masked := readerOf(t, write(t, map[string]string{"f.csv": "id,v\n1,1.50\n2,2.50\n3,3.5.0\n"}), `{"path":["DIR"],"infer":true}`)
	masked.setup.Transform = transform.Steps{{Columns: []transform.Computed{{Name: "v", Expression: "md5(v)"}}}}
	if got := warningsOf(t, masked); !strings.Contains(got, resembles) || strings.Contains(got, "3.5.0") {
		t.Errorf("a masked column: %q", got)
	}
}
