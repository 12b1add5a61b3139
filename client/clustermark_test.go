package client

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/fault"
)

// test/browser has the mark of a real follower on YARN.
func TestSilentClusterRefusesOnlyAJobThatHadAFollowerThere(t *testing.T) {
	c := newFollowerCase(t)
	var err error
	c.Client, err = New(Options{Environ: []string{"HOME=" + c.dir, "WEFT_CLUSTER=kubernetes"}}) // it has no address, so it cannot be asked
	c.must(err)
	j, err := c.Load(filepath.Join(c.dir, "job.json"), LoadOptions{})
	c.must(err)
	c.kill(c.follow(LoadOptions{}))

	mark := filepath.Join(c.env.StateDir, "cluster-followers", "there.json")
	text, err := json.Marshal(map[string]any{"run_id": "there", "backend": "kubernetes", "job": j.loaded.Spec.Masked()})
	c.must(errors.Join(err, os.Mkdir(filepath.Dir(mark), 0o700), os.WriteFile(mark, text, 0o600)))
	for _, setting := range []string{"", `"every": "1h"`} {
		c.write(setting, maskOfMail)
		_, err = c.start(LoadOptions{})
		problem, ok := errors.AsType[*Error](err)
		if !ok || problem.Code != errcode.Running || !strings.Contains(problem.Message, "run there") || !strings.Contains(problem.Hint, mark) {
			t.Fatalf("got %v, want a refusal that names the run and its mark", err)
		}
	}
	c.follow(LoadOptions{Params: map[string]string{"n": "2"}}) // it is another job
	c.must(os.Remove(mark))
	c.follow(LoadOptions{})
}

func TestCheckOfAClusterNamesWhatManyTablesLack(t *testing.T) {
	c := newFollowerCase(t)
	text := `{"weft": 1, "job": {"content": [{"tables": [{"match": "orders"}], "writer": {"name": "null", "parameter": {}},
		"reader": {"name": "csv", "parameter": {"path": ["` + c.dir + `/"], "infer": true}}}]}}`
	j, err := c.Load(filepath.Join(c.dir, "many.json"), LoadOptions{Text: []byte(text)})
	c.must(err)
	op := c.env.Begin("many")
	defer op.Close()
	checks := &backend.Checks{Session: op.Session, RunID: "many"}
	c.must(checks.CheckPlugins(t.Context(), j.loaded.Spec.Masked()))
	refusal, ok := errors.AsType[*backend.ChecksError](checks.Refuse())
	if !ok || refusal.Facts.Side != fault.Source || refusal.Facts.MissingTable != "orders" {
		t.Errorf("the refusal is %#v", refusal)
	}
}
