package targets

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/check/scenario"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig"
)

const historyOfKills = "kills"

// part has no index, so weft cuts even a small table by it. It makes one split for each slot, and one for the NULLs.
var part = column{name: "part", sqlType: "integer", values: []string{"1", "2", "3", "4"}}

var killHistories = []history{
	{name: historyOfKills, flags: smallUnits, play: playKills},
	{name: "kills and clean-ups", flags: smallUnits, play: playCleanUps, lacksKey: true,
		applies: func(c cell, s *site) bool { return s.master == "" && c.mode.Command() == "copy" }},
	{name: "two slots", slots: 2, columns: []column{note, part}, flags: append([]string{"--reader=splitPk=part"}, smallUnits...), play: playKills},
	{name: "two tables", slots: 2, hasTwoTables: true, flags: smallUnits, play: playKills},
}

// playKills kills one night at each of some fault points. Every other retry has a new state folder, and another user.
func playKills(p *play) {
	p.beginNight()
	passed := p.trace(p.command(p.night))
	p.killAt(passed, func(passed []string, kills int) bool {
		hasKilled := false
		for _, isElsewhere := range []bool{true, false} {
			if p.problem == nil && (*killsOfACell == 0 || isElsewhere == (kills%2 == 0)) {
				p.beginNight()
				hasKilled = p.killAndRetry(passed, isElsewhere) || hasKilled
			}
		}
		return hasKilled
	})
}

// trace loads a night, and returns the fault points that its master has passed.
func (p *play) trace(command []string) []string {
	p.site.points.Trace(p.t)
	p.load(p.home, command)
	return p.site.points.Passed(p.t, p.site.masterOf(p.mode))
}

// killAt calls kill with beginnings of a trace, until it has killed enough runs. kill also gets the number of kills so far.
// A later night may not reach a point of the traced one, so kill reports whether it has. The cell fails without enough kills.
func (p *play) killAt(passed []string, kill func(passed []string, kills int) bool) {
	points, kills := p.shufflePoints(passed), 0
	for _, at := range points {
		if p.problem == nil && (*killsOfACell == 0 || kills < *killsOfACell) && kill(passed[:at+1], kills) {
			kills++
		}
	}
	if kills < max(min(*killsOfACell, len(points)), 1) {
		p.fail("only %d runs were killed, at %d chosen points of %d", kills, len(points), len(passed))
	}
}

// runAndKill runs a command until it reaches the last of some points, and reports whether it was killed there.
func (p *play) runAndKill(passed, command []string) (_ rig.Ran, isKilled bool) {
	point := passed[len(passed)-1]
	earlier := len(slices.DeleteFunc(slices.Clone(passed), func(name string) bool { return name != point })) - 1
	p.transcript.Reset() // the earlier nights were right
	fmt.Fprintf(&p.transcript, "kill at %s, after %d of its kind\n", point, earlier)
	p.site.points.Kill(p.t, point, earlier)
	got := p.run(p.home, command)
	p.site.points.Disarm(p.t)
	isKilled = p.site.points.Hit(point)
	switch {
	case !isKilled && got.Code != p.usualCode:
		p.fail("the run has failed with exit code %d, although it was not killed", got.Code)
	case isKilled && got.Code == 0 && p.site.master == "": // on a cluster, the master may have stored its result
		p.fail("the run has ended with exit code 0, although it was killed")
	}
	return got, isKilled
}

// playCleanUps is playKills with an operator who removes all that weft lets go, before each retry.
func playCleanUps(p *play) {
	p.beforeRetry = func() {
		p.run(p.home, []string{"clean", "--yes", "-Dclean.runs=1ms"})
		// A retired job has lost its run folders. Direct rows can then be continued only from checkpoints beside their ledger.
		if d := p.declared(); !d.AddsDirectly() || d.Visible == plugins.VisibleAtSeal && d.Ledger != "" {
			p.run(p.home, []string{"retire", p.job, "--yes"})
		}
	}
	playKills(p)
}

// shufflePoints returns the places of a trace in a random order. The first is one from the commit on, if there is a commit.
func (p *play) shufflePoints(passed []string) []int {
	wanted := regexp.MustCompile(*onlyAt)
	chosen := slices.DeleteFunc(p.random.Perm(len(passed)), func(at int) bool { return !wanted.MatchString(passed[at]) })
	commit := slices.IndexFunc(passed, isPointOfCommit)
	if *onlyCommit {
		chosen = slices.DeleteFunc(chosen, func(at int) bool { return at < commit })
	}
	if i := slices.IndexFunc(chosen, func(at int) bool { return at >= commit }); i > 0 {
		chosen[0], chosen[i] = chosen[i], chosen[0]
	}
	return chosen
}

// killAndRetry kills the run of a night at the last of some points, and repeats it. It reports whether the run was killed.
func (p *play) killAndRetry(passed []string, isElsewhere bool) (isKilled bool) {
	d := p.declared()
	p.site.points.Trace(p.t)
	got, isKilled := p.runAndKill(passed, p.command(p.night))
	hasBegunCommit := slices.ContainsFunc(p.site.points.Passed(p.t, p.site.masterOf(p.mode)), isPointOfCommit)
	if got.Code != 0 {
		p.checkStopped(d, hasBegunCommit)
		p.mayRepeat = p.mayRepeat || d.Visible == plugins.VisibleAtWrite && d.Repeat == plugins.RepeatDoubles && (p.mode.Effect == scenario.Adds || !isElsewhere)
	}
	if p.beforeRetry != nil {
		p.beforeRetry()
	}
	retry := p.home
	if isElsewhere && p.isSafeElsewhere(d) {
		retry = p.site.newMachine(p.t, secondUser)
	}
	got = p.run(retry, p.command(p.night))
	switch {
	case got.Code == 0:
		p.check()
	case d.Visible == plugins.VisibleAtWrite && d.Repeat == plugins.RepeatDoubles && strings.Contains(got.Stderr, "with the state folder of that try"):
		p.load(p.home, p.command(p.night))
	default:
		p.fail("the retry has failed with exit code %d", got.Code)
	}
	if p.mode.Effect == scenario.Mirrors && p.mayRepeat { // the next night removes these rows
		p.mayRepeat = false
		p.loadNextNight()
	}
	return isKilled
}

func isPointOfCommit(point string) bool { return strings.Contains(point, ".commit.") }

// isSafeElsewhere reports whether a run may be repeated with another state folder.
func (p *play) isSafeElsewhere(d plugins.Delivery) bool {
	return d.Ledger != "" || p.mode.Effect != scenario.Adds
}

// checkStopped compares what a stopped run shows with the declaration. Each table commits alone.
func (p *play) checkStopped(d plugins.Delivery, hasBegunCommit bool) {
	found, before, want := p.visible(), p.expected(p.before), p.expected(p.want)
	if !p.history.hasTwoTables {
		p.checkStoppedTable(d, hasBegunCommit, found, before, want)
		return
	}
	for _, label := range tableLabels {
		ofTable := func(lines []string) []string {
			return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.Contains(line, tableColumn+"="+label) })
		}
		p.checkStoppedTable(d, hasBegunCommit, ofTable(found), ofTable(before), ofTable(want))
	}
}

// checkStoppedTable checks the rows of one table. The stream of a log commits without a commit plan.
func (p *play) checkStoppedTable(d plugins.Delivery, hasBegunCommit bool, found, before, want []string) {
	isOld, isNew := slices.Equal(found, before), slices.Equal(found, want)
	switch {
	case p.problem != nil, isOld, d.Empties == plugins.EmptiesInPrepare:
	case d.IsAtomic && !isNew:
		p.fail("the target declares an atomic commit, but a kill has left %q", found)
	case !d.IsDirect() && !hasBegunCommit && p.mode != cdc:
		p.fail("the target declares that rows are visible at the commit, but before it has %q", found)
	case d.Empties == "" && p.mode.Effect == scenario.Adds && slices.ContainsFunc(before, func(line string) bool { return !slices.Contains(found, line) }):
		p.fail("the target declares that it is never emptied, but a kill has left %q", found)
	}
}
