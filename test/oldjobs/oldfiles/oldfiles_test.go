//go:build long

package oldfiles

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// testCase is one side of a job, on a folder DIR.
type testCase struct {
	Name, Tool, Side string
	// On is ftp, sftp, txtfile or hdfs.
	On        string
	Parameter json.RawMessage
	// Files and Zips are in the folder before the run. Source is the text that a writer gets.
	Files  map[string]string
	Zips   map[string][][2]string
	Source string

	Result result
	Weft   *result
}

// result has the sorted rows of a reader, or the folder of a writer.
type result struct {
	Failed bool
	Rows   []string
	Files  map[string]string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFilesAreThoseOfTheOldTools(t *testing.T) {
	var program rig.Program
	t.Cleanup(func() { must(t, program.Close()) })
	weft := program.Path(t)
	servers := map[string]*cluster.FileServer{}
	for on, kind := range map[string]cluster.FileServerKind{"ftp": cluster.Vsftpd, "sftp": cluster.ProFTPDSFTP} {
		server, err := cluster.StartFileServer(t.Context(), kind)
		must(t, err)
		t.Cleanup(func() { must(t, server.Close()) })
		servers[on] = server
	}
	data, err := os.ReadFile("testdata/cases.json")
	must(t, err)
	var cases []testCase
	must(t, json.Unmarshal(data, &cases))
	for _, c := range cases {
		t.Run(strings.Join([]string{c.Tool, c.On, c.Side, c.Name}, " "), func(t *testing.T) {
			want := c.Result
			if c.Weft != nil {
				want = *c.Weft
			}
			got, output := c.run(t, weft, servers[c.On])
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("(-want +got):\n%s\n%s", diff, output)
			}
		})
	}
}

var localHDFS = rig.Params{"defaultFS": "file:///"}

func (c testCase) run(t *testing.T, weft string, server *cluster.FileServer) (got result, output []byte) {
	dir, other, home := t.TempDir(), t.TempDir(), t.TempDir()
	plugin, own := c.On, rig.Params{}
	if server != nil {
		var err error
		dir, err = server.NewFolder()
		must(t, err)
		plugin, own = "ftp", server.Settings(dir)
	} else if c.On == "hdfs" {
		own = own.And(localHDFS)
	}
	c.fill(t, dir)
	must(t, json.Unmarshal(bytes.ReplaceAll(c.Parameter, []byte("DIR"), []byte(dir)), &own))
	content := c.otherSide(t, other, own)
	content[c.Side] = rig.Params{"name": plugin + c.Side, "parameter": own}
	job, err := json.Marshal(rig.Params{"job": rig.Params{"content": []rig.Params{content}}})
	must(t, err)
	must(t, os.WriteFile(filepath.Join(home, "job.json"), job, 0o600))
	cmd := exec.CommandContext(t.Context(), weft, "run", "job.json", "--dialect", c.Tool)
	cmd.Dir, cmd.Env = home, []string{"HOME=" + home}
	output, err = cmd.CombinedOutput()
	switch {
	case err != nil:
		got.Failed = true
	case c.Side == "writer":
		got.Files = contents(t, dir)
	default:
		for _, text := range contents(t, other) {
			for line := range strings.Lines(text) {
				got.Rows = append(got.Rows, strings.TrimSuffix(line, "\n"))
			}
		}
		slices.Sort(got.Rows)
	}
	return got, output
}

// otherSide returns the writer or the reader of local text files in dir that completes the job.
func (c testCase) otherSide(t *testing.T, dir string, own rig.Params) rig.Params {
	side, plugin, settings := "writer", "txtfile", rig.Params{"path": dir}
	if c.Tool == "flinkx" {
		plugin, settings = "hdfs", settings.And(localHDFS)
	}
	columns := []rig.Params{{"name": "id", "index": 0, "type": "string"}, {"name": "name", "index": 1, "type": "string"}}
	if c.Side == "writer" {
		must(t, os.WriteFile(filepath.Join(dir, "in"), []byte(c.Source), 0o644))
		side, settings = "reader", settings.And(rig.Params{"fieldDelimiter": ",", "column": columns})
		if c.Tool == "datax" {
			settings["path"] = []string{dir}
		}
	} else if settings["fieldDelimiter"] = "|"; c.Tool == "datax" {
		settings = settings.And(rig.Params{"fileName": "o", "writeMode": "append", "nullFormat": "NULL"})
	} else if read := own["column"].([]any); read[0] == "*" {
		settings["column"] = []rig.Params{{"name": "id", "type": "string"}, {"name": "name", "type": "string"}}
	}
	return rig.Params{side: rig.Params{"name": plugin + side, "parameter": settings}}
}

func (c testCase) fill(t *testing.T, dir string) {
	put := func(name string, content []byte) {
		name = filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(name), 0o755))
		must(t, os.WriteFile(name, content, 0o644))
	}
	for name, text := range c.Files {
		put(name, []byte(text))
	}
	for name, entries := range c.Zips {
		var content bytes.Buffer
		archive := zip.NewWriter(&content)
		for _, entry := range entries {
			w, err := archive.Create(entry[0])
			must(t, err)
			_, err = io.WriteString(w, entry[1])
			must(t, err)
		}
		must(t, archive.Close())
		put(name, content.Bytes())
	}
}

var partOfTheRun = regexp.MustCompile(`part-\d+-\d+-\d+-[0-9a-f]{12}`)

// contents returns the files below a folder, without names that begin with a dot.
func contents(t *testing.T, dir string) map[string]string {
	all := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || strings.Contains("/"+name, "/.") {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		all[partOfTheRun.ReplaceAllString(name, "*")] += textOf(t, string(data))
		return err
	}))
	return all
}

// textOf returns the text of a file with the name of its compression, or the first letters of ORC and
// Parquet.
func textOf(t *testing.T, content string) string {
	for magic, codec := range map[string]textfile.Codec{"\x1f\x8b": textfile.Gzip, "BZh": textfile.Bzip2} {
		if strings.HasPrefix(content, magic) {
			r, err := textfile.Decompress(strings.NewReader(content), codec)
			must(t, err)
			text, err := io.ReadAll(r)
			must(t, err)
			return fmt.Sprintf("%s:%s", codec, text)
		}
	}
	if strings.HasPrefix(content, "ORC") || strings.HasPrefix(content, "PAR1") {
		return content[:3]
	}
	return content
}
