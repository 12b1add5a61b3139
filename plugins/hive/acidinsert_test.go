//go:build long

package hive

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// A transactional table shows the same values as a plain one of its format.
func TestTypesOfTransactionalTables(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		mysql, _ := w.mysql(300)
		nested := w.lines("a array<int>, m map<string,decimal(5,2)>, s struct<x:date,y:string>, c char(3), t timestamp",
			`[1,2]|{"k":1.50}|{"x":"1500-01-01","y":"z"}|ab|1500-01-02 03:04:05.123456`, "NULL|NULL|NULL|NULL|NULL")
		for i, tt := range []struct {
			from           rig.Side
			fileType, kind string
		}{{mysql.side("orders"), orc, "default"}, {mysql.side("orders"), text, "insert_only"}, {nested, orc, "default"}} {
			plain, acid := fmt.Sprint("plain", i), fmt.Sprint("acid", i)
			w.move(tt.from, w.side(plain, params{"fileType": tt.fileType}))
			w.move(tt.from, w.served(acid, params{"fileType": tt.fileType, "create": createManaged, "properties": params{"transactional": "true", "transactional_properties": tt.kind}}))
			w.want(w.query("SELECT * FROM "+acid), w.query("SELECT * FROM "+plain)...)
		}
	})
}

// awaitLock waits until a lock on the table t has a state.
func (w *world) awaitLock(state string) {
	must(w.t, cluster.Await(w.t.Context(), rig.Timeout, "a lock that is "+state, func(context.Context) error {
		if !slices.ContainsFunc(w.query("SHOW LOCKS t"), func(lock string) bool { return strings.Contains(lock, state) }) {
			return errors.New("there is none")
		}
		return nil
	}))
}

// The process is killed while its statement runs, and the statement goes on.
func TestKilledDuringTheInsert(t *testing.T) {
	// With this setting Hive notices the end of a job late, and keeps its transaction open until then.
	const late = "hive.exec.counters.pull.interval=20000"
	start := func(w *world, settings string) (rig.Call, *rig.Running) {
		w.query("CREATE TABLE IF NOT EXISTS t (id int)" + fullACID)
		url := w.hive.JDBCURL() + "?hive.server2.close.session.on.disconnect=false" + settings
		call := w.call(jobOf(w.lines("id int", "1", "2"), w.side("t", params{"jdbcUrl": url})), "--run-id", "during")
		return call, w.Start(w.t, call)
	}
	t.Run("it has read the rows", func(t *testing.T) {
		inBothHives(t, func(t *testing.T, w *world) {
			call, running := start(w, ";"+late)
			running.Until(t, rig.Timeout, "the uncommitted checkpoint", func(context.Context) error {
				// Hive makes its folders before it reads a row. Only a data file shows that it has counted them.
				for below := "../weft_*/"; strings.Count(below, "/") < 8; below += "*/" {
					if found, _ := filepath.Glob(filepath.Join(w.folder("t"), below, "bucket_*")); len(found) > 0 {
						return nil
					}
				}
				return errors.New("it has no file")
			})
			running.Kill(t)
			program.PointsFor(t).Kill(t, "run.insert.rows.before", 0) // it must not send another statement
			w.Run(t, call).Want(t, 0, "waiting for the end of an earlier INSERT")
			w.want(w.query("SELECT * FROM t"), "1", "2")
		})
	})
	t.Run("it waits for a lock", func(t *testing.T) {
		inBothHives(t, func(t *testing.T, w *world) {
			w.query("CREATE TABLE t (id int)" + fullACID)
			program.PointsFor(t).Stop(t, "run.insert.rows.before", 0)
			call, running := start(w, "")
			running.AwaitStopped(t)
			blocker := make(chan error, 1)
			go func() {
				_, err := w.hive.Query(t.Context(), "SET "+late, "INSERT OVERWRITE TABLE "+w.database+".t SELECT 0")
				blocker <- err
			}()
			w.awaitLock("ACQUIRED")
			running.Signal(t, syscall.SIGCONT)
			w.awaitLock("WAITING")
			running.Kill(t)
			w.Run(t, call).Want(t, 0)
			must(t, <-blocker)
			w.want(w.query("SELECT * FROM t"), "0", "1", "2")
		})
	})
}

// Hive commits neither the rows nor the checkpoint if it finds other rows than were staged, or none.
func TestInsertIsAtomic(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		w.query("CREATE TABLE t (id int)"+fullACID, "INSERT INTO t VALUES (1)")
		call := w.call(jobOf(w.lines("id int", "2"), w.served("t", params{"writeMode": "overwrite"})), "--run-id", "atomic")
		program.PointsFor(t).Kill(t, "run.insert.rows.before", 0)
		w.Run(t, call).Want(t, -1)
		file := func() string {
			found, _ := filepath.Glob(w.stagingFolders()[0] + "/try-*/part-*")
			return found[0]
		}
		data, err := os.ReadFile(file())
		must(t, err)
		must(t, os.WriteFile(file()+"-copy", data, 0o644))
		w.refused(w.Run(t, call), "exactly 1 rows")
		must(t, errors.Join(os.Remove(file()+"-copy"), os.Truncate(file(), 0)))
		w.refused(w.Run(t, call), "exactly 1 rows")
		w.want(w.query("SELECT * FROM t"), "1")
		must(t, os.WriteFile(file(), data, 0o644))
		w.Run(t, call).Want(t, 0)
		w.want(w.query("SELECT * FROM t"), "2")
	})
}

func TestModesOfTransactionalTables(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		const columns = "id int, p int"
		overwrite := func(partition ...string) params { return params{"writeMode": "overwrite", "partition": partition} }
		w.query("CREATE TABLE acid (id int NOT NULL) PARTITIONED BY (p int, q string) CLUSTERED BY (id) INTO 2 BUCKETS" + fullACID)
		w.move(w.lines(columns, "1|1", "2|2", "3|3"), w.served("acid", params{"partition": "q=$'s", "writeMode": "nonConflict"}))
		w.move(w.lines("id int, q string", "4|$'s", "5|y"), w.served("acid", overwrite("p=2")))
		w.move(w.lines("id int"), w.served("acid", overwrite("p=3", "q=$'s")), "--allow-mass-delete")
		w.move(w.lines(columns), w.served("acid", overwrite("q=y")))
		w.refused(w.try(w.lines("id int"), w.served("acid", overwrite("p=1", `q=a\b`))), "would misread")
		w.want(w.query("SELECT * FROM acid"), "1|1|$'s", "4|2|$'s", "5|2|y")

		created := params{"create": createManaged, "fileType": parquet, "writeMode": "overwrite", "properties": params{"transactional": "true", "transactional_properties": "insert_only"}}
		w.move(w.lines("id int", "1"), w.served("inserts", created))
		w.move(w.lines("id int", "2"), w.served("inserts", created))
		w.want(w.query("SELECT * FROM inserts"), "2")
		w.refused(w.try(w.lines("id int"), w.served("inserts", created)), "E3030")
		w.move(w.lines("id int"), w.served("inserts", created), "--allow-mass-delete")
		w.want(w.query("SELECT * FROM inserts"))
		w.wantNoStaging()
	})
}

func TestRunAgainIntoATransactionalTable(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int)" + fullACID)
	rows := w.lines("id int", "1")
	w.move(rows, w.served("t", nil), "--run-id", "twice")
	w.refused(w.try(rows, w.served("t", nil), "--run-id", "twice", "--again", "2"), "cannot tell from others")
	w.move(rows, w.served("t", params{"preSql": "DELETE FROM t WHERE id = 1"}), "--run-id", "deletes")
	w.move(rows, w.served("t", params{"preSql": "DELETE FROM t WHERE id = 1"}), "--run-id", "deletes", "--again", "2")
	cleansUp := w.served("t", params{"preSql": "DELETE FROM t WHERE id < 0"})
	w.refused(w.try(rows, cleansUp, "--run-id", "deletes", "--again", "3", "--accept-changed"), "cannot tell from others")
	w.want(w.query("SELECT * FROM t"), "1")
}

// An incremental job does not lose the rows that an overwrite or preSql removes.
func TestIncrementsIntoATransactionalTable(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int) PARTITIONED BY (dt string)"+fullACID, "CREATE TABLE emptied (id int, dt string)"+fullACID)
	source := w.Table(t, dataset.Bench(), 1)
	source.Exec(t, "CREATE TABLE events (id int PRIMARY KEY, dt varchar(10))", "INSERT INTO events VALUES (1, 'a')")
	from := func(name, reread string) rig.Side {
		return rig.Side{Name: "mysql", Parameter: params{"url": source.JDBC(), "username": "test", "password": "test",
			"table": "events", "increColumn": "id", "positionName": name, "reread": reread}}
	}
	overwritten, emptied := w.served("t", params{"writeMode": "overwrite"}), w.served("emptied", params{"preSql": "TRUNCATE TABLE emptied"})
	w.move(from("t", ""), overwritten)
	w.move(from("emptied", "window"), emptied)
	source.Exec(t, "INSERT INTO events VALUES (2, 'a')")
	w.try(from("t", ""), overwritten).Want(t, 1, "would replace partition dt=a")
	w.move(from("emptied", "window"), emptied)
	w.want(w.query("SELECT * FROM t"), "1|a")
	w.want(w.query("SELECT * FROM emptied"), "1|a", "2|a")
}
