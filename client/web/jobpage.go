package web

import (
	"net/http"
	"slices"

	"github.com/weft-hadoop/weft/client"
)

func jobPageRoutes() []route {
	return []route{
		{"GET /job", shows, (*call).jobPage},
		{"GET /job/schedule", shows, (*call).installedSchedule},
		{"POST /job/schedule", edits, (*call).planSchedule},
		{"POST /job/schedule/install", edits | starts, (*call).installSchedule},
		{"POST /job/schedule/remove", edits | starts, (*call).removeSchedule},
		{"POST /job/notices", edits, (*call).addReceiver},
		{"POST /job/notices/remove", edits, (*call).removeReceiver},
		{"POST /job/notices/test", connects, (*call).testNotices},
	}
}

// jobView is the page of a job. Only its runs and positions are polled, so Run now starts the text that the user has seen.
type jobView struct {
	listedFile
	ReadOnly bool
	Address  string
	Gaps     gaps
	// On is where the job has last run. Its positions are there.
	On client.Backend

	RunCount          int
	Last, LastSuccess *listedRun
	Grid              jobGrid
	Rows, Time        trend

	Positions     []client.Position
	MorePositions int
	Notices       *jobNotices
}

// shownJob returns the job that the request names.
func (c *call) shownJob() (listedFile, error) {
	name := c.r.FormValue("file")
	file := c.listFile(name, listedFile{})
	if file.JobSummary == nil {
		return file, c.refusal(http.StatusNotFound, "job.unknown", "", name)
	}
	return file, nil
}

func (c *call) jobPage() (err error) {
	v := &jobView{ReadOnly: c.options.ReadOnly, Address: c.r.URL.RequestURI(), On: client.Local}
	if v.listedFile, err = c.shownJob(); err != nil {
		return err
	}
	var runs []listedRun
	runs, v.Gaps = c.allRuns()
	runs = runFilter{Job: v.Name}.apply(runs)
	if v.RunCount = len(runs); v.RunCount > 0 {
		v.Last, v.On = &runs[0], client.Backend(runs[0].Backend)
	}
	if i := slices.IndexFunc(runs, func(r listedRun) bool { return r.State == client.Succeeded }); i >= 0 {
		v.LastSuccess = &runs[i]
	}
	v.Grid = c.gridOf(v.listedFile, runs)
	v.Rows = trendOf(v.Grid.Runs, func(r gridRun) float64 { return float64(max(r.Rows, 0)) })
	v.Time = trendOf(v.Grid.Runs, func(r gridRun) float64 { return r.Took.Seconds() })
	positions, _ := c.allPositions() // the list of runs has the same gaps
	own := positions[v.Name]
	v.Positions, v.MorePositions = own[:min(len(own), somePositions)], max(len(own)-somePositions, 0)
	if c.isFragment() {
		return c.fragment("job.live", v)
	}
	v.Notices = c.noticesOf(v.File)
	return c.page(view{Title: v.Name, Section: "jobs", Template: "job", Data: v})
}
