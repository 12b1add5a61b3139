package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// decision is what happens to a run id. It is the same for all back ends. A refusal is an error.
type decision int

const (
	startNew    decision = iota // there is no such run
	attach                      // it is active
	report                      // it has succeeded
	continueRun                 // it has failed, was killed, or has lost its process
	restart                     // it starts again with the job of the caller; see newStart
	fromScratch                 // it starts again with its own job
)

// decide says what happens to the run. It changes nothing outside s.
func (s *starter) decide(ctx context.Context) (decision, error) {
	if s.isNew {
		s.isNew = false
		return startNew, nil
	}
	stored, err := s.Spec, error(nil)
	if s.resume == nil {
		stored, err = s.storedSpec(ctx)
	}
	if err != nil {
		return startNew, backend.IgnoreMissing(err)
	}
	hasOtherDates := stored.Repeats() && stored.Dates != nil && !s.Spec.Dates.HasTextsOf(stored.Dates)
	if stored.Repeats() && !hasOtherDates { // the same command continues a follower on a later day
		if s.Spec, err = s.Spec.WithDates(stored.Dates); err != nil {
			return 0, err
		}
	}
	changed := hasOtherDates || !sameJob(stored, s.Spec)
	switch {
	case (stored.Repeats() || s.Spec.Repeats()) && (changed || s.resume != nil && (s.resume.FromScratch || s.resume.AcceptDeleted)):
		return 0, repeatedRunError(s.Run)
	case changed && !s.acceptChanged && !s.wasOnlyRefused(ctx, stored):
		return 0, otherJobError(s.Run)
	case s.NoAttach:
		return 0, backend.NoAttachError(s.Run, "it exists already")
	}
	if _, last, err := s.Folder.NewestSubmission(ctx); err == nil { // otherwise a later step reports it
		if err := s.op.refuseOtherBackend(ctx, s.at, s.Folder, s.Run, last); err != nil {
			return 0, err
		}
	}
	if s.active, err = s.backend.Attach(ctx, &s.Launch); err != nil {
		return 0, err
	}
	if s.active != nil {
		return attach, s.refuseToChangeActive(changed)
	}
	if s.resume != nil && s.resume.FromScratch {
		return fromScratch, nil
	}
	if s.result, err = s.Folder.Result(ctx); backend.IgnoreMissing(err) != nil {
		return 0, err
	}
	succeeded := s.result != nil && s.result.State == job.StateSucceeded
	if s.restart, err = s.findNewStart(ctx, stored, succeeded, changed); err != nil {
		return 0, err
	}
	if !succeeded {
		s.keepStart(ctx, stored)
	}
	switch {
	case s.restart != nil:
		return restart, nil
	case succeeded:
		return report, nil
	case s.resume == nil:
		s.op.keepRules(s.Spec, stored)
		s.Changes, err = changesOfJob(ctx, s.Folder, stored, s.Spec)
	}
	return continueRun, err
}

// keepStart lets a retry keep its place in the order of loads.
func (s *starter) keepStart(ctx context.Context, stored *job.Spec) {
	if first := firstTryOf(ctx, s.Folder, stored); !first.IsZero() {
		s.Spec.Start.FirstTry = first
	}
}

// storedSpec returns the job of the run. It restores a folder that the setting clean.auto has packed.
func (s *starter) storedSpec(ctx context.Context) (*job.Spec, error) {
	stored, err := s.op.StoredSpec(ctx, s.Folder, s.Run)
	if !errors.Is(err, fs.ErrNotExist) {
		return stored, err
	}
	if err := s.root.UnpackRun(ctx, s.Run); err != nil {
		return nil, err
	}
	return s.op.StoredSpec(ctx, s.Folder, s.Run)
}

// refuseToChangeActive returns an error if the caller wants the active run to be different.
func (s *starter) refuseToChangeActive(jobChanged bool) error {
	var how string
	var hint plugins.Advice
	switch {
	case jobChanged:
		how, hint = "with the job as it was", remedy.Hint("%s; wait for its end or %s, then repeat this command",
			remedy.NothingChanged, remedy.Command("kill", s.Run))
	case s.resume != nil && (s.resume.FromScratch || !s.Changes.IsZero() && !s.changesOnlyPasswordsOfFollower()):
		how, hint = "and cannot be changed", remedy.Hint("%s first, or resume it without these flags", remedy.Command("kill", s.Run))
	default:
		return nil
	}
	problem := errcode.New(errcode.Running, "run "+s.Run, job.Overlap.Mark(fmt.Errorf("it is active, as %s, %s", s.active.Info().Application, how)))
	problem.Hint, problem.Advice = hint.Fields()
	return problem
}

// findNewStart returns the restart that the options or a retry need for an inactive run, or nil.
func (s *starter) findNewStart(ctx context.Context, stored *job.Spec, succeeded, changed bool) (*newStart, error) {
	seen, last, err := s.Folder.NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	n := &newStart{openRun: s.runWith(stored), root: s.root, open: s.Spec, succeeded: succeeded,
		seen: seen, noCheck: s.NoCheck, earlier: slices.Clone(last.Next().Earlier)}
	again := s.Again != "" && s.Again != last.Next().Again
	switch {
	case changed && s.wasOnlyRefused(ctx, stored): // only an inactive run gives a lasting answer
		n.isCorrection = true
		return n, nil
	case changed && !s.acceptChanged:
		return nil, otherJobError(s.Run)
	case (stored.HasTables() || s.Spec.HasTables()) && (succeeded && again || !succeeded && changed):
		return n, n.checkTables(ctx, changed, s.Again != "")
	case succeeded && again:
		return n, n.checkAgain(ctx, changed)
	case succeeded && changed:
		problem := errcode.New(errcode.Running, "run "+s.Run, errors.New("it has succeeded, and the job has changed since"))
		problem.Hint, problem.Advice = remedy.Hint("%s; %s runs the changed job under this id", remedy.NothingChanged, remedy.AgainAfter(last.Next().Again)).Fields()
		return nil, problem
	case changed:
		return n, n.refuseFilledTarget(ctx)
	case succeeded && !stored.Repeats():
		return s.findRefill(ctx, n)
	}
	return s.findRetry(ctx, n)
}

// findRefill returns the new start of a successful run whose rows are gone, if the ledger lets it load them again.
func (s *starter) findRefill(ctx context.Context, n *newStart) (_ *newStart, err error) {
	if n.refill, err = n.checkOldSuccess(ctx); n.refill == "" || err != nil {
		return nil, err
	}
	if n.refill == ledger.Restored || n.refill == ledger.Unrecorded {
		s.keepStart(ctx, n.spec)
	}
	if n.spec.HasTables() {
		return n, n.checkTables(ctx, false, true)
	}
	n.open.AcceptDeleted = true
	return n, n.checkAgain(ctx, false)
}

// keepRules gives the job of a run that continues the zone and the dialect with which it has begun, because
// they decide what a value means. Another version of weft may detect another dialect in the same file.
func (op *operation) keepRules(spec, stored *job.Spec) {
	if spec.Dialect != stored.Dialect {
		op.Warn(job.Warning{Subject: "dialect", Message: fmt.Sprintf("the run has begun with the dialect %s; it keeps that and its errorLimit", stored.Dialect),
			Hint: fmt.Sprintf("with --dialect %s it takes the errorLimit of the job file; a new --run-id starts a run as %s", stored.Dialect, spec.Dialect)})
		spec.Setting.ErrorLimit = stored.Setting.ErrorLimit
	}
	spec.Setting.Zone, spec.Dialect = stored.Setting.Zone, stored.Dialect
	spec.Setting.SessionZone = stored.Setting.SessionZone
}

// sameJob reports whether two specs move the same rows. Settings and secrets may differ, except for the keys of
// HMAC, which change the rows, and for rebuild, prune and limit, which a stored plan would ignore.
func sameJob(stored, open *job.Spec) bool {
	return sameSides(stored.QuoteNumericSecrets(open).Masked(), open.Masked()) && stored.HasKeysOf(open) && sameRequests(stored, open)
}

func sameRequests(a, b *job.Spec) bool {
	if a.Setting.SessionZone != b.Setting.SessionZone && !ranSqoopInUTC(a, b) {
		return false
	}
	if a.HasTables() && !slices.Equal(a.Setting.Rebuild, b.Setting.Rebuild) {
		return false
	}
	return a.Rebuilds() == b.Rebuilds() && a.Setting.Prune == b.Setting.Prune && a.Setting.Limit == b.Setting.Limit &&
		a.Setting.NewFiles == b.Setting.NewFiles
}

func sameSides(a, b *job.Spec) bool {
	left, err1 := textOfSides(a)
	right, err2 := textOfSides(b)
	return err1 == nil && err2 == nil && left == right
}

func textOfSides(s *job.Spec) (string, error) {
	text, err := json.Marshal([]any{s.Name, s.Reader, s.Writer, s.Masked().Transforms, s.Masked().Rules, s.Range, s.Setting.Every})
	return string(text), err
}

// changesOfJob returns the limits and the encrypted secrets of open, if they differ from those of the
// run. Both specs have their secrets in clear.
func changesOfJob(ctx context.Context, folder checkpoint.Folder, stored, open *job.Spec) (c job.Changes, err error) {
	earlier, err := folder.Changes(ctx)
	if err != nil {
		return c, err
	}
	if limits := open.Setting.Limits(); *limits != *cmp.Or(earlier.Limits, stored.Setting.Limits()) {
		c.Limits = limits
	}
	c.Decisions = open.Setting.Decisions
	if sameSides(stored.QuoteNumericSecrets(open), open) {
		return c, nil
	}
	c.FollowsReferences = maps.Equal(stored.References, open.References)
	c.Secrets, err = encryptedSecrets(ctx, folder, open)
	return c, err
}

// otherJobError refuses a run id that stands for another job.
func otherJobError(run string) error {
	problem := errcode.New(errcode.Running, "run "+run, errors.New("this run id belongs to another job, or the job has changed"))
	problem.Hint, problem.Advice = remedy.Hint("%s; %s starts the run again with the job as it is now, %s continues it with the job as it was, and a new %s starts a new run",
		remedy.NothingChanged, remedy.AcceptChanged, remedy.Resume.Of(run), remedy.RunID).Fields()
	return question.ChangedJob.About("").Mark(problem)
}

// repeatedRunError refuses to start a repeated run again, because its unfinished round would not fit.
func repeatedRunError(run string) error {
	problem := errcode.New(errcode.Running, "run "+run, errors.New("a run with the setting every can only continue as it is"))
	problem.Hint, problem.Advice = remedy.Hint("%s; a changed job needs a new %s. %s takes %s and %s with the id of a round, which %s shows",
		remedy.NothingChanged, remedy.RunID, remedy.Resume, remedy.FromScratch, remedy.AcceptDeleted, remedy.Command("status", run)).Fields()
	return problem
}
