package checkpoint

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"math/rand/v2"
	"path"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// metered counts the bytes that go through the files of a file system.
type metered struct {
	fsys.FS
	read, written atomic.Int64
}

type meteredFile struct {
	fsys.File
	m *metered
}

func (m *metered) Open(ctx context.Context, name string) (fsys.File, error) {
	f, err := m.FS.Open(ctx, name)
	return meteredFile{f, m}, err
}

func (m *metered) CreateExclusive(ctx context.Context, name string, perm fs.FileMode) (fsys.File, error) {
	f, err := m.FS.CreateExclusive(ctx, name, perm)
	return meteredFile{f, m}, err
}

func (f meteredFile) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	f.m.read.Add(int64(n))
	return n, err
}

func (f meteredFile) Write(p []byte) (int, error) {
	f.m.written.Add(int64(len(p)))
	return f.File.Write(p)
}

// appendLarge appends units in one file each, from the split first on. Each has 64 KiB that cannot be compressed.
func appendLarge(t *testing.T, j *Journal, first, n int) (units []plugins.Manifest) {
	t.Helper()
	noise := make([]byte, 64<<10)
	for split := first; split < first+n; split++ {
		_, _ = rand.NewChaCha8([32]byte{byte(split), byte(split >> 8)}).Read(noise)
		r := unitOf(split, 0)
		r.Unit.Hash, r.Unit.Store = uint64(split), fmt.Sprintf("%x", noise)
		if err := j.Append(t.Context(), r); err != nil {
			t.Fatal(err)
		}
		units = append(units, *r.Unit)
	}
	return units
}

func TestLargeJournalSurvivesGenerations(t *testing.T) {
	for name, store := range map[string]fsys.FS{"files": mem.New(mem.Options{Leases: true}), "objects": mem.NewBucket(mem.BucketOptions{})} {
		f := newFolder(t, store)
		var want []plugins.Manifest
		for _, n := range []int{200, 3, 70, 0} { // the second generation writes no image; that of the third is an upload
			j, state := mustOpen(t, f)
			if err := j.Compact(t.Context()); err != nil {
				t.Fatal(err)
			}
			if hash := uint64(len(want) * (len(want) - 1) / 2); len(want) > 0 && !reflect.DeepEqual(want, state.Units(1000)) || len(state.Splits) != len(want) || j.Hash() != hash {
				t.Fatalf("%s: generation %d has %d splits and the hash %d, want %d and %d", name, j.Generation(), len(state.Splits), j.Hash(), len(want), hash)
			}
			if want = append(want, appendLarge(t, j, len(want), n)...); !reflect.DeepEqual(want, j.Units()) {
				t.Fatalf("%s: generation %d has other units than it has loaded and appended", name, j.Generation())
			}
		}
		if left, err := fsys.Exists(t.Context(), store, path.Join(f.Dir, fencedJournals.Name(1))); left || err != nil {
			t.Errorf("%s: the journal of the first generation is left (%v)", name, err)
		}
	}
}

func TestImagesCostALimitedAmountForEachFile(t *testing.T) {
	store := &metered{FS: mem.New(mem.Options{Leases: true})}
	j, _ := mustOpen(t, newFolder(t, store))
	const files, fileBytes = 800, 129 << 10
	appendLarge(t, j, 0, files)
	if each := store.written.Load() / files; each > fileBytes+2*imageBytesPerFile {
		t.Errorf("%d bytes were written for each file of %d bytes", each, fileBytes)
	}
}

// Without the skimmer a successor is right, but slow. So a new field of a manifest must not keep it from its work.
func TestSkimmerAgreesWithJSON(t *testing.T) {
	for _, position := range []plugins.Position{"", "7", `["a\\","b\""]`, "<ü>\n\x00", `","last":true`, `\`, plugins.Position(strings.Repeat("x", 200))} {
		want := plugins.Manifest{Split: 5, Number: 6, Unit: plugins.Unit{Sequence: 4, Position: position, Last: len(position)%2 == 0, Hash: math.MaxUint64,
			Counters: plugins.Counters{RowsRead: 1, RowsWritten: 2, RowsDirty: 3, RowsFiltered: -4, BytesRead: math.MaxInt64, BytesWritten: 6}}}
		stored := want
		stored.Generation, stored.Snapshot, stored.Files = 9, string(position), []plugins.File{{Path: `,"split":1`}}
		var got plugins.Manifest
		if text := must(json.Marshal(Record{Unit: &stored})); !skimUnit(text, &got) || !reflect.DeepEqual(want, got) {
			t.Errorf("%s is skimmed as %+v", text, got)
		}
		var split plugins.Split
		if text := must(json.Marshal(plugins.Split{ID: 3, Label: string(position), Rows: -1, Data: []byte(`{"rows":2}`)})); !skimSplit(text, &split) || split.ID != 3 || split.Rows != -1 {
			t.Errorf("%s is skimmed as %+v", text, split)
		}
	}
	noted := unitOf(1, 0)
	noted.Unit.Notes = &plugins.Notes{}
	for _, r := range []Record{{Prepared: true}, noted} {
		if skimUnit(must(json.Marshal(r)), new(plugins.Manifest)) {
			t.Errorf("%+v is skimmed", r)
		}
	}
}

func TestPlanIsReadInEachForm(t *testing.T) {
	plan := &job.Plan{Run: "r", Until: "9", Inferred: []byte(`{"splits":[1]}`)}
	for id := range 1000 {
		plan.Splits = append(plan.Splits, plugins.Split{ID: id, Label: fmt.Sprintf("a\n%d < b", id), Rows: int64(id - 1), Data: fmt.Appendf(nil, `"%0*d"`, id%7*id%3000, id)})
	}
	head := *plan
	head.Splits = nil
	for name, text := range map[string][]byte{"today": nil, "one line": must(json.Marshal(plan)), "indented": must(json.MarshalIndent(&job.Plan{Run: "r", Until: "9", Splits: plan.Splits}, "", " "))} {
		store := &metered{FS: mem.New(mem.Options{})}
		f, err := newFolder(t, store), error(nil)
		if text == nil {
			err = f.PutPlan(t.Context(), plan)
		} else {
			err = fsys.WriteFileOnce(t.Context(), store, path.Join(f.Dir, planName), text, filePerm)
		}
		if err != nil {
			t.Fatal(err)
		}
		short, err := f.PlanWithoutSplits(t.Context())
		if err != nil || short.Until != "9" || short.Splits != nil || text == nil && (store.read.Load() > 2*readBytes || !reflect.DeepEqual(&head, short)) {
			t.Errorf("%s: without splits: %+v, %v, after %d bytes", name, short, err, store.read.Load())
		}
		if whole, err := f.Plan(t.Context()); err != nil || !reflect.DeepEqual(plan.Splits, whole.Splits) {
			t.Errorf("%s: the whole plan differs (%v)", name, err)
		}
		_, splits, err := f.PackedPlan(t.Context())
		if err != nil || splits.Len() != len(plan.Splits) {
			t.Fatalf("%s: %v, or another number of splits", name, err)
		}
		for id, want := range plan.Splits {
			if got := splits.At(id); !reflect.DeepEqual(want, got) || splits.Rows(id) != want.Rows {
				t.Fatalf("%s: split %d is %+v", name, id, got)
			}
		}
	}
}

func TestDamagedSplitsAreRefused(t *testing.T) {
	const first = `{"run":"r","splits":[` + "\n" + `{"id":0,"label":"","rows":1},` + "\n"
	for _, rest := range []string{"", `{"id":1,"label":"","rows":1}`, `{"id":2,"label":"","rows":1}` + "\n]}", `{"id":1,"label":"","rows":1,"data":{}` + "\n]}"} {
		f := newFolder(t, mem.New(mem.Options{}))
		if err := fsys.WriteFileOnce(t.Context(), f.FS, path.Join(f.Dir, planName), []byte(first+rest), filePerm); err != nil {
			t.Fatal(err)
		}
		if _, _, err := f.PackedPlan(t.Context()); !errors.Is(err, ErrCorrupt) {
			t.Errorf("a plan that ends with %q: %v, want ErrCorrupt", rest, err)
		}
	}
}

func TestDoneSplitsArePackedWithoutLoss(t *testing.T) {
	const splits = maxUnpacked + 100
	state := &State{Splits: map[int]*SplitState{}}
	last := func(id int) Record {
		r := unitOf(id, 0)
		r.Unit.Last, r.Unit.Counters.BytesWritten = true, int64(id)
		return r
	}
	for id := range splits {
		must(0, state.apply(last(id)))
	}
	must(0, state.apply(Record{Adopted: &Adopted{Generation: 2, Attempts: []job.AttemptID{{Split: splits - 1, Number: 1}}}}))
	known := 0
	for id, got := range state.KnownSplits() {
		want := SplitState{Units: 1, Position: "1", Attempts: 1, HasLast: true, Counters: last(id).Unit.Counters}
		if known++; got != want || state.Split(id) != want {
			t.Fatalf("split %d is %+v, want %+v", id, got, want)
		}
	}
	if known != splits || len(state.Splits) != maxUnpacked+1 {
		t.Errorf("%d splits, of which %d are not packed", known, len(state.Splits))
	}
	if state.apply(last(splits-2)) == nil {
		t.Error("a packed split takes its unit a second time")
	}
}

// A commit whose plan no successor can read must not begin.
func TestUnreadableCommitPlanIsRefused(t *testing.T) {
	defer func(limit int64) { maxFileBytes = limit }(maxFileBytes)
	maxFileBytes = 4096
	for _, store := range []fsys.FS{mem.New(mem.Options{}), mem.NewBucket(mem.BucketOptions{})} {
		f := newFolder(t, store)
		j, _ := mustOpen(t, f)
		err := j.PutCommit(t.Context(), &Commit{Generation: 1, Ops: make([]plugins.Op, 1000)})
		if _, read := f.Commit(t.Context()); plugins.ReasonOf(err) != job.ReasonCheckpoint || !errors.Is(read, fs.ErrNotExist) {
			t.Errorf("storing gave %v, and reading %v", err, read)
		}
	}
}
