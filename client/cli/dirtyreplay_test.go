package cli

import (
	"os"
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

	load("changed", "--column=note=upper(note)").want(t, 2, "nothing to replay", "correct the source")
}
