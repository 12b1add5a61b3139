package verify_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// written returns a run of three splits. Its rows are in a table, except those in lost.
func written(t *testing.T, lost ...int64) (*enginetest.Fixture, verify.Options) {
	t.Helper()
	fixture := &enginetest.Fixture{FS: mem.New(mem.Options{}), Splits: 3, Rows: 400, Database: &enginetest.Database{}}
	registry, err := plugins.NewRegistry(fixture.Plugin())
	if err != nil {
		t.Fatal(err)
	}
	o := verify.Options{Spec: fixture.Spec(1), Run: "r", Registry: registry, Plan: &job.Plan{Run: "r", Columns: enginetest.Columns(), Target: enginetest.Columns()}}
	gone := make(map[int64]bool)
	for _, id := range lost {
		gone[id] = true
	}
	for split := range fixture.Splits {
		o.Plan.Splits = append(o.Plan.Splits, plugins.Split{ID: split})
		b := plugins.NewBatch(enginetest.Columns())
		for row := range fixture.Rows {
			id := int64(split*enginetest.SplitStride + row)
			b.Columns[0].AppendInt(id)
			b.Columns[1].AppendString(enginetest.Name(id))
			b.EndRow(1)
			if !gone[id] {
				fixture.Database.Forge(id)
			}
		}
		m := plugins.Manifest{Split: split, Unit: plugins.Unit{Last: true, Counters: plugins.Counters{RowsRead: int64(fixture.Rows), RowsWritten: int64(fixture.Rows)}}}
		for _, h := range plugins.HashRows(nil, b) {
			m.Hash += h
		}
		o.Units = append(o.Units, m)
	}
	return fixture, o
}

func TestTableAgrees(t *testing.T) {
	_, o := written(t)
	report, err := verify.Run(t.Context(), o)
	if err != nil || report.Rows != 1200 || len(report.Mismatches) != 0 {
		t.Errorf("%+v, %v", report, err)
	}
}

// The report names the rows that only one side has.
func TestTableDiffers(t *testing.T) {
	fixture, o := written(t, 7, enginetest.SplitStride+8)
	fixture.Database.Forge(7 + 2*enginetest.SplitStride) // now the table has this row twice
	report, err := verify.Run(t.Context(), o)
	if err != nil || len(report.Mismatches) != 1 {
		t.Fatalf("%+v, %v", report, err)
	}
	m := report.Mismatches[0]
	var rows []string
	for _, d := range m.Rows {
		rows = append(rows, d.In+" "+d.Row)
	}
	if m.Written != 1200 || m.Found != 1199 || m.Unexplained != "" || len(rows) != 3 {
		t.Errorf("%+v", m)
	}
	for i, want := range []string{`source {"id":"7"`, `source {"id":"1000008"`, `target {"id":"2000007"`} {
		if i < len(rows) && !strings.HasPrefix(rows[i], want) {
			t.Errorf("row %d is %s, want %s", i, rows[i], want)
		}
	}
}

// If all rows are missing, the report shows only the first ones.
func TestEmptiedTable(t *testing.T) {
	var all []int64
	for split := range int64(3) {
		for row := range int64(400) {
			all = append(all, split*enginetest.SplitStride+row)
		}
	}
	_, o := written(t, all...)
	report, err := verify.Run(t.Context(), o)
	if err != nil || len(report.Mismatches) != 1 || len(report.Mismatches[0].Rows) != verify.MaxRows {
		t.Errorf("%+v, %v", report, err)
	}
}

func TestUnreadableTable(t *testing.T) {
	_, o := written(t)
	o.Unreadable = fmt.Errorf("others wrote there: %w", plugins.ErrNotReadable).Error()
	if _, err := verify.Run(t.Context(), o); err == nil || strings.Count(fmt.Sprint(err), o.Unreadable) != 1 || strings.Count(fmt.Sprint(err), plugins.ErrNotReadable.Error()) != 1 {
		t.Errorf("%v, want the reason, once", err)
	}
}
