package client

import (
	"cmp"
	"errors"
	"maps"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// LoadOptions say how a job file is read.
type LoadOptions struct {
	// Text, if not nil, is the content of the file. The file name then only names the job.
	Text []byte
	// Name, if set, is the name of the job.
	Name string
	// Params are the values of the job's variables. ${today}, ${yesterday} and ${now} in a value are resolved as in the job.
	Params map[string]string
	// Now, if set, is the time of ${now}. Its day in its own time zone is ${today}.
	Now time.Time
	// PlannedTime, if set, takes the place of the clock. Its day in the job's time zone is ${today}. Now overrides it.
	PlannedTime time.Time
	// PreviousStart is the time of ${previousStart}. A job with that variable loads without it, but does not start.
	PreviousStart time.Time
	// Dialect says whose rules the file follows. By default it is detected.
	Dialect plugins.Dialect
	// Strict treats warnings and secrets in clear text as errors.
	Strict bool
	// Poll repeats a polling job of FlinkX or ChunJun at its pollingInterval, until the run is killed.
	Poll bool
	// MayPoll is Poll for a job that may also have no polling.
	MayPoll bool
	// From and Until back-fill an incremental job. It reads the rows above From, up to and including Until,
	// and keeps its position.
	From, Until string
	// AcceptDeleted says that the rows which a back-fill or StartOptions.Again would write twice were removed
	// from the target.
	AcceptDeleted bool
	// Rebuild names tables that a sync or a replacing copy builds anew; "*" is all. Prune drops the tables and columns
	// that the source has lost. Both add to the job's settings of these names.
	Rebuild []string
	Prune   bool
	// AllowMassDelete and TakeOver lift these guards of a sync. OnGap is compare for a sync, and restart or skip for a
	// history. A job with one of them runs once, also if it has the setting every.
	AllowMassDelete, TakeOver bool
	OnGap                     string
	// ReplaceOldDay lets a sync replace the snapshot of a day although it has written a later one.
	ReplaceOldDay bool
	// MayBeCut says that the source has the output of another program, which may have failed halfway. A start is then
	// refused if it would leave a large target with less than half of its rows, as a sync is.
	MayBeCut bool
	// Secrets are values for ${env:NAME} in the job's secrets, such as passwords that the user has typed. They
	// override the environment.
	Secrets map[string]string
	// Argument stands for the file in the commands that hints name. The default is its name.
	Argument string

	isScheduled bool // see jobfile.Options
}

// Job is a job file without mistakes. It can be checked, planned and started many times.
type Job struct {
	// Name is the job's name.
	Name string
	// Diagnostics are the warnings and notes about the file.
	Diagnostics []Diagnostic

	spec    *job.Spec // with references to secrets
	secrets map[string]string
	table   string // see WithTable

	// file and options are the arguments of Load. They are empty in a detached process.
	file    string
	options LoadOptions

	mayBeCut                     bool // see LoadOptions
	usesClock, usesPreviousStart bool
	// clockDates is job.Start.ClockDates.
	clockDates []string
}

// UsesClock reports whether the job has taken ${today}, ${yesterday} or ${now} from the clock, or from LoadOptions.Now.
func (j *Job) UsesClock() bool { return j.usesClock }

// UsesPreviousStart reports whether the job has ${previousStart}, and no parameter gives it.
func (j *Job) UsesPreviousStart() bool { return j.usesPreviousStart }

// Spec returns the job with its defaults, and with masked secrets.
func (j *Job) Spec() *Spec { return (*Spec)(j.spec.Masked()) }

// Load reads a job file of weft, FlinkX or DataX. It connects to nothing and resolves no secrets. If the file
// has mistakes, Error.Diagnostics lists them all.
func (c *Client) Load(file string, o LoadOptions) (*Job, error) {
	switch o.Dialect {
	case "", plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX:
	default:
		return nil, publicError(errcode.New(errcode.Usage, "--dialect "+string(o.Dialect), errors.New("want native, flinkx or datax")), nil)
	}
	how := jobfile.Options{Params: o.Params, Registry: c.registry, Site: c.config.Site, Strict: o.Strict, Poll: o.Poll, MayPoll: o.MayPoll,
		Getenv: c.config.Getenv, Dialect: o.Dialect, IsScheduled: o.isScheduled, CheckTimes: scheduler.CheckTimes}
	j := &Job{secrets: maps.Clone(o.Secrets), file: file, options: o, mayBeCut: o.MayBeCut}
	how.UsesClock = &j.usesClock
	how.PreviousStart, how.UsesPreviousStart = o.PreviousStart, &j.usesPreviousStart
	how.ClockDates = &j.clockDates
	how.Now = o.PlannedTime
	if !o.Now.IsZero() {
		how.Now = o.Now
		how.DayZone = o.Now.Location()
	}
	if o.Text == nil {
		j.spec, j.Diagnostics = jobfile.Load(file, how)
	} else {
		j.spec, j.Diagnostics = jobfile.Parse(file, o.Text, how)
	}
	if diag.Failed(j.Diagnostics) {
		return nil, publicError(&backend.DiagnosticsError{What: file, List: j.Diagnostics}, nil)
	}
	j.Diagnostics = spellDiagnostics(j.Diagnostics)
	if !frontEndOfFile(file).HasFile() {
		j.spec.Transforms = job.WithoutPlaces(j.spec.Transforms) // errors name no line of a job that the user has not seen
	}
	j.spec.Name = cmp.Or(o.Name, j.spec.Name)
	j.Name, j.spec.AcceptDeleted = j.spec.Name, o.AcceptDeleted
	j.spec.Setting.Rebuild = append(j.spec.Setting.Rebuild, o.Rebuild...)
	j.spec.Setting.Prune = j.spec.Setting.Prune || o.Prune
	if j.spec.IsDataOnly() && (j.spec.Setting.Prune || len(j.spec.Setting.Rebuild) > 0) {
		return nil, usageError("--data-only", "remove --prune and --rebuild. The migrations of the application change its tables", "it changes no definition")
	}
	if o.Argument != "" {
		j.spec.Arguments = o.Argument + strings.TrimPrefix(j.spec.Arguments, job.ShellWord(file))
	}
	if o.From != "" || o.Until != "" {
		j.spec.Range = &job.Range{From: o.From, Until: o.Until}
	}
	j.spec.Route, j.spec.TeamFile = routeOf(j.spec), teamFileOf(file)
	if d := (job.Decisions{AllowMassDelete: o.AllowMassDelete, TakeOver: o.TakeOver, ReplaceOldDay: o.ReplaceOldDay, OnGap: o.OnGap}); d != (job.Decisions{}) {
		if err := checkDecisions(c.registry, j.spec, d); err != nil {
			return nil, publicError(err, nil)
		}
		j = j.withDecisions(d)
	}
	return j, nil
}

// use makes a job that of the operation. It returns a copy of its spec, also with an error.
func (op *operation) use(j *Job) (*job.Spec, error) {
	spec := *j.spec
	op.Secrets = j.secrets
	op.UseFrontEndOf(&spec)
	op.KeepWarnings(j.Diagnostics)
	op.OfferKeytabs(&spec)
	return &spec, cmp.Or(op.CompleteDirty(&spec), checkSelection(&spec, j.table))
}
