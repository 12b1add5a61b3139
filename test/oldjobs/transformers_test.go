package oldjobs

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// transformerInput is what DataX read for testdata/transformers.txt. Each line there has a
// transformer, its paras, and the rows that DataX wrote.
const transformerInput = "1,\\N\n2,\n3,a\n4,ab\n5,abcdefgh\n6,中文字符\n7,😀\n8,a😀b\n9,😀😀😀\n"

var printedRow = regexp.MustCompile(`(?m)^\d\|.*$`)

// runTransformer runs a job that reads a text with these columns, and returns the sorted rows.
func runTransformer(t *testing.T, dialect, input, columns, transformer string) ([]string, rig.Ran) {
	reader := map[string]string{dataX: "txtfilereader", flinkX: "csv"}[dialect]
	job := fmt.Sprintf(`{"job": {"content": [{"transformer": %s,
		"reader": {"name": %q, "parameter": {"path": [%q], "fieldDelimiter": ",", "nullFormat": "\\N", "column": %s}},
		"writer": {"name": "streamwriter", "parameter": {"print": true, "fieldDelimiter": "|", "nullFormat": "<NULL>"}}}]}}`,
		transformer, reader, rig.File(t, "in.txt", input), columns)
	ran := rig.New(t, nil, nil, &program).Weft(t, "run", rig.File(t, "job.json", job), "--dialect", dialect)
	rows := printedRow.FindAllString(ran.Stdout, -1)
	slices.Sort(rows)
	return rows, ran
}

const idAndText = `[{"index": 0, "name": "id", "type": "long"}, {"index": 1, "name": "v", "type": "string"}]`

func transformer(name string, column int, paras string) string {
	return fmt.Sprintf(`{"name": %q, "parameter": {"columnIndex": %d, "paras": %s}}`, name, column, paras)
}

func TestTransformersGiveTheRowsOfDataX(t *testing.T) {
	recorded, err := os.ReadFile("testdata/transformers.txt")
	must(t, err)
	for line := range strings.Lines(string(recorded)) {
		cells := strings.Split(strings.TrimSpace(line), "\t")
		got, ran := runTransformer(t, dataX, transformerInput, idAndText, "["+transformer(cells[0], 1, cells[1])+"]")
		want := strings.Fields(cells[2])
		dirty, filtered := 9-len(want), 0
		if cells[0] == "dx_filter" {
			dirty, filtered = 0, dirty
		}
		ran.Want(t, 0, fmt.Sprintf("9 read, %d written, %d dirty, %d filtered", len(want), dirty, filtered))
		if !slices.Equal(got, want) {
			t.Errorf("%s %s gives %q\nDataX %q", cells[0], cells[1], got, want)
		}
	}
}

// A row that one transformer drops or makes dirty does not reach the next. Numbers are compared as numbers, until they become texts.
func TestAChainOfTransformers(t *testing.T) {
	chain := strings.Join([]string{transformer("dx_filter", 0, `[">", "10"]`), transformer("dx_filter", 1, `["=", "a"]`), transformer("dx_substr", 1, `[2, 1]`),
		transformer("dx_pad", 0, `["r", "1", "0"]`), transformer("dx_filter", 0, `[">", "55"]`)}, ",")
	got, ran := runTransformer(t, dataX, transformerInput, idAndText, "["+chain+"]")
	ran.Want(t, 0, "9 read, 3 written, 1 dirty, 5 filtered")
	if want := []string{"1|<NULL>", "4|", "5|c"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestRefusedTransformers(t *testing.T) {
	for call, want := range map[string]string{
		`{"name": "dx_groovy", "parameter": {"code": "return record"}}`: "does not run code",
		transformer("dx_substr", 2, `["0", "1"]`):                       "the reader has 2 columns",
		transformer("dx_substr", 1, `["0"]`):                            "must have 2",
		transformer("dx_pad", 1, `["l", "4", ""]`):                      "is empty",
		transformer("dx_filter", 0, `["=", "null"]`):                    "with a number",
		transformer("dx_filter", 1, `["like", "[a-z&&[^b]]"]`):          "as Java does",
	} {
		_, ran := runTransformer(t, dataX, transformerInput, idAndText, "["+call+"]")
		ran.Want(t, 2, "job.json:1:", want)
	}
}

func TestRefusedTransformSQL(t *testing.T) {
	for sql, want := range map[string]string{
		"select id / 2 from t":                  "/ is not supported",
		"select cast(v as int) from t":          "CAST is not supported",
		"select count(*) from t":                "job.json:1:",
		"select id from t group by id":          "only SELECT",
		"select a.id from t a join u on 1 = 1":  "only SELECT",
		"select id, upper(nope) from t where 1": "job.json:1:",
	} {
		_, ran := runTransformer(t, flinkX, transformerInput, idAndText, fmt.Sprintf(`{"transformSql": %q}`, sql))
		ran.Want(t, 2, want)
	}
}

// testdata/transformsql.txt has expressions, each with what Flink 1.16.1 gave for these rows.
const (
	flinkInput   = "1,7,1.50,abc\n2,-8,-0.25,  Straße İ \n3,0,0.00,\n4,\\N,\\N,\\N\n5,123456789012,99999999.99,a😀b\n6,1,2.00,a_b\n"
	flinkColumns = `[{"index": 0, "name": "id", "type": "long"}, {"index": 1, "name": "n", "type": "long"},
		{"index": 2, "name": "d", "type": "decimal(10,2)"}, {"index": 3, "name": "s", "type": "string"}]`
)

func TestTransformSQLGivesTheValuesOfFlink(t *testing.T) {
	recorded, err := os.ReadFile("testdata/transformsql.txt")
	must(t, err)
	refused := map[string]string{"if(n > 0, 'plus', 'no')": "IF", "if(n > 0, d, 1)": "IF", `s like 'a\_b'`: "LIKE",
		"replace(s, '', 'X')": "REPLACE", "substring(s, 2, -1)": "SUBSTRING"}
	for line := range strings.Lines(string(recorded)) {
		expression, want, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		rows, ran := runTransformer(t, flinkX, flinkInput, flinkColumns, fmt.Sprintf(`{"transformSql": %q}`, "SELECT t.id, "+expression+" FROM t"))
		if name := refused[expression]; name != "" {
			ran.Want(t, 2, name+" is not supported in transformSql")
			continue
		}
		for i := range rows {
			rows[i] = rows[i][2:]
		}
		if got := strings.Join(rows, "|"); got != want {
			t.Errorf("%s gives %s\nFlink %s\n%s", expression, got, want, ran.Stderr)
		}
	}
	got, ran := runTransformer(t, flinkX, flinkInput, flinkColumns, `{"transformSql": "select id, s as x, s, * from t where MOD(id, 5) = 1"}`)
	ran.Want(t, 0, "6 read, 2 written, 0 dirty, 4 filtered")
	if want := []string{"1|abc|abc|1|7|1.50|abc", "6|a_b|a_b|6|1|2.00|a_b"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
