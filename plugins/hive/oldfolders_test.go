//go:build long

package hive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// kindsOfTables have a writer's partition and the reader's columns. Each row of a load ends with suffix.
var kindsOfTables = map[string]struct{ partition, columns, suffix string }{
	"plain":   {"", idAndP, "|a"},
	"static":  {"p=a", "id int", ""},
	"dynamic": {"p", idAndP, "|a"},
}

// loadID loads one row into the table that has the name of its kind.
func (w *world) loadID(kind, mode, id string, more params, args ...string) rig.Ran {
	w.t.Helper()
	k := kindsOfTables[kind]
	return w.try(w.lines(k.columns, id+k.suffix), w.side(kind, params{"partition": k.partition, "writeMode": mode}.And(more)), args...)
}

var addPartitionHint = regexp.MustCompile(`ALTER TABLE \S+ ADD PARTITION \(.*?\)( LOCATION '.*?')?`)

// followHint runs the statement that a refusal offers.
func (w *world) followHint(got rig.Ran) {
	w.t.Helper()
	w.query(addPartitionHint.FindString(got.Stdout + got.Stderr))
}

func TestFilesOfADroppedPartitionDoNotComeBack(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		for _, kind := range []string{"static", "dynamic"} {
			drop := "ALTER TABLE `" + kind + "` DROP PARTITION (p='a')"
			rows := "SELECT id FROM `" + kind + "`"
			w.loadID(kind, "append", "1", nil).Want(t, 0)
			w.query(drop)
			got := w.loadID(kind, "append", "2", nil, "--run-id", kind)
			w.refused(got, "would show old files", "p=a has part-")
			w.want(w.query(rows))
			w.followHint(got)
			w.Weft(t, "resume", kind, "--state-dir", w.state).Want(t, 0)
			w.want(w.query(rows), "1", "2")
			w.query(drop)
			w.loadID(kind, "sync", "3", nil).Want(t, 0)
			w.want(w.query(rows), "3")
		}
	})
}

func TestFilesOfADroppedTableDoNotComeBack(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		for kind := range kindsOfTables {
			drop := "DROP TABLE `" + kind + "`"
			rows := "SELECT id FROM `" + kind + "`"
			w.loadID(kind, "append", "1", nil).Want(t, 0)
			folder := w.folder(kind)
			w.query(drop)
			w.loadID(kind, "overwrite", "2", nil).Want(t, 0)
			w.want(w.query(rows), "2")
			w.query(drop)
			w.refused(w.loadID(kind, "append", "3", nil), "would show old files", folder)
			must(t, os.RemoveAll(folder))
			w.loadID(kind, "append", "3", nil).Want(t, 0)
			w.want(w.query(rows), "3")
		}

		// The hint says how to keep the rows.
		w.query("DROP TABLE plain")
		job := jobOf(w.lines(idAndP, "4|a"), w.side("plain", nil))
		got := w.Weft(t, "plan", job.File(t), "-o", "json")
		var plan struct{ DDL []string }
		must(t, json.Unmarshal([]byte(got.Stdout), &plan))
		w.query(plan.DDL...)
		w.Run(t, w.call(job)).Want(t, 0)
		w.want(w.query("SELECT id FROM plain"), "3", "4")
	})
}

func TestTableThatIsCreatedAgainNamesItsOldPartitions(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		const repair = "MSCK REPAIR TABLE"
		load := func(id, day string) rig.Ran {
			return w.loadID("static", "overwrite", id, params{"partition": "p=" + day})
		}
		load("1", "a").Want(t, 0)
		w.query("DROP TABLE `static`")
		if got := load("2", "a"); strings.Contains(got.Stderr, repair) {
			t.Errorf("the run has replaced the only old partition, but warns:\n%s", got.Stderr)
		}
		w.query("DROP TABLE `static`")
		load("3", "b").Want(t, 0, "the table is created anew", repair)
		w.query(repair + " `static`")
		w.want(w.query("SELECT id FROM `static`"), "2", "3")
	})
}

func TestRenamedTableKeepsItsRows(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		archive := w.database + "_archive"
		w.query("CREATE DATABASE " + archive)
		for kind := range kindsOfTables {
			w.loadID(kind, "append", "0", nil).Want(t, 0)
			folder, last := w.folder(kind), "0"
			for mode, id := range map[string]string{"append": "1", "overwrite": "2", "sync": "3"} {
				renamed := archive + "." + kind + last
				w.query("ALTER TABLE `" + kind + "` RENAME TO " + renamed)
				if last == "0" {
					w.refused(w.loadID(kind, "overwrite", id, params{"location": "file://" + folder}), "which table "+renamed+" uses")
				}
				w.loadID(kind, mode, id, nil).Want(t, 0)
				w.want(w.query("SELECT id FROM "+renamed), last)
				w.want(w.query("SELECT id FROM `"+kind+"`"), id)
				last = id
			}
		}
	})
}

// SET LOCATION leaves the partitions where they are.
func TestPartitionsOfAMovedTableKeepTheirRows(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		w.loadID("static", "append", "1", nil).Want(t, 0)
		w.query("ALTER TABLE `static` RENAME TO moved", "ALTER TABLE moved SET LOCATION 'file://"+t.TempDir()+"'")
		w.refused(w.loadID("static", "overwrite", "2", nil), ".moved uses", "location")
		w.loadID("static", "overwrite", "2", params{"location": "file://" + t.TempDir()}).Want(t, 0)
		w.want(w.query("SELECT id FROM moved"), "1")
	})
}

func TestRenamedPartitionKeepsItsRows(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		for _, kind := range []string{"static", "dynamic"} {
			w.loadID(kind, "append", "1", nil).Want(t, 0)
			w.query("ALTER TABLE `" + kind + "` PARTITION (p='a') RENAME TO PARTITION (p='b')")
			var got rig.Ran
			for _, mode := range []string{"append", "overwrite"} {
				got = w.loadID(kind, mode, "2", nil)
				w.refused(got, "which partition p=b uses")
			}
			w.followHint(got)
			w.loadID(kind, "overwrite", "2", nil).Want(t, 0)
			w.want(w.query("MSCK REPAIR TABLE `"+kind+"`", "SELECT * FROM `"+kind+"`"), "1|b", "2|a")
		}
	})
}

// The kill comes after the files are renamed, and before the partition is added.
func TestFilesOfAStoppedCommitAreNoOldFiles(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	link, err := proxy.Listen(w.hive.MetastoreAddr)
	must(t, err)
	t.Cleanup(func() { link.Close() })
	for _, kind := range []string{"static", "dynamic"} {
		k := kindsOfTables[kind]
		to := w.side(kind, params{"partition": k.partition, "metastore": "thrift://" + link.Addr()})
		job := jobOf(w.lines(k.columns, "1"+k.suffix), to).File(t)
		var isHeld atomic.Bool
		link.BeforeRequest(func(piece []byte) {
			if bytes.Contains(piece, []byte("add_partitions_req")) && !isHeld.Swap(true) {
				<-t.Context().Done()
			}
		})
		first := w.Start(t, rig.Call{Args: []string{"run", job, "--run-id", kind, "--state-dir", t.TempDir()}})
		first.Until(t, rig.Timeout, "the new partition", func(context.Context) error {
			if !isHeld.Load() {
				return errors.New("the run has not sent it")
			}
			return nil
		})
		first.Kill(t)
		if got := w.Weft(t, "check", job, "--connect"); strings.Contains(got.Stdout+got.Stderr, "old files") {
			t.Errorf("the check takes the files for old ones:\n%s%s", got.Stdout, got.Stderr)
		}
		w.Weft(t, "run", job, "--run-id", kind, "--state-dir", t.TempDir()).Want(t, 0)
		w.want(w.query("SELECT id FROM `"+kind+"`"), "1")
	}
}

func TestNewTableOverTheFilesOfAnotherTool(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	folder := t.TempDir()
	must(t, os.WriteFile(folder+"/000000_0", []byte("1\x01a\n"), 0o644))
	w.loadID("plain", "append", "2", params{"fileType": text, "location": "file://" + folder}).Want(t, 0, "also shows the files", "000000_0")
	w.want(w.query("SELECT id FROM plain"), "1", "2")
}
