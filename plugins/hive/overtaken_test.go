//go:build long

package hive

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

const commitBegun = "run.rename.commit.after"

// killed starts a load, and kills it at a fault point. It returns the command that a scheduler repeats.
func (w *world) killed(run, point string, from, to rig.Side) rig.Call {
	w.t.Helper()
	call := w.call(jobOf(from, to), "--run-id", run)
	program.PointsFor(w.t).Kill(w.t, point, 0)
	w.Run(w.t, call).Want(w.t, -1)
	return call
}

func (w *world) resumed(run string) rig.Ran {
	w.t.Helper()
	return w.Weft(w.t, "resume", run, "--state-dir", w.state)
}

// loseLedger makes the loads of a table look like those of another program.
func (w *world) loseLedger(table string) {
	must(w.t, os.RemoveAll(filepath.Dir(w.folder(table))+"/.weft-ledger-"+table))
}

// Monday's run is killed in its commit. It continues after Tuesday's run has replaced the same rows.
func TestOvertakenCommit(t *testing.T) {
	overwrite := params{"fileType": text, "partition": "p", "writeMode": "overwrite"}
	for name, test := range map[string]func(*testing.T, *world){
		"dynamic partitions": func(t *testing.T, w *world) {
			to := w.side("t", overwrite)
			w.move(w.lines(idAndP, "1|a", "1|b", "1|c"), to)
			apart := w.killed("apart", commitBegun, w.lines(idAndP, "2|c", "2|d"), to)
			monday := w.killed("monday", commitBegun, w.lines(idAndP, "3|a", "3|b"), to)
			w.move(w.lines(idAndP, "4|b"), to, "--run-id", "tuesday")
			w.refused(w.Run(t, monday), "run tuesday may have replaced")
			w.loseLedger("t")
			w.refused(w.Run(t, monday), "somebody else has loaded", "p=b")
			w.Run(t, apart).Want(t, 0)
			w.want(w.read("t", nil), "1|a", "4|b", "2|c", "2|d")
		},
		"the file of another day": func(t *testing.T, w *world) {
			to := w.side("t", params{"writeMode": "overwrite"})
			w.move(w.lines(idAndP, "1|a"), w.side("t", overwrite))
			monday := w.killed("monday", "run.rename.commit.before", w.lines(idAndP, "2|b"), to)
			w.move(w.lines(idAndP, "3|c"), to)
			w.Run(t, monday).Want(t, 0)
			w.want(w.read("t", nil), "1|a", "2|b", "3|c")
		},
		"a switch": func(t *testing.T, w *world) {
			w.move(w.lines(idAndP, "1|a"), w.side("t", overwrite))
			monday := w.killed("monday", commitBegun, w.lines(idAndP, "2|a"), w.side("t", overwrite.And(params{"commit": commitSwitch})))
			w.move(w.lines(idAndP, "3|a"), w.side("t", overwrite))
			w.refused(w.Run(t, monday), "may have replaced")
			w.loseLedger("t")
			w.refused(w.Run(t, monday), "somebody else has loaded", "p=a")
			w.want(w.read("t", nil), "3|a")
		},
		"a static partition that is empty now": func(t *testing.T, w *world) {
			to := w.side("t", overwrite.And(params{"partition": "p=a"}))
			w.move(w.lines("id int", "1"), to)
			monday := w.killed("monday", commitBegun, w.lines("id int", "2"), to)
			w.move(w.lines("id int"), to, "--run-id", "tuesday", "--allow-mass-delete")
			w.refused(w.Run(t, monday), "run tuesday has replaced the target since")
			w.want(linesIn(t, w.folder("t")+"/p=a"))
		},
		"transactional partitions": func(t *testing.T, w *world) {
			w.query("CREATE TABLE t (id int) PARTITIONED BY (p string)" + fullACID)
			to, source := w.served("t", params{"writeMode": "overwrite"}), w.lines(idAndP, "2|a")
			w.killed("apart", commitBegun, w.lines(idAndP, "1|c"), to)
			monday := w.killed("monday", "run.insert.rows.before", source, to)
			must(t, os.WriteFile(source.Parameter["path"].(string)[len("file://"):], []byte("3|a\n"), 0o644))
			w.move(source, to, "--run-id", "tuesday")
			w.refused(w.resumed("monday"), "run tuesday may have replaced")
			w.resumed("apart").Want(t, 0)
			must(t, os.WriteFile(source.Parameter["path"].(string)[len("file://"):], []byte("4|a\n"), 0o644))
			w.Run(t, monday).Want(t, 0)
			w.want(w.query("SELECT * FROM t"), "4|a", "1|c")
			w.wantNoStaging()
		},
		"a transactional sync": func(t *testing.T, w *world) {
			w.query("CREATE TABLE t (id int)" + fullACID)
			to := w.served("t", params{"writeMode": "sync"})
			w.killed("sunday", "run.rename.result.before", w.lines("id int", "1"), to)
			source := w.lines("id int", "2")
			w.killed("monday", "run.insert.rows.before", source, to)
			w.move(w.lines("id int", "3"), to, "--run-id", "tuesday", "--take-over")
			w.resumed("sunday").Want(t, 0)
			w.refused(w.resumed("monday"), "run tuesday has replaced the target since")
			w.want(w.query("SELECT * FROM t"), "3")
		},
	} {
		t.Run(name, func(t *testing.T) { test(t, newWorld(t, cluster.Hive3)) })
	}
}
