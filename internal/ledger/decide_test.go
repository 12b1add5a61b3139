package ledger

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// TestTranscripts plays the files in testdata. Each paragraph has a new target. A line has a run with its machine, a step, its
// options, and after "=>" the verdicts. The line "job" gives its options to all runs.
func TestTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no transcripts: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
			lines := strings.Split(paragraph, "\n")
			t.Run(strings.Trim(lines[0], "#. "), func(t *testing.T) {
				w, job := newWorld(t), strings.Fields(lines[1])[1:]
				for _, line := range lines[2:] {
					command, want, _ := strings.Cut(line, "=>")
					if got := w.play(strings.Fields(command), job); got != strings.TrimSpace(want) {
						t.Fatalf("%s: %s\ngot: %s", file, line, got)
					}
				}
			})
		}
	}
}

func (w *world) play(words, job []string) (verdicts string) {
	name, options := words[0], slices.Concat(job, words[2:])
	switch t := w.tries[name]; words[1] {
	case "runs":
		return w.complete(name, options...)
	case "begins":
		return w.begin(name, options...)
	case "commits":
		return w.commit(t)
	case "writes":
		w.write(t, false)
	case "ends":
		w.finish(t)
	case "dies":
		t.isAlive = false
	case "is-given-up":
		entry := *Newest(w.head.Loads, t.ID)
		entry.State = GivenUp
		w.head.Put(entry, w.tick())
	case "is-emptied":
		w.visible = nil
	case "is-backed-up":
		w.backup = &world{head: w.head, visible: slices.Clone(w.visible), stamp: w.stamp}
	case "is-restored":
		w.head = w.backup.head
		w.visible, w.stamp = w.backup.visible, w.backup.stamp
	case "gets-its-old-ledger":
		w.head = w.backup.head
	case "loses-its-ledger":
		w.head = Head{}
	case "leaves-a-mark":
		w.marked, _, _ = strings.Cut(name, "@")
	case "is-checked":
		return w.askAsClient(name, AtCheck, options)
	case "is-repeated":
		return w.askAsClient(name, AtReport, options)
	default:
		w.t.Fatalf("unknown step %q", words)
	}
	return ""
}

// TestRandomNights lets the tries of five nights overlap and die on three machines. No target may get rows twice or go back
// to older rows, and the retries alone must complete each night that is still needed.
func TestRandomNights(t *testing.T) {
	first := testenv.Seed(t)
	jobs := []string{"append", "append direct database", "replace database", "replace", "replace live database", "upsert direct database"}
	for seed := first; seed < first+1000; seed++ {
		n := nights{world: newWorld(t), job: jobs[seed%uint64(len(jobs))], random: rand.New(rand.NewPCG(seed, 0))}
		if err := n.play(); err != nil {
			t.Fatalf("WEFT_SEED=%d, %s: %v\n%s", seed, n.job, err, strings.Join(n.trace, "\n"))
		}
	}
}

const nightCount = 5

type nights struct {
	*world
	job    string
	random *rand.Rand
	trace  []string
	// newest orders the rows that the last commit has brought. It is empty for an empty target.
	newest string
}

func (n *nights) options(night int) []string {
	words := append(strings.Fields(n.job), fmt.Sprintf("date=2026-02-0%d", night))
	if !strings.Contains(n.job, "live") {
		words = append(words, fmt.Sprint("reads=", night))
	}
	return words
}

func (n *nights) play() error {
	for range 80 {
		night := 1 + n.random.IntN(nightCount)
		if err := n.step(night, fmt.Sprintf("%d@%d", night, n.random.IntN(3))); err != nil {
			return err
		}
	}
	for _, t := range n.tries {
		t.isAlive = false
	}
	isAppend := strings.HasPrefix(n.job, "append")
	for night := 1; night <= nightCount; night++ {
		steps := n.complete(fmt.Sprint(night, "@fresh"), n.options(night)...)
		n.trace = append(n.trace, fmt.Sprint(night, "@fresh: ", steps))
		isNeeded := isAppend || night == nightCount
		if entry := Newest(n.head.Loads, strconv.Itoa(night)); isNeeded && (entry == nil || entry.State != Committed) {
			return fmt.Errorf("night %d needs a person", night)
		}
	}
	hasPart := slices.ContainsFunc(n.visible, func(r rows) bool { return !r.isWhole })
	if isAppend && (len(n.visible) != nightCount || hasPart) {
		return fmt.Errorf("the target has %v", n.visible)
	}
	return nil
}

// step lets one try do the next thing, or die.
func (n *nights) step(night int, name string) error {
	t, did := n.tries[name], ""
	defer func() { n.trace = append(n.trace, name+": "+did) }()
	switch luck := n.random.IntN(10); {
	case t == nil || !t.isAlive:
		did = "begins: " + n.retry(name, n.options(night)...)
	case luck < 2:
		t.isAlive = false
		did = "dies"
	case luck < 5 && (t.IsDirect && !t.HasCommit || t.HasCommit && t.AddsRows()):
		n.write(t, false)
		did = "writes"
		return n.checkOrder(t, false)
	case t.HasCommit && t.Step == AtCommit && !strings.HasPrefix(n.commit(t), string(Wait)) && t.isAlive:
		did = "ends"
		n.finish(t)
		if !t.IsDirect {
			return n.checkOrder(t, true)
		}
	case t.isAlive:
		wasCommitting := t.HasCommit
		did = "commits: " + n.commit(t)
		if t.IsDirect && t.HasCommit && !wasCommitting {
			n.write(t, true)
			return n.checkOrder(t, true)
		}
	}
	return nil
}

// checkOrder follows each write of a load that overwrites rows.
func (n *nights) checkOrder(t *try, isWhole bool) error {
	version := t.Reads
	if !t.HasFiles {
		version = Newest(n.head.Loads, t.ID).ReadAt.Format(time.RFC3339)
	}
	if !t.AddsRows() && version < n.newest {
		return fmt.Errorf("the rows of %s overwrite those of %s", version, n.newest)
	}
	if isWhole {
		n.newest = version
	}
	return nil
}
