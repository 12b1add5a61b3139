package resourcemanager

import (
	"testing"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/yarnrpc/record"
)

func TestKindOfAnExit(t *testing.T) {
	for _, tt := range []struct {
		status record.ExitStatus
		cause  string
		want   sched.EndKind
	}{
		{0, "", sched.EndHarmless}, {-102, "", sched.EndHarmless},
		{-100, "", sched.EndLost}, {-101, "", sched.EndLost}, {-106, "", sched.EndLost}, {154, "", sched.EndLost},
		{1, "", sched.EndFailed}, {137, "", sched.EndFailed}, {143, "", sched.EndFailed}, {-104, "", sched.EndFailed},
		{-1000, "SafeMode", sched.EndNoFiles}, {-1000, "no space left", sched.EndFailed}, {1, "SafeMode", sched.EndFailed},
	} {
		if got := kindOf(tt.status, tt.cause); got != tt.want {
			t.Errorf("%v, %q: kind %d, want %d", tt.status, tt.cause, got, tt.want)
		}
	}
}
