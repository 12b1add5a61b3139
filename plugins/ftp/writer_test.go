//go:build long

package ftp

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
)

var textColumn = []plugins.Column{{Name: "text", Kind: plugins.KindString, Nullable: true}}

// seal writes one unit of texts.
func (s *site) seal(w writer, texts ...string) (plugins.Manifest, []plugins.Column, error) {
	s.t.Helper()
	ctx := s.t.Context()
	target, _, err := w.Map(ctx, textColumn)
	must(s.t, errors.Join(err, w.Prepare(ctx), w.Fence(ctx, 1, nil)))
	_, err = w.Open(ctx, plugins.Attempt{Run: "run-1", Generation: 1, Number: 1, Columns: textColumn, Target: target})
	must(s.t, err)
	defer func() { must(s.t, w.Close()) }()
	b := plugins.NewBatch(textColumn)
	for _, text := range texts {
		if text == plugintest.Null {
			b.Columns[0].AppendNull()
		} else {
			b.Columns[0].AppendString(text)
		}
		b.EndRow(len(text))
	}
	if err := w.Write(ctx, b); err != nil {
		return plugins.Manifest{}, nil, err
	}
	unit, err := w.Seal(ctx, plugins.Unit{})
	return unit, target, err
}

func (s *site) plan(w writer, texts ...string) []plugins.Op {
	s.t.Helper()
	unit, _, err := s.seal(w, texts...)
	must(s.t, err)
	ops, err := w.Plan(s.t.Context(), []plugins.Manifest{unit})
	must(s.t, err)
	return ops
}

func (s *site) write(settings params, texts ...string) {
	s.t.Helper()
	w := s.writer(settings)
	for _, op := range s.plan(w, texts...) {
		must(s.t, w.Apply(s.t.Context(), op))
	}
}

// wantNames compares the folder with patterns, and returns the content of its last entry.
func (s *site) wantNames(patterns ...string) string {
	s.t.Helper()
	entries, err := os.ReadDir(s.dir)
	must(s.t, err)
	if !slices.EqualFunc(entries, patterns, func(e os.DirEntry, pattern string) bool {
		ok, _ := filepath.Match(pattern, e.Name())
		return ok
	}) {
		s.t.Fatalf("the folder has %q, want %q", entries, patterns)
	}
	if len(entries) == 0 {
		return ""
	}
	data, err := os.ReadFile(s.dir + "/" + entries[len(entries)-1].Name())
	must(s.t, err)
	return string(data)
}

func TestFormatsThereAndBack(t *testing.T) {
	texts := []string{plugintest.Null, "", "a,\"b\"\r\nc", " 中 ", "\r"}
	onEach(t, protocols, func(t *testing.T, s *site) {
		for name, settings := range map[string]params{"csv": {}, "gzip": {"compress": "gzip", "header": true, "encoding": "GBK"},
			"json": {"fileType": "json", "column": []string{"text"}, "markerSuffix": ".ok"}, "orc": {"fileType": "orc"}, "parquet": {"fileType": "parquet"}} {
			settings["path"] = s.dir + "/" + name
			s.write(settings, texts...)
			s.wantRows(settings, texts...)

			w := s.writer(settings)
			unit, columns, err := s.seal(w, texts...)
			must(t, err)
			r, split, err := w.Reread(t.Context(), unit, columns)
			must(t, err)
			must(t, r.Open(t.Context(), split, ""))
			if got, err := s.rest(r, columns, nil); err != nil || !slices.Equal(got, texts) {
				t.Errorf("%s: verify reads %q, %v", name, got, err)
			}
		}
	})
}

func TestMarkerIsThereOnlyWithAllFiles(t *testing.T) {
	s := newSite(t, cluster.OpenSSH)
	for _, name := range []string{"old.csv", "old.csv.ok", "done"} {
		s.put(name, "")
	}
	w := s.writer(params{"writeMode": "overwrite", "markerSuffix": ".ok", "markerFile": "done"})
	for _, op := range s.plan(w, "a") {
		must(t, w.Apply(t.Context(), op))
		if _, err := os.Stat(s.dir + "/done"); err == nil {
			visible, _ := filepath.Glob(s.dir + "/[a-z]*")
			if len(visible) != 3 || !strings.Contains(visible[1], "/part-") || visible[2] != visible[1]+".ok" {
				t.Fatalf("after %q there are %q", op.Label, visible)
			}
		}
	}
	s.wantNames("done", "part-*.csv", "part-*.csv.ok")
}

func TestWritersOfOldJobs(t *testing.T) {
	s := newSite(t, cluster.Vsftpd)
	s.dialect = plugins.DialectFlinkX
	s.write(params{"writeMode": "overwrite", "column": []params{{"name": "a", "type": "string"}}}, `"x`, plugintest.Null)
	if got := s.wantNames("part-*.csv"); got != "\"x\n\n" {
		t.Errorf("FlinkX: %q", got)
	}
	s.dialect = plugins.DialectDataX
	s.write(params{"writeMode": "truncate", "fileName": "sales", "suffix": ".dat", "fileFormat": "csv", "header": []string{"h"}}, "a,b", plugintest.Null)
	if got := s.wantNames("part-*.csv", "sales__part-*.dat"); got != "h\n\"a,b\"\nnull\n" {
		t.Errorf("DataX: %q", got)
	}
}

func TestLargeUploadWithTLS13(t *testing.T) {
	s := newSite(t, cluster.VsftpdTLS)
	s.wantFinding(s.writer(nil), plugins.OK, "", "TLS 1.3")
	row := strings.Repeat("x", 1<<19)
	s.write(nil, slices.Repeat([]string{row}, 64)...)
	if got := s.wantNames("part-*.csv"); got != strings.Repeat(row+"\n", 64) {
		t.Errorf("the file has %d bytes, or others", len(got))
	}
}

func TestSizeIsComparedAfterUpload(t *testing.T) {
	onEach(t, protocols, func(t *testing.T, s *site) {
		name := s.dir + "/a"
		file, err := s.files(nil).CreateExclusive(t.Context(), name, 0)
		must(t, err)
		_, err = file.Write([]byte("12345"))
		must(t, errors.Join(err, os.Remove(name)))
		s.put("a", "123")
		if err := file.Close(); !errors.Is(err, fsys.ErrUnavailable) || !strings.Contains(err.Error(), "stored 3 bytes, 5 were sent") {
			t.Errorf("close: %v", err)
		}
	})
}

// Servers on Windows refuse such a rename, too.
func TestRenameOnAServerThatDoesNotReplace(t *testing.T) {
	s := newSite(t, cluster.ProFTPD)
	s.reconfigure(cluster.FileServerOptions{Lines: "<Directory " + s.dir + ">\nAllowOverwrite off\n</Directory>"})
	s.put("from", "new")
	s.put("to", "old")
	must(t, s.files(nil).Rename(t.Context(), s.dir+"/from", s.dir+"/to"))
	if got := s.wantNames("to"); got != "new" {
		t.Errorf("the file has %q", got)
	}
}

func TestFullServer(t *testing.T) {
	onEach(t, append(programs, cluster.VsftpdTLS), func(t *testing.T, s *site) {
		s.reconfigure(cluster.FileServerOptions{MaxFileBytes: 1 << 20})
		_, _, err := s.seal(s.writer(nil), slices.Repeat([]string{strings.Repeat("x", 1<<19)}, 16)...)
		if plugins.ReasonOf(err) != plugins.ReasonSpace {
			t.Errorf("%q: %v", plugins.ReasonOf(err), err)
		}
	})
}

// An old file that cannot be seen must not count as moved away.
func TestPermissionRevokedDuringTheCommit(t *testing.T) {
	onEach(t, programs, func(t *testing.T, s *site) {
		s.put("old.csv", "old\n")
		w := s.writer(params{"writeMode": "overwrite"})
		for _, op := range s.plan(w, "new") {
			if op.Do == "move" || op.Do == "replace" {
				for _, mode := range []os.FileMode{0, 0o555} {
					s.chmod("", mode)
					if err := w.Apply(t.Context(), op); plugins.ReasonOf(err) != plugins.ReasonPermission {
						t.Errorf("%s with %v: %v", op.Label, mode, err)
					}
				}
			}
			s.chmod("", 0o755)
			must(t, w.Apply(t.Context(), op))
		}
		s.wantNames("part-*.csv")
	})
}

// Users of a server often see their own folder as the root. The test servers cannot change the
// root, so this file system is in memory.
func TestRootFolderIsATarget(t *testing.T) {
	s, store := newSite(t, cluster.Vsftpd), mem.New(mem.Options{NonExclusive: true})
	s.find = func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("", map[string]fsys.Connect{"ftp": func(context.Context, string, fsys.Login) (fsys.FS, error) { return store, nil }}), nil
	}
	must(t, fsys.WriteFileExclusive(t.Context(), store, "/old.csv", []byte("old\n"), 0o644))
	s.write(params{"path": "/", "writeMode": "overwrite"}, "new")
	s.wantRows(params{"path": "/"}, "new")
}

func TestColumnsOfWriters(t *testing.T) {
	s := newSite(t, cluster.Vsftpd)
	source := []plugins.Column{{Name: "day", Kind: plugins.KindDate}, {Name: "name", Kind: plugins.KindString}}
	name := params{"name": "name", "type": "string"}
	_, _, err := s.writer(params{"column": []params{{"name": "day", "type": "boolean"}, name}}).Map(t.Context(), source)
	if plugins.ReasonOf(err) != plugins.ReasonSchema {
		t.Errorf("a date into a boolean: %v", err)
	}
	s.dialect = plugins.DialectFlinkX
	if target, _, err := s.writer(params{"column": []params{name, name}}).Map(t.Context(), source); err != nil || len(target) != 2 {
		t.Errorf("FlinkX with one name twice: %v, %v", target, err)
	}
}

func TestSyncKnowsItsFile(t *testing.T) {
	onEach(t, protocols, func(t *testing.T, s *site) {
		s.put("a.csv", "foreign\n")
		sync := params{"writeMode": "sync", "singleFile": "a.csv"}
		// write takes the part of the engine, which decides from the record and gives the commit the next one.
		write := func(text string, record plugins.RecordChange) {
			w := s.writer(sync)
			target, _ := plugins.As[plugins.SyncTarget](w)
			stored, err := target.LoadRecord(t.Context())
			must(t, err)
			file, err := plugins.TargetInfoOf(w).FindRows(t.Context())
			must(t, err)
			if stored.Text != record.Old || file == "" {
				t.Fatalf("the target has the record %q and the file %q", stored.Text, file)
			}
			for _, op := range s.plan(w, text) {
				if op.Changes != nil {
					op.Record = &record
				}
				must(t, w.Apply(t.Context(), op))
			}
		}
		write("first", plugins.RecordChange{New: `{"rows":1}`})
		must(t, os.RemoveAll(filepath.Dir(s.dir)+"/.weft-replaced-"+filepath.Base(s.dir)))

		// A server that cannot replace a file has removed the old mark, and the run has died.
		marks, err := filepath.Glob(s.dir + "/.weft-synced-*")
		must(t, errors.Join(err, os.Rename(marks[0], marks[0]+".part")))
		write("second", plugins.RecordChange{Old: `{"rows":1}`, New: `{"rows":2}`})
		if got := s.wantNames(filepath.Base(marks[0]), "a.csv"); got != "second\n" {
			t.Errorf("the file holds %q", got)
		}
	})
}
