package web

import (
	"cmp"
	"encoding/json"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// manyJobsRoutes act on the jobs that the user has chosen on the first page of a team.
func manyJobsRoutes() []urlRoute {
	return []urlRoute{
		{"POST /jobs/pause", operators, starts, (*call).pauseJobs},
		{"POST /jobs/continue", operators, starts, (*call).continueJobs},
		{"POST /jobs/run-again", operators, starts, (*call).runJobsAgain},
		{"POST /jobs/back-fill", operators, starts, (*call).backFillJobs},
	}
}

// jobAnswer says what an action has done to one job.
type jobAnswer struct {
	File, Text string
	// Tone is "ok" after a change, "fail" after an error, and "" if the job was left as it is.
	Tone string
}

func (c *call) done(key string, args ...any) jobAnswer {
	return jobAnswer{Text: c.text(key, args...), Tone: "ok"}
}

func (c *call) leftAlone(key string, args ...any) jobAnswer {
	return jobAnswer{Text: c.text(key, args...)}
}

// filesOf returns the names of some jobs as a list in JSON, from which a browser takes its choice.
func filesOf(jobs []*homeJob) string {
	files := make([]string, len(jobs))
	for i, j := range jobs {
		files[i] = j.File
	}
	text, _ := json.Marshal(files) // strings cannot fail
	return string(text)
}

// chosenJobs returns the jobs that the form names. The field job has this page's, and others has a JSON list for the other pages.
// No filter is asked again, because it may now find a job that the user has never seen. gone has the unknown names.
func (c *call) chosenJobs(now time.Time) (chosen []*homeJob, gone []string, _ error) {
	if err := c.team.dispatcher.ReadSchedules(); err != nil {
		c.team.OnProblem(err) // one wrong schedule must not keep the other jobs from being paused
	}
	all, _, g := c.homeJobs(now)
	if g.LocalPending {
		return nil, nil, c.refusal(http.StatusServiceUnavailable, "many.pending", "")
	}
	var others []string
	if json.Unmarshal([]byte(cmp.Or(c.r.PostForm.Get("others"), "[]")), &others) != nil {
		return nil, nil, c.refusal(http.StatusBadRequest, "many.noJobs", "")
	}
	byFile := make(map[string]*homeJob, len(all))
	for _, j := range all {
		byFile[j.File] = j
	}
	for _, file := range slices.Compact(slices.Sorted(slices.Values(append(others, c.r.PostForm["job"]...)))) {
		if byFile[file] == nil {
			gone = append(gone, file)
		} else {
			chosen = append(chosen, byFile[file])
		}
	}
	return chosen, gone, nil
}

// parentsFirst puts each job after those for which it waits. A back-fill of a child starts at once if its parent has no run yet.
func parentsFirst(jobs []*homeJob) (ordered []*homeJob) {
	left := make(map[string]*homeJob, len(jobs))
	for _, j := range jobs {
		left[j.File] = j
	}
	var add func(file string)
	add = func(file string) {
		j := left[file]
		if j == nil {
			return
		}
		delete(left, file)
		if j.Schedule != nil {
			for _, parent := range j.Schedule.After {
				add(parent)
			}
		}
		ordered = append(ordered, j)
	}
	for _, j := range jobs {
		add(j.File)
	}
	return ordered
}

// forEachChosen calls act for each chosen job, and answers with what has happened to each. An error stops only its own job.
func (c *call) forEachChosen(act func(*homeJob) (jobAnswer, error)) error {
	jobs, gone, err := c.chosenJobs(time.Now())
	if err != nil {
		return err
	}
	if len(jobs)+len(gone) == 0 {
		return c.refusal(http.StatusBadRequest, "many.noJobs", "")
	}
	var answers []jobAnswer
	for _, file := range gone {
		answers = append(answers, jobAnswer{file, c.text("nights.noFile"), "fail"})
	}
	changed := 0
	for _, j := range parentsFirst(jobs) {
		var answer jobAnswer
		err := c.record(audit.Request, j.File)
		if err == nil {
			answer, err = act(j)
		}
		if err != nil {
			problem := c.problemOf(err)
			answer = jobAnswer{Text: problem.Message + " " + problem.Hint, Tone: "fail"}
			if !problem.IsTranslated {
				answer.Text = c.explainedText(causeOfProblem(problem), answer.Text)
			}
			_ = c.record(audit.Failure, j.File+" "+problem.Code) // the user needs the first error
		}
		if answer.Tone == "ok" {
			changed++
		}
		answer.File = j.File
		answers = append(answers, answer)
	}
	order := []string{"fail", "", "ok"}
	slices.SortStableFunc(answers, func(a, b jobAnswer) int { return slices.Index(order, a.Tone) - slices.Index(order, b.Tone) })
	return c.pageOrFragment(c.text("layout.home"), "many.answers", map[string]any{"Answers": answers, "Changed": changed})
}

func (c *call) pauseJobs() error { return c.setPauses(c.user.Name, "many.paused", "many.wasPaused") }

func (c *call) continueJobs() error { return c.setPauses("", "many.continued", "many.wasNotPaused") }

// setPauses ends the pauses if by is empty. done and unchanged are keys of texts.
func (c *call) setPauses(by, done, unchanged string) error {
	return c.forEachChosen(func(j *homeJob) (jobAnswer, error) {
		switch {
		case j.Schedule == nil:
			return c.leftAlone("many.noSchedule"), nil
		case (j.PausedBy == "") == (by == ""):
			return c.leftAlone(unchanged), nil
		}
		return c.done(done), c.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error {
			return c.pauseIn(m, now, j.File, by)
		})
	})
}

func (c *call) backFillJobs() error {
	days, err := c.backFillDays()
	if err != nil {
		return err
	}
	days.Replaces = false // an editor must see the warning of each job
	return c.forEachChosen(func(j *homeJob) (jobAnswer, error) {
		switch {
		case j.Schedule == nil:
			return c.leftAlone("many.noSchedule"), nil
		case j.IgnoresDate:
			return c.leftAlone("many.noDate"), nil
		}
		added, err := c.addBackFill(j.File, days, false)
		if added == 0 {
			return c.leftAlone("backfill.nothing"), err
		}
		return c.queued(j, added), err
	})
}

// queued answers for a job whose runs now wait for a free place.
func (c *call) queued(j *homeJob, runs int) jobAnswer {
	if j.PausedBy != "" {
		return c.done("many.queuedPaused", runs)
	}
	return c.done("many.queued", runs)
}

func (c *call) runJobsAgain() error { return c.forEachChosen(c.runAgain) }

// runAgain repeats the failed runs of a job under their ids. A job without any gets a new run only if that doubles no row.
func (c *call) runAgain(j *homeJob) (jobAnswer, error) {
	repeated := 0
	if j.isIn("failed") && j.Lead.Planned != nil {
		err := c.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error {
			repeated = m.Repeat(now, j.File, c.user.Name, now.AddDate(0, 0, -daysOfHome))
			return nil
		})
		if repeated > 0 || err != nil {
			return c.queued(j, repeated), err
		}
	}
	isActive := func(r homeRun) bool { return r.key.ended == 0 || r.Planned != nil && !r.Planned.State.IsFinal() }
	if slices.ContainsFunc(j.runs, isActive) {
		return c.leftAlone("many.isActive"), nil
	}
	loaded, err := jobload.Load(c.client, filepath.Join(c.jobs.Name(), j.File), c.loadOptionsFor(j.File, nil))
	if err != nil {
		return jobAnswer{}, err
	}
	on := operation.Local
	if j.Schedule != nil && j.Schedule.Submit {
		on = c.client.Cluster()
	} else if j.Schedule == nil && j.Lead != nil {
		on = cmp.Or(j.Lead.key.on, on)
	}
	mayAppend := j.file.MayAppend || !j.file.CanStart()
	switch {
	case c.belongsToSchedule(j.File, loaded):
		return c.leftAlone("many.noFailedDay"), nil
	case !mayAppend:
		release := c.team.dispatcher.Claim(j.File)
		if release == nil {
			return c.leftAlone("many.isActive"), nil
		}
		defer release()
		_, err = c.start(j.File, loaded, start.Options{Backend: on})
		return c.done("many.started"), err
	case !j.isIn("failed") || j.Lead.key.id == "":
		return c.leftAlone("many.mayAppend"), nil
	}
	run, err := runhandle.Find(c.ctx, c.client, j.Lead.key.id, runhandle.FindOptions{Backend: j.Lead.key.on})
	if err == nil {
		_, err = c.continueWithRepair(run)
	}
	return c.done("many.resumed"), err
}
