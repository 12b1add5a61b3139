package web

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// This file finds the state of each job of a team, and of its last days. It reads only lists that the server has in memory.

const daysOfHome = 14

// looks are the states of jobs and days, the most urgent first. Only a follower is failing, outdated, behind or stopped.
var looks = []string{"failed", "failing", "outdated", "retrying", "killed", "behind", "late", "unloaded", "running", "waiting", "paused",
	"stopped", "succeeded", "skipped", "idle"}

func compareLooks(a, b string) int { return slices.Index(looks, a) - slices.Index(looks, b) }

// lookGroups says under which number at the top a job counts.
var lookGroups = map[string]string{"failed": "failed", "failing": "failed", "outdated": "failed", "retrying": "failed", "killed": "failed",
	"behind": "late", "late": "late", "running": "running", "succeeded": "succeeded"}

// homeJob is a row of the first page.
type homeJob struct {
	*scheduler.Job
	// file has only a name if the file is gone, or if the server has not read it yet.
	file   listedFile
	isGone bool
	Name   string
	Look   string
	Days   [daysOfHome]*homeRun
	// Lead is the run that gives the job its state; nil without runs.
	Lead *homeRun
	// Rows is nil unless its last run that has ended has succeeded.
	Rows *rowCount
	// Follower is nil unless it has an active run that repeats itself.
	Follower *followerReport
	// Cause and Code describe a failure. Only the jobs on the page get them.
	Cause, Code string
	// Outdated says that its follower was not replaced after a change on the disk; otherwise it is empty.
	Outdated string
	// Pauser is PausedBy in the user's language.
	Pauser string
	// Parents has the jobs that hold a run back, each once.
	Parents []scheduler.Wait
	// OtherZone is the zone of the schedule, unless the pages have the same.
	OtherZone string

	runs []homeRun
}

// homeRun is a run of the scheduler, or one that was started from a shell.
type homeRun struct {
	Look string
	// At is in the zone in which its day counts.
	At time.Time
	// Planned is nil for a run from a shell.
	Planned *scheduler.Run
	// key has no id if the run has no folder.
	key    runKey
	tally  *scheduler.Tally
	report *runReport
	// lasts says that no later run takes its place, because it has not ended or its rows are missing.
	lasts bool
}

// Link returns the page of the run, or else that of its job.
func (r *homeRun) Link(file string) string {
	if r.key.id == "" {
		return jobLink(file)
	}
	return runLink(r.key.id, r.key.on, "")
}

// homeJobs returns all job files, and the schedules whose file is gone.
func (c *call) homeJobs(now time.Time) (jobs []*homeJob, days []time.Time, g gaps) {
	files := c.jobFiles()
	jobs = c.knownJobs(files)
	runs, g := c.allRuns()
	g.LocalPending = g.LocalPending || !files.ready
	g.Local = cmp.Or(c.problemOf(files.err), g.Local)
	var known []listedFile
	for _, j := range jobs {
		known = append(known, j.file)
	}
	listed := runsByFile(known, runs)
	zone := c.kit.Zone()
	today, isWatched := dateOf(now.In(zone)), map[string]bool{}
	for _, j := range jobs {
		today = slices.MaxFunc([]time.Time{today, dateOf(j.in(now, zone))}, time.Time.Compare) // its zone may be a day ahead
		for _, r := range j.Runs {
			if !r.Kind.IsPlanned() {
				isWatched[r.ID] = true
			}
		}
	}
	for i := range daysOfHome {
		days = append(days, today.AddDate(0, 0, i+1-daysOfHome))
	}
	for _, j := range jobs {
		c.addRuns(j, listed[j.File], isWatched, now)
	}
	c.addFollowers(jobs, now)
	for _, j := range jobs {
		j.fill(days[0])
	}
	c.addCauses(jobs)
	c.markBroken(jobs)
	c.markOutdated(jobs)
	return jobs, days, g
}

// knownJobs joins the job files with the jobs of the scheduler.
func (c *call) knownJobs(files listed[listedFile]) (jobs []*homeJob) {
	byName := make(map[string]listedFile, len(files.items))
	for _, f := range files.items {
		byName[f.File] = f
	}
	for _, j := range c.team.dispatcher.Jobs() {
		f := byName[j.File]
		delete(byName, j.File)
		isGone := f.Summary == nil && files.ready
		if isGone { // the list of files may be older than this job
			f = c.listFile(j.File, listedFile{})
		}
		if f.Summary == nil && (j.Schedule != nil || c.outdatedText(j.File) != "") {
			f = listedFile{Summary: &jobload.Summary{Name: j.File, MayAppend: true}, File: j.File}
		}
		if f.Summary != nil {
			jobs = append(jobs, &homeJob{Job: j, file: f, isGone: isGone && f.Digest == "", Name: f.Name})
		}
	}
	for _, f := range byName {
		jobs = append(jobs, &homeJob{Job: &scheduler.Job{File: f.File}, file: f, Name: f.Name})
	}
	return jobs
}

// dateOf returns the calendar day of a time as midnight in UTC.
func dateOf(t time.Time) time.Time {
	year, month, day := t.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// in returns a time in the zone of the job's schedule, or else in that of the pages.
func (j *homeJob) in(t time.Time, zone *time.Location) time.Time {
	if j.Schedule == nil {
		return t.In(zone)
	}
	return j.Schedule.In(t)
}

// addRuns gives a job its runs, the oldest first. listed has those that the back ends know.
func (c *call) addRuns(j *homeJob, listed []listedRun, isWatched map[string]bool, now time.Time) {
	zone := c.kit.Zone()
	j.runs = make([]homeRun, 0, len(j.Runs))
	byID := make(map[string]*listedRun, len(listed))
	for i, l := range listed {
		byID[l.RunID] = &listed[i]
	}
	for _, r := range j.Runs {
		run := homeRun{Look: plannedRun{Run: r}.Look(), At: j.in(r.Planned, zone), Planned: r, tally: r.Tally, lasts: !r.State.IsFinal() || j.IsOwed(r)}
		if r.HasBegun {
			run.key = runKey{id: r.ID, on: c.team.dispatcher.BackendOf(r)}
		}
		if !r.State.IsActive() {
			run.key.ended = r.Changed.UnixNano()
		}
		if r.Kind == scheduler.Follower && !r.State.IsFinal() {
			run.At = j.in(now, zone)
		}
		if l := byID[r.ID]; l != nil && l.IsCounted && l.State == job.StateSucceeded && r.State == scheduler.Succeeded {
			run.tally = l.tally() // the result of the run is more exact than the scheduler's count, which may be missing
			run.Look = strings.ToLower(string(l.Look()))
		}
		j.runs = append(j.runs, run)
	}
	for _, r := range listed {
		isOwn := isWatched[r.RunID] || scheduler.IsPlannedID(r.RunID)
		if isOwn || r.State == job.StateFailed && j.hasSucceededSince(r.Started, zone) {
			continue
		}
		run := homeRun{Look: "running", At: j.in(r.Started, zone), key: r.key(), tally: r.tally(), lasts: true}
		if r.State.Final() {
			run.Look, run.lasts = strings.ToLower(string(r.Look())), false
		}
		j.runs = append(j.runs, run)
	}
	slices.SortStableFunc(j.runs, func(a, b homeRun) int { return a.At.Compare(b.At) })
}

// tally returns nil if the list does not know the rows of the run.
func (r *listedRun) tally() *scheduler.Tally {
	if !r.IsCounted {
		return nil
	}
	return &scheduler.Tally{Rows: r.RowsChanged, Dirty: r.RowsDirty}
}

// hasSucceededSince reports whether a run of the same day that was planned before a time has succeeded after it.
func (j *homeJob) hasSucceededSince(t time.Time, zone *time.Location) bool {
	return slices.ContainsFunc(j.Runs, func(r *scheduler.Run) bool {
		isOfSameDay := dateOf(j.in(r.Planned, zone)).Equal(dateOf(j.in(t, zone)))
		return r.State == scheduler.Succeeded && isOfSameDay && r.Planned.Before(t) && r.Changed.After(t)
	})
}

// addFollowers asks the active runs that may be followers. The scheduler knows only that their processes are alive.
func (c *call) addFollowers(jobs []*homeJob, now time.Time) {
	var wanted []runKey
	for _, j := range jobs {
		for _, r := range j.runs {
			if r.Look == "running" && r.key.id != "" && (r.Planned == nil || r.Planned.Kind == scheduler.Follower) {
				wanted = append(wanted, r.key)
			}
		}
	}
	reports := c.reportsOf(&stateOf[homeReports](c.Server).active, wanted)
	lateAfter := cmp.Or(c.team.LateAfter, DefaultLateAfter)
	for _, j := range jobs {
		for i := range j.runs {
			r := &j.runs[i]
			if r.Look != "running" || reports[r.key].Follower == nil {
				continue
			}
			r.report, r.At = new(reports[r.key]), j.in(now, c.kit.Zone())
			j.Follower = r.report.Follower
			if r.report.cause != nil || j.Follower.failedTables > 0 {
				r.Look = "failing"
			} else if j.Follower.LagSeconds > (j.Follower.usualLag + lateAfter).Seconds() {
				r.Look = "behind"
			}
		}
	}
}

// fill gives the job and each of its days the state of the run that says most.
func (j *homeJob) fill(firstDay time.Time) {
	var tallies []scheduler.Tally
	isCounted := false
	for i := range j.runs {
		r := &j.runs[i]
		day := int(dateOf(r.At).Sub(firstDay).Hours() / 24)
		if day >= 0 && day < daysOfHome {
			j.Days[day] = j.Days[day].followedBy(r)
		} else if r.Look == "failed" || r.Look == "killed" { // the page of the job still lists an older gap
			r.lasts = false
		}
		j.Lead = j.Lead.followedBy(r)
		if r.Look == "succeeded" || r.Look == "unloaded" || lookGroups[r.Look] == "failed" { // the rows of an earlier night would mislead
			isCounted = r.Look == "succeeded" && r.tally != nil
		}
		if r.Look == "succeeded" && isCounted {
			tallies = append(tallies, *r.tally)
		}
	}
	if isCounted && j.Follower == nil {
		j.Rows = rowCountOf(tallies)
	}
	j.Look = "idle"
	if j.Lead != nil {
		j.Look = j.Lead.Look
	}
	if j.PausedBy != "" && compareLooks(j.Look, "waiting") >= 0 {
		j.Look = "paused"
	}
}

// followedBy returns which of two runs stands for both. r may be nil. Of two failed days the later one has the current cause.
func (r *homeRun) followedBy(later *homeRun) *homeRun {
	if r == nil || r.Look == later.Look && later.lasts {
		return later
	}
	if r.lasts && compareLooks(r.Look, later.Look) <= 0 || later.Look == "skipped" {
		return r
	}
	return later
}

// addCauses asks the runs that have made their jobs fail.
func (c *call) addCauses(jobs []*homeJob) {
	var failed []*homeRun
	var wanted []runKey
	for _, j := range jobs {
		if (j.Look == "failed" || j.Look == "retrying") && j.Lead.key.id != "" {
			failed, wanted = append(failed, j.Lead), append(wanted, j.Lead.key)
		}
	}
	reports := c.reportsOf(&stateOf[homeReports](c.Server).failed, wanted)
	for _, r := range failed {
		r.report = new(reports[r.key])
	}
}

// explain says why a job waits, or has failed.
func (c *call) explain(j *homeJob) {
	j.Pauser = c.accountText(j.PausedBy)
	for _, w := range j.Waits() {
		if !slices.ContainsFunc(j.Parents, func(other scheduler.Wait) bool { return other.File == w.File }) {
			j.Parents = append(j.Parents, w)
		}
	}
	if !j.isIn("failed") || j.Look == "killed" || j.Look == "outdated" {
		return
	}
	report := cmp.Or(j.Lead.report, new(runReport))
	if planned := j.Lead.Planned; planned != nil && j.Look != "failing" {
		j.Code = planned.Code
	}
	switch {
	case report.cause != nil && (j.Code == "" || j.Code == report.cause.code): // after a refused start the folder has an earlier try
		j.Cause, j.Code = c.causeText(*report.cause), report.cause.code
	case j.Look == "failing":
		j.Cause = c.text("nights.failedTables", report.Follower.failedTables)
	case j.isGone:
		j.Cause = c.text("nights.noFile")
	case j.file.Mistakes > 0:
		j.Cause = c.text("nights.mistakes")
	case j.Code != "":
		j.Cause = c.causeText(causeOfPlanned(j.Lead.Planned))
	}
}
