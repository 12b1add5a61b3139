package plan

import (
	"strings"
	"testing"
)

func TestPseudonymsNeverChangeInSilence(t *testing.T) {
	for name, c := range map[string]struct {
		facts pseudonymFacts
		want  string
	}{
		"a new command":                  {pseudonymFacts{version: 2}, "warns"},
		"a new job":                      {pseudonymFacts{version: 2, isChosen: true}, ""},
		"an old job file without state":  {pseudonymFacts{version: 1, isNewJob: true, target: "t", keepsRows: true}, ""},
		"its new table":                  {pseudonymFacts{version: 1}, ""},
		"a new job file":                 {pseudonymFacts{version: 1, isNewJob: true}, "refuses"},
		"an old sync without state":      {pseudonymFacts{version: 2, earlier: 1, isSync: true, target: "t"}, "refuses"},
		"a job file that loses its 2":    {pseudonymFacts{version: 1, earlier: 2, target: "t"}, "refuses"},
		"a sync that chooses":            {pseudonymFacts{version: 2, earlier: 1, isChosen: true, isSync: true, target: "t"}, "warns"},
		"an upsert that chooses":         {pseudonymFacts{version: 2, earlier: 1, isChosen: true, target: "t", keepsRows: true}, "refuses"},
		"the same into a new target":     {pseudonymFacts{version: 2, earlier: 1, isChosen: true, keepsRows: true}, "warns"},
		"soft deletes with --take-over":  {pseudonymFacts{version: 2, earlier: 1, isChosen: true, isSync: true, takesOver: true, target: "t", keepsRows: true}, "warns"},
		"an append to unknown rows":      {pseudonymFacts{version: 2, target: "t", keepsRows: true}, "refuses"},
		"the same after a choice":        {pseudonymFacts{version: 2, isChosen: true, target: "t", keepsRows: true}, "warns"},
		"an increment into a new folder": {pseudonymFacts{version: 2, isAdded: true, keepsRows: true}, "refuses"},
	} {
		found, err := c.facts.judge()
		got := strings.Repeat("warns", len(found))
		if err != nil {
			got = "refuses"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
