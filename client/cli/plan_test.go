package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestPlan(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	path := jobFile(t, fmt.Sprintf(toFiles, `{"speed": {"channel": 2}, "errorLimit": {"record": 5}}`, out))
	r := weft(t, nil, "plan", path)
	r.want(t, 0, "stream -> hdfs", "exactly-once", "dirty rows fail the job: above 5", "1 column:", "split", "of 1024 MiB",
		"will be made", "reader stream:", "queue default")
	if _, err := os.Stat(out); err == nil {
		t.Error("planning made the target")
	}
	o := weft(t, nil, "plan", path, "-o", "json").object(t)
	for _, key := range []string{"job", "columns", "target_columns", "splits", "remarks", "target", "size", "guarantee"} {
		if o[key] == nil {
			t.Errorf("no %q in %v", key, o)
		}
	}
}

func TestPlanOfABadJob(t *testing.T) {
	r := weft(t, nil, "plan", jobFile(t, `{"weft": 1}`), "-o", "json")
	r.want(t, errcode.ExitUsage, "E2101")
	if list, _ := r.object(t)["diagnostics"].([]any); len(list) != 1 {
		t.Errorf("%s", r.stdout)
	}
}

// Settings are shown as they stand in the file: their order, their signs, every digit.
func TestPlanShowsSettingsAsTheyAre(t *testing.T) {
	const want = "  {\n    \"where\": \"id > 5 && x < 'y'\",\n    \"after\": 9007199254740993\n  }"
	if got := indentJSON([]byte(`{"where":"id > 5 && x < 'y'","after":9007199254740993}`)); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

func TestWhichMomentIsSaid(t *testing.T) {
	for want, s := range map[string]job.Setting{
		"split: each split":              {},
		"auto: each table":               {Consistency: plugins.ConsistencyAuto},
		"none: each query":               {Consistency: plugins.ConsistencyNone},
		"the run fails (onSnapshot":      {Consistency: plugins.ConsistencySnapshot, OnSnapshotLoss: job.LossFail},
		"the remaining rows are read as": {Consistency: plugins.ConsistencySnapshot, OnSnapshotLoss: job.LossDegrade},
	} {
		if got := consistencyText(s); !strings.Contains(got, want) {
			t.Errorf("%+v: %q, want %q in it", s, got, want)
		}
	}
	for want, r := range map[string]job.Result{
		"":                                 {Consistency: "split"},
		"snapshot":                         {Consistency: "snapshot"},
		"snapshot as of binlog x:1":        {Consistency: "snapshot", Snapshot: "binlog x:1"},
		"split: the snapshot was lost (y)": {Consistency: "split", Snapshot: "binlog x:1", Degraded: "y"},
	} {
		if got := keptConsistencyText(&r); got != want {
			t.Errorf("%+v: %q, want %q", r, got, want)
		}
	}
}
