package start

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// A job with the setting every has one active run, its follower. A second run would undo what the first one writes, and so
// would another job that moves the same rows; see samerows.go.
//
// Only the back ends say which run is active, so a dead run blocks nothing. The starts of followers with one name or one
// target take turns: each holds a folder from its look at the back ends until its own run is active there.

// otherPlaceTimeout limits how long a start waits for a back end that it does not use.
const otherPlaceTimeout = 15 * time.Second

// refuseSecondRun refuses a start while the job or its rows have a follower. The caller ends the turn after the launch.
func (s *starter) refuseSecondRun(ctx context.Context) error {
	switch {
	case s.isStep, job.IsRoundID(s.Run):
		return nil
	case !s.Spec.Repeats() && !s.hasHadFollower(ctx): // most starts need no look at other runs
		return nil
	case s.Spec.Repeats() && len(s.turns) == 0:
		if err := s.takeTurns(ctx); err != nil {
			return err
		}
	}
	if err := s.refuseActiveFollower(ctx); err != nil {
		return err
	}
	return s.refuseReplaced(ctx)
}

// stateRoot returns the state folder for a start on a cluster. It is false if that adds nothing to the folder of the run.
func (s *starter) stateRoot(ctx context.Context) (checkpoint.Root, bool) {
	if !s.at.Backend.IsCluster() {
		return checkpoint.Root{}, false
	}
	root, err := local.New(s.op.Session, s.op.Env.StateDir).Root(ctx)
	return root, err == nil && root.Dir != s.root.Dir
}

// turnNames has the order in which all starts take their turns.
func (s *starter) turnNames() []string {
	if s.Spec.IsCommand() && !s.Spec.Repeats() {
		return []string{turnOfTarget(s.Spec)}
	}
	return []string{s.Spec.Name, turnOfTarget(s.Spec)}
}

// hasHadFollower reports whether a follower with the name or the target of the job was ever started from here.
func (s *starter) hasHadFollower(ctx context.Context) bool {
	has := func(root checkpoint.Root) bool {
		return slices.ContainsFunc(s.turnNames(), func(name string) bool {
			exists, _ := fsys.Exists(ctx, root.FS, root.FollowerDir(name)) // a later step reports a broken folder
			return exists
		})
	}
	state, hasState := s.stateRoot(ctx)
	return has(s.root) || hasState && has(state)
}

// takeTurns also waits for the local starts of this machine if the run is for a cluster.
func (s *starter) takeTurns(ctx context.Context) error {
	if state, hasState := s.stateRoot(ctx); hasState {
		if err := s.takeTurnsIn(ctx, state); err != nil { // the home folder of a scheduler may be closed to its jobs
			s.op.Log.Debug("the start does not wait for local ones", "err", err)
		}
	}
	return s.takeTurnsIn(ctx, s.root)
}

func (s *starter) takeTurnsIn(ctx context.Context, root checkpoint.Root) error {
	for _, name := range s.turnNames() {
		if err := s.takeTurn(ctx, root, root.FollowerDir(name)); err != nil {
			return err
		}
	}
	return nil
}

func (s *starter) takeTurn(ctx context.Context, root checkpoint.Root, dir string) error {
	if !root.Run(s.Run).IsOnObjectStore() {
		if err := fsys.MkdirAll(ctx, root.FS, path.Dir(dir), 0o700); err != nil {
			return err
		}
	}
	for hasSaid := false; ; hasSaid = true {
		turn, err := hold.Take(ctx, root.FS, dir, hold.Owner{Run: s.Run})
		if err == nil {
			s.turns = append(s.turns, turn)
		}
		taken, isTaken := errors.AsType[*hold.TakenError](err) // Take has waited for a moment
		if !isTaken {
			return err
		}
		if err := s.refuseFollowerOf(ctx, s.backend, s.at); err != nil { // the other start may check its job for long
			return err
		}
		if !hasSaid {
			s.op.Step("run %s is being started; waiting for that", taken.Owner.Run)
		}
	}
}

// endTurns lets the next start go on.
func (s *starter) endTurns(ctx context.Context) {
	for _, turn := range s.turns {
		if err := turn.Release(context.WithoutCancel(ctx)); err != nil {
			s.op.Log.Info("the next start of the job may have to wait", "err", err)
		}
	}
	s.turns = nil
}

// refuseActiveFollower asks this machine and the cluster. The back end of the start must answer, and so must a cluster
// that has had a follower of the job.
func (s *starter) refuseActiveFollower(ctx context.Context) error {
	if err := s.refuseFollowerOf(ctx, s.backend, s.at); err != nil {
		return err
	}
	other := operation.Place{Backend: operation.Local}
	if !s.at.Backend.IsCluster() {
		if !s.op.Env.HasCluster() {
			return nil
		}
		other = s.op.Env.PlaceOf(s.op.Env.Cluster(), s.Spec.Setting)
	}
	limited, cancel := context.WithTimeout(ctx, otherPlaceTimeout)
	defer cancel()
	err := s.op.WithBackend(other, func(b backend.Backend) error { return s.refuseFollowerOf(limited, b, other) })
	switch {
	case err == nil:
		s.removeMarks(other)
	case job.ObstacleOf(err) != job.Overlap:
		return s.refuseUnseenFollower(other, err)
	}
	return err
}

// refuseFollowerOf refuses the start if one back end has an active follower of the job, or of its rows.
func (s *starter) refuseFollowerOf(ctx context.Context, b backend.Backend, at operation.Place) error {
	var filter backend.Filter
	if cluster, isCluster := b.(backend.ClusterBackend); isCluster {
		filter.User = cluster.UserName(ctx)
	}
	rows, err := b.List(ctx, filter)
	if err != nil || len(rows) == 0 {
		return err
	}
	root, err := b.Root(ctx)
	if err != nil {
		return err
	}
	for _, row := range rows {
		if row.State.Final() || row.RunID == "" || row.RunID == s.Run && at.Backend == s.at.Backend {
			continue
		}
		folder := root.Run(row.RunID)
		stored, err := folder.Spec(ctx)
		if isForeign(err) {
			continue
		}
		if err != nil {
			return err
		}
		if !stored.Repeats() {
			continue
		}
		if !at.Backend.IsCluster() { // on an object store a dead run seems alive for a minute
			if _, err := b.Attach(ctx, &backend.Launch{Run: row.RunID, Folder: folder}); err == nil {
				continue
			}
		}
		if err := s.refuseBeside(ctx, row.RunID, folder, stored); err != nil {
			return err
		}
	}
	return nil
}

// refuseBeside refuses the start if it cannot run beside one active follower.
func (s *starter) refuseBeside(ctx context.Context, active string, folder checkpoint.Folder, stored *job.Spec) error {
	isSecondRun := s.isFollowerOfJob(stored) && (s.Spec.Repeats() || !s.Spec.IsCommand())
	switch {
	case isSecondRun && s.repairs(stored):
		return nil
	case isSecondRun && !s.Spec.IsCommand() && identity.IsRunOf(stored, s.Spec):
		return s.secondRunError(active, false)
	}
	table, harms, err := s.harmsFollower(ctx, folder, stored)
	switch {
	case isSecondRun:
		return s.secondRunError(active, err == nil && !harms)
	case harms:
		return s.sameRowsError(active, stored.Name, table)
	}
	return err
}

// isForeign reports whether a run has another staging folder, or a damaged one.
func isForeign(err error) bool {
	return err != nil && (backend.IgnoreMissing(err) == nil || errors.Is(err, checkpoint.ErrCorrupt))
}

// isFollowerOfJob reports whether a stored job repeats the job of this start. With other variables a file is another job.
func (s *starter) isFollowerOfJob(stored *job.Spec) bool {
	return stored.Repeats() && (identity.IsRunOf(stored, s.Spec) || identity.SharesState(stored, s.Spec)) && HasSameParams(stored, s.Spec)
}

// repairs reports whether the start is a single run that helps a follower on, as its hints ask. It must mask the same columns.
func (s *starter) repairs(follower *job.Spec) bool {
	setting := s.Spec.Setting
	isRepair := s.resume != nil || s.Spec.Range != nil || setting.Decisions != (job.Decisions{}) || len(setting.Rebuild) > 0 || setting.Prune
	return !s.Spec.Repeats() && isRepair && hasSameTransforms(follower, s.Spec)
}

// secondRunError offers another name only if the start would be harmless with it.
func (s *starter) secondRunError(active string, mayBeOtherJob bool) error {
	problem := errcode.New(errcode.Running, "job "+s.Spec.Name, job.Overlap.Mark(fmt.Errorf("it runs continuously already, as run %s", active)))
	hint := remedy.Hint("%s; to replace that run, end it with %s, and start the job again", remedy.NothingChanged, remedy.Command("kill", active))
	if mayBeOtherJob {
		hint = remedy.Hint("%s; to replace that run, end it with %s, and start the job again. Another job needs another %s",
			remedy.NothingChanged, remedy.Command("kill", active), remedy.Name)
	}
	problem.Hint, problem.Advice = hint.Fields()
	return problem
}

func (s *starter) sameRowsError(active, name, table string) error {
	what := "the same rows"
	if table != "" {
		what = "table " + table
	}
	cause := fmt.Errorf("run %s of job %s writes %s to this target continuously already", active, name, what)
	hint := remedy.Hint("%s; to replace that run, end it with %s, and start this job again", remedy.NothingChanged, remedy.Command("kill", active))
	if !s.Spec.Repeats() {
		cause = fmt.Errorf("%w, with other transforms or columns", cause)
		hint = remedy.Hint("%s; give this job the same ones, or end that run first with %s", remedy.NothingChanged, remedy.Command("kill", active))
	}
	problem := errcode.New(errcode.Running, "job "+s.Spec.Name, job.Overlap.Mark(cause))
	problem.Hint, problem.Advice = hint.Fields()
	return problem
}

// refuseReplaced refuses to resume a follower after its job has run with a changed text. The old text would undo the change.
func (s *starter) refuseReplaced(ctx context.Context) error {
	if s.resume == nil || !s.Spec.Repeats() {
		return nil
	}
	own, err := s.Folder.Spec(ctx)
	if err != nil {
		return err
	}
	changed, err := operation.RunsInRoot(ctx, s.root, s.at, func(stored *job.Spec) bool {
		return s.isFollowerOfJob(stored) && !HasSameText(own, stored)
	})
	if err != nil {
		return err
	}
	for _, other := range changed {
		if folder := s.root.Run(other.ID); lastRoundOf(ctx, folder).After(lastRoundOf(ctx, s.Folder)) && !wasRefusedAtOnce(ctx, folder) {
			problem := errcode.New(errcode.Running, "resume "+s.Run, job.NewerLoad.Mark(fmt.Errorf("run %s has replaced it with a changed job", other.ID)))
			problem.Hint, problem.Advice = remedy.Hint("%s; %s continues that run. To go back to the old job, restore it, and start it again",
				remedy.NothingChanged, remedy.Resume.Of(other.ID)).Fields()
			return problem
		}
	}
	return nil
}

// wasRefusedAtOnce reports whether a follower has ended with the refusal of its first round. It has then replaced nothing.
func wasRefusedAtOnce(ctx context.Context, folder checkpoint.Folder) bool {
	rounds, err := folder.Rounds(ctx)
	if err != nil || rounds.Number > 1 {
		return false
	}
	result, err := folder.Result(ctx)
	return err == nil && result.ExitCode == errcode.ExitUsage
}

// lastRoundOf returns when the newest round of a follower began; zero if none has.
func lastRoundOf(ctx context.Context, folder checkpoint.Folder) time.Time {
	rounds, err := folder.Rounds(ctx)
	if err != nil || rounds.Number == 0 {
		return time.Time{}
	}
	began, err := folder.OfRound(rounds.RunID).Began(ctx)
	if err != nil && rounds.Last != nil { // it was stopped at the very start of a round
		return rounds.Last.Ended
	}
	return began
}
