package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A view cannot continue in the middle, so its unit is discarded at the error limit.
func TestReplayWaitsForDiscardedRows(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer, amount integer); INSERT INTO u VALUES (1, 5), (2, 60); CREATE VIEW v AS SELECT * FROM u")
	n.changeMirror("CREATE TABLE mirror.v (id integer, amount integer CHECK (amount < 10))")
	n.mirror("copy", "/v", "--append", "--run-id=night").want(t, 3)
	file := write(t, n.dir+"/rows.csv", "") // as an older release has left it
	replay := func() ran { return n.weft("dirty", "night", "--replay", "--export", file) }
	replay().want(t, 2, "has discarded 1 dirty row", "weft resume night --error-limit 1 ")

	n.weft("resume", "night", "--error-limit=1").want(t, 0)
	replay().want(t, 0, "1 row in "+file)
	editFile(t, file, `"60"`, `"6"`)
	n.weft("run", n.dir+"/rows-replay.json").want(t, 0, "1 written")
}

// changeMirror executes statements in which the target has the schema "mirror".
func (n *nights) changeMirror(statements string) {
	n.t.Helper()
	n.change("ATTACH '" + n.dir + "/mirror.db' AS mirror; " + statements + "; DETACH mirror")
}

func editFile(t *testing.T, name, old, edited string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil || !strings.Contains(string(text), old) {
		t.Fatalf("%s lacks %q: %q, %v", name, old, text, err)
	}
	result := strings.ReplaceAll(string(text), old, edited)
	write(t, name, result)
	return result
}

func TestReplayNamesTheRowsThatAnEditedFileLacks(t *testing.T) {
	t.Parallel()
	state, dir, _ := refusing(t, "")
	file := dir + "/rows.csv"
	replay := func(flags ...string) ran {
		return weft(t, nil, append([]string{"dirty", "r1", "--state-dir", state, "--replay", "--export", file, "--code=delimiter"}, flags...)...)
	}
	replay("--limit=1").want(t, 0, "1 row in")
	edited := editFile(t, file, "\x01", " ")
	replay().want(t, 2, "lacks 1 dirty row", dir+"/rows-replay.json", dir+"/rows-2-replay.json")
	editFile(t, dir+"/rows-2.csv", "\x01", " ")
	replay().want(t, 2, "lacks 1 dirty row")
	if text, err := os.ReadFile(file); err != nil || string(text) != edited {
		t.Errorf("the edited file is %q now: %v", text, err)
	}
	for _, job := range []string{"/rows-replay.json", "/rows-2-replay.json"} {
		weft(t, nil, "run", dir+job, "--state-dir", state).want(t, 0, "1 read, 1 written")
	}
	var ids string
	for _, line := range linesOf(t, dir+"/out/part-*") {
		ids += line[:1]
	}
	if ids != "1235" {
		t.Errorf("the target has the ids %s", ids)
	}

	write(t, file, "id,note,small\n2,a b,7\n")
	replay().want(t, 2, "are not the dirty rows of the run", "--export NEW.csv")
}

func TestReplayRefusesTheFileOfAnEarlierTry(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer PRIMARY KEY, amount integer); INSERT INTO u VALUES (1, 60)")
	n.changeMirror("CREATE TABLE mirror.u (id integer PRIMARY KEY, amount integer CHECK (amount < 10))")
	replay := func(file string) ran { return n.weft("dirty", "night", "--replay", "--export", n.dir+file) }
	n.mirror("copy", "/u", "--upsert", "--run-id=night").want(t, 3)
	replay("/rows.csv").want(t, 0, "1 row in", "run night has not finished")

	n.change("UPDATE u SET id = 2")
	n.mirror("copy", "/u", "--upsert", "--run-id=night").want(t, 3, "is planned again")
	replay("/rows.csv").want(t, 2, "an earlier try")
	replay("/new.csv").want(t, 0, "1 row in")
}

func TestReplayHasTheLinesThatTheReaderHasRefused(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	source := write(t, n.dir+"/t.csv", "id,n,m,day,note\n1,1,1,13/01/2026,a\n2,abc,x,03/04/2026,\n")
	load := func(run string, flags ...string) ran {
		n.weft(append([]string{"copy", source, "sqlite://" + n.dir + "/mirror.db/" + run, "--run-id", run, "--error-limit=1",
			"--reader=fieldTypes.n=bigint", "--reader=fieldTypes.m=bigint"}, flags...)...).want(t, 0, "1 dirty")
		return n.weft("dirty", run, "--replay", "--export", n.dir+"/"+run+".csv")
	}
	load("plain").want(t, 0, "1 row in")
	editFile(t, n.dir+"/plain.csv", `"2","abc","x","2026-04-03",,`, `"2","5","6","2026-04-03",,`)
	n.weft("run", n.dir+"/plain-replay.json").want(t, 0, "1 written")

	load("changed", "--column=note=upper(note)").want(t, 2, "nothing to replay", "1 row could not be kept", "correct the source")
}

// loadFaultyLines appends a file to the table t, and prepares the replay. The reader refuses two lines, and the target one.
func (n *nights) loadFaultyLines(columns string, flags ...string) ran {
	n.changeMirror("CREATE TABLE mirror.t (id integer CHECK (id <> 3), " + columns + ")")
	source := write(n.t, n.dir+"/t.csv", "id,N,note\n1,1,a\n2,abc,CANARY\n3,3,c\n4,CANARY,d\n")
	n.weft(append([]string{"copy", source, "sqlite://" + n.dir + "/mirror.db/t", "--append", "--run-id=r", "--error-limit=3",
		"--reader=fieldTypes.N=bigint"}, flags...)...).want(n.t, 0, "3 dirty")
	return n.weft("dirty", "r", "--replay", "--export", n.dir+"/rows.csv")
}

func TestReplayTransformsTheLinesThatTheReaderHasRefused(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.loadFaultyLines("n integer, remark text, twice integer, day text", "--column=twice=N * 2", "--rename=note=remark", "--snake-case",
		"--where=N > 0", "--partition=day=2026-03-01").want(t, 0, "3 rows in")
	editFile(t, n.dir+"/rows.csv", `"2","abc"`, `"2","20"`)
	editFile(t, n.dir+"/rows.csv", `"3","3","c"`, `"30","3","c"`)
	editFile(t, n.dir+"/rows.csv", `"4","CANARY"`, `"4","-1"`)
	n.weft("dirty", "r", "--replay", "--export", n.dir+"/rows.csv").want(t, 0, "was not changed")
	n.weft("run", n.dir+"/rows-replay.json").want(t, 0, "2 written", "1 filtered")
	n.weft("copy", "sqlite://"+n.dir+"/mirror.db/t", n.dir+"/all.csv").want(t, 0)
	const want = "id,n,remark,twice,day 1,1,a,2,2026-03-01 2,20,CANARY,40,2026-03-01 30,3,c,6,2026-03-01"
	if text, err := os.ReadFile(n.dir + "/all.csv"); strings.Join(strings.Fields(string(text)), " ") != want {
		t.Errorf("the target has %q: %v", text, err)
	}
}

func TestReplaySaysWhichLinesItLacks(t *testing.T) {
	t.Parallel()
	newNights(t).loadFaultyLines("n integer, note text, origin text", "--column=origin=source_file()").
		want(t, 0, "1 row in", "incomplete, and lacks 2 dirty rows", "cannot repeat")
	for flag, columns := range map[string]string{"--drop=note": "n integer", "--column=note=mask(note)": "n integer, note text"} {
		n := newNights(t)
		n.loadFaultyLines(columns, flag).want(t, 0, "1 row in", "incomplete, and lacks 2 dirty rows", "masks, replaces or drops")
		n.weft("dirty", "r", "--replay", "--export", n.dir+"/rows.csv").want(t, 0, "was not changed", "lacks 2 dirty rows", "masks")
		err := filepath.WalkDir(n.dir, func(name string, _ fs.DirEntry, err error) error {
			if text, _ := os.ReadFile(name); name != n.dir+"/t.csv" && strings.Contains(string(text), "CANARY") {
				t.Errorf("%s: %s has the clear value", flag, name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
