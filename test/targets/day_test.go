package targets

import (
	"maps"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/check/scenario"
)

// oneDay loads all rows of the source as one day of the target. Each check also compares the rows of all other days.
var oneDay = &mode{Name: "one day", Words: "copy --replace", Effect: scenario.Mirrors}

// syncedDay keeps a snapshot of the source for each day.
var syncedDay = &mode{Name: "synced day", Words: "sync", Effect: scenario.Mirrors}

func loadsDays(m *mode) bool { return m == oneDay || m == syncedDay }

// dayColumn is the key of --partition. The source lacks it, unless a history adds it.
const dayColumn = "dt"

var dayHistories = []history{
	{name: historyOfKills, flags: smallUnits, play: playKills},
	{name: "two tables", slots: 2, hasTwoTables: true, flags: smallUnits, play: playKills},
	{name: "the day again", play: playDayAgain},
	{name: "empty day", play: playEmptyDay},
	{name: "old day", play: playOldPartition},
	{name: "dropped day", play: playDroppedDay, applies: func(c cell, _ *site) bool { return c.target.name != "iceberg" }}, // its test client cannot drop a day
	{name: "two days at once", flags: smallUnits, play: playTwoDays, applies: func(_ cell, s *site) bool { return s.pause != nil }},
	{name: "column in the source", play: playDayInTheSource},
	{name: "other source", play: playOtherSource},
	{name: "other modes", play: playDaysInOtherModes},
}

// dayOf returns the day that a night loads. Two nights in a row have one day, so the second replaces the first.
func dayOf(night int) string { return dateOf(night/2 + 1) }

// withDays reads the days of a folder from its subfolders.
func (s schema) withDays() schema {
	return func(table string) *place {
		const lastDay = 4
		p := s(table)
		ofDay := func(day string) *place { return s(table + "/" + dayColumn + "=" + day) }
		p.dropDay = func(day string) error { return ofDay(day).drop() }
		p.read = func() (all []row, _ error) {
			for i := range lastDay {
				rows, err := ofDay(dateOf(i + 1)).read()
				if err != nil {
					return nil, err
				}
				for _, r := range rows {
					r[dayColumn] += dateOf(i + 1) // a value in the file itself would show twice
				}
				all = append(all, rows...)
			}
			return all, nil
		}
		return p
	}
}

// expectDay gives one day of the target some rows, and keeps the other days.
func (p *play) expectDay(day string, rows []row) {
	p.before = p.want
	p.want = only(p.before, func(r row) bool { return r[dayColumn] != day })
	for _, r := range rows {
		r = maps.Clone(r)
		r[dayColumn] = day
		p.want = append(p.want, r)
	}
}

// loadThreeNights leaves two days in the target, of which the second was loaded twice.
func (p *play) loadThreeNights() {
	for range 3 {
		p.loadNextNight()
	}
}

func playDayAgain(p *play) {
	p.loadThreeNights()
	p.load(p.home, p.command(p.night))
	p.load(p.elsewhereIfRecorded(), p.command(p.night))
}

func playEmptyDay(p *play) {
	p.loadNextNight()
	p.loadNextNight()
	p.source.Exec("DELETE FROM t")
	p.night++
	p.expectSource()
	p.attempt(emptiedDay, p.home, p.command(p.night))
	if p.mode == syncedDay { // the flag is a part of the job of a sync, so it would need a new run id
		p.accept(p.home, p.night, "delete")
		p.load(p.home, p.command(p.night))
	} else {
		p.load(p.home, p.command(p.night, "--allow-mass-delete"))
	}
	p.night++ // a new day
	p.expectSource()
	p.load(p.home, p.command(p.night))
	p.loadNextNight()
}

// playOldPartition back-fills a day before the others. Within one day, an older load must not replace a newer one.
func playOldPartition(p *play) {
	p.night = 2
	p.loadNextNight()
	p.loadNextNight()
	p.expectDay(dayOf(1), p.source.rows())
	p.load(p.elsewhereIfRecorded(), p.command(1))
	p.attempt(olderLoadOfADay, p.elsewhereIfRecorded(), p.command(2, "--where=id > 0"))
}

func playDroppedDay(p *play) {
	p.loadThreeNights()
	must(p.t, p.place.dropDay(dayOf(p.night)))
	if !p.attempt(afterDrop, p.home, p.command(p.night)) {
		p.load(p.home, p.command(p.night, "--again=1"))
	}
}

// playTwoDays loads a day while the run of the day before is stuck amid its rows.
func playTwoDays(p *play) {
	p.loadNextNight()
	p.night++
	slowNight, rows := p.night+1, p.source.rows()
	p.night = slowNight
	slow, resume := p.site.pause(p, p.command(slowNight))
	p.expectDay(dayOf(slowNight+1), rows)
	p.load(p.home, p.command(slowNight+1))
	resume()
	if got := p.wait(slow); got.Code != 0 {
		p.fail("the slow run has failed with exit code %d", got.Code)
	}
	p.expectDay(dayOf(slowNight), rows)
	p.check()
}

// playDayInTheSource gives the source a column with the day of each row. A run must read only the rows of its own day.
func playDayInTheSource(p *play) {
	p.source.Exec("ALTER TABLE t ADD " + dayColumn + " date")
	for _, night := range []int{1, 2} {
		p.source.Exec(p.source.table(0).Inserts(night), "UPDATE t SET "+dayColumn+" = '"+dayOf(night)+"' WHERE "+dayColumn+" IS NULL")
	}
	for _, night := range []int{1, 2} {
		day := dayOf(night)
		p.attempt(rowOfAnotherDay, p.home, p.command(night, "--run-id="+p.job+"-all-"+day))
		p.expectDay(day, only(p.source.rows(), func(r row) bool { return spellDate(r[dayColumn]) == day }))
		p.load(p.home, p.command(night, "--where="+dayColumn+" = '"+day+"'", "--setting=verify=checksum"))
	}
}

// playOtherSource lets a table of the same name in another database load a new day, and then the days of the first.
// An answer of weft accept allows one of these days on each machine. The flag --take-over allows the other.
func playOtherSource(p *play) {
	p.loadNextNight()
	p.loadNextNight()
	p.source, p.job = newSource(p.t, p.cell), newName()
	p.night = 3
	p.loadNextNight()
	refused := p.elsewhereIfRecorded()
	p.attempt(dayOfOtherSource, refused, p.command(1))
	p.accept(refused, 1, "take-over")
	p.attempt(dayOfOtherSource, p.home, p.command(2))
	p.expectDay(dayOf(1), p.source.rows())
	p.load(p.home, p.command(1))
	p.expectDay(dayOf(2), p.source.rows())
	p.load(p.home, p.command(2, "--take-over"))
	p.load(p.home, p.command(1, "--run-id="+p.job+"-again", "--allow-older")) // it is the old snapshot of the new source now
}

// playDaysInOtherModes loads a new day by a plain copy, by an append, and as the new rows of an increment.
func playDaysInOtherModes(p *play) {
	inMode := func(night int, flags ...string) []string {
		return slices.DeleteFunc(p.command(night, flags...), func(word string) bool { return word == "--replace" })
	}
	p.source.changesRows = false
	p.nextNight()
	p.load(p.home, inMode(1, "--incremental=id"))
	p.night++
	p.source.trade(p.night)
	p.expectDay(dayOf(2), only(p.source.rows(), func(r row) bool { return r["night"] == "2" }))
	p.load(p.home, inMode(2, "--incremental=id"))

	p.job = newName()
	p.attempt(secondCopy, p.home, inMode(3))
	p.expectDay(dayOf(4), p.source.rows())
	p.load(p.home, inMode(4))
	p.expectDay(dayOf(6), p.source.rows())
	p.load(p.home, inMode(6, "--append"))
}

// checkDayIsRefused runs --partition KEY=VALUE on a target that cannot load one day.
func checkDayIsRefused(t *testing.T, target *target, s *site) {
	p := newPlay(t, cell{target: target, mode: oneDay}, s)
	p.nextNight()
	p.attempt(lackingMode, p.home, slices.DeleteFunc(p.command(p.night), func(word string) bool { return word == "--replace" }))
	if p.problem != nil {
		t.Errorf("%v\n%s", p.problem, &p.transcript)
	}
}
