package dispatch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A file that was moved with mv or git would begin again at its loadedUntil, with new run ids. So a new job file gets the
// state of a missing one that has read and written the same.

// digestOfFile returns scheduler.Facts.Digest; "" if the job does not load.
func (d *Dispatcher) digestOfFile(file string, s *scheduler.Schedule) string {
	j, err := d.load(file, s, anyRun())
	if err != nil {
		return ""
	}
	return digestOf(j)
}

// digestOf returns scheduler.Facts.Digest for a job that was loaded with anyRun.
func digestOf(j *jobload.Job) string {
	spec := j.Spec.Masked()
	reads, writes := spec.LoadSettings()
	rules, _ := json.Marshal(spec.Rules) // they come from JSON
	return team.NameFor(reads + writes + string(rules))
}

// followMoves renames the jobs whose files the last search has found under another name. It returns the stored schedules
// after that, also with an error. It needs d.reading.
func (d *Dispatcher) followMoves(stored map[string]*scheduler.Schedule) (map[string]*scheduler.Schedule, error) {
	var missing []*scheduler.Job
	hasLooked := false
	for _, file := range slices.Sorted(maps.Keys(d.inFiles.files)) {
		s := d.inFiles.files[file].schedule
		if s == nil || stored[file] != nil {
			continue
		}
		if !hasLooked {
			missing, hasLooked = d.missingJobs(), true
		}
		if len(missing) == 0 {
			break
		}
		_ = connections.Reload(d.o.Client) // the old ones stay, and the page of connections shows the error
		digest, own := d.digestOfFile(file, s), d.Job(file)
		i := slices.IndexFunc(missing, func(j *scheduler.Job) bool { return j.Digest == digest })
		if i < 0 || own.Digest == digest && own.PlannedUntil.After(missing[i].PlannedUntil) {
			continue
		}
		err := d.followMove(missing[i].File, file)
		missing = slices.Delete(missing, i, i+1)
		if errors.Is(err, ErrInUse) { // the file gets no schedule until a later search finds that run ended
			delete(d.inFiles.files, file)
			continue
		}
		all, readErr := d.o.Folder.Schedules()
		if readErr == nil {
			stored = all
		}
		if err := cmp.Or(err, readErr); err != nil {
			return stored, err
		}
	}
	return stored, nil
}

// missingJobs returns the jobs with a digest whose files are gone. Those that have come furthest are first.
func (d *Dispatcher) missingJobs() []*scheduler.Job {
	jobs := slices.DeleteFunc(d.Jobs(), func(j *scheduler.Job) bool {
		_, err := os.Lstat(d.path(j.File))
		return j.Digest == "" || !errors.Is(err, fs.ErrNotExist)
	})
	slices.SortStableFunc(jobs, func(a, b *scheduler.Job) int { return b.PlannedUntil.Compare(a.PlannedUntil) })
	return jobs
}

// followMove is Rename for a file that has moved already. It changes no job file.
func (d *Dispatcher) followMove(from, to string) error {
	root, err := os.OpenRoot(d.o.Folder.Jobs)
	if err != nil {
		return err
	}
	defer root.Close()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.machine.IsInUse(from) || d.machine.IsInUse(to) {
		return ErrInUse
	}
	r := renaming{From: from, To: to, By: scheduler.ByJobFile}
	if err := d.begin(&r); err != nil {
		return err
	}
	entry := audit.Entry{Event: audit.Command, User: scheduler.ByJobFile, Action: "rename", Subject: from + " to=" + to}
	return errors.Join(d.complete(root, r), audit.Log{Folder: d.o.Folder}.Add(entry))
}

// checkMissedDate refuses to make up a date after loadedUntil if the job has appended a recent date under other run ids. The file
// is then a copy, and its old dates are loaded too. The ledger cannot refuse those, because it looks only at the latest loads.
func (d *Dispatcher) checkMissedDate(ctx context.Context, a scheduler.Action) error {
	s, r := a.Schedule, a.Run
	if s.LoadedUntil.IsZero() || r.Kind != scheduler.Scheduled || r.HasBegun || !r.Planned.After(s.LoadedUntil) {
		return nil
	}
	ownIDs := strings.TrimRight(r.ID, "0123456789tz") // the end of the id is the planned time
	latest := s.Last(now())
	for _, planned := range []time.Time{latest, s.Last(latest.Add(-time.Second))} { // the latest run may not have ended
		if !planned.After(r.Planned) {
			break
		}
		earlier, err := start.FindEarlierAppend(ctx, d.o.Client, d.path(a.File), loadOptions(s, scheduler.Run{Planned: planned}), r.ID, d.BackendOf(&r))
		if err != nil || earlier == nil { // the run meets the same error, and explains it
			continue
		}
		if scheduler.IsPlannedID(earlier.RunID) && !strings.HasPrefix(earlier.RunID, ownIDs) {
			until := planned.Format(time.RFC3339)
			return &errcode.Error{Code: errcode.Usage, Op: "start " + a.File,
				Err:  job.RefusedLoaded.Mark(fmt.Errorf("run %s of another schedule has appended the rows up to %s, so they would be doubled", earlier.RunID, until)),
				Hint: `write "loadedUntil": "` + until + `" into the schedule of the job file`}
		}
	}
	return nil
}
