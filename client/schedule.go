package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/plugins"
)

// EarlierAppend is a run that has already added the rows of a date.
type EarlierAppend struct {
	RunID string
	// HasAllTables is false if the job has further tables, which may lack that date.
	HasAllTables bool
}

// FindEarlierAppend asks the ledgers whether a run with another id has appended the rows that a job file selects for the date
// o.Now. It returns nil if there is none, or if the target has been emptied since. A start with that logical date gets
// the same answer.
func (c *Client) FindEarlierAppend(ctx context.Context, file string, o LoadOptions, runID string, on Backend) (*EarlierAppend, error) {
	result, err := start.FindEarlierAppend(ctx, c.env, file, jobload.Options(o), runID, operation.Backend(on))
	return (*EarlierAppend)(result), exported(err)
}

// FindNewerLoad asks the ledgers whether a run of a job file for the date o.Now would be refused, because it could overwrite the
// rows of a newer load in some table. It returns the id of that load's run, or "". It changes nothing.
func (c *Client) FindNewerLoad(ctx context.Context, file string, o LoadOptions, runID string, on Backend) (string, error) {
	newer, err := start.FindNewerLoad(ctx, c.env, file, jobload.Options(o), runID, operation.Backend(on))
	return newer, exported(err)
}

// Scheduler names a program that starts jobs at given times.
type Scheduler string

// The schedulers. Server is weft ui with --listen, in a folder above the job file.
const (
	Cron    Scheduler = "cron"
	Systemd Scheduler = "systemd"
	CronJob Scheduler = "kubernetes"
	Server  Scheduler = "server"
)

// ScheduleOptions say when and how a job file is started.
type ScheduleOptions struct {
	// At has the five fields of a crontab line, such as "0 2 * * *".
	At string
	// Zone is the time zone of At, such as Asia/Shanghai. Only Server has one, and needs it.
	Zone string
	// Scheduler is Cron by default.
	Scheduler Scheduler
	// Submit runs the job on the cluster. A CronJob always does.
	Submit bool
	// Params, Dialect and Strict are those of LoadOptions.
	Params  map[string]string
	Dialect plugins.Dialect
	Strict  bool
}

// Schedule is the entry of a job file in a scheduler. It has no secret.
type Schedule struct {
	// Name is the name of the schedule.
	Name string `json:"name"`
	// Scheduler is the program that starts the job.
	Scheduler Scheduler `json:"scheduler"`
	// At has the five fields of a crontab line, such as "0 2 * * *".
	At string `json:"at"`
	// Zone is the time zone of At, on a team's server.
	Zone string `json:"zone,omitempty"`
	// After names the job files that must succeed first. InFile says that the job file has the schedule. Only a team's server has
	// them.
	After  []string `json:"after,omitempty"`
	InFile bool     `json:"in_file,omitempty"`
	// PausedBy names who has paused the schedule on a team's server. Next is zero then.
	PausedBy string `json:"paused_by,omitempty"`
	// File is the job file of an installed schedule, as its scheduler quotes it.
	File string `json:"file,omitempty"`
	// Next is the next start; zero if it is unknown.
	Next time.Time `json:"next,omitzero"`
	// Text is the crontab line, the two units of systemd, or the objects for Kubernetes.
	Text string `json:"text"`
	// Log is the file with the output of the runs, or the command that shows it.
	Log string `json:"log,omitempty"`
	// Notes say what else a new schedule needs.
	Notes []string `json:"notes,omitempty"`
}

// PlanSchedule returns the schedule of a job file, and installs nothing. It refuses a job that would not load, or would
// lack a secret, in the scheduler's environment. Cron and Systemd need Options.Program.
func (c *Client) PlanSchedule(file string, o ScheduleOptions) (*Schedule, error) {
	result, err := schedules.Plan(c.env, file, o.internal())
	return convertPointer(result, publicSchedule), exported(err)
}

// InstalledSchedule returns the schedule that a job file has on its team's server, or in this user's crontab or systemd; nil if it has none.
func (c *Client) InstalledSchedule(ctx context.Context, file string) (*Schedule, error) {
	result, err := schedules.Installed(ctx, c.env, file)
	return convertPointer(result, publicSchedule), exported(err)
}

// InstalledScheduleOptions returns the options with which the schedule of a job file was installed. They are zero if it has
// none. Params lacks the values in the job file, and may have secrets.
func (c *Client) InstalledScheduleOptions(ctx context.Context, file string) (ScheduleOptions, error) {
	o, err := schedules.InstalledOptions(ctx, c.env, file)
	return ScheduleOptions{At: o.At, Zone: o.Zone, Scheduler: Scheduler(o.Scheduler), Submit: o.Submit,
		Params: o.Params, Dialect: o.Dialect, Strict: o.Strict}, exported(err)
}

// InstalledSchedules lists the schedules in cron and systemd.
func (c *Client) InstalledSchedules(ctx context.Context) ([]Schedule, error) {
	result, err := schedules.List(ctx, c.env)
	return convertAll(result, publicSchedule), exported(err)
}

// InstallSchedule installs what PlanSchedule returns. It replaces the file's earlier schedule.
func (c *Client) InstallSchedule(ctx context.Context, file string, o ScheduleOptions) (*Schedule, error) {
	result, err := schedules.Install(ctx, c.env, file, o.internal())
	return convertPointer(result, publicSchedule), exported(err)
}

// RemoveSchedule removes the schedule of a job file, and reports whether it had one. The file need not exist.
// It refuses while other jobs wait for this one.
func (c *Client) RemoveSchedule(ctx context.Context, file string) (removed bool, err error) {
	removed, err = schedules.Remove(ctx, c.env, file)
	return removed, exported(err)
}

// BeginScheduled keeps other scheduled runs of a job file from starting, until end is called or the process ends.
func (c *Client) BeginScheduled(ctx context.Context, file string) (end func(), err error) {
	end, err = schedules.Begin(ctx, c.env, file)
	return end, exported(err)
}

func (o ScheduleOptions) internal() schedules.Options {
	return schedules.Options{At: o.At, Zone: o.Zone, Scheduler: schedules.Scheduler(o.Scheduler), Submit: o.Submit,
		Params: o.Params, Dialect: o.Dialect, Strict: o.Strict}
}

func publicSchedule(v schedules.Schedule) Schedule {
	return Schedule{Name: v.Name, Scheduler: Scheduler(v.Scheduler), At: v.At, Zone: v.Zone, After: v.After,
		InFile: v.InFile, PausedBy: v.PausedBy, File: v.File, Next: v.Next, Text: v.Text, Log: v.Log, Notes: v.Notes}
}
