package web

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// The first page of a team shows its jobs by days. It reads only lists that the server has in memory.

const daysOfHome = 14

// looks are the states of jobs and days, the most urgent first.
var looks = []string{"failed", "retrying", "killed", "late", "running", "waiting", "paused", "succeeded", "skipped", "idle"}

func compareLooks(a, b string) int { return slices.Index(looks, a) - slices.Index(looks, b) }

// lookGroups says under which number at the top a job counts.
var lookGroups = map[string]string{"failed": "failed", "retrying": "failed", "killed": "failed", "late": "late", "running": "running", "succeeded": "succeeded"}

// homeJob is a row of the page.
type homeJob struct {
	*scheduler.Job
	Name string
	Look string
	Days [daysOfHome]homeRun
}

// homeRun is a run of the scheduler, or one that was started from a shell. Look is empty for a day without a run.
type homeRun struct {
	Look, Link string
	// At is in the zone in which its day counts.
	At time.Time
	// lasts says that no later run takes its place, because it has not ended or its rows are missing.
	lasts bool
}

func (c *call) teamHome() error {
	jobs, days, g := c.homeJobs(time.Now())
	query := c.r.URL.Query()
	var tiles []tile
	for _, group := range []string{"failed", "late", "running", "succeeded"} {
		t := tile{Label: c.text("look." + group), Link: "/?state=" + group}
		for _, j := range jobs {
			if lookGroups[j.Look] == group {
				t.Count++
			}
		}
		t.Alarming = t.Count > 0 && (group == "failed" || group == "late")
		tiles = append(tiles, t)
	}
	found, state := searchFor(query.Get("q")), query.Get("state")
	total := len(jobs)
	jobs = slices.DeleteFunc(jobs, func(j *homeJob) bool { return !found(j.Name, j.File) || state != "" && lookGroups[j.Look] != state })
	slices.SortFunc(jobs, func(a, b *homeJob) int {
		return cmp.Or(compareLooks(a.Look, b.Look), strings.Compare(a.Name, b.Name), strings.Compare(a.File, b.File))
	})
	shown, p := pageOf(c, jobs, rowsOfList)
	return c.list("home", "nights", struct {
		listPage
		Search  string
		Problem *client.Error
		Tiles   []tile
		Days    []time.Time
		Jobs    []*homeJob
	}{listPage{g, p, c.r.URL.RequestURI(), len(jobs) < total, c.rights()}, query.Get("q"), c.problemOf(c.team.dispatcher.Problem()), tiles, days, shown})
}

// homeJobs returns all job files, and the schedules whose file is gone.
func (c *call) homeJobs(now time.Time) (jobs []*homeJob, days []time.Time, g gaps) {
	names := map[string]string{}
	files := c.jobFiles()
	for _, f := range files.items {
		names[f.File] = f.Name
	}
	isWatched := map[string]bool{}
	for _, j := range c.team.dispatcher.Jobs() {
		if names[j.File] == "" { // the list of files may be older than this job
			names[j.File] = c.nameOfJobFile(j.File)
		}
		if names[j.File] != "" || j.Schedule != nil {
			jobs = append(jobs, &homeJob{Job: j, Name: cmp.Or(names[j.File], j.File)})
		}
		delete(names, j.File)
		for _, r := range j.Runs {
			isWatched[r.ID] = true
		}
	}
	for file, name := range names {
		jobs = append(jobs, &homeJob{Job: &scheduler.Job{File: file}, Name: name})
	}
	runs, g := c.allRuns()
	g.LocalPending = g.LocalPending || !files.ready
	g.Local = cmp.Or(c.problemOf(files.err), g.Local)
	others := map[string][]listedRun{}
	for _, r := range runs {
		if !isWatched[r.RunID] && !scheduler.IsPlannedID(r.RunID) {
			others[r.Job] = append(others[r.Job], r)
		}
	}
	today := dateOf(now)
	for _, j := range jobs { // a schedule may be in a zone whose day is ahead
		today = slices.MaxFunc([]time.Time{today, dateOf(j.in(now))}, time.Time.Compare)
	}
	for i := range daysOfHome {
		days = append(days, today.AddDate(0, 0, i+1-daysOfHome))
	}
	filesOfName := map[string]int{}
	for _, j := range jobs {
		filesOfName[j.Name]++
	}
	for _, j := range jobs {
		j.fill(c.homeRuns(j, others[j.Name], now), days[0])
		if filesOfName[j.Name] > 1 { // jobs that weft copy has saved between the same systems have one name
			j.Name = j.File
		}
	}
	return jobs, days, g
}

// nameOfJobFile returns "" if the file is missing, or is no job.
func (c *call) nameOfJobFile(file string) string {
	if f := c.listFile(file, listedFile{}); f.JobSummary != nil {
		return f.Name
	}
	return ""
}

// dateOf returns the calendar day of a time as midnight in UTC.
func dateOf(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC)
}

func (j *homeJob) in(t time.Time) time.Time {
	if j.Schedule == nil {
		return t.Local()
	}
	return j.Schedule.In(t)
}

// homeRuns returns the runs of a job, the oldest first.
func (c *call) homeRuns(j *homeJob, others []listedRun, now time.Time) (runs []homeRun) {
	for _, r := range j.Runs {
		shown := c.plannedRunOf(r)
		run := homeRun{shown.Look(), cmp.Or(shown.Link, jobLink(j.File)), j.in(r.Planned), !r.State.IsFinal() || j.IsOwed(r)}
		if r.Kind == scheduler.Follower && !r.State.IsFinal() {
			run.At = j.in(now)
		}
		runs = append(runs, run)
	}
	for _, r := range others {
		run := homeRun{strings.ToLower(string(r.State)), r.Link(), j.in(r.Started), !r.State.Final()}
		if run.lasts {
			run.Look = "running"
		}
		if r.State != client.Failed || !j.hasSucceededSince(r.Started) {
			runs = append(runs, run)
		}
	}
	slices.SortStableFunc(runs, func(a, b homeRun) int { return a.At.Compare(b.At) })
	return runs
}

// hasSucceededSince reports whether a run of the same day that was planned before a time has succeeded after it.
func (j *homeJob) hasSucceededSince(t time.Time) bool {
	return slices.ContainsFunc(j.Runs, func(r *scheduler.Run) bool {
		isOfSameDay := dateOf(j.in(r.Planned)).Equal(dateOf(j.in(t)))
		return r.State == scheduler.Succeeded && isOfSameDay && r.Planned.Before(t) && r.Changed.After(t)
	})
}

// fill gives the job and each of its days the state of the run that says most.
func (j *homeJob) fill(runs []homeRun, firstDay time.Time) {
	var whole homeRun
	for _, r := range runs {
		day := int(dateOf(r.At).Sub(firstDay).Hours() / 24)
		if day >= 0 && day < daysOfHome {
			j.Days[day] = j.Days[day].followedBy(r)
		} else if r.Look == "failed" || r.Look == "killed" { // the page of the job still lists an older gap
			r.lasts = false
		}
		whole = whole.followedBy(r)
	}
	j.Look = cmp.Or(whole.Look, "idle")
	if j.PausedBy != "" && compareLooks(j.Look, "waiting") >= 0 {
		j.Look = "paused"
	}
}

// followedBy returns which of two runs stands for both.
func (r homeRun) followedBy(later homeRun) homeRun {
	if r.lasts && compareLooks(r.Look, later.Look) <= 0 || r.Look != "" && later.Look == "skipped" {
		return r
	}
	return later
}
