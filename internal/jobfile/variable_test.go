package jobfile

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func expandText(t *testing.T, dialect plugins.Dialect, text string, params map[string]string) (string, []diag.Issue) {
	t.Helper()
	e := &expansion{text: []byte(text), dialect: dialect, params: params, now: testNow}
	e.run()
	return string(e.out), e.found
}

func TestVariables(t *testing.T) {
	params := map[string]string{"a": "1", "q": `say "x"`, "bizdate": "20260331", "month": "2026-02", "at": "2026-03-01 10:20:30", "empty": ""}
	tests := []struct {
		dialect  plugins.Dialect
		in, want string
	}{
		{plugins.DialectFlinkX, `"${a}${a}"`, `"11"`},
		{plugins.DialectFlinkX, `[${q}]`, `[say "x"]`},
		{plugins.DialectNative, `"${q}"`, `"say \"x\""`},
		{plugins.DialectNative, `{"n": ${a}}`, `{"n": 1}`},
		{plugins.DialectNative, `"${empty}|${none:-}|${none:-b c}|${a:-z}|${a:?must}"`, `"||b c|1|1"`},
		{plugins.DialectNative, `"${none:-x${a}y${none:-${q}}}" "${none:-${env:HOME}/b}"`, `"x1ysay \"x\"" "${env:HOME}/b"`},
		{plugins.DialectNative, `"$${a}" "$a" "100$"`, `"${a}" "$a" "100$"`},
		{plugins.DialectDataX, `"$a $b ${a} $1 a$"`, `"1 $b 1 $1 a$"`},
		{plugins.DialectFlinkX, `"$a"`, `"$a"`},
		{plugins.DialectNative, `"${bizdate}"`, `"20260331"`},
		{plugins.DialectNative, `"${bizdate:yyyy-MM-dd}"`, `"2026-03-31"`},
		{plugins.DialectNative, `"${bizdate:yyyy-MM-dd:-1d}"`, `"2026-03-30"`},
		{plugins.DialectNative, `"${bizdate:yyyyMMdd:-1M}"`, `"20260228"`},
		{plugins.DialectNative, `"${bizdate:yyyyMMdd:+1M}"`, `"20260430"`},
		{plugins.DialectNative, `"${bizdate:yyyy:-1y}${bizdate:MM:-1q}"`, `"202512"`},
		{plugins.DialectNative, `"${bizdate:yyyyMMdd:-1M:monthEnd}"`, `"20260228"`},
		{plugins.DialectNative, `"${bizdate:yyyyMMdd:quarterStart} ${bizdate:yyyyMMdd:quarterEnd}"`, `"20260101 20260331"`},
		{plugins.DialectNative, `"${bizdate:yyyyMMdd:weekStart} ${bizdate:yyyyMMdd:weekEnd}"`, `"20260330 20260405"`},
		{plugins.DialectNative, `"${bizdate:yyyyMMdd:yearStart} ${bizdate:yyyyMMdd:yearEnd}"`, `"20260101 20261231"`},
		{plugins.DialectNative, `"${month:yyyyMM:monthEnd}${month:dd:monthEnd}"`, `"20260228"`},
		{plugins.DialectNative, `"${at:yyyy-MM-dd HH:mm:ss:-2h:+30s}"`, `"2026-03-01 08:21:00"`},
		{plugins.DialectNative, `"${at:yyyy'T'H.m.s.SSS}"`, `"2026T10.20.30.000"`},
		{plugins.DialectNative, `"${today:yyyyMMdd}|${yesterday}|${now}|${today:-1d}|${today:+1w}"`, `"20260331|20260330|20260331010203|20260330|20260407"`},
		{plugins.DialectNative, "// ${none}\n/* ${none} */ \"${a}\"", "// ${none}\n/* ${none} */ \"1\""},
		{plugins.DialectFlinkX, "# ${none}\n'${a}'", "# ${none}\n'1'"},
		{plugins.DialectNative, `"\"${a}" "//${a}"`, `"\"1" "//1"`},
		{plugins.DialectNative, `"${env:HOME}${file:/x}"`, `"${env:HOME}${file:/x}"`},
	}
	for _, tt := range tests {
		got, found := expandText(t, tt.dialect, tt.in, params)
		if got != tt.want || len(found) > 0 {
			t.Errorf("%s %s = %s, want %s; %v", tt.dialect, tt.in, got, tt.want, found)
		}
	}
}

func TestVariablesWithoutValue(t *testing.T) {
	tests := []struct{ in, code, text string }{
		{`"${none}"`, diag.CodeMissingVariable, "variable none has no value"},
		{`"${none:?give the day}"`, diag.CodeMissingVariable, "variable none: give the day"},
		{`"${none:yyyyMMdd}"`, diag.CodeMissingVariable, "variable none has no value"},
		{`"${none:-${gone}}"`, diag.CodeMissingVariable, "variable gone has no value"},
		{`"${}"`, diag.CodeBadVariable, `"" is not a valid name of a variable`},
		{`"${a b}"`, diag.CodeBadVariable, `"a b" is not a valid name of a variable`},
		{`"${open"`, diag.CodeBadVariable, "this ${ has no }"},
		{`"${word:yyyyMMdd}"`, diag.CodeBadVariable, "variable word is not a date"},
		{`"${today:yyyy'x}"`, diag.CodeBadVariable, "has no end"},
		{`"${none:-1d}"`, diag.CodeBadVariable, "is ambiguous: a default value or a date shift"},
		{`[${word}]`, diag.CodeBadVariable, "outside of quotes"},
	}
	for _, tt := range tests {
		_, found := expandText(t, plugins.DialectNative, tt.in, map[string]string{"word": "hello"})
		if len(found) != 1 || found[0].Code != tt.code || !strings.Contains(found[0].Text, tt.text) {
			t.Errorf("%s: %+v, want %s %q", tt.in, found, tt.code, tt.text)
		}
	}
}

// The end of a month, of a leap year too, is never stepped over.
func TestMonthsKeepTheirEnd(t *testing.T) {
	for _, tt := range []struct {
		day  string
		n    int
		want string
	}{
		{"2024-01-31", 1, "2024-02-29"}, {"2023-01-31", 1, "2023-02-28"}, {"2024-02-29", 12, "2025-02-28"},
		{"2024-03-31", -1, "2024-02-29"}, {"2024-05-15", -5, "2023-12-15"}, {"2024-12-31", 2, "2025-02-28"},
	} {
		day, err := time.Parse("2006-01-02", tt.day)
		if err != nil {
			t.Fatal(err)
		}
		if got := addMonths(day, tt.n).Format("2006-01-02"); got != tt.want {
			t.Errorf("%s %+d months = %s, want %s", tt.day, tt.n, got, tt.want)
		}
	}
}

func TestParseParams(t *testing.T) {
	got, err := ParseParams([]string{"a=1", "b=x=y", "c=1,d=2", "e=one,two,f=3", "-Dg=1 -Dh.i=a b -Dj=", `-Dday='2024-01-31 00:00:00' -Dq="`, " k= v "})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{"a": "1", "b": "x=y", "c": "1", "d": "2", "e": "one,two", "f": "3", "g": "1", "h.i": "a b", "j": "", "k": " v", "day": "2024-01-31 00:00:00", "q": `"`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	for _, bad := range []string{"a", "=1", "1a=2", "-Dx"} {
		if got, err := ParseParams([]string{bad}); err == nil {
			t.Errorf("%q = %v, want an error", bad, got)
		}
	}
}

// DataX leaves $name in the job if it has no value. weft warns, unless the $ has another meaning.
func TestBareVariableWithoutValue(t *testing.T) {
	for parameter, want := range map[string]string{
		`"where": "dt = '$day'"`:                        "$day",
		`"path": "/x/dt=$day/$day"`:                     "$day",
		`"table": ["orders_$month"]`:                    "$month",
		`"path": "/x/$year$month"`:                      "$year$month",
		`"where": "dt = '$given'"`:                      "",
		`"where": "unit = '\u0024US'"`:                  "",
		`"where": "doc->>'$.a' = '$' AND price = $1"`:   "",
		`"where": "a = $tag$it's$tag$"`:                 "",
		`"table": ["v$session"]`:                        "",
		`"filterRegex": "^a\\$b$"`:                      "",
		`"password": "$ecret"`:                          "",
		`"jdbcUrl": "jdbc:mysql://h/d?password=$ecret"`: "",
	} {
		text := `{"job": {"content": [{"reader": {"name": "a", "parameter": {` + parameter + `}}, "writer": {"name": "b"}}]}}`
		spec, list := Parse("x.json", []byte(text), Options{Dialect: plugins.DialectDataX, Params: map[string]string{"given": "1"}})
		got := ""
		for _, d := range list {
			if d.Code == diag.CodeMissingVariable {
				got += string([]rune(d.Source)[d.Mark:][:d.MarkLength])
			}
		}
		if spec == nil || got != want {
			t.Errorf("%s: warned of %q, want %q\n%s", parameter, got, want, show(list))
		}
	}
}

func TestQuotedVariableForNumberOrBoolean(t *testing.T) {
	o := testOptions(t)
	o.Params = map[string]string{"n": "7", "on": "true", "evil": `1, "where": "x"`}
	parse := func(number string) (*job.Spec, []diag.Diagnostic) {
		return Parse("x.json", []byte(`{"weft": 1, "job": {"setting": {"speed": {"channel": "${n}"}}, "content": [{"writer": {"name": "hdfs"},
			"reader": {"name": "mysql", "parameter": {"connection": [{}], "fetchSize": "`+number+`", "polling": "${on}", "where": "${n}"}}}]}}`), o)
	}
	spec, list := parse("${missing:-${n}}")
	if spec == nil {
		t.Fatal(list)
	}
	if got, want := string(spec.Reader.Config), `{"connection":[{}],"fetchSize":7,"polling":true,"where":"7"}`; got != want || spec.Setting.Channel != 7 {
		t.Errorf("got %s and channel %d, want %s and 7", got, spec.Setting.Channel, want)
	}
	for _, number := range []string{"7", "${n}0", "${n}${n}", "${on}", "${evil}", "${missing:-}"} {
		if spec, list := parse(number); spec != nil || !strings.Contains(show(list), "must be a whole number") {
			t.Errorf("%q: got %v, want an error about its type", number, list)
		}
	}
}

func TestDatesInParametersAreResolved(t *testing.T) {
	now := time.Date(2026, 3, 1, 2, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		in, params, want string
		usesClock        bool
	}{
		{"${dt}", "dt=${yesterday}", "20260228", true},
		{"$dt", "dt=${yesterday}", "20260228", true},
		{"${dt:yyyy-MM-dd:-1d}", "dt=${yesterday}", "2026-02-27", true},
		{"${dt:-none} ${dt:?missing}", "dt=in/${now:HH:mm}.csv", "in/02:30.csv in/02:30.csv", true},
		{"${today}", "today=${today:-2d}", "20260227", true},
		{"${dt}", "dt=${yesterday},yesterday=20200101", "20200101", false},
		{"${dt}", "dt=$${today}", "${today}", false},
		{"${pw}", "pw=a${b}#${c//$${d}", "a${b}#${c//$${d}", false},
		{"${a}", "a=1,unused=${today:QQ}", "1", false},
	} {
		params, err := ParseParams([]string{c.params})
		if err != nil {
			t.Fatal(err)
		}
		e := &expansion{text: []byte(c.in), dialect: plugins.DialectDataX, params: params, now: now}
		e.run()
		if string(e.out) != c.want || len(e.found) > 0 || e.clockReads > 0 != c.usesClock {
			t.Errorf("%s with %s: %s, %d dates of the clock, %v; want %s", c.in, c.params, e.out, e.clockReads, e.found, c.want)
		}
	}
	if _, found := expandText(t, plugins.DialectNative, `"${dt}"`, map[string]string{"dt": "${today:QQ}"}); len(found) != 1 {
		t.Errorf("a wrong pattern gives %v, want one mistake", found)
	}
}
