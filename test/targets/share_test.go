package targets

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/repo/reference"
)

// depth says how many of its cells a target plays. The flag -all plays them all.
type depth int

const (
	// likeAnother is for a target that has the code of another one, apart from its format, a setting or the server's release.
	likeAnother depth = iota
	// eachHistory plays each history in one mode. The target has the deliveries of another one, and its own store.
	eachHistory
	// eachDelivery plays each history in one mode of each delivery.
	eachDelivery
	// eachCell plays each history in each mode.
	eachCell
)

// depth is greatest for the first target of the list, and then for the first of each kind.
func (x *target) depth() depth {
	first := func(isLike func(*target) bool) bool { return targets[slices.IndexFunc(targets, isLike)] == x }
	switch {
	case x == targets[0]:
		return eachCell
	case x.kind != "" && first(func(other *target) bool { return other.kind == x.kind }):
		return eachDelivery
	case x.kind != "" && x.plugin != "txtfile": // another server of the kind, or a partition of Hive
		return eachHistory
	case x.group == paimonVariants: // each commits in its own way
		return eachHistory
	}
	return likeAnother
}

// duty names what a cell shows of its target. Of the cells with one duty, one is played. It is empty if none is.
func (c cell) duty(d depth, delivery string) string {
	name := c.history.name
	switch {
	case d == eachCell, name == historyOfKills, strings.HasPrefix(name, "values of "), strings.HasPrefix(name, "made by its owner"):
		return c.name()
	case name == "columns":
		return name + delivery
	case d == likeAnother:
		return ""
	case c.mode == oneDay:
		return c.name()
	case d == eachDelivery:
		return name + delivery
	}
	return name
}

// shareOf returns one of the cells of a target for each duty. It prefers those of the gate, and takes the others at random.
func shareOf(t *testing.T, cells []cell, d depth, random *rand.Rand) (share []cell) {
	deliveries := deliveriesOf(t, cells[0].target)
	random.Shuffle(len(cells), func(i, j int) { cells[i], cells[j] = cells[j], cells[i] })
	isDone := map[string]bool{"": true}
	for _, ofGate := range []bool{true, false} {
		for _, c := range cells {
			if duty := c.duty(d, deliveries[c.mode.Name]); isInGate(c) == ofGate && !isDone[duty] {
				share, isDone[duty] = append(share, c), true
			}
		}
	}
	return share
}

// deliveriesOf returns what a target declares in each mode, as TestDeclarations has stored it. It is empty for a target without a kind.
func deliveriesOf(t *testing.T, x *target) map[string]string {
	deliveries := map[string]string{}
	for line := range strings.Lines(reference.Read(t, "test/targets/testdata/guarantees.txt")) {
		if rest, isOfKind := strings.CutPrefix(line, "| "+x.kind+" | "); isOfKind {
			names, delivery, _ := strings.Cut(rest, " | ")
			for name := range strings.SplitSeq(names, ", ") {
				deliveries[name] = delivery
			}
		}
	}
	return deliveries
}

func TestSharesHaveEachPairOfHistoryModeAndDelivery(t *testing.T) {
	local := &site{readsLocalFiles: true, pause: pauseCommand}
	for seed := range uint64(3) {
		isPlayed := map[[2]string]bool{}
		for _, x := range targets {
			deliveries := deliveriesOf(t, x)
			note := func(cells []cell, played bool) {
				for _, c := range cells {
					history, mode := "history "+c.history.name, "mode "+c.mode.Name
					pairs := [][2]string{{history, mode}, {mode, "target " + x.name}}
					if x.kind != "" { // a kind has one store of ledgers
						pairs = append(pairs, [2]string{history, x.kind + ": " + deliveries[c.mode.Name]}, [2]string{history, "plugin " + x.plugin})
					}
					for _, pair := range pairs {
						isPlayed[pair] = isPlayed[pair] || played
					}
				}
			}
			cells := cellsOf(x, local)
			note(cells, false)
			share := shareOf(t, cells, x.depth(), randomOf(t, seed))
			note(share, true)
			if seed == 0 {
				t.Logf("%s plays %d of %d cells", x.name, len(share), len(cells))
			}
		}
		for pair, played := range isPlayed {
			if !played {
				t.Errorf("with the seed %d no cell has %q", seed, pair)
			}
		}
	}
}
