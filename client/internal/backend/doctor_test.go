package backend

import (
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

func TestDoctorGradesTheClock(t *testing.T) {
	for ahead, want := range map[time.Duration]plugins.Severity{time.Second: plugins.OK, 2 * time.Minute: plugins.Warn, -time.Hour: plugins.Warn} {
		if got := clockResult("NameNode", ahead); got.Severity != want {
			t.Errorf("%v: %v", ahead, got)
		}
	}
}
