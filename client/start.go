package client

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// StartOptions say where a job runs, and what happens if its run exists.
type StartOptions struct {
	// Backend is where it runs; default Local.
	Backend Backend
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
	// Detach leaves the start, and all of a local run, to a new process of Options.Program. Neither the end of this
	// program nor that of the context stops it. It sends no events, and discards printed rows.
	Detach bool
}

// Start starts a run and returns when its back end has accepted it. ctx only limits that: use [Run.Kill] or
// [WaitOptions.KillOnCancel] to end the run. A local run needs this process until it has ended, unless
// it is detached.
//
// If the RunID exists, Start attaches to an active run on a cluster, continues a run that has failed or was
// killed, and returns a run that has succeeded without moving anything. It refuses another job, unless the run was only
// refused. It refuses an active local run, but with Detach it attaches to that, too.
func (c *Client) Start(ctx context.Context, j *Job, o StartOptions) (run *Run, err error) {
	if j.usesPreviousStart && j.options.PreviousStart.IsZero() {
		return nil, publicError(usageError("start job "+j.Name,
			"start it from its page, or name a range that no other run loads: -p 'previousStart=2026-03-01 02:00' -p 'now=2026-03-02 02:00'",
			"it has ${previousStart}, which only the server of a team knows"), nil)
	}
	at := c.placeOf(cmp.Or(o.Backend, Local), j.spec.Setting)
	c.takeOverNotices(ctx, j, at)
	if err := c.refuseLoadedWindow(ctx, j, o); err != nil {
		op := c.begin("")
		defer op.end(new(error))
		op.notifyNotStarted(ctx, j.spec, at, err)
		return nil, publicError(err, nil)
	}
	if o.Detach {
		return c.detach(ctx, detachedRequest{Spec: j.spec, Diagnostics: convertDiagnostics[wholeDiagnostic](j.Diagnostics),
			Secrets: j.secrets, Table: j.table, MayBeCut: j.mayBeCut, ClockDates: j.clockDates, Start: o, Find: at.findOptions()})
	}
	if o.RunID == "" && o.TaskID != "" && !j.spec.Repeats() {
		if o.RunID, err = c.runOfTask(ctx, j, at, o.TaskID); err != nil {
			return nil, err
		}
		o.AcceptChanged = true // a scheduler fills in its variables for each try
	}
	id := runIDOf(j, o.RunID)
	op := c.begin(id)
	s := &starter{op: op, at: at, isNew: o.RunID == "", acceptChanged: o.AcceptChanged, toGiveUp: o.GiveUp, failOnEmpty: o.FailOnEmpty,
		asOldTool: o.AsOldTool, Launch: backend.Launch{Run: id, Again: o.Again, NoAttach: o.NoAttach, NoCheck: o.NoCheck}}
	defer func() { noteGiveUp(err, s.givenUp) }()
	defer op.end(&err)
	defer func() { op.notifyNotStarted(ctx, j.spec, at, err) }()
	spec, err := op.use(j)
	if err != nil {
		return nil, err
	}
	if j.table != "" {
		return nil, errcode.New(errcode.Usage, "start job "+j.Name, errors.New("a run moves all tables of its job, so it takes no selection"))
	}
	if spec.Setting.NewFiles { // a repeated run would replace its output, and would not read those files again
		s.Again = ""
	}
	if o.AsOldTool {
		if err := op.giveOwnPosition(spec, id); err != nil {
			return nil, err
		}
	}
	if spec, err = o.withStart(spec, j.clockDates); err != nil {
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
			if err := op.checkOptionalColumns(ctx, s.Spec); err != nil {
				return err
			}
			if err := s.checkFirstRun(ctx); err != nil {
				return err
			}
		}
		if j.mayBeCut {
			return op.refuseBrokenPipe(ctx, s.Spec)
		}
		return nil
	})
	if err == nil {
		run.givenUp = s.givenUp
		op.cleanOwnRuns(ctx, s.Spec, run, o.AsOldTool)
	}
	return run, err
}

// logicalDateLayouts are those of Airflow, Oozie and the command date. A time without a zone is in UTC.
var logicalDateLayouts = []string{time.DateOnly, time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04Z0700", "2006-01-02T15:04:05",
	"2006-01-02T15:04", "20060102"}

// withStart returns a copy of the job with all that orders its loads.
func (o *StartOptions) withStart(spec *job.Spec, clockDates []string) (*job.Spec, error) {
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
	return nil, usageError("--logical-date "+o.LogicalDate, "write it as 2026-03-01, or as 2026-03-01T02:00:00Z", "this is no date")
}

// runIDOf returns the id for a name that the caller has given; a new one without a name.
func runIDOf(j *Job, name string) string {
	if name == "" {
		return job.NewRunID(j.spec.Name, time.Now())
	}
	return job.ID(name)
}

// ResumeOptions change a run for its rest. Zero fields change nothing.
type ResumeOptions struct {
	// ErrorLimit is the new limit of dirty rows for the whole run. ErrorPercentage is the limit as a share of
	// the rows read, from 0 to 100.
	ErrorLimit      *int64
	ErrorPercentage *float64
	// MemoryMiB is the new size of each container on a cluster.
	MemoryMiB int
	// Consistency says how the rest of the source is read.
	Consistency plugins.Consistency
	// FromScratch removes what the run has written, and starts it again from the beginning.
	FromScratch bool
	// AcceptDeleted continues although rows of the run were deleted from its target.
	AcceptDeleted bool
	// AllowMassDelete and TakeOver lift these guards of a sync.
	AllowMassDelete, TakeOver bool
	// ReplaceOldDay lets a sync replace the snapshot of a day although it has written a later one.
	ReplaceOldDay bool
	// AllowOlder lets the run overwrite the rows of a newer load.
	AllowOlder bool
	// FailOnEmpty is that of StartOptions. A run whose last try has had it keeps it.
	FailOnEmpty bool
	// SourcePassword and TargetPassword replace the passwords that the run has stored. They are values, not references.
	SourcePassword, TargetPassword string
	// RereadSecrets reads the references of the logins again, such as file:/path. Resume then fails unless one of them
	// has a new value, or a password is given.
	RereadSecrets bool
	// NoCheck skips the check of source, target and cluster.
	NoCheck bool
	// Detach is that of StartOptions.
	Detach bool
}

// changes returns the changes of settings, or why a run on this back end cannot have them.
func (o *ResumeOptions) changes(on Backend) (c job.Changes, err error) {
	switch known := []plugins.Consistency{"", plugins.ConsistencySnapshot, plugins.ConsistencySplit, plugins.ConsistencyNone}; {
	case o.ErrorLimit != nil && *o.ErrorLimit < 0, o.ErrorPercentage != nil && !(*o.ErrorPercentage >= 0 && *o.ErrorPercentage <= 100):
		err = errors.New("want an error limit of 0 or more rows, or of 0 to 100 percent")
	case !slices.Contains(known, o.Consistency):
		err = fmt.Errorf("consistency %s: want snapshot, split or none", o.Consistency)
	case o.MemoryMiB < 0 || o.MemoryMiB > 0 && on == Local:
		err = errors.New("only a run on a cluster has a memory size, and it must be above 0")
	}
	return job.Changes{Record: o.ErrorLimit, Percentage: o.ErrorPercentage, ContainerMemoryMiB: o.MemoryMiB, Consistency: o.Consistency,
		Decisions: job.Decisions{AllowMassDelete: o.AllowMassDelete, TakeOver: o.TakeOver, ReplaceOldDay: o.ReplaceOldDay, AllowOlder: o.AllowOlder}}, err
}

// Resume continues a run where it stopped, with the job that its folder holds and the present passwords of its named
// connections. An active run with the setting every on a cluster gets new passwords for its next round. Otherwise it treats
// an active run, and one that has succeeded, as [Client.Start] does. Wait for the Run that it returns.
func (r *Run) Resume(ctx context.Context, o ResumeOptions) (_ *Run, err error) {
	if o.Detach {
		return r.client.detach(ctx, detachedRequest{Run: r.ID, Table: r.table, Resume: o, Find: r.at.findOptions()})
	}
	op := r.begin()
	defer op.end(&err)
	op.Warnings = new(job.Warnings) // the old ones are those of the last execution
	s := &starter{op: op, at: r.at, resume: &o, table: r.table, failOnEmpty: o.FailOnEmpty, Launch: backend.Launch{Run: r.ID, NoCheck: o.NoCheck}}
	if s.Changes, err = o.changes(r.at.backend); err != nil {
		return nil, errcode.New(errcode.Usage, "resume "+r.ID, err)
	}
	return s.start(ctx, func() (err error) {
		if s.Spec, err = op.storedSpecOfRun(ctx, s.Folder); err != nil {
			return err
		}
		if s.Spec.WritesPipe() {
			return usageError("resume "+r.ID, "repeat the copy", "its target was a pipe, which is closed now")
		}
		if s.Spec.Repeats() && s.Changes.Decisions != (job.Decisions{}) {
			return usageError("resume "+r.ID, "give the flag to weft run, which then runs the job once", "the guard would stay off in all rounds")
		}
		if err := checkDecisions(op.Registry, s.Spec, s.Changes.Decisions); err != nil {
			return err
		}
		if err := s.renewPasswords(ctx); err != nil {
			return err
		}
		return checkSelection(s.Spec, r.table)
	})
}

// starter is the state of one Start or Resume.
type starter struct {
	backend.Launch
	op      *operation
	at      place
	backend backend.Backend
	root    checkpoint.Root

	isNew         bool           // the run id was made for this call
	acceptChanged bool           // StartOptions.AcceptChanged
	failOnEmpty   bool           // that of the options
	asOldTool     bool           // that of the options
	toGiveUp      string         // StartOptions.GiveUp
	givenUp       string         // the same, once this call has ended that run
	resume        *ResumeOptions // nil for Start
	table         string         // see Run.WithTable
	// hasNewPasswords says that a resume has found a new password of a connection. Spec has it, and Changes does not yet.
	hasNewPasswords bool

	// Set by decide.
	active  backend.Execution
	result  *job.Result
	restart *newStart
}

// start opens the back end, lets setSpec provide the job, and carries out the decision.
func (s *starter) start(ctx context.Context, setSpec func() error) (run *Run, err error) {
	if s.backend, err = s.op.open(s.at, hadoop.RetryTimeout); err != nil {
		return nil, err
	}
	defer func() {
		if closeErr := s.backend.Close(); closeErr != nil { // the caller must get a run that has started
			s.op.Log.Warn("connections were not closed", "err", closeErr)
		}
	}()
	if s.root, err = s.backend.Root(ctx); err != nil {
		return nil, err
	}
	s.Folder = s.root.Run(s.Run)
	if err := setSpec(); err != nil {
		return nil, err
	}
	if err := s.skipRunsWithLeftOutFiles(ctx); err != nil {
		return nil, err
	}
	return s.carryOut(ctx)
}

// runWith returns the run with its old or its new job.
func (s *starter) runWith(spec *job.Spec) *openRun {
	return &openRun{op: s.op, id: s.Run, folder: s.Folder, spec: spec}
}

// carryOut decides what happens to the run, and does it.
func (s *starter) carryOut(ctx context.Context) (*Run, error) {
	what, err := s.decideWithAnswers(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.storeNewPasswords(ctx, what); err != nil {
		return nil, err
	}
	if what == attach || what == report {
		if err := s.endAnswers(ctx); err != nil {
			return nil, err
		}
		return s.existing(ctx, what)
	}
	if err := s.giveUp(ctx, what); err != nil {
		return nil, err
	}
	if s.resume != nil && s.resume.AcceptDeleted {
		if err := s.runWith(s.Spec).acceptDeletedInTables(ctx, s.table); err != nil {
			return nil, err
		}
	}
	if what == fromScratch {
		run := s.runWith(s.Spec)
		run.expectsDeletion = run.hasMissedRows(ctx)
		if err := run.tablesFromScratch(ctx, s.table); err != nil {
			return nil, err
		}
	}
	if what == continueRun && s.Spec.Repeats() { // the source of its first day may be gone
		if s.Spec, err = jobfile.WithDatesAt(s.Spec, time.Now()); err != nil {
			return nil, err
		}
	}
	s.completeStoppedIncrements(ctx)
	s.completeStoppedFiles(ctx)
	if err := s.check(ctx); err != nil {
		return nil, err
	}
	if what != startNew {
		if err := s.endAnswers(ctx); err != nil {
			return nil, err
		}
	}
	if what == restart {
		if err := s.restart.begin(ctx); err != nil {
			return nil, err
		}
	}
	if s.Fresh, err = createRunFolder(ctx, s.Folder, s.Run, s.Spec); err != nil {
		return nil, err
	}
	if what == startNew && !s.Fresh { // another client was faster, perhaps with another job
		s.isNew = false
		return s.carryOut(ctx)
	}
	launched, err := s.backend.Launch(ctx, &s.Launch)
	if err != nil {
		return nil, err
	}
	if launched.Info().Attached { // the same, but its application may have ended since
		if what, err = s.decide(ctx); err != nil {
			return nil, err
		}
		if what == attach || what == report {
			return s.existing(ctx, what)
		}
	}
	return s.follow(launched), nil
}

// existing returns a run that is active or has succeeded.
func (s *starter) existing(ctx context.Context, what decision) (*Run, error) {
	if what == report {
		found, err := s.backend.Find(ctx, s.Run)
		if err != nil {
			return nil, err
		}
		way := "--again KEY runs it again"
		if s.Spec.Setting.NewFiles {
			way = "a new run id loads the next files"
		}
		s.op.Step("run %s has succeeded before; nothing was moved this time (%s)", s.Run, way)
		result := *s.result
		if len(result.Warnings) > 0 { // nothing of them has happened now
			s.op.Step("%s shows its warnings", remedy.Command("status", s.Run))
			result.Warnings = nil
		}
		run := s.op.newRun(s.at, found)
		run.Ended, run.result = true, &result
		return run, nil
	}
	application := s.active.Info().Application
	if s.Again != "" {
		err := backend.NoteSubmission(ctx, s.Folder, func(a *checkpoint.Submission) { a.Again, a.Application = s.Again, application })
		if err != nil {
			return nil, err
		}
	}
	s.op.Log.Info("attached to the running application", "run", s.Run, "application", application)
	return s.follow(s.active), nil
}

// follow returns the Run of an execution that this client has launched or attached to.
func (s *starter) follow(e backend.Execution) *Run {
	if application := e.Info().Application; application != "" {
		clusters[s.at.backend].Followed(s.op.Session, application)
	}
	return s.op.newRun(s.at, e)
}

// check applies the settings that resumes have changed, and finds what would go wrong before anything is written.
func (s *starter) check(ctx context.Context) error {
	seen, last, err := s.Folder.NewestSubmission(ctx)
	if err != nil {
		return err
	}
	if err := s.op.refuseOtherBackend(ctx, s.at, s.Folder, s.Run, last); err != nil {
		return err
	}
	c := &backend.Checks{Session: s.op.Session, RunID: s.Run, FindCopy: s.op.copyFinder(s.Spec)}
	if s.Seen = seen; s.restart != nil { // the changes belong to the old run
		c.Earlier = s.restart.earlier
	} else {
		s.Changes = last.Next().Changes.Then(s.Changes)
		s.Spec = s.Changes.Over(s.Spec)
		c.Retry = &s.Folder
	}
	s.noteFailOnEmpty()
	switch {
	case s.restart != nil && s.restart.tables != nil:
		c.Tables = s.restart.tables.list
	case s.restart == nil || !s.restart.isCorrection:
		if c.Tables, err = backend.StoredTables(ctx, s.Folder); err != nil {
			return err
		}
	}
	if err := s.backend.Check(ctx, &s.Launch, c); err != nil {
		return err
	}
	switch {
	case s.resume != nil:
		addStoredPasswordHint(c)
	case s.at.backend != Local && !s.NoCheck && s.at.backend == s.op.client.Cluster() && !c.Failed() && !s.Spec.HasTables():
		positions := &backend.Checks{Session: s.op.Session}
		s.op.checkPositions(ctx, positions, s.Spec)
		positions.WarnInRun() // the ApplicationMaster decides whether it refuses the position
	}
	return c.Refuse()
}

// noteFailOnEmpty passes the option to the master. A start does not inherit it, so that it can empty a target on purpose.
func (s *starter) noteFailOnEmpty() {
	isInherited := s.resume != nil && s.Changes.FailOnEmpty
	s.Changes.FailOnEmpty = (s.failOnEmpty || isInherited) && !s.Spec.Repeats()
	s.Spec.FailsOnEmpty = s.Changes.FailOnEmpty
}

// addStoredPasswordHint explains how to replace a stored password that was refused.
func addStoredPasswordHint(c *backend.Checks) {
	for i := range c.Results {
		if c.Results[i].Code == errcode.Auth {
			hint := remedy.Hint("the run uses the password that it was submitted with: %s continues it with the one in the job, and %s",
				remedy.Command("submit", "JOB", "--run-id", c.RunID), newPasswordHint(c.RunID))
			c.Results[i].Hint, c.Results[i].Advice = hint.Fields()
		}
	}
}

// createRunFolder creates a run folder with a key and the spec, whose secrets the key encrypts. An
// existing run is not changed, and fresh is false. open has its secrets in clear.
func createRunFolder(ctx context.Context, folder checkpoint.Folder, run string, open *job.Spec) (fresh bool, err error) {
	if err := folder.Create(ctx); err != nil {
		return false, err
	}
	key := job.NewKey()
	err = folder.PutKey(ctx, key)
	if errors.Is(err, fs.ErrExist) {
		if key, err = folder.Key(ctx); err == nil && len(bytes.TrimSpace(key)) == 0 {
			err = errcode.New(diag.CodeDecrypt, "run "+run, errors.New("the key of the run folder is empty"))
		}
	}
	if err != nil {
		return false, err
	}
	encrypted, err := job.Encrypt(open, key)
	if err != nil {
		return false, err
	}
	err = folder.PutSpec(ctx, encrypted)
	if errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	return err == nil, err
}

// acceptDeleted notes in the target that missing rows of a run were deleted on purpose.
func (op *operation) acceptDeleted(ctx context.Context, open *job.Spec, run string) error {
	return op.WithTarget(ctx, open, run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		if unfinished := abilities.OfWriter(writer).RunTracker; unfinished != nil {
			return unfinished.AcceptDeleted(ctx)
		}
		return errcode.New(errcode.Usage, "--accept-deleted", fmt.Errorf("a target of %s needs all that the run has accepted", open.Writer.Plugin))
	})
}
