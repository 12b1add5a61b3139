package start

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/pseudonyms"
	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// starter is the state of one Start or Resume.
type starter struct {
	backend.Launch
	op      *operation.Op
	at      operation.Place
	backend backend.Backend
	root    checkpoint.Root

	isNew         bool           // the run id was made for this call
	acceptChanged bool           // Options.AcceptChanged
	failOnEmpty   bool           // that of the options
	asOldTool     bool           // that of the options
	toGiveUp      string         // Options.GiveUp
	givenUp       string         // the same, once this call has ended that run
	resume        *ResumeOptions // nil for Start
	table         string         // see client.Run.WithTable
	// hasNewPasswords says that a resume has found a new password of a connection. Spec has it, and Changes does not yet.
	hasNewPasswords bool
	// isStep says that the run is a step of another command, which may work beside a follower.
	isStep bool
	// hasCompletedRows says that this start has first completed an unfinished run with rows.
	hasCompletedRows bool
	// turns keep other starts of a follower waiting; see follower.go.
	turns []*hold.Hold

	// Set by decide.
	active  backend.Execution
	result  *job.Result
	restart *restart.NewStart
}

// start opens the back end, lets setSpec provide the job, and carries out the decision.
func (s *starter) start(ctx context.Context, setSpec func() error) (run *runhandle.Run, err error) {
	if s.backend, err = s.op.Open(s.at, hadoop.RetryTimeout); err != nil {
		return nil, err
	}
	defer func() {
		if closeErr := s.backend.Close(); closeErr != nil { // the caller must get a run that has started
			s.op.Log.Warn("connections were not closed", "err", closeErr)
		}
	}()
	defer s.endTurns(ctx)
	if s.root, err = s.backend.Root(ctx); err != nil {
		return nil, err
	}
	s.Folder = s.root.Run(s.Run)
	if err := setSpec(); err != nil {
		return nil, err
	}
	if err := s.moveDamagedRunAside(ctx); err != nil {
		return nil, err
	}
	if err := s.skipRunsWithLeftOutFiles(ctx); err != nil {
		return nil, err
	}
	if run, err = s.carryOut(ctx); run != nil {
		run.HasCompletedRows = s.hasCompletedRows
	}
	return run, err
}

// runWith returns the run with its old or its new job.
func (s *starter) runWith(spec *job.Spec) *openrun.Run {
	return &openrun.Run{Op: s.op, ID: s.Run, Folder: s.Folder, Spec: spec}
}

// carryOut decides what happens to the run, and does it.
func (s *starter) carryOut(ctx context.Context) (*runhandle.Run, error) {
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
	if err := s.refuseSecondRun(ctx); err != nil {
		return nil, err
	}
	if err := s.giveUp(ctx, what); err != nil {
		return nil, err
	}
	if s.resume != nil && s.resume.AcceptDeleted {
		if err := restart.AcceptDeletedInTables(ctx, s.runWith(s.Spec), s.table); err != nil {
			return nil, err
		}
	}
	if what == fromScratch {
		if err := restart.FromScratch(ctx, s.runWith(s.Spec), s.table); err != nil {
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
	if what == restartRun {
		if err := s.restart.Begin(ctx); err != nil {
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
	s.markClusterFollower()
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
func (s *starter) existing(ctx context.Context, what decision) (*runhandle.Run, error) {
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
		run := runhandle.NewRun(s.op, s.at, found)
		run.Ended, run.KnownResult = true, &result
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
func (s *starter) follow(e backend.Execution) *runhandle.Run {
	if application := e.Info().Application; application != "" {
		operation.Clusters[s.at.Backend].Followed(s.op.Session, application)
	}
	return runhandle.NewRun(s.op, s.at, e)
}

// check applies the settings that resumes have changed, and finds what would go wrong before anything is written.
func (s *starter) check(ctx context.Context) error {
	seen, last, err := s.Folder.NewestSubmission(ctx)
	if err != nil {
		return err
	}
	if err := s.op.RefuseOtherBackend(ctx, s.at, s.Folder, s.Run, last); err != nil {
		return err
	}
	c := &backend.Checks{Session: s.op.Session, RunID: s.Run, FindCopy: s.op.CopyFinder(s.Spec)}
	if s.Seen = seen; s.restart != nil { // the changes belong to the old run
		c.Earlier = s.restart.Earlier
	} else {
		s.Changes = last.Next().Changes.Then(s.Changes)
		s.Spec = s.Changes.Over(s.Spec)
		c.Retry = &s.Folder
	}
	s.noteFailOnEmpty()
	if s.restart != nil && s.restart.ReplacesTables() {
		c.Tables = s.restart.NewTables()
	} else if c.Tables, err = backend.StoredTables(ctx, s.Folder); err != nil {
		return err
	}
	if err := s.backend.Check(ctx, &s.Launch, c); err != nil {
		return err
	}
	switch {
	case s.resume != nil:
		addStoredPasswordHint(c)
	case s.at.Backend != operation.Local && !s.NoCheck && s.at.Backend == s.op.Env.Cluster() && !c.Failed() && !s.Spec.HasTables():
		positions := &backend.Checks{Session: s.op.Session}
		position.Check(ctx, s.op, positions, s.Spec)
		positions.WarnInRun() // the ApplicationMaster decides whether it refuses the position
	}
	return c.Refuse()
}

// noteFailOnEmpty passes the option to the master. A start does not inherit it, so that it can empty a target on purpose.
func (s *starter) noteFailOnEmpty() {
	isInherited := s.resume != nil && s.Changes.FailOnEmpty
	s.Changes.FailOnEmpty = (s.failOnEmpty || isInherited) && !s.Spec.Repeats() && !s.hasCompletedRows
	s.Spec.FailsOnEmpty = s.Changes.FailOnEmpty
}

// addStoredPasswordHint explains how to replace a stored password that was refused.
func addStoredPasswordHint(c *backend.Checks) {
	for i := range c.Results {
		if c.Results[i].Code == errcode.Auth {
			hint := remedy.Hint("the run uses the password that it was submitted with: %s continues it with the one in the job, and %s",
				remedy.Command("submit", "JOB", "--run-id", c.RunID), runhandle.NewPasswordHint(c.RunID))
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

// choosePseudonyms gives a command its version. A run that exists keeps its own.
func (s *starter) choosePseudonyms(ctx context.Context) error {
	if !s.Spec.IsCommand() || !s.Spec.HasOpenPseudonyms() {
		return nil
	}
	version, err := pseudonyms.VersionIn(ctx, s.root, s.Spec)
	if err == nil && !s.isNew {
		if stored, _ := s.storedSpec(ctx); stored != nil && (stored.HasChosenPseudonyms || stored.HasOpenPseudonyms()) { // the decision reports an error
			version = stored.Pseudonyms()
		}
	}
	s.Spec = s.Spec.WithPseudonyms(version)
	return err
}
