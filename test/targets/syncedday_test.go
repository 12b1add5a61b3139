//go:build long

package targets

import (
	"slices"
	"strings"
	"testing"
)

// TestSyncedDays plays weft sync with --partition on each plugin that keeps days in the rows of a table, and on a folder.
// Three histories that the mode oneDay plays on each SQL database play here on the first one, or with -all on each.
func TestSyncedDays(t *testing.T) {
	for _, name := range []string{"sqlite", "mariadb", "postgresql", "oracle", "sqlserver", "iceberg", "paimon", "clickhouse", "csv"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := onOneMachine(t)
			list := []history{
				{name: historyOfKills, flags: smallUnits, play: playKills},
				{name: "snapshots", play: playSnapshots},
				{name: "snapshots without a key", lacksKey: true, play: playSnapshots},
				{name: "two days at once", flags: smallUnits, play: playTwoDays},
			}
			if *playsAll || targetNamed(name).depth() >= eachDelivery {
				list = append(list,
					history{name: "two tables", slots: 2, hasTwoTables: true, flags: smallUnits, play: playKills},
					history{name: "empty day", play: playEmptyDay},
					history{name: "column in the source", play: playDayInTheSource})
			}
			for _, h := range list {
				t.Run(h.name, func(t *testing.T) { cell{targetNamed(name), syncedDay, h}.play(t, s) })
			}
		})
	}
}

// playSnapshots plays the rules of internal/tablesync/series.go. Each run but the first has another state folder.
func playSnapshots(p *play) {
	elsewhere := func() machine { return p.site.newMachine(p.t, secondUser) }
	p.loadNextNight()
	for range 4 {
		p.nextNight()
		p.load(elsewhere(), p.command(p.night))
	}
	p.load(elsewhere(), p.command(p.night)) // nothing differs
	p.diffDay(dayOf(p.night), 0)
	p.diffDay(dayOf(1), 4)

	if got := p.run(elsewhere(), p.command(1)); !strings.Contains(got.Stderr, "stays as it is") {
		p.fail("an old day was not left as it is")
	}
	p.check()
	p.expectDay(dayOf(1), p.source.rows())
	p.load(elsewhere(), p.command(1, "--replace-old-day"))

	if p.target.days == inRows {
		isDay := func(word string) bool { return strings.HasPrefix(word, "--partition") }
		p.attempt(syncOfAllDays, elsewhere(), slices.DeleteFunc(p.command(p.night+1), isDay))
	}
	p.nextNight()
	p.expectDay(dayOf(1), nil)
	p.expectDay(dayOf(2), nil)
	p.load(elsewhere(), p.command(p.night, "--keep-days=2"))
}

// diffDay compares one day with the source, by the two locations and by the saved job.
func (p *play) diffDay(day string, code int) {
	locations := []string{p.source.words()[0], p.place.url, "--partition=" + dayColumn + "=" + day}
	job := p.t.TempDir() + "/job.json"
	p.run(p.home, slices.Concat([]string{"sync"}, locations, p.place.flags, []string{"--save=" + job, "--dry-run"}))
	for _, words := range [][]string{locations, {job}} {
		if got := p.run(machine{}, append([]string{"diff"}, words...)); got.Code != code {
			p.fail("the diff has exit code %d, want %d", got.Code, code)
		}
	}
}
