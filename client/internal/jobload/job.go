package jobload

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say how a job file is read.
type Options struct {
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
	// AcceptDeleted says that the rows which a back-fill or start.Options.Again would write twice were removed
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
	// Secrets are values for ${env:NAME} in the job's secrets, such as passwords that the user has typed. They
	// override the environment.
	Secrets map[string]string
	// Argument stands for the file in the commands that hints name. The default is its name.
	Argument string
}

// Job is a job file without mistakes. It can be checked, planned and started many times.
type Job struct {
	Name        string
	Diagnostics []diag.Diagnostic

	Spec    *job.Spec // with references to secrets
	Secrets map[string]string
	Table   string // see WithTable

	// File and options are the arguments of Load. They are empty in a detached process.
	File    string
	Options Options

	UsesClock, UsesPreviousStart bool
	// ClockDates is job.Start.ClockDates.
	ClockDates []string
}

// Load reads a job file of weft, FlinkX or DataX. It connects to nothing and resolves no secrets. If the file
// has mistakes, Error.Diagnostics lists them all.
func Load(env *operation.Env, file string, o Options) (*Job, error) { return load(env, file, o, false) }

// LoadScheduled reads a job file as the start of a schedule does; see jobfile.Options.IsScheduled.
func LoadScheduled(env *operation.Env, file string, o Options) (*Job, error) {
	return load(env, file, o, true)
}

func load(env *operation.Env, file string, o Options, isScheduled bool) (*Job, error) {
	switch o.Dialect {
	case "", plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX:
	default:
		return nil, apierror.From(errcode.New(errcode.Usage, "--dialect "+string(o.Dialect), errors.New("want native, flinkx or datax")), nil)
	}
	how := jobfile.Options{Params: o.Params, Registry: env.Registry, Site: env.Config.Site, Strict: o.Strict, Poll: o.Poll, MayPoll: o.MayPoll,
		Getenv: env.Config.Getenv, Dialect: o.Dialect, IsScheduled: isScheduled, CheckTimes: scheduler.CheckTimes}
	j := &Job{Secrets: maps.Clone(o.Secrets), File: file, Options: o}
	how.UsesClock = &j.UsesClock
	how.PreviousStart, how.UsesPreviousStart = o.PreviousStart, &j.UsesPreviousStart
	how.ClockDates = &j.ClockDates
	how.Now = o.PlannedTime
	if !o.Now.IsZero() {
		how.Now = o.Now
		how.DayZone = o.Now.Location()
	}
	if o.Text == nil {
		j.Spec, j.Diagnostics = jobfile.Load(file, how)
	} else {
		j.Spec, j.Diagnostics = jobfile.Parse(file, o.Text, how)
	}
	if diag.Failed(j.Diagnostics) {
		return nil, apierror.From(&backend.DiagnosticsError{What: file, List: j.Diagnostics}, nil)
	}
	j.Diagnostics = builtjob.SpellDiagnostics(j.Diagnostics)
	if !builtjob.FrontEndOf(file).HasFile() {
		j.Spec.Transforms = job.WithoutPlaces(j.Spec.Transforms) // errors name no line of a job that the user has not seen
	}
	j.Spec.Name = cmp.Or(o.Name, j.Spec.Name)
	j.Name, j.Spec.AcceptDeleted = j.Spec.Name, o.AcceptDeleted
	j.Spec.Setting.Rebuild = append(j.Spec.Setting.Rebuild, o.Rebuild...)
	j.Spec.Setting.Prune = j.Spec.Setting.Prune || o.Prune
	if j.Spec.IsDataOnly() && (j.Spec.Setting.Prune || len(j.Spec.Setting.Rebuild) > 0) {
		return nil, apierror.Refusal("--data-only", "remove --prune and --rebuild. The migrations of the application change its tables", "it changes no definition")
	}
	if o.Argument != "" {
		j.Spec.Arguments = o.Argument + strings.TrimPrefix(j.Spec.Arguments, job.ShellWord(file))
	}
	if o.From != "" || o.Until != "" {
		j.Spec.Range = &job.Range{From: o.From, Until: o.Until}
	}
	j.Spec.Route, j.Spec.Origin = route.Of(j.Spec), OriginOf(env, file, o.Argument)
	if d := (job.Decisions{AllowMassDelete: o.AllowMassDelete, TakeOver: o.TakeOver, ReplaceOldDay: o.ReplaceOldDay, OnGap: o.OnGap}); d != (job.Decisions{}) {
		if err := CheckDecisions(env.Registry, j.Spec, d); err != nil {
			return nil, apierror.From(err, nil)
		}
		j = j.withDecisions(d)
	}
	return j, nil
}

// WithTable returns the job for some of its many tables: a name, or a pattern as in a rule. Check, Plan and the calls
// for positions then cover only these tables. Start refuses such a job.
func (j *Job) WithTable(pattern string) *Job {
	some := *j
	some.Table = pattern
	return &some
}

// OriginOf returns the file and the identity of a job. If a command has saved the job, argument names its file.
func OriginOf(env *operation.Env, file, argument string) job.Origin {
	if file == monitor.ServerName || !builtjob.FrontEndOf(file).HasFile() {
		file = strings.Trim(argument, "'")
	}
	return identity.OriginOf(env.StateDir, file)
}

// CheckBuilt refuses a job with mistakes or with a secret in clear text. The values of variables may come later.
func CheckBuilt(env *operation.Env, file string, text []byte, params map[string]string) error {
	_, found := jobfile.Parse(file, text, jobfile.Options{Params: params, Registry: env.Registry, Site: env.Config.Site, Getenv: env.Config.Getenv})
	for _, d := range found {
		if d.Code == diag.CodePlainSecret {
			return apierror.Usage(strings.Replace(strings.TrimPrefix(d.Key, "job.content[0]."), ".parameter.", " ", 1),
				"write '${env:NAME}', file:/path or '${secret:ALIAS}' in its place", "it is a secret in clear text, which other users of this machine can see")
		}
	}
	found = slices.DeleteFunc(found, func(d diag.Diagnostic) bool { return d.Code == diag.CodeMissingVariable })
	if diag.Failed(found) {
		return &backend.DiagnosticsError{What: file, List: found}
	}
	return nil
}

// MarkNew says that a job file was just created. The runs of a deleted job with that file name then do not count as its
// own. In the folder of a team, the server decides that.
func MarkNew(env *operation.Env, file string) error {
	return apierror.From(identity.Begin(env.StateDir, file), nil)
}
