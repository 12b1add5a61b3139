package web

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

func runRoutes() []urlRoute {
	return []urlRoute{
		{"POST /runs", operators, starts, (*call).startFile},
		{"GET /runs/{id}", viewers, shows, (*call).runPage},
		{"GET /runs/{id}/logs", editors, shows, (*call).runLogs},
		{"POST /runs/{id}/kill", operators, starts, (*call).killRun},
		{"POST /runs/{id}/resume", operators, starts, (*call).resumeRun},
		{"POST /runs/{id}/accept", editors, connects, (*call).acceptRun},
		{"POST /runs/{id}/verify", editors, connects, (*call).verifyRun},
		{"POST /runs/{id}/cutover/check", editors, connects, (*call).checkCutover},
		{"POST /runs/{id}/cutover", editors, starts, (*call).cutOver},
		{"GET /runs/{id}/dirty", editors, shows, (*call).dirtyPage},
		{"GET /runs/{id}/dirty/rows", editors, shows, (*call).dirtyRows},
		{"GET /runs/{id}/dirty/export", editors, shows, (*call).exportDirty},
		{"POST /runs/{id}/dirty/replay", editors, edits, (*call).writeReplay},
	}
}

// shownRun is the run that an address names.
type shownRun struct {
	*runhandle.Run
	rights
	// Values says that the user has asked for the values of rows.
	Values bool
	// spell names the controls of the wizard in a cause. It may be nil.
	spell func(cause string) string
}

func (c *call) shownRun() (shownRun, error) {
	run, err := runhandle.Find(c.ctx, c.client, c.r.PathValue("id"), runhandle.FindOptions{Backend: operation.Backend(c.r.URL.Query().Get("backend"))})
	spell := func(cause string) string {
		return c.spellCause(cause, func() *jobtext.Text { return c.jobTextOf(run) })
	}
	return shownRun{run, c.rights(), c.r.URL.Query().Get("values") == "1", spell}, err
}

// jobTextOf returns the present text of the job file of a run; nil if the job folder has none.
func (c *call) jobTextOf(run *runhandle.Run) *jobtext.Text {
	spec, err := run.Spec(c.ctx)
	if err != nil {
		return nil
	}
	file, _ := c.jobOfRun(spec)
	if file == nil {
		return nil
	}
	text, err := c.jobs.ReadFile(file.File)
	if err != nil {
		return nil
	}
	return jobtext.New(string(text))
}

// Link returns an address below the page of the run. query has names and values.
func (r shownRun) Link(below string, query ...string) string {
	link := runLink(r.ID, r.Backend, below)
	for pair := range slices.Chunk(query, 2) {
		link += "&" + pair[0] + "=" + url.QueryEscape(pair[1])
	}
	return link
}

// Part returns the address of a part of the page, as the user sees it now.
func (r shownRun) Part(name string, query ...string) string {
	if r.Values {
		query = append(query, "values", "1")
	}
	return r.Link("", append(query, "part", name)...)
}

// Cause returns a cause as the user may see it.
func (r shownRun) Cause(text string, reason plugins.Reason) string {
	if !r.Values && !r.HidesValues { // otherwise the user wants the values, or forUser has replaced the whole text
		text = phrase.WithoutValues(text, reason)
	}
	if r.spell == nil {
		return text
	}
	return r.spell(text)
}

// runView is the page of a run. While the run is active, its head, its tables and its course are polled apart, so that
// no field lies inside them.
type runView struct {
	shownRun
	Status *backend.Status
	// Outcome is zero for an active run.
	Outcome backend.Outcome
	// Failure is set if the run has ended without success, unless it is a follower that somebody has stopped.
	Failure *runFailure
	// Questions are empty unless the user may answer them.
	Questions []accept.Question
	// Job and CanRepeat are those of jobOfRun.
	Job       *listedFile
	CanRepeat bool
	from, to  route.Endpoint
	// Round explains the FailedRound.
	Round explanation
	// StartedBy is empty unless the server of a team has started the run.
	StartedBy string
	// IsSync says that all tables of the job are synced.
	IsSync bool
	// Total is the time of all executions, if an ended run had several.
	Total time.Duration

	HasTables bool
	Tables    runTables
	Course    *page.Course
	Settings  runSettings
	// Unreadable says why the run folder has not given the course.
	Unreadable *apierror.Error
}

// Active reports whether the run has not ended.
func (v *runView) Active() bool { return v.Status.Result == nil }

// CountsChanges reports whether the page shows changed rows in place of written ones. The written rows of a sync include
// those that are unchanged, and those that a failed table has only staged.
func (v *runView) CountsChanges() bool {
	return v.IsSync || !v.Active() && v.Status.Result.Changes != nil
}

// Look returns the state that the page shows.
func (v *runView) Look() job.State { return lookOf(job.State(v.Status.State), v.Outcome) }

// Progress returns the counters of an active run. A sync does not know yet which of its written rows change the target.
func (v *runView) Progress() tracker.Snapshot {
	progress := v.Status.Snapshot
	if v.IsSync {
		progress.RowsWritten = -1
	}
	return progress
}

// Duration returns how long the last execution of an ended run took.
func (v *runView) Duration() time.Duration {
	return time.Duration(v.Status.Result.DurationMillis) * time.Millisecond
}

// Warnings returns those of the run.
func (v *runView) Warnings() []job.Warning {
	if v.Active() {
		return v.Status.Warnings
	}
	return v.Status.Result.Warnings
}

// WarningText returns the message of a warning as the user may see it.
func (v *runView) WarningText(w job.Warning) string { return v.Cause(w.Message, warningReason(w)) }

// SchemaReport says what a run that has ended has done to the definitions of its targets.
func (v *runView) SchemaReport() job.SchemaReport { return job.SchemaReportOf(v.Status.Result) }

// Lacks says what the target lacks. Of the active runs only a repeated one knows that.
func (v *runView) Lacks() []job.Lack {
	if v.Active() {
		return v.Status.Lacks
	}
	return v.Status.Result.Lacks
}

// lackKinds are the kinds that have a text, whose key ends in their first word.
var lackKinds = strings.Split("unknown,schemas,tables,columns,system versioning,views,triggers,routines,events,policies,keys,foreign keys,checks,"+
	"generated columns,defaults,automatic timestamps,enums,sequences,collations of keys,deferred constraints,partitions,indexes", ",")

// LackKey returns the key of the text that names what the target lacks; "" for a rare kind, which has none.
func (v *runView) LackKey(l job.Lack) string {
	if !slices.Contains(lackKinds, l.Kind) {
		return ""
	}
	return "run.lack." + strings.Fields(l.Kind)[0]
}

// warningReason lets the remarks about a plan keep their quotes, which are those of columns.
func warningReason(w job.Warning) plugins.Reason {
	if w.Subject == "plan" {
		return plugins.ReasonSchema
	}
	return ""
}

// HasValues reports whether a text of the page may show values of rows.
func (v *runView) HasValues() bool {
	if v.HidesValues {
		return false
	}
	has := func(text string, reason plugins.Reason) bool { return phrase.WithoutValues(text, reason) != text }
	if slices.ContainsFunc(v.Warnings(), func(w job.Warning) bool { return has(w.Message, warningReason(w)) }) {
		return true
	}
	if r := v.Status.Result; r != nil {
		return has(r.Cause, r.Reason) || slices.ContainsFunc(r.Tables, func(t job.TableResult) bool { return t.Cause != "" && has(t.Cause, t.Reason) })
	}
	return v.Status.Tables != nil && v.Status.Tables.Failed > 0 || v.FailedRound() != nil
}

func (c *call) runPage() (err error) {
	v := new(runView)
	if v.shownRun, err = c.shownRun(); err != nil {
		return err
	}
	if err := c.readStatus(v); err != nil {
		return err
	}
	switch part := c.r.URL.Query().Get("part"); {
	case !c.isFragment():
	case part == "head":
		return c.fragment("run.head", v)
	case part == "tables":
		c.readTables(v)
		return c.fragment("run.tables", v)
	case part == "course":
		c.readCourse(v)
		return c.fragment("run.course", v)
	}
	v.Settings = c.settingsOf(v.Run)
	if v.HasTables = v.Settings.HasTables || v.Status.Tables != nil || !v.Active() && len(v.Status.Result.Tables) > 0; v.HasTables {
		c.readTables(v)
	}
	c.readCourse(v)
	return c.page(view{Title: v.ID, Section: "runs", Template: "run", Data: v})
}

// readStatus reads the state. A run that has lost its process counts as failed, as in the lists.
func (c *call) readStatus(v *runView) (err error) {
	v.Status, err = v.Run.Status(c.ctx)
	code := ""
	if lost, ok := errors.AsType[*apierror.Error](err); ok && lost.Code == errcode.StateUnknown {
		v.Status, code = backend.StatusOf(&job.Result{RunID: v.ID, State: job.StateFailed, Cause: lost.Message, Hint: lost.Hint, Uncounted: lost.Message}), lost.Code
	} else if err != nil {
		return err
	}
	whole := v.Status
	v.Status = forUser(c, whole)
	if v.Backend == operation.Local && v.Status.State == string(job.StateAccepted) { // it waits in no queue
		v.Status.State = string(job.StateRunning)
	}
	if spec, err := v.Spec(c.ctx); err == nil { // else the section of the settings says why
		v.Status.Job = cmp.Or(v.Status.Job, spec.Name)
		v.Job, v.CanRepeat = c.jobOfRun(spec)
		v.from, v.to = route.Endpoints(spec)
		v.StartedBy = c.accountText(spec.StartedBy)
		v.IsSync = spec.OnlySyncs()
	}
	r := v.Status.Result
	if r != nil {
		v.Outcome = backend.OutcomeOf(whole.Result)
	}
	if r != nil && r.State != job.StateSucceeded && !v.Outcome.IsStopped {
		v.Failure = v.failureOf(r)
		if c.seesValues() {
			v.Failure.Connections = c.refusedConnections(v)
		}
		v.Failure.Code = cmp.Or(code, v.Failure.Code)
	}
	c.explainRun(v, whole, code)
	c.readQuestions(v)
	if r != nil && r.MasterAttempts > 1 {
		if h, err := v.History(c.ctx); err == nil { // else the course says why
			v.Total = max(time.Duration(h.Seconds*float64(time.Second)), v.Duration())
		}
	}
	return nil
}

func (c *call) readCourse(v *runView) {
	h, err := v.History(c.ctx)
	if err != nil {
		v.Unreadable = c.problemOf(err)
		return
	}
	if !v.Active() {
		h.Interrupt()
	}
	v.Course = page.NewCourse(forUser(c, h))
}

// pageOrFragment answers a link with data-target, which the user may also open as a page of its own.
func (c *call) pageOrFragment(title, template string, data any) error {
	if c.isFragment() {
		return c.fragment(template, data)
	}
	return c.page(view{Title: title, Section: "runs", Template: template, Data: data})
}
