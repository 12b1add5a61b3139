package retirement

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func TestOldRunsOfSeveralFilesAreNotRetiredByTheirName(t *testing.T) {
	for files, isRefused := range map[string]bool{
		"sales/daily.json hr/daily.json":                 true,
		"a.json jobs/b.json":                             true,
		"daily.json ./daily.json ../sales/daily.json <(": false,
	} {
		r := &retirement{op: &operation.Op{Env: &operation.Env{StateDir: t.TempDir()}}, o: Options{Name: "daily"}}
		for file := range strings.FieldsSeq(files) {
			r.runs = append(r.runs, operation.StoredRun{Spec: &job.Spec{Name: "daily", Arguments: file}})
		}
		if err := r.refuseSeveralFiles(); (err != nil) != isRefused {
			t.Errorf("%s: %v", files, err)
		}
	}
}
