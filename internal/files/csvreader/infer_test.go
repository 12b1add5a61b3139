package csvreader

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// planned returns the columns, and what makes readers as a container does: with the plan's settings.
func planned(t testing.TB, dir, settings string) ([]plugins.Column, func() *Reader, error) {
	t.Helper()
	planner := readerOf(t, dir, settings)
	columns, err := planner.Describe(t.Context())
	found, _ := planner.Inferred()
	return columns, func() *Reader {
		r := readerOf(t, dir, settings)
		r.setup.Columns, r.setup.Inferred, r.minPiece = columns, string(found), 100
		return r
	}, err
}

// table returns the columns of a folder, then its rows, and then "!" and the causes of dirty rows; or "error:" and the hint.
func table(t testing.TB, dir, settings string) string {
	t.Helper()
	failed := func(err error) string {
		e, ok := errors.AsType[*plugins.Error](err)
		if !ok || e.Class != plugins.Fatal {
			t.Fatalf("the error is not fatal: %v", err)
		}
		return fmt.Sprintf("error: %v; %s", err, e.Hint)
	}
	columns, newReader, err := planned(t, dir, `{"path":["DIR"]`+settings+`}`)
	if err != nil {
		return failed(err)
	}
	var names, rows, causes []string
	for _, c := range columns {
		names = append(names, c.Name+" "+c.SourceType)
	}
	r := newReader()
	defer r.Close()
	splits, err := r.Splits(t.Context(), 1)
	if err == nil {
		err = r.Open(t.Context(), splits[0], "")
	}
	for b := plugins.NewBatch(columns); err == nil; b.Reset(columns) {
		if err = r.Read(t.Context(), b); err != nil {
			break
		}
		read, err := plugintest.Rows(b)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, read...)
		for _, e := range b.Refused {
			causes = append(causes, "\n! "+e.Cause)
		}
	}
	if err != io.EOF {
		return failed(err)
	}
	return strings.NewReplacer("\x1f", "|", ".000000", "").Replace(strings.Join(names, "|") + "\n" + strings.Join(rows, "\n") + strings.Join(causes, ""))
}

// tableCase has the result of table, in which * stands for any text of one line.
type tableCase struct{ name, text, settings, want string }

func (c tableCase) check(t *testing.T, files map[string]string) {
	t.Helper()
	got := table(t, write(t, files), c.settings)
	lines, wanted := strings.Split(got, "\n"), strings.Split(c.want, "\n")
	ok := len(lines) == len(wanted)
	for i := 0; ok && i < len(lines); i++ {
		before, inside, isPattern := strings.Cut(wanted[i], "*")
		ok = lines[i] == wanted[i] || isPattern && strings.HasPrefix(lines[i], before) && strings.Contains(lines[i], inside)
	}
	if !ok {
		t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, c.want)
	}
}

func inferAll(t *testing.T, name string, cases []tableCase) {
	t.Helper()
	for _, c := range cases {
		c.settings = `,"infer":true` + c.settings
		c.check(t, map[string]string{name: c.text})
	}
}

func TestRepeatedHeaderIsDirty(t *testing.T) {
	const text, want = "id,name\n1,a\n2,b\nid,name\n3,c\n", "id bigint|name string\n1|a\n2|b\n3|c\n! *"
	inferAll(t, "f.csv", []tableCase{
		{"in the sample", text, "", want},
		{"after the sample", text, `,"inferRows":2`, want},
		{"only texts", "a,b\nx,y\n\ufeff\"a\", b\na,z\n", `,"header":true`, "a string|b string\nx|y\na|z\n! *the line repeats the header"},
		{"in a block", "a,b\n" + strings.Repeat("x,y\n", 9) + "\"a\",\"b\"\n" + strings.Repeat("x,y\n", 9), `,"header":true`,
			"a string|b string\n" + strings.Repeat("x|y\n", 18) + "! *the line repeats the header"},
	})
}

func TestInferShape(t *testing.T) {
	const want = "id bigint|name string\n1|a\n2|b"
	inferAll(t, "f.csv", []tableCase{
		{"commas", "id,name\n1,a\n2,b\n", "", want},
		{"semicolons", "id;name\r\n1;a\r\n2;b", "", want},
		{"tabs and CR", "Orders\r\rid\tname\r1\ta\r2\tb\r", "", want},
		{"sep line and title", "sep=|\nOrders\nid|name\n1|a\n2|b\n", "", want},
		{"titles", "\nOrders, \"March\n\nid;name\n1;a\n2;b\n", "", want},
		{"titles with delimiters", "Orders;\n;\nid;name\n1;a\n;\n2;b\n;\n", "", want},
		{"title of two lines", "\"Orders\nMarch\",\nid,name\n1,a\n2,b\n", "", want},
		{"title with a date", "Created;2024-03-01;\nid;x;y\n1;2;3\n", "", "id bigint|x bigint|y bigint\n1|2|3"},
		{"empty columns", ",id,name,\n,1,a,\n,2,b,\n", "", want},
		{"rows end with a delimiter", "id,name\n1,a,\n2,b,\n", "", want},
		{"header ends with a delimiter", "id,name,\n1,a\n2,b\n", "", want},
		{"a delimiter in a value", "id,name,x\n1,a,\n2,b,c,\n3,d,\n", "", "id bigint|name string|x string\n1|a|\\N\n3|d|\\N\n! *4 fields instead of 3"},
		{"no header", "1,a\n2,b\n", "", "c0 bigint|c1 string\n1|a\n2|b"},
		{"no header, sparse first row", "1,,\n2,b,c\n3,d,e\n", "", "c0 bigint|c1 string|c2 string\n1|\\N|\\N\n2|b|c\n3|d|e"},
		{"no header, decimal commas", "1,5;2,5\n3,5;4,5\n", "", "c0 decimal(38,5)|c1 decimal(38,5)\n1.50000|2.50000\n3.50000|4.50000"},
		{"title without header", "Orders\n1,a\n2,b\n", "", "error: *skipLines"},
		{"units", "id,price\n,EUR\n1,2\n3,4\n", "", "error: *units"},
		{"years", "name,2023,2024\na,1,2\n", "", `error: *add "header": true`},
		{"years apart", "region,2015,2020\na,1,2\n", "", `error: *add "header": true`},
		{"one year", "country,2023\na,1\n", "", `error: *add "header": true`},
		{"months", "region,202401,202402\na,1,2\n", "", `error: *add "header": true`},
		{"days", "region,2024-01-31,2024-02-29\na,1,2\n", "", `error: *add "header": true`},
		{"years in all rows", "a,2023\nb,2024\n", "", "c0 string|c1 bigint\na|2023\nb|2024"},
		{"years with header", "name,2023,2024\na,1,2\n", `,"header":true`, "name string|2023 bigint|2024 bigint\na|1|2"},
		{"only text", "name,city\nAnn,Rome\n", "", "name string|city string\nAnn|Rome"},
		{"only text, given", "Bo,Oslo\nAnn,Rome\n", `,"header":false`, "c0 string|c1 string\nBo|Oslo\nAnn|Rome"},
		{"only text, recurring", "Bo,Rome\nAnn,Rome\n", "", `error: *add "header": true`},
		{"one column", "name\nAnn\nBo;b\nCy\n", "", "name string\nAnn\nBo;b\nCy"},
		{"two delimiters", "a,b;c\nx,y;z\n", "", "error: *fieldDelimiter"},
		{"given delimiter", "a,b;c\n1,y;z\n", `,"fieldDelimiter":","`, "a bigint|b;c string\n1|y;z"},
		{"total", "id,name\n1,a\n2,b\nTotal:,2\n\n", "", "error: *skipLastLines"},
		{"remark", "id,name\n1,a\n2,b\nExported by Ann,\n", "", "error: *skipLastLines"},
		{"a word and a gap in a row", "id,name,age,note\n1,a,41,x\n2,b,42,\n3,c,unknown,\n", "", "id bigint|name string|age string|note string\n1|a|41|x\n2|b|42|\\N\n3|c|unknown|\\N"},
		{"a word for an id", "id,name,age,note\n1,a,41,x\n2,b,42,\nxx,c,43,\n", "", "id string|name string|age bigint|note string\n1|a|41|x\n2|b|42|\\N\nxx|c|43|\\N"},
		{"a label and numbers", "id,name,a,b\n1,a,1,2\n2,b,3,4\nAverage,,2,3\n", "", "error: *skipLastLines"},
		{"total skipped", "id,name\n1,a\n2,b\n,\nTotal,2\n\n", `,"skipLastLines":1`, want},
		{"total without a label", "a,b,c\nx,2,10\ny,3,20\n,5,30\n", "", "error: *skipLastLines"},
		{"total kept", "a,b\nx,1\nTotal,2\n", `,"skipLastLines":0`, "a string|b bigint\nx|1\nTotal|2"},
		{"names", "a,A,,a_2,\"x \n y\"," + strings.Repeat("ä", 40) + "\n1,2,3,4,5,6\n", "",
			"a bigint|A_3 bigint|c2 bigint|a_2 bigint|x y bigint|" + strings.Repeat("ä", 29) + " bigint\n1|2|3|4|5|6"},
		{"listed columns", "id;name;x\n1;a;2\n", `,"column":["X",{"name":"id","type":"string"},{"name":"k","value":"5"}]`, "X bigint|id string|k string\n2|1|5"},
		{"unknown name", "id\n1\n", `,"fieldTypes":{"di":"int"}`, `error: *"di"`},
		{"JSON", `{"a":1,"b":2}`, "", "error: *fileType"},
		{"no rows", "\n", "", "error: *no file has a row"},
	})
}

func TestInferPunctuation(t *testing.T) {
	const (
		cities = "id bigint|city string\n1|Rome\n2|Oslo"
		stray  = "id\ttitle\n1\tplain\n2\t\"Open\n3\tdisk 12\"\n"
	)
	inferAll(t, "f.csv", []tableCase{
		{"spaces before quotes", "id, city\n1, \"Rome\"\n2, \"Oslo\"\n", "", cities},
		{"spaces after commas", "id, city\n1, Rome\n2, Oslo\n", "", cities},
		{"spaces around bars", "id | city\n1 | Rome\n2 | Oslo\n", "", cities},
		{"spaces, and commas in values", "id, city\n1, \"Rome, I\"\n2, \"Oslo, N\"\n", "", "id bigint|city string\n1|Rome, I\n2|Oslo, N"},
		{"spaces in some values", "id,city\n1, Rome\n2,Oslo\n", "", "id bigint|city string\n1| Rome\n2|Oslo"},
		{"commas only in values", "5,\"Doe, J\"\n6,\"Roe, R\"\n", "", "c0 bigint|c1 string\n5|Doe, J\n6|Roe, R"},
		{"single quotes", "id,city\n1,'Rome'\n2,'Oslo'\n", "", cities},
		{"single quotes and spaces", "id, city\n1, 'Rome'\n2, 'Oslo'\n", "", cities},
		{"single quotes where needed", "id;city\n1;Rome\n2;'a;b''c'\n3;Oslo\n", "", "id bigint|city string\n1|Rome\n2|a;b'c\n3|Oslo"},
		{"single quotes in one value", "id,s\n1,a\n2,'b'\n3,c\n", "", "id bigint|s string\n1|a\n2|'b'\n3|c"},
		{"given quote", "id,s\n1,'a'\n", `,"quote":""`, "id bigint|s string\n1|'a'"},
		{"backslashes", "id;s\n1;\"a \\\"b\\\" \\\\\"\n2;\\N\n", "", "id bigint|s string\n1|a \"b\" \\\n2|\\N"},
		{"backslashes with two meanings", "id,s\n1,\"a \\\"b\\\" c\"\n2,C:\\new\n", "", "error: *escapeChar"},
		{"a path in quotes", "id,s\n1,\"C:\\new\\\"\n", "", "id bigint|s string\n1|C:\\new\\"},
		{"quotes in TSV", "id\ts\n1\t\"Al\" Y\n2\tb\n", "", "id bigint|s string\n1|\"Al\" Y\n2|b"},
		{"quotes that join rows", stray, "", "error: *set quote"},
		{"quotes that join rows after the sample", stray, `,"inferRows":1`, "id bigint|title string\n1|plain\n! *set quote"},
		{"no quote", stray, `,"quote":""`, "id bigint|title string\n1|plain\n2|\"Open\n3|disk 12\""},
		{"a line end in a value", "id\ts\n1\t\"a\nb\"\n", "", "id bigint|s string\n1|a\nb"},
		{"a broken row", "id,s\n1,a\n2,\"b\"c\n3,d\n", "", "id bigint|s string\n1|a\n3|d\n! *escapeChar"},
	})
}

func TestInferTypes(t *testing.T) {
	var cases []tableCase
	for _, c := range [][3]string{ // values, settings, and type and values
		{"1~-20", "", "bigint~1~-20"},
		{"1~007", "", "string~1~007"},
		{"+49301~+1555", "", "string~+49301~+1555"},
		{"-337,49~+50,00~+1.050,10", "", "decimal(38,2)~-337.49~50.00~1050.10"},
		{"+1.50~-2.25", "", "decimal(38,2)~1.50~-2.25"},
		{"+1.5555551234~+1.200", "", "string~+1.5555551234~+1.200"},
		{"12E3~5", "", "string~12E3~5"},
		{"9223372036854775807", "", "bigint~9223372036854775807"},
		{"1~9223372036854775808", "", "string~1~9223372036854775808"},
		{"12.50~0.10", "", "decimal(38,2)~12.50~0.10"},
		{"1.5~2~1.0E7", "", "decimal(38,5)~1.50000~2.00000~10000000.00000"},
		{"12345678901234567890123.45~1.00", "", "decimal(38,2)~12345678901234567890123.45~1.00"},
		{"0.30000000000000004~1e-300", "", "double~0.30000000000000004~1e-300"},
		{"9007199254740993~1e-300", "", "string~9007199254740993~1e-300"},
		{"1.234,50~-0,10", "", "decimal(38,2)~1234.50~-0.10"},
		{"1,234.50~7.00", "", "decimal(38,2)~1234.50~7.00"},
		{"1\u00a0234,50", "", "decimal(38,2)~1234.50"},
		{"1,234~5", "", "error: *thousandsSeparator"},
		{"1.234~5", "", "error: *decimalSeparator"},
		{"1,234~5", `,"thousandsSeparator":","`, "bigint~1234~5"},
		{"1.234~5", `,"thousandsSeparator":"."`, "bigint~1234~5"},
		{"1,234", `,"decimalSeparator":","`, "decimal(38,3)~1.234"},
		{"1.234", `,"decimalSeparator":","`, "error: *thousandsSeparator"},
		{"101,102,103", "", "string~101,102,103"},
		{"192.168.100.200", "", "string~192.168.100.200"},
		{"1.1~1.10~1.2", `,"decimalSeparator":"."`, "string~1.1~1.10~1.2"},
		{"3.9~3.10", "", "string~3.9~3.10"},
		{"250.0~250.00~250.01", "", "string~250.0~250.00~250.01"},
		{"19.90~5.5~7", "", "decimal(38,6)~19.900000~5.500000~7"},
		{"192.168.100.200", `,"thousandsSeparator":"."`, "string~192.168.100.200"},
		{"1.234.567", `,"thousandsSeparator":"."`, "bigint~1234567"},
		{"2024.1.2~2024.3.1", "", "string~2024.1.2~2024.3.1"},
		{"2024.01.02", "", "date~2024-01-02"},
		{"t~f", "", "boolean~true~false"},
		{"f~f", "", "string~f~f"},
		{"2024-03-01 09:00:00+08~2024-03-01 09:00:00 UTC", "", "timestamp(6)~2024-03-01 01:00:00*~2024-03-01 09:00:00*"},
		{"3/15/2024 9:05:00 PM", "", "datetime(6)~2024-03-15 21:05:00"},
		{"TRUE~false", "", "boolean~true~false"},
		{"2024/3/1~2024-03-02", "", "date~2024-03-01~2024-03-02"},
		{"2024-03-01~2024-03-02 9:05", "", "datetime(6)~2024-03-01 00:00:00~2024-03-02 09:05:00"},
		{"2024-03-01T10:00:00+01:00", "", "timestamp(6)~2024-03-01 09:00:00*"},
		{"2024-03-01T10:00:00Z~2024-03-01 10:00:00", "", "string~2024-03-01T10:00:00Z~2024-03-01 10:00:00"},
		{"2024-02-30", "", "string~2024-02-30"},
		{"09:05:00", "", "time(6)~09:05:00"},
		{"01/02/2024", "", "error: *dateOrder"},
		{"01/02/2024", `,"dateOrder":"mdy"`, "date~2024-01-02"},
		{"01/02/2024", `,"fieldTypes":{"v":"string"}`, "string~01/02/2024"},
		{"1.2.2024~13.2.2024", "", "date~2024-02-01~2024-02-13"},
		{"1/2/2024~2/13/2024", "", "date~2024-01-02~2024-02-13"},
		{"13/2/2024~2/13/2024", "", "string~13/2/2024~2/13/2024"},
		{"01/02/24", "", "string~01/02/24"},
		{"1~N/A", "", "string~1~N/A"},
		{"1~N/A", `,"nullValues":["N/A"]`, `bigint~1~\N`},
		// The second value comes after the sample.
		{"1~007", `,"inferRows":1`, "bigint~1~! *fieldTypes"},
		{"1~1.5", `,"inferRows":1`, "bigint~1~! *fieldTypes"},
		{"1~5.0", `,"inferRows":1`, "bigint~1~5"},
		{"1~5.000", `,"inferRows":1`, "bigint~1~! *thousandsSeparator"},
		{"1.25~1.255", `,"inferRows":1`, "decimal(38,2)~1.25~! *more digits"},
		{"1,25~1.255", `,"inferRows":1`, "decimal(38,2)~1.25~! *decimalSeparator"},
		{"1e-300~9007199254740993", `,"inferRows":1`, "double~1e-300~! *would change"},
		{"true~1", `,"inferRows":1`, "boolean~true~! *would change"},
		{"2024-03-01~2024-03-01 10:00:00", `,"inferRows":1`, "date~2024-03-01~! *fieldTypes"},
		{"2024-03-01T10:00:00Z~2024-03-01 10:00:00", `,"inferRows":1`, "timestamp(6)~2024-03-01 10:00:00*~! *would change"},
	} {
		want := strings.ReplaceAll(c[2], "~", "\n")
		if !strings.HasPrefix(want, "error") {
			want = "v " + want
		}
		cases = append(cases, tableCase{c[0] + c[1], "v\n" + strings.ReplaceAll(c[0], "~", "\n"), `,"header":true,"fieldDelimiter":";"` + c[1], want})
	}
	inferAll(t, "f.csv", append(cases,
		tableCase{"points in a file with commas", "a,b\n1.234,x\n", "", "a decimal(38,3)|b string\n1.234|x"},
		tableCase{"another column has a decimal comma", "a;b\n1,234;0,50\n", "", "error: *decimalSeparator"},
		tableCase{"codes beside amounts", "a;b;c;d\n192.168.100.200;612.345.678;1.234;1.234,50\n192.168.100.201;612.345.679;1.234.567;0,50\n", "",
			"a string|b string|c bigint|d decimal(38,2)\n192.168.100.200|612.345.678|1234|1234.50\n192.168.100.201|612.345.679|1234567|0.50"},
		tableCase{"both separators", "a;b\n1.25;0,50\n", "", "error: *decimalSeparator"},
		tableCase{"another column has an order", "a;b\n1/2/2024;13/2/2024\n", "", "a date|b date\n2024-02-01|2024-02-13"}))
}

func TestOnlyUnicodeNeedsNoEncoding(t *testing.T) {
	for _, c := range []struct {
		encoding encoding.Encoding
		// name is empty if the job need not give it.
		name, text string
	}{
		{unicode.UTF8, "", "Müller"},
		{unicode.UTF8BOM, "", "Müller"},
		{unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "", "张三"},
		{unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "", "Müller"},
		{simplifiedchinese.GBK, "GBK", "张三在北京市海淀区，订单已发货"},
		{charmap.Windows1252, "Windows-1252", "Größe 5 € – São João l’été"},
		{charmap.Windows1250, "Windows-1250", "Kučera"},
		{charmap.Windows1251, "Windows-1251", "Москва Иванов"},
		{charmap.CodePage850, "IBM850", "Müller Köln"},
		{charmap.Macintosh, "Macintosh", "Müller café"},
		{korean.EUCKR, "EUC-KR", "서울특별시 홍길동"},
		{japanese.ShiftJIS, "Shift_JIS", "東京都の山田さん"},
		{japanese.EUCJP, "EUC-JP", "東京都の山田さん"},
		{traditionalchinese.Big5, "Big5", "台北市的張三已經出貨"},
	} {
		text, err := c.encoding.NewEncoder().String("id;name\n1;" + c.text + "\n")
		if err != nil {
			t.Fatal(err)
		}
		want := "id bigint|name string\n1|" + c.text
		cases := []tableCase{{c.text, text, "", want}}
		if c.name != "" {
			cases = []tableCase{{c.text, text, "", "error: *name it with encoding"}, {c.name, text, `,"encoding":"` + c.name + `"`, want}}
		}
		inferAll(t, "f.csv", cases)
	}
}

func TestDamagedRowOfUTF8IsDirty(t *testing.T) {
	text := "id,name\n" + strings.Repeat("1,Köln\n", 9) + "2,K\xf6ln\n"
	inferAll(t, "f.csv", []tableCase{{"one of ten", text, "", "id bigint|name string\n" + strings.Repeat("1|Köln\n", 9) + "! *is not UTF-8"}})
}

func TestInferSeveralFiles(t *testing.T) {
	const first = "id,name\n1,Müller\n"
	for _, c := range []tableCase{
		{"another order", "NAME,id\nb,2.50\n", "", "id decimal(38,6)|name string\n1|Müller\n2.500000|b"},
		{"a missing column", "id\n2\n", "", `error: *no column "name"`},
		{"one more column", "id,name,x\n2,b,c\n", "", `error: *the column "x"`},
		{"one more column, listed", "x,id,name\nc,2,b\n", `,"column":["id"]`, "id bigint\n1\n2"},
		{"no header", "2,b\n", "", "error: *first line is taken for the header"},
		{"no header, only text", "x,b\n", "", `error: *no column "id"`},
		{"another delimiter", "id;name\n2;b\n", "", `error: *no column "id"`},
		{"another encoding", "id,name\n2,M\xfcller\n", "", "error: *a.csv is in UTF-8, and"},
	} {
		c.settings = `,"infer":true` + c.settings
		c.check(t, map[string]string{"a.csv": first, "b.csv.gz": gzipped(t, c.text)})
	}
	tableCase{"a later header", "", `,"infer":true`, "error: *has a header"}.check(t, map[string]string{"a.csv": "1,a\n", "b.csv": "id,name\n2,b\n"})
	tableCase{"two types", "", `,"infer":true`, "error: *different types"}.check(t, map[string]string{"a.csv": first, "b.jsonl": "{}"})
}

func TestSettingsWithoutInference(t *testing.T) {
	const columns = `,"header":true,"fieldDelimiter":";","column":[{"name":"n","type":"long"},{"name":"d","type":"date"},"s"]`
	for _, c := range []tableCase{
		{"all", "Say \"hi\n\nn;d;s\n1.234,00;1.2.2024;1,5\n;;\n\"-\";-;-\nTotal;;\nby Ann\n",
			columns + `,"skipLines":1,"skipLastLines":2,"skipEmptyRows":true,"thousandsSeparator":".","dateOrder":"DMY","nullValues":["-"]`,
			"n long|d date|s string\n1234|2024-02-01|1,5\n\\N|\\N|\\N"},
		{"hints", "n;d;s\n5.0;2024/03/01;\n1,234;;\n;1.2.2024;\nN/A;;\nEnd\n", columns,
			"n long|d date|s string\n5|2024-03-01|\\N\n! *thousandsSeparator\n! *dateOrder\n! *nullValues\n! *skipLastLines"},
		{"title", "Orders\nn;d;s\n", columns, "error: *skipLines"},
	} {
		c.check(t, map[string]string{"f": c.text})
	}
}

func TestFilesAreJoinedByName(t *testing.T) {
	const first, infer = "id,name,\n1,a,\n", `,"infer":true`
	for _, c := range []tableCase{
		{"a new column", "ID,day,name\n2,2024-03-01,b\n", infer, "id bigint|name string|day date\n1|a|\\N\n2|b|2024-03-01"},
		{"a missing column", "id\n2\n", infer, "id bigint|name string\n1|a\n2|\\N"},
		{"a name twice", "name,name\nb,c\n", infer, "id bigint|name string|name_2 string\n1|a|\\N\n\\N|b|c"},
		{"listed columns", "x,id\n7,2\n", infer + `,"column":["id","x"]`, "id bigint|x bigint\n1|\\N\n2|7"},
		{"no inference", "x,id\n7,2\n", `,"header":true`, "id text|name text| text|x text\n1|a|\\N|\\N\n2|\\N|\\N|7"},
		{"no header", "2,b\n", infer, "error: *first line is taken for the header"},
		{"other names", "x,y\n", infer, "error: *none of the columns"},
		{"another delimiter", "id;name\n2;b\n", infer, "error: *none of the columns"},
		{"another delimiter, listed", "id;name\n2;b\n", infer + `,"column":["id"]`, "error: *none of the columns"},
	} {
		c.settings += `,"missingColumns":"null"`
		c.check(t, map[string]string{"a.csv": first, "b.csv": c.text})
	}
	grown := map[string]string{"a.csv": "id\n1\n", "b.csv": "id,x\n2,7\n"}
	tableCase{"no inference drops no column", "", `,"header":true`, `error: *add "missingColumns"`}.check(t, grown)
}

func TestNewColumnOutsideTheSampleIsFound(t *testing.T) {
	files := map[string]string{"0001.csv": "id,x\n1,7\n"}
	for i := 0; i < 2200; i += 2 {
		files[fmt.Sprintf("%04d.csv", i)] = "id\n1\n"
	}
	r := readerOf(t, write(t, files), `{"path":["DIR"],"infer":true,"missingColumns":"null"}`)
	columns, err := r.Describe(t.Context())
	if _, findings := r.Inferred(); err != nil || len(columns) != 2 || !strings.Contains(fmt.Sprint(findings), `"x" (1100 of 1101 files)`) {
		t.Errorf("%v, %v, %v", columns, findings, err)
	}
}

func TestOneWideRowAddsNoColumn(t *testing.T) {
	inferAll(t, "f.csv", []tableCase{{"as many of each width", "id,name\n1,a\n2,b,9\n", "", "id bigint|name string\n1|a\n! *fields"}})
}

func TestGuessesThatLoseSomethingWarn(t *testing.T) {
	for name, c := range map[string][2]string{
		"f.csv":       {"Ann,,,\nBob,x,y,z\nCy,1,2,3\nDi,4,5,6\n", "is read from line 2 on"},
		"header.csv":  {"size,10,20\na,1,2\n", "no header was found"},
		"remark.csv":  {"a,n,m\nx,1,1\ny,2,2\nSource: shop,,\n", "may be a remark"},
		"word.csv":    {"a,n,m\nx,1,1\ny,2,2\nz,none,\n", "may be a remark"},
		"sums.csv":    {"a,n,m\nx,1,1\ny,2,2\n合计金额,3,3,\n", "may be a total"},
		"answer.json": {`{"shop": 1, "data": [{"a": 1}, {"a": 2}]}`, "is one object"},
		"zeros.csv":   {"id,v\n1,2.10\n2,3.1\n", "filled with zeros"},
		"quotes.csv":  {"id,s\n1,  \"a\"\n", "keep their quotes"},
		"f.jsonl":     {`{"email": "a"}` + "\n" + `{"Email": "b"}`, `the name "email" is there twice, so the second column is "Email_2"`},
	} {
		r := readerOf(t, write(t, map[string]string{name: c[0]}), `{"path":["DIR"],"infer":true}`)
		_, err := r.Describe(t.Context())
		_, findings := r.Inferred()
		if err != nil || !slices.ContainsFunc(findings, func(f plugins.Finding) bool { return f.Severity == plugins.Warn && strings.Contains(f.Text, c[1]) }) {
			t.Errorf("%s: %v, %v; want %s", name, findings, err, c[1])
		}
	}
}

func TestFindingsSayWhatWasInferred(t *testing.T) {
	r := readerOf(t, write(t, map[string]string{"f": "Orders\na;b;c;zip\n1,5;N/A;15%;007\n2;7;16%;123\n"}), `{"path":["DIR"],"infer":true}`)
	if _, err := r.Describe(t.Context()); err != nil {
		t.Fatal(err)
	}
	_, findings := r.Inferred()
	want := []string{`"fieldDelimiter": ";", "header": true, "skipLines": 1, "decimalSeparator": ","`, "is read from line 2 on", `"b" is text, because it has N/A`, `"c" is text, although`}
	if !slices.EqualFunc(findings, want, func(f plugins.Finding, text string) bool { return strings.Contains(f.Text, text) }) {
		t.Errorf("findings %v, want %q", findings, want)
	}
}

// conform runs the suite, which resumes at every position, with the inferred settings of a plan.
func conform(t *testing.T, files map[string]string, settings string, want []string, refused int) {
	columns, newReader, err := planned(t, write(t, files), `{"path":["DIR"],"infer":true`+settings+`}`)
	if err != nil {
		t.Fatal(err)
	}
	plugintest.Run(t, plugintest.Suite{Reader: &plugintest.Reader{New: func() (plugins.Reader, error) { return newReader(), nil },
		Columns: columns, Rows: len(want), Refused: refused, Want: want, Resumes: true}})
}

func TestInferredConformance(t *testing.T) {
	var want []string
	text := func(from int) string {
		text := "Orders\r\n\r\nid;name;price\r\n"
		for i := from; i < from+30; i++ {
			text, want = text+fmt.Sprintf("%d;M\xfcller;%d,50\r\n", i, i), append(want, plugintest.Row(fmt.Sprint(i), "Müller", fmt.Sprint(i, ".50")))
		}
		return text + "\r\nTotal;;9\r\nEnd\r\n\r\n"
	}
	conform(t, map[string]string{"a.csv": text(0), "b.csv.gz": gzipped(t, text(30))}, `,"skipLastLines":2,"encoding":"Windows-1252"`, want, 0)
}

// A reader with a plan does not infer again, even if the files now say something else.
func TestPlanFixesWhatWasInferred(t *testing.T) {
	r := readerOf(t, write(t, map[string]string{"f": "a;b\n1,5;x\n"}), `{"path":["DIR"],"infer":true}`)
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	found, _ := r.Inferred()
	later := readerOf(t, write(t, map[string]string{"f": "a;b\n1,234;5\n"}), `{"path":["DIR"],"infer":true}`)
	later.setup.Columns, later.setup.Inferred = columns, string(found)
	if got, err := read(t, later); err != nil || fmt.Sprint(got.Rows) != "[1.23400|5]" {
		t.Errorf("read %v, %v", got, err)
	}
}

// Earlier releases have guessed the encoding, and their plans still have it.
func TestPlanFixesTheEncoding(t *testing.T) {
	const job = `{"path":["DIR"],"infer":true}`
	r := readerOf(t, write(t, map[string]string{"f": "a,b\n1,x\n"}), job)
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	found, _ := r.Inferred()
	later := readerOf(t, write(t, map[string]string{"f": "a,b\n1,M\xfcller\n"}), job)
	later.setup.Columns, later.setup.Inferred = columns, strings.Replace(string(found), "UTF-8", "Windows-1252", 1)
	if got, err := read(t, later); err != nil || fmt.Sprint(got.Rows) != "[1|Müller]" {
		t.Errorf("read %v, %v", got, err)
	}
}

func FuzzInfer(f *testing.F) {
	f.Add("Orders;;\n\nid;at;price\n1;13.2.2024 9:05;1.234,50\n2;;-1e5\n", false)
	f.Add("0\n\v", false)
	f.Add("n\n1\n\u00a0\n2\n", false)
	f.Add("1,\"a\nb\",true\r2,M\xfc,false", false)
	f.Add("\nid;price\n1;\n\nid;price\n1", false)
	f.Add(`{"a":1.5,"b":{"c":[]},"A":"2024-03-01"}`+"\n"+`{"":null}`, true)
	f.Fuzz(func(t *testing.T, text string, isJSON bool) {
		name := "f.csv"
		if isJSON {
			name = "f.jsonl"
		}
		dir := write(t, map[string]string{name: text})
		got := table(t, dir, `,"infer":true`)
		hasMisfit := strings.Contains(got, "; the type was inferred") && !strings.Contains(text, "inferred")
		// All rows were seen, so each value fits its type.
		if hasMisfit {
			t.Errorf("%q:\n%s", text, got)
		}
	})
}
