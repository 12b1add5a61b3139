package checkpoint

import (
	"errors"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// An earlier weft refuses a folder with a higher format than its own, so it cannot misread what this one has added.
func TestChangedFolderHasTheNewestFormat(t *testing.T) {
	for name, change := range map[string]func(Folder) error{
		"create":       func(f Folder) error { return f.Create(t.Context()) },
		"replace spec": func(f Folder) error { return f.ReplaceSpec(t.Context(), new(job.Spec)) },
		"open": func(f Folder) error {
			journal, _, err := Open(t.Context(), f, "test")
			if err != nil {
				return err
			}
			return journal.Close()
		},
	} {
		for stored, wantErr := range map[int]error{0: ErrOlder, 1: nil, newestFormat - 1: nil, newestFormat: nil, newestFormat + 1: ErrNewer} {
			for _, store := range []fsys.FS{mem.New(mem.Options{}), mem.NewBucket(mem.BucketOptions{})} {
				f := newFolder(t, store)
				if got := must(get[format](t.Context(), f, formatName)).Format; got != newestFormat {
					t.Fatalf("a new folder has format %d", got)
				}
				if err := f.put(t.Context(), formatName, &format{Format: stored}); err != nil {
					t.Fatal(err)
				}
				if err := f.CheckFormat(t.Context()); !errors.Is(err, wantErr) || must(get[format](t.Context(), f, formatName)).Format != stored {
					t.Errorf("a look at format %d has changed it, or gives %v", stored, err)
				}
				want := newestFormat
				if wantErr != nil {
					want = stored
				}
				err := change(f)
				if got := must(get[format](t.Context(), f, formatName)).Format; !errors.Is(err, wantErr) || got != want {
					t.Errorf("%s with format %d: format %d and %v, want %d and %v", name, stored, got, err, want, wantErr)
				}
			}
		}
	}
}
