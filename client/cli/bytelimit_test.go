package cli

import (
	"fmt"
	"strings"
	"testing"
)

// wizardJob has the setting of the wizard of DataX-Web, with another limit of the bytes.
func wizardJob(t *testing.T, bytesPerSecond int) string {
	return jobFile(t, fmt.Sprintf(`{"job": {"setting": {"speed": {"channel": 1, "byte": %d}, "errorLimit": {"record": 0, "percentage": 0.02}},
	"content": [{"writer": {"name": "streamwriter", "parameter": {"print": false}}, "reader": {"name": "streamreader",
		"parameter": {"sliceRecordCount": 3000, "column": [{"type": "string", "value": %q}]}}}]}}`, bytesPerSecond, strings.Repeat("x", 1000)))
}

func TestByteLimitIsNamedWhereItSlows(t *testing.T) {
	t.Parallel()
	const named = "speed.byte limits the job to 1048576 bytes a second"
	for _, command := range []string{"check", "datax"} {
		if got := weft(t, nil, command, wizardJob(t, 1<<20)); got.code != 0 || !strings.Contains(got.stdout+got.stderr, named) {
			t.Errorf("%s: %+v", command, got)
		}
	}
	if got := weft(t, nil, "datax", wizardJob(t, 1<<50)); got.code != 0 || strings.Contains(strings.ToLower(got.stdout+got.stderr), "warn") {
		t.Errorf("a job that is not slowed: %+v", got)
	}
}
