package schedules

import (
	"testing"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
)

func TestChangeOfAScheduleKeepsTheRestOfTheFile(t *testing.T) {
	changes := append(NoStarts(), Change{jobtext.Path{"params", "day"}, "${yesterday}"})
	for text, want := range map[string]string{
		"// why\n" + `{"schedule": {"at": "@daily", "zone": "UTC"}, "job": {}}`: "// why\n" +
			`{"schedule": {"zone": "UTC", "params": {"day": "${yesterday}"}}, "job": {}}`,
		"weft: 1\nschedule:\n  after:\n  - a.json\n\n  paused: true\n\n# why\njob:\n  content: []\n": "weft: 1\n" +
			`schedule: {"paused":true,"params":{"day":"${yesterday}"}}` + "\n\n# why\njob:\n  content: []\n",
		"weft: 1\njob:\n  content: []\n": "weft: 1\n" + `schedule: {"params":{"day":"${yesterday}"}}` + "\njob:\n  content: []\n",
	} {
		if got, err := Changed(text, changes); got != want {
			t.Errorf("got %s, want %s: %v", got, want, err)
		}
	}
}
