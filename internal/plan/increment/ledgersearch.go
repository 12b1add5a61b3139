package increment

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// withLedger calls use if the ledger of the target keeps the positions of the job.
func (start *StartPoint) withLedger(ctx context.Context, o Options, use func(*positionLedger) error) error {
	if !sharesPosition(o.Spec, start.Stream) {
		return nil
	}
	return jobledger.With(ctx, jobledger.Options{Spec: o.Spec, Registry: o.Registry, Run: o.Run, Root: o.Root, Log: o.Log}, func(t *jobledger.Target) error {
		if l := ledgerOf(t, start.SourceKey, start.Stream); l != nil {
			return use(l)
		}
		return nil
	})
}

// readLedger sets s.inLedger, and what the search needs of the loads. For a new run it leaves out the positions whose rows
// are gone; see beginsAnew.
func (s *search) readLedger(ctx context.Context, isForNewRun bool) error {
	return s.withLedger(ctx, s.Options, func(l *positionLedger) error {
		s.isInLedger = true
		names, others, err := l.findTexts(ctx)
		if err != nil {
			return err
		}
		s.otherEntries = others
		var head *ledger.Head
		for _, name := range names {
			text, err := l.read(ctx, name)
			if err == nil && len(text.list) > 0 && head == nil {
				head, err = s.readLoads(ctx, l, isForNewRun)
			}
			isVoid := false
			if err == nil && len(text.list) > 0 && isForNewRun {
				isVoid, err = s.beginsAnew(ctx, l, text, head)
			}
			if err != nil {
				return err
			}
			if isVoid {
				s.void = append(s.void, text)
			} else {
				s.inLedger = withLedgers(ctx, s.inLedger, l.positionsIn(text))
			}
		}
		return nil
	})
}

// readLoads sets s.recent, and for a new run s.rolledBack.
func (s *search) readLoads(ctx context.Context, l *positionLedger, isForNewRun bool) (*ledger.Head, error) {
	head, err := l.Read(ctx)
	if err != nil {
		return nil, err
	}
	s.part, s.recent = l.Part, map[string]ledger.Load{}
	for _, load := range head.Loads {
		s.recent[load.Run] = load
	}
	if isForNewRun {
		s.rolledBack, err = l.RolledBack(ctx, head.Loads)
	}
	return head, err
}

// readPositions joins s.inLedger with what the state folder has now. A damaged file there counts only if the ledger has no
// position of the job.
func (s *search) readPositions(ctx context.Context) error {
	kept, err := s.Root.Positions(ctx, s.Spec.Name, s.SourceKey)
	var ofJob []checkpoint.Position
	if s.Stream != nil && checkpoint.IgnoreDamage(err) == nil {
		var jobErr error
		ofJob, jobErr = s.Root.AllPositions(ctx, s.Spec.Name)
		err = cmp.Or(checkpoint.IgnoreDamage(jobErr), err)
	}
	if errors.Is(err, checkpoint.ErrCorrupt) && len(s.inLedger) == 0 {
		return s.object(remedy.Hint("restore that file. Otherwise, if the target has the rows of this job up to a VALUE, %s continues after them. "+
			"If it has none of them, %s reads them all", s.setCommand("VALUE"), s.resetCommand()), "only the state folder has it: %v", err)
	}
	ofSource := slices.DeleteFunc(slices.Clone(s.inLedger), func(p checkpoint.Position) bool {
		return job.ID(cmp.Or(p.Stream.SourceKey, s.SourceKey)) != job.ID(s.SourceKey)
	})
	s.kept = fingerprint(kept)
	s.positions, s.jobPositions = withLedgers(ctx, kept, ofSource), withLedgers(ctx, ofJob, s.inLedger)
	return checkpoint.IgnoreDamage(err)
}

// twinsInLedger returns the positions that other jobs have in the ledger for the sources of this run. Above the beginning it
// reads only those of the jobs that weft position set has tied to this one.
func (s *search) twinsInLedger(ctx context.Context, above string) (list []twin, _ error) {
	followsThisJob := func(key string) bool { return strings.HasPrefix(key, job.ID(s.Spec.Name)+"/") }
	entries := slices.DeleteFunc(slices.Clone(s.otherEntries), func(e indexEntry) bool {
		return above != "" && !slices.Contains(s.followedJobs(), e.Job) && !slices.ContainsFunc(e.Follows, followsThisJob)
	})
	if len(entries) == 0 {
		return nil, nil
	}
	err := s.withLedger(ctx, s.Options, func(l *positionLedger) error {
		if isEmpty, err := l.IsEmpty(ctx); isEmpty || err != nil { // no row can come twice
			return err
		}
		isRead := map[string]bool{}
		for _, e := range entries {
			if isRead[e.Text] {
				continue
			}
			isRead[e.Text] = true
			text, err := l.read(ctx, e.Text)
			if err != nil {
				return err
			}
			for _, p := range l.positionsIn(text) {
				list = append(list, s.twinOf(e.Job, p))
			}
		}
		return nil
	})
	return list, err
}

// beginsAnew reports whether the user has removed both the state folder and the rows.
func (s *search) beginsAnew(ctx context.Context, l *positionLedger, text positionText, head *ledger.Head) (bool, error) {
	kept, err := s.Root.Positions(ctx, s.Spec.Name, s.SourceKey)
	if err != nil || slices.ContainsFunc(kept, func(p checkpoint.Position) bool { return len(p.History) > 0 }) {
		return false, checkpoint.IgnoreDamage(err)
	}
	var hadRows, hasOtherTargets, isGone bool
	for _, p := range text.list {
		newest := p.History[len(p.History)-1]
		if newest.Kind == job.SetByHand || s.recent[newest.Run].State == ledger.Committing {
			return false, nil
		}
		for _, n := range p.History {
			hadRows = hadRows || n.Rows > 0
			hasOtherTargets = hasOtherTargets || n.Rows > 0 && fullName(n.Target) != fullName(s.Stream.Target)
		}
	}
	isDrained := s.Stream.Source.Reread == plugins.RereadNothing || s.Spec.Writer.Has("postSql") // an empty target is usual then
	switch {
	case !hadRows || isDrained || isDrainedBy(l.AnswerIn(head, question.EmptiedTarget.About(""))):
		return false, nil
	case !hasOtherTargets:
		isGone, err = l.IsEmpty(ctx)
	case l.IsRemoved != nil:
		isGone, err = l.IsRemoved(ctx)
	}
	if !isGone || err != nil {
		return false, err
	}
	hasOldFiles, err := s.findsOldFiles(ctx)
	return !hasOldFiles && err == nil, err
}

// findsOldFiles reports whether a target without rows refuses the run for the files of a dropped table. They may come back.
func (s *search) findsOldFiles(ctx context.Context) (isFound bool, _ error) {
	err := s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) error {
		if checker := abilities.OfWriter(w).Checker; checker != nil {
			isFound = slices.ContainsFunc(checker.Check(ctx), func(f plugins.Finding) bool {
				return f.Severity == plugins.Fail && f.Reason == plugins.ReasonExists
			})
		}
		return nil
	})
	return isFound, err
}

// forgetVoidPositions removes the positions that readLedger has left out. They would count again once the target has rows.
func (start *StartPoint) forgetVoidPositions(ctx context.Context, o Options) error {
	if len(start.void) == 0 {
		return nil
	}
	return start.withLedger(ctx, o, func(l *positionLedger) error {
		for _, void := range start.void {
			err := ledger.Put(ctx, l.Store, void.name, []ledgerPosition{}, void.revision)
			if err != nil && !errors.Is(err, ledger.ErrChanged) { // the run reads the newer positions before it writes
				return err
			}
		}
		return nil
	})
}

// storeSetPosition stores a position that an operator has set. That is possible while the target is down.
func (s *search) storeSetPosition(ctx context.Context, p checkpoint.Position) error {
	err := s.withLedger(ctx, s.Options, func(l *positionLedger) error {
		return ledger.UntilStored(func() error {
			text, err := l.read(ctx, l.ownText())
			if err != nil {
				return err
			}
			return l.put(ctx, text, p)
		})
	})
	if err != nil && !errors.Is(err, ledger.ErrNotPrepared) {
		s.Log.Warn("only this state folder has the new position until its next run: " + err.Error())
	}
	return s.Root.SetPosition(ctx, s.Spec.Name, s.SourceKey, p)
}
