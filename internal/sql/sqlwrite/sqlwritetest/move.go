package sqlwritetest

import (
	"errors"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/plugins"
)

// Move writes a batch of columns as a whole run, closes the writer, and returns the rows
// that were refused.
func Move(t testing.TB, w *sqltarget.Writer, columns []plugins.Column, b *plugins.Batch) []plugins.RowError {
	t.Helper()
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	defer w.Close()
	target, found, err := w.Map(ctx, columns)
	if err != nil || target == nil {
		t.Fatal(err, found)
	}
	must(w.Prepare(ctx))
	must(w.Fence(ctx, 1, nil))
	_, err = w.Open(ctx, plugins.Attempt{Run: w.Setup.Run, Generation: 1, Number: 1, Columns: columns, Target: target})
	must(err)
	var refused *plugins.RowErrors
	if err := w.Write(ctx, b); !errors.As(err, &refused) {
		must(err)
		refused = &plugins.RowErrors{}
	}
	m, err := w.Seal(ctx, plugins.Unit{})
	must(err)
	ops, err := w.Plan(ctx, []plugins.Manifest{m})
	must(err)
	for _, op := range ops {
		must(w.Apply(ctx, op))
	}
	return refused.Rows
}
