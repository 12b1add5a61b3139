package hive

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The tests run the built program against both releases of Hive, one test after the other. Tables are on the
// local disk; test/clusters/fault and test/clusters/secure have them on HDFS.
var (
	shared  cluster.Shared
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

type params = rig.Params

// world is an empty database in one Hive.
type world struct {
	*rig.Rig
	t        *testing.T
	hive     *cluster.Hive
	client   *metastore.Client
	database string
	state    string
	env      []string // of weft
}

func newWorld(t *testing.T, version cluster.HiveVersion) *world {
	t.Helper()
	return worldIn(t, shared.Hive(t, version))
}

func worldIn(t *testing.T, h *cluster.Hive) *world {
	t.Helper()
	var err error
	w := &world{Rig: rig.New(t, nil, shared.MariaDB(t), &program), t: t, hive: h, database: fmt.Sprint("d", time.Now().UnixNano()), state: t.TempDir()}
	w.client, err = metastore.New(metastore.Options{URIs: []string{h.MetastoreURI()}, CallTimeout: rig.Timeout})
	must(t, err)
	t.Cleanup(func() { w.client.Close() })
	_, err = h.Query(t.Context(), "CREATE DATABASE "+w.database)
	must(t, err)
	return w
}

func inBothHives(t *testing.T, test func(*testing.T, *world)) {
	for _, version := range versions {
		t.Run(string(version), func(t *testing.T) { test(t, newWorld(t, version)) })
	}
}

var allInHive4 = flag.Bool("hive4", false, "also run the tests of special cases with Hive 4")

// inHive3 is inBothHives with the flag -hive4.
func inHive3(t *testing.T, test func(*testing.T, *world)) {
	if *allInHive4 {
		inBothHives(t, test)
		return
	}
	test(t, newWorld(t, cluster.Hive3))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// query returns the sorted rows of the last statement, with | between values.
func (w *world) query(statements ...string) []string {
	w.t.Helper()
	rows, err := w.hive.Query(w.t.Context(), append([]string{"USE " + w.database}, statements...)...)
	must(w.t, err)
	var lines []string
	for _, row := range rows {
		lines = append(lines, strings.Join(row, "|"))
	}
	slices.Sort(lines)
	return lines
}

// want compares rows in any order.
func (w *world) want(got []string, want ...string) {
	w.t.Helper()
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		w.t.Errorf("rows (-want +got):\n%.3000s", diff)
	}
}

// side is a table of the world as reader or writer.
func (w *world) side(table string, more params) rig.Side {
	return rig.Side{Name: "hive", Parameter: params{"table": w.database + "." + table, "metastore": w.hive.MetastoreURI()}.And(more)}
}

// lines is a reader of rows such as "1|a", with columns such as "id int, name string".
func (w *world) lines(columns string, rows ...string) rig.Side {
	var list []params
	for column := range strings.SplitSeq(columns, ", ") {
		name, kind, _ := strings.Cut(column, " ")
		list = append(list, params{"name": name, "type": kind})
	}
	file := rig.File(w.t, "rows", strings.Join(append(slices.Clip(rows), ""), "\n"))
	return rig.Side{Name: "hdfs", Parameter: params{"path": "file://" + file, "fieldDelimiter": "|", "nullFormat": "NULL", "column": list}}
}

func jobOf(from, to rig.Side) rig.Job {
	return rig.Job{Name: "load", Reader: from, Writer: to,
		Setting: params{"verify": "checksum", "speed": params{"channel": 2}, "timeout": params{"call": "3m"}}}
}

func (w *world) call(job rig.Job, args ...string) rig.Call {
	return rig.Call{Args: append([]string{"run", job.File(w.t), "--state-dir", w.state}, args...), Env: w.env}
}

func (w *world) try(from, to rig.Side, args ...string) rig.Ran {
	w.t.Helper()
	return w.Run(w.t, w.call(jobOf(from, to), args...))
}

func (w *world) move(from, to rig.Side, args ...string) {
	w.t.Helper()
	w.try(from, to, args...).Want(w.t, 0)
}

// refused wants a run to fail with these texts.
func (w *world) refused(got rig.Ran, texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		if got.Code <= 0 || !strings.Contains(got.Stdout+got.Stderr, text) {
			w.t.Errorf("exit code %d; want a failure with %q:\n%s%s", got.Code, text, got.Stdout, got.Stderr)
		}
	}
}

// read returns the rows that weft reads from a table.
func (w *world) read(table string, more params) []string {
	w.t.Helper()
	out := w.t.TempDir()
	w.move(w.side(table, more), rig.Side{Name: "hdfs", Parameter: params{"path": "file://" + out, "fieldDelimiter": "|", "nullFormat": "NULL"}})
	return linesIn(w.t, out)
}

// linesIn returns the lines of the visible files in a folder, which may be missing.
func linesIn(t *testing.T, location string) (lines []string) {
	t.Helper()
	dir := strings.TrimPrefix(location, "file:")
	files, err := os.ReadDir(dir)
	if !errors.Is(err, os.ErrNotExist) {
		must(t, err)
	}
	for _, f := range files {
		if filesource.Hidden(f.Name()) {
			continue
		}
		data, err := os.ReadFile(dir + "/" + f.Name())
		must(t, err)
		lines = append(lines, strings.Split(strings.TrimSuffix(string(data), "\n"), "\n")...)
	}
	return lines
}

func (w *world) table(name string) *metastore.Table {
	w.t.Helper()
	t, err := w.client.Table(w.t.Context(), w.database, name)
	must(w.t, err)
	return t
}

func (w *world) folder(table string) string {
	return strings.TrimPrefix(w.table(table).Storage.Location, "file:")
}

func (w *world) partitions(table string) map[string]*metastore.Partition {
	w.t.Helper()
	t := w.table(table)
	names, err := partitionNames(w.t.Context(), w.client, t)
	must(w.t, err)
	all, err := partitionsOf(w.t.Context(), w.client, t, names)
	must(w.t, err)
	return all
}

// counts returns "partition:rows" by the statistics; -1 stands for a count that is not marked as accurate.
func (w *world) counts(table string) (list []string) {
	for name, p := range w.partitions(table) {
		list = append(list, fmt.Sprint(name, ":", metastore.StatisticsOf(p.Parameters).Rows))
	}
	return list
}

var versions = []cluster.HiveVersion{cluster.Hive3, cluster.Hive4}
