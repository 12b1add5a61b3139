package ledger

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

var histories = flag.Int("histories", 1, "the number of random histories for each target and mode")

// TestRandomNights kills, repeats, overlaps and reorders the nights of a job, on two lasting machines and on new ones. It
// also cleans and retires the job. Then the scheduler alone must complete it.
func TestRandomNights(t *testing.T) {
	seed, _ := strconv.ParseUint(os.Getenv("WEFT_SEED"), 10, 64) // the default is 0
	t.Logf("WEFT_SEED=%d", seed)
	for i := range uint64(*histories) {
		for m, mode := range []string{"append", "incremental", "replace", "upsert"} {
			for n, name := range slices.Sorted(maps.Keys(localTargets)) {
				if mode == "upsert" && (name == "folder" || name == "iceberg") {
					continue
				}
				t.Run(fmt.Sprint(seed+i, "/", mode, "/", name), func(t *testing.T) {
					playNights(localTargets[name](t), mode, rand.New(rand.NewPCG(seed+i, uint64(10*m+n))))
				})
			}
		}
	}
}

// history is the state of playNights.
type history struct {
	*shop
	mode     string
	random   *rand.Rand
	machines []string
	nights   []int
	// newest is the latest night that has had exit code 0.
	newest int
}

func playNights(s *shop, mode string, random *rand.Rand) {
	h := &history{shop: s, mode: mode, random: random, machines: []string{"--state-dir=" + s.T.TempDir(), "--state-dir=" + s.T.TempDir()}}
	if mode == "upsert" {
		s.database.Exec("CREATE UNIQUE INDEX t_id ON t (id)")
	}
	for night := 1; night <= 3; night++ {
		s.addNight(night)
		h.nights = append(h.nights, night)
		h.step(night)
		h.step(1 + random.IntN(night))
		h.step(1 + random.IntN(night))
	}
	h.retryAll()
	s.addNight(4)
	s.Says(0, "SUCCEEDED", h.onSomeMachine(4)...)
	if h.overwrites() {
		s.wantRows(rowsOf(true, 4))
	} else {
		s.wantRows(rowsOf(false, 1, 2, 3, 4))
	}
}

func (h *history) overwrites() bool { return h.mode == "replace" || h.mode == "upsert" }

func (h *history) onSomeMachine(night int) []string {
	if n := h.random.IntN(len(h.machines) + 1); n < len(h.machines) {
		h.T.Log("machine", n)
		return h.command(h.mode, night, h.machines[n])
	}
	return h.command(h.mode, night)
}

func (h *history) step(night int) {
	switch luck, machine := h.random.IntN(12), h.machines[h.random.IntN(len(h.machines))]; {
	case luck < 4:
		h.note(night, h.killAt("*.*.before", 20+h.random.IntN(70), h.onSomeMachine(night)))
	case luck < 7:
		point := killPoints[h.random.IntN(len(killPoints))]
		h.T.Log(point.name)
		h.note(night, h.killAt(point.name, point.skip, h.onSomeMachine(night)))
	case luck < 9:
		other := h.nights[h.random.IntN(len(h.nights))]
		first, second := h.Start(h.onSomeMachine(night)...), h.Start(h.command(h.mode, other)...)
		ended := []rig.Ran{first.Wait(h.T), second.Wait(h.T)}
		h.note(night, ended[0])
		h.note(other, ended[1])
	case luck == 9:
		h.T.Log("clean:", h.Start("clean", "--yes", "-D", "clean.runs=1ms", machine).Wait(h.T).Stdout)
	case luck == 10:
		h.T.Log("retire:", h.Start("retire", "nightly", "--yes", machine).Wait(h.T).Stdout)
	default:
		h.note(night, h.Start(h.onSomeMachine(night)...).Wait(h.T))
	}
}

// note checks the target after exit code 0.
func (h *history) note(night int, got rig.Ran) {
	h.T.Helper()
	h.T.Logf("night %d: exit code %d\n%s", night, got.Code, got.Stderr)
	if got.Code != 0 {
		return
	}
	h.newest = max(h.newest, night)
	rows := h.rows()
	if len(slices.Compact(slices.Clone(rows))) != len(rows) {
		h.T.Fatalf("the target has rows twice: %q", rows)
	}
	if h.overwrites() {
		if old := rowsOf(true, h.nights[:h.newest-1]...); slices.ContainsFunc(rows, func(row string) bool { return slices.Contains(old, row) }) {
			h.T.Fatalf("night %d has succeeded, but the target has older rows: %q", h.newest, rows)
		}
		return
	}
	if slices.ContainsFunc(rowsOf(false, night), func(row string) bool { return !slices.Contains(rows, row) }) {
		h.T.Fatalf("the target lacks rows of night %d: %q", night, rows)
	}
}

// retryAll repeats each night that is still needed. One may have to wait for the retry of another one.
func (h *history) retryAll() {
	failed := slices.Clone(h.nights)
	if h.overwrites() {
		failed = failed[len(failed)-1:]
	}
	for range 3 {
		failed = slices.DeleteFunc(failed, func(night int) bool {
			got := h.Start(h.onSomeMachine(night)...).Wait(h.T)
			h.note(night, got)
			return got.Code == 0
		})
	}
	if len(failed) > 0 {
		h.T.Fatalf("the nights %v need a person", failed)
	}
}
