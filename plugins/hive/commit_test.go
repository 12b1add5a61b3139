//go:build long

package hive

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// The process is killed between the renames of a commit, and when it is done. No partition then shows old and new rows of an
// overwrite together, or has a wrong count. The same command completes the run.
func TestKilledInTheCommit(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	points := program.PointsFor(t)
	for _, tt := range []struct {
		mode, point string
		skip        int
	}{
		{"overwrite", "run.rename.commit.after", 0},
		{"overwrite", "run.rename.replaced.after", 0},
		{"overwrite", "run.rename.data.after", 0},
		{"overwrite", "run.rename.data.after", 1},
		{"overwrite", "run.rename.result.before", 0},
		{"append", "run.rename.data.after", 0},
		{"append", "run.rename.result.before", 0},
	} {
		table := strings.ReplaceAll(fmt.Sprint(tt.mode, tt.point, tt.skip), ".", "_")
		to := w.side(table, params{"fileType": text, "partition": "p", "writeMode": tt.mode, "maxFileSize": 1})
		w.move(w.lines(idAndP, "1|a", "2|b"), to)
		call := w.call(jobOf(w.lines(idAndP, "3|b", "4|b", "5|c"), to), "--run-id", table)
		points.Kill(t, tt.point, tt.skip)
		w.Run(t, call).Want(t, -1)
		b := w.partitions(table)["p=b"]
		rows := linesIn(t, b.Storage.Location)
		if count := metastore.StatisticsOf(b.Parameters).Rows; count >= 0 && count != int64(len(rows)) ||
			tt.mode == "overwrite" && !slices.Contains([]string{"2", "", "34"}, strings.Join(rows, "")) {
			t.Errorf("%s: the partition has the rows %q and the count %d", table, rows, count)
		}
		w.Run(t, call).Want(t, 0)
		want := []string{"1|a", "3|b", "4|b", "5|c"}
		if tt.mode == "append" {
			want = append(want, "2|b")
		}
		w.want(w.query("SELECT * FROM "+table), want...)
		w.want(w.counts(table), "p=a:1", fmt.Sprint("p=b:", len(want)-2), "p=c:1")
	}
}

func TestAlteredDuringTheRun(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		to := w.side("t", params{"writeMode": "overwrite"})
		w.move(w.lines("id int", "1"), to)
		call := w.call(jobOf(w.lines("id int", "2"), to), "--run-id", "altered")
		program.PointsFor(t).Kill(t, "run.offer.unit.before", 0)
		w.Run(t, call).Want(t, -1)
		w.query("ALTER TABLE t CHANGE id other int")
		w.refused(w.Weft(t, "resume", "altered", "--state-dir", w.state), "altered during the run", "weft resume")
		w.want(w.query("ALTER TABLE t CHANGE other id int", "SELECT * FROM t"), "1")
		w.query("ALTER TABLE t ADD COLUMNS (added int)")
		w.Weft(t, "resume", "altered", "--state-dir", w.state).Want(t, 0)
		w.want(w.query("SELECT * FROM t"), "2|NULL")
	})
}

// The answer to an added partition is lost, and then the first server is down. With all servers down nothing changes.
func TestMetastoreFails(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	listen := func(server string) *proxy.Proxy {
		p, err := proxy.Listen(server)
		must(t, err)
		t.Cleanup(func() { p.Close() })
		return p
	}
	first, second := listen(w.hive.MetastoreAddr), listen(w.hive.MetastoreAddr)
	to := w.side("t", params{"partition": "p", "writeMode": "overwrite", "metastore": "thrift://" + first.Addr() + ",thrift://" + second.Addr()})
	dropped := first.DropAnswerTo([]byte("add_partitions_req"))
	w.move(w.lines(idAndP, "1|a"), to)
	select {
	case <-dropped:
	default:
		t.Error("no answer was dropped")
	}

	closesAtOnce := func() int64 { return 1 }
	first.CutEach(closesAtOnce)
	call := w.call(jobOf(w.lines(idAndP, "2|a", "3|b"), to), "--run-id", "down")
	program.PointsFor(t).Kill(t, "run.rename.commit.after", 0)
	w.Run(t, call).Want(t, -1)
	second.Lead(first.Addr())
	resumed := w.Start(t, rig.Call{Args: []string{"resume", "down", "--state-dir", w.state}, Concurrent: true})
	t.Parallel() // the other tests run while it tries for 30 s; they kill only `weft run`
	w.refused(resumed.Wait(t), "weft resume down")
	w.want(w.query("SELECT * FROM t"), "1|a")
	second.Lead(w.hive.MetastoreAddr)
	w.Run(t, call).Want(t, 0)
	w.want(w.query("SELECT * FROM t"), "2|a", "3|b")
}

// Switched partitions can be verified, read and loaded again. weft clean removes only files that the table does not use.
func TestCleanAfterSwitches(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.oldTable("t", true)
	w.move(w.lines(idAndP, "3|c"), w.side("t", nil))
	old := w.partitions("t")
	w.move(w.lines(idAndP, "4|a", "5|b", "6|c", "7|d"), w.side("t", params{"commit": "switch", "writeMode": "overwrite"}))
	first := w.partitions("t")
	source, to := w.lines(idAndP, "8|a"), w.side("t", params{"commit": "switch"})
	w.move(source, to, "--run-id", "day")
	w.move(source, to, "--run-id", "day", "--again", "2")
	w.Weft(t, "verify", "day", "--state-dir", w.state).Want(t, 0)
	w.query("ALTER TABLE t PARTITION (p='c') SET LOCATION '" + old["p=c"].Storage.Location + "'")
	must(t, os.WriteFile(w.folder("t")+"/p=a/foreign", []byte("9\n"), 0o644))

	w.Weft(t, "clean", "--state-dir", w.state, "-D", "clean.runs=1ms", "--yes").Want(t, 0, "/p=a")
	w.want(w.read("t", nil), "4|a", "8|a", "5|b", "3|c", "7|d")
	w.want([]string{w.idsIn(old)}, "239")
	w.want(linesIn(t, first["p=a"].Storage.Location))
}

// A folder that takes the place of another one is not open to more users.
func TestNewFolderStaysPrivate(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.move(w.lines(idAndP, "1|a"), w.side("t", params{"partition": "p"}))
	must(t, os.Chmod(w.folder("t")+"/p=a", 0o700))
	for _, commit := range []string{commitRename, commitSwitch} {
		w.move(w.lines(idAndP, "2|a"), w.side("t", params{"commit": commit, "writeMode": "overwrite"}))
		info, err := os.Stat(pathOf(w.partitions("t")["p=a"].Storage.Location))
		if must(t, err); info.Mode().Perm() != 0o700 {
			t.Errorf("%s: the folder has the mode %s", commit, info.Mode())
		}
	}
}

func TestBrokenPipeKeepsEachLargePartition(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	replace := func(rows, table string, flags ...string) rig.Ran {
		t.Helper()
		pipe := filepath.Join(t.TempDir(), "rows.csv")
		must(t, syscall.Mkfifo(pipe, 0o600))
		written := make(chan error, 1)
		go func() { written <- os.WriteFile(pipe, []byte("id,name\n"+rows), 0o600) }()
		to := "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/" + table
		ran := w.Weft(t, slices.Concat([]string{"copy", pipe, to, "--replace", "--writer=jdbcUrl=" + w.hive.JDBCURL()}, flags)...)
		must(t, <-written)
		return ran
	}
	w.query("CREATE TABLE acid (id bigint, name string) STORED AS ORC TBLPROPERTIES ('transactional'='true')")
	many := strings.Repeat("5,many\n", 1000)
	for table, flags := range map[string][]string{"plain": {"--format=text"}, "fixed": {"--partition=p=a"}, "acid": nil} {
		replace(many, table, flags...).Want(t, 0)
		replace("2,b\n", table, flags...).Want(t, 2, "by only 1 row", "the 1000 rows")
		replace("2,b\n", table, append(flags, "--allow-mass-delete")...).Want(t, 0)
	}
	replace(many, "fixed", "--partition=p=a").Want(t, 0)
	replace("2,b\n", "fixed", "--partition=p=b").Want(t, 0)

	replace(many+strings.Repeat("6,\n", 1000)+"7,few\n", "routed", "--partition=name").Want(t, 0)
	replace("8,few\n9,new\n", "routed").Want(t, 0)
	replace(strings.Repeat("8,few\n", 3000)+"1,many\n", "routed").Want(t, 2, "the 1000 rows of partition name=many", "by only 1 row")
	replace("1,\n", "routed").Want(t, 2, "the 1000 rows of partition name="+metastore.DefaultPartition)
	if rows := w.read("routed", nil); len(rows) != 2002 {
		t.Errorf("the table has %d rows, want 2002", len(rows))
	}
}
