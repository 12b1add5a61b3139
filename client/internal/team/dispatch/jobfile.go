package dispatch

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// fileStamp changes with the text of a job file, and with its schedule.
type fileStamp struct {
	size, changed, scheduled int64
}

// description says when describe has last read a job file.
type description struct {
	stamp    fileStamp
	at       time.Time
	isBroken bool
}

// brokenPause is the time until a broken file is loaded again. Its repair may be elsewhere, as a missing connection is.
const brokenPause = 10 * time.Second

func (d *Dispatcher) path(file string) string { return filepath.Join(d.o.Folder.Jobs, file) }

// load loads a job file for a planned run.
func (d *Dispatcher) load(file string, s *scheduler.Schedule, r scheduler.Run) (*jobload.Job, error) {
	return jobload.Load(d.o.Client, d.path(file), loadOptions(s, r))
}

func loadOptions(s *scheduler.Schedule, r scheduler.Run) jobload.Options {
	return jobload.Options{Params: s.Params, Dialect: s.Dialect, Strict: s.Strict, Now: r.Planned, PreviousStart: r.Previous}
}

// describe reads a job file that has changed, and keeps its text as a version. It returns false for one that does not load,
// whose next start reports why. It needs d.reading.
func (d *Dispatcher) describe(file string, s *scheduler.Schedule) (_ scheduler.Facts, isNew bool) {
	info, err := os.Stat(d.path(file))
	if err != nil || !info.Mode().IsRegular() || s == nil {
		d.described[file] = description{isBroken: true}
		return scheduler.Facts{}, false
	}
	stamp := fileStamp{info.Size(), info.ModTime().UnixNano(), s.Since.UnixNano()}
	if last := d.described[file]; last.stamp == stamp && (!last.isBroken || time.Since(last.at) < brokenPause) {
		return scheduler.Facts{}, false
	}
	_ = d.o.Versions.AddFromDisk(file) // the page of the versions tries again, and shows the error
	_ = connections.Reload(d.o.Client) // the old ones stay, and the page of connections shows the error
	j, err := d.load(file, s, scheduler.Run{Planned: time.Now()})
	d.described[file] = description{stamp: stamp, at: time.Now(), isBroken: err != nil}
	if err != nil {
		return scheduler.Facts{}, false
	}
	facts := scheduler.Facts{IgnoresDate: !j.UsesClock, HasWindow: j.UsesPreviousStart, MayAppend: d.mayAppend(j), Connections: ConnectionsOf(j.Spec.Masked())}
	if other, err := d.load(file, s, anyRun()); err == nil {
		facts.IsStaging, facts.Digest = d.isStaging(j, other), digestOf(other)
	}
	return facts, true
}

// mayAppend returns scheduler.Facts.MayAppend.
func (d *Dispatcher) mayAppend(j *jobload.Job) bool {
	jobs, _ := jobledger.JobsOfRules(j.Spec.Masked(), d.o.Registry)
	for _, spec := range jobs {
		if (jobledger.Options{Spec: spec, Registry: d.o.Registry, Run: "check"}).SecondRun() != jobledger.KeepsRowsOnce {
			return true
		}
	}
	return false
}

// isStaging returns scheduler.Facts.IsStaging. It compares the job of today with that of another date.
func (d *Dispatcher) isStaging(today, other *jobload.Job) bool {
	spec := today.Spec.Masked()
	if spec.HasTables() {
		return false
	}
	if removal, err := spec.Removal(d.o.Registry); err != nil || removal.Extent != plugins.RemovesAll {
		return false
	}
	reads, writes := spec.LoadSettings()
	otherReads, otherWrites := other.Spec.Masked().LoadSettings()
	goesOn := spec.Setting.NewFiles || jobledger.Options{Spec: spec, Registry: d.o.Registry, Run: "check"}.HasPosition()
	return writes == otherWrites && (reads != otherReads || goesOn)
}

// anyRun has a fixed date in the past.
func anyRun() scheduler.Run {
	planned := time.Date(2021, 2, 3, 4, 5, 0, 0, time.UTC)
	return scheduler.Run{Planned: planned, Previous: planned.AddDate(0, 0, -1)}
}

// ConnectionsOf names the servers of a job for their limit. A database without a server counts by its file.
func ConnectionsOf(spec *job.Spec) (names []string) {
	from, to := route.Endpoints(spec)
	for _, end := range []route.Endpoint{from, to} {
		if name := cmp.Or(end.Host, end.Database); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
