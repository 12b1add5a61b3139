package hold_test

import (
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/support/testenv"
)

func TestOneOwnerOnAStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := mem.NewBucket(mem.BucketOptions{LosesAnswers: true})
		a := take(t, store, "a")
		refused(t, store, "b", "a")
		release(t, a)
		if err := a.Check(t.Context()); !errors.Is(err, hold.ErrLost) {
			t.Errorf("check after the release: %v", err)
		}
		b := take(t, store, "b")
		if err := b.Abandon(t.Context()); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		c := take(t, store, "c")
		release(t, b) // it must not free what c has now
		if time.Since(began) < time.Minute || c.Check(t.Context()) != nil {
			t.Errorf("c has taken over after %s: %v", time.Since(began), c.Check(t.Context()))
		}
		refused(t, store, "d", "c")
		release(t, c)
	})
}

// Of two who have seen the same, one takes over; also if the first has released it since.
func TestOneTakeoverForEachSighting(t *testing.T) {
	store := mem.NewBucket(mem.BucketOptions{LosesAnswers: true})
	seen, err := hold.Sight(t.Context(), store, dir)
	if err != nil {
		t.Fatal(err)
	}
	h, err := seen.TakeOver(t.Context(), hold.Owner{Run: "a"})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := seen.TakeOver(t.Context(), hold.Owner{Run: "a"}); !errors.Is(err, fsys.ErrLocked) {
			t.Errorf("second takeover: %v", err)
		}
		release(t, h)
	}
}

func TestEndedProcessIsReplacedAtOnce(t *testing.T) {
	testenv.Need(t, "the program true")
	ended := exec.Command("true")
	if err := ended.Run(); err != nil {
		t.Fatal(err)
	}
	for machine, want := range map[string]time.Duration{`"machine":"`: 0, `"machine":"another `: time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			ctx, store := t.Context(), mem.NewBucket(mem.BucketOptions{})
			err := take(t, store, "a").Abandon(ctx)
			text, readErr := fsys.ReadFile(ctx, store, dir+"/owner-000001", 1<<10)
			text = regexp.MustCompile(`"pid":\d+`).ReplaceAll(text, fmt.Appendf(nil, `"pid":%d`, ended.Process.Pid))
			text = regexp.MustCompile(`"machine":"`).ReplaceAll(text, []byte(machine))
			if err := errors.Join(err, readErr, store.Put(ctx, dir+"/owner-000001", text)); err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			release(t, take(t, store, "b"))
			if got := time.Since(began); got != want {
				t.Errorf("%s: took over after %s, want %s", machine, got, want)
			}
		})
	}
}
