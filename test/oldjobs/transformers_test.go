package oldjobs

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	loader "github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/test/rig"
)

// transformerInput is what DataX read for testdata/transformers.txt. Each line there has a
// transformer, its paras, and the rows that DataX wrote.
const transformerInput = `(1, NULL), (2, ''), (3, 'a'), (4, 'ab'), (5, 'abcdefgh'), (6, '中文字符'), (7, '😀'), (8, 'a😀b'), (9, '😀😀😀')`

var printedRow = regexp.MustCompile(`(?m)^\d\|.*$`)

var suggestion = regexp.MustCompile(`(in column write|add to where) ("(?:[^"\\]|\\.)*")`)

// A job that follows the hint for a transformer gives the rows that DataX gave with the transformer.
func TestSQLForTransformers(t *testing.T) {
	maria, postgres := shared.MariaDB(t), shared.Postgres(t)
	for _, statement := range []string{"CREATE TABLE test.transformed (id int PRIMARY KEY, v varchar(20)) CHARSET utf8mb4",
		"INSERT INTO test.transformed VALUES " + transformerInput} {
		_, err := maria.Admin().ExecContext(t.Context(), statement)
		must(t, err)
	}
	must(t, postgres.Exec(t.Context(), "test", "CREATE EXTENSION pgcrypto; CREATE TABLE transformed (id int PRIMARY KEY, v varchar(20));"+
		"GRANT SELECT ON transformed TO PUBLIC; INSERT INTO transformed VALUES "+transformerInput))
	recorded, err := os.ReadFile("testdata/transformers.txt")
	must(t, err)
	r := rig.New(t, nil, nil, &program)
	for plugin, address := range map[string]string{"mysql": maria.Addr(), "postgresql": postgres.Addr()} {
		for line := range strings.Lines(string(recorded)) {
			cells := strings.Split(strings.TrimSpace(line), "\t")
			file := func(column, where, transformer string) string {
				return fmt.Sprintf(`{"job": {"content": [{"transformer": [%s],
					"reader": {"name": "%sreader", "parameter": {"username": "test", "password": "test", "column": ["id", %s], "where": %s,
						"connection": [{"jdbcUrl": ["jdbc:%[2]s://%[5]s/test"], "table": ["transformed"]}]}},
					"writer": {"name": "streamwriter", "parameter": {"fieldDelimiter": "|", "nullFormat": "<NULL>"}}}]}}`,
					transformer, plugin, column, where, address)
			}
			hint := hintFor(file(`"v"`, `""`, fmt.Sprintf(`{"name": %q, "parameter": {"columnIndex": 1, "paras": %s}}`, cells[0], cells[1])))
			sql := map[string]string{"in column write": `"v"`, "add to where": `""`}
			for _, m := range suggestion.FindAllStringSubmatch(hint, -1) {
				if sql[m[1]] = m[2]; !json.Valid([]byte(m[2])) {
					t.Fatalf("%s is no JSON", m[2])
				}
			}
			ran := r.Weft(t, "run", rig.File(t, "job.json", file(sql["in column write"], sql["add to where"], "")), "--dialect", "datax")
			ran.Want(t, 0)
			got, want := printedRow.FindAllString(ran.Stdout, -1), strings.Fields(cells[2])
			slices.Sort(got)
			if cells[0] != "dx_filter" && cells[0] != "dx_digest" { // DataX counts an emoji as two characters, and cuts it in half
				hasEmoji := func(row string) bool { return row >= "7" }
				got, want = slices.DeleteFunc(got, hasEmoji), slices.DeleteFunc(want, hasEmoji)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s %s: %s\ngives %q\nDataX %q", plugin, cells[0], cells[1], hint, got, want)
			}
		}
	}
}

func hintFor(text string) string {
	_, found := loader.Parse("job.json", []byte(text), loader.LoadOptions{})
	for _, d := range found {
		if d.Code == loader.CodeUnsupported {
			return d.Hint
		}
	}
	return ""
}
