package hiddenvalues

import (
	"strings"
	"testing"
)

const colours = "red|green|blue|rose|grey|white|black|brown|pink|violet|amber|teal"

// compare takes the values of each column with | between them.
func compare(shown, hidden string) *Comparison {
	index := NewIndex()
	for value := range strings.SplitSeq(hidden, "|") {
		index.Add(1, value)
	}
	comparison := index.Compare()
	for value := range strings.SplitSeq(shown, "|") {
		comparison.AddShown(value)
	}
	return comparison
}

func TestOriginOfAColumnWithAnotherName(t *testing.T) {
	const people, addresses = "Ann Miller|Bob Green|Cy Young|Di Black", "ann@example.org|bob@example.org|cy@example.org"
	const surnames = "Miller|Green|Young|Black|White"
	for _, c := range []struct {
		shown, hidden string
		isCopied      bool
	}{
		{"ANN MILLER|Bob Green|c/o Cy Young, Basel", people, true},
		{"'ann@example.org':1|'bob@example.org':1|'cy@example.org':1", addresses, true},
		{people, surnames, true},
		{"Ann Miller", "Ann Miller", true},
		{colours + "|Ann Miller", people, false},
		{"di@example.org|ed@example.org|flo@example.org", addresses, false},
		{"a green lamp|a black chair|a white desk|a rug|a vase|a shelf|a bed", surnames, false},
		{"yes|no|n/a", "yes|no", false},
	} {
		if column, isCopied := compare(c.shown, c.hidden).Origin(); isCopied != c.isCopied || isCopied && column != 1 {
			t.Errorf("%s beside %s: got column %d and %t", c.shown, c.hidden, column, isCopied)
		}
	}
}

func TestVerdicts(t *testing.T) {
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
		if got := compare(c.shown, c.hidden).Verdict(); got != c.want {
			t.Errorf("%s beside %s: got verdict %d, want %d", c.shown, c.hidden, got, c.want)
		}
	}
}
