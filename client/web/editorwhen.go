package web

import (
	"cmp"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/plugins"
)

// When a job runs. Only whenContinuous is in the text of the job, as its setting every.
const (
	whenOnce       = "once"
	whenScheduled  = "schedule"
	whenContinuous = "continuous"
)

// The wizard proposes these intervals. Without a log, each iteration queries all tables.
const (
	intervalWithLog    = "1s"
	intervalWithoutLog = "1m"
)

// logSources are the plugins whose changes a sync can read from a log.
var logSources = []string{"mysql", "postgresql", "mongodb"}

var everyPath = jobtext.SettingPath("every")

// whenView is the choice of the step "review" between once, on a schedule and continuously.
type whenView struct {
	Choice string
	// Every is the control of the interval.
	Every              field
	OffersLog, UsesLog bool
	// At and Scheduler fill the form of the schedule. IsInstalled says that they are those of the job's schedule.
	At          string
	Scheduler   schedules.Scheduler
	IsInstalled bool
	// InFile says that the job file has the schedule, so the form does not change it.
	InFile bool
	// IsTeam says that the server has the schedule, in the time zone Zone.
	IsTeam bool
	Zone   string
	File   string
	// Variables have the values of the schedule. The values in the draft are only for trials.
	Variables []draft.Variable
	// Warning is the key of a text that says why the job does not suit the choice. It may be empty.
	Warning string
}

// draftSchedule is what an open page knows of the schedule of its job.
type draftSchedule struct {
	isChosen  bool
	installed *schedules.Schedule
}

// schedule asks cron and systemd once for each page. If they do not answer, the job counts as having no schedule.
func (e *editor) schedule() draftSchedule {
	s, _ := stateOf[recent[draftSchedule]](e.Server).get(e.id, false, func() (s draftSchedule, err error) {
		if e.draft.File() != "" {
			s.installed, err = schedules.Installed(e.ctx, e.client, e.name())
		}
		s.isChosen = s.installed != nil
		return s, err
	})
	return s
}

func (e *editor) showWhen(every field, mode plugins.LoadMode) *whenView {
	v := &whenView{Choice: whenOnce, Every: every, UsesLog: jobedit.UsesLog(e.text), At: "0 2 * * *", Scheduler: schedules.Cron, File: e.draft.File(),
		IsTeam: e.team != nil}
	schedule := e.schedule()
	if s := schedule.installed; s != nil {
		v.At, v.Scheduler, v.IsInstalled = s.At, s.Scheduler, true
		v.Zone, v.InFile = s.Zone, s.InFile
	}
	isFullCopy := !jobedit.IsIncremental(e.text) && mode != plugins.LoadSync
	switch {
	case every.IsSet:
		ability := e.draft.SyncAbility(e.text)
		v.Choice = whenContinuous
		v.OffersLog = v.UsesLog || ability.IsSync && ability.HasWays && slices.Contains(logSources, e.draft.Side(e.text, "reader").Plugin)
		if isFullCopy && mode != "" {
			v.Warning = "when.needsSync"
		}
	case schedule.isChosen:
		v.Choice, v.Variables = whenScheduled, e.scheduledVariables()
		if isFullCopy && (mode == plugins.LoadEmpty || mode == plugins.LoadAppend) {
			v.Warning = "when.warn." + string(mode)
		}
	}
	return v
}

// takeScheduledParams lets the trials of a page that has just opened begin with the values of the job's schedule.
func (e *editor) takeScheduledParams() {
	if e.draft.File() == "" {
		return
	}
	o, _ := schedules.InstalledOptions(e.ctx, e.client, filepath.Join(e.jobs.Name(), e.draft.File())) // the page then asks for values
	for name, value := range o.Params {
		e.draft.SetParam(name, value)
	}
}

// scheduledVariables proposes a value from a trial only if the schedule has none, and if it follows the clock.
func (e *editor) scheduledVariables() []draft.Variable {
	f, _ := e.scheduleFormOf(e.draft.File(), []byte(e.text.String())) // the installation meets the same error
	trials := e.draft.Params(e.text)
	for i, v := range f.Variables {
		if !v.IsSet && !v.IsSecret && strings.Contains(trials[v.Name], "${") {
			f.Variables[i].Value = trials[v.Name]
		}
	}
	return f.Variables
}

func (e *editor) proposedInterval() string {
	if jobedit.UsesLog(e.text) {
		return intervalWithLog
	}
	return intervalWithoutLog
}

// editWhen carries out a change of the choice, or of the check box for the log.
func editWhen(e *editor) error {
	switch value := e.r.PostFormValue(e.changed); e.changed {
	case "when":
		s := e.schedule()
		s.isChosen = value == whenScheduled
		_, _ = stateOf[recent[draftSchedule]](e.Server).get(e.id, true, func() (draftSchedule, error) { return s, nil }) // it cannot fail
		if value != whenContinuous {
			return e.text.Remove(everyPath)
		}
		return e.text.Set(everyPath, cmp.Or(e.text.Text(everyPath), e.proposedInterval()))
	case "useLog":
		isProposed := e.text.Text(everyPath) == e.proposedInterval()
		if err := jobedit.SetUsesLog(e.text, value != ""); err != nil || !isProposed {
			return err
		}
		return e.text.Set(everyPath, e.proposedInterval())
	}
	return e.refusal(http.StatusBadRequest, "editor.unchanged", "")
}

// scheduleDraft saves the text, installs its schedule as weft schedule does, and shows the page of the job.
func (c *call) scheduleDraft(e *editor) error {
	if _, err := e.load(); err != nil {
		return err
	}
	if err := e.save(); err != nil {
		return err
	}
	f, err := c.savedScheduleForm(e.file())
	if err != nil {
		return err
	}
	if f.InFile { // the server takes it from the saved text
		return c.showJob(e.file())
	}
	o := c.postedOptions(f)
	o.Submit = f.Submit || c.r.PathValue("backend") == "cluster" // only the page of the job shows that choice
	return c.installAndShow(e.file(), o)
}
