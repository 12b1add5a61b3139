//go:build long

package hive

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// steppedCommit is the commit of a load into a text table. Each of its writers makes one new change to the
// file system or the metastore and dies. The next one begins the plan again, as an ApplicationMaster does.
type steppedCommit struct {
	*world
	config *WriterConfig
	setup  plugins.Setup
	ops    []plugins.Op

	// op is the operation under way, and -1 outside of them. tried has the changes that some writer has tried.
	op                 int
	tried              map[string]bool
	hasChanged, isDead bool
}

// planCommit seals one file for each row, such as "1|a" of the columns id and p.
func (w *world) planCommit(table, commit, mode string, rows ...string) *steppedCommit {
	t, ctx := w.t, w.t.Context()
	c := &steppedCommit{world: w, config: newWriterConfig(), op: -1, tried: map[string]bool{}}
	c.config.Table, c.config.Commit, c.config.WriteMode, c.config.MaxFileSize = w.database+"."+table, commit, mode, 1
	c.config.Validate()
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindString}, {Name: "p", Kind: plugins.KindString}}
	c.setup = plugins.Setup{Run: "stepped", Planned: time.Now(), Columns: columns, Zone: time.UTC, MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)}
	to := c.newWriter()
	defer to.Close()
	target, _, err := to.Map(ctx, columns)
	must(t, err)
	c.setup.Survey, err = to.Survey(ctx)
	must(t, err)
	must(t, to.Prepare(ctx))
	must(t, to.Fence(ctx, 1, nil))
	_, err = to.Open(ctx, plugins.Attempt{Run: c.setup.Run, Generation: 1, Number: 1, Columns: columns, Target: target})
	must(t, err)
	b := plugins.NewBatch(columns)
	for _, row := range rows {
		for i, value := range strings.Split(row, "|") {
			b.Columns[i].AppendString(value)
		}
		b.EndRow(0)
	}
	must(t, to.Write(ctx, b))
	unit, err := to.Seal(ctx, plugins.Unit{})
	must(t, err)
	c.ops, err = to.Plan(ctx, []plugins.Manifest{unit})
	must(t, err)
	return c
}

func (c *steppedCommit) newWriter() *writer {
	files := faulty.Wrap(local.FS{}, faulty.Rule{When: faulty.Before, Match: func(op faulty.Op) bool {
		target := op.Name
		if op.To != "" {
			target = op.To
		}
		// Nobody reads the files that mark the owner, or a partial copy. Their names differ from writer to writer.
		return op.Durable > 0 && !strings.Contains(target, ".weft-owner") && !strings.HasPrefix(path.Base(target), "_copy-") && c.diesAt(target)
	}})
	find := func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("file:///", map[string]fsys.Connect{"file": func(context.Context, string, fsys.Login) (fsys.FS, error) { return files, nil }}), nil
	}
	connect := func(string, map[string]string) (*metastore.Client, error) {
		return metastore.New(metastore.Options{URIs: []string{c.hive.MetastoreURI()}, CallTimeout: rig.Timeout,
			Secure: func(_ context.Context, conn net.Conn, _ string) (net.Conn, error) { return steppedConn{conn, c}, nil }})
	}
	to, err := Plugin(find, connect, nil).NewWriter(c.config, c.setup)
	must(c.t, err)
	return to.(*writer)
}

// diesAt says whether the writer dies before a change.
func (c *steppedCommit) diesAt(change string) bool {
	if change = fmt.Sprint(c.op, change); c.op >= 0 && !c.tried[change] {
		c.isDead = c.hasChanged
		c.tried[change], c.hasChanged = !c.isDead, true
	}
	return c.isDead
}

// steppedConn is a connection to the metastore.
type steppedConn struct {
	net.Conn
	commit *steppedCommit
}

func (c steppedConn) Write(request []byte) (int, error) {
	for _, method := range []string{"add_partitions", "alter_partitions", "alter_table"} {
		if bytes.Contains(request, []byte(method)) && c.commit.diesAt(method) {
			return 0, faulty.ErrInjected
		}
	}
	return c.Conn.Write(request)
}

// step runs the next writer.
func (c *steppedCommit) step() (isDone bool, err error) {
	c.op, c.hasChanged, c.isDead = -1, false, false
	to := c.newWriter()
	defer to.Close()
	err = to.CheckCommit(c.t.Context(), c.ops)
	for c.op = 0; err == nil && c.op < len(c.ops); c.op++ {
		err = to.Apply(c.t.Context(), c.ops[c.op])
	}
	if c.isDead {
		return false, nil
	}
	return true, err
}

// stepUntil stops after a change whose name contains the text.
func (c *steppedCommit) stepUntil(text string) {
	c.t.Helper()
	for {
		if isDone, err := c.step(); isDone {
			c.t.Fatalf("the commit has ended too early: %v", err)
		}
		for change, isTried := range c.tried {
			if isTried && strings.Contains(change, text) {
				return
			}
		}
	}
}

func (c *steppedCommit) finish() error {
	for {
		if isDone, err := c.step(); isDone {
			return err
		}
	}
}

// idsIn returns the sorted ids, of one digit each, in the folders of partitions. It checks the row counts.
func (w *world) idsIn(partitions map[string]*metastore.Partition) string {
	var ids []byte
	for name, p := range partitions {
		rows := linesIn(w.t, p.Storage.Location)
		if count := metastore.StatisticsOf(p.Parameters).Rows; count >= 0 && count != int64(len(rows)) {
			w.t.Errorf("partition %q has the rows %q and the count %d", name, rows, count)
		}
		for _, row := range rows {
			ids = append(ids, row[0])
		}
	}
	slices.Sort(ids)
	return string(ids)
}

// views carries out the commit, and returns the different results of a query after its changes. Hive confirms each of them.
func (c *steppedCommit) views() string {
	var views []string
	for isDone := false; !isDone; {
		var err error
		isDone, err = c.step()
		must(c.t, err)
		if ids := c.idsIn(c.partitions(c.config.name)); views == nil || ids != views[len(views)-1] {
			views = append(views, ids)
			c.want(c.query("SET mapreduce.input.fileinputformat.input.dir.recursive=true", "SELECT id FROM "+c.config.name), strings.Split(ids, "")...)
		}
	}
	return strings.Join(views, ",")
}

// oldTable creates a table with the ids 1 and 2 in two files. If it has partitions, p=b has a location of its own.
func (w *world) oldTable(name string, hasPartitions bool) {
	if hasPartitions {
		w.query("CREATE TABLE "+name+" (id int) PARTITIONED BY (p string)", "ALTER TABLE "+name+" ADD PARTITION (p='b') LOCATION 'file://"+w.folderBesideWarehouse()+"'")
	}
	w.move(w.lines(idAndP, "1|a", "2|b"), w.side(name, params{"create": "managed", "fileType": text, "maxFileSize": 1}))
}

var newRows = []string{"3|a", "4|a", "5|b", "6|c", "7|d"}

// After each single change of a switch, a query sees the old or the new rows. A query that was compiled before finds the old files.
func TestQueriesDuringASwitch(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		for mode, want := range map[string]string{"overwrite": "12,34567", "append": "12,1234567"} {
			for _, hasPartitions := range []bool{false, true} {
				table := fmt.Sprint(mode, hasPartitions)
				w.oldTable(table, hasPartitions)
				compiled := w.partitions(table)
				if got := w.planCommit(table, commitSwitch, mode, newRows...).views(); got != want || w.idsIn(compiled) != "12" {
					t.Errorf("%s: queries saw %s, want %s; the old folders have %s", table, got, want, w.idsIn(compiled))
				}
				if counts := fmt.Sprint(w.counts(table)); strings.Contains(counts, "-1") {
					t.Errorf("%s has the counts %s", table, counts)
				}
			}
		}
		w.want(w.query("SET hive.compute.query.using.stats=false", "SELECT sum(id) FROM (SELECT id FROM appendtrue UNION ALL SELECT id FROM overwritefalse) a"), "53")
	})
}

// Renames never show old and new rows of an overwritten partition together, and new partitions appear together.
func TestQueriesDuringRenames(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	for _, tt := range []struct {
		mode          string
		hasPartitions bool
		want          string
	}{
		{"overwrite", true, "12,2,234,34,345,34567"},
		{"append", true, "12,123,1234,12345,1234567"},
		{"overwrite", false, "12,2,,3,34,345,3456,34567"},
	} {
		table := fmt.Sprint(tt.mode, tt.hasPartitions)
		w.oldTable(table, tt.hasPartitions)
		if got := w.planCommit(table, commitRename, tt.mode, newRows...).views(); got != tt.want {
			t.Errorf("%s: queries saw %s, want %s", table, got, tt.want)
		}
	}
	w.query("CREATE TABLE added (id int) PARTITIONED BY (p string)", "ALTER TABLE added ADD PARTITION (p='a')")
	w.want([]string{w.planCommit("added", commitRename, "overwrite", "1|a", "2|a").views()}, ",12")
}

// refusedUntilNoteIsGone checks that an append is refused because of the stopped commit. Then it removes the note of that commit,
// which a run of another user or an earlier release does not see either.
func (w *world) refusedUntilNoteIsGone(to rig.Side) {
	w.t.Helper()
	got := w.try(w.lines(idAndP, "9|a"), to)
	got.Want(w.t, 1, "weft resume stepped")
	_, note, _ := strings.Cut(got.Stderr, "and then file://")
	must(w.t, os.Remove(strings.TrimSuffix(strings.Fields(note)[0], "."))) // the sentence may end there
}

// Another run loads the table while a commit waits for its successor. No row is lost or doubled.
func TestLoadDuringAnInterruptedCommit(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	const afterCopy = ""
	for i, tt := range []struct {
		commit, mode, after    string
		otherCommit, otherMode string
		isRefused              bool
		want                   string
	}{
		{commitSwitch, "append", afterCopy, commitSwitch, "append", false, "1239"},
		{commitSwitch, "append", afterCopy, commitRename, "append", false, "1239"},
		{commitSwitch, "append", afterCopy, commitRename, "overwrite", false, "39"},
		{commitSwitch, "append", "alter_table", commitSwitch, "append", false, "1239"},
		{commitSwitch, "overwrite", "alter_table", commitSwitch, "append", false, "39"},
		{commitSwitch, "overwrite", "/part-", commitSwitch, "overwrite", true, "9"},
		{commitRename, "overwrite", "/part-", commitRename, "overwrite", true, "9"},
	} {
		table := fmt.Sprint("t", i)
		w.oldTable(table, false)
		if tt.after == afterCopy {
			old, err := os.ReadDir(w.folder(table))
			must(t, err)
			tt.after = old[0].Name()
		}
		c := w.planCommit(table, tt.commit, tt.mode, "3|a")
		c.stepUntil(tt.after)
		other := w.side(table, params{"commit": tt.otherCommit, "writeMode": tt.otherMode})
		if tt.otherMode == "append" {
			w.refusedUntilNoteIsGone(other)
		}
		w.move(w.lines(idAndP, "9|a"), other)
		err := c.finish()
		if got := w.idsIn(w.partitions(table)); got != tt.want || (err != nil) != tt.isRefused || err != nil && plugins.ReasonOf(err) != plugins.ReasonChanged {
			t.Errorf("%+v: the table has %s; error %v", tt, got, err)
		}
	}
}
