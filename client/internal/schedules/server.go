package schedules

import (
	"cmp"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// The server of a team reads its schedules from a file in its job folder. So they can also be changed while it is down.

// planOnServer completes a new schedule for that server.
func planOnServer(env *operation.Env, s *Schedule, file string, o Options) error {
	if _, _, isFound := team.FolderOf(file); !isFound {
		return apierror.Usage("schedule "+file, "move it into the folder of weft ui --listen, and call weft as the user of that server",
			"the file is not in the job folder of a team")
	}
	j, err := jobload.LoadScheduled(env, file, o.loadOptions(time.Time{}))
	if err != nil {
		return err
	}
	if j.Spec.Repeats() {
		return apierror.Usage("schedule "+file, "start it once from its page. The server then starts it again after a crash or a reboot",
			"the job has the setting every, so it never ends")
	}
	entry := &scheduler.Schedule{At: s.At, Zone: o.Zone, Since: time.Now().UTC(), Submit: o.Submit, Params: o.Params, Dialect: o.Dialect, Strict: o.Strict}
	if err := entry.Parse(); err != nil {
		return apierror.Usage("schedule "+file, "name a time zone, such as Asia/Shanghai or UTC. In a shell that is --zone", "%w", err)
	}
	if err := checkDays(env, s, file, o, entry.Next); err != nil {
		return err
	}
	describeServerEntry(s, file, entry)
	return nil
}

// describeServerEntry completes a schedule of the server.
func describeServerEntry(s *Schedule, file string, entry *scheduler.Schedule) {
	s.ofServer = entry
	s.File = file
	s.Zone = entry.Zone
	s.Next = entry.Next(time.Now())
	s.Text = fmt.Sprintf("%s %s %s\n", s.At, entry.Zone, file)
	s.After = entry.After
	s.InFile = entry.InFile
}

// findServerSchedule returns the schedule of a job file on the server of its team; nil if it has none there.
func findServerSchedule(env *operation.Env, file, name string) (*Schedule, error) {
	folder, inFolder, isFound := team.FolderOf(file)
	if !isFound {
		return nil, nil
	}
	all, err := folder.Schedules()
	entry := all[inFolder]
	if entry == nil {
		return nil, err
	}
	if err := entry.Parse(); err != nil {
		return nil, err
	}
	s := newSchedule(env, Server, name, entry.At)
	describeServerEntry(s, file, entry)
	state, err := folder.StoredJob(inFolder)
	s.PausedBy = state.PausedBy
	if s.PausedBy != "" {
		s.Next = time.Time{}
	}
	return s, err
}

// refuseScheduleInFile returns an error if the server of a team takes the schedule from the job file.
func refuseScheduleInFile(file, hint string) error {
	file, _, err := scheduledFile(file)
	if err != nil {
		return err
	}
	if _, _, isFound := team.FolderOf(file); !isFound || !scheduleInFile(file).HasStarts() {
		return nil
	}
	return apierror.Usage("schedule "+file, hint, "the job file has its own schedule, which the server of its team follows")
}

// setServerSchedule stores the schedule of a job file on the server of its team, or removes it if entry is nil. It reports
// whether the file had one.
func setServerSchedule(file string, entry *scheduler.Schedule) (bool, error) {
	file, _, err := scheduledFile(file)
	if err != nil {
		return false, err
	}
	folder, inFolder, isFound := team.FolderOf(file)
	if !isFound {
		return false, nil
	}
	return folder.SetSchedule(inFolder, entry)
}

// refuseZone refuses a time zone that the scheduler would ignore.
func (o *Options) refuseZone() error {
	if o.Zone == "" || o.Scheduler == Server {
		return nil
	}
	return apierror.Usage("--zone "+o.Zone, "remove it, or add --for server", "%s has the time zone of its machine", cmp.Or(o.Scheduler, Cron))
}
