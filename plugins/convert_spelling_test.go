package plugins

import (
	"strings"
	"testing"
)

func TestOtherSpellings(t *testing.T) {
	for _, c := range []struct{ kind, text, want string }{
		{"long", "5.0", "5"},
		{"long", "-1234.000", "-1234"},
		{"long", "5.01", "! is no long"},
		{"long", "5.", "! is no long"},
		{"long", "5.000", `! thousandsSeparator or decimalSeparator to "."`},
		{"long", "9223372036854775808.0", "! outside the range"},
		{"long", "1.2E+11", "! is no long"},
		{"long", "1,234", `! thousandsSeparator or decimalSeparator to ","`},
		{"long", "1 234", "! set thousandsSeparator"},
		{"long", "N/A", "! nullValues"},
		{"decimal(9,2)", "1,5", `! set decimalSeparator to ","`},
		{"decimal(9,2)", "1.234,5", `! decimalSeparator to "," and thousandsSeparator to "."`},
		{"double", "1,234.5", `! set thousandsSeparator to ","`},
		{"date", "2024/03/01", "2024-03-01"},
		{"date", "2024.3.1", "2024-03-01"},
		{"date", "2024年3月1日", "2024-03-01"},
		{"date", "2024/3/1 0:00", "2024-03-01"},
		{"date", "2024/3/1 0:01", "! is no date"},
		{"date", "2024/3-1", "! is no date"},
		{"date", "2024/2/30", "! outside the range"},
		{"date", "01/02/2024", "! dateOrder"},
		{"date", "20240301", "2024-03-01"},
		{"date", "01032024", "! format"},
		{"date", "20240230", "! outside the range"},
		{"date", "202403011", "! is no date"},
		{"datetime", "20240301T090507", "2024-03-01 09:05:07"},
		{"datetime", "20240301090507", "2024-03-01 09:05:07"},
		{"timestamp", "20240301 09:05:07+01", "2024-03-01 08:05:07"},
		{"bool", "Yes", "true"},
		{"bool", "N", "false"},
		{"bool", "nope", "! is no bool"},
		{"datetime", "2024/3/1 9:05", "2024-03-01 09:05:00"},
		{"datetime", "2024/3/1 9:05 PM", "2024-03-01 21:05:00"},
		{"datetime", "2024/3/1 12:05:07am", "2024-03-01 00:05:07"},
		{"datetime", "2024/3/1 13:05 PM", "! is no datetime"},
		{"datetime", "2024-03-01 09:05:00+08", "! is no datetime"},
		{"timestamp", "2024-03-01 09:05:00+08", "2024-03-01 01:05:00"},
		{"timestamp", "2024-03-01T09:05:00.000-0330", "2024-03-01 12:35:00"},
		{"timestamp", "2024-03-01 09:05:00 UTC", "2024-03-01 09:05:00"},
		{"timestamp", "1890-01-01 00:53:28+00:53:28", "1890-01-01 00:00:00"},
		{"timestamp", "2024-03-01 09:05:00+8", "! is no timestamp"},
		{"timestamp", "2024-03-01 09:05:00 GMT+8", "! is no timestamp"},
		{"bool", "t", "true"},
		{"bool", "f", "false"},
		{"datetime", "2024/3/1 9:05.5", "! is no datetime"},
		{"timestamp", "2024/3/1 9:05+01:00", "2024-03-01 08:05:00"},
		{"time", "9:05", "09:05:00"},
	} {
		to, err := ParseType(c.kind)
		if err != nil {
			t.Fatal(err)
		}
		converter, err := NewConverter(Column{Kind: KindString}, to, nil)
		if err != nil {
			t.Fatal(err)
		}
		var v Vector
		v.Reset(KindString)
		v.AppendString(c.text)
		var refused Refusals
		refused.Reset(1)
		converter.Convert(&v, &refused)
		if cause, isRefused := strings.CutPrefix(c.want, "! "); isRefused {
			if refused.Len() == 0 || !strings.Contains(refused.Rows()[0].Cause, cause) {
				t.Errorf("%q as %s: refused %v, want %q", c.text, c.kind, refused.Rows(), cause)
			}
		} else if got := strings.TrimSuffix(string(AppendText(nil, &v, 0, 0)), "Z"); refused.Len() > 0 || got != c.want {
			t.Errorf("%q as %s: %q, refused %v, want %q", c.text, c.kind, got, refused.Rows(), c.want)
		}
	}
}

func TestLooseTextsCanBeRefused(t *testing.T) {
	for kind, texts := range map[Kind][2]string{KindDate: {"2024/3/1", "20240301"}, KindBool: {"t", "yes"}} {
		converter, err := NewConverter(Column{Kind: KindString}, Column{Kind: kind}, nil)
		if err != nil {
			t.Fatal(err)
		}
		converter.RefuseLooseTexts()
		var v Vector
		v.Reset(KindString)
		v.AppendString(texts[0])
		v.AppendString(texts[1])
		var refused Refusals
		refused.Reset(2)
		if converter.Convert(&v, &refused); refused.Has(0) || !refused.Has(1) {
			t.Errorf("of %q it refuses %v", texts, refused.Rows())
		}
	}
}
