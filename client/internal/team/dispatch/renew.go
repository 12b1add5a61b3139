package dispatch

import (
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
)

// This file decides whether a file with the name of a deleted job is a new job, or that job again. A new one starts without
// runs, so it makes up each date after its loadedUntil. The old job must never do that.

// Create calls save, which writes a new job file. That is a new job, unless it continues the schedule of a deleted one
// with the same source and target.
func (d *Dispatcher) Create(file string, save func() error) error {
	d.reading.Lock()
	defer d.reading.Unlock()
	last, err := d.o.Versions.Newest(file)
	if err == nil {
		err = save()
	}
	if err != nil {
		return err
	}
	text, err := diag.ReadAtMost(d.path(file), diag.MaxFileBytes)
	if err != nil {
		return err
	}
	s, _ := jobfile.ReadSchedule(file, text, scheduler.CheckTimes) // a broken schedule plans nothing
	continues := d.Job(file).Schedule != nil || s.HasStarts() && !s.LoadedUntilTime().IsZero()
	return d.settle(file, continues && d.haveOneRoute(file, last.Text, text))
}

// followReturns looks at the files that have appeared in the place of deleted jobs. One with the same source and target is
// that job again, as after git revert. It needs d.reading.
func (d *Dispatcher) followReturns() (all error) {
	d.mu.Lock()
	files := d.machine.DeletedFiles()
	d.mu.Unlock()
	for _, file := range files {
		if info, err := os.Stat(d.path(file)); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
			continue
		}
		text, err := diag.ReadAtMost(d.path(file), diag.MaxFileBytes)
		last, lastErr := d.o.Versions.Newest(file)
		if err = errors.Join(err, lastErr); err == nil {
			err = d.settle(file, d.haveOneRoute(file, last.Text, text))
		}
		all = errors.Join(all, err)
	}
	return all
}

// haveOneRoute compares the source and the target of two texts. It is also true if they are not known, as without a version.
func (d *Dispatcher) haveOneRoute(file string, old, text []byte) bool {
	before, after := jobload.Summarize(d.o.Client, d.path(file), old), jobload.Summarize(d.o.Client, d.path(file), text)
	return before == nil || after == nil || before.Route == after.Route || before.Route == "" || after.Route == ""
}

// settle ends the deletion of a job, or gives its file name to a new one.
func (d *Dispatcher) settle(file string, isSame bool) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if isSame {
		d.machine.SetDeleted(file, false)
		return d.store()
	}
	id, err := identity.Renew(d.o.Folder, file)
	if err != nil {
		return err
	}
	d.machine.Renew(file, id)
	return d.store()
}

// markMissing counts a job as deleted if its file stays away, as after rm. It needs d.reading.
func (d *Dispatcher) markMissing(now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	missing := map[string]time.Time{}
	for _, file := range d.machine.Files() {
		if _, isFound := d.inFiles.files[file]; isFound && d.inFiles.files[file].missingSince.IsZero() {
			continue
		}
		if _, err := os.Lstat(d.path(file)); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		missing[file] = now
		if since, wasMissing := d.inFiles.missing[file]; wasMissing {
			missing[file] = since
		}
		if now.Sub(missing[file]) > goneAfter {
			d.machine.SetDeleted(file, true)
		}
	}
	d.inFiles.missing = missing
}
