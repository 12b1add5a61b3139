package web

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/test/cluster"
)

// await returns the page as soon as it has all texts. Lists are read in the background.
func (u *testUI) await(path string, texts ...string) (a testAnswer) {
	u.t.Helper()
	if err := cluster.Await(u.t.Context(), time.Minute, path, func(context.Context) error {
		a = u.get(path)
		for _, text := range texts {
			if !strings.Contains(a.Text, text) {
				return fmt.Errorf("no %q in %s", text, a.Text)
			}
		}
		return nil
	}); err != nil {
		u.t.Fatal(err)
	}
	return a.want(200)
}

// runFile runs a job file to its end in this process.
func (u *testUI) runFile(file, id string) *job.Result {
	u.t.Helper()
	j, err := jobload.Load(u.client, file, jobload.Options{})
	if err != nil {
		u.t.Fatal(err)
	}
	run, err := start.Job(u.t.Context(), u.client, j, start.Options{RunID: id, NoCheck: true})
	if err != nil {
		u.t.Fatal(err)
	}
	result, err := run.Wait(u.t.Context(), runhandle.WaitOptions{})
	if err != nil {
		u.t.Fatal(err)
	}
	return result
}

func (u *testUI) csvJob(name, content string) string {
	return u.writeJob(name+".json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"writer": {"name": "null", "parameter": {}}, "reader": {"name": "csv",
		"parameter": {"path": [%q], "column": [{"index": 0, "name": "n", "type": "int"}]}}}]}}`, u.writeJob(name+".csv", content)))
}

func TestRunListFilters(t *testing.T) {
	u := newTestUI(t)
	u.await("/runs", "No runs yet")
	u.await("/", "Copy your first database")
	u.runFile(u.csvJob("orders", strings.Repeat("1\n", 1234)), "good-run")
	u.runFile(u.csvJob("orders2", "1\nx\n"), "bad-run")
	u.await("/runs", "/runs/good-run?backend=local", "bad-run", "1,234", "1–2 of 2")
	u.get("/").want(200, "good-run", "bad-run").lacks("Copy your first database")
	u.get("/runs?state=failed").want(200, "bad-run").lacks("good-run")
	u.get("/runs?q=ORDERS+good&days=1&backend=local").want(200, "good-run").lacks("bad-run")
	u.get("/runs?job=orders").want(200, "good-run").lacks("bad-run")
	for _, query := range []string{"state=active", "backend=yarn", "q=other", "days=-1"} {
		u.get("/runs?"+query).want(200, "Nothing matches")
	}
}

func TestJobListShowsOnlyJobsInsideTheFolder(t *testing.T) {
	u := newTestUI(t)
	u.await("/jobs", "This folder has no jobs")
	file := u.csvJob("orders", "1\n")
	u.runFile(file, "first")
	u.writeJob("package.json", `{"name": "no job"}`)
	u.writeJob("broken.json", `{"job": {"content": [}`)
	u.writeJob("daily.json", `{"weft": 1, "name": "each-day", "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": ["/${day}"]}}, "writer": {"name": "null", "parameter": {}}}]}}`)
	outside := newTestUI(t).csvJob("outside", "1\n")
	if err := os.Symlink(outside, filepath.Join(u.jobs.Name(), "link.json")); err != nil {
		t.Fatal(err)
	}
	for i := range rowsOfList {
		u.csvJob(fmt.Sprintf("z%02d", i), "")
	}
	u.await("/jobs", "1–50 of 53", "/runs/first?backend=local", "mistake", "each-day", "Needs variables", `href="/jobs?page=2"`).lacks("package.json", "link.json", "z49")
	u.get("/jobs?page=2").want(200, "51–53 of 53", "z49").lacks("orders")
	u.get("/jobs?q=daily").want(200, "each-day").lacks("mistake")
}

// The ResourceManager accepts the connection, and never answers.
func TestSilentClusterDoesNotBlockTheLists(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	conf := t.TempDir()
	site := func(name, key, value string) error {
		return os.WriteFile(filepath.Join(conf, name), fmt.Appendf(nil, "<configuration><property><name>%s</name><value>%s</value></property></configuration>", key, value), 0o600)
	}
	if err := errors.Join(site("core-site.xml", "fs.defaultFS", "hdfs://"+silent.Addr().String()), site("yarn-site.xml", "yarn.resourcemanager.address", silent.Addr().String())); err != nil {
		t.Fatal(err)
	}
	plain := newTestUI(t)
	plain.runFile(plain.csvJob("orders", "1\n"), "here")
	u := newTestUI(t, func(o *Options) {
		*o = plain.options
		o.Client.Environ = append(o.Client.Environ, "HADOOP_CONF_DIR="+conf)
	})
	for _, path := range []string{"/", "/runs", "/jobs"} {
		u.await(path, "/runs/here?", "Asking the cluster")
	}
}

func TestConnectionTestSaysWhatFailed(t *testing.T) {
	dir := t.TempDir()
	u := newTestUI(t, withSite(t, fmt.Sprintf(`{"connections": {"files": {"url": "file://%s/"}, "shop": {"url": "mysql://etl@127.0.0.1:1/shop", "password": "${env:UNSET}"}}}`, dir)))
	u.get("/connections").want(200, "mysql://etl@127.0.0.1:1/shop", "${env:UNSET}")
	u.post("/connections/files/test", nil).want(200, "It works")
	u.post("/connections/shop/test", nil).want(200, "The test failed", "UNSET")
}
