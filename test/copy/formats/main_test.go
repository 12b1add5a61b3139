package formats

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig"
)

var program rig.Program

func TestMain(m *testing.M) {
	code := m.Run()
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newRandom returns random numbers that depend on the seed and on the name of the test.
func newRandom(t *testing.T) *rand.Rand {
	seed := testenv.Seed(t)
	return rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(t.Name())))))
}

type settings = map[string]any

func merge(all ...settings) settings {
	merged := settings{}
	for _, s := range all {
		maps.Copy(merged, s)
	}
	return merged
}

var jsonLines = settings{"rowFormat": "json"}

// files returns the reader or the writer of local files.
func files(path string, all ...settings) settings {
	return settings{"name": "hdfs", "parameter": merge(settings{"path": "file://" + path}, merge(all...))}
}

// columns returns the setting column for a struct.
func (t *Type) columns() settings {
	var list []settings
	for i, name := range t.Fields {
		list = append(list, settings{"name": name, "type": t.Parts[i].String()})
	}
	return settings{"column": list}
}

// result is what weft run prints.
type result struct {
	State   string `json:"state"`
	Verify  string `json:"verify"`
	Written int    `json:"rows_written"`
	Dirty   int    `json:"rows_dirty"`
	output  string
}

// runJob runs a job file with weft.
func runJob(t *testing.T, job []byte, flags ...string) result {
	t.Helper()
	home := t.TempDir()
	must(t, os.WriteFile(filepath.Join(home, "job.json"), job, 0o600))
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), program.Path(t), append([]string{"run", "job.json", "-o", "json"}, flags...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = home, []string{"HOME=" + home, "TZ=UTC"}, &stderr
	stdout, err := cmd.Output()
	var r result
	r.output = fmt.Sprintln(stderr.String(), err, json.Unmarshal(stdout, &r), string(stdout))
	return r
}

// run runs a job that reads its target back.
func run(t *testing.T, reader, writer, setting settings) result {
	t.Helper()
	job, err := json.Marshal(settings{"weft": 1, "job": settings{"content": []settings{{"reader": reader, "writer": writer}},
		"setting": merge(settings{"verify": "checksum", "speed": settings{"channel": 1}}, setting)}})
	must(t, err)
	return runJob(t, job)
}

// verified fails the test unless the target had the rows that were written.
func (r result) verified(t *testing.T) result {
	t.Helper()
	if r.State != "SUCCEEDED" || r.Verify != "checksum" {
		t.Fatalf("the run is not verified: %s", r.output)
	}
	return r
}

func visibleFiles(t *testing.T, dir string) []string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "[^._]*"))
	must(t, err)
	return names
}

// contentOf returns the content of all files of a folder.
func contentOf(t *testing.T, dir string) (all []byte) {
	t.Helper()
	for _, name := range visibleFiles(t, dir) {
		data, err := os.ReadFile(name)
		must(t, err)
		all = append(all, data...)
	}
	return all
}

// readAsJSON returns the rows that weft reads as JSON lines.
func readAsJSON(t *testing.T, reader, setting settings) []byte {
	t.Helper()
	out := filepath.Join(t.TempDir(), "out")
	run(t, reader, files(out, jsonLines), setting).verified(t)
	return contentOf(t, out)
}

func compress(codec string) settings { return settings{"compress": codec} }

var nestedText = settings{"collectionDelimiter": `\002`}
