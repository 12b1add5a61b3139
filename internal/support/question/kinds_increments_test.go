package question

import (
	"encoding/json"
	"testing"
)

func TestAnswersOfRelease090HoldForAnEmptiedTarget(t *testing.T) {
	for _, stored := range []string{`{"kind":"emptied-inbox","count":2,"answer":"drained"}`, `{"kind":"emptied-target","answer":"drained"}`} {
		var c Choice
		if err := json.Unmarshal([]byte(stored), &c); err != nil {
			t.Fatal(err)
		}
		if !c.Covers(EmptiedTarget.About("").Counting(9, 0)) || c.Reach() != AllLoads {
			t.Errorf("%s does not last", stored)
		}
	}
}
