package cli

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
)

// warningJob has a warning of the job file, of the reader's check and of the plan. The last two are about silent losses.
func warningJob(t *testing.T) string {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE r (id INTEGER PRIMARY KEY, n INT); CREATE INDEX by_n ON r (n); INSERT INTO r VALUES (1, 1), (2, NULL)")
	reader := side("sqlite", `"url": "sqlite:`+filepath.Join(l.dir, "db")+`", "table": "r", "increColumn": "n", "nonsense": 1`)
	writer := side("hdfs", `"path": "file://`+l.dir+`/out", "fileType": "text", "writeMode": "append",
		"column": [{"name": "id", "type": "timestamp"}, {"name": "n", "type": "bigint"}]`)
	return jobFile(t, `{"job": {"content": [{"reader": `+reader+`, "writer": `+writer+`}]}}`)
}

// warnLines returns the lines that begin with WARN.
func warnLines(output string) (lines []string) {
	for line := range strings.Lines(output) {
		if strings.HasPrefix(line, "WARN ") {
			lines = append(lines, line)
		}
	}
	return lines
}

func (r ran) warnings(t *testing.T) []job.Warning {
	t.Helper()
	var result struct{ Warnings []job.Warning }
	if err := json.Unmarshal([]byte(r.stdout), &result); err != nil {
		t.Fatalf("%v\n%s%s", err, r.stdout, r.stderr)
	}
	return result.Warnings
}

func TestOnlyChecksWarnOfWhatCouldHappen(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE r (id REAL); INSERT INTO r VALUES (1); CREATE VIEW nokey AS SELECT id FROM r; CREATE TABLE narrow (id INT NOT NULL)")
	url := "sqlite:" + filepath.Join(l.dir, "db")
	file := jobFile(t, `{"weft": 1, "job": {"content": [{"reader": `+side("sqlite", `"url": "`+url+`", "table": "nokey"`)+
		`, "writer": `+side("sqlite", `"url": "`+url+`", "table": "narrow"`)+`}]}}`)
	const refusesNull = `column "id": refuses NULL`
	copyRows := func(flag string) ran {
		return weft(t, nil, "copy", url+"/nokey", url+"/narrow", "--replace", "--state-dir", t.TempDir(), flag)
	}
	weft(t, nil, "check", file, "--connect").want(t, errcode.ExitOK, "WARN  reader ", "no primary key", "WARN  plan ", refusesNull)
	weft(t, nil, "plan", file).want(t, errcode.ExitOK, refusesNull)
	copyRows("--dry-run").want(t, errcode.ExitOK, refusesNull)

	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	for verb, r := range map[string]ran{"run": weft(t, nil, "run", file, "-o", "json"), "copy": copyRows("-o=json"),
		"submit": y.weft(t, "submit", file, "-o", "json", "--detach")} {
		r.want(t, errcode.ExitOK)
		for _, w := range r.warnings(t) {
			if w.Subject != "files" { // only a cluster has this problem
				t.Errorf("%s warns: %s", verb, w.Message)
			}
		}
	}
	l.exec("INSERT INTO r VALUES (NULL)")
	copyRows("-o=text").want(t, errcode.ExitErrorLimit, "column id", "NULL")
}

func TestRunsPrintTheWarningsOfSilentLosses(t *testing.T) {
	file := warningJob(t)
	checked := weft(t, nil, "check", file, "--dialect", "flinkx", "--connect")
	checked.want(t, errcode.ExitOK, "warning[E2104]", "WARN  reader ", "WARN  plan ")
	want := warnLines(checked.stdout)

	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	for verb, r := range map[string]ran{
		"run":    weft(t, nil, "run", file, "--dialect", "flinkx", "-o", "json"),
		"submit": y.weft(t, "submit", file, "--dialect", "flinkx", "-o", "json", "--detach"),
	} {
		r.want(t, errcode.ExitOK, "warning[E2104]")
		var printed, stored []string
		for _, line := range warnLines(r.stderr) {
			if !strings.HasPrefix(line, "WARN  files ") { // only a cluster has this problem
				printed = append(printed, line)
			}
		}
		list := r.warnings(t)
		if len(list) == 0 || list[0].Subject != "job" {
			t.Fatalf("%s: warnings %+v", verb, list)
		}
		for _, w := range list[1:] {
			if w.Subject != "files" {
				stored = append(stored, warnLines(checkResult{Grade: "WARN", Warning: w}.String())...)
			}
		}
		if diff := cmp.Diff(want, printed) + cmp.Diff(want, stored); diff != "" {
			t.Errorf("%s (-check +printed or stored):\n%s", verb, diff)
		}
	}
}

func TestRepeatedRunIDKeepsOldWarningsToItself(t *testing.T) {
	file, state := warningJob(t), "--state-dir="+t.TempDir()
	run := func() ran { return weft(t, nil, "run", file, "--dialect=flinkx", "--run-id=night", state) }
	const warning = "no run will ever read them"
	run().want(t, errcode.ExitOK, warning)
	again := run()
	again.want(t, errcode.ExitOK, "nothing was moved", "weft status night shows its warnings")
	if lines := warnLines(again.stderr); len(lines) > 0 {
		t.Errorf("the repeat warns: %q", lines)
	}
	weft(t, nil, "status", "night", state).want(t, errcode.ExitOK, "WARN  plan ")
}

func TestMistakeOfALocalRunIsPrintedOnce(t *testing.T) {
	l := newLocalJobs(t)
	r := l.run(sqliteSide(`"table": "missing"`), sqliteSide(`"table": "b"`))
	if r.code != errcode.ExitUsage || strings.Count(r.stderr, "error[") != 1 || len(warnLines(r.stderr)) > 0 {
		t.Errorf("exit code %d, want one error:\n%s", r.code, r.stderr)
	}
}

// A job of another tool has no guard against mass deletes.
func TestEmptyRunOfDataXThatRemovesSaysSo(t *testing.T) {
	const removed = "the run has written 0 rows, and the setting preSql has removed"
	l := newLocalJobs(t)
	l.exec("CREATE TABLE c (id INTEGER PRIMARY KEY, day INT); INSERT INTO c VALUES (0, 4)")
	for i, step := range []struct {
		where string
		warns bool
	}{{"id < 0", false}, {"id > 0", false}, {"id > 0", false}, {"id < 0", true}, {"id < 0", false}} {
		r := l.runDataX(`"where": "`+step.where+`"`, `"preSql": ["DELETE FROM c WHERE day = 5"]`, "").want(t, errcode.ExitOK)
		if strings.Contains(r.stderr, removed) != step.warns {
			t.Errorf("run %d: want a warning: %v\n%s", i, step.warns, r.stderr)
		}
	}
}

func TestRunWhoseRowsAreAllDirtyNeedsAStatedLimit(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE c (id INTEGER CHECK (id > 1), day INT)")
	const first, writer = `"where": "id = 1"`, `"batchSize": 10`
	l.runDataX(first, writer, "").want(t, errcode.ExitErrorLimit, "1 dirty row and no other")
	l.runDataX(first, writer, `, "errorLimit": {"record": 1}`).want(t, errcode.ExitOK)
	l.runDataX(`"where": "id > 0"`, writer, "").want(t, errcode.ExitOK)
}

// runDataX copies the table a into c. The arguments are further members of the reader, the writer and the setting.
func (l localJobs) runDataX(reader, writer, setting string) ran {
	l.t.Helper()
	const common = `"column": ["id", "day"], "connection": [{"jdbcUrl": `
	file := jobFile(l.t, `{"job": {"setting": {"speed": {"channel": 1}`+setting+`}, "content": [{
		"reader": `+side("sqlitereader", common+`["jdbc:sqlite:${dir}/db"], "table": ["a"]}], `+reader)+`,
		"writer": `+side("sqlitewriter", common+`"jdbc:sqlite:${dir}/db", "table": ["c"]}], `+writer)+`}]}}`)
	return weft(l.t, nil, "run", file, "--dialect=datax", "--state-dir", filepath.Join(l.dir, "state"), "-p", "dir="+l.dir)
}

func TestLogIsPrintedAsCheckPrints(t *testing.T) {
	var out bytes.Buffer
	e := &env{stderr: &out, mask: new(secretmask.Masker)}
	e.mask.Add("sesame")
	e.block = liveBlock{w: &out, columns: func() int { return 0 }}
	e.block.show(tracker.Snapshot{})
	out.Reset()
	log := e.newLog(slog.LevelInfo)
	log.Debug("not shown")
	for range 2 {
		log.With("task", 1).Error("attempt failed", "split", 3, "err", "sesame is wrong\nFAIL  forged", "hint", "try again")
	}
	log.Info("attached", "run", "r1")
	want := "\x1b[2A\x1b[JWARN  weft     attempt failed: ****** is wrong\n      FAIL  forged (split: 3)\n                = try again\n" +
		"NOTE  weft     attached (run: r1)\n"
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for try := range 100 {
		log.Warn("trying again", "try", try)
	}
	log.Warn("something else")
	if list := e.warnings.List(); len(list) != 7 || list[6].Message != "something else" {
		t.Errorf("kept %+v", list)
	}
	e.verbose = true
	e.newLog(slog.LevelWarn).Debug("shown")
	if !strings.Contains(out.String(), "level=DEBUG msg=shown") {
		t.Errorf("-v printed:\n%s", &out)
	}
}
