package ledger

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// The locations in the working folder of a release.
const (
	storedSource = "sqlite:" + syncrig.WorkingFolder + "/source.db"
	storedTarget = "sqlite:" + syncrig.WorkingFolder + "/target.db"
	storedInbox  = syncrig.WorkingFolder + "/in"
	storedOut    = syncrig.WorkingFolder + "/out"
)

// released is the working folder of a release, with its databases.
type released struct {
	*syncrig.StoredFolder
	t              *testing.T
	source, target *dbrig.Database
}

// fromRelease returns the folder as the release has left it. It first calls record if the flags of the test say so.
func fromRelease(t *testing.T, release syncrig.Release, kind, name string, record func(*released)) *released {
	newFolder := func() *released {
		f := release.NewFolder(t, &dbrig.Program, kind, name)
		open := func(file string) *dbrig.Database {
			return &dbrig.Database{T: t, Query: dbrig.QueryOf(t, "sqlite", f.Dir+"/"+file)}
		}
		return &released{f, t, open("source.db"), open("target.db")}
	}
	if release.Records() {
		r := newFolder()
		record(r)
		r.Pack()
	}
	r := newFolder()
	r.Unpack()
	for _, name := range dbrig.Must(filepath.Glob(r.Dir + "/in/*"))(t) {
		r.setFileTime(name)
	}
	return r
}

// put writes a file of the inbox.
func (r *released) put(name, text string) {
	name = filepath.Join(r.Dir, "in", name)
	dbrig.Must(0, os.MkdirAll(filepath.Dir(name), 0o755))(r.t)
	dbrig.Must(0, os.WriteFile(name, []byte(text), 0o644))(r.t)
	r.setFileTime(name)
}

// compress replaces a file of the inbox, as gzip does.
func (r *released) compress(name string) {
	plain := filepath.Join(r.Dir, "in", name)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	dbrig.Must(w.Write(dbrig.Must(os.ReadFile(plain))(r.t)))(r.t)
	dbrig.Must(0, errors.Join(w.Close(), os.Remove(plain)))(r.t)
	r.put(name+".gz", packed.String())
}

// setFileTime gives a file the same time in each test. weft knows a file by its time, and Unpack does not keep that.
func (r *released) setFileTime(name string) {
	at := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	dbrig.Must(0, os.Chtimes(name, at, at))(r.t)
}

// withState adds flags and the stored state folder to a command. Without that, each call has a new state folder.
func withState(command []string, flags ...string) []string {
	return slices.Concat(command, flags, []string{syncrig.StateFlag})
}

// says runs today's program, and expects an exit code and a text.
func (r *released) says(code int, text string, command []string, flags ...string) {
	r.t.Helper()
	r.Run(slices.Concat(command, flags)...).Want(r.t, code, text)
}

// saysOnSameMachine is says on the machine of the release, because a local source of another machine has other rows.
// It needs user namespaces, so its tests cannot be short ones.
func (r *released) saysOnSameMachine(code int, text string, command []string) {
	r.t.Helper()
	r.Start(rig.Call{Args: command, Host: syncrig.RecordingHost}).Wait(r.t).Want(r.t, code, text)
}

// fails runs today's program, and expects a text and any exit code but 0.
func (r *released) fails(text string, command []string, flags ...string) {
	r.t.Helper()
	got := r.Run(slices.Concat(command, flags)...)
	got.Want(r.t, max(got.Code, 1), text)
}

func (r *released) resume() {
	r.t.Helper()
	r.says(0, "", withState([]string{"resume", syncrig.KilledRun}))
}

// wantFileRows compares the rows of the visible CSV files in out, in any order. A row begins with the folders of its partition.
func (r *released) wantFileRows(header string, want ...string) {
	r.t.Helper()
	var got []string
	out := os.DirFS(r.Dir + "/out")
	dbrig.Must(0, fs.WalkDir(out, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.Contains("/"+name, "/.") || strings.HasPrefix(entry.Name(), "_") {
			return err
		}
		lines := strings.Fields(string(dbrig.Must(fs.ReadFile(out, name))(r.t)))
		if len(lines) == 0 || lines[0] != header {
			r.t.Fatalf("%s has %q, want the header %s", name, lines, header)
		}
		for _, line := range lines[1:] {
			got = append(got, strings.TrimSuffix(name, entry.Name())+line)
		}
		return nil
	}))(r.t)
	dbrig.Same(r.t, "the rows of the folder", slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got)))
}
