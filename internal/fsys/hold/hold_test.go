package hold_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

const dir = "/thing"

func take(t *testing.T, f fsys.FS, run string) *hold.Hold {
	t.Helper()
	h, err := hold.Take(t.Context(), f, dir, hold.Owner{Run: run, Process: "application_" + run})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func refused(t *testing.T, f fsys.FS, run, owner string) {
	t.Helper()
	_, err := hold.Take(t.Context(), f, dir, hold.Owner{Run: run})
	var taken *hold.TakenError
	if !errors.As(err, &taken) || !errors.Is(err, fsys.ErrLocked) || taken.Owner.Run != owner {
		t.Fatalf("run %s: %v; want that %s holds it", run, err, owner)
	}
}

func release(t *testing.T, h *hold.Hold) {
	t.Helper()
	for range 2 {
		if err := h.Release(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// One owner at a time, on file systems with locks and with leases; a release and a
// crash make room for the next one.
func TestOneOwner(t *testing.T) {
	for _, leases := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			first := mem.New(mem.Options{Leases: leases})
			second := first.Client()
			a := take(t, first, "a")
			refused(t, second, "b", "a")
			if owner, held, err := hold.Look(t.Context(), second, dir); err != nil || !held || owner.Run != "a" {
				t.Errorf("Look: %v %v %v", owner, held, err)
			}
			<-time.After(time.Hour)
			refused(t, second, "b", "a")
			release(t, a)
			if owner, held, err := hold.Look(t.Context(), second, dir); err != nil || held {
				t.Errorf("Look after the release: %v %v %v", owner, held, err)
			}
			start := time.Now()
			b := take(t, second, "b")
			if took := time.Since(start); took > time.Second {
				t.Errorf("a released thing was taken after %s", took)
			}
			second.Crash()
			third := first.Client()
			start = time.Now()
			c := take(t, third, "c")
			if took := time.Since(start); took > 2*time.Minute || leases && took < time.Minute {
				t.Errorf("taken over from a dead owner after %s", took)
			}
			if err := c.Check(t.Context()); err != nil {
				t.Error(err)
			}
			_ = b.Release(t.Context()) // ends its goroutine; the client is dead
			release(t, c)
		})
	}
}

// A run whose ApplicationMaster is replaced goes on at once with what it holds; the
// replaced one learns it.
func TestSameRunTakesOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := mem.New(mem.Options{Leases: true})
		old := take(t, f, "a")
		start := time.Now()
		young := take(t, f.Client(), "a")
		if time.Since(start) > time.Second {
			t.Errorf("taken after %s", time.Since(start))
		}
		if err := old.Check(t.Context()); !errors.Is(err, hold.ErrLost) {
			t.Errorf("the replaced owner: %v", err)
		}
		select {
		case <-old.Lost():
		case <-time.After(time.Minute):
			t.Error("the replaced owner was not told")
		}
		release(t, old)
		if err := young.Check(t.Context()); err != nil {
			t.Errorf("after the release by the replaced owner: %v", err)
		}
		refused(t, f.Client(), "b", "a")
		release(t, young)
	})
}

// Of many that want to replace a dead owner one succeeds.
func TestOneSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := mem.New(mem.Options{Leases: true})
		dead := take(t, f, "dead")
		f.Crash()
		results := make(chan *hold.Hold)
		for _, run := range []string{"a", "b", "c", "d"} {
			go func() {
				h, err := hold.Take(t.Context(), f.Client(), dir, hold.Owner{Run: run})
				if err != nil && !errors.Is(err, fsys.ErrLocked) {
					t.Error(err)
				}
				results <- h
			}()
		}
		winners := 0
		for range 4 {
			if h := <-results; h != nil {
				winners++
				defer release(t, h)
			}
		}
		if winners != 1 {
			t.Errorf("%d owners", winners)
		}
		_ = dead.Release(t.Context())
	})
}

func TestLocalDisk(t *testing.T) {
	folder := t.TempDir() + "/thing"
	a, err := hold.Take(t.Context(), local.FS{}, folder, hold.Owner{Run: "a"})
	if err != nil {
		t.Fatal(err)
	}
	var taken *hold.TakenError
	if _, err := hold.Take(t.Context(), local.FS{}, folder, hold.Owner{Run: "b"}); !errors.As(err, &taken) || taken.Owner.Run != "a" {
		t.Errorf("second owner: %v", err)
	}
	release(t, a)
	b, err := hold.Take(t.Context(), local.FS{}, folder, hold.Owner{Run: "b"})
	if err != nil {
		t.Fatal(err)
	}
	release(t, b)
}

// While run b waits for a heartbeat of run a, a is resumed and ends. In one case run c
// then takes over before b notices. Only one run may be the owner afterwards.
func TestOwnerChangesWhileAnotherRunWaits(t *testing.T) {
	for _, next := range []string{"b", "c"} {
		t.Run(next, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := mem.New(mem.Options{Leases: true})
				if err := take(t, f, "a").Abandon(t.Context()); err != nil {
					t.Fatal(err)
				}
				waiter := make(chan *hold.Hold)
				go func() {
					b, err := hold.Take(t.Context(), f.Client(), dir, hold.Owner{Run: "b"})
					if errors.Is(err, fsys.ErrLocked) != (next == "c") {
						t.Errorf("Take by run b: %v; want run %s as the owner", err, next)
					}
					waiter <- b
				}()
				synctest.Wait()
				release(t, take(t, f, "a"))
				if next == "c" {
					defer release(t, take(t, f, "c"))
				}
				if b := <-waiter; b != nil {
					defer release(t, b)
				}
				if owner, held, err := hold.Look(t.Context(), f, dir); err != nil || !held || owner.Run != next {
					t.Errorf("Look: %v %v %v; want run %s", owner, held, err, next)
				}
			})
		})
	}
}
