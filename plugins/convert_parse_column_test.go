package plugins

import (
	"testing"
	"time"
)

// Every text that parseColumn takes has the value that the conversion of single values gives it.
// The texts are good ones, cut anywhere, with any byte at any place.
func TestColumnsParseAsSingleValues(t *testing.T) {
	for _, c := range []struct {
		to    Column
		texts []string
	}{
		{Column{Kind: KindInt64}, []string{"1234567890123456", "-9223372036854775808"}},
		{Column{Kind: KindDatetime}, []string{"2024-02-29 23:59:59", "0000-10-01 00:00:00", "1969-12-31T23:59:59.123456"}},
		{Column{Kind: KindDate}, []string{"2024-02-29", "0000-10-01"}},
		{Column{Kind: KindTimestamp}, []string{"2024-02-29T23:59:59.123456Z", "0000-01-01 00:00:00+18", "9999-12-31 23:59:59.5-03:30"}},
		{Column{Kind: KindDecimal, Precision: 5, Scale: 2}, []string{"-120.50", "-0.01"}},
		{Column{Kind: KindDecimal, Precision: 3}, []string{"-120"}},
	} {
		c.to.Nullable = true
		converter, err := NewConverter(Column{Kind: KindString, Nullable: true}, c.to, time.UTC)
		if err != nil {
			t.Fatal(err)
		}
		var v, want Vector
		takes := func(text string) bool {
			v.Reset(KindString)
			v.AppendString(c.texts[0])
			v.AppendNull()
			v.AppendString(text)
			want.Reset(c.to.Kind)
			problem := converter.convert(converter, &want, &v, 2)
			if problem == noForm && converter.respell != nil {
				problem = converter.convertRespelled(&want, &v, 2, problem)
			}
			if !converter.parseColumn(&v) {
				return false
			}
			if got := string(AppendText(nil, &v, 2, 6)); problem != fine || got != string(AppendText(nil, &want, 0, 6)) || !v.IsNull(1) {
				t.Fatalf("%q becomes the %s %s", text, c.to.Kind, got)
			}
			return true
		}
		for _, text := range c.texts {
			if !takes(text) {
				t.Errorf("%q is not taken", text)
			}
			for i := range text {
				takes(text[:i])
				for b := range 256 {
					takes(text[:i] + string([]byte{byte(b)}) + text[i+1:])
					takes(text[:i+1] + string([]byte{byte(b)}) + text[i+1:])
				}
			}
		}
	}
}
