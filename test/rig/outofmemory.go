package rig

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
)

const fatRows = 6

// OversizedRowsJob returns a job whose rows of 400 MB do not fit into its container of 1 GiB.
func OversizedRowsJob(target string) Job {
	columns := make([]Params, 400)
	for i := range columns {
		columns[i] = Params{"name": fmt.Sprintf("c%d", i), "type": "string", "random": "1048576,1048576"}
	}
	return Job{Name: "fat", Reader: Side{Name: "stream", Parameter: Params{"rows": fatRows, "column": columns}}, Writer: Text(target, nil),
		Setting: Params{"speed": Params{"channel": 1}, "maxRowBytes": 500_000_000, "maxAttempts": 2, "yarn": Params{"slots": 1, "containerMemoryMiB": 1024}}}
}

var rowsHadBeenRead = regexp.MustCompile(`about (\d+) rows of the split had been read`)

// WantOutOfMemory checks that a run of OversizedRowsJob failed because YARN killed its container twice. The message must contain
// the texts, the progress of the split, and a hint. One or two rows may be moved before the kill.
func (r *Rig) WantOutOfMemory(t testing.TB, got Ran, target string, texts ...string) {
	t.Helper()
	got.Want(t, 1, append(texts, "error[E7008]: split 0 failed 2 times", "help: weft resume "+got.Result(t).RunID+" --memory N")...)
	found := rowsHadBeenRead.FindStringSubmatch(got.Stderr)
	if found == nil {
		t.Fatalf("it does not say how far the split was read:\n%s", got.Stderr)
	}
	if rows, err := strconv.Atoi(found[1]); err != nil || rows >= fatRows {
		t.Errorf("it says that %s rows had been read, %v; want fewer than all %d", found[1], err, fatRows)
	}
	r.NothingVisible(t, target)
}
