package start

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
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
	restartRun                  // it starts again with the job of the caller; see restart.NewStart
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
	changed := hasOtherDates || !restart.SameJob(stored, s.Spec)
	switch {
	case (stored.Repeats() || s.Spec.Repeats()) && (changed || s.resume != nil && (s.resume.FromScratch || s.resume.AcceptDeleted)):
		return 0, repeatedRunError(s.Run)
	case changed && !s.acceptChanged && !s.request().WasOnlyRefused(ctx, stored):
		return 0, restart.OtherJobError(s.Run)
	case s.NoAttach:
		return 0, backend.NoAttachError(s.Run, "it exists already")
	}
	if _, last, err := s.Folder.NewestSubmission(ctx); err == nil { // otherwise a later step reports it
		if err := s.op.RefuseOtherBackend(ctx, s.at, s.Folder, s.Run, last); err != nil {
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
	if s.restart, err = s.request().FindNewStart(ctx, stored, succeeded, changed); err != nil {
		return 0, err
	}
	if !succeeded {
		s.request().KeepStart(ctx, stored)
	}
	switch {
	case s.restart != nil:
		return restartRun, nil
	case succeeded:
		return report, nil
	case s.resume == nil:
		restart.KeepRules(s.op, s.Spec, stored)
		s.Changes, err = changesOfJob(ctx, s.Folder, stored, s.Spec)
	}
	return continueRun, err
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
	if restart.SameSides(stored.QuoteNumericSecrets(open), open) {
		return c, nil
	}
	c.FollowsReferences = maps.Equal(stored.References, open.References)
	c.Secrets, err = encryptedSecrets(ctx, folder, open)
	return c, err
}

// repeatedRunError refuses to start a repeated run again, because its unfinished round would not fit.
func repeatedRunError(run string) error {
	problem := errcode.New(errcode.Running, "run "+run, errors.New("a run with the setting every can only continue as it is"))
	problem.Hint, problem.Advice = remedy.Hint("%s; a changed job needs a new %s. %s takes %s and %s with the id of a round, which %s shows",
		remedy.NothingChanged, remedy.RunID, remedy.Resume, remedy.FromScratch, remedy.AcceptDeleted, remedy.Command("status", run)).Fields()
	return problem
}

// request describes this call for the rules of a restart.
func (s *starter) request() *restart.Request {
	return &restart.Request{Op: s.op, At: s.at, Root: s.root, Run: s.Run, Folder: s.Folder, Spec: s.Spec, Changes: s.Changes,
		Result: s.result, Again: s.Again, AcceptChanged: s.acceptChanged, NoCheck: s.NoCheck, IsResume: s.resume != nil,
		IsOfOldScript: s.isOfOldScript()}
}
