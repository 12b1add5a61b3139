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
	nextCommand := func() []string {
		p.nextNight()
		p.home = p.site.newMachine(p.t, firstUser)
		return slices.DeleteFunc(p.command(p.night), func(word string) bool { return strings.HasPrefix(word, "--run-id=") })
	}
	loadNext := func() {
		command := nextCommand()
		p.load(p.home, command)
	}
	loadNext()
	passed := p.trace(nextCommand())
	for at := slices.IndexFunc(passed, isPointOfCommit); at < len(passed) && p.problem == nil; at++ {
		if stepOfCommit.MatchString(passed[at]) {
			p.runAndKill(passed[:at+1], nextCommand())
			loadNext()
		}
	}
}
