package client

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// followerCase has a job file that syncs a CSV file into SQLite again and again.
type followerCase struct {
	*Client
	t   *testing.T
	dir string
}

func newFollowerCase(t *testing.T) *followerCase {
	c := &followerCase{t: t, dir: t.TempDir()}
	var err error
	c.Client, err = New(Options{Environ: []string{"HOME=" + c.dir}})
	c.must(errors.Join(err, os.WriteFile(c.dir+"/in.csv", []byte("id,mail\n1,a@example.com\n"), 0o600)))
	c.write(`"every": "1h"`, "")
	return c
}

func (c *followerCase) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *followerCase) write(setting, transform string) {
	c.must(os.WriteFile(filepath.Join(c.dir, "job.json"), fmt.Appendf(nil, `{"weft": 1, "job": {"setting": {%s}, "content": [{
		"reader": {"name": "csv", "parameter": {"path": ["%[3]s/in.csv"], "infer": true, "header": true}}, %[2]s
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[3]s/to${n:-}.db", "table": "t", "mode": "sync", "create": "missing"}}}]}}`,
		setting, transform, c.dir), 0o600))
}

// start starts the file. The run ends with the test.
func (c *followerCase) start(o LoadOptions) (*Run, error) {
	j, err := c.Load(filepath.Join(c.dir, "job.json"), o)
	if err != nil {
		return nil, err
	}
	run, err := c.Start(c.t.Context(), j, StartOptions{})
	if err == nil {
		c.t.Cleanup(func() { run.Kill(context.WithoutCancel(c.t.Context()), "") })
	}
	return run, err
}

// follow starts the file, and waits for its first round.
func (c *followerCase) follow(o LoadOptions) *Run {
	c.t.Helper()
	run, err := c.start(o)
	c.must(err)
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	for {
		status, err := run.Status(ctx)
		c.must(err)
		if status.Result != nil {
			c.t.Fatalf("the follower has ended: %s", status.Result.Cause)
		}
		if status.Rounds != nil && status.Rounds.Last != nil {
			return run
		}
		c.must(retry.Sleep(ctx, 10*time.Millisecond))
	}
}

func (c *followerCase) kill(run *Run) {
	_, err := run.Kill(c.t.Context(), "")
	c.must(err)
}

func (c *followerCase) wantRefusal(err error, other *Run) {
	c.t.Helper()
	if problem, ok := errors.AsType[*Error](err); !ok || problem.Code != errcode.Running || !strings.Contains(problem.Hint, other.ID) {
		c.t.Fatalf("got %v, want a refusal that names run %s", err, other.ID)
	}
}

const maskOfMail = `"transform": {"columns": {"mail": "mask(mail)"}},`

func TestFollowerRefusesASecondRun(t *testing.T) {
	c := newFollowerCase(t)
	first := c.follow(LoadOptions{})
	_, err := c.start(LoadOptions{})
	c.wantRefusal(err, first)
	c.follow(LoadOptions{Params: map[string]string{"n": "2"}}) // it is another job

	repair, err := c.start(LoadOptions{AllowMassDelete: true})
	c.must(err)
	_, err = repair.Wait(t.Context(), WaitOptions{})
	c.must(err)

	c.write("", "")
	_, err = c.start(LoadOptions{})
	c.wantRefusal(err, first)
	c.write(`"every": "1h"`, maskOfMail)
	_, err = c.start(LoadOptions{AllowMassDelete: true})
	c.wantRefusal(err, first)

	c.kill(first)
	second := c.follow(LoadOptions{})
	_, err = first.Resume(t.Context(), ResumeOptions{})
	c.wantRefusal(err, second)
	c.kill(second)
	_, err = first.Resume(t.Context(), ResumeOptions{})
	c.wantRefusal(err, second) // it would undo the mask
	resumed, err := second.Resume(t.Context(), ResumeOptions{})
	c.must(err)
	c.kill(resumed)
}

func TestOneOfSeveralRacingFollowersStarts(t *testing.T) {
	c := newFollowerCase(t)
	runs, errs := make([]*Run, 6), make([]error, 6)
	var starts sync.WaitGroup
	for i := range runs {
		starts.Go(func() { runs[i], errs[i] = c.start(LoadOptions{}) })
	}
	starts.Wait()
	active, err := c.List(t.Context(), ListOptions{Backend: Local})
	if err != nil || len(active) != 1 {
		t.Fatalf("the active runs are %v: %v %v", active, err, errs)
	}
	for i, run := range runs {
		if run == nil {
			c.wantRefusal(errs[i], &Run{ID: active[0].RunID})
		}
	}
}

// tablesCase syncs tables of one SQLite file into another, by job files with names of their own.
type tablesCase struct{ *followerCase }

func newTablesCase(t *testing.T) tablesCase {
	c := tablesCase{newFollowerCase(t)}
	db, err := sql.Open("sqlite", c.dir+"/from.db")
	c.must(err)
	_, err = db.Exec(`CREATE TABLE people (id INTEGER PRIMARY KEY, mail TEXT); CREATE TABLE notes (id INTEGER PRIMARY KEY);
		INSERT INTO people VALUES (1, 'a@example.com'); INSERT INTO notes VALUES (1)`)
	c.must(errors.Join(err, db.Close()))
	return c
}

func (c tablesCase) startJob(j *Job, err error) (*Run, error) {
	c.must(err)
	run, err := c.Start(c.t.Context(), j, StartOptions{})
	if err == nil {
		c.t.Cleanup(func() { run.Kill(context.WithoutCancel(c.t.Context()), "") })
	}
	return run, err
}

func (c tablesCase) startFile(name, setting, rules string) (*Run, error) {
	file := filepath.Join(c.dir, name+".json")
	c.must(os.WriteFile(file, fmt.Appendf(nil, `{"weft": 1, "job": {"setting": {%s}, "content": [{"tables": [%s],
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%[3]s/from.db"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[3]s/to.db", "table": "{table}", "mode": "sync", "create": "missing"}}}]}}`,
		setting, rules, c.dir), 0o600))
	return c.startJob(c.Load(file, LoadOptions{}))
}

const (
	hourly       = `"every": "1h"`
	maskedPeople = `{"match": "people", "transform": {"columns": {"mail": "mask(mail)"}}}`
)

func TestFollowerRefusesOtherJobsWithItsRows(t *testing.T) {
	c := newTablesCase(t)
	first, err := c.startFile("first", hourly, maskedPeople)
	c.must(err)
	for name, o := range map[string][2]string{"copy": {hourly, maskedPeople}, "clear": {hourly, `{"match": "*"}`}, "once": {"", `{"match": "people"}`}} {
		_, err = c.startFile(name, o[0], o[1])
		c.wantRefusal(err, first)
		if problem, _ := errors.AsType[*Error](err); !strings.Contains(problem.Message, "table people") || strings.Contains(problem.Hint, "name") {
			t.Errorf("%s: %s; %s", name, problem.Message, problem.Hint)
		}
	}
	_, err = c.startFile("notes", hourly, `{"match": "notes"}`)
	c.must(err)
	_, err = c.startFile("masked-once", "", maskedPeople)
	c.must(err)
}

func TestOneOfSeveralRacingCopiesFollows(t *testing.T) {
	c := newTablesCase(t)
	errs := make([]error, 4)
	var starts sync.WaitGroup
	for i := range errs {
		starts.Go(func() { _, errs[i] = c.startFile(fmt.Sprint("copy", i), hourly, maskedPeople) })
	}
	starts.Wait()
	if active, err := c.List(t.Context(), ListOptions{Backend: Local}); err != nil || len(active) != 1 {
		t.Fatalf("the active runs are %v: %v %v", active, err, errs)
	}
}
