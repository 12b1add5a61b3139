package ftp

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

type params = rig.Params

var (
	// programs has each program with each protocol once, protocols each protocol.
	programs  = []cluster.FileServerKind{cluster.OpenSSH, cluster.ProFTPDSFTP, cluster.Vsftpd, cluster.ProFTPD}
	protocols = []cluster.FileServerKind{cluster.OpenSSH, cluster.Vsftpd}
)

// site is a server with an empty folder, and the plugins of one process.
type site struct {
	*cluster.FileServer
	t       *testing.T
	dir     string
	find    fsys.Find
	dialect plugins.Dialect
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newSite(t *testing.T, kind cluster.FileServerKind) *site {
	t.Helper()
	testenv.Need(t, "a file server")
	server, err := cluster.StartFileServer(t.Context(), kind)
	must(t, err)
	t.Cleanup(func() { must(t, server.Close()) })
	dir, err := server.NewFolder()
	must(t, err)
	s := &site{FileServer: server, t: t, dir: dir, dialect: plugins.DialectNative}
	s.newProcess()
	return s
}

// newProcess gives later readers and writers connections of their own.
func (s *site) newProcess() {
	files := hadoop.NewFileSystems(func(string) (string, bool) { return "", false }, nil)
	s.t.Cleanup(func() { must(s.t, files.Close()) })
	s.find = files.Opener
}

// reconfigure starts both sides anew.
func (s *site) reconfigure(o cluster.FileServerOptions) {
	must(s.t, s.Restart(o))
	s.newProcess()
}

func onEach(t *testing.T, kinds []cluster.FileServerKind, test func(*testing.T, *site)) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			test(t, newSite(t, kind))
		})
	}
}

func (s *site) put(name, text string) {
	s.t.Helper()
	name = filepath.Join(s.dir, name)
	must(s.t, os.MkdirAll(filepath.Dir(name), 0o755))
	must(s.t, os.WriteFile(name, []byte(text), 0o644))
}

// chmod changes permissions until the end of the test.
func (s *site) chmod(name string, mode os.FileMode) {
	name = filepath.Join(s.dir, name)
	must(s.t, os.Chmod(name, mode))
	s.t.Cleanup(func() { must(s.t, os.Chmod(name, 0o755)) })
}

func (s *site) decode(c plugins.Config, more params) {
	s.t.Helper()
	text, err := json.Marshal(params(s.Settings(s.dir)).And(more))
	must(s.t, err)
	for _, d := range jsonconfig.Decode(text, c, s.dialect) {
		if d.Severity == plugins.Fail || d.Code == diag.CodeUnknownKey {
			s.t.Fatal(d)
		}
	}
}

func (s *site) setup() plugins.Setup {
	return plugins.Setup{Run: "run-1", Dialect: s.dialect, Zone: time.UTC, MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)}
}

func (s *site) reader(more params, columns ...plugins.Column) reader {
	s.t.Helper()
	c, setup := newReaderConfig("ftp"), s.setup()
	s.decode(c, more)
	setup.Columns = columns
	r, err := Plugins(s.find)[0].NewReader(c, setup)
	must(s.t, err)
	return r.(reader)
}

func (s *site) writer(more params) writer {
	s.t.Helper()
	c := newWriterConfig("ftp")
	s.decode(c, more)
	w, err := Plugins(s.find)[0].NewWriter(c, s.setup())
	must(s.t, err)
	return w.(writer)
}

func (s *site) files(more params) fsys.FS {
	s.t.Helper()
	r := s.reader(more)
	opener, err := r.fileReader.(*csvreader.Reader).Opener()
	must(s.t, err)
	files, _, err := opener.Open(s.t.Context(), r.SourceInfo().Name)
	must(s.t, err)
	return files
}
