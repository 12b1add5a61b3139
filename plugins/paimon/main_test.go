//go:build long

package paimon_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/plugins/paimon"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	judge   *cluster.Paimon
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	var err error
	if judge, err = cluster.StartPaimon(context.Background()); err != nil {
		log.Fatal(err)
	}
	code := m.Run()
	if err := errors.Join(program.Close(), judge.Close()); err != nil {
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

// table is shop.t in a warehouse of its own.
type table struct {
	t                *testing.T
	warehouse, state string
}

// newTable runs a script of cluster.Paimon, which may create the table.
func newTable(t *testing.T, script ...string) *table {
	t.Helper()
	tb := &table{t, t.TempDir(), t.TempDir()}
	tb.java(script...)
	return tb
}

// pairs returns a table with the columns id and v.
func pairs(t *testing.T, options string, script ...string) *table {
	t.Helper()
	return newTable(t, append([]string{`create {"id":"BIGINT","v":"STRING"}, {` + options + `}`}, script...)...)
}

const fixed, dynamic = `"primary-key":"id","bucket":"3"`, `"primary-key":"id","dynamic-bucket.target-row-num":"4"`

// numbered returns the command that writes the ids from first to last.
func numbered(first, last int, v string) string {
	var rows []string
	for id := first; id <= last; id++ {
		rows = append(rows, fmt.Sprintf("[%d,%q]", id, v))
	}
	return "write " + strings.Join(rows, ",")
}

func (tb *table) url() string    { return "paimon+file://" + tb.warehouse + "/shop/t" }
func (tb *table) folder() string { return tb.warehouse + "/shop.db/t" }

func (tb *table) java(script ...string) []string {
	tb.t.Helper()
	output, err := judge.Script(tb.t.Context(), tb.folder(), script...)
	must(tb.t, err)
	return output
}

func (tb *table) weft(command string, source *table, flags ...string) rig.Ran {
	args := append([]string{command, source.url(), tb.url(), "--state-dir", tb.state}, flags...)
	return rig.New(tb.t, nil, nil, &program).Weft(tb.t, args...)
}

// equals expects the rows of another table, in files that Java finds correct.
func (tb *table) equals(other *table) {
	tb.t.Helper()
	sameRows(tb.t, "Java", tb.java("check", "read"), other.java("read"))
}

// isReadByWeft lets weft copy the table, and Java read both.
func (tb *table) isReadByWeft(flags ...string) *table {
	tb.t.Helper()
	copied := newTable(tb.t)
	copied.weft("copy", tb, flags...).Want(tb.t, 0)
	copied.equals(tb)
	return copied
}

var plugin = paimon.Plugin(func(fsys.Settings) (*fsys.Opener, error) {
	return fsys.NewOpener("", map[string]fsys.Connect{"file": local.Connect}), nil
}, nil)

func (tb *table) address() paimon.Address {
	return paimon.Address{Warehouse: "file://" + tb.warehouse, Database: "shop", Table: "t"}
}
