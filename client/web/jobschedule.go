package web

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// scheduleView is a schedule with what its buttons need. Schedule is nil if the job has none.
type scheduleView struct {
	*schedules.Schedule
	Job       listedFile
	CanChange bool
	IsTeam    bool
	// Command installs a planned schedule, and Submits says that this runs the job on the cluster.
	Command string
	Submits bool
	// Variables has the variables of an installed schedule. Fields has the posted variables of a planned one.
	Variables   []draft.Variable
	Fields      map[string]string
	HidesValues bool
	// Children are the job files that wait for this one.
	Children []string
}

// installedSchedule is loaded after the page, because it asks cron and systemd.
func (c *call) installedSchedule() error {
	file, err := c.shownJob()
	if err != nil {
		return err
	}
	s, err := schedules.Installed(c.ctx, c.client, filepath.Join(c.jobs.Name(), file.File))
	if err != nil {
		return err
	}
	v := scheduleView{Schedule: s, Job: file, CanChange: !c.rights().ReadOnly, IsTeam: c.team != nil, HidesValues: !c.seesValues()}
	if s == nil {
		return c.fragment("schedule.installed", v)
	}
	f, err := c.savedScheduleForm(file.File)
	if err != nil {
		return err
	}
	v.Variables = slices.DeleteFunc(f.Variables, func(v draft.Variable) bool { return !v.IsSet })
	if c.team != nil {
		v.Children = c.team.dispatcher.Children(file.File)
	}
	return c.fragment("schedule.installed", v)
}

// planSchedule shows the entry for a time, and the command that installs it.
func (c *call) planSchedule() error {
	file, err := c.shownJob()
	if err != nil {
		return err
	}
	f, err := c.savedScheduleForm(file.File)
	if err != nil {
		return err
	}
	path, o := filepath.Join(c.jobs.Name(), file.File), c.postedOptions(f)
	s, err := schedules.Plan(c.client, path, o)
	if err != nil {
		return c.withVariableHint(err)
	}
	v := scheduleView{Schedule: s, Job: file, Command: c.installCommand(path, s, o), Submits: o.Submit, Fields: map[string]string{}}
	for name := range c.r.PostForm {
		if strings.HasPrefix(name, variableField) {
			v.Fields[name] = c.r.PostForm.Get(name)
		}
	}
	return c.fragment("schedule.planned", v)
}

func (c *call) installSchedule() error {
	file, text, err := c.seenFile()
	if err != nil {
		return err
	}
	f, err := c.scheduleFormOf(file, text)
	if err != nil {
		return err
	}
	if after := c.postedParents(f); c.team != nil && (f.InFile || len(after) > 0) {
		return c.writeSchedule(file, f, after)
	}
	return c.installAndShow(file, c.postedOptions(f))
}

func (c *call) installAndShow(file string, o schedules.Options) error {
	if _, err := schedules.Install(c.ctx, c.client, filepath.Join(c.jobs.Name(), file), o); err != nil {
		return c.withVariableHint(err)
	}
	return c.showJob(file)
}

func (c *call) removeSchedule() error {
	file, err := c.shownJob()
	if err != nil {
		return err
	}
	f, err := c.savedScheduleForm(file.File)
	if err == nil && f.InFile {
		err = c.removeStartsInFile()
	}
	if err != nil {
		return err
	}
	if _, err := schedules.Remove(c.ctx, c.client, filepath.Join(c.jobs.Name(), file.File)); err != nil {
		return err
	}
	return c.showJob(file.File)
}

// removeStartsInFile also works for a job with mistakes.
func (c *call) removeStartsInFile() error {
	file, text, err := c.seenFile()
	if err != nil {
		return err
	}
	if err := schedules.RefuseIfParent(filepath.Join(c.jobs.Name(), file)); err != nil {
		return err
	}
	d, t, err := draft.Open(c.client, file, text)
	if err != nil {
		return err
	}
	if err := changeSchedule(d, t, schedules.NoStarts()); err != nil {
		return err
	}
	return c.saveDraft(d, file, t)
}

// installCommand returns "" for a CronJob. It has the flags of this server, so that scheduled runs find the same positions.
func (s *Server) installCommand(path string, planned *schedules.Schedule, chosen schedules.Options) string {
	if planned.Scheduler == schedules.CronJob {
		return ""
	}
	o := s.options.Client
	words := []string{"weft", "schedule", job.ShellWord(path), "--install"}
	flags := []string{"--at", planned.At, "--for", string(planned.Scheduler), "--zone", planned.Zone,
		"--principal", o.Principal, "--keytab", absolute(o.Keytab), "--proxy-user", o.ProxyUser, "--dialect", string(chosen.Dialect)}
	for _, name := range slices.Sorted(maps.Keys(chosen.Params)) {
		flags = append(flags, "-p", name+"="+chosen.Params[name])
	}
	if chosen.Strict {
		words = append(words, "--strict")
	}
	if chosen.Submit {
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
