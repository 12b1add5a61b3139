package textfile

import (
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

// The rows are those that DataX gave with escapeMode 2.
func TestEscapesOfDataX(t *testing.T) {
	for _, c := range []struct {
		quote byte
		in    string
		want  string
	}{
		{'"', `C:\new\x41,a\,b,"c\"d\\"`, `C:\new\x41/a\/b/c"d\`},
		{'"', `"\n\t\e\Z\x41\101\o101\d065\u4e2d\ud83d\ude00"`, "\n\t\x1bZAAAA中😀"},
		{0, `a\,b,\x41\n!, c ,"d"`, "a,b/A\n!/c/\"d\""},
	} {
		f := Format{Delimiter: ",", Null: NoNull, Quote: c.quote, Backslash: '\\', JavaEscapes: true, Loose: true}
		got := decode(t, iotest.OneByteReader(strings.NewReader(c.in+"\n")), f, 1000)
		if diff := cmp.Diff([]string{c.want}, got); diff != "" {
			t.Errorf("%s (-DataX +weft):\n%s", c.in, diff)
		}
	}
}

// The texts are those that DataX wrote.
func TestFirstFieldOfDataX(t *testing.T) {
	for null, want := range map[string]string{"": "\"\"\n\"#a\"\na#\n\"\"\n\"#,\"\n", `\N`: "\"\"\n\"#a\"\na#\n\\N\n\"#,\"\n"} {
		columns := []plugins.Column{{Name: "c", Kind: plugins.KindString, Rules: plugins.RulesOf(plugins.DialectDataX, "text")}}
		f := CSV()
		f.Null = null
		e, err := NewEncoder(EncoderOptions{Format: f, Columns: columns})
		if err != nil {
			t.Fatal(err)
		}
		b := plugins.NewBatch(columns)
		for _, text := range []string{"", "#a", "a#", "NULL", "#,"} {
			if text == "NULL" {
				b.Columns[0].AppendNull()
			} else {
				b.Columns[0].AppendString(text)
			}
			b.EndRow(1)
		}
		var refused plugins.Refusals
		refused.Reset(b.Rows)
		e.Begin(b, &refused)
		if got, _ := e.Append(nil, 0, 1000); string(got) != want {
			t.Errorf("NULL as %q: %q, want %q", null, got, want)
		}
	}
}
