package web

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// scheduleView is a schedule with what its buttons need. Schedule is nil if the job has none.
type scheduleView struct {
	*client.Schedule
	Job       listedFile
	CanChange bool
	IsTeam    bool
	// Command installs a planned schedule, and Submits says that this runs the job on the cluster.
	Command string
	Submits bool
}

// installedSchedule is loaded after the page, because it asks cron and systemd.
func (c *call) installedSchedule() error {
	file, err := c.shownJob()
	if err != nil {
		return err
	}
	s, err := c.client.InstalledSchedule(c.ctx, filepath.Join(c.jobs.Name(), file.File))
	if err != nil {
		return err
	}
	return c.fragment("schedule.installed", scheduleView{Schedule: s, Job: file, CanChange: !c.rights().ReadOnly, IsTeam: c.team != nil})
}

// planSchedule shows the entry for a time, and the command that installs it.
func (c *call) planSchedule() error {
	file, err := c.shownJob()
	if err != nil {
		return err
	}
	path := filepath.Join(c.jobs.Name(), file.File)
	o := c.scheduleOptions(file.File)
	s, err := c.client.PlanSchedule(path, o)
	if err != nil {
		return err
	}
	return c.fragment("schedule.planned", scheduleView{Schedule: s, Job: file, Command: c.installCommand(path, s, o.Submit), Submits: o.Submit})
}

func (c *call) scheduleOptions(file string) client.ScheduleOptions {
	o := client.ScheduleOptions{At: c.r.PostFormValue("at"), Scheduler: client.Scheduler(c.r.PostFormValue("scheduler")), Submit: c.r.PostFormValue("submit") != ""}
	if c.team == nil {
		return o
	}
	o.Scheduler = client.Server
	o.Zone = strings.TrimSpace(c.r.PostFormValue("zone"))
	if old := c.team.dispatcher.Job(file).Schedule; old != nil { // only weft schedule sets these
		o.Params = old.Params
		o.Dialect = old.Dialect
		o.Strict = old.Strict
	}
	return o
}

func (c *call) installSchedule() error {
	file, _, err := c.seenFile()
	if err != nil {
		return err
	}
	if _, err := c.client.InstallSchedule(c.ctx, filepath.Join(c.jobs.Name(), file), c.scheduleOptions(file)); err != nil {
		return err
	}
	return c.showJob(file)
}

func (c *call) removeSchedule() error {
	file, err := c.shownJob()
	if err != nil {
		return err
	}
	if _, err := c.client.RemoveSchedule(c.ctx, filepath.Join(c.jobs.Name(), file.File)); err != nil {
		return err
	}
	return c.showJob(file.File)
}

// installCommand returns "" for a CronJob. It has the flags of this server, so that scheduled runs find the same positions.
func (s *Server) installCommand(path string, planned *client.Schedule, submits bool) string {
	if planned.Scheduler == client.CronJob {
		return ""
	}
	o := s.options.Client
	words := []string{"weft", "schedule", job.ShellWord(path), "--install"}
	flags := []string{"--at", planned.At, "--for", string(planned.Scheduler), "--zone", planned.Zone,
		"--principal", o.Principal, "--keytab", absolute(o.Keytab), "--proxy-user", o.ProxyUser}
	if submits {
		words = append(words, "--submit")
	} else {
		flags = append(flags, "--state-dir", absolute(o.StateDir))
	}
	for _, define := range o.Defines {
		flags = append(flags, "-D", define)
	}
	for flag := range slices.Chunk(flags, 2) {
		if flag[1] != "" {
			words = append(words, flag[0], job.ShellWord(flag[1]))
		}
	}
	return strings.Join(words, " ")
}

// absolute returns a local path that holds in any folder. It keeps a URL and an empty text.
func absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil && path != "" && !strings.Contains(path, "://") {
		return whole
	}
	return path
}
