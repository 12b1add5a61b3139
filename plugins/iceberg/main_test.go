//go:build long

package iceberg_test

import (
	"context"
	"crypto/rand"
	"errors"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	lake    *cluster.Iceberg
	servers cluster.Shared
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	var err error
	if lake, err = cluster.BorrowIceberg(context.Background()); err != nil {
		log.Fatal(err)
	}
	code := servers.Run(m)
	if err := errors.Join(program.Close(), lake.Close()); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func sameRows(t *testing.T, reader string, got, want []string) {
	t.Helper()
	if got, want = slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)); !slices.Equal(got, want) {
		t.Fatalf("%s reads %d rows:\n%.2000s\nwant %d:\n%.2000s", reader, len(got), strings.Join(got, "\n"), len(want), strings.Join(want, "\n"))
	}
}

func wantFailure(t *testing.T, text string, ran rig.Ran) {
	t.Helper()
	ran.Want(t, max(ran.Code, 1), text)
}

// table is a table of the REST catalogue.
type table struct {
	t    *testing.T
	name string
	// catalog is the URL that weft uses, and state its state folder.
	catalog, state string
}

// newTable names the table t of a new database, and runs a script of cluster.Iceberg, which may create it.
func newTable(t *testing.T, script ...string) *table {
	t.Helper()
	tb := &table{t, "d" + strings.ToLower(rand.Text()[:10]) + ".t", lake.URL, t.TempDir()}
	tb.java(script...)
	return tb
}

const createPairs = `create 2, {"id":"long","v":"string"}`

// pairs returns a table with rows such as [1,"a"].
func pairs(t *testing.T, rows ...string) *table {
	return newTable(t, createPairs, "rows "+strings.Join(rows, ","), "commit")
}

func (tb *table) url() string {
	return "iceberg+" + tb.catalog + "/" + strings.Replace(tb.name, ".", "/", 1)
}

func (tb *table) java(script ...string) []string {
	tb.t.Helper()
	output, err := lake.Script(tb.t.Context(), tb.name, strings.Join(script, "\n"))
	must(tb.t, err)
	return output
}

func (tb *table) weft(args ...string) rig.Ran {
	return rig.New(tb.t, nil, nil, &program).Weft(tb.t, append(args, "--state-dir", tb.state)...)
}

func (tb *table) copyFrom(source *table, flags ...string) rig.Ran {
	return tb.weft(append([]string{"copy", source.url(), tb.url()}, flags...)...)
}

func (tb *table) diff(source *table, flags ...string) rig.Ran {
	return rig.New(tb.t, nil, nil, &program).Weft(tb.t, append([]string{"diff", source.url(), tb.url()}, flags...)...)
}

// read returns the rows that weft reads, as JSON arrays.
func (tb *table) read(flags ...string) (rows []string) {
	tb.t.Helper()
	file := filepath.Join(tb.t.TempDir(), "rows.jsonl")
	tb.weft(append([]string{"copy", tb.url(), file}, flags...)...).Want(tb.t, 0)
	text, err := os.ReadFile(file)
	must(tb.t, err)
	for line := range strings.Lines(string(text)) {
		rows = append(rows, gjson.Get(line, "@values").Raw)
	}
	return rows
}

// javaFinds expects these rows, also with a filter for each value.
func (tb *table) javaFinds(rows ...string) {
	tb.t.Helper()
	sameRows(tb.t, "Java", tb.java("read", "filters"), rows)
}

// has is javaFinds for values that weft spells as Java does. It lets weft read them too.
func (tb *table) has(rows ...string) {
	tb.t.Helper()
	tb.javaFinds(rows...)
	sameRows(tb.t, "weft", tb.read(), rows)
}

// pyIcebergScript compares pairs of tables, and looks for each value of the second with a filter.
const pyIcebergScript = `
import sys
from pyiceberg.catalog import load_catalog
from pyiceberg.expressions import EqualTo, IsNaN, IsNull

catalog = load_catalog("lake", type="rest", uri=sys.argv[1])
tables = [catalog.load_table(name) for name in sys.argv[2:]]
for source, target in zip(tables[::2], tables[1::2]):
    want, got = (sorted(t.scan().to_arrow().to_pylist(), key=repr) for t in (source, target))
    assert got and repr(got) == repr(want), (got, want)
    for field in target.schema().fields:
        values = [row[field.name] for row in got]
        if not field.field_type.is_primitive or str(field.field_type) == "uuid":  # pyarrow cannot compare UUIDs
            continue
        for v in set(values):
            test = IsNull(field.name) if v is None else IsNaN(field.name) if v != v else EqualTo(field.name, v)
            assert len(target.scan(test, (field.name,)).to_arrow()) == values.count(v), (target.name(), test)
`

func pyIcebergFindsEqual(t *testing.T, sourcesAndTargets ...string) {
	t.Helper()
	python, err := cluster.PyIceberg(t.Context())
	must(t, err)
	cmd := exec.CommandContext(t.Context(), python, append([]string{"-c", pyIcebergScript, lake.URL}, sourcesAndTargets...)...)
	cmd.Env = []string{"HOME=" + t.TempDir()}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("PyIceberg: %v\n%s", err, output)
	}
}
