package fsystest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// objectCases are for implementations of fsys.ObjectStore.
var objectCases = []testCase{
	{"a store cannot rename", noRename},
	{"a folder exists while it has an object", impliedFolders},
	{"a file appears at close", appearsAtClose},
	{"put replaces and put once does not", puts},
	{"put once has one winner", putOnceWinner},
	{"an upload is invisible until any client completes it", completes},
	{"an aborted upload cannot be completed", aborts},
	{"open uploads are listed by folder and by name", listsUploads},
}

func (k *kit) stores() (store, other fsys.ObjectStore) {
	store, _ = fsys.AsObjectStore(k.FS)
	other, _ = fsys.AsObjectStore(k.Other)
	return store, other
}

// seal returns a sealed upload as another process gets it.
func (k *kit) seal(name string, data []byte) (u fsys.Upload) {
	k.Helper()
	store, _ := k.stores()
	w, err := store.StartUpload(k.ctx, k.path(name))
	k.must(err)
	k.must(second(w.Write(data)))
	sealed, err := w.Seal()
	k.must(err)
	k.must(w.Close())
	stored, err := json.Marshal(sealed)
	k.must(err)
	k.must(json.Unmarshal(stored, &u))
	if u.Name != k.path(name) || u.ID != w.ID() || u.Bytes != int64(len(data)) {
		k.Fatalf("sealed %+v; want %s with the id %s and %d bytes", u, name, w.ID(), len(data))
	}
	return u
}

func (k *kit) openUploads(name string) string {
	k.Helper()
	_, other := k.stores()
	open, err := other.Uploads(k.ctx, name)
	k.must(err)
	var names []string
	for _, u := range open {
		names = append(names, strings.TrimPrefix(u.Name, k.dir+"/"))
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func noRename(k *kit) {
	file := k.write("f", "x")
	k.is("rename", k.FS.Rename(k.ctx, file, k.path("g")), fsys.ErrUnsupported)
	k.is("rename", k.FS.RenameNoReplace(k.ctx, file, k.path("g")), fsys.ErrUnsupported)
	k.holds(file, "x")
}

func impliedFolders(k *kit) {
	for _, name := range []string{"a0", "a/b/c", "a.b", "a-b"} {
		k.write(name, "x")
	}
	if got := k.names(k.dir); got != "a a-b a.b a0" {
		k.Errorf("the list is %q", got)
	}
	if info, err := k.Other.Stat(k.ctx, k.path("a/b")); err != nil || !info.Dir {
		k.Errorf("stat of a folder without a marker = %+v, %v", info, err)
	}
	k.must(k.FS.RemoveAll(k.ctx, k.path("a")))
	k.absent(k.path("a"))
	k.must(k.FS.Mkdir(k.ctx, k.path("no/parent"), 0o755))
}

func appearsAtClose(k *kit) {
	var files []fsys.File
	for i, f := range []fsys.FS{k.FS, k.Other} {
		w, err := f.CreateExclusive(k.ctx, k.path("f"), 0o644)
		k.must(err)
		k.must(second(fmt.Fprint(w, i)))
		k.must(w.Sync())
		files = append(files, w)
	}
	k.absent(k.path("f"))
	k.must(files[1].Close())
	k.is("the second close", files[0].Close(), fs.ErrExist)
	k.is("an existing object", fsys.WriteFileExclusive(k.ctx, k.FS, k.path("f"), nil, 0o644), fs.ErrExist)
	k.holds(k.path("f"), "1")
}

func puts(k *kit) {
	store, other := k.stores()
	name := k.path("new/f")
	k.must(store.PutOnce(k.ctx, name, []byte("first")))
	k.is("put once", other.PutOnce(k.ctx, name, []byte("second")), fs.ErrExist)
	k.holds(name, "first")
	k.must(other.Put(k.ctx, name, nil))
	k.holds(name, "")
	k.must(store.CheckPutOnce(k.ctx, k.path("new")))
	if got := k.names(k.path("new")); got != "f" {
		k.Errorf("the check leaves %q", got)
	}
}

func putOnceWinner(k *kit) {
	var winner int
	won := k.race(4, func(ctx context.Context, f fsys.FS, i int) error {
		store, _ := fsys.AsObjectStore(f)
		err := store.PutOnce(ctx, k.path("f"), fmt.Append(nil, i))
		if err == nil {
			winner = i
		}
		return err
	})
	if won != 1 {
		k.Fatalf("%d of 4 calls succeeded; want 1", won)
	}
	k.holds(k.path("f"), fmt.Sprint(winner))
}

func completes(k *kit) {
	_, other := k.stores()
	for _, size := range []int{0, 5, 16 << 20, 16<<20 + 1} { // whole parts, and one byte more
		data, name := make([]byte, size), fmt.Sprint(size, "/a b+c%20")
		k.must(second(rand.NewChaCha8([32]byte{}).Read(data)))
		u := k.seal(name, data)
		k.absent(u.Name)
		k.must(other.Complete(k.ctx, u))
		k.must(other.Complete(k.ctx, u))
		k.must(other.Abort(k.ctx, u))
		if got, err := fsys.ReadFile(k.ctx, k.FS, u.Name, 32<<20); err != nil || !bytes.Equal(got, data) {
			k.Errorf("%d bytes came back as %d, or different: %v", size, len(got), err)
		}
	}
	k.write("old", "old")
	k.must(other.Complete(k.ctx, k.seal("old", []byte("new"))))
	k.holds(k.path("old"), "new")
	if got := k.openUploads(k.dir); got != "" {
		k.Errorf("still open: %s", got)
	}
}

func aborts(k *kit) {
	_, other := k.stores()
	u := k.seal("f", []byte("same"))
	k.must(other.Abort(k.ctx, u))
	k.must(other.Abort(k.ctx, u))
	k.is("without an object", other.Complete(k.ctx, u), fs.ErrNotExist)
	k.must(other.Complete(k.ctx, k.seal("f", []byte("same"))))
	k.is("with the object of another upload", other.Complete(k.ctx, u), fs.ErrNotExist)
	k.holds(u.Name, "same")
}

func listsUploads(k *kit) {
	store, other := k.stores()
	for _, name := range []string{"out/a", "out/a", "out/ab", "out/p=1/b c", "outside"} {
		k.seal(name, []byte("x"))
	}
	w, err := store.StartUpload(k.ctx, k.path("out/unsealed"))
	k.must(err)
	k.must(w.Close())
	k.must(w.Close())
	for name, want := range map[string]string{"out": "out/a out/a out/ab out/p=1/b c", "out/a": "out/a out/a", "none": ""} {
		if got := k.openUploads(k.path(name)); got != want {
			k.Errorf("uploads of %s: %q; want %q", name, got, want)
		}
	}
	open, err := other.Uploads(k.ctx, k.dir)
	k.must(err)
	for _, u := range open {
		k.must(other.Abort(k.ctx, u))
	}
	if got := k.openUploads(k.dir); got != "" {
		k.Errorf("after the aborts: %q", got)
	}
}
