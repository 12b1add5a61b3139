package filesource

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
)

// coded is a file system with one file that it cannot read.
type coded struct{ *mem.FS }

func (c coded) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	list, err := c.FS.List(ctx, dir)
	for i := range list {
		if list[i].Name == "coded" {
			list[i].Unreadable = "it is a link that cannot be followed"
		}
	}
	return list, err
}

// A file that cannot be read stops the job when its files are listed, before any row moves.
func TestUnreadableFileIsRefusedByName(t *testing.T) {
	store := coded{mem.New(mem.Options{})}
	for _, name := range []string{"/a", "/coded", "/z"} {
		if err := fsys.WriteFileExclusive(t.Context(), store, name, []byte("x"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	opener := fsys.NewOpener("mem://", map[string]fsys.Connect{
		"mem": func(context.Context, string, fsys.Login) (fsys.FS, error) { return store, nil }})
	search := Search{Source: &Source{Find: func(fsys.Settings) (*fsys.Opener, error) { return opener, nil }}, Paths: []string{"/"}, Rule: HadoopPaths{}}
	_, err := search.Files(t.Context())
	if plugins.ClassOf(err) != plugins.Fatal || !strings.Contains(err.Error(), "/coded: it is a link that cannot be followed") {
		t.Errorf("got %v", err)
	}
}

func TestEmptyObjectInThePlaceOfAFolderIsRefused(t *testing.T) {
	bucket := mem.NewBucket(mem.BucketOptions{})
	if err := bucket.Put(t.Context(), "/in", nil); err != nil {
		t.Fatal(err)
	}
	opener := fsys.NewOpener("mem://", map[string]fsys.Connect{
		"mem": func(context.Context, string, fsys.Login) (fsys.FS, error) { return bucket, nil }})
	for path, isRefused := range map[string]bool{"/in/": true, "/in": false} {
		search := Search{Source: &Source{Find: func(fsys.Settings) (*fsys.Opener, error) { return opener, nil }}, Paths: []string{path}, Rule: HadoopPaths{}}
		if _, err := search.Files(t.Context()); (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), "may hide its files") {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// A store tells whole seconds, and both uploads have the same size.
func TestUploadRightAfterTheListingIsNoticed(t *testing.T) {
	for age, wantWait := range map[time.Duration]time.Duration{300 * time.Millisecond: 700 * time.Millisecond, time.Second: 0, -time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			<-time.After(age % time.Second)
			now := time.Now().Add(-age)
			bucket := mem.NewBucket(mem.BucketOptions{Now: func() time.Time { return now.Truncate(time.Second) }})
			if err := bucket.Put(t.Context(), "/in/a", []byte("old")); err != nil {
				t.Fatal(err)
			}
			opener := fsys.NewOpener("mem://", map[string]fsys.Connect{
				"mem": func(context.Context, string, fsys.Login) (fsys.FS, error) { return bucket, nil }})
			source := &Source{Find: func(fsys.Settings) (*fsys.Opener, error) { return opener, nil }}

			began := time.Now()
			files, err := Search{Source: source, Paths: []string{"/in"}, Rule: HadoopPaths{}}.Files(t.Context())
			if err != nil || files.Count != 1 {
				t.Fatalf("listed %+v, %v", files, err)
			}
			if waited := time.Since(began); waited != wantWait {
				t.Errorf("a file of the age %s: waited %s, want %s", age, waited, wantWait)
			}

			now = time.Now()
			if err := bucket.Put(t.Context(), "/in/a", []byte("new")); err != nil {
				t.Fatal(err)
			}
			for f := range files.All() {
				if err := source.Unchanged(t.Context(), f); plugins.ReasonOf(err) != plugins.ReasonChanged {
					t.Errorf("a file of the age %s was replaced: %v", age, err)
				}
			}
		})
	}
}
