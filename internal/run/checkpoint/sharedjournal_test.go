package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// sharingRun is a run whose first master has a shared journal.
type sharingRun struct {
	t      *testing.T
	store  *mem.FS
	client *mem.FS // of that master
	files  *faulty.FS
	gate   *gatedFS
	folder Folder
	shared *SharedJournal
}

// gatedFS holds back the renames of a shared journal while its gate is set and open.
type gatedFS struct {
	fsys.FS
	gate chan struct{}
}

func (g *gatedFS) RenameNoReplace(ctx context.Context, from, to string) error {
	if g.gate != nil && strings.Contains(to, "/shared/") {
		<-g.gate
	}
	return g.FS.RenameNoReplace(ctx, from, to)
}

func newSharingRun(t *testing.T) *sharingRun {
	r := &sharingRun{t: t, store: mem.New(mem.Options{Leases: true})}
	r.client = r.store.Client()
	r.gate = &gatedFS{FS: r.client}
	r.files = faulty.Wrap(r.gate)
	r.folder = newFolder(t, r.files)
	parent, _ := mustOpen(t, r.folder)
	shared, err := parent.ShareWithTables(t.Context())
	if err = errors.Join(err, r.folder.PutTables(t.Context(), new(TableList))); err != nil || shared == nil {
		t.Fatalf("no shared journal: %v", err)
	}
	t.Cleanup(shared.Close)
	r.shared = shared
	return r
}

// own returns the folder of a table as the first master sees it, and other as any other process does.
func (r *sharingRun) own(table string) Folder {
	return r.shared.For(r.folder.Table(job.TableRun("r", table)))
}

func (r *sharingRun) other(table string) Folder {
	return Folder{FS: r.store.Client(), Dir: r.own(table).Dir}
}

func (r *sharingRun) begin(table string) *Journal {
	r.t.Helper()
	if err := r.own(table).CreateForTable(r.t.Context(), nil); err != nil {
		r.t.Fatal(err)
	}
	j, _ := mustOpen(r.t, r.own(table))
	return j
}

// stepsOfTable are the writes of a small table.
func stepsOfTable(ctx context.Context, j *Journal) []func() error {
	return []func() error{
		func() error { return j.PutPlan(ctx, &job.Plan{Run: "planned"}, new(Splits)) },
		func() error { return j.Append(ctx, Record{Prepared: true}) },
		func() error { return j.Append(ctx, unitOf(0, 0)) },
		func() error { return j.Append(ctx, Record{Committing: true}) },
		func() error { return j.PutCommit(ctx, &Commit{Generation: 1}) },
		func() error { return j.PutResult(ctx, &job.Result{State: job.StateSucceeded}) },
	}
}

// doSteps returns the number of steps that were confirmed.
func doSteps(steps []func() error) (int, error) {
	for i, step := range steps {
		if err := step(); err != nil {
			return i, err
		}
	}
	return len(steps), nil
}

// storedSteps counts the stepsOfTable that a reader finds. None may follow a missing one.
func storedSteps(t *testing.T, f Folder) (n int) {
	t.Helper()
	ctx := t.Context()
	has := func(_ any, err error) bool {
		if ignoreAbsent(err) != nil {
			t.Fatal(err)
		}
		return err == nil
	}
	state, err := ReadState(ctx, f)
	if err != nil {
		t.Fatal(err)
	}
	found := []bool{has(f.PlanWithoutSplits(ctx)), state.Prepared, state.UnitCount() == 1, state.Committing, has(f.Commit(ctx)), has(f.Result(ctx))}
	for i, isThere := range found {
		if isThere && i > n {
			t.Errorf("the steps have a gap: %v", found)
		} else if isThere {
			n++
		}
	}
	if isUnfinished, err := f.UnfinishedCommit(ctx); isUnfinished != (n == 5) || err != nil {
		t.Errorf("after %d steps the commit is unfinished: %t, %v", n, isUnfinished, err)
	}
	return n
}

func (r *sharingRun) sharedFiles() []fsys.Info {
	entries, err := r.store.List(r.t.Context(), r.shared.index.dir)
	if err != nil {
		r.t.Fatal(err)
	}
	return entries
}

func TestWaitingTablesShareOneWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newSharingRun(t)
		r.gate.gate = make(chan struct{})
		var tables sync.WaitGroup
		for i := range 20 {
			j := r.begin(fmt.Sprint(i))
			tables.Go(func() { mustAppend(t, j, unitOf(i, 0)) })
			synctest.Wait()
		}
		close(r.gate.gate)
		tables.Wait()
		if files := r.sharedFiles(); len(files) != 2 {
			t.Errorf("20 records are in %d files", len(files))
		}
		for i := range 20 {
			if state, err := ReadState(t.Context(), r.other(fmt.Sprint(i))); err != nil || state.UnitCount() != 1 || state.Split(i).Units != 1 {
				t.Errorf("table %d has %+v, %v", i, state, err)
			}
		}
	})
}

func TestReaderFollowsASharedJournal(t *testing.T) {
	r := newSharingRun(t)
	steps, reader := stepsOfTable(t.Context(), r.begin("a")), r.other("a")
	for i, step := range steps {
		if err := step(); err != nil || storedSteps(t, reader) != i+1 || storedSteps(t, r.own("a")) != i+1 {
			t.Fatalf("step %d is missing: %v", i, err)
		}
	}
	if entries, err := r.store.List(t.Context(), reader.Dir); len(entries) != 1 {
		t.Errorf("the folder of the table has %+v, %v", entries, err)
	}

	ctx, root := t.Context(), reader.Root()
	if err := errors.Join(r.folder.PutSpec(ctx, new(job.Spec)), root.PackRun(ctx, "r"), root.Run("r").Remove(ctx), root.UnpackRun(ctx, "r")); err != nil {
		t.Fatal(err)
	}
	if n := storedSteps(t, r.other("a")); n != len(steps) {
		t.Errorf("the unpacked run has %d steps", n)
	}
}

func TestSharedWritesSurviveEachCrashAndLostAnswer(t *testing.T) {
	const mostOperations = 6 * 3
	for k := 1; k <= mostOperations; k++ {
		for _, when := range []faulty.When{faulty.Before, faulty.After} {
			for _, dies := range []bool{true, false} {
				r := newSharingRun(t)
				steps := stepsOfTable(t.Context(), r.begin("a"))
				rule := faulty.Rule{DurableNth: r.files.Durable() + k, When: when, Err: fsys.ErrOutcomeUnknown}
				if dies {
					rule.Dead, rule.Do = true, r.client.Crash
				}
				r.files.Add(rule)
				confirmed, err := doSteps(steps)
				if (err != nil) != dies {
					t.Fatalf("operation %d, %v: %v", k, when, err)
				}
				mustOpen(t, r.other("a"))
				if n := storedSteps(t, r.other("a")); n < confirmed || n > confirmed+1 {
					t.Errorf("operation %d, %v: %d steps were confirmed, and %d are stored", k, when, confirmed, n)
				}
			}
		}
	}
}

func TestSuccessorFencesOneTableOfASharedJournal(t *testing.T) {
	for done := range 6 {
		r := newSharingRun(t)
		a, b := stepsOfTable(t.Context(), r.begin("a")), stepsOfTable(t.Context(), r.begin("b"))
		if _, err := doSteps(append(a[:done:done], b[:done]...)); err != nil {
			t.Fatal(err)
		}
		if _, state := mustOpen(t, r.other("a")); state.Generations != 2 || state.IsNew {
			t.Errorf("the successor has the state %+v", state)
		}
		for _, step := range a[done:] {
			if err := step(); !errors.Is(err, ErrFenced) {
				t.Errorf("after %d steps the old generation gets %v", done, err)
			}
		}
		if _, err := doSteps(b[done:]); err != nil {
			t.Errorf("after %d steps the other table gets %v", done, err)
		}
		mustOpen(t, r.other("a"))
		if ofA, ofB := storedSteps(t, r.other("a")), storedSteps(t, r.other("b")); ofA != done || ofB != len(b) {
			t.Errorf("after %d steps the tables have %d and %d", done, ofA, ofB)
		}
	}
}

func TestSharedWriteThatIsUnderWayIsFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newSharingRun(t)
		j := r.begin("a")
		r.gate.gate = make(chan struct{})
		answer := make(chan error)
		go func() { answer <- j.PutCommit(t.Context(), new(Commit)) }()
		synctest.Wait()
		mustOpen(t, r.other("a"))
		close(r.gate.gate)
		if err := <-answer; !errors.Is(err, ErrFenced) || storedSteps(t, r.other("a")) != 0 {
			t.Errorf("the late write gets %v", err)
		}
	})
}

func TestMasterAwaitsAnAbandonedWriteOfItsOwnTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newSharingRun(t)
		j := r.begin("a")
		r.gate.gate = make(chan struct{})
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := j.Append(ctx, unitOf(0, 0)); !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		opened := make(chan *State)
		go func() {
			_, state := mustOpen(t, r.own("a"))
			opened <- state
		}()
		synctest.Wait()
		close(r.gate.gate)
		if state := <-opened; state.UnitCount() != 1 {
			t.Errorf("the next generation has the state %+v", state)
		}
		mustAppend(t, r.begin("b"), unitOf(0, 0))
		if files := r.sharedFiles(); len(files) != 2 || files[1].Size == 0 {
			t.Errorf("the shared journal has not gone on: %+v", files)
		}
	})
}

func TestTablesGoOnAfterAFailedSharedWrite(t *testing.T) {
	r := newSharingRun(t)
	a, b := r.begin("a"), r.begin("b")
	isDown := true
	r.files.Add(faulty.Rule{When: faulty.After, IgnoresFailure: true, Kinds: []faulty.Kind{faulty.RenameNoReplace, faulty.Stat},
		Match: func(faulty.Op) bool { return isDown }})
	if err := a.Append(t.Context(), unitOf(0, 0)); !errors.Is(err, faulty.ErrInjected) {
		t.Fatal(err)
	}
	isDown = false
	if _, state := mustOpen(t, r.own("a")); state.UnitCount() != 1 {
		t.Errorf("the master misses the record whose answer was lost: %+v", state)
	}
	if n, err := doSteps(stepsOfTable(t.Context(), b)); err != nil || storedSteps(t, r.other("b")) != n {
		t.Errorf("the other table gets %v", err)
	}
}

func TestLargeTableLeavesTheSharedJournal(t *testing.T) {
	for _, units := range []int{3, compactAfter + 3} {
		r := newSharingRun(t)
		j := r.begin("a")
		for i := range units {
			unit := unitOf(0, i)
			if i == 1 && units < compactAfter {
				unit.Unit.Files = []plugins.File{{Path: strings.Repeat("x", maxSharedBytes)}}
			}
			mustAppend(t, j, unit)
		}
		if shared := len(r.sharedFiles()); shared > units-2 {
			t.Errorf("%d of %d records are shared", shared, units)
		}
		for range 2 {
			next, state := mustOpen(t, r.other("a"))
			if err := next.Compact(t.Context()); state.UnitCount() != units || err != nil {
				t.Errorf("a successor has %d of %d units: %v", state.UnitCount(), units, err)
			}
		}
		if err := j.Append(t.Context(), unitOf(0, units)); !errors.Is(err, ErrFenced) {
			t.Errorf("the old generation gets %v", err)
		}
	}
}

func TestOneTableOfASharedJournalStartsAgain(t *testing.T) {
	keep := func(context.Context, int64) error { return nil }
	for name, c := range map[string]struct {
		steps   int
		restart func(context.Context, *sharingRun, *Journal) error
		want    error
	}{
		"from scratch": {4, func(ctx context.Context, r *sharingRun, _ *Journal) error {
			_, err := StartOver(ctx, r.other("a"), "test", keep)
			return err
		}, nil},
		"from scratch in the commit": {5, func(ctx context.Context, r *sharingRun, _ *Journal) error {
			_, err := StartOver(ctx, r.other("a"), "test", keep)
			return err
		}, ErrCommitBegun},
		"again": {6, func(ctx context.Context, r *sharingRun, _ *Journal) error {
			_, err := StartAgain(ctx, r.other("a"), "test")
			return err
		}, nil},
		"with a new plan": {3, func(ctx context.Context, _ *sharingRun, j *Journal) error {
			outdating := j.Outdate(ctx, new(job.Plan))
			_, err := j.Reopen(ctx, "test")
			return errors.Join(outdating, err)
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := newSharingRun(t)
			j := r.begin("a")
			if _, err := doSteps(append(stepsOfTable(t.Context(), j)[:c.steps], stepsOfTable(t.Context(), r.begin("b"))...)); err != nil {
				t.Fatal(err)
			}
			left := 0
			if c.want != nil {
				left = c.steps
			}
			if err := c.restart(t.Context(), r, j); !errors.Is(err, c.want) {
				t.Fatal(err)
			}
			if ofA, ofB := storedSteps(t, r.other("a")), storedSteps(t, r.other("b")); ofA != left || ofB != 6 {
				t.Errorf("the tables have %d and %d steps", ofA, ofB)
			}
		})
	}
}

func TestDamagedSharedJournalIsRefused(t *testing.T) {
	for name, damage := range map[string]func(context.Context, fsys.FS, string) error{
		"missing": func(ctx context.Context, files fsys.FS, name string) error { return files.Remove(ctx, name) },
		"emptied": func(ctx context.Context, files fsys.FS, name string) error {
			return fsys.ReplaceFile(ctx, files, name, nil, filePerm)
		},
		"cut": func(ctx context.Context, files fsys.FS, name string) error {
			data, err := fsys.ReadFile(ctx, files, name, maxFileBytes)
			return errors.Join(err, fsys.ReplaceFile(ctx, files, name, data[:len(data)-1], filePerm))
		},
	} {
		r := newSharingRun(t)
		_, err := doSteps(stepsOfTable(t.Context(), r.begin("a")))
		if err := errors.Join(err, damage(t.Context(), r.store, path.Join(r.shared.index.dir, fileName(3)))); err != nil {
			t.Fatal(err)
		}
		_, _, opening := Open(t.Context(), r.other("a"), "test")
		_, reading := r.other("a").Commit(t.Context())
		if !errors.Is(opening, ErrCorrupt) || !errors.Is(reading, ErrCorrupt) || errors.Is(reading, fs.ErrNotExist) {
			t.Errorf("%s: %v; %v", name, opening, reading)
		}
	}
}

func TestOnlyTheFirstMasterOnHDFSShares(t *testing.T) {
	second := newFolder(t, mem.New(mem.Options{Leases: true}))
	mustOpen(t, second)
	for _, f := range []Folder{second, newFolder(t, mem.New(mem.Options{}))} {
		j, _ := mustOpen(t, f)
		if shared, err := j.ShareWithTables(t.Context()); shared != nil || err != nil {
			t.Errorf("generation %d shares: %v", j.Generation(), err)
		}
	}
}
