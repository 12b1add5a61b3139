package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
)

// refusing is a run of five rows, of which two are refused on writing and one on reading, and whose state lies in state.
func refusing(t *testing.T, more string) (state, dir string, got ran) {
	t.Helper()
	state, dir = t.TempDir(), t.TempDir()
	write(t, dir+"/in.csv", "id,note,small\n1,good,7\n2,\"a\x01b\",7\n3,\"say \"\"\x01\"\"\",\n4,fine,300\n5,,8\n")
	text := fmt.Sprintf(`{"weft": 1, "name": "notes", "job": {"content": [{
	  "reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"], "header": true,
	    "column": [{"name": "id", "type": "long"}, {"name": "note", "type": "string"}, {"name": "small", "type": "tinyint"}]}},
	  "writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": "%[1]s/out", "writeMode": "overwrite"}}}],
	  "setting": {"errorLimit": {"record": 3}%[2]s}}}`, dir, strings.ReplaceAll(more, "DIR", dir))
	got = weft(t, nil, "run", write(t, dir+"/job.json", text), "--run-id", "r1", "--state-dir", state)
	return state, dir, got
}

func TestDirtyShows(t *testing.T) {
	state, _, got := refusing(t, "")
	got.want(t, 0, "5 read, 2 written, 3 dirty", "dirty      weft dirty r1")
	weft(t, nil, "dirty", "r1", "--state-dir", state).want(t, 0, "3 dirty rows in r1", "note", "delimiter", `a\u0001b`, "300")
	one := weft(t, nil, "dirty", "r1", "--state-dir", state, "--limit", "1")
	one.want(t, 0, "... and 2 more")
	var shown dirtyrows.Rows
	some := weft(t, nil, "dirty", "r1", "--state-dir", state, "--code", "delimiter", "-o", "json")
	if err := json.Unmarshal([]byte(some.stdout), &shown); err != nil || shown.Dirty != 3 || len(shown.Rows) != 2 || shown.Rows[0].Column != "note" {
		t.Errorf("%v in\n%s%s", err, some.stdout, some.stderr)
	}
	weft(t, nil, "dirty", "nobody", "--state-dir", state).want(t, 8, "E6004")
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--export", "x.xls").want(t, 2, "E2001", ".jsonl")
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--limit", "-1").want(t, 2, "E2001")
}

func TestDirtyExports(t *testing.T) {
	state, dir, _ := refusing(t, "")
	lines := dir + "/rows.jsonl"
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--export", lines).want(t, 0, "3 rows in "+lines)
	text, err := os.ReadFile(lines)
	if err != nil || strings.Count(string(text), "\n") != 3 || !strings.Contains(string(text), `"raw":"4,fine,300"`) {
		t.Errorf("%v, %s", err, text)
	}
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--export", lines).want(t, 2, "the file exists")
	table := dir + "/rows.csv"
	exported := weft(t, nil, "dirty", "r1", "--state-dir", state, "--export", table).want(t, 0, "3 rows in "+table)
	if strings.Contains(exported.stdout+exported.stderr, "formulas") {
		t.Errorf("a warning about a file without formulas: %s%s", exported.stdout, exported.stderr)
	}
	text, err = os.ReadFile(table)
	want := "\ufeff\"id\",\"note\",\"small\",\"weft_split\",\"weft_row\",\"weft_column\",\"weft_code\",\"weft_cause\"\n\"2\",\"a\x01b\",\"7\",\"0\",\"0:1\",\"note\",\"delimiter\","
	if err != nil || !strings.HasPrefix(string(text), want) || !strings.Contains(string(text), "\"3\",\"say \"\"\x01\"\"\",,") {
		t.Errorf("%v, %q, want %q", err, text, want)
	}
}

// Rows that were repaired in the exported file are loaded into the same target, beside what is there.
func TestDirtyReplay(t *testing.T) {
	state, dir, _ := refusing(t, "")
	file, job := dir+"/rows.csv", dir+"/rows-replay.json"
	got := weft(t, nil, "dirty", "r1", "--state-dir", state, "--replay", "--export", file)
	got.want(t, 0, "writeMode is now append, not overwrite", "then: weft run "+job)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	weft(t, nil, "run", job, "--run-id", "unrepaired", "--state-dir", state).want(t, 3, "E4001")
	write(t, file, strings.NewReplacer("\x01", " ", `"300"`, `"30"`).Replace(string(text)))
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--replay", "--export", file).want(t, 0, "exists and was not changed")
	weft(t, nil, "run", job, "--run-id", "repaired", "--state-dir", state).want(t, 0, "3 read, 3 written, 0 dirty")
	all := strings.Join(linesOf(t, dir+"/out/part-*"), "\n") + "\n"
	for _, row := range []string{"1\x01good\x017\n", "2\x01a b\x017\n", "3\x01say \" \"\x01\\N\n", "4\x01fine\x0130\n", "5\x01"} {
		if !strings.Contains(all, row) {
			t.Errorf("row %q is not in %q", row, all)
		}
	}
}

// An export holds exactly the data, whatever a spreadsheet or a terminal would make of it, and the replay loads it so.
func TestDirtyRoundTrip(t *testing.T) {
	state, dir := t.TempDir(), t.TempDir()
	values := []string{`=1+1`, `+49`, `-2+3`, `@SUM(A1)`, "\t=2", `AT&T`, ` blank `, `a\b`, `\N x`, `"`, `"quoted"`, `a,b;c`, "\ufeffmark", "\x1b[2J", `00123`, `null`, ``}
	in := "id,note,bad\n"
	for i, v := range values {
		in += fmt.Sprintf("%d,\"%s\",\"x\x01\"\n", i, strings.ReplaceAll(v, `"`, `""`))
	}
	write(t, dir+"/in.csv", in+"99,,\"x\x01\"\n")
	const job = `{"weft": 1, "job": {"content": [{
	  "reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"], "header": true, "nullFormat": "",
	    "column": [{"name": "id", "type": "long"}, {"name": "note", "type": "string"}, {"name": "bad", "type": "string"}]}},
	  "writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": "%[1]s/out"}}}], "setting": {"errorLimit": {"record": 100}}}}`
	weft(t, nil, "run", write(t, dir+"/job.json", fmt.Sprintf(job, dir)), "--run-id", "r1", "--state-dir", state).want(t, 0, "18 dirty")
	shown := weft(t, nil, "dirty", "r1", "--state-dir", state)
	shown.want(t, 0, `"note":"AT&T"`, `\u001b[2J`)
	file := dir + "/rows.csv"
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--replay", "--export", file).want(t, 0, "18 rows in", "this file has 4 values of that kind")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	write(t, file, strings.ReplaceAll(string(text), "x\x01", "x"))
	weft(t, nil, "run", dir+"/rows-replay.json", "--state-dir", state).want(t, 0, "18 written, 0 dirty")
	want := []string{"99\x01\\N\x01x"}
	for i, v := range values {
		want = append(want, fmt.Sprintf("%d\x01%s\x01x", i, v))
	}
	slices.Sort(want)
	if diff := cmp.Diff(want, linesOf(t, dir+"/out/part-*")); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

// linesOf are the lines of some files, in the order of their text.
func linesOf(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")...)
	}
	slices.Sort(lines)
	return lines
}

// A local run lays its rows out too, and prints what makes the table.
func TestDirtyTableOfALocalRun(t *testing.T) {
	_, dir, got := refusing(t, `, "dirty": {"table": "ops.bad", "location": "file://DIR/table", "path": "file://DIR/four"}`)
	got.want(t, 0, "CREATE EXTERNAL TABLE IF NOT EXISTS `ops`.`bad`", "LOCATION 'file://"+dir, "ADD IF NOT EXISTS PARTITION", "SELECT * FROM `ops`.`bad` WHERE `dt` = '", "dirty      file://"+dir+"/four")
	for pattern, rows := range map[string]int{"/table/dt=*/job=notes/r1@*": 3, "/four/r1@*": 3} {
		files, err := filepath.Glob(dir + pattern)
		if err != nil || len(files) != 1 {
			t.Fatalf("%s: %v, %v", pattern, files, err)
		}
		text, err := os.ReadFile(files[0])
		if err != nil || strings.Count(string(text), "\n") != rows {
			t.Errorf("%s: %q, %v", pattern, text, err)
		}
	}
	_, _, bad := refusing(t, `, "dirty": {"table": "a.b.c", "location": "/x"}`)
	bad.want(t, 2, "E2106", "database.table")
	_, _, bad = refusing(t, `, "dirty": {"location": "/x", "metastore": "http://h"}`)
	bad.want(t, 2, "E2106", "it must be thrift")
}

// check says what is wrong with the place, and warns where nobody answers yet.
func TestCheckDirtyPlace(t *testing.T) {
	dir := t.TempDir()
	write(t, dir+"/in.csv", "id\n1\n")
	check := func(dirty string, args ...string) ran {
		text := fmt.Sprintf(`{"weft": 1, "name": "notes", "job": {"content": [{
		  "reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"], "header": true, "column": [{"name": "id", "type": "long"}]}},
		  "writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": "%[1]s/out"}}}], "setting": {"dirty": %[2]s}}}`, dir, dirty)
		return weft(t, nil, append([]string{"check", write(t, dir+"/job.json", text)}, args...)...)
	}
	check(`{"table": "a.b.c", "location": "/x"}`).want(t, 2, "E2106", "database.table")
	got := check(fmt.Sprintf(`{"location": "file://%s/t", "metastore": "thrift://127.0.0.1:1"}`, dir), "--connect")
	if !strings.Contains(got.stdout, "the table of dirty rows is not available at the moment") || !strings.Contains(got.stdout, "connection refused") {
		t.Errorf("exit code %d\n%s%s", got.code, got.stdout, got.stderr)
	}
	got = check(fmt.Sprintf(`{"location": "file://%s/t"}`, dir), "--connect")
	if !strings.Contains(got.stdout, "Hive table default.weft_dirty in file://"+dir+"/t, no metastore") {
		t.Errorf("exit code %d\n%s%s", got.code, got.stdout, got.stderr)
	}
}

// An instant is the same one when its row comes back, whatever the job's zone.
func TestReplayKeepsInstants(t *testing.T) {
	state, dir := t.TempDir(), t.TempDir()
	write(t, dir+"/in.csv", "2024-10-27T02:30:00+02:00,a\x01\n2024-10-27T02:30:00+01:00,a\x01\n")
	job := write(t, dir+"/job.json", fmt.Sprintf(`{"weft": 1, "name": "times", "job": {"content": [{
	  "reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"], "column": [{"name": "at", "type": "timestamp"}, {"name": "note", "type": "string"}]}},
	  "writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": "%[1]s/out", "column": [{"name": "at", "type": "timestamp"}, {"name": "note", "type": "string"}]}}}],
	  "setting": {"timezone": "Europe/Berlin", "errorLimit": {"record": 2}}}}`, dir))
	weft(t, nil, "run", job, "--run-id", "r1", "--state-dir", state).want(t, 0, "2 dirty")
	file := dir + "/rows.csv"
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--replay", "--export", file).want(t, 0, "2 rows")
	text, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(text), `"2024-10-27 00:30:00`) || !strings.Contains(string(text), `"2024-10-27 01:30:00`) {
		t.Fatalf("%v, %s", err, text)
	}
	write(t, file, strings.ReplaceAll(string(text), "a\x01", "b"))
	weft(t, nil, "run", dir+"/rows-replay.json", "--state-dir", state).want(t, 0, "2 written")
	files, err := filepath.Glob(dir + "/out/part-*")
	if err != nil || len(files) != 1 {
		t.Fatalf("files %v, %v", files, err)
	}
	text, err = os.ReadFile(files[0])
	if err != nil || strings.Count(string(text), "2024-10-27 02:30:00") != 2 {
		t.Errorf("%v, %s", err, text)
	}
}

// Of a long value a dirty row keeps the beginning, which must not come back for the whole.
func TestCutRowsAreNotReplayed(t *testing.T) {
	state, dir := t.TempDir(), t.TempDir()
	write(t, dir+"/in.csv", "a\x01,"+strings.Repeat("x", 5000)+"\nb\x01,short\n")
	job := write(t, dir+"/job.json", fmt.Sprintf(`{"weft": 1, "name": "long", "job": {"content": [{
	  "reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"]}},
	  "writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": "%[1]s/out"}}}],
	  "setting": {"errorLimit": {"record": 2}}}}`, dir))
	weft(t, nil, "run", job, "--run-id", "r1", "--state-dir", state).want(t, 0, "2 dirty")
	file := dir + "/rows.csv"
	weft(t, nil, "dirty", "r1", "--state-dir", state, "--replay", "--export", file).want(t, 0, "1 row in "+file, "lacks 1 dirty row: 1 row had a long value", ".jsonl")
	text, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(text), "short") || strings.Contains(string(text), "xxx") {
		t.Errorf("%v, %.300s", err, text)
	}
}
