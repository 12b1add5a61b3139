package targets

import (
	"errors"
	"flag"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var (
	playsAll     = flag.Bool("all", false, "play each cell of the chosen tests, and not only their share or their sample")
	killsOfACell = flag.Int("kills", 2, "the number of fault points at which a cell kills; 0 for each point")
	onlyAt       = flag.String("points", "", "kill only at the fault points that match this regular expression")
	onlyCommit   = flag.Bool("commit", false, "kill only at the fault points from the commit on")
	released     = flag.String("weft", "", "drive this program, which was built with the tag faultpoints, in place of the present source")
)

func TestMain(m *testing.M) {
	dbrig.Program.Points = true
	code := dbrig.Shared.Run(m)
	if err := errors.Join(closeServers(), dbrig.Program.Close()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// playTargets plays the chosen cells of some targets.
func playTargets(t *testing.T, newSite func(*testing.T) *site, isChosen func(cell) bool, names ...string) {
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			playCells(t, newSite(t), targetNamed(name), isChosen)
		})
	}
}

func playCells(t *testing.T, s *site, target *target, isChosen func(cell) bool) {
	cells := slices.DeleteFunc(cellsOf(target, s), func(c cell) bool { return !isChosen(c) })
	if len(cells) == 0 {
		t.Fatalf("no cell of %s is chosen", target.name)
	}
	for _, c := range cells {
		t.Run(c.name(), func(t *testing.T) { c.play(t, s) })
	}
}

// cell is a history in one mode, into one target.
type cell struct {
	target  *target
	mode    *mode
	history history
}

func (c cell) name() string { return c.mode.Name + "/" + c.history.name }

func cellsOf(target *target, s *site) (cells []cell) {
	for _, m := range modes {
		for _, h := range slices.Concat(killHistories, histories, valueHistories, ownerHistories()) {
			c := cell{target, m, h}
			if target.takes(m) && (h.applies == nil || h.applies(c, s)) {
				cells = append(cells, c)
			}
		}
	}
	for _, h := range dayHistories {
		c := cell{target, oneDay, h}
		if target.days != "" && (h.applies == nil || h.applies(c, s)) {
			cells = append(cells, c)
		}
	}
	return cells
}

// play fails if the cell breaks the rule.
func (c cell) play(t *testing.T, s *site) {
	p := newPlay(t, c, s)
	c.history.play(p)
	if p.problem != nil {
		t.Errorf("%v\n%s", p.problem, &p.transcript)
	}
}

// randomOf gives each test its own sequence, so that one cell can be repeated alone.
func randomOf(t *testing.T, seed uint64) *rand.Rand {
	name := fnv.New64a()
	name.Write([]byte(t.Name()))
	return rand.New(rand.NewPCG(seed, name.Sum64()))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
