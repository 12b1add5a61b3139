package web

import (
	"cmp"
	"context"
	"net/http"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/dispatch"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Pages and API start, resume and kill runs only through this file. So the scheduler of a team knows each of these runs.

// start starts a run that outlives the server. file is empty for a job that is not saved.
func (c *call) start(file string, j *jobload.Job, o start.Options) (*runhandle.Run, error) {
	o.Detach = true
	o.By = c.user.Name
	if c.team == nil {
		return c.startListed(c.ctx, j, o)
	}
	if err := c.refuseIfRunsElsewhere(c.team.dispatcher.Job(filepath.Clean(file))); err != nil {
		return nil, err
	}
	if c.belongsToSchedule(file, j) {
		return nil, c.refusal(http.StatusConflict, "planned.ownsDays", "planned.ownsDaysHint")
	}
	return c.launchWatched(file, job.ID(o.RunID), j.Spec.Masked(), func(ctx context.Context) (*runhandle.Run, error) { return c.startListed(ctx, j, o) })
}

// refuseIfRunsElsewhere refuses to start, continue or back-fill a job that another tool still runs.
func (c *call) refuseIfRunsElsewhere(j *scheduler.Job) error {
	if tool := j.StillRunsIn(); tool != "" {
		return c.refusal(http.StatusConflict, "planned.runsElsewhere", "planned.runsElsewhereHint", tool)
	}
	return nil
}

// belongsToSchedule reports whether a run with an id of its own would load a day that the server's schedule loads too.
// That also holds if the request gives each date a value. A sync may do it, because it leaves the same rows.
func (s *Server) belongsToSchedule(file string, j *jobload.Job) bool {
	if s.team == nil || j.Spec.OnlySyncs() {
		return false
	}
	planned := s.team.dispatcher.Job(filepath.Clean(file))
	return planned.Schedule != nil && (j.UsesClock || !planned.IgnoresDate)
}

func (c *call) resume(run *runhandle.Run, o start.ResumeOptions) (*runhandle.Run, error) {
	o.Detach = true
	if c.team == nil {
		return start.Resume(c.ctx, run, o)
	}
	spec, err := run.Spec(c.ctx)
	if err != nil {
		return nil, err
	}
	file := ""
	if saved, _ := c.jobOfRun(spec); saved != nil {
		file = saved.File
	} else if err := c.need(editors); err != nil {
		return nil, err
	}
	return c.launchWatched(file, run.ID, spec, func(ctx context.Context) (*runhandle.Run, error) { return start.Resume(ctx, run, o) })
}

// launchWatched calls launch within the limits of the team, and lets the scheduler watch the run.
func (c *call) launchWatched(file, id string, spec *job.Spec, launch func(context.Context) (*runhandle.Run, error)) (*runhandle.Run, error) {
	file = filepath.Clean(cmp.Or(file, spec.Name))
	connections := dispatch.ConnectionsOf(spec)
	kind := scheduler.Follower
	if !spec.Repeats() {
		kind = scheduler.Manual
		release, err := c.team.dispatcher.Reserve(file, id, connections)
		if err != nil {
			return nil, &statusError{http.StatusTooManyRequests, &apierror.Error{Code: errcode.Running, ExitCode: errcode.ExitTemporary,
				Message: c.text("team.full", c.inWords(err)), Hint: c.text("team.fullHint")}}
		}
		defer release()
	}
	run, err := launch(context.WithoutCancel(c.ctx)) // the run also starts if the browser has gone
	if err != nil {
		return nil, err
	}
	err = c.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error {
		m.Watch(now, file, connections, scheduler.Run{ID: run.ID, Kind: kind, By: c.user.Name, OnCluster: run.Backend.IsCluster()})
		return nil
	})
	if err = cmp.Or(err, c.record(audit.Start, run.ID)); err != nil { // after an error the user would start a second run
		c.team.OnProblem(err)
	}
	return run, nil
}

// kill also keeps the scheduler from starting the run again.
func (c *call) kill(ctx context.Context, run *runhandle.Run, reason string) (*job.Result, error) {
	if c.team == nil {
		return run.Kill(ctx, reason)
	}
	err := c.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error {
		m.Stop(now, run.ID)
		return nil
	})
	if err != nil { // a full disk must not keep a run alive
		c.team.OnProblem(err)
	}
	return run.Kill(ctx, "by "+c.user.Name+": "+cmp.Or(reason, "no reason was given"))
}

// loadOptionsFor returns the options for the text of a job file. With those of its schedule, a person's run has the same
// variables and the same ${today} as a scheduled one.
func (s *Server) loadOptionsFor(file string, text []byte) jobload.Options {
	o := jobload.Options{Text: text}
	if s.team != nil {
		if schedule := s.team.dispatcher.Job(filepath.Clean(file)).Schedule; schedule != nil {
			o.Params, o.Dialect, o.Now = schedule.Params, schedule.Dialect, schedule.In(time.Now())
		}
	}
	return o
}

// withScheduledParams completes the summary of a job whose variables get their values from its schedule.
func (s *Server) withScheduledParams(f listedFile) listedFile {
	o := s.loadOptionsFor(f.File, nil)
	if f.Summary == nil || !f.NeedsParams || len(o.Params) == 0 {
		return f
	}
	j, err := jobload.Load(s.client, filepath.Join(s.jobs.Name(), f.File), o)
	if err != nil { // the summary says what is missing
		return f
	}
	loaded := jobload.SummaryOf(s.client, j)
	loaded.Source, loaded.Target, loaded.MayAppend = f.Source, f.Target, true
	f.Summary = &loaded
	return f
}
