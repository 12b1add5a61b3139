package targets

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/check/scenario"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// history is what happens to a job over some nights.
type history struct {
	name string
	play func(*play)
	// applies is nil if each cell can play it.
	applies func(cell, *site) bool
	// columns, key and flags are zero for the usual source.
	columns []column
	key     string
	flags   []string
	// slots is 1 by default.
	slots        int
	hasTwoTables bool
	// isOfPostgres says that the source has types which MariaDB lacks.
	isOfPostgres bool
	// newDatabase, if not nil, makes the source on another server.
	newDatabase func(*testing.T) *dbrig.Database
	// lacksKey leaves out the primary key of the source where the mode allows it. Such a table is read again after a kill.
	lacksKey bool
}

// smallUnits gives a night several units, so that a run can stop amid its rows. The speed limit makes the batches small.
var smallUnits = []string{"--setting=unitBytes=1", "--setting=speed.record=64"}

var histories = []history{
	{name: "overlap", flags: smallUnits, play: playOverlap, applies: func(_ cell, s *site) bool { return s.pause != nil }},
	{name: "old day", play: playOldDay, applies: func(c cell, s *site) bool {
		return c.mode == increment || s.readsLocalFiles && (c.mode == upsert || c.mode == replace)
	}},
	{name: "repeated run id", play: playRepeatedRunID},
	{name: "dropped target", play: playDroppedTarget},
	{name: "restored target", play: playRestoredTarget, applies: func(c cell, _ *site) bool { return c.target.isLocal && c.mode != firstCopy }},
	{name: "after a copy", play: playAfterACopy, applies: func(c cell, _ *site) bool { return c.mode != increment }},
	stoppedCommit, killedInCron, freshMachines, emptiedStateFiles, lostLedger,
	{name: "full load", play: playFullLoad, applies: func(c cell, _ *site) bool { return c.mode == increment && c.target.takes(replace) }},
	{name: "columns", play: playColumns, applies: func(c cell, _ *site) bool { return c.mode != firstCopy }},
}

func dateOf(night int) string {
	return time.Date(2025, 1, night, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

// beginNight prepares a run that is not the first of its job, unless the mode has only one.
func (p *play) beginNight() {
	if p.mode == firstCopy {
		p.source = newSource(p.t, p.cell) // two tables give their names to the targets
		p.takeNewTarget()
	} else if p.night == 0 {
		p.loadNextNight()
	}
	p.nextNight()
}

// playOverlap lets the next run start while one is stuck amid its rows. For a copy that is a second run of the same night.
func playOverlap(p *play) {
	p.beginNight()
	d := p.declared()
	slowNight, elsewhere, earlier := p.night, p.home, p.before
	if p.mode == increment { // one state folder has a lock for this
		elsewhere = p.elsewhereIfRecorded()
	}
	slow, resume := p.site.pause(p, p.command(slowNight))
	if p.mode != cdc {
		p.checkStopped(d, false)
	}
	next := p.command(slowNight + 1)
	if p.mode != firstCopy {
		p.nextNight()
	}
	second := p.run(elsewhere, next)
	resume()
	first := p.wait(slow)
	switch {
	case p.mode == firstCopy && first.Code == 0 && second.Code == 0:
		p.fail("both copies have found the target empty")
	case p.mode == firstCopy && (first.Code == 0 || second.Code == 0):
		p.check()
	case p.mode == firstCopy:
		p.load(p.home, p.command(slowNight))
	case second.Code == 0 && first.Code != 0 && d.CommitsUpsert: // the slow run has left no row
		p.want = earlier
		p.expectSource()
		p.check()
	case second.Code == 0 && (first.Code == 0 || p.mode.Effect == scenario.Mirrors):
		p.check()
	default:
		if first.Code != 0 && p.mode.Effect == scenario.Adds && p.run(p.home, p.command(slowNight)).Code != 0 {
			p.fail("the retry of the slow run has failed")
		}
		p.load(p.home, next)
	}
}

// playOldDay back-fills a day after a newer one.
func playOldDay(p *play) {
	if p.mode == increment {
		p.night++
		p.loadNextNight()
		p.source.trade(p.night + 1)
		p.load(p.home, p.command(1))
		p.night++
		p.expectSource()
		p.load(p.home, p.command(p.night))
		return
	}
	folder := p.t.TempDir()
	fileOf := func(night int) string { return folder + "/t-" + dateOf(night) + ".csv" }
	var firstDay []row
	for range 2 {
		p.nextNight()
		firstDay, p.want = p.before, p.source.rows()
		text := "id,night,note\n"
		for _, r := range p.want {
			text += r["id"] + "," + r["night"] + "," + r["note"] + "\n"
		}
		must(p.t, os.WriteFile(fileOf(p.night), []byte(text), 0o644))
	}
	p.load(p.home, p.commandFrom(fileOf(2), 2))
	p.attempt(oldDay, p.elsewhereIfRecorded(), p.commandFrom(fileOf(1), 1))
	p.expect(firstDay)
	p.load(p.home, p.commandFrom(fileOf(1), 1, "--allow-older"))
}

// elsewhereIfRecorded returns a new machine if the target keeps the ledger.
func (p *play) elsewhereIfRecorded() machine {
	if p.declared().Ledger == "" {
		return p.home
	}
	return p.site.newMachine(p.t, secondUser)
}

// playRepeatedRunID repeats a run that has succeeded: by mistake, and then on purpose.
func playRepeatedRunID(p *play) {
	p.beginNight()
	elsewhere := p.elsewhereIfRecorded()
	p.load(p.home, p.command(p.night))
	p.load(p.home, p.command(p.night))
	p.load(elsewhere, p.command(p.night))
	p.attempt(again, p.home, p.command(p.night, "--again=1"))
	p.attempt(againElsewhere, elsewhere, p.command(p.night, "--again=2"))
}

// playDroppedTarget repeats the first night after somebody has removed all its rows.
func playDroppedTarget(p *play) {
	p.nextNight()
	d := p.declared()
	p.load(p.home, p.command(1))
	must(p.t, p.place.drop())
	hint := p.command(1, "--again=1")
	if p.mode.Command() == "copy" {
		hint = append(hint, "--accept-deleted")
	}
	isTakenAway := d.MovesFiles && d.Ledger == "" // the receiver of such files removes them, so only --again sends them again
	if isTakenAway || !p.attempt(afterDrop, p.home, p.command(1)) {
		p.load(p.home, hint)
	}
}

// playRestoredTarget loses a night by a restore, and repeats its command.
func playRestoredTarget(p *play) {
	p.loadNextNight()
	backup := p.t.TempDir()
	must(p.t, os.CopyFS(backup, os.DirFS(p.place.folder)))
	p.loadNextNight()
	must(p.t, os.RemoveAll(p.place.folder))
	must(p.t, os.CopyFS(p.place.folder, os.DirFS(backup)))
	if !p.attempt(afterRestore, p.home, p.command(p.night)) {
		p.load(p.site.newMachine(p.t, firstUser), p.command(p.night))
	}
}

// playAfterACopy takes over the target of a plain copy. A second plain copy must be refused.
func playAfterACopy(p *play) {
	own := p.mode
	p.mode = firstCopy
	p.loadNextNight()
	p.mode = own
	p.job = newName()
	if own == firstCopy {
		p.attempt(secondCopy, p.home, p.command(p.night))
		return
	}
	p.loadNextNight()
	p.loadNextNight()
}

// playFullLoad replaces the target of an incremental job from another machine. The next increment must not add those rows again.
func playFullLoad(p *play) {
	p.loadNextNight()
	elsewhere := p.elsewhereIfRecorded()
	p.mode = replace
	p.nextNight()
	p.load(elsewhere, p.command(p.night))
	p.mode = increment
	p.nextNight()
	p.attempt(afterFullLoad, p.home, p.command(p.night))
}

// playColumns gives the source a new column, and then takes another one away.
func playColumns(p *play) {
	p.loadNextNight()
	p.source.Exec("ALTER TABLE t ADD grade integer")
	p.night++
	p.source.trade(p.night)
	p.source.Exec(fmt.Sprint("UPDATE t SET grade = 7 WHERE night = ", p.night))
	p.expectSource()
	if !p.attempt(newColumn, p.home, p.command(p.night)) {
		return
	}
	p.night++
	p.source.trade(p.night)
	p.source.Exec("ALTER TABLE t DROP note")
	p.ignored = []string{"note"}
	p.expectSource()
	p.attempt(droppedColumn, p.home, p.command(p.night))
}
