package dirtytable

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

// The master dies after each durable request. Its successor leaves what a file system would hold, and no upload.
func TestDirtyRowsOnAnObjectStore(t *testing.T) {
	disk := mem.New(mem.Options{})
	if _, err := Run(t.Context(), options(disk, given(t, disk))); err != nil {
		t.Fatal(err)
	}
	for step, died := 1, true; died; step++ {
		bucket := mem.NewBucket(mem.BucketOptions{ForgetsUploads: true})
		units := given(t, bucket)
		_, err := Run(t.Context(), options(faulty.Wrap(bucket, faulty.Rule{DurableNth: step, When: faulty.After, Dead: true}), units))
		died = err != nil
		next := options(bucket, units)
		next.Generation = 2
		if _, err := Run(t.Context(), next); err != nil {
			t.Fatal(err)
		}
		for _, dir := range []string{"/t", "/flinkx"} {
			if diff := cmp.Diff(tree(t, disk, dir), tree(t, bucket, dir)); diff != "" {
				t.Fatalf("after a death at step %d (-want +got):\n%s", step, diff)
			}
		}
		if open, err := bucket.Uploads(t.Context(), "/"); len(open) > 0 || err != nil {
			t.Fatalf("after a death at step %d the store has the uploads %v (%v)", step, open, err)
		}
	}
}
