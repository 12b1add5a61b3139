package web

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

func runListRoutes() []urlRoute {
	return []urlRoute{{"GET /runs", viewers, shows, (*call).runList}}
}

const rowsOfList = 50

// runFilter selects runs. An empty field selects all.
type runFilter struct {
	Search, Job, State, Backend, Days string
}

func runFilterOf(query url.Values) runFilter {
	return runFilter{query.Get("q"), query.Get("job"), query.Get("state"), query.Get("backend"), query.Get("days")}
}

func (f runFilter) apply(runs []listedRun) []listedRun {
	var since time.Time
	if days, err := strconv.Atoi(f.Days); err == nil {
		since = time.Now().AddDate(0, 0, -days)
	}
	found := searchFor(f.Search)
	return slices.DeleteFunc(runs, func(r listedRun) bool {
		isState := f.State == "" || strings.EqualFold(f.State, string(r.State)) || f.State == "active" && !r.State.Final()
		return !isState || f.Job != "" && f.Job != r.Job || f.Backend != "" && f.Backend != r.Backend || r.Started.Before(since) ||
			!found(r.Job, r.RunID, r.ApplicationID, r.User)
	})
}

// searchFor returns a test whether each word of a search is in one of some texts, in any case.
func searchFor(search string) func(texts ...string) bool {
	words := strings.Fields(strings.ToLower(search))
	return func(texts ...string) bool {
		for _, word := range words {
			if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(strings.ToLower(text), word) }) {
				return false
			}
		}
		return true
	}
}

// listPage is what the pages with lists share.
type listPage struct {
	Gaps     gaps
	Pager    pager
	Address  string // for polling
	Filtered bool
	rights
}

// list answers with a page, or for ui.js with its part that changes.
func (c *call) list(section, template string, data any, scripts ...string) error {
	if c.isFragment() {
		return c.fragment(template+".live", data)
	}
	return c.page(view{Title: c.text("layout." + section), Section: section, Template: template, Data: data, Scripts: scripts})
}

func (c *call) runList() error {
	runs, g := c.allRuns()
	filter := runFilterOf(c.r.URL.Query())
	rest := filter
	if f := c.listFile(filter.Job, listedFile{}); f.Summary != nil { // the page of a job gives its file, because a name may have several
		runs, rest.Job = f.ownRuns(runs), ""
	}
	runs, p := pageOf(c, rest.apply(runs), rowsOfList)
	return c.list("runs", "runlist", struct {
		listPage
		Filter runFilter
		Runs   []listedRun
		Ended  []job.State
	}{listPage{g, p, c.r.URL.RequestURI(), filter != runFilter{}, c.rights()}, filter, runs, allStates[2:]})
}
