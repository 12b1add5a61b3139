package dispatch

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
)

// The server copies the schedule of a job file to the stored ones. So it stays while its file is broken.

const (
	// The pause between two searches of the job folder is at least walkPause, and walkShare times as long as a search.
	walkPause = 2 * time.Second
	walkShare = 20
	// goneAfter is how long a file must be missing until its schedule ends. git removes a file before it writes the new one.
	goneAfter = time.Minute
)

// fileSchedules is what the last search has found in the job files.
type fileSchedules struct {
	files map[string]fileSchedule
	// err says why the search is incomplete.
	err      error
	nextWalk time.Time
	// missing says since when the file of each known job is gone.
	missing map[string]time.Time
}

type fileSchedule struct {
	stamp fileStamp
	// schedule is nil if the file has none, or if err is set.
	schedule *scheduler.Schedule
	err      error
	// isMentioned says that a broken file seems to have a schedule.
	isMentioned  bool
	missingSince time.Time
}

// walk reads the job files that have changed, and looks for those of the stored schedules.
func (f *fileSchedules) walk(folder string, stored map[string]*scheduler.Schedule, now time.Time) {
	root, err := os.OpenRoot(folder)
	if err != nil {
		f.err = err
		return
	}
	defer root.Close()
	found := map[string]fileSchedule{}
	visit := func(file string) { found[file] = readFileSchedule(root, file, f.files[file], now) }
	f.err = team.WalkJobFiles(context.Background(), root.FS(), visit) // the local disk needs no deadline
	for file, s := range stored {
		if _, isFound := found[file]; !isFound && s != nil && s.InFile {
			visit(file)
		}
	}
	f.files = found
	f.nextWalk = now.Add(max(walkPause, walkShare*time.Since(now)))
}

// readFileSchedule reads a file, unless it is unchanged. A link that leaves the folder is no job.
func readFileSchedule(root *os.Root, file string, before fileSchedule, now time.Time) fileSchedule {
	info, err := root.Stat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist) && before.missingSince.IsZero():
		return fileSchedule{missingSince: now}
	case errors.Is(err, fs.ErrNotExist):
		return before
	case err != nil:
		return fileSchedule{err: err}
	case !info.Mode().IsRegular() || info.Size() > diag.MaxFileBytes:
		return fileSchedule{err: fmt.Errorf("%s is no job file", file)}
	}
	read := fileSchedule{stamp: fileStamp{size: info.Size(), changed: info.ModTime().UnixNano()}}
	if read.stamp == before.stamp {
		return before
	}
	text, err := root.ReadFile(file)
	if err != nil {
		return fileSchedule{err: err}
	}
	s, err := jobfile.ReadSchedule(file, text, scheduler.CheckTimes)
	read.err = err
	read.isMentioned = err != nil && jobfile.MentionsSchedule(text)
	if s.HasStarts() {
		read.schedule = &scheduler.Schedule{At: s.At, Zone: s.Zone, After: s.After, Paused: s.Paused, Submit: s.Submit, InFile: true,
			LoadedUntil: s.LoadedUntilTime(), SkipMissed: s.SkipMissed, StillRunsIn: s.StillRunsIn}
	}
	return read
}

// resolve is scheduler.Resolve for the files of the last search.
func (f *fileSchedules) resolve(stored map[string]*scheduler.Schedule, now time.Time) (map[string]*scheduler.Schedule, map[string]string) {
	inFiles := map[string]*scheduler.Schedule{}
	for file, read := range f.files {
		if read.err == nil && (read.missingSince.IsZero() || now.Sub(read.missingSince) > goneAfter) {
			inFiles[file] = read.schedule
		}
	}
	changes, faults := scheduler.Resolve(stored, inFiles, now)
	for file, read := range f.files {
		old := stored[file]
		if read.isMentioned || read.err != nil && old != nil && old.InFile {
			faults[file] = "a schedule cannot be read: " + read.err.Error()
		}
		if faults[file] != "" && old != nil {
			faults[file] += ". " + file + " keeps its earlier schedule"
		}
	}
	return changes, faults
}

// takeFromFiles stores the schedules that have changed in the job files. It returns all schedules, also with an error, and
// the Job.Fault of each file that has one. It needs d.reading.
func (d *Dispatcher) takeFromFiles(stored map[string]*scheduler.Schedule, mustWalk bool) (
	_ map[string]*scheduler.Schedule, faults map[string]string, _ error) {
	if !mustWalk && time.Now().Before(d.inFiles.nextWalk) {
		changes, faults := d.inFiles.resolve(stored, time.Now())
		if len(changes) == 0 { // a change needs a new search, because its file may have been renamed
			return stored, faults, d.followReturns()
		}
	}
	d.inFiles.walk(d.o.Folder.Jobs, stored, time.Now())
	d.markMissing(time.Now())
	stored, err := d.followMoves(stored)
	err = errors.Join(err, d.followReturns())
	changes, faults := d.inFiles.resolve(stored, time.Now())
	if len(changes) == 0 || err != nil {
		return stored, faults, err
	}
	err = d.o.Folder.ChangeSchedules(func(all map[string]*scheduler.Schedule) map[string]*scheduler.Schedule {
		changes, faults = d.inFiles.resolve(all, now())
		return changes
	})
	if err != nil {
		return stored, faults, err
	}
	for _, file := range slices.Sorted(maps.Keys(changes)) {
		err = errors.Join(err, audit.Log{Folder: d.o.Folder}.Add(entryOfChange(file, changes[file])))
	}
	all, readErr := d.o.Folder.Schedules()
	if readErr != nil {
		all = stored
	}
	return all, faults, errors.Join(err, readErr)
}

// walkError says why the server may have missed the schedules of some files.
func (d *Dispatcher) walkError() error {
	d.reading.Lock()
	defer d.reading.Unlock()
	return d.inFiles.err
}

func entryOfChange(file string, s *scheduler.Schedule) audit.Entry {
	e := audit.Entry{Event: audit.Command, User: scheduler.ByJobFile, Action: "schedule --remove", Subject: file}
	if s != nil {
		e.Action = "schedule --install"
		e.Subject += " at=" + s.At + " zone=" + s.Zone
		if len(s.After) > 0 {
			e.Subject += " after=" + strings.Join(s.After, ",")
		}
	}
	return e
}

// checkInstallable returns the error with which weft schedule would refuse a schedule, as one that appends a date twice.
func (d *Dispatcher) checkInstallable(file string, s *scheduler.Schedule) error {
	_, err := schedules.Plan(d.o.Client, d.path(file), schedules.Options{At: s.At, Zone: s.Zone, Scheduler: schedules.Server})
	return err
}
