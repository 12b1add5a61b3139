package cascades

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func textRow(text string) *plugins.Batch {
	b := plugins.NewBatch([]plugins.Column{{Kind: plugins.KindString}})
	b.Columns[0].AppendString(text)
	b.EndRow(0)
	return b
}

func TestTextsDifferOnlyIfEachCollationSaysSo(t *testing.T) {
	var deleted valueSet
	if _, err := deleted.add(textRow("ab-1i"), []int{0}, 0); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string][2]bool{
		"ab-1i": {true, true}, "AB-1I ": {true, false}, "ab-1j": {true, false}, "äb-1i": {true, false}, "`": {true, false},
		"ab-2i": {}, "ac-1i": {}, "": {},
	} {
		if may, isCertain := deleted.mayHave(textRow(text), []int{0}, 0); [2]bool{may, isCertain} != want {
			t.Errorf("%q: may be equal and is equal are %v and %v, want %v", text, may, isCertain, want)
		}
	}
}

func TestKeysAreReadBackOnlyFromTypesThatKeepThem(t *testing.T) {
	for declared, want := range map[string]bool{
		"varchar(9)": true, "character varying(9)": true, "Nullable(String)": true, "keyword": true, "": true,
		"char(9)": false, "character(9)": false, "FixedString(9)": false, "uuid": false,
	} {
		if readsBack(plugins.Column{Kind: plugins.KindString}, plugins.Column{Kind: plugins.KindString, SourceType: declared}) != want {
			t.Errorf("%s: want %v", declared, want)
		}
	}
}
