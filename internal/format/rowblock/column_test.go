package rowblock

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestHalvesOfACharacterAreNoTexts(t *testing.T) {
	for cut, want := range []bool{true, true, false, true, true} {
		k := Column{Data: []byte("aéb"), Fields: []Span{{0, int32(cut)}, {}, {int32(cut), 4}}}
		var v plugins.Vector
		v.Reset(plugins.KindString)
		if got := k.AppendTexts(&v); got != want {
			t.Errorf("cut at byte %d: UTF-8 is %t, want %t", cut, got, want)
		}
	}
}
