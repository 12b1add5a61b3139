package knowncolumns

import "testing"

func TestListTellsItsPseudonyms(t *testing.T) {
	old := listOf([]entry{{hashOf("a"), trusted}, {hashOf("b"), trusted}, {hashOf("id"), hiddenText}})
	for list, want := range map[List]int{"": 0, old: 1, old.WithPseudonyms(0): 0, old.WithPseudonyms(2): 2, old.WithPseudonyms(2).Cut(11): 2} {
		if got := list.Pseudonyms(); got != want {
			t.Errorf("%q has version %d, want %d", list, got, want)
		}
	}
}
