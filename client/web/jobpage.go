package web

import (
	"net/http"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func jobPageRoutes() []urlRoute {
	return []urlRoute{
		{"GET /job", viewers, shows, (*call).jobPage},
		{"POST /job/loads", editors, connects, (*call).listLoads},
		{"POST /job/leftovers", editors, connects, (*call).listLeftovers},
		{"POST /job/retire", editors, connects | edits | starts, (*call).retireJob},
		{"GET /job/schedule", viewers, shows, (*call).installedSchedule},
		{"POST /job/schedule", editors, edits, (*call).planSchedule},
		{"POST /job/schedule/install", editors, edits | starts, (*call).installSchedule},
		{"POST /job/schedule/remove", editors, edits | starts, (*call).removeSchedule},
		{"POST /job/notices", editors, edits, (*call).addReceiver},
		{"POST /job/notices/remove", editors, edits, (*call).removeReceiver},
		{"POST /job/notices/test", editors, connects, (*call).testNotices},
	}
}

// jobView is the page of a job. Only its runs and positions are polled, so Run now starts the text that the user has seen.
type jobView struct {
	listedFile
	rights
	Address string
	Gaps    gaps
	// On is where the job has last run. Its positions are there.
	On operation.Backend

	RunCount          int
	Last, LastSuccess *listedRun
	Grid              jobGrid
	Rows, Time        trend

	Positions     []position.Position
	MorePositions int
	Notices       *jobNotices
	// Planned is nil without a team.
	Planned *plannedRuns
	// Outdated says that the follower was not replaced after a change on the disk; otherwise it is empty.
	Outdated string
	// Form is nil for a user who cannot change the schedule.
	Form *scheduleForm
	// IsRetired says that the user has just retired the job.
	IsRetired bool
}

// HasBegunRuns reports whether the scheduler knows a run with a folder. The list of runs may be older than that run.
func (v *jobView) HasBegunRuns() bool {
	return v.Planned != nil && slices.ContainsFunc(v.Planned.Runs, func(r *scheduler.Run) bool { return r.HasBegun })
}

// shownJob returns the job that the request names.
func (c *call) shownJob() (listedFile, error) {
	name := c.r.FormValue("file")
	if err := c.checkTeamFile(name); err != nil {
		return listedFile{}, err
	}
	file := c.withScheduledParams(c.listFile(name, listedFile{}))
	if file.Summary == nil && c.wasJobOfTeam(file, name) {
		return listedFile{Summary: &jobload.Summary{Name: name, Mistakes: 1}, File: name, Digest: file.Digest}, nil
	}
	if file.Summary == nil {
		return file, c.refusal(http.StatusNotFound, "job.unknown", "", name)
	}
	return file, nil
}

// wasJobOfTeam reports whether an editor needs the page of a missing or broken file: to remove its schedule, or to go back
// to an earlier version.
func (c *call) wasJobOfTeam(file listedFile, name string) bool {
	if c.team == nil {
		return false
	}
	if c.team.dispatcher.Job(name).Schedule != nil || c.outdatedText(name) != "" {
		return true
	}
	versions, err := c.team.versions.Numbers(name)
	return file.Digest != "" && err == nil && len(versions) > 0
}

// checkTeamFile gives each job of a team one name. It also refuses hidden files, and those that are no jobs.
func (c *call) checkTeamFile(name string) error {
	if c.team == nil {
		return nil
	}
	return c.checkJobName(name)
}

func (c *call) jobPage() (err error) {
	v := &jobView{rights: c.rights(), Address: c.r.URL.RequestURI(), On: operation.Local}
	if v.listedFile, err = c.shownJob(); err != nil {
		return err
	}
	var runs []listedRun
	runs, v.Gaps = c.allRuns()
	positions, _ := c.allPositions() // the list of runs has the same gaps
	own := ownPositions(positions, runs)(v.listedFile)
	runs = v.ownRuns(runs)
	if v.RunCount = len(runs); v.RunCount > 0 {
		v.Last, v.On = &runs[0], operation.Backend(runs[0].Backend)
	}
	if i := slices.IndexFunc(runs, func(r listedRun) bool { return r.State == job.StateSucceeded }); i >= 0 {
		v.LastSuccess = &runs[i]
	}
	v.Grid = c.gridOf(v.listedFile, runs)
	v.Rows = trendOf(v.Grid.Runs, func(r gridRun) float64 { return float64(max(r.Rows, 0)) })
	v.Time = trendOf(v.Grid.Runs, func(r gridRun) float64 { return r.Took.Seconds() })
	v.Positions, v.MorePositions = own[:min(len(own), somePositions)], max(len(own)-somePositions, 0)
	v.Planned, v.Outdated = c.plannedRunsOf(v.File), c.outdatedText(v.File)
	if v.Outdated != "" && c.seesValues() {
		v.Outdated = c.text("named.original", v.Outdated, c.diskTextOf(v.File).failure)
	}
	if c.isFragment() {
		return c.fragment("job.live", v)
	}
	v.Notices, v.IsRetired = c.noticesOf(v.File), c.r.URL.Query().Has("retired")
	if !v.ReadOnly {
		v.Form, _ = c.savedScheduleForm(v.File) // the installed schedule shows the same error
	}
	if v.Form != nil && c.team != nil {
		c.addOthers(v.Form, v.File)
	}
	return c.page(view{Title: v.Name, Section: "jobs", Template: "job", Data: v})
}

// someLoads limits the list of a job with many tables.
const someLoads = 100

// listLoads asks the target, so the page does that only on demand.
func (c *call) listLoads() error {
	j, err := c.seenJob()
	if err != nil {
		return err
	}
	on := operation.Local
	if operation.Backend(c.r.PostFormValue("backend")).IsCluster() {
		on = c.client.Cluster()
	}
	loads, err := targets.Loads(c.ctx, c.client, on, j)
	if err != nil {
		return err
	}
	shown := loads[:min(len(loads), someLoads)]
	return c.fragment("job.loadList", map[string]any{"Loads": shown, "More": len(loads) - len(shown)})
}

// seenJob loads the job file of a form, if it is still the text that the user has seen.
func (c *call) seenJob() (*jobload.Job, error) {
	file, text, err := c.seenFile()
	if err != nil {
		return nil, err
	}
	return jobload.Load(c.client, filepath.Join(c.jobs.Name(), file), c.loadOptionsFor(file, text))
}
