package checkpoint

import (
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

// The clock of the file system counts, whatever that of this machine says, and asking for it leaves nothing behind.
func TestAgeByTheClockOfTheFileSystem(t *testing.T) {
	now := time.Date(2001, 2, 3, 4, 5, 6, 0, time.UTC)
	f := newFolder(t, mem.New(mem.Options{Now: func() time.Time { return now }}))
	if err := f.PutSubmission(t.Context(), 1, Submission{Application: "a"}); err != nil {
		t.Fatal(err)
	}
	now = now.Add(time.Minute)
	_, s, err := f.NewestSubmission(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	before, err := f.FS.List(t.Context(), f.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if ago, err := f.Since(t.Context(), s.Announced); err != nil || ago != time.Minute {
		t.Errorf("announced %s ago, %v; want a minute", ago, err)
	}
	if after, err := f.FS.List(t.Context(), f.Dir); err != nil || len(after) != len(before) {
		t.Errorf("before %v, after %v, %v", before, after, err)
	}
}
