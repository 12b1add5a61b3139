package web

import (
	"net/http"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

func apiScheduleOperations() []apiOperation {
	return []apiOperation{
		newOperation("GET /schedules", "listSchedules", viewers, shows, (*call).apiListSchedules, "List the schedules of a team's server."),
		newOperation("GET /schedules/{file}", "getSchedule", viewers, shows, (*call).apiGetSchedule,
			"Show the schedule of a job file, with its planned and recent runs."),
		newOperation("PUT /schedules/{file}", "setSchedule", editors, edits|starts, (*call).apiSetSchedule,
			"Install a schedule in place of the earlier one. A job file that has its own schedule is refused."),
		newOperation("POST /schedules/{file}/remove", "removeSchedule", editors, edits|starts, (*call).apiRemoveSchedule,
			"Remove a schedule, and cancel its waiting runs. It is refused while other jobs wait for this one."),
		newOperation("POST /schedules/{file}/pause", "pauseSchedule", operators, starts, (*call).apiPauseSchedule,
			"Keep the planned runs from starting."),
		newOperation("POST /schedules/{file}/continue", "continueSchedule", operators, starts, (*call).apiContinueSchedule, "End a pause."),
		newOperation("POST /schedules/{file}/cancel", "cancelWaiting", operators, starts, (*call).apiCancelWaiting, "Cancel the waiting runs."),
		newOperation("POST /schedules/{file}/run", "runLatest", operators, starts, (*call).apiRunLatest,
			"Start the latest planned run of a job with a date, unless that has succeeded. It also starts in a pause."),
		newOperation("POST /schedules/{file}/back-fill", "backFill", operators, starts, (*call).apiBackFill,
			"Add the missing runs of some days. They start later, one after the other."),
	}
}

type apiSchedule struct {
	File     string            `json:"file"`
	At       string            `json:"at" doc:"The times, as in a crontab. A job that has only after shows those of its first parent."`
	Zone     string            `json:"zone"`
	After    []string          `json:"after,omitempty" doc:"The job files that must succeed first."`
	Submit   bool              `json:"submit"`
	Params   map[string]string `json:"params,omitempty" doc:"The installed values of variables, without those in the job file. Only an editor gets them."`
	InFile   bool              `json:"in_file" doc:"The job file has the schedule."`
	PausedBy string            `json:"paused_by,omitempty"`
	Next     time.Time         `json:"next,omitzero" doc:"The next planned time. It is missing in a pause."`
	Fault    string            `json:"fault,omitempty" doc:"Why the server has not taken over the schedule in the job file. at is empty if there is no earlier one."`
	WaitsFor []apiWait         `json:"waits_for,omitempty" doc:"The parents that hold runs back."`
	Runs     []apiPlannedRun   `json:"runs,omitempty" doc:"The planned and recent runs, in the order in which they were added. The list of schedules lacks them."`
}

type apiWait struct {
	File    string    `json:"file"`
	Planned time.Time `json:"planned,omitzero" doc:"The planned time of the missing run."`
	Reason  string    `json:"reason" doc:"coming, failed, paused, held or missing. All but coming need a person."`
	IsChild bool      `json:"child,omitempty" doc:"That job is a child, and has not read the rows that the run would remove."`
}

type apiPlannedRun struct {
	RunID    string    `json:"run_id"`
	Kind     string    `json:"kind" doc:"scheduled, back-fill, manual or follower."`
	State    string    `json:"state" doc:"waiting, starting or running; in the end succeeded, failed, killed or skipped."`
	Planned  time.Time `json:"planned"`
	By       string    `json:"by,omitempty"`
	IsLate   bool      `json:"late,omitempty"`
	Code     string    `json:"code,omitempty" doc:"The code of the last failure. After a success it says why the run was not repeated."`
	Cause    string    `json:"cause,omitempty" doc:"Its cause, as the page of the job shows it to this role."`
	WaitsFor []apiWait `json:"waits_for,omitempty"`
}

func apiWaitsOf(waits []scheduler.Wait) (list []apiWait) {
	for _, w := range waits {
		list = append(list, apiWait{w.File, w.Planned, string(w.Reason), w.IsChild})
	}
	return list
}

// apiScheduleOf leaves out the runs.
func (c *call) apiScheduleOf(j *scheduler.Job) apiSchedule {
	out := apiSchedule{File: j.File, PausedBy: j.PausedBy, Fault: j.Fault, WaitsFor: apiWaitsOf(j.Waits())}
	s := j.Schedule
	if s == nil {
		return out
	}
	out.At, out.Zone, out.After, out.Submit, out.InFile = s.At, s.Zone, s.After, s.Submit, s.InFile
	if c.seesValues() {
		out.Params = s.Params
	}
	if j.PausedBy == "" {
		out.Next = s.In(j.Next)
	}
	return out
}

// readSchedules makes sure that the scheduler knows a job file that the caller has just saved.
func (c *call) readSchedules() error {
	if c.team == nil {
		return c.refusal(http.StatusNotFound, "api.needsTeam", "api.needsTeamHint")
	}
	return c.team.dispatcher.ReadSchedules()
}

type apiSchedulesInput struct {
	Search string `query:"q" doc:"Words in the file name."`
	apiPageInput
}

type apiSchedules struct {
	Schedules []apiSchedule `json:"schedules"`
	Total     int           `json:"total" doc:"The number of schedules on all pages."`
}

func (c *call) apiListSchedules(in *apiSchedulesInput) (out apiSchedules, _ error) {
	if err := c.readSchedules(); err != nil {
		return out, err
	}
	found := searchFor(in.Search)
	for _, j := range c.team.dispatcher.Jobs() {
		if (j.Schedule != nil || j.Fault != "") && found(j.File) {
			out.Schedules = append(out.Schedules, c.apiScheduleOf(j))
		}
	}
	return apiSchedules{apiPage(out.Schedules, in.apiPageInput), len(out.Schedules)}, nil
}

func (c *call) apiGetSchedule(in *apiFile) (*apiSchedule, error) {
	if err := c.readSchedules(); err != nil {
		return nil, err
	}
	return c.describeSchedule(in.File)
}

func (c *call) describeSchedule(file string) (*apiSchedule, error) {
	j := c.team.dispatcher.Job(file)
	if j.Schedule == nil && j.Fault == "" {
		return nil, c.refusal(http.StatusNotFound, "planned.none", "")
	}
	out := c.apiScheduleOf(j)
	for _, r := range j.Runs {
		run := apiPlannedRun{RunID: r.ID, Kind: string(r.Kind), State: string(r.State), Planned: r.Planned, By: r.By, IsLate: r.IsLate,
			Cause: c.plannedRunOf(r).Why, WaitsFor: apiWaitsOf(r.Waits)}
		if run.Cause != "" {
			run.Code = r.Code
		}
		out.Runs = append(out.Runs, run)
	}
	return &out, nil
}

type apiSetScheduleInput struct {
	apiFile
	At     string            `json:"at" required:"true" doc:"The times, as in a crontab: minute, hour, day, month and weekday."`
	Zone   string            `json:"zone" required:"true" doc:"Their time zone, such as Asia/Shanghai."`
	Submit bool              `json:"submit" doc:"Run the job on the cluster."`
	Params map[string]string `json:"params" doc:"The values of variables. They may have ${yesterday}."`
}

func (c *call) apiSetSchedule(in *apiSetScheduleInput) (*apiSchedule, error) {
	if err := c.readSchedules(); err != nil {
		return nil, err
	}
	if _, err := c.readJobVersion(in.File, ""); err != nil {
		return nil, err
	}
	o := schedules.Options{Scheduler: schedules.Server, At: in.At, Zone: in.Zone, Submit: in.Submit, Params: in.Params}
	if old := c.team.dispatcher.Job(in.File).Schedule; old != nil { // only weft schedule sets these
		o.Dialect, o.Strict = old.Dialect, old.Strict
	}
	if err := c.recordBody(in.File + " at=" + in.At + " zone=" + in.Zone); err != nil {
		return nil, err
	}
	if _, err := schedules.Install(c.ctx, c.client, filepath.Join(c.jobs.Name(), in.File), o); err != nil {
		return nil, err
	}
	return c.apiGetSchedule(&in.apiFile)
}

// recordBody adds what the body of a request asks for to the audit log. The entry of the request has only its path.
func (c *call) recordBody(subject string) error { return c.record(audit.Request, subject) }

type apiRemovedSchedule struct {
	Removed bool `json:"removed" doc:"It is false if the job had no schedule."`
}

func (c *call) apiRemoveSchedule(in *apiFile) (out apiRemovedSchedule, err error) {
	if err := c.readSchedules(); err != nil {
		return out, err
	}
	if err := c.checkJobName(in.File); err != nil {
		return out, err
	}
	out.Removed, err = schedules.Remove(c.ctx, c.client, filepath.Join(c.jobs.Name(), in.File))
	if err != nil {
		return out, err
	}
	return out, c.readSchedules()
}

// apiCommand gives the scheduler a command about a job with a schedule, and describes that schedule.
func (c *call) apiCommand(file string, command func(m *scheduler.Machine, now time.Time) error) (*apiSchedule, error) {
	if err := c.readSchedules(); err != nil {
		return nil, err
	}
	err := c.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error {
		if m.Job(file).Schedule == nil {
			return c.refusal(http.StatusNotFound, "planned.none", "")
		}
		return command(m, now)
	})
	if err != nil {
		return nil, err
	}
	return c.describeSchedule(file)
}

func (c *call) apiPauseSchedule(in *apiFile) (*apiSchedule, error) {
	return c.apiSetPause(in.File, c.user.Name)
}

func (c *call) apiContinueSchedule(in *apiFile) (*apiSchedule, error) {
	return c.apiSetPause(in.File, "")
}

func (c *call) apiSetPause(file, by string) (*apiSchedule, error) {
	return c.apiCommand(file, func(m *scheduler.Machine, now time.Time) error {
		return c.pauseIn(m, now, file, by)
	})
}

func (c *call) apiCancelWaiting(in *apiFile) (*apiSchedule, error) {
	return c.apiCommand(in.File, func(m *scheduler.Machine, now time.Time) error {
		m.Cancel(now, in.File)
		return nil
	})
}

func (c *call) apiRunLatest(in *apiFile) (*apiSchedule, error) {
	return c.apiCommand(in.File, func(m *scheduler.Machine, now time.Time) error {
		if err := c.refuseIfRunsElsewhere(m.Job(in.File)); err != nil {
			return err
		}
		if m.Job(in.File).IgnoresDate {
			return c.refusal(http.StatusConflict, "api.hasNoDate", "api.hasNoDateHint")
		}
		m.RunLatest(now, in.File, c.user.Name)
		return nil
	})
}

type apiBackFillInput struct {
	apiFile
	First      string `json:"first" required:"true" doc:"The first day on which the job would have run, such as 2026-03-01, in the zone of the schedule."`
	Last       string `json:"last" required:"true" doc:"The last such day."`
	Replace    bool   `json:"replace" doc:"Also load the days that have rows. It needs an editor."`
	SkipFilled bool   `json:"skip_filled" doc:"Leave out the days that have rows. Otherwise one such day refuses the whole back-fill."`
}

type apiBackFilled struct {
	Added    int          `json:"added" doc:"The number of runs that were added, or that no longer wait for a retry."`
	Schedule *apiSchedule `json:"schedule"`
}

func (c *call) apiBackFill(in *apiBackFillInput) (out apiBackFilled, err error) {
	subject := in.File + " first=" + in.First + " last=" + in.Last
	if in.Replace {
		if err := c.need(editors); err != nil {
			return out, err
		}
		subject += " replace=1"
	}
	days, err := c.daysOf(in.First, in.Last, in.Replace)
	if err == nil {
		err = c.recordBody(subject)
	}
	if err != nil {
		return out, err
	}
	if _, err := c.apiGetSchedule(&in.apiFile); err != nil {
		return out, err
	}
	if out.Added, err = c.addBackFill(in.File, days, in.SkipFilled); err != nil {
		return out, err
	}
	out.Schedule, err = c.describeSchedule(in.File)
	return out, err
}
