package hive

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/rig"
)

// Runs that were killed under weft 0.2.0 end with the rows that it gives alone. Their splits need no
// metastore. docs/internals/formats.md says how the data was made.
func TestRunsOfTheRelease(t *testing.T) {
	const folder = "/tmp/weft-stored-hive"
	rig.Unpack(t, "testdata/ff744a1.tar.gz", folder)
	for _, run := range []string{text, orc} {
		rig.New(t, nil, nil, &program).Weft(t, "resume", run, "--no-check", "--state-dir", folder+"/state").Want(t, 0, "0 of 1 split done", "rows accepted")
		whole, err := os.ReadFile(folder + "/" + run + ".whole")
		must(t, err)
		got := slices.Sorted(slices.Values(linesIn(t, folder+"/out/"+run)))
		if diff := cmp.Diff(strings.Split(strings.TrimSuffix(string(whole), "\n"), "\n"), got); diff != "" {
			t.Errorf("%s (-release +resumed):\n%s", run, diff)
		}
	}
}
