package dbrig

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// Settings are the keys and values of a reader, a writer or a job's content.
type Settings map[string]any

// Job is a job file with its own state folder.
type Job struct {
	T          *testing.T
	Home, Path string
}

// Side returns the reader or the writer of a job for this database.
func (d *Database) Side(more Settings) Settings {
	p := Settings{"url": "sqlite:" + d.Name}
	if d.Plugin != "sqlite" {
		p = Settings{"url": d.Plugin + "://" + d.Address + "/" + d.Name, "username": "test", "password": "test", "tls": Settings{"mode": "off"}}
	}
	maps.Copy(p, more)
	return Settings{"name": d.Plugin, "parameter": p}
}

// NewJob writes a native job with this content.
func NewJob(t *testing.T, content Settings) Job {
	text := Must(json.Marshal(Settings{"weft": 1, "job": Settings{"setting": Settings{"verify": "checksum"}, "content": []Settings{content}}}))(t)
	return Job{T: t, Home: t.TempDir(), Path: rig.File(t, "job.json", string(text))}
}

// OneTable returns the job that copies the table t, and creates it.
func OneTable(from, to *Database, writer Settings) Job {
	p := Settings{"table": "t", "create": "missing"}
	maps.Copy(p, writer)
	return NewJob(to.T, Settings{"reader": from.Side(Settings{"table": "t"}), "writer": to.Side(p)})
}

// Command returns a command of weft, and the buffer for all that it prints.
func (j Job) Command(args ...string) (*exec.Cmd, *bytes.Buffer) {
	var out bytes.Buffer
	cmd := exec.CommandContext(j.T.Context(), Program.Path(j.T), args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = []string{"HOME=" + j.Home}, &out, &out
	return cmd, &out
}

// Weft runs a command, and checks whether it succeeds and what it prints.
func (j Job) Weft(succeeds bool, args []string, texts ...string) string {
	j.T.Helper()
	cmd, out := j.Command(args...)
	var exit *exec.ExitError
	if err := cmd.Run(); (err == nil) != succeeds || err != nil && !errors.As(err, &exit) {
		j.T.Fatalf("weft %s ended with %v:\n%s", args[0], err, out)
	}
	for _, text := range texts {
		if !strings.Contains(out.String(), text) {
			j.T.Errorf("weft %s does not say %q:\n%s", args[0], text, out)
		}
	}
	return out.String()
}

// Run runs the job, which must succeed and print the texts.
func (j Job) Run(texts ...string) string {
	j.T.Helper()
	return j.Weft(true, []string{"run", j.Path}, texts...)
}

// Fails runs the job, which must fail and print the texts.
func (j Job) Fails(texts ...string) {
	j.T.Helper()
	j.Weft(false, []string{"run", j.Path}, texts...)
}

// SavedSync is a sync as a job file, with the state folder of its runs.
type SavedSync struct {
	T           *testing.T
	File, state string
	runs        int
}

// SaveSync saves the job of weft sync with these arguments.
func SaveSync(t *testing.T, args ...string) *SavedSync {
	t.Helper()
	s := &SavedSync{T: t, File: filepath.Join(t.TempDir(), "job.json"), state: t.TempDir()}
	Says(t, append([]string{"sync", "--save", s.File}, args...), 0)
	return s
}

// Run runs the job under a new id. It must succeed and print the texts.
func (s *SavedSync) Run(texts ...string) {
	s.T.Helper()
	s.runs++
	Says(s.T, []string{"run", s.File, "--state-dir", s.state, "--run-id", fmt.Sprint("r", s.runs)}, 0, texts...)
}

// Verify looks at the last run.
func (s *SavedSync) Verify(code int, texts ...string) {
	s.T.Helper()
	Says(s.T, []string{"verify", fmt.Sprint("r", s.runs), "--state-dir", s.state}, code, texts...)
}
