package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// ScheduleUser stands for the server as the one who has started a run. No account can have that name.
const ScheduleUser = "(schedule)"

const (
	lookDeadline  = 2 * time.Minute
	startDeadline = 30 * time.Minute
	maxCauseRunes = 2000
)

func (d *Dispatcher) carryOut(ctx context.Context, a scheduler.Action) scheduler.Outcome {
	if a.Verb == scheduler.Start {
		ctx, cancel := context.WithTimeout(ctx, startDeadline)
		defer cancel()
		return d.start(ctx, a)
	}
	ctx, cancel := context.WithTimeout(ctx, lookDeadline)
	defer cancel()
	if a.Verb == scheduler.Notify {
		d.notify(ctx, a, noticeOf(a.Run))
		return scheduler.Outcome{}
	}
	_, seen, _ := d.look(ctx, a.Run) // without an answer the run keeps its state
	if a.Run.OnCluster && a.Run.State == scheduler.Running && seen.State == scheduler.Failed && !seen.HasDied {
		// The cluster may have ended a master that could send nothing. A receiver that knows of the failure gets no second notice.
		d.notify(ctx, a, errcode.New(seen.Code, "run "+a.Run.ID, errors.New("it has failed")))
	}
	return seen
}

func noticeOf(r scheduler.Run) error {
	if r.Unsent == scheduler.HasDied {
		return errcode.New(errcode.Died, "run "+r.ID, errors.New("it has lost its process"))
	}
	return errcode.New(errcode.Late, "run "+r.ID, errors.New("it has not started in time"))
}

func (d *Dispatcher) notify(ctx context.Context, a scheduler.Action, cause error) {
	params := cmp.Or(a.Schedule, new(scheduler.Schedule)).Params
	notices.NotifyFailure(ctx, d.o.Client, d.path(a.File), params, d.BackendOf(&a.Run), cause)
}

// BackendOf returns where a run executes.
func (d *Dispatcher) BackendOf(r *scheduler.Run) operation.Backend {
	if r.OnCluster {
		return d.o.Client.Cluster()
	}
	return operation.Local
}

// look asks for the state of a run. The run is nil if it has no folder.
func (d *Dispatcher) look(ctx context.Context, r scheduler.Run) (*runhandle.Run, scheduler.Outcome, error) {
	run, err := runhandle.Find(ctx, d.o.Client, r.ID, runhandle.FindOptions{Backend: d.BackendOf(&r)})
	var status *backend.Status
	if err == nil {
		status, err = run.Status(ctx)
	}
	if err == nil {
		offerNewPassword(ctx, r, run, status)
		return run, outcomeOf(status.Result), nil
	}
	switch seen := outcomeOfError(err); {
	case seen.HasDied:
		seen.HasBegun = true
		return run, seen, nil
	case seen.Code == errcode.UnknownApp:
		return nil, seen, nil
	}
	return nil, scheduler.Outcome{}, err
}

// start starts or continues a run. The last server may have done that already.
func (d *Dispatcher) start(ctx context.Context, a scheduler.Action) scheduler.Outcome {
	run, seen, err := d.look(ctx, a.Run)
	switch {
	case err != nil:
		return d.refuse(ctx, a, err)
	case seen.State == scheduler.Running:
		return seen
	case a.Run.Kind.IsPlanned() && a.Schedule != nil:
		return d.startPlanned(ctx, a, seen)
	case run == nil:
		return seen
	}
	err = d.record(a)
	if err == nil {
		_, err = start.Resume(ctx, run, start.ResumeOptions{Detach: true})
	}
	if err != nil {
		return d.refuse(ctx, a, err)
	}
	return scheduler.Outcome{State: scheduler.Running}
}

// startPlanned loads the job file anew, because an editor may have corrected it since the last try.
func (d *Dispatcher) startPlanned(ctx context.Context, a scheduler.Action, seen scheduler.Outcome) scheduler.Outcome {
	r := a.Run
	_ = connections.Reload(d.o.Client) // the old ones stay, and the page of connections shows the error
	j, err := d.load(a.File, a.Schedule, r)
	if err == nil {
		err = checkPlanned(j, r)
	}
	if err == nil && a.Schedule.InFile { // nobody has installed it, so nothing else has refused it
		err = d.checkInstallable(a.File, a.Schedule)
	}
	if err == nil && !j.UsesPreviousStart {
		err = d.checkMissedDate(ctx, a)
	}
	if err != nil {
		return d.refuse(ctx, a, err)
	}
	hasFailed := seen.HasBegun && seen.State != scheduler.Succeeded
	if r.NeedsEmpty && !hasFailed && !d.mayReplace(j, r) { // a run that has begun may find its own rows
		filled, err := targets.FindRows(ctx, d.o.Client, j)
		if err != nil {
			return d.refuse(ctx, a, err)
		}
		if filled != "" && seen.State == scheduler.Succeeded {
			return seen
		}
		if filled != "" {
			return scheduler.Outcome{State: scheduler.Skipped, Code: errcode.Exists, Cause: filled + " has rows, so only an editor can load this day"}
		}
	}
	if r.Kind == scheduler.BackFill && !j.UsesPreviousStart && (r.Again != "" || seen.State != scheduler.Succeeded) {
		if outcome, isEnded := d.skipIfAppended(ctx, a); isEnded {
			return outcome
		}
	}
	if err := d.record(a); err != nil {
		return d.refuse(ctx, a, err)
	}
	_, err = start.Job(ctx, d.o.Client, j, start.Options{Backend: d.BackendOf(&r), RunID: r.ID, LogicalDate: r.Planned.Format(time.RFC3339),
		By: cmp.Or(r.By, ScheduleUser), Again: r.Again, AcceptChanged: hasFailed || r.Again != "", Detach: true})
	if err == nil {
		return scheduler.Outcome{State: scheduler.Running}
	}
	refused := outcomeOfError(err) // Start has sent its own notice
	if seen.State == scheduler.Succeeded && !refused.MayRetry {
		refused.State = scheduler.Skipped       // the day keeps the rows of its earlier success
		if refused.Code == errcode.Checkpoint { // the rows would be doubled
			refused.Cause += ". " + reloadAdvice
		}
		if r.Repeats == nil { // the scheduler has forgotten that success
			seen.Code, seen.Cause, seen.Details = refused.Code, refused.Cause, refused.Details
			return seen
		}
	}
	return refused
}

// mayReplace reports whether Run now may start a job although its target has rows. It then does what the job does each night.
func (d *Dispatcher) mayReplace(j *jobload.Job, r scheduler.Run) bool {
	spec := j.Spec.Masked()
	return r.IsLatest && !spec.HasTables() && jobledger.Options{Spec: spec, Registry: d.o.Registry, Run: "check"}.ReplacesItsRows()
}

// reloadAdvice is for an appended date. The server cannot see that somebody has removed its rows from among the others.
const reloadAdvice = "To load the date again, remove its rows, and call weft run with that date as a variable, as in -p yesterday=DATE"

// skipIfAppended ends a back-fill whose date the ledger would refuse in all tables. That date is not missing.
func (d *Dispatcher) skipIfAppended(ctx context.Context, a scheduler.Action) (_ scheduler.Outcome, isEnded bool) {
	r := a.Run
	earlier, err := start.FindEarlierAppend(ctx, d.o.Client, d.path(a.File), loadOptions(a.Schedule, r), r.ID, d.BackendOf(&r))
	if err != nil || earlier == nil || !earlier.HasAllTables { // the run meets the same error or refusal, and explains it
		return scheduler.Outcome{}, false
	}
	cause := "run " + earlier.RunID + " has appended rows of this date already. " + reloadAdvice
	return scheduler.Outcome{State: scheduler.Skipped, Code: errcode.Exists, Cause: cause}, true
}

// checkPlanned refuses a job that an editor has changed so that it no longer suits its planned run.
func checkPlanned(j *jobload.Job, r scheduler.Run) error {
	switch {
	case j.Spec.Repeats():
		return errcode.New(errcode.Usage, "start "+j.Name, job.RefusedContinuous.Mark(errors.New("it has the setting every, so remove its schedule, and start it once")))
	case r.Kind == scheduler.BackFill && !j.UsesClock:
		return errcode.New(errcode.Usage, "back-fill "+j.Name, job.RefusedNoDate.Mark(errors.New("it has no ${today}, ${yesterday} or ${now} any more")))
	}
	return nil
}

func (d *Dispatcher) record(a scheduler.Action) error {
	return audit.Log{Folder: d.o.Folder}.Add(audit.Entry{Event: audit.Start, User: cmp.Or(a.Run.By, ScheduleUser),
		Action: string(a.Run.Kind), Subject: a.Run.ID})
}

// refuse sends the notice of a run that could not be started.
func (d *Dispatcher) refuse(ctx context.Context, a scheduler.Action, err error) scheduler.Outcome {
	d.notify(ctx, a, err)
	return outcomeOfError(err)
}

// outcomeOf takes nil for an active run.
func outcomeOf(r *job.Result) scheduler.Outcome {
	switch {
	case r == nil:
		return scheduler.Outcome{State: scheduler.Running, HasBegun: true}
	case r.State == job.StateSucceeded:
		return scheduler.Outcome{State: scheduler.Succeeded, HasBegun: true, Tally: tallyOf(r)}
	}
	if backend.OutcomeOf(r).IsStopped {
		return scheduler.Outcome{State: scheduler.Killed, HasBegun: true}
	}
	o := failure(errcode.OfReason(r.Reason), r.Cause, r.Retry)
	o.HasBegun, o.Details = true, detailsOf(r)
	if r.Reason == job.ReasonKilled {
		o.State = scheduler.Killed
	}
	return o
}

// detailsOf describes a run that has not succeeded. The facts of a run with many tables are in its tables.
func detailsOf(r *job.Result) *scheduler.Details {
	for _, t := range job.WithOwnCause(slices.DeleteFunc(slices.Clone(r.Tables), func(t job.TableResult) bool { return t.State != job.StateFailed })) {
		if t.Reason == r.Reason || r.Reason == plugins.ReasonUnknown {
			return &scheduler.Details{Table: t.Table, Facts: t.Facts.Brief()}
		}
	}
	return &scheduler.Details{Facts: r.Facts.Brief()}
}

// tallyOf returns nil if a run has not counted its rows.
func tallyOf(r *job.Result) *scheduler.Tally {
	outcome := backend.OutcomeOf(r)
	if !outcome.IsCounted {
		return nil
	}
	return &scheduler.Tally{Rows: outcome.RowsChanged, Dirty: r.RowsDirty, IsOldDay: outcome.IsOldDay}
}

func outcomeOfError(err error) scheduler.Outcome {
	problem, isKnown := errors.AsType[*apierror.Error](err)
	if !isKnown {
		report := errcode.ReportOf(err)
		problem = &apierror.Error{Code: report.Code, Message: report.Message, Retry: errcode.RetryOf(err), Facts: job.Facts{Refusal: job.RefusalOf(err)}}
	}
	cause := problem.Message
	for _, d := range problem.Diagnostics {
		cause += "; " + d.Text
	}
	if problem.Hint != "" {
		cause += "; " + problem.Hint
	}
	o := failure(problem.Code, cause, problem.Retry)
	o.HasDied, o.Details = problem.Code == errcode.StateUnknown, &scheduler.Details{Facts: problem.Facts}
	return o
}

func failure(code, cause string, retry job.Retry) scheduler.Outcome {
	o := scheduler.Outcome{State: scheduler.Failed, MayRetry: retry == job.RetryMayHelp, Code: code, Cause: fmt.Sprintf("%.*s", maxCauseRunes, cause)}
	if retry == job.RetryNotNeeded {
		o.State = scheduler.Skipped
	}
	return o
}
