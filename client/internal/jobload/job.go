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

// Options say how a job file is read; see client.LoadOptions.
type Options struct {
	Text                      []byte
	Name                      string
	Params                    map[string]string
	Now                       time.Time
	PlannedTime               time.Time
	PreviousStart             time.Time
	Dialect                   plugins.Dialect
	Strict                    bool
	Poll                      bool
	MayPoll                   bool
	From, Until               string
	AcceptDeleted             bool
	Rebuild                   []string
	Prune                     bool
	AllowMassDelete, TakeOver bool
	OnGap                     string
	ReplaceOldDay             bool
	Secrets                   map[string]string
	Argument                  string
}

// Job is a job file without mistakes; see client.Job.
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

// Load reads a job file of weft, FlinkX or DataX.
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
		return nil, apierror.Usage("--data-only", "remove --prune and --rebuild. The migrations of the application change its tables", "it changes no definition")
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

// WithTable returns the job for some of its many tables: a name, or a pattern as in a rule.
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
