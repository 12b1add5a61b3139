//go:build long

package targets

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// inboxTargets have one target for each kind of ledger and of commit, and one without a ledger.
var inboxTargets = []string{"sqlite", "postgresql", "mariadb", "parquet", "s3", "hive", "iceberg", "paimon", "clickhouse", "mongodb", "sftp"}

// TestInbox plays the histories whose source is a folder that gets a file each night.
func TestInbox(t *testing.T) {
	for _, name := range inboxTargets {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := onOneMachine(t)
			for _, h := range []history{
				{name: "new files", flags: smallUnits, lacksKey: true, play: playNewFiles},
				{name: "bad file", flags: smallUnits, lacksKey: true, play: playBadFile},
				{name: "known files", play: playKnownFiles},
				{name: "appended code", play: func(p *play) { playCode(p, "--append") }},
				{name: "replaced code", play: func(p *play) { playCode(p, "--replace") }},
			} {
				t.Run(h.name, func(t *testing.T) { cell{targetNamed(name), appending, h}.play(t, s) })
			}
			if targetNamed(name).days != "" {
				t.Run("days", func(t *testing.T) { cell{targetNamed(name), oneDay, history{play: playInboxDays}}.play(t, s) })
			}
		})
	}
}

// deliver puts the file of the next night into a folder, and expects its rows. All have one note.
func (p *play) deliver(folder, note string) string {
	const rowsPerFile = 12
	p.night++
	text := "id,night,note\n"
	for i := range rowsPerFile {
		r := row{"id": fmt.Sprint(100*p.night + i), "night": fmt.Sprint(p.night), "note": note}
		p.want = append(p.want, r)
		text += r["id"] + "," + r["night"] + "," + note + "\n"
	}
	file := filepath.Join(folder, "t-"+dateOf(p.night)+".csv")
	must(p.t, os.WriteFile(file, []byte(text), 0o644))
	written := time.Now().Add(-time.Minute) // an inbox watches a fresh file for a moment
	must(p.t, os.Chtimes(file, written, written))
	return file
}

// copyOfFiles has no run id, as a job in cron.
func (p *play) copyOfFiles(source, mode string) []string {
	return slices.Concat([]string{"copy", source, p.place.url, mode, "--slots=1"}, p.place.flags, p.flags)
}

// playNewFiles kills some runs. Nobody repeats them: the next night has another file, and every other one another machine.
func playNewFiles(p *play) {
	folder := p.t.TempDir()
	command := p.copyOfFiles(folder, "--new-files")
	p.deliver(folder, "Miller")
	if !p.attempt(newFiles, p.home, command) {
		return
	}
	p.deliver(folder, "Lee")
	p.killAt(p.trace(command), func(passed []string, kills int) bool {
		p.deliver(folder, "Kim")
		_, isKilled := p.runAndKill(passed, command)
		p.deliver(folder, "Chen")
		if kills%2 == 0 {
			p.home = p.site.newMachine(p.t, secondUser)
		}
		p.load(p.home, command)
		return isKilled
	})
	if p.problem != nil {
		return
	}
	p.deliver(folder, "Novak")
	slow, resume := p.site.pause(p, command)
	if second := p.run(p.site.newMachine(p.t, secondUser), command); second.Code != 11 || !strings.Contains(second.Stderr, "is under way") {
		p.fail("a second run has not seen the first one")
	}
	resume()
	p.wait(slow)
	p.check()
	p.load(p.home, command)
}

// playBadFile has a file with a bad last row among good ones. Its sender mends it before the next night. Some of the runs that
// meet such a file are killed.
func playBadFile(p *play) {
	folder := p.t.TempDir()
	command := p.copyOfFiles(folder, "--new-files")
	p.deliver(folder, "Miller")
	if !p.attempt(newFiles, p.home, command) {
		return
	}
	deliverBad := func() (file string, mend func()) {
		p.deliver(folder, "Lee")
		first := len(p.want)
		file = p.deliver(folder, "Kim")
		rows := slices.Clone(p.want[first:])
		p.want = p.want[:first]
		good, err := os.ReadFile(file)
		must(p.t, err)
		must(p.t, os.WriteFile(file, slices.Concat(good, []byte("1,2,too,many\n")), 0o644))
		p.deliver(folder, "Chen")
		return file, func() {
			must(p.t, os.WriteFile(file, good, 0o644))
			p.want = append(p.want, rows...)
		}
	}
	file, mend := deliverBad()
	p.site.points.Trace(p.t)
	if got := p.run(p.home, command); got.Code != 3 || !strings.Contains(got.Stderr, filepath.Base(file)+", line 14") {
		p.fail("the run has ended with exit code %d, or has not named the bad line", got.Code)
	}
	passed := p.site.points.Passed(p.t, p.site.masterOf(p.mode))
	p.check()
	mend()
	p.load(p.home, command)
	p.usualCode = 3
	p.killAt(passed, func(passed []string, kills int) bool {
		_, mend := deliverBad()
		_, isKilled := p.runAndKill(passed, command)
		if kills%2 == 1 {
			p.home = p.site.newMachine(p.t, secondUser)
		}
		mend()
		p.load(p.home, command)
		return isKilled
	})
}

// playKnownFiles renames a loaded file. Another machine must know it by its content.
func playKnownFiles(p *play) {
	folder := p.t.TempDir()
	command := p.copyOfFiles(folder, "--new-files")
	first := p.deliver(folder, "Miller")
	if !p.attempt(newFiles, p.home, command) {
		return
	}
	must(p.t, os.Rename(first, strings.TrimSuffix(first, ".csv")+"-done.csv"))
	p.deliver(folder, "Lee")
	p.load(p.site.newMachine(p.t, secondUser), command)
}

// playInboxDays gives each day its partition. Old days are then read again, while a new file waits for the next one.
func playInboxDays(p *play) {
	folder := p.t.TempDir()
	deliver := func(day int) {
		first := len(p.want)
		p.deliver(folder, "Miller")
		for _, r := range p.want[first:] {
			r[dayColumn] = dateOf(day)
		}
	}
	command := func(day int, flags ...string) []string {
		return slices.Concat(p.copyOfFiles(folder, "--new-files"), []string{"--partition=" + dayColumn + "=" + dateOf(day)}, flags)
	}
	for day := 1; day <= 2; day++ {
		deliver(day)
		p.load(p.home, command(day))
	}
	loaded := slices.Clone(p.want)
	deliver(3)
	all := p.want
	p.want = loaded
	if p.target.name != "iceberg" { // its test client cannot drop a day
		must(p.t, p.place.dropDay(dateOf(1)))
		p.attempt(droppedInboxDay, p.home, command(1))
		p.load(p.site.newMachine(p.t, secondUser), command(1, "--setting=loadedFiles=reload"))
	}
	p.load(p.home, command(1, "--replace"))
	p.want = all
	p.load(p.home, command(3, "--replace"))
	p.killAt(p.trace(command(3, "--replace")), func(passed []string, _ int) bool {
		deliver(3)
		_, isKilled := p.runAndKill(passed, command(3, "--replace"))
		p.load(p.home, command(3, "--replace"))
		return isKilled
	})
}

// playCode sends a leading zero into a column for which weft has guessed integers. Old files cannot change their type, so an
// append to them is refused.
func playCode(p *play, mode string) {
	folder := p.t.TempDir()
	p.load(p.home, p.copyOfFiles(p.deliver(folder, "10115"), mode))
	if mode == "--replace" {
		p.want = nil
	}
	command := p.copyOfFiles(p.deliver(folder, "01067"), mode)
	if mode == "--append" {
		p.attempt(codeAmongNumbers, p.home, command)
	} else {
		p.load(p.home, command)
	}
}
