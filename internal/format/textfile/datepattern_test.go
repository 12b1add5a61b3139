package textfile

import (
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

func TestDatePattern(t *testing.T) {
	for _, tt := range []struct {
		pattern, text, want string
		whole               bool
	}{
		{"yyyy-MM-dd HH:mm:ss", "2024-02-29 01:02:03", "2024-02-29 01:02:03", false},
		{"yyyyMMdd", "20240229", "2024-02-29", false},
		{"yyyyMMdd", "20240229", "2024-02-29 00:00:00", true},
		{"yyyyMMddHHmmssSSS", "20240229010203004", "2024-02-29 01:02:03.004", false},
		{"dd/MM/yyyy", "1/2/2024", "2024-02-01", false},
		{"yyyy'年'M'月'd'日'", "2024年2月9日", "2024-02-09", false},
		{"yyyy-MM-dd'T'HH:mm:ss.SSS", "2024-02-29T01:02:03.5", "2024-02-29 01:02:03.005", false},
		{"yyyy", "2024", "2024-01-01", false},
		{"yyy-MM-dd", "2024-02-29", "2024-02-29", false},
		{"yyyy-MM-dd", "2024-02-29 01", "", false},
		{"yyyy-MM-dd", "2024-13-45", "2024-13-45", false}, // the conversion refuses it
		{"yyyy-MM-dd", "24-02-29", "", false},
		{"yyyyMMdd", "2024229", "", false},
		{"yyyy-MM-dd", "", "", false},
	} {
		p, err := NewDatePattern(tt.pattern)
		if err != nil {
			t.Errorf("%s: %v", tt.pattern, err)
			continue
		}
		got, ok := p.Append(nil, []byte(tt.text), tt.whole)
		if ok != (tt.want != "") || ok && string(got) != tt.want {
			t.Errorf("%s of %q = %q, %v; want %q", tt.pattern, tt.text, got, ok, tt.want)
		}
	}
}

func TestNewDatePatternRefuses(t *testing.T) {
	for pattern, want := range map[string]string{
		"yy-MM-dd": "four digits", "yyyy-MMM": "no number", "yyyy EEE": "letter E", "HH:mm": "no year", "yyyy'": "not closed", "yyyy yyyy": "twice",
		"yyyySSSSSSSSSSSSS": "no number", "yyyy-MM-dd hh:mm": "write HH", "YYYY-MM-dd": "write yyyy",
	} {
		if _, err := NewDatePattern(pattern); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q in it", pattern, err, want)
		}
	}
}

// What a pattern makes of any text is refused or understood by the conversion,
// and never a crash.
func FuzzDatePattern(f *testing.F) {
	f.Add("yyyy-MM-dd HH:mm:ss.SSS", "2024-01-02 03:04:05.6")
	f.Add("ddMMyyyy", "01022024")
	f.Fuzz(func(t *testing.T, pattern, text string) {
		p, err := NewDatePattern(pattern)
		if err != nil {
			return
		}
		out, ok := p.Append(nil, []byte(text), true)
		if !ok {
			return
		}
		var v plugins.Vector
		v.Reset(plugins.KindDatetime)
		if err := plugins.ParseText(&v, out); err != nil {
			return
		}
		if back := plugins.AppendText(nil, &v, 0, 3); !strings.HasPrefix(string(back), string(out)) {
			t.Fatalf("%q by %q is %q, understood as %q", text, pattern, out, back)
		}
	})
}

func TestDatePatternWrites(t *testing.T) {
	at := time.Date(2024, 2, 9, 3, 4, 5, 67e6, time.UTC)
	for pattern, want := range map[string]string{
		"yyyy-MM-dd": "2024-02-09", "yyyyMMddHHmmss": "20240209030405", "d/M/yyyy H:mm": "9/2/2024 3:04", "yyyy'T'SSS": "2024T067",
	} {
		p, err := NewDatePattern(pattern)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(p.AppendTime([]byte("x"), at)); got != "x"+want {
			t.Errorf("%s: %s, want x%s", pattern, got, want)
		}
	}
}

// Values and texts of dates are written by the pattern, whichever the reader made.
func TestEncoderWritesDatesByAPattern(t *testing.T) {
	columns := []plugins.Column{{Name: "d", Kind: plugins.KindDate}, {Name: "t", Kind: plugins.KindDatetime}, {Name: "s", Kind: plugins.KindString}}
	dates, err := NewDatePattern("yyyyMMdd")
	if err != nil {
		t.Fatal(err)
	}
	e, err := NewEncoder(EncoderOptions{Format: Hive(), Columns: columns, Dates: dates})
	if err != nil {
		t.Fatal(err)
	}
	for _, asText := range []bool{false, true} {
		b := plugins.NewBatch(columns)
		for i, text := range []string{"2024-02-29", "1969-12-31 23:59:59.5", "2024-02-29"} {
			if asText {
				b.Columns[i].ResetText(columns[i].Kind)
				b.Columns[i].AppendString(text)
			} else if err := plugins.ParseText(&b.Columns[i], []byte(text)); err != nil {
				t.Fatal(err)
			}
		}
		b.EndRow(10)
		for i := range b.Columns {
			b.Columns[i].AppendNull()
		}
		b.EndRow(10)
		var refused plugins.Refusals
		refused.Reset(b.Rows)
		e.Begin(b, &refused)
		out, _ := e.Append(nil, 0, 1<<20)
		if want := "20240229\x0119691231\x012024-02-29\n\\N\x01\\N\x01\\N\n"; string(out) != want || refused.Len() > 0 {
			t.Errorf("texts %t: %q, want %q", asText, out, want)
		}
	}
}
