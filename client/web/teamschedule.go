package web

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/dispatch"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// teamRoutes exist only on the server of a team.
func teamRoutes() []urlRoute {
	return []urlRoute{
		{"POST /logout", viewers, shows, (*call).logout},
		{"GET /audit", editors, shows, (*call).auditPage},
		{"GET /job/versions", editors, shows, (*call).versionsPage},
		{"POST /job/versions/restore", editors, edits, (*call).restoreVersion},
		{"POST /job/pause", operators, starts, (*call).pauseSchedule},
		{"POST /job/continue", operators, starts, (*call).continueSchedule},
		{"POST /job/cancel", operators, starts, (*call).cancelWaiting},
		{"POST /job/back-fill", operators, starts, (*call).backFill},
	}
}

// plannedRuns is what the page of a job shows of the team's scheduler.
type plannedRuns struct {
	*scheduler.Job
	// Shown begins with the runs that need attention. More counts the rest.
	Shown         []plannedRun
	More, Waiting int
	// Pauser is PausedBy in the user's language.
	Pauser string
}

// plannedRun is a run of the scheduler as the user may see it.
type plannedRun struct {
	*scheduler.Run
	// Link is empty if the run has no page yet.
	Link string
	// Why explains a failure.
	Why string
	// Starter is By in the user's language.
	Starter string
}

// Look is the state that a page shows. A waiting run may be late, or wait for a retry.
func (r plannedRun) Look() string {
	switch {
	case r.State == scheduler.Starting:
		return string(scheduler.Running)
	case r.State == scheduler.Succeeded && r.Tally != nil && r.Tally.IsOldDay:
		return "unloaded"
	case r.State == scheduler.Killed && r.Kind == scheduler.Follower && (r.IsStopped || r.Code == ""):
		return "stopped"
	case r.State != scheduler.Waiting:
	case r.Failures+r.Deaths > 0:
		return "retrying"
	case r.IsLate:
		return "late"
	}
	return string(r.State)
}

func (c *call) plannedRunOf(r *scheduler.Run) plannedRun {
	shown := plannedRun{Run: r, Starter: c.accountText(r.By)}
	if r.HasBegun {
		shown.Link = runLink(r.ID, c.team.dispatcher.BackendOf(r), "")
	}
	switch {
	case r.Code == "" || r.State.IsActive():
	case r.State == scheduler.Skipped && r.NeedsEmpty && r.Code == errcode.Exists:
		shown.Why = c.text("planned.hasRows")
	case r.State == scheduler.Skipped && r.ByHand && r.Kind == scheduler.Scheduled && !r.HasBegun:
		shown.Why = c.text("planned.notFollowed")
	case r.State == scheduler.Succeeded:
		shown.Why = c.text("planned.notRepeated")
		if c.seesValues() {
			shown.Why += "\n" + c.explainedText(causeOfPlanned(r), r.Cause)
		}
	case r.State == scheduler.Skipped && r.Code == errcode.Exists && !c.seesValues():
		shown.Why = c.text("named.isLoaded")
	default: // the page of the run lacks the cause of a refused start
		shown.Why = c.explainedText(causeOfPlanned(r), r.Cause)
	}
	return shown
}

const somePlannedRuns = 15

// plannedRunsOf returns nil without a team.
func (c *call) plannedRunsOf(file string) *plannedRuns {
	if c.team == nil {
		return nil
	}
	p := &plannedRuns{Job: c.team.dispatcher.Job(file)}
	p.Pauser = c.accountText(p.PausedBy)
	rank := func(r *scheduler.Run) int {
		return slices.Index([]bool{r.State.IsActive(), p.IsOwed(r), r.State == scheduler.Waiting, true}, true)
	}
	slices.SortStableFunc(p.Runs, func(a, b *scheduler.Run) int { return cmp.Or(rank(a)-rank(b), b.Changed.Compare(a.Changed)) })
	for _, r := range p.Runs {
		if r.State == scheduler.Waiting {
			p.Waiting++
		}
		if len(p.Shown) < somePlannedRuns {
			p.Shown = append(p.Shown, c.plannedRunOf(r))
		}
	}
	p.More = len(p.Runs) - len(p.Shown)
	return p
}

func jobLink(file string) string { return "/job?file=" + url.QueryEscape(file) }

// showJob sends the browser to the page of a job whose schedule may have changed.
func (c *call) showJob(file string) error {
	if c.team != nil {
		if err := c.team.dispatcher.ReadSchedules(); err != nil {
			return err
		}
	}
	return c.redirect(jobLink(file))
}

// commandScheduler gives the scheduler a command about the job that the request names.
func (c *call) commandScheduler(command func(m *scheduler.Machine, now time.Time, file string) error) error {
	job, err := c.shownJob()
	if err != nil {
		return err
	}
	if err := c.team.dispatcher.ReadSchedules(); err != nil {
		return err
	}
	if err := c.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error { return command(m, now, job.File) }); err != nil {
		return err
	}
	return c.redirect(jobLink(job.File))
}

func (c *call) pauseSchedule() error { return c.setPause(c.user.Name) }

func (c *call) continueSchedule() error { return c.setPause("") }

func (c *call) setPause(by string) error {
	return c.commandScheduler(func(m *scheduler.Machine, now time.Time, file string) error {
		if m.Job(file).Schedule == nil {
			return c.refusal(http.StatusBadRequest, "planned.none", "")
		}
		return c.pauseIn(m, now, file, by)
	})
}

// pauseIn pauses a schedule, or continues it if by is empty.
func (c *call) pauseIn(m *scheduler.Machine, now time.Time, file, by string) error {
	if err := c.refuseIfRunsElsewhere(m.Job(file)); err != nil && by == "" {
		return err
	}
	m.Pause(now, file, by)
	return nil
}

func (c *call) cancelWaiting() error {
	return c.commandScheduler(func(m *scheduler.Machine, now time.Time, file string) error {
		m.Cancel(now, file)
		return nil
	})
}

// runLatest is the button Run now of a job whose days belong to its schedule. On the page of a failed run it repeats that run.
func (c *call) runLatest() error {
	return c.commandScheduler(func(m *scheduler.Machine, now time.Time, file string) error {
		if err := c.refuseIfRunsElsewhere(m.Job(file)); err != nil {
			return err
		}
		if !m.RepeatOldRun(now, file, c.r.PostFormValue("repeat"), c.user.Name) && !m.RunLatest(now, file, c.user.Name) {
			return c.refusal(http.StatusConflict, "planned.isLoaded", "planned.isLoadedHint")
		}
		return nil
	})
}

func (c *call) backFill() error {
	if err := c.needEditorUnlessOnly("file", "seen", "first", "last", "skip"); err != nil {
		return err
	}
	file, _, err := c.seenFile()
	if err != nil {
		return err
	}
	days, err := c.backFillDays()
	if err != nil {
		return err
	}
	if err := c.team.dispatcher.ReadSchedules(); err != nil {
		return err
	}
	added, err := c.addBackFill(file, days, c.r.PostFormValue("skip") != "")
	if err != nil {
		return err
	}
	if added == 0 {
		return c.refusal(http.StatusConflict, "backfill.nothing", "")
	}
	return c.redirect(jobLink(file))
}

// addBackFill is dispatch.Dispatcher.BackFill with refusals in the language of the user.
func (c *call) addBackFill(file string, days scheduler.Days, skipsFilled bool) (added int, _ error) {
	if err := c.refuseIfRunsElsewhere(c.team.dispatcher.Job(file)); err != nil {
		return 0, err
	}
	added, err := c.team.dispatcher.BackFill(c.ctx, file, days, skipsFilled)
	if _, isOfRange := errors.AsType[*dispatch.RangeError](err); isOfRange {
		return 0, c.refusal(http.StatusBadRequest, "backfill.refused", "", c.inWords(err))
	}
	if undated, isUndated := errors.AsType[*dispatch.UndatedError](err); isUndated {
		return 0, c.refusal(http.StatusBadRequest, "backfill.undated", "backfill.undatedHint", strings.Join(undated.Days, ", "))
	}
	filled, isFilled := errors.AsType[*dispatch.FilledError](err)
	if !isFilled {
		return added, err
	}
	if filled.IsOvertaken {
		return 0, c.refusal(http.StatusConflict, "backfill.overtaken", "backfill.overtakenHint", strings.Join(filled.Days, ", "))
	}
	hint := "backfill.filledHint"
	if filled.Others == 0 {
		hint = "backfill.allFilledHint"
	}
	if c.isAPI() {
		hint = "api.filledHint"
	}
	return 0, c.refusal(http.StatusConflict, "backfill.filled", hint, strings.Join(filled.Days, ", "))
}

// backFillDays reads the form of a back-fill.
func (c *call) backFillDays() (scheduler.Days, error) {
	return c.daysOf(c.r.PostFormValue("first"), c.r.PostFormValue("last"), c.r.PostFormValue("replace") != "")
}

func (c *call) daysOf(firstDay, lastDay string, replaces bool) (scheduler.Days, error) {
	first, firstErr := time.Parse(time.DateOnly, firstDay)
	last, lastErr := time.Parse(time.DateOnly, lastDay)
	if firstErr != nil || lastErr != nil || last.Before(first) || first.Unix() < 0 || first.After(time.Now().AddDate(0, 0, 1)) {
		return scheduler.Days{}, c.refusal(http.StatusBadRequest, "backfill.badDays", "")
	}
	return scheduler.Days{First: first, Last: last, By: c.user.Name, Replaces: replaces}, nil
}
