package cli

import (
	"database/sql"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/team"
)

// wantInTarget checks the rows of t in the target, and the names of all tables there.
func (n *nights) wantInTarget(want string) {
	n.t.Helper()
	db, err := sql.Open("sqlite", n.dir+"/mirror.db")
	if err != nil {
		n.t.Fatal(err)
	}
	defer db.Close()
	var got string
	err = db.QueryRowContext(n.t.Context(), `SELECT (SELECT count(*) FROM t) || ' rows in ' || group_concat(name, ' ')
		FROM (SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY 1)`).Scan(&got)
	if err != nil || got != want {
		n.t.Errorf("the target has %q, want %q: %v", got, want, err)
	}
}

func (n *nights) weft(args ...string) ran {
	n.t.Helper()
	return weftAt(n.t, n.dir, nil, append(args, "--state-dir", n.dir+"/state")...)
}

func (n *nights) mirror(command, table string, flags ...string) ran {
	n.t.Helper()
	return n.weft(append([]string{command, "sqlite://" + n.dir + "/shop.db" + table, "sqlite://" + n.dir + "/mirror.db" + table}, flags...)...)
}

func TestCommandsTakeTheNameOfAJob(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.mirror("sync", "/t", "--name=shop", "--run-id=monday").want(t, 0)
	n.change("CREATE TABLE other (id integer PRIMARY KEY, n integer); INSERT INTO other VALUES (1, 'many')")
	n.mirror("sync", "/other", "--name=shop", "--run-id=a-tuesday").want(t, 3)
	n.mirror("sync", "/t", "--name=monday").want(t, 0)

	n.weft("status", "shop").want(t, 3, "the newest run of job shop is a-tuesday")
	n.weft("dirty", "shop").want(t, 0, "many")
	n.weft("logs", "shop").want(t, 0, "a-tuesday")
	n.weft("status", "monday").want(t, 0, "SUCCEEDED  monday in") // the id of a run goes first
	n.weft("resume", "shop").want(t, 3, "run a-tuesday resumes")
}

func TestRetiredJobLeavesOnlyItsRows(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.mirror("sync", "", "--name=shop").want(t, 0)
	n.change("CREATE TABLE u (id integer PRIMARY KEY, n integer); INSERT INTO u VALUES (1, 'many')")
	n.mirror("sync", "", "--name=shop").want(t, 3)

	n.weft("retire", "shop").want(t, 0, "table t of", "to remove", "nothing was changed")
	n.weft("retire", "shop", "--yes").want(t, 0, "job shop is retired")
	n.wantInTarget("2000 rows in t u")
	err := filepath.WalkDir(n.dir+"/state", func(name string, entry os.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			t.Errorf("%s is left", name)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
	n.mirror("sync", "/t").want(t, 1, "--take-over")
}

func TestRetiringSparesOtherJobs(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.mirror("sync", "/t", "--name=old").want(t, 0)
	n.change("DELETE FROM t WHERE id = 1")
	n.mirror("sync", "/t", "--name=new").want(t, 0)
	n.weft("retire", "old", "--yes").want(t, 0, "stays: another job has written the table since")
	n.mirror("sync", "/t", "--name=new").want(t, 0, "1999 unchanged")

	// Without its runs, the locations name the job.
	n.weft("clean", "--yes", cleansAtOnce).want(t, 0)
	n.mirror("retire", "/t", "--name=new", "--yes").want(t, 0, "is retired")
	n.wantInTarget("1999 rows in t")
}

func TestRetiredIncrementDoublesNoRow(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.mirror("copy", "/t", "--name=shop", "--incremental=id").want(t, 0)
	n.weft("retire", "shop", "--yes").want(t, 0, "stays: its position keeps")
	n.mirror("copy", "/t", "--name=shop", "--incremental=id").want(t, 0, "no id is new after 2000")
	n.wantInTarget("2000 rows in _weft_checkpoint _weft_created _weft_synced t")
}

func TestRetireTakesTheValuesOfTheSchedule(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	if err := (team.Folder{Jobs: n.dir}).Create(); err != nil {
		t.Fatal(err)
	}
	file := n.dir + "/part.json"
	n.mirror("copy", "/t", "--replace", "--where=id > ${d}", "--save="+file).want(t, 0)
	weftAt(t, n.dir, nil, "schedule", file, "--for=server", "--zone=UTC", "--at=0 2 * * *", "-pd=7", "--install").want(t, 0)
	n.weft("retire", file, "-pd=8").want(t, 0, "part.json in server", "to remove")
	n.weft("retire", file, "--yes").want(t, 0, "part.json in server", "is retired")
	n.weft("retire", file).want(t, 2, "variable d has no value")
}
