//go:build long

package formats

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// fieldKind is one way to write the values of a column.
type fieldKind struct {
	Name string `json:"name"`
	// Type begins the name that DuckDB has for the inferred type. Value is the SQL that gets the value from the text ?.
	Type  string `json:"type"`
	Value string `json:"value"`
	// IsLiteral says that JSON has the values without quotes, and isOnlyCSV that it has none like them.
	IsLiteral bool `json:"isLiteral"`
	isOnlyCSV bool
	// text returns the value of a row. The first two rows leave no doubt about the column.
	text func(row int) string
}

func fieldKinds(r *rand.Rand) []fieldKind {
	oneOf := func(texts ...string) func(int) string {
		return func(row int) string {
			if row < 2 {
				return texts[row]
			}
			return texts[r.IntN(len(texts))]
		}
	}
	times := func(layout string) func(int) string {
		return func(row int) string {
			at := time.Unix(r.Int64N(2e9), r.Int64N(1e6)*1000).In(time.FixedZone("", 3600*(r.IntN(25)-12)))
			if row == 0 {
				at = at.AddDate(0, 0, 20-at.Day())
			}
			return at.Format(layout)
		}
	}
	numbers := func(format string, limits ...int) func(int) string {
		return func(int) string {
			var parts []any
			for _, limit := range limits {
				parts = append(parts, 1+r.IntN(limit))
			}
			return fmt.Sprintf(format, parts...)
		}
	}
	const decimal, instant = "?::DECIMAL(38,10)", "?::TIMESTAMPTZ"
	return []fieldKind{
		{Type: "BIGINT", Value: "?::BIGINT", IsLiteral: true, text: func(int) string { return fmt.Sprint(int64(r.Uint64()) >> r.IntN(64)) }},
		{Type: "DECIMAL", Value: decimal, IsLiteral: true, text: numbers("%d.%02d", 1e6, 99)},
		{Type: "DECIMAL", Value: decimal, IsLiteral: true, text: oneOf("7.5", "-0.25", "10", "1234.0625")},
		{Type: "BOOLEAN", Value: "?::BOOLEAN", IsLiteral: true, text: oneOf("true", "false")},
		{Type: "BOOLEAN", Value: "?::BOOLEAN", isOnlyCSV: true, text: oneOf("t", "f")},
		{Type: "BOOLEAN", Value: "?::BOOLEAN", isOnlyCSV: true, text: oneOf("TRUE", "False")},
		{Type: "DATE", Value: "?::DATE", text: times(time.DateOnly)},
		{Type: "DATE", Value: "strptime(?, '%m/%d/%Y')::DATE", text: times("1/2/2006")},
		{Type: "TIMESTAMP", Value: "?::TIMESTAMP", text: times("2006-01-02 15:04:05.999999")},
		{Type: "TIMESTAMP", Value: "strptime(?, '%m/%d/%Y %I:%M:%S %p')", text: times("1/2/2006 3:04:05 PM")},
		{Type: "TIMESTAMP WITH TIME ZONE", Value: instant, text: times("2006-01-02 15:04:05.999-07")},
		{Type: "TIMESTAMP WITH TIME ZONE", Value: instant, text: times(time.RFC3339)},
		{Type: "VARCHAR", Value: "?", text: numbers("0%04d", 9999)},
		{Type: "VARCHAR", Value: "?", text: numbers("1%02d.1%02d.1%02d.2%02d", 99, 99, 99, 50)},
		{Type: "VARCHAR", Value: "?", text: oneOf("1.1", "1.10", "1.2", "2.0")},
		{Type: "VARCHAR", Value: "?", text: oneOf("+4930123", "12E3", "2024.1.2")},
		{Type: "VARCHAR", Value: "?", text: oneOf("Müller", "张三", "a, b; c|d", `a "big" one`, "it's so", "two\nlines", "a\tb", "12")},
	}
}

// randomFile is a task of peers/judge.py. Text and Typed are what weft makes of Source.
type randomFile struct {
	Source    string      `json:"source"`
	Text      string      `json:"text"`
	Typed     string      `json:"typed"`
	Columns   []fieldKind `json:"columns"`
	IsJSON    bool        `json:"isJSON"`
	Delimiter string      `json:"delimiter"`
	Quote     string      `json:"quote"`
	Escape    string      `json:"escape"`
}

// newRandomFile returns a file and its content.
func newRandomFile(r *rand.Rand, name string) (randomFile, string) {
	pick := func(texts ...string) string { return texts[r.IntN(len(texts))] }
	f := randomFile{Source: name + ".csv", Text: name + "-text.csv", Typed: name + "-typed.parquet", IsJSON: r.IntN(4) == 0,
		Delimiter: pick(",", ";", "\t", "|", ", "), Quote: pick(`"`, `"`, `'`)}
	f.Escape = pick(f.Quote, f.Quote, `\`)
	kinds := fieldKinds(r)
	f.Columns = []fieldKind{kinds[0]}
	for _, i := range r.Perm(len(kinds))[:2+r.IntN(6)] {
		if !f.IsJSON || !kinds[i].isOnlyCSV {
			f.Columns = append(f.Columns, kinds[i])
		}
	}
	var names, lines []string
	for i := range f.Columns {
		f.Columns[i].Name = fmt.Sprintf("col_%c", 'a'+i)
		names = append(names, f.Columns[i].Name)
	}
	quotesAll := f.Quote == `'` || r.IntN(3) == 0
	for row := range 5 + r.IntN(300) {
		var fields []string
		for i, c := range f.Columns {
			text, isNull := c.text(row), row > 1 && i > 0 && r.IntN(8) == 0
			switch {
			case f.IsJSON && isNull:
				continue
			case f.IsJSON && c.IsLiteral:
				text = fmt.Sprintf("%q: %s", c.Name, text)
			case f.IsJSON:
				text = fmt.Sprintf("%q: %q", c.Name, text)
			case isNull:
				text = ""
			case quotesAll || strings.ContainsAny(text, "\n"+f.Quote+f.Delimiter):
				text = f.Quote + strings.ReplaceAll(text, f.Quote, f.Escape+f.Quote) + f.Quote
			}
			fields = append(fields, text)
		}
		if f.IsJSON {
			lines = append(lines, "{"+strings.Join(fields, ", ")+"}")
		} else {
			lines = append(lines, strings.Join(fields, f.Delimiter))
		}
	}
	end := pick("\n", "\r\n")
	if !f.IsJSON {
		return f, strings.Join(names, f.Delimiter) + end + strings.Join(lines, end) + pick("", end)
	}
	f.Source = name + ".json"
	return f, pick(strings.Join(lines, end), "["+strings.Join(lines, ","+pick("", end+"  "))+"]")
}

// weft gets no setting, and DuckDB all. A copy to CSV must have the same texts, and one to Parquet the same values.
func TestDuckDBJudgesRandomFiles(t *testing.T) {
	t.Parallel()
	python, err := cluster.Python(t.Context(), "peers/duckdb.txt")
	must(t, err)
	r, dir := newRandom(t), t.TempDir()
	var files []randomFile
	for i := range 24 {
		f, content := newRandomFile(r, filepath.Join(dir, fmt.Sprint("f", i)))
		must(t, os.WriteFile(f.Source, []byte(content), 0o600))
		for _, target := range []string{f.Text, f.Typed} {
			cmd := exec.CommandContext(t.Context(), program.Path(t), "copy", f.Source, target)
			cmd.Env = []string{"HOME=" + dir, "TZ=UTC"}
			if output, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s\n%.1000s", err, output, content)
			}
		}
		files = append(files, f)
	}
	tasks, err := json.Marshal(files)
	must(t, err)
	if output, err := exec.CommandContext(t.Context(), python, "peers/judge.py", string(tasks)).CombinedOutput(); err != nil || len(output) > 0 {
		t.Errorf("%v\n%s", err, output)
	}
}
