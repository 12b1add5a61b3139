package initialload

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const readsAgain = "the table is read again"

// stagedBank is a slow copy of a bank into files, which nobody sees before the commit.
type stagedBank struct {
	load
	folder string
}

func newStagedBank(t *testing.T) stagedBank {
	b := stagedBank{newBank(t), filepath.Join(t.TempDir(), "out")}
	b.targetURL = b.folder + "/"
	b.source.Exec("ALTER TABLE t ADD pad text", "UPDATE t SET pad = repeat('x', 400)")
	b.toSource.LimitRate(400_000)
	return b
}

// files lists the paths below the folder of the target that match a pattern.
func (b stagedBank) files(pattern string) []string {
	return dbrig.Must(filepath.Glob(filepath.Join(b.folder, pattern)))(b.T)
}

// awaitUnits waits until the run has accepted a unit of a new plan, and returns one of its files. old is a file of the last plan.
func (b stagedBank) awaitUnits(old string) (file string) {
	dbrig.Eventually(b.T, "the run has accepted a unit", func() bool {
		if _, err := os.Stat(old); err == nil {
			return false
		}
		files := b.files(".weft-*/g*/*/0*")
		if len(files) < 5 { // each of two slots may have a file that is open, and one that it has offered
			return false
		}
		file = files[0]
		return true
	})
	return file
}

func (b stagedBank) start() *rig.Running {
	return b.Start(b.copyArgs("--setting=unitBytes=1000")...)
}

// finish lets the run succeed, checks what it says, and returns by how much the sum of n has changed in its files.
func (b stagedBank) finish(running *rig.Running, isReadAgain, isLost bool) (change int) {
	b.T.Helper()
	b.toSource.LimitRate(fullRate)
	ran := running.Wait(b.T)
	ran.Want(b.T, 0)
	if strings.Contains(ran.Stdout, readsAgain) != isReadAgain || strings.Contains(ran.Stdout, differentMoments) != isLost {
		b.T.Errorf("the run says:\n%s%s", ran.Stdout, ran.Stderr)
	}
	ids := map[int]int{}
	for _, name := range b.files("t/part-*") {
		for line := range strings.Lines(string(dbrig.Must(os.ReadFile(name))(b.T))) {
			var id, n int
			if _, err := fmt.Sscanf(line, "%d,%d", &id, &n); err == nil { // a header has no numbers
				ids[id]++
				change += n - id
			}
		}
	}
	if counts := slices.Collect(maps.Values(ids)); len(ids) != 20000 || slices.Max(counts) != 1 {
		b.T.Errorf("the files lack rows or repeat them; they have %d keys", len(ids))
	}
	return change
}

func TestTableThatHasLostItsMomentIsReadAgain(t *testing.T) {
	for name, table := range map[string]string{"one table": "t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			b := newStagedBank(t)
			b.source.Exec("DROP VIEW v")
			b.load = b.reading(table)
			running := b.start()
			b.awaitUnits("")
			b.source.Exec(transfer)
			b.toSource.Cut()
			if change := b.finish(running, true, false); change != 0 {
				t.Errorf("the sum has changed by %d", change)
			}
		})
	}
}

func TestIdleTableKeepsItsUnits(t *testing.T) {
	b := newStagedBank(t)
	b.load = b.reading("t")
	running := b.start()
	b.awaitUnits("")
	b.toSource.Cut()
	b.finish(running, false, false)
}

func TestSecondLossOfTheMomentGoesOn(t *testing.T) {
	b := newStagedBank(t)
	b.load = b.reading("t")
	running, file := b.start(), ""
	for range 2 {
		file = b.awaitUnits(file)
		b.source.Exec(transfer)
		b.toSource.Cut()
	}
	b.finish(running, true, true)
}

func TestResumedTableGoesOnWithoutItsMoment(t *testing.T) {
	for _, isWritten := range []bool{false, true} {
		b := newStagedBank(t)
		b.load = b.reading("t")
		running := b.start()
		b.awaitUnits("")
		running.Kill(t)
		running.Wait(t)
		if isWritten {
			b.source.Exec(transfer)
		}
		b.finish(b.Start("resume", "first"), false, isWritten)
	}
}
