package rig

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
)

const fatRows = 6

// oversizedRowsJob returns a job with rows of 400 MiB.
func oversizedRowsJob(target string, containerMiB int) Job {
	columns := make([]Params, 400)
	for i := range columns {
		columns[i] = Params{"name": fmt.Sprintf("c%d", i), "type": "string", "random": "1048576,1048576"}
	}
	return Job{Name: "fat", Reader: Side{Name: "stream", Parameter: Params{"rows": fatRows, "column": columns}}, Writer: Text(target, nil),
		Setting: Params{"speed": Params{"channel": 1}, "maxRowBytes": 500_000_000, "maxAttempts": 2, "yarn": Params{"slots": 1, "containerMemoryMiB": containerMiB}}}
}

var rowsHadBeenRead = regexp.MustCompile(`about (\d+) rows of the split had been read`)

// WantOutOfMemory submits rows of 400 MiB, and checks that the run fails because YARN kills its container twice. The message
// must contain the texts, the progress of the split, and a hint. The program must have fault points.
//
// YARN only samples the memory. So each attempt waits after two rows, and what it keeps then must exceed the limit.
// It keeps at least one row, and all address space that it has ever used.
func (r *Rig) WantOutOfMemory(t testing.TB, containerMiB int, texts ...string) {
	t.Helper()
	r.HoldAfter(t, 2)
	target := r.Target(t)
	got := r.Weft(t, "submit", oversizedRowsJob(target, containerMiB).File(t), "-o", "json")
	got.Want(t, 1, append(texts, "error[E7008]: split 0 failed 2 times", "help: weft resume "+got.Result(t).RunID+" --memory "+strconv.Itoa(2*containerMiB))...)
	found := rowsHadBeenRead.FindStringSubmatch(got.Stderr)
	if found == nil {
		t.Fatalf("it does not say how far the split was read:\n%s", got.Stderr)
	}
	if rows, err := strconv.Atoi(found[1]); err != nil || rows >= fatRows {
		t.Errorf("it says that %s rows had been read, %v; want fewer than all %d", found[1], err, fatRows)
	}
	r.NothingVisible(t, target)
}
