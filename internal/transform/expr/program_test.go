package expr

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// Every function and operator gets arguments of all types. It refuses them or computes values
// of its declared type, and no refusal shows a value.
func TestAllOperationsTakeOrRefuseAllTypes(t *testing.T) {
	tb, env := sample(t).add(t, "secret string", "hunter2", "hunter2.5e", "4711471147114711471147"), testEnv()
	env.MaxRowBytes = 1024
	operands := []string{"NULL", "0", "2", "-1", "-9223372036854775808", "''", "'k'", "'$'", "'yyyy'", "'MM'", "'UTC'", "1.5", "true", "1 div 0"}
	for _, column := range tb.columns {
		operands = append(operands, column.Name)
	}
	forms := []string{"- ?", "+ ?", "~ ?", "not ?", "? is true", "? in (?, ?)", "? between ? and ?", "? like ? escape ?", "case ? when ? then ? else ? end", "? + interval (?) month", "? - interval (?) second"}
	for operator := range strings.FieldsSeq("+ - * / % div & | ^ || = < <=> and like rlike") {
		forms = append(forms, "? "+operator+" ?")
	}
	for typ := range strings.FieldsSeq("bool tinyint uint64 float double decimal decimal(3,1) string char(2) bytes binary(1) date time time(0) datetime datetime(1) timestamp timestamp(0) json") {
		forms = append(forms, "cast(? as "+typ+")", "try_cast(? as "+typ+")")
	}
	for _, name := range functionNames() {
		for n := range 5 {
			if functions()[name].takes(n) {
				forms = append(forms, name+"("+strings.TrimSuffix(strings.Repeat("?, ", n), ", ")+")")
			}
		}
	}
	random := rand.New(rand.NewPCG(*seed, 1))
	for _, form := range forms {
		for try := range 1 + len(operands)*min(strings.Count(form, "?")*strings.Count(form, "?"), 6) {
			text := strings.Replace(form, "?", "("+operands[try%len(operands)]+")", 1)
			for strings.Contains(text, "?") {
				text = strings.Replace(text, "?", "("+operands[random.IntN(len(operands))]+")", 1)
			}
			p, err := tb.compile(text, env)
			if err != nil {
				continue
			}
			tb.run(t, text, p, tb.rows())
			var refused plugins.Refusals
			refused.Reset(3)
			err = p.Eval(tb.vectors, tb.rows(), new(plugins.Vector), "x", &refused)
			if shown := fmt.Sprint(err, refused.Rows()); strings.Contains(shown, "hunter") || strings.Contains(shown, "4711") {
				t.Errorf("%s shows a value: %s", text, shown)
			}
		}
	}
}

func TestLargeResults(t *testing.T) {
	tb := new(table).add(t, "n int", slices.Repeat([]string{"1000000"}, 100)...)
	// The texts of all rows exceed the budget, so weft computes fewer rows at a time.
	for _, got := range tb.eval(t, "coalesce(octet_length(space(n)), 1 div 0)", testEnv(), tb.rows()) {
		if got != "1000000" {
			t.Fatalf("got %s", got)
		}
	}
	if got := tb.eval(t, strings.Repeat("octet_length(space(n)) + ", 70)+"0", testEnv(), []int32{5}); got[0] != "!too_large" {
		t.Errorf("one row with 70 MB of texts gives %s", got)
	}
	p, err := tb.compile("space(n)", testEnv())
	if err != nil {
		t.Fatal(err)
	}
	var out plugins.Vector
	var refused plugins.Refusals
	refused.Reset(100)
	if err := p.Eval(tb.vectors, tb.rows(), &out, "x", &refused); !errors.Is(err, ErrBatchTooLarge) || len(out.Data) > minBudget || refused.Len() > 0 {
		t.Errorf("got %v with %d bytes and %d dirty rows", err, len(out.Data), refused.Len())
	}
}

func TestColumnsInTextForm(t *testing.T) {
	typed, texts := sample(t), sample(t)
	for k := range texts.vectors {
		from, to := &typed.vectors[k], &texts.vectors[k]
		to.ResetText(from.Kind)
		for i := range from.Len() {
			if from.IsNull(i) {
				to.AppendNull()
			} else {
				to.AppendBytes(plugins.AppendText(nil, from, i, 6))
			}
		}
		name := typed.columns[k].Name
		if got, want := texts.eval(t, name, testEnv(), texts.rows()), typed.eval(t, name, testEnv(), typed.rows()); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestSourceChangesBetweenBatches(t *testing.T) {
	tb, env := sample(t), testEnv()
	p, err := tb.compile("upper(source_file())", env)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{{"long.csv", "LONG.CSV"}, {"b", "B"}, {"c", "C"}, {"", ""}, {"\xff", "\uFFFD"}} {
		env.File = c[0]
		if got := tb.run(t, c[0], p, tb.rows()); got[2] != c[1] {
			t.Errorf("got %q, want %q", got, c[1])
		}
	}
}

// orders is a full batch of ordinary rows.
func orders(t testing.TB) *table {
	random, tb := rand.New(rand.NewPCG(1, 1)), new(table)
	add := func(definition string, value func(n int) string) {
		values := make([]string, plugins.DefaultBatchRows)
		for i := range values {
			values[i] = value(random.IntN(1_000_000))
		}
		tb.add(t, definition, values...)
	}
	add("id bigint", func(n int) string { return fmt.Sprint(n) })
	add("net decimal(12,2)", func(n int) string { return fmt.Sprintf("%d.%02d", n/100, n%100) })
	add("status varchar(10)", func(n int) string { return []string{"paid", "paid", "open", "shipped", "test"}[n%5] })
	add("name varchar(40)", func(n int) string { return fmt.Sprintf("Customer %d", n) })
	add("phone varchar(20)", func(n int) string { return fmt.Sprintf("13800%06d", n) })
	add("note string", func(n int) string { return []string{"NULL", "", "call first"}[n%3] })
	add("created datetime(0)", func(n int) string { return fmt.Sprintf("2025-%02d-%02d 10:11:%02d", n%12+1, n%28+1, n%60) })
	add("doc json", func(n int) string { return fmt.Sprintf(`{"id": %d, "tags": ["a", "b"], "city": "Bonn"}`, n) })
	return tb
}

var (
	ordinary = []string{"round(net * 1.19, 2)", "upper(name)", "concat(status, '-', phone)", "case when id % 2 = 0 then 'even' else 'odd' end", "year(created)"}
	common   = []string{
		"id + 1", "net", "net / 3", "net > 100", "status <> 'test'", "status in ('paid', 'open') and id > 1000", "name like '%er 1%'", "coalesce(note, 'none')",
		"substr(phone, 1, 3)", "trim(name)", "length(name)", "lpad(id, 10, '0')", "replace(name, ' ', '_')", "concat_ws(',', name, note)",
		"cast(id as string)", "cast(phone as bigint)", "cast(net as double)", "cast(created as string)", "to_date(created)", "date_add(created, 7)",
		"date_format(created, 'yyyyMMdd')", "unix_timestamp(created)", "md5(phone)", "sha256(phone)", "hmac(phone, 'k')", "mask_show_last_n(phone)",
		"get_json_object(doc, '$.tags[1]')", "source_table()",
	}
	allocating = []string{"phone rlike '^138'", `regexp_replace(phone, '(\d{3})\d{4}', '$1****')`, "net * 12345678901234567890.5"}
)

// evaluation returns a function that computes the expressions for all rows of the table.
func (tb *table) evaluation(t testing.TB, texts ...string) func() {
	programs, outs, rows := make([]*Program, len(texts)), make([]plugins.Vector, len(texts)), tb.rows()
	for k, text := range texts {
		var err error
		if programs[k], err = tb.compile(text, testEnv()); err != nil {
			t.Fatal(err)
		}
	}
	var refused plugins.Refusals
	return func() {
		refused.Reset(len(rows))
		for k, p := range programs {
			if err := p.Eval(tb.vectors, rows, &outs[k], "x", &refused); err != nil || refused.Len() > 0 {
				t.Fatal(err, refused.Rows())
			}
		}
	}
}

func TestCommonExpressionsAllocateNothingPerRow(t *testing.T) {
	tb := orders(t)
	for _, text := range slices.Concat(ordinary, common) {
		if n := testing.AllocsPerRun(3, tb.evaluation(t, text)); n > 4 {
			t.Errorf("%s: %v allocations for a batch", text, n)
		}
	}
}

// cpuTime is in nanoseconds. Unlike the wall clock it does not count other programs.
func cpuTime(b *testing.B) int64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func BenchmarkExpressions(b *testing.B) {
	tb := orders(b)
	measure := func(name string, texts ...string) {
		b.Run(name, func(b *testing.B) {
			evaluate := tb.evaluation(b, texts...)
			before := cpuTime(b)
			for b.Loop() {
				evaluate()
			}
			b.ReportMetric(float64(cpuTime(b)-before)/float64(b.N*plugins.DefaultBatchRows), "cpu-ns/row")
		})
	}
	measure("five ordinary", ordinary...)
	for _, text := range slices.Concat(ordinary, common, allocating) {
		measure(text, text)
	}
}
