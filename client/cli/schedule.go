package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/schedule"
	"github.com/weft-hadoop/weft/plugins"
)

type scheduleFlags struct {
	schedules.Options
	job             jobFlags
	install, remove bool
}

func newScheduleCommand(e *env) *cobra.Command {
	var f scheduleFlags
	cmd := &cobra.Command{
		Use:   "schedule [JOB | FOLDER]",
		Short: "Let cron, systemd, Kubernetes or a team's server start a job at given times",
		Long: `With --at, prints a crontab line, a systemd timer or a CronJob for a job file. --install
installs one of the first two for this user, in place of the file's earlier schedule.
--for server gives the schedule to the weft ui --listen of the file's folder instead.
Without --at, shows the installed schedule. Without a job, lists those of cron and systemd,
and those that a team's server has in FOLDER, by default in the current one.

Scheduled runs of one file do not overlap. They do not get the variables of your shell, so
passwords must be in files.`,
		Example: `  weft schedule orders.json --at '0 2 * * *' --install
  weft schedule orders.json --at @hourly --for systemd
  weft schedule jobs/orders.json --at '0 2 * * *' --for server --zone Asia/Shanghai --install
  weft schedule orders.json --remove`,
		GroupID: groupJob,
		Args: func(cmd *cobra.Command, list []string) error {
			if len(list) == 0 && onlyShows(cmd) {
				return nil
			}
			return oneArg(jobName)(cmd, list)
		},
		RunE: func(cmd *cobra.Command, list []string) error {
			if len(list) == 0 {
				return e.listSchedules(cmd, ".")
			}
			if info, err := os.Stat(list[0]); err == nil && info.IsDir() && onlyShows(cmd) {
				return e.listSchedules(cmd, list[0])
			}
			return e.schedule(cmd, list[0], &f)
		},
	}
	f.job.addFileFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.At, "at", "", "the `TIMES` as in a crontab: 'minute hour day month weekday', @hourly, @daily, @weekly or @monthly. Those of Quartz are translated")
	flags.StringVar((*string)(&f.Scheduler), "for", string(schedules.Cron), "the `SCHEDULER`: cron, systemd, kubernetes or server")
	flags.StringVar(&f.Zone, "zone", "", "the time zone of --at with --for server, such as Asia/Shanghai")
	flags.BoolVar(&f.Submit, "submit", false, "run the job on the cluster, as weft submit does")
	flags.BoolVar(&f.install, "install", false, "install the schedule")
	flags.BoolVar(&f.remove, "remove", false, "remove the installed schedule")
	flags.String("state-dir", "", "folder for the state of local runs, also on an object store (default ~/.weft)")
	return cmd
}

// flagsOfNewSchedule need --at.
var flagsOfNewSchedule = []string{"install", "for", "zone", "submit", "param", "dialect", "strict", "state-dir"}

func onlyShows(cmd *cobra.Command) bool {
	return !slices.ContainsFunc(append(flagsOfNewSchedule, "at", "remove"), cmd.Flags().Changed)
}

func (e *env) listSchedules(cmd *cobra.Command, folder string) error {
	list, err := schedules.List(cmd.Context(), e.client)
	if err != nil {
		return err
	}
	ofServers, err := serverSchedules(folder)
	if err != nil {
		return err
	}
	list = append(list, ofServers...)
	return e.print("schedules", map[string]any{"schedules": list}, func() string { return schedulesText(list) })
}

func schedulesText(list []schedules.Schedule) string {
	if len(list) == 0 {
		return "no job has a schedule in your cron or systemd, or on a team's server in this folder\n"
	}
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "JOB\tAT\tNEXT\tSCHEDULER")
	for _, s := range list {
		next := "-"
		if !s.Next.IsZero() {
			next = s.Next.Format(nextStartLayout)
		}
		if s.PausedBy != "" {
			next = "paused"
		}
		at := s.At
		if len(s.After) > 0 {
			at += " after " + strings.Join(s.After, ", ")
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", oneLine(cmp.Or(s.File, s.Name)), oneLine(at), next, s.Scheduler)
	}
	_ = t.Flush() // into memory
	return b.String()
}

const nextStartLayout = "2006-01-02 15:04 MST"

func (e *env) schedule(cmd *cobra.Command, file string, f *scheduleFlags) error {
	if f.install || f.remove {
		if err := recordScheduleCommand(file, f); err != nil {
			return err
		}
	}
	if cmd.Flags().Changed("at") {
		return e.newSchedule(cmd, file, f)
	}
	for _, name := range flagsOfNewSchedule {
		if cmd.Flags().Changed(name) {
			return usage(cmd, fmt.Errorf("--%s needs --at", name))
		}
	}
	text := file + " has no schedule\n"
	if f.remove {
		removed, err := schedules.Remove(cmd.Context(), e.client, file)
		if err != nil {
			return err
		}
		if removed {
			text = "removed the schedule of " + file + "\n"
		}
		return e.print("schedule", map[string]any{"removed": removed}, func() string { return text })
	}
	s, err := schedules.Installed(cmd.Context(), e.client, file)
	if err != nil {
		return err
	}
	if s != nil {
		text = scheduleText(s) + "\n" + s.Text
	}
	if (s == nil || !s.InFile) && hasScheduleInFile(file) {
		e.say(`note: the file has a "schedule", which no server of a team has taken over. If that server runs, its first page says why` + "\n")
	}
	return e.print("schedule", map[string]any{"schedule": s}, func() string { return text })
}

func (e *env) newSchedule(cmd *cobra.Command, file string, f *scheduleFlags) (err error) {
	if f.remove {
		return usage(cmd, errors.New("--at and --remove exclude each other"))
	}
	if cmd.Flags().Changed("state-dir") && (f.Submit || f.Scheduler == schedules.CronJob) {
		return usage(cmd, errors.New("only local runs have --state-dir"))
	}
	if f.Scheduler == schedules.Server {
		if err := refuseFlags(cmd, "belongs to weft ui, which has it for all its runs", "state-dir", "define", "principal", "keytab", "proxy-user"); err != nil {
			return usage(cmd, err)
		}
	}
	if f.Params, err = jobfile.ParseParams(f.job.params); err != nil {
		return usage(cmd, err)
	}
	f.Dialect, f.Strict = plugins.Dialect(f.job.dialect), f.job.load.Strict
	var s *schedules.Schedule
	if f.install {
		s, err = schedules.Install(cmd.Context(), e.client, file, f.Options)
	} else {
		s, err = schedules.Plan(e.client, file, f.Options)
	}
	if err != nil {
		return err
	}
	for _, note := range s.Notes {
		e.say("note: " + note + "\n")
	}
	return e.print("schedule", map[string]any{"schedule": s}, func() string {
		if f.install {
			return scheduleText(s)
		}
		return s.Text
	})
}

// recordScheduleCommand writes the audit log of a team, if the job file belongs to one.
func recordScheduleCommand(file string, f *scheduleFlags) error {
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	folder, name, isFound := team.FolderOf(file)
	switch {
	case !isFound:
		return nil
	case f.remove:
		return recordCommand(folder, "schedule --remove", name)
	}
	return recordCommand(folder, "schedule --install", name+" at="+f.At+" zone="+f.Zone)
}

func scheduleText(s *schedules.Schedule) string {
	text := fmt.Sprintf("installed  in %s as %s\nat         %s\n", s.Scheduler, s.Name, s.At)
	if words := schedule.Words(s.At, "en"); words != "" {
		text += "that is    " + words + "\n"
	}
	if !s.Next.IsZero() {
		text += "next       " + s.Next.Format(nextStartLayout) + "\n"
	}
	if s.Scheduler == schedules.Server {
		return text + serverScheduleText(s)
	}
	return text + "log        " + s.Log + "\n"
}

// withScheduled gives run or submit the flag --scheduled.
func (e *env) withScheduled(cmd *cobra.Command, f *runFlags) *cobra.Command {
	isScheduled := cmd.Flags().Bool("scheduled", false, "end with exit code 11 while another command with this flag runs the same job file")
	start := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, list []string) error {
		if !*isScheduled {
			return start(cmd, list)
		}
		if f.follow.detach {
			return usage(cmd, errors.New("--scheduled and --detach exclude each other"))
		}
		e.say("scheduled start at " + time.Now().Format(time.RFC3339) + "\n")
		end, err := schedules.Begin(cmd.Context(), e.client, list[0])
		if err != nil {
			return e.notifyFailure(cmd, list[0], f, errors.Unwrap(err))
		}
		defer end()
		return start(cmd, list)
	}
	return cmd
}

// notifyFailure sends the notices of a job file that was not started, unless a person sees the error. It returns cause.
func (e *env) notifyFailure(cmd *cobra.Command, file string, f *runFlags, cause error) error {
	if file == "-" || f.job.load.Text != nil || isTerminal(e.stdout) {
		return cause
	}
	on := operation.Local
	if cmd.Name() == "submit" {
		on = e.client.Cluster()
	}
	params, _ := jobfile.ParseParams(f.job.params) // a mistake in them is the cause
	notices.NotifyFailure(cmd.Context(), e.client, file, params, on, cause)
	return cause
}
