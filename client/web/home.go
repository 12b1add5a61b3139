package web

import (
	"slices"

	"github.com/weft-hadoop/weft/client/internal/connections"
)

func homeRoutes() []urlRoute {
	return []urlRoute{{"GET /{$}", viewers, shows, (*call).home}}
}

// tile is a number on the start page, with the list behind it.
type tile struct {
	Label, Link string
	Count       int
	Alarming    bool
}

func (c *call) home() error {
	if c.team != nil {
		return c.teamHome()
	}
	runs, g := c.allRuns()
	count := func(f runFilter) int { return len(f.apply(slices.Clone(runs))) }
	failed := count(runFilter{State: "failed", Days: "1"})
	named := connections.List(c.client)
	return c.list("home", "home", struct {
		listPage
		Tiles       []tile
		Runs        []listedRun
		Connections []connections.Connection
	}{listPage{Gaps: g, rights: c.rights()}, []tile{
		{c.text("home.active"), "/runs?state=active", count(runFilter{State: "active"}), false},
		{c.text("home.succeeded"), "/runs?state=succeeded&days=1", count(runFilter{State: "succeeded", Days: "1"}), false},
		{c.text("home.failed"), "/runs?state=failed&days=1", failed, failed > 0},
		{c.text("layout.jobs"), "/jobs", len(c.jobFiles().items), false},
	}, runs[:min(len(runs), recentRuns)], named[:min(len(named), 6)]})
}
