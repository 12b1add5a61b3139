//go:build long

package fault

import (
	"fmt"
	"testing"
)

// The newest journal file ends in the middle of a record, as after a crash. The run continues without that record, and
// ignores an empty file after it. A file that is damaged in the middle is refused until it is repaired.
func TestF28JournalTorn(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	d.awaitJournalFiles(t, 5)
	d.Weft(t, "kill", d.run).Want(t, 7)
	d.wantKilled(t)
	journal := d.folder() + "/live-000001"
	entries, err := d.Entries(t.Context(), journal)
	must(t, err)
	var files []string
	for _, e := range entries {
		if e.Bytes > 0 {
			files = append(files, e.Name)
		} else { // it was open at the kill, and the DataNode may have a record of it
			must(t, d.Hadoop.Remove(t.Context(), journal+"/"+e.Name))
		}
	}
	if len(files) < 3 {
		t.Fatalf("the journal has only the files %v", files)
	}
	first, last := journal+"/"+files[0], journal+"/"+files[len(files)-1]
	whole := d.read(t, first)
	middle := len(whole) / 2
	d.write(t, first, whole[:middle]+string(whole[middle]^0x10)+whole[middle+1:])
	d.Weft(t, "resume", d.run).Want(t, 1, "error[E7009]", "nothing was changed")
	d.write(t, first, whole)
	torn := d.read(t, last)
	d.write(t, last, torn[:len(torn)-3])
	d.write(t, fmt.Sprintf("%s/%06d.j", journal, len(entries)+1), "")
	d.resume(t)
	if result := d.wantSuccess(t); result.AMAttempts != 2 {
		t.Errorf("%d generations, want 2", result.AMAttempts)
	}
}
