package targets

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The histories of this file show that a target needs nothing but its ledger to go on, and that it notices the loss of that.

var (
	freshMachines = history{name: "fresh machines", play: playFreshMachines}

	emptiedStateFiles = history{name: "emptied state files", play: playEmptiedStateFiles, applies: func(_ cell, s *site) bool { return s.master == "" }}

	lostLedger = history{name: "lost ledger", play: playLostLedger, applies: func(c cell, s *site) bool {
		return s.master == "" && s.secure == nil && (c.mode == appending || c.mode == increment) && losesLedger.MatchString(c.target.name)
	}}
)

// losesLedger matches the targets that have place.loseLedger.
var losesLedger = regexp.MustCompile(`^(sqlite|mariadb|postgresql|csv|parquet|s3|hdfs|hive|iceberg|paimon|clickhouse|mongodb.*|elasticsearch.*|kafka)$`)

// ledgerBeside returns the place of the ledger of a folder.
func ledgerBeside(folder string) string {
	name := strings.LastIndex(folder, "/") + 1
	return folder[:name] + ".weft-ledger-" + folder[name:]
}

// playFreshMachines gives each command a new machine, also the repetition of a night.
func playFreshMachines(p *play) {
	for range 3 {
		p.beginNight()
		for range 2 {
			p.home = p.elsewhereIfRecorded()
			p.load(p.home, p.command(p.night))
		}
	}
}

// playEmptiedStateFiles repeats a night once for each file of the state folder, with that file empty. The next night follows
// with all files empty. A target without a ledger may refuse these runs, but must not change then.
func playEmptiedStateFiles(p *play) {
	p.beginNight()
	hasLedger := p.declared().Ledger != ""
	p.load(p.home, p.command(p.night))
	folder, backup := strings.TrimPrefix(p.home.flags[len(p.home.flags)-1], "--state-dir="), p.t.TempDir()
	must(p.t, os.CopyFS(backup, os.DirFS(folder)))
	empty := func(files ...string) {
		must(p.t, errors.Join(os.RemoveAll(folder), os.CopyFS(folder, os.DirFS(backup))))
		for _, file := range files {
			fmt.Fprintln(&p.transcript, "empty", file)
			must(p.t, os.Truncate(filepath.Join(folder, file), 0))
		}
	}
	var files []string
	must(p.t, fs.WalkDir(os.DirFS(backup), ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files = append(files, file)
		}
		return err
	}))
	isPlayed := map[string]bool{}
	for _, file := range files {
		isOfOtherNight := strings.HasPrefix(file, "runs/") && !strings.HasPrefix(file, "runs/"+p.runID(p.night)+"/")
		if kind := strings.Trim(filepath.Base(file), "0123456789"); !isOfOtherNight && !isPlayed[kind] {
			isPlayed[kind] = true
			empty(file)
			if got := p.run(p.home, p.command(p.night)); got.Code != 0 && hasLedger {
				p.fail("the run has failed with exit code %d", got.Code)
			}
		}
	}
	p.check()
	if hasLedger && p.mode != firstCopy {
		empty(files...)
		p.loadNextNight()
	}
}

// playLostLedger repeats a night on a new machine, after a cleaner has removed the ledger. A third machine answers the question.
func playLostLedger(p *play) {
	p.loadNextNight()
	must(p.t, p.place.loseLedger())
	fresh := func() machine { return p.site.newMachine(p.t, firstUser) }
	if p.mode == increment { // the record with the rows, or the rows themselves, show that this is no first run
		if got := p.run(fresh(), p.command(p.night)); got.Code != 0 && !strings.Contains(got.Stderr, "help:") {
			p.fail("the refusal has no hint")
		}
		p.check()
		p.loadNextNight()
		return
	}
	if p.attempt(afterLostLedger, fresh(), p.command(p.night)) {
		return
	}
	p.nextNight()
	if got := p.run(fresh(), p.command(p.night)); got.Code == 0 {
		p.fail("the next night has not asked")
	}
	words := slices.Concat([]string{"accept", p.source.words()[0], p.place.url}, p.source.words()[1:], p.place.flags)
	if got := p.run(fresh(), append(words, "--run-id="+p.runID(p.night), "continue")); got.Code != 0 {
		p.fail("weft accept has failed with exit code %d", got.Code)
	}
	p.load(fresh(), p.command(p.night))
	p.load(fresh(), p.command(p.night))
}
