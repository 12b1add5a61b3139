package schedules

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/schedule"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// Scheduler names a program that starts jobs at given times.
type Scheduler string

// The schedulers. Server is weft ui with --listen, in a folder above the job file.
const (
	Cron    Scheduler = "cron"
	Systemd Scheduler = "systemd"
	CronJob Scheduler = "kubernetes"
	Server  Scheduler = "server"
)

// Options say when and how a job file is started.
type Options struct {
	// At has the five fields of a crontab line, such as "0 2 * * *".
	At string
	// Zone is the time zone of At, such as Asia/Shanghai. Only Server has one, and needs it.
	Zone string
	// Scheduler is Cron by default.
	Scheduler Scheduler
	// Submit runs the job on the cluster. A CronJob always does.
	Submit bool
	// Params, Dialect and Strict are those of jobload.Options.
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

	ofServer *scheduler.Schedule
	// command has the words of an entry in cron or systemd.
	command []string
}

// Plan returns the schedule of a job file, and installs nothing. It refuses a job that would not load, or would
// lack a secret, in the scheduler's environment. Cron and Systemd need operation.Options.Program.
func Plan(env *operation.Env, file string, o Options) (*Schedule, error) {
	s, _, err := planSchedule(env, file, o)
	return s, apierror.From(err, nil)
}

func planSchedule(env *operation.Env, file string, o Options) (s *Schedule, e schedule.Entry, err error) {
	if e.Times, err = schedule.ParseTimes(o.At); err != nil {
		return nil, e, apierror.Usage("schedule "+file, "'0 2 * * *' is every day at 02:00", "the time %q: %w", o.At, err)
	}
	if file, e.Name, err = scheduledFile(file); err != nil {
		return nil, e, err
	}
	if err := o.refuseZone(); err != nil {
		return nil, e, err
	}
	s = newSchedule(env, cmp.Or(o.Scheduler, Cron), e.Name, e.Times.String())
	if schedule.IsQuartz(o.At) {
		s.Notes = append(s.Notes, fmt.Sprintf("the time %q has the form of Quartz. Its translation is %q: %s", o.At, s.At, e.Times.Words("en")))
	}
	switch s.Scheduler {
	case CronJob:
		err = planCronJob(env, s, e.Times, file, o)
	case Server:
		err = planOnServer(env, s, file, o)
	case Cron, Systemd:
		err = planEntry(env, s, &e, file, o)
	default:
		err = apierror.Usage("scheduler "+string(s.Scheduler), "", "want %s, %s, %s or %s", Server, Cron, Systemd, CronJob)
	}
	if err != nil {
		return nil, e, err
	}
	return s, e, nil
}

// scheduledFile returns the absolute path of a job file, and the name of its schedule. Links are not followed, because
// they may lead to another release tomorrow.
func scheduledFile(file string) (path, name string, err error) {
	path, err = filepath.Abs(file)
	return path, schedule.NameOf(path), err
}

func newSchedule(env *operation.Env, by Scheduler, name, at string) *Schedule {
	s := &Schedule{Name: name, Scheduler: by, At: at}
	if times, err := schedule.ParseTimes(at); err == nil && by != CronJob {
		s.Next = times.Next(time.Now().In(schedule.MachineZone()))
	}
	switch by {
	case Cron:
		s.Log = scheduleLog(env, name)
	case Systemd:
		s.Log = "journalctl --user -u " + name
	}
	return s
}

func schedulesDir(env *operation.Env) string {
	return filepath.Join(operation.DefaultStateDir(&env.Config), "schedules")
}

func scheduleLog(env *operation.Env, name string) string {
	return filepath.Join(schedulesDir(env), name+".log")
}

// SchedulerOf returns the user's cron or systemd.
func SchedulerOf(env *operation.Env, which Scheduler) schedule.Scheduler {
	path, _ := env.Config.Getenv("PATH")
	shell := schedule.Shell{Path: path, Environ: env.Config.Environ}
	if which == Cron {
		return schedule.Cron{Shell: shell}
	}
	dir, _ := env.Config.Getenv("XDG_CONFIG_HOME")
	return schedule.Systemd{Shell: shell, Dir: filepath.Join(cmp.Or(dir, filepath.Join(env.Config.Home(), ".config")), "systemd", "user")}
}

// Installed returns the schedule that a job file has on its team's server, or in this user's crontab or systemd; nil
// if it has none.
func Installed(ctx context.Context, env *operation.Env, file string) (*Schedule, error) {
	file, name, err := scheduledFile(file)
	if err != nil {
		return nil, apierror.From(err, nil)
	}
	if s, err := findServerSchedule(env, file, name); s != nil || err != nil {
		return s, apierror.From(err, nil)
	}
	for _, by := range []Scheduler{Systemd, Cron} {
		if s, err := Find(ctx, env, by, name); s != nil || err != nil {
			return s, err
		}
	}
	return nil, nil
}

// List lists the schedules in cron and systemd.
func List(ctx context.Context, env *operation.Env) ([]Schedule, error) {
	list := []Schedule{}
	for _, by := range []Scheduler{Systemd, Cron} {
		names, err := SchedulerOf(env, by).Names(ctx)
		if err != nil {
			return nil, apierror.From(schedulerError(by, err), nil)
		}
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			s, err := Find(ctx, env, by, name)
			if err != nil {
				return nil, err
			}
			if s != nil {
				list = append(list, *s)
			}
		}
	}
	return list, nil
}

// Find returns the entry of a name in a scheduler; nil if it has no active one.
func Find(ctx context.Context, env *operation.Env, by Scheduler, name string) (*Schedule, error) {
	at, text, err := SchedulerOf(env, by).Find(ctx, name)
	if err != nil {
		return nil, apierror.From(schedulerError(by, err), nil)
	}
	if text == "" {
		return nil, nil
	}
	s := newSchedule(env, by, name, at)
	s.Text = secrettext.MaskLine(text) // the user may have added a password
	s.File, s.command = schedule.FileIn(s.Text), schedule.CommandIn(text)
	return s, nil
}

// Install installs what Plan returns. It replaces the file's earlier schedule.
func Install(ctx context.Context, env *operation.Env, file string, o Options) (_ *Schedule, err error) {
	defer func() { err = apierror.From(err, nil) }()
	if o.Scheduler == CronJob {
		return nil, apierror.Usage("schedule "+file, "print it, and pass it to kubectl apply -f -", "weft does not install a CronJob")
	}
	if err := refuseScheduleInFile(file, `change "schedule" in that file`); err != nil {
		return nil, err
	}
	s, entry, err := planSchedule(env, file, o)
	if err == nil && s.Scheduler != Server {
		err = RefuseIfParent(file)
	}
	if err != nil {
		return nil, err
	}
	lock, err := lockSchedules(ctx, env)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	if s.Scheduler != Server {
		if err := SchedulerOf(env, s.Scheduler).Install(ctx, entry); err != nil {
			return nil, schedulerError(s.Scheduler, err)
		}
	}
	if _, err := setServerSchedule(file, s.ofServer); err != nil {
		return nil, err
	}
	_, err = removeSchedule(ctx, env, s.Name, s.Scheduler)
	return s, err
}

// Remove removes the schedule of a job file, and reports whether it had one. The file need not exist.
// It refuses while other jobs wait for this one.
func Remove(ctx context.Context, env *operation.Env, file string) (removed bool, err error) {
	defer func() { err = apierror.From(err, nil) }()
	_, name, err := scheduledFile(file)
	if err != nil {
		return false, err
	}
	lock, err := lockSchedules(ctx, env)
	if err != nil {
		return false, err
	}
	defer lock.Close()
	if refusal := refuseScheduleInFile(file, `remove "at" and "after" from its "schedule"`); refusal != nil {
		removed, err = removeSchedule(ctx, env, name, "") // cron or systemd may still have an earlier entry
		if err == nil && !removed {
			err = refusal
		}
		return removed, err
	}
	if err := RefuseIfParent(file); err != nil {
		return false, err
	}
	wasOnServer, err := setServerSchedule(file, nil)
	if err != nil {
		return false, err
	}
	removed, err = removeSchedule(ctx, env, name, "")
	return removed || wasOnServer, err
}

func removeSchedule(ctx context.Context, env *operation.Env, name string, except Scheduler) (removed bool, _ error) {
	for _, by := range []Scheduler{Systemd, Cron} {
		if by == except {
			continue
		}
		_, text, err := SchedulerOf(env, by).Find(ctx, name)
		if err == nil && text != "" {
			removed, err = true, SchedulerOf(env, by).Remove(ctx, name)
		}
		if err != nil {
			return false, schedulerError(by, err)
		}
	}
	return removed, nil
}

func schedulerError(by Scheduler, err error) error {
	hint := "cron must be installed, and allow this user; or choose systemd"
	if by == Systemd {
		hint = "systemctl --user must work, which needs a login without su or sudo; or choose cron"
	}
	return apierror.Usage("use "+string(by), hint, "%w", err)
}

// lockSchedules locks the schedules of this machine, and waits for other changes. Two at once would lose a line of the
// crontab.
func lockSchedules(ctx context.Context, env *operation.Env) (io.Closer, error) {
	for {
		lock, err := lockFolder(ctx, schedulesDir(env))
		if !errors.Is(err, fsys.ErrLocked) {
			return lock, err
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func lockFolder(ctx context.Context, dir string) (io.Closer, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	return local.FS{}.Lock(ctx, dir)
}

// maxScheduleLogBytes is the size from which a log replaces its predecessor.
const maxScheduleLogBytes = 10 << 20

// Begin keeps other scheduled runs of a job file from starting, until end is called or the process ends.
func Begin(ctx context.Context, env *operation.Env, file string) (end func(), err error) {
	defer func() { err = apierror.From(err, nil) }()
	_, name, err := scheduledFile(file)
	if err != nil {
		return nil, err
	}
	if err := refuseScheduleInFile(file, "weft schedule "+job.ShellWord(file)+" --remove removes its entry from cron or systemd"); err != nil {
		return nil, err
	}
	lock, err := lockFolder(ctx, filepath.Join(schedulesDir(env), name+".lock"))
	if errors.Is(err, fsys.ErrLocked) {
		return nil, &errcode.Error{Code: errcode.Running, Op: "start " + file, Hint: "weft list shows the active runs",
			Err: job.Overlap.Mark(errors.New("its previous scheduled run is still active, so this one is skipped"))}
	}
	if err != nil {
		return nil, fmt.Errorf("lock the schedule: %w", err)
	}
	return func() {
		defer lock.Close()
		log := scheduleLog(env, name)
		if info, err := os.Stat(log); err == nil && info.Size() > maxScheduleLogBytes {
			_ = os.Rename(log, log+".1") // the next run tries again
		}
	}, nil
}
