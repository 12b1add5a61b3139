package schedules

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/plugins"
)

// Entry is a schedule with the options that it was installed with. Their Params may have secrets.
type Entry struct {
	// File is the absolute path of the job file. It is empty if somebody has changed the command beyond recognition.
	File    string
	Options Options
}

// Load loads the job as a start of the schedule does.
func (e Entry) Load(env *operation.Env) (*jobload.Job, error) {
	return jobload.LoadScheduled(env, e.File, e.Options.loadOptions(time.Time{}))
}

// InstalledOptions returns the options of the schedule that Installed finds. They are zero if there is none. Params lacks
// the values in the job file, and may have secrets.
func InstalledOptions(ctx context.Context, env *operation.Env, file string) (Options, error) {
	s, err := Installed(ctx, env, file)
	if s == nil {
		return Options{}, err
	}
	return s.entry().Options, err
}

func (s *Schedule) entry() Entry {
	if s.ofServer != nil {
		return Entry{s.File, optionsOfServer(s.ofServer)}
	}
	e := Entry{Options: Options{At: s.At, Scheduler: s.Scheduler}}
	at := slices.Index(s.command, "--scheduled") // this is the reverse of scheduledCommand
	if at < 2 {
		return e
	}
	e.File, e.Options.Submit = s.command[at-1], s.command[at-2] == "submit"
	var params []string
	for i, word := range s.command[at+1:] {
		switch flag := s.command[at+i]; {
		case flag == "-p", flag == "--param":
			params = append(params, word)
		case flag == "--dialect":
			e.Options.Dialect = plugins.Dialect(word)
		case word == "--strict":
			e.Options.Strict = true
		}
	}
	e.Options.Params, _ = jobfile.ParseParams(params) // each start reports a mistake that somebody has written there
	return e
}

func optionsOfServer(s *scheduler.Schedule) Options {
	return Options{At: s.At, Zone: s.Zone, Scheduler: Server, Submit: s.Submit, Params: s.Params, Dialect: s.Dialect, Strict: s.Strict}
}

// Entries lists the schedules in cron and systemd, and those of the teams to whose job folders some files belong.
// It includes the schedule in one of these files, also if no server has read that yet.
func Entries(ctx context.Context, env *operation.Env, files []string) (entries []Entry, _ error) {
	for _, by := range []Scheduler{Systemd, Cron} {
		names, _ := SchedulerOf(env, by).Names(ctx) // a scheduler that does not work starts no job
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			s, err := Find(ctx, env, by, name)
			if err != nil {
				return nil, err
			}
			if s != nil {
				entries = append(entries, s.entry())
			}
		}
	}
	ofServers, isRead := map[string]Options{}, map[team.Folder]bool{}
	for _, file := range files {
		folder, _, isFound := team.FolderOf(file)
		if s := scheduleInFile(file); isFound && s.HasStarts() && ofServers[file].Scheduler == "" {
			ofServers[file] = Options{At: s.At, Zone: s.Zone, Scheduler: Server, Submit: s.Submit}
		}
		if !isFound || isRead[folder] {
			continue
		}
		isRead[folder] = true
		all, err := folder.Schedules()
		if err != nil {
			return nil, apierror.From(err, nil)
		}
		for name, s := range all {
			if s != nil {
				ofServers[filepath.Join(folder.Jobs, name)] = optionsOfServer(s)
			}
		}
	}
	for _, file := range slices.Sorted(maps.Keys(ofServers)) {
		entries = append(entries, Entry{file, ofServers[file]})
	}
	return entries, nil
}
