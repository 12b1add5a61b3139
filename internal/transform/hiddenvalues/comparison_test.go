package hiddenvalues

import (
	"strings"
	"testing"
)

func TestVerdicts(t *testing.T) {
	const colours = "red|green|blue|rose|grey|white|black|brown|pink|violet|amber|teal"
	for _, c := range []struct {
		shown, hidden string
		want          Verdict
	}{
		{colours, "Ann Miller|Bob Green", Unrelated},
		{colours, "Ann|Rose", Unrelated},
		{colours, "Amber|Rose|Violet", Copied},
		{"ann|red", "Ann|Bob", Copied},
		{colours + "|ANN  MILLER", "Ann Miller", Copied},
		{colours + "|for Mrs Ann Miller, Basel", "Ann Miller", Copied},
		{colours + "|5550100", "555-0100", Copied},
		{"cy@example.org", "ann@example.org", SameForm},
		{"555-0199", "555-0100", SameForm},
		{"weekly|never", "ann@example.org", Unrelated},
		{"", "Ann", Unknown},
		{"red", "", Unknown},
	} {
		comparison := NewComparison()
		for value := range strings.SplitSeq(c.shown, "|") {
			comparison.AddShown(value)
		}
		for value := range strings.SplitSeq(c.hidden, "|") {
			comparison.AddHidden(value)
		}
		if got := comparison.Verdict(); got != c.want {
			t.Errorf("%s beside %s: got verdict %d, want %d", c.shown, c.hidden, got, c.want)
		}
	}
}
