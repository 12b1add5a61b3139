package page

import (
	"testing"
	"testing/fstest"
	"time"
)

func TestTemplatesFormatValues(t *testing.T) {
	kit := NewKit(fstest.MapFS{
		"texts/a.json":     {Data: []byte(`{"a.rows": ["{0} row of {1}|{0} rows of {1}", "{1} 的 {0} 行"]}`)},
		"templates/a.html": {Data: []byte(`{{define "a"}}{{t "a.rows" .N .Name}}; {{bytes .N}}; {{duration .Time}}{{end}}{{define "b"}}{{t "a.none"}}{{end}}`)},
	})
	for _, c := range []struct {
		lang       Language
		n, time    any
		name, want string
	}{
		{English, 1, 0.2, "<b>", "1 row of &lt;b&gt;; 1 B; &lt; 1 s"},
		{English, int64(1234567), 3725, "a|{0}", "1,234,567 rows of a|{0}; 1.2 MiB; 1 h 2 min"},
		{Chinese, -1, 61 * time.Second, "t", "t 的 – 行; –; 1 分 1 秒"},
	} {
		if got, err := kit.Render(c.lang, "a", map[string]any{"N": c.n, "Name": c.name, "Time": c.time}); string(got) != c.want || err != nil {
			t.Errorf("got %q, %v, want %q", got, err, c.want)
		}
	}
	if got, err := kit.Render(English, "b", nil); err == nil {
		t.Errorf("an unknown text gives %q", got)
	}
}

func TestLanguageOfHeader(t *testing.T) {
	for header, want := range map[string]Language{"": English, "fr": English, "zh": Chinese, "ZH-cn,en;q=0.9": Chinese, "en-US,zh;q=0.9": English,
		"en; q=0.1, zh-Hant; q=0.2": Chinese, "zh;q=0": English, "zh;q=x": English} {
		if got := LanguageOf(header); got != want {
			t.Errorf("%q gives %s, want %s", header, got, want)
		}
	}
}
