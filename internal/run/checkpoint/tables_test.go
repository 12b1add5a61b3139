package checkpoint

import (
	"errors"
	"io/fs"
	"path"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// newTableFolder returns the folder of the table orders, in a run that also has the table items.
func newTableFolder(t *testing.T, files fsys.FS) (run, table Folder) {
	t.Helper()
	run = newFolder(t, files)
	list := &TableList{Tables: []job.Table{{Name: "items"}, {Name: "orders", Target: "dw.orders"}}}
	table = run.Table(job.TableRun("r", "orders"))
	if err := errors.Join(run.PutTables(t.Context(), list), table.CreateForTable(t.Context(), &list.Tables[1])); err != nil {
		t.Fatal(err)
	}
	return run, table
}

func mustAppend(t *testing.T, j *Journal, records ...Record) {
	t.Helper()
	for _, r := range records {
		if err := j.Append(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
}

func journalFiles(t *testing.T, f Folder, generation int64) []fsys.Info {
	t.Helper()
	files, err := f.FS.List(t.Context(), path.Join(f.Dir, liveJournals.Name(generation)))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestOnlyAnUnusedTableIsNew(t *testing.T) {
	_, f := newTableFolder(t, mem.New(mem.Options{Leases: true}))
	if _, state := mustOpen(t, f); !state.IsNew {
		t.Error("the first generation has not found the folder new")
	}
	if _, state := mustOpen(t, f); state.IsNew {
		t.Error("the second generation has found the folder new")
	}

	_, f = newTableFolder(t, mem.New(mem.Options{Leases: true}))
	if err := f.PutPlan(t.Context(), new(job.Plan)); err != nil {
		t.Fatal(err)
	}
	if _, _, err := Open(t.Context(), f, "test"); !errors.Is(err, ErrCorrupt) {
		t.Errorf("a plan without a journal gives %v", err)
	}
}

func TestShortRecordsOfATableAreInNames(t *testing.T) {
	store := mem.New(mem.Options{Leases: true})
	_, f := newTableFolder(t, store.Client())
	lossy := f
	lossy.FS = faulty.Wrap(f.FS, faulty.Rule{Kinds: []faulty.Kind{faulty.Close}, When: faulty.After, Nth: 1, Name: "*.j", Err: fsys.ErrOutcomeUnknown})
	old, _ := mustOpen(t, lossy)
	mustAppend(t, old, Record{Prepared: true}, unitOf(0, 0), Record{Committing: true})
	files := journalFiles(t, f, 1)
	if len(files) != 4 || files[0].Size+files[1].Size+files[3].Size > 0 || files[2].Size == 0 { // the first record was written twice
		t.Fatalf("the journal has the files %+v", files)
	}

	f.FS = store.Client()
	_, state := mustOpen(t, f)
	if !state.Prepared || !state.Committing || state.UnitCount() != 1 {
		t.Errorf("the successor has the state %+v", state)
	}
	if err := old.Append(t.Context(), Record{Committing: true}); !errors.Is(err, ErrFenced) {
		t.Errorf("the replaced master has got %v", err)
	}
}

func TestImageReplacesRecordsInNames(t *testing.T) {
	_, f := newTableFolder(t, mem.New(mem.Options{Leases: true}))
	journal, _ := mustOpen(t, f)
	mustAppend(t, journal, Record{Prepared: true})
	for sequence := range compactAfter - 1 {
		mustAppend(t, journal, unitOf(0, sequence))
	}
	if files := journalFiles(t, f, 1); len(files) != 1 {
		t.Errorf("the image has left the files %+v", files)
	}
	if _, state := mustOpen(t, f); !state.Prepared || state.UnitCount() != compactAfter-1 {
		t.Errorf("the successor has the state %+v", state)
	}
}

func TestDamagedRecordInANameIsRefused(t *testing.T) {
	for _, end := range []string{".j", "00.j", "zz.j"} {
		_, f := newTableFolder(t, mem.New(mem.Options{Leases: true}))
		journal, _ := mustOpen(t, f)
		mustAppend(t, journal, Record{Prepared: true})
		name := path.Join(f.Dir, liveJournals.Name(1), journalFiles(t, f, 1)[0].Name)
		if err := f.FS.Rename(t.Context(), name, strings.TrimSuffix(name, "7d.j")+end); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadState(t.Context(), f); !errors.Is(err, ErrCorrupt) {
			t.Errorf("a name that ends with %s gives %v", end, err)
		}
	}
}

func TestTableComesFromTheListUnlessItsFolderHasIt(t *testing.T) {
	run, f := newTableFolder(t, mem.New(mem.Options{}))
	if table, err := f.storedTable(t.Context(), run); err != nil || table.Target != "dw.orders" {
		t.Errorf("the list gives %+v, %v", table, err)
	}
	if _, err := run.Table(job.TableRun("r", "items")).storedTable(t.Context(), run); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a table that has not begun gives %v", err)
	}
	if err := f.put(t.Context(), tableName, &job.Table{Name: "orders", Target: "old.orders"}); err != nil { // as weft 0.8.0 does
		t.Fatal(err)
	}
	if table, err := f.storedTable(t.Context(), run); err != nil || table.Target != "old.orders" {
		t.Errorf("the folder gives %+v, %v", table, err)
	}
}
