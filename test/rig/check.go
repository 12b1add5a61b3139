package rig

import (
	"path"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/compare"
)

// Folder returns an HDFS folder for the package compare.
func (r *Rig) Folder(target string) compare.Folder {
	return compare.WebHDFS{Base: r.Hadoop.ActiveNNWeb(), Path: target, User: r.Hadoop.Superuser()}
}

// Equal checks that the folder has exactly the rows of the table, in the format of Text.
func (tb *Table) Equal(t testing.TB, folder compare.Folder) {
	t.Helper()
	tb.Compare(t, compare.Options{Folder: folder, Delimiter: "\x01", Escape: true, EscapeCRLF: true})
}

// Compare checks that a folder has exactly the rows of the table. It sets the source and the table in o.
func (tb *Table) Compare(t testing.TB, o compare.Options) compare.Report {
	t.Helper()
	o.DSN = tb.rig.DB.DSN(tb.Schema)
	if o.Table == "" {
		o.Table = tb.Name
	}
	report, err := compare.Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if !report.Equal() {
		t.Errorf("source and target differ:\n%s", report)
	}
	return report
}

// Succeeded checks that a run has moved this number of rows, and has left no work folder and no container.
func (r *Rig) Succeeded(t testing.TB, got Ran, target string, rows int64) Result {
	t.Helper()
	got.Want(t, 0)
	result := got.Result(t)
	if result.State != "SUCCEEDED" || result.RowsRead != rows || result.RowsWritten != rows || result.RowsDirty+result.RowsFiltered != 0 {
		t.Errorf("want %d rows read and written: %+v", rows, result)
	}
	if result.RowsRead != result.RowsWritten+result.RowsDirty+result.RowsFiltered {
		t.Errorf("rows read are not those written, dirty and filtered: %+v", result)
	}
	r.NothingLeft(t, target)
	if result.ApplicationID != "" {
		r.AwaitNoContainers(t, result.ApplicationID)
		if app := r.App(t, result.ApplicationID); app.State != "FINISHED" || app.FinalStatus != "SUCCEEDED" {
			t.Errorf("YARN says %+v", app)
		}
	}
	return result
}

// NothingLeft checks that no work folder of a run is left in the target or in its parent.
func (r *Rig) NothingLeft(t testing.TB, target string) {
	t.Helper()
	for _, dir := range []string{target, path.Dir(target)} {
		for _, name := range r.Names(t, dir) {
			if IsLeftover(name) {
				t.Errorf("%s is left in %s", name, dir)
			}
		}
	}
}

// NothingVisible checks that the target has no visible files.
func (r *Rig) NothingVisible(t testing.TB, target string) {
	t.Helper()
	if names := r.Visible(t, target); len(names) > 0 {
		t.Errorf("%s holds %v", target, names)
	}
}

// IsLeftover reports whether a path has a hidden name of weft that a finished run must remove. Records and ledgers stay.
func IsLeftover(name string) bool {
	return strings.Contains(name, ".weft") && !strings.Contains(name, ".weft-synced-") && !strings.Contains(name, ".weft-ledger")
}
