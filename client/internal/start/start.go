package start

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/clean"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/precheck"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say where a job runs, and what happens if its run exists.
type Options struct {
	// Backend is where it runs; default Local.
	Backend operation.Backend
	// RunID names the run, so that the same call continues it. The default is a new id.
	RunID string
	// TaskID stands for all tries of a scheduler's task, if RunID is empty. A try continues the unfinished run of the task.
	// After a success it starts a new run.
	TaskID string
	// AsOldTool makes the run independent of earlier ones, as in FlinkX and DataX. An incremental job without a positionName
	// begins at its startLocation, and a failed run whose rows were deleted blocks nothing.
	AsOldTool bool
	// NoAttach refuses a RunID that exists.
	NoAttach bool
	// Again runs a RunID that has succeeded once more for each new key.
	Again string
	// AcceptChanged takes a changed job under an old RunID. What the run has written is removed, and it starts again.
	// A run that has failed before it has prepared its target takes a changed job without this option.
	AcceptChanged bool
	// GiveUp is the id of another run that has not ended. Its rows stay in the target, and it cannot be resumed.
	GiveUp string
	// LogicalDate is the time for which a scheduler runs the job, such as 2026-03-01 or 2026-03-01T02:00:00Z. A load is
	// refused if it would overwrite the rows of a later date, or append those of its date again. It may be empty.
	LogicalDate string
	// AllowOlder lets the run overwrite the rows of a newer load, or append a date that another run has appended.
	AllowOlder bool
	// FailOnEmpty lets a run fail with the exit code 9 if its source has no rows. The target stays as it is, and the same
	// RunID loads it later.
	FailOnEmpty bool
	// By names the person for whom a server starts the run. It is stored as StartedBy of its Spec.
	By string
	// NoCheck skips the check of source, target and cluster.
	NoCheck bool
	// Detach leaves the start, and all of a local run, to a new process of operation.Options.Program. Neither the end of this
	// program nor that of the context stops it. It sends no events, and discards printed rows.
	Detach bool
}

// Job starts a run, and returns when its back end has accepted it. If the run id exists, decide.go says what happens.
func Job(ctx context.Context, env *operation.Env, j *jobload.Job, o Options) (*runhandle.Run, error) {
	if err := admit(ctx, env, j, o); err != nil {
		return nil, err
	}
	if o.Detach {
		return detach(ctx, env, detachedRequest{Spec: j.Spec, Diagnostics: convertDiagnostics[wholeDiagnostic](j.Diagnostics),
			Secrets: j.Secrets, Table: j.Table, ClockDates: j.ClockDates, Start: o, Find: runhandle.OptionsAt(placeOfRun(env, j, o))})
	}
	return startAdmitted(ctx, env, j, o)
}

// placeOfRun returns where a start puts the run of a job.
func placeOfRun(env *operation.Env, j *jobload.Job, o Options) operation.Place {
	return env.PlaceOf(cmp.Or(o.Backend, operation.Local), j.Spec.Setting)
}

// admit takes the steps of a start that need the job file. They precede a detached start, whose process lacks that file.
func admit(ctx context.Context, env *operation.Env, j *jobload.Job, o Options) error {
	if j.UsesPreviousStart && j.Options.PreviousStart.IsZero() {
		return apierror.From(job.RefusedNoWindow.Mark(apierror.Usage("start job "+j.Name,
			"start it from its page, or name a range that no other run loads: -p 'previousStart=2026-03-01 02:00' -p 'now=2026-03-02 02:00'",
			"it has ${previousStart}, which only the server of a team knows")), nil)
	}
	at := placeOfRun(env, j, o)
	if err := refuseLoadedWindow(ctx, env, j, o); err != nil {
		op := env.Begin("")
		defer op.End(new(error))
		notices.NotStarted(ctx, op, j.Spec, at, err)
		return apierror.From(err, nil)
	}
	return nil
}

func startAdmitted(ctx context.Context, env *operation.Env, j *jobload.Job, o Options) (run *runhandle.Run, err error) {
	at := placeOfRun(env, j, o)
	if o.RunID == "" && o.TaskID != "" && !j.Spec.Repeats() {
		if o.RunID, err = runOfTask(ctx, env, j, at, o.TaskID); err != nil {
			return nil, err
		}
		o.AcceptChanged = true // a scheduler fills in its variables for each try
	}
	id := RunIDOf(j, o.RunID)
	op := env.Begin(id)
	s := &starter{op: op, at: at, isNew: o.RunID == "", acceptChanged: o.AcceptChanged, toGiveUp: o.GiveUp, failOnEmpty: o.FailOnEmpty,
		asOldTool: o.AsOldTool, Launch: backend.Launch{Run: id, Again: o.Again, NoAttach: o.NoAttach, NoCheck: o.NoCheck}}
	defer func() { noteGiveUp(err, s.givenUp) }()
	defer op.End(&err)
	defer func() { notices.NotStarted(ctx, op, j.Spec, at, err) }()
	spec, err := jobload.Use(op, j)
	if err != nil {
		return nil, err
	}
	if j.Table != "" {
		return nil, errcode.New(errcode.Usage, "start job "+j.Name, errors.New("a run moves all tables of its job, so it takes no selection"))
	}
	if spec.Setting.NewFiles { // a repeated run would replace its output, and would not read those files again
		s.Again = ""
	}
	if o.AsOldTool {
		if err := giveOwnPosition(op, spec, id); err != nil {
			return nil, err
		}
	}
	if spec, err = o.withStart(spec, j.ClockDates); err != nil {
		return nil, err
	}
	run, err = s.start(ctx, func() (err error) {
		if s.Spec, err = op.ResolveSecrets(ctx, spec); err != nil {
			return err
		}
		if err := s.choosePseudonyms(ctx); err != nil {
			return err
		}
		if !o.NoCheck {
			if err := precheck.CheckOptionalColumns(ctx, op, s.Spec); err != nil {
				return err
			}
			if err := precheck.CheckFirstRun(ctx, op, s.root, s.Run, s.Spec, s.isNew); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		run.GivenUp = s.givenUp
		clean.AfterStart(ctx, op, s.Spec, run, o.AsOldTool)
	}
	return run, err
}

// logicalDateLayouts are the forms in which Airflow, Oozie and the command date write a time. A time without a zone is in UTC.
var logicalDateLayouts = []string{time.DateOnly, time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04Z0700", "2006-01-02T15:04:05",
	"2006-01-02T15:04", "20060102"}

// withStart returns a copy of the job with all that orders its loads.
func (o *Options) withStart(spec *job.Spec, clockDates []string) (*job.Spec, error) {
	started := *spec
	started.StartedBy = o.By
	if spec.Repeats() { // each round reads its source anew, so it is never older than another load
		return &started, nil
	}
	started.Start = job.Start{IsNamed: o.RunID != "", FirstTry: time.Now().UTC()}
	started.Setting.Decisions.AllowOlder = o.AllowOlder
	if o.LogicalDate == "" {
		return &started, nil
	}
	for _, layout := range logicalDateLayouts {
		if date, err := time.Parse(layout, strings.Replace(o.LogicalDate, " ", "T", 1)); err == nil {
			started.Start.LogicalDate = date.UTC()
			started.Start.ClockDates = clockDates
			return &started, nil
		}
	}
	return nil, apierror.Usage("--logical-date "+o.LogicalDate, "write it as 2026-03-01, or as 2026-03-01T02:00:00Z", "this is no date")
}

// RunIDOf returns the id for a name that the caller has given; a new one without a name.
func RunIDOf(j *jobload.Job, name string) string {
	if name == "" {
		return job.NewRunID(j.Spec.Name, time.Now())
	}
	return job.ID(name)
}

// Once starts a new local run of a job with its secrets in clear, without any check.
func Once(ctx context.Context, op *operation.Op, open *job.Spec) (*runhandle.Run, error) {
	spec := *open
	spec.Pool, spec.Key = nil, plugins.Secret{}
	own := op.Env.BeginWith(op.Fork())
	own.Run, own.Warnings = job.NewRunID(spec.Name, time.Now()), new(job.Warnings)
	s := &starter{op: own, at: operation.Place{Backend: operation.Local}, isNew: true, isStep: true,
		Launch: backend.Launch{Run: own.Run, Spec: &spec, NoCheck: true}}
	run, err := s.start(ctx, func() error { return nil })
	own.End(&err)
	return run, err
}
