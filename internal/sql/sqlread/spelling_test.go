package sqlread

import (
	"context"
	"maps"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestServerSpellsEachTextOnce(t *testing.T) {
	long := strings.Repeat("x", spellBytes)
	var texts plugins.Vector
	texts.Reset(plugins.KindString)
	for _, text := range []string{"A", "b", "A", long, "Refused", "C", "A"} {
		texts.AppendString(text)
	}
	texts.AppendNull()
	var sizes []int
	lower := func(_ context.Context, asked *plugins.Vector) ([]*string, error) {
		sizes = append(sizes, asked.Len())
		spellings := make([]*string, asked.Len())
		for i := range spellings {
			if text := string(asked.Bytes(i)); text != "Refused" {
				spellings[i] = new(strings.ToLower(text))
			}
		}
		return spellings, nil
	}
	changed, err := changedSpellings(t.Context(), lower, &texts)
	if err != nil || !maps.Equal(changed, map[string]string{"A": "a", "C": "c"}) || len(sizes) != 2 || sizes[0]+sizes[1] != 5 {
		t.Fatalf("got %v after queries with %v texts: %v", changed, sizes, err)
	}
	replaced := replaceTexts(&texts, changed)
	if string(replaced.Data) != "aba"+long+"Refusedca" || !replaced.IsNull(7) || string(texts.Bytes(0)) != "A" {
		t.Errorf("the texts begin with %.9q, and the original ones with %.9q", replaced.Data, texts.Data)
	}
}
