package client

import (
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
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
	// Secrets are values for ${env:NAME} in the job's secrets, such as passwords that the user has typed. They
	// override the environment.
	Secrets map[string]string
	// Argument stands for the file in the commands that hints name. The default is its name.
	Argument string
}

// Job is a job file without mistakes. It can be checked, planned and started many times.
type Job struct {
	// Name is the job's name.
	Name string
	// Diagnostics are the warnings and notes about the file.
	Diagnostics []Diagnostic

	job *jobload.Job
}

// Load reads a job file of weft, FlinkX or DataX. It connects to nothing and resolves no secrets. If the file
// has mistakes, Error.Diagnostics lists them all.
func (c *Client) Load(file string, o LoadOptions) (*Job, error) {
	result, err := jobload.Load(c.env, file, jobload.Options(o))
	return publicJob(result), exported(err)
}

// WithTable returns the job for some of its many tables: a name, or a pattern as in a rule. Check, Plan and the calls
// for positions then cover only these tables. Start refuses such a job.
func (j *Job) WithTable(pattern string) *Job {
	return publicJob(j.internal().WithTable(pattern))
}

// SyncPermission lifts a guard of a sync. It is named after its key in the writer's setting sync.
type SyncPermission string

// The permissions.
const (
	PermitTakeOver   SyncPermission = "takeOver"
	PermitMassDelete SyncPermission = "allowMassDelete"
)

// WithPermission returns a copy of the job in which every table that syncs has a permission. The copy does not
// repeat itself, because the guard would stay off in all rounds.
func (j *Job) WithPermission(p SyncPermission) (*Job, error) {
	result, err := j.internal().WithPermission(jobload.SyncPermission(p))
	return publicJob(result), exported(err)
}

// WithRebuild returns a copy of the job that builds these tables anew. The copy does not repeat itself, because a
// repeated run of the job may still be active.
func (j *Job) WithRebuild(tables ...string) *Job {
	return publicJob(j.internal().WithRebuild(tables...))
}

// JobSummary is what a list shows of a job file.
type JobSummary struct {
	Name string
	// Source and Target are the names of connections, or else of plugins.
	Source, Target string
	// From and To are empty if the job cannot be loaded.
	From, To Endpoint
	// Route names both with the selected tables, and has a star for each date. It is then empty too.
	Route string
	// MayAppend says that no setting is known to keep a second run from adding the same rows again.
	MayAppend bool
	// Mistakes counts the errors of the file. NeedsParams says that a variable has no value, which is no mistake.
	Mistakes    int
	NeedsParams bool

	streams *[]jobload.Stream // a pointer keeps the type comparable; nil without a position
}

// Summarize describes a job file, also one with mistakes. It returns nil for a text that is not meant as a job.
func (c *Client) Summarize(file string, text []byte) *JobSummary {
	return convertPointer(jobload.Summarize(c.env, file, text), publicJobSummary)
}

// SummaryOf is Summarize for a loaded job, whose variables have values. Source and Target are empty.
func (c *Client) SummaryOf(j *Job) *JobSummary {
	return new(publicJobSummary(jobload.SummaryOf(c.env, j.internal())))
}

// UsesClock reports whether the job has taken ${today}, ${yesterday} or ${now} from the clock, or from LoadOptions.Now.
func (j *Job) UsesClock() bool { return j.job.UsesClock }

// UsesPreviousStart reports whether the job has ${previousStart}, and no parameter gives it.
func (j *Job) UsesPreviousStart() bool { return j.job.UsesPreviousStart }

// Spec returns the job with its defaults, and with masked secrets.
func (j *Job) Spec() *Spec { return (*Spec)(j.job.Spec.Masked()) }

// HasTables reports whether the job has many tables.
func (j *Job) HasTables() bool { return j.job.Spec.HasTables() }

func publicJobSummary(v jobload.Summary) JobSummary {
	s := JobSummary{Name: v.Name, Source: v.Source, Target: v.Target, From: Endpoint(v.From), To: Endpoint(v.To),
		Route: v.Route, MayAppend: v.MayAppend, Mistakes: v.Mistakes, NeedsParams: v.NeedsParams}
	if v.Streams != nil {
		s.streams = &v.Streams
	}
	return s
}

func publicJob(loaded *jobload.Job) *Job {
	if loaded == nil {
		return nil
	}
	return &Job{Name: loaded.Name, Diagnostics: loaded.Diagnostics, job: loaded}
}

// internal returns the loaded job with the public fields as they are now. nil stays nil.
func (j *Job) internal() *jobload.Job {
	if j == nil {
		return nil
	}
	loaded := *j.job
	loaded.Name, loaded.Diagnostics = j.Name, j.Diagnostics
	return &loaded
}
