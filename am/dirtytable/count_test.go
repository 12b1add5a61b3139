package dirtytable

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/plugins"
)

func TestCausesCountEachRow(t *testing.T) {
	const five = "null in column b (2 rows), null in column a (1 row), null in column c (1 row), null in column d (1 row), null in column e (1 row)"
	for columns, want := range map[string]string{ // each letter is the column of one row
		"abbcde":   five,
		"abbcdef":  five + ", 1 other cause (1 row)",
		"abbcdefg": five + ", 2 other causes (2 rows)",
	} {
		ctx, store := t.Context(), mem.New(mem.Options{})
		if err := fsys.MkdirAll(ctx, store, "/dirty", 0o700); err != nil {
			t.Fatal(err)
		}
		attempt := plugins.Attempt{Run: "r1", Generation: 1, Number: 1}
		files := dirty.New(store, "/dirty", attempt)
		for _, column := range columns {
			if err := files.Add(ctx, dirty.Row{Stage: dirty.StageWrite, Column: string(column), Code: plugins.RowNull}); err != nil {
				t.Fatal(err)
			}
		}
		name, err := files.Close()
		if err != nil {
			t.Fatal(err)
		}
		got, err := Causes(ctx, store, "/dirty", []plugins.Manifest{plugins.ManifestOf(attempt, plugins.Unit{DirtyFile: name})})
		if err != nil || got != want {
			t.Errorf("the columns %s: got %q, %v; want %q", columns, got, err, want)
		}
	}
}
