package targets

import (
	"regexp"
	"slices"
	"strings"
)

// stepOfCommit matches the points before which something lasting happens.
var stepOfCommit = regexp.MustCompile(`\.(rename|mkdir|finish)\..*\.before$`)

var stoppedCommit = history{name: "kills without a run id", play: playKillsWithoutRunID, applies: func(c cell, s *site) bool {
	return c.mode == increment && s.master == "" && slices.Contains([]string{"csv", "iceberg", "paimon", "clickhouse", "mongodb"}, c.target.name)
}}

// playKillsWithoutRunID kills a job of cron in its commit. Nobody repeats that run, and each night has a new machine.
func playKillsWithoutRunID(p *play) {
	p.loadNextInCron()
	passed := p.trace(p.nextInCron())
	for at := slices.IndexFunc(passed, isPointOfCommit); at < len(passed) && p.problem == nil; at++ {
		if stepOfCommit.MatchString(passed[at]) {
			p.runAndKill(passed[:at+1], p.nextInCron())
			p.loadNextInCron()
		}
	}
}

// nextInCron begins the next night on a new machine. It returns a command without a run id.
func (p *play) nextInCron() []string {
	p.nextNight()
	p.home = p.site.newMachine(p.t, firstUser)
	return slices.DeleteFunc(p.command(p.night), func(word string) bool { return strings.HasPrefix(word, "--run-id=") })
}

func (p *play) loadNextInCron() {
	command := p.nextInCron()
	p.load(p.home, command)
}

var killedInCron = history{name: "killed amid its rows without a run id", flags: smallUnits, play: playKilledInCron, applies: func(c cell, s *site) bool {
	return c.mode == increment && s.master == "" && slices.Contains([]string{"sqlite", "postgresql", "csv", "kafka"}, c.target.name)
}}

// playKilledInCron kills a job of cron when its first unit is accepted. Some targets show those rows already.
func playKilledInCron(p *play) {
	p.loadNextInCron()
	passed := p.trace(p.nextInCron())
	point := p.mode.Command() + pointAmidRows
	first := slices.Index(passed, point) + 1
	if _, isKilled := p.runAndKill(passed[:first+slices.Index(passed[first:], point)+1], p.nextInCron()); !isKilled {
		p.fail("the run was not killed")
	}
	p.loadNextInCron()
}
