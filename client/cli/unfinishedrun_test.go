package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// A run into a table is killed. Then its job starts again with other settings, and without the run id.
func TestChangedJobBesideAnUnfinishedRun(t *testing.T) {
	t.Parallel()
	const (
		rows                     = 10_000
		refused, warned, allowed = "refused", "warned", "allowed"
	)
	table := func(settings string) string { return sqliteSide(`"table": "a", ` + settings) }
	increment := func(where string) string { return table(`"increColumn": "id", "where": "` + where + `"`) }
	snapshot := func(day string) string {
		return `"column": ["id", {"name": "day", "type": "long", "value": "` + day + `"}]`
	}
	query := func(texts ...string) string {
		return side("sqlite", `"connection": [{"jdbcUrl": ["sqlite:${dir}/db"], "querySql": ["`+strings.Join(texts, `", "`)+`"]}]`)
	}
	row := func(id int) string { return fmt.Sprintf("SELECT id, day FROM a WHERE day = 5 AND id = %d", id) } // a query is one unit
	files := func(path, settings string) string {
		return side("csv", `"column": ["id", "day"], "path": ["${dir}/`+path+`"]`+settings)
	}
	for name, tt := range map[string]struct {
		killed string
		next   map[string]string
	}{
		"table": {table(`"where": "day = 5"`), map[string]string{
			table(`"where": "DAY=5"`):                                    refused,
			table(`"where": "day = 5 AND id > 0"`):                       refused,
			table(`"column": ["id", "day"]`):                             refused,
			table(`"where": "day LIKE '5'"`):                             refused,
			query("SELECT * FROM a"):                                     refused,
			table(`"where": "day = 6"`):                                  allowed,
			sqliteSide(`"table": ["b", "a"]`):                            refused,
			sqliteSide(`"table": "b"`):                                   allowed,
			side("sqlite", `"url": "sqlite:${dir}/other", "table": "a"`): allowed,
		}},
		"snapshot of a day": {table(snapshot("1")), map[string]string{
			table(snapshot("1") + `, "where": "id > 0"`): refused,
			table(snapshot("2")):                         warned,
		}},
		"computed day": {table(`"where": "day = abs(5)"`), map[string]string{
			table(`"where": "day = abs(6)"`): warned,
		}},
		"texts": {table(`"where": "typeof(day) = 'integer' AND 'hunter2' <> ''"`), map[string]string{
			table(`"where": "typeof(day) IN ('integer', 'text')"`): refused,
			table(`"where": "typeof(day) = 'text'"`):               allowed,
		}},
		"increment": {increment("day BETWEEN 4 AND 5"), map[string]string{
			increment("day BETWEEN 5 AND 6"):                                    refused,
			table(snapshot("2") + `, "increColumn": "id", "where": "day >= 5"`): refused,
			increment("day BETWEEN 6 AND 7"):                                    allowed,
		}},
		"query": {query(row(1), row(2), row(3), "SELECT id, day FROM a WHERE day = 5 AND id > 3"), map[string]string{
			query("SELECT id, abs(day) AS day FROM a WHERE day = 5"): refused,
			query("SELECT id, day FROM a WHERE day = 6"):             allowed,
		}},
		"files": {files("in/1.csv", ""), map[string]string{
			files("in/1.csv", `, "encoding": "GBK"`): refused,
			files("in/*.csv", ""):                    refused,
			files("in", ""):                          refused,
			files("in/2.csv", ""):                    allowed,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := localJobs{t, t.TempDir()}
			l.exec(fmt.Sprintf(`CREATE TABLE a (id INTEGER PRIMARY KEY, day INT); CREATE TABLE b (id INTEGER PRIMARY KEY, day INT); CREATE TABLE t (id INT, day INT);
				WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) INSERT INTO a SELECT i, 5 FROM n;
				VACUUM INTO '%s/other'`, rows, l.dir))
			if err := os.Mkdir(filepath.Join(l.dir, "in"), 0o755); err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Join(l.dir, "in", "1.csv"), strings.Repeat("1,5\n", rows))
			write(t, filepath.Join(l.dir, "in", "2.csv"), "2,6\n")
			args := func(reader string, rowsPerSecond int, more ...string) []string {
				file := jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "load", "job": {"setting": {"speed": {"record": %d}, "unitBytes": 10},
					"content": [{"reader": %s, "writer": %s}]}}`, rowsPerSecond, reader, sqliteSide(`"table": "t"`)))
				return append([]string{"run", file, "-p", "dir=" + l.dir, "--state-dir", l.dir + "/.weft"}, more...)
			}
			slow := spawn(t, l.dir, args(tt.killed, 50, "--run-id", "killed")...)
			if err := slow.Start(); err != nil {
				t.Fatal(err)
			}
			afterUnits(t, l.dir, "killed")
			if err := slow.Process.Kill(); err != nil {
				t.Fatal(err)
			}
			_ = slow.Wait() // killed
			if strings.Contains(l.contents(".", "db*"), "hunter2") {
				t.Error("the target has a text of the job's condition")
			}
			for reader, want := range tt.next {
				r, got := weft(t, nil, args(reader, 0)...), allowed
				if r.code == errcode.ExitFailed && strings.Contains(r.stderr, errcode.Unfinished) {
					got = refused
				} else if r.want(t, 0); strings.Contains(r.stderr, "weft resume killed") {
					got = warned
				}
				if got != want {
					t.Errorf("%s is %s, want %s\n%s", reader, got, want, r.stderr)
				}
			}
		})
	}
}

// With "exactlyOnce": false the ledger is in the state folder.
func TestSecondAppendWithoutALedgerInTheTarget(t *testing.T) {
	source, target := newLocalJobs(t), localJobs{t, t.TempDir()}
	target.exec("CREATE TABLE a (id INT, day INT); CREATE TABLE b (id INT CHECK (id < 0), day INT)")
	command := []string{"copy", "sqlite:" + source.dir + "/db", "sqlite:" + target.dir + "/db", "--append", "--writer=exactlyOnce=false",
		"--state-dir", target.dir + "/state"}
	if weft(t, nil, command...).code == 0 {
		t.Fatal("no table has failed")
	}
	weft(t, nil, command...).want(t, errcode.ExitFailed, errcode.Unfinished, "has not completed all its tables")
}

func TestSecondAppendWithOtherSettings(t *testing.T) {
	t.Parallel()
	source, target := localJobs{t, t.TempDir()}, localJobs{t, t.TempDir()}
	source.exec("CREATE TABLE a (id INT); CREATE TABLE b (id INT); INSERT INTO a VALUES (1), (20); INSERT INTO b VALUES (-1), (2), (30)")
	target.exec("CREATE TABLE a (id INT); CREATE TABLE b (id INT CHECK (id > 0))")
	load := func(flags ...string) ran {
		command := []string{"copy", "sqlite:" + source.dir + "/db", "sqlite:" + target.dir + "/db", "--append", "--state-dir", target.dir + "/state"}
		return weft(t, nil, append(command, flags...)...)
	}
	load("--where=id < 10", "--run-id=first").want(t, errcode.ExitErrorLimit)
	for _, condition := range []string{"--where=id > 0", "--where=id < 10 AND id <> -1", "--slots=1"} {
		load(condition).want(t, errcode.ExitFailed, errcode.Unfinished, "has not completed all its tables")
	}
	load("--where=id >= 10").want(t, 0, " 2 written")
	load("--where=id < 10").want(t, errcode.ExitFailed, errcode.Unfinished, "has not completed all its tables")
}

func TestAppendCompletesACopyThatHasMetAFilledTable(t *testing.T) {
	t.Parallel()
	source, target := localJobs{t, t.TempDir()}, localJobs{t, t.TempDir()}
	source.exec("CREATE TABLE a (id INT); CREATE TABLE b (id INT); INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)")
	target.exec("CREATE TABLE b (id INT); INSERT INTO b VALUES (9)")
	from, to, state := "sqlite:"+source.dir+"/db", "sqlite:"+target.dir+"/db", "--state-dir="+target.dir+"/state"
	weft(t, nil, "copy", from, to, state, "--run-id=first").want(t, errcode.ExitFailed, "--append")
	weft(t, nil, "copy", from, to, state, "--append").want(t, errcode.ExitFailed, "add --run-id first --accept-changed to this command")
	weft(t, nil, "copy", from, to, state, "--append", "--run-id=first", "--accept-changed").want(t, 0)
	weft(t, nil, "copy", to+"/a", "-", state).want(t, 0, " 1 read")
	weft(t, nil, "copy", to+"/b", "-", state).want(t, 0, " 2 read")
}

func TestSecondAppendOfAFolderInAnotherSpelling(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	t.Chdir(l.dir)
	l.exec("CREATE TABLE a (id INT); CREATE TABLE b (id INT CHECK (id > 0))")
	if err := os.Mkdir("in", 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, "in/a.csv", "id\n1\n")
	write(t, "in/b.csv", "id\n-1\n")
	load := func(source string) ran {
		return weft(t, nil, "copy", source, "sqlite:"+l.dir+"/db", "--append", "--state-dir", l.dir+"/state")
	}
	load("./in").want(t, errcode.ExitErrorLimit)
	write(t, "in/b.csv", "id\n1\n")
	for _, source := range []string{"in", "in/", l.dir + "/in"} {
		load(source).want(t, errcode.ExitFailed, errcode.Unfinished, "has not completed all its tables")
	}
}

func TestAppendAfterAFailedFirstCopyIntoFolders(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	l.exec("CREATE TABLE a (id INT); CREATE TABLE b (id INT); INSERT INTO a VALUES (1); INSERT INTO b VALUES (1), ('x')")
	load := func(flags ...string) ran {
		return weft(t, nil, append([]string{"copy", "sqlite:" + l.dir + "/db", l.dir + "/lake/", "--state-dir", l.dir + "/state"}, flags...)...)
	}
	if load().code == 0 {
		t.Fatal("no table has failed")
	}
	l.exec("DELETE FROM b WHERE id = 'x'")
	refused := load("--append")
	refused.want(t, errcode.ExitFailed, errcode.Unfinished, "has not completed all its tables")
	_, rest, _ := strings.Cut(refused.stderr, "--give-up ")
	load("--append", "--give-up", strings.Fields(rest)[0]).want(t, 0, "its rows are there twice")
}

// A correction in the source does not reach a resumed run, so the hint names the way that loads the row.
func TestResumedRunStillHasItsDirtyRow(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	l.exec("CREATE TABLE a (id INTEGER PRIMARY KEY); CREATE TABLE b (id INTEGER PRIMARY KEY, n INT); INSERT INTO a VALUES (1); INSERT INTO b VALUES (1, 1), (2, 'x')")
	state := "--state-dir=" + l.dir + "/state"
	source, lake := "sqlite:"+l.dir+"/db", l.dir+"/lake/"
	weft(t, nil, "copy", source, lake, "--run-id=night", state).want(t, errcode.ExitErrorLimit)
	l.exec("UPDATE b SET n = 2 WHERE id = 2")
	weft(t, nil, "resume", "night", state).want(t, errcode.ExitErrorLimit, "weft resume night --from-scratch")
	weft(t, nil, "resume", "night", "--from-scratch", state).want(t, 0, " 0 dirty")
	weft(t, nil, "diff", source, lake).want(t, 0)
}
