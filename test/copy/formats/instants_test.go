//go:build long

package formats

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// instantFolders runs commands on a file with two instants. Clocks in Berlin show 02:30 at both.
type instantFolders struct {
	t           *testing.T
	dir, format string
}

const (
	bothInstants  = "1761438600 1761442200"
	instantsTwice = "1761438600 1761438600 1761442200 1761442200"
	asWallClock   = "--type=column at=timestamp"
)

func newInstantFolders(t *testing.T, format string) instantFolders {
	t.Parallel()
	f := instantFolders{t, t.TempDir(), format}
	must(t, os.WriteFile(f.dir+"/in.csv", []byte("id,at\n1,2025-10-26T02:30:00+02:00\n2,2025-10-26T02:30:00+01:00\n"), 0o600))
	return f
}

func (f instantFolders) weft(args ...string) string {
	f.t.Helper()
	cmd := exec.CommandContext(f.t.Context(), program.Path(f.t), args...)
	cmd.Dir, cmd.Env = f.dir, []string{"HOME=" + f.dir, "TZ=UTC"}
	output, err := cmd.CombinedOutput()
	if err != nil {
		f.t.Fatalf("%s: %v: %s", args, err, output)
	}
	return string(output)
}

func (f instantFolders) load(command, folder string, flags ...string) string {
	f.t.Helper()
	return f.weft(slices.Concat([]string{command, "in.csv", "./" + folder, "--format=" + f.format}, flags)...)
}

// want lets pyarrow read some folders.
func (f instantFolders) want(want string, folders ...string) {
	f.t.Helper()
	python, err := cluster.Python(f.t.Context(), "peers/requirements.txt")
	must(f.t, err)
	for _, folder := range folders {
		output, err := exec.CommandContext(f.t.Context(), python, "peers/instants.py", filepath.Join(f.dir, folder)).CombinedOutput()
		if got := strings.TrimSpace(string(output)); err != nil || got != want {
			f.t.Errorf("%s has %s, want %s: %v", folder, got, want, err)
		}
	}
}

func TestInstantStaysAnInstant(t *testing.T) {
	for _, format := range []string{"parquet", "orc"} {
		t.Run(format, func(t *testing.T) {
			f := newInstantFolders(t, format)
			f.load("copy", "utc")
			f.load("sync", "berlin", "--setting=timezone=Europe/Berlin", "--setting=verify=checksum")
			f.load("sync", "berlin", "--setting=timezone=Europe/Berlin")
			f.want("UTC "+bothInstants, "utc", "berlin")
			f.weft("diff", "in.csv", "./berlin", "--key=id")
			if output := f.load("copy", "utc", "--append"); strings.Contains(strings.ToLower(output), "warn") {
				t.Error(output)
			}
			f.want("UTC "+instantsTwice, "utc")

			f.load("copy", "emptied", "--where=id < 0")
			f.load("copy", "emptied", "--replace")
			f.want("UTC "+bothInstants, "emptied")
		})
	}
}

func TestFolderKeepsItsWallClocks(t *testing.T) {
	for _, format := range []string{"parquet", "orc"} {
		t.Run(format, func(t *testing.T) {
			f := newInstantFolders(t, format)
			for folder, keys := range map[string][2]string{"days": {"dt=2026-03-01", "dt=2026-03-02"}, "regions": {"region=cn", "region=us"}} {
				f.load("copy", folder, "--partition="+keys[0], asWallClock)
				f.load("copy", folder, "--partition="+keys[1])
			}
			for folder, command := range map[string][]string{"appended": {"copy", "--append"}, "replaced": {"copy", "--replace"}, "synced": {"sync", "--take-over"}} {
				f.load("copy", folder, asWallClock)
				f.load(command[0], folder, command[1])
			}
			f.weft("copy", "in.csv", "./single/one.parquet", "--single-file", asWallClock)
			f.weft("copy", "in.csv", "./single/one.parquet", "--single-file", "--replace")
			f.want("none "+instantsTwice, "days", "regions", "appended")
			f.want("none "+bothInstants, "replaced", "synced", "single")
		})
	}
}

// pyarrow reads no Avro, but the header of a file has its schema as text.
func TestAvroKeepsInstantsAndWallClocks(t *testing.T) {
	f := newInstantFolders(t, "avro")
	f.load("copy", "new", "--setting=timezone=Europe/Berlin")
	f.load("copy", "old", asWallClock)
	for folder, logicalType := range map[string]string{"new": `"timestamp-millis"`, "old": `"local-timestamp-millis"`} {
		f.load("copy", folder, "--append")
		for _, name := range visibleFiles(t, filepath.Join(f.dir, folder)) {
			content, err := os.ReadFile(name)
			if must(t, err); !bytes.Contains(content, []byte(logicalType)) {
				t.Errorf("%s lacks the type %s", name, logicalType)
			}
		}
	}
	f.weft("copy", "./new/*", "./read", "--format=parquet")
	f.want("UTC "+instantsTwice, "read")
}
