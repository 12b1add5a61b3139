package increment

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// The record of the target has the position too; see tablesync.Appends. This file compares the two after the range is
// chosen. It never changes that range.
//
// The comparison can show a restore only if the record went back with the rows. It misses one in these cases:
//
//   - The target has no record, as a topic or a single file, or the account may not read it.
//   - The rows were restored without the record, as one table of an SQL database or of HBase.
//   - The backup is older than the first stored position, and the target is no SQL database, Hive table or folder.
//   - Another job has written since the restore, and the target is no SQL database.
//
// It misses a lost state folder if the job has another name, positionName or source server, because the key of its
// position differs then. It also misses one if the target is the new table of a day.

// ErrUnknownRun is part of the refusal of a run whose state folder lacks a run that the target names.
var ErrUnknownRun = errors.New("the state folder does not know that run, so it was lost or restored, or it is another one")

// TargetPosition returns what an incremental run stores in the record of its target.
func TargetPosition(spec *job.Spec, plan *job.Plan) checkpoint.TargetPosition {
	p := keyInTarget(spec, plan.SourceKey, plan.Stream)
	p.Run, p.Planned = plan.Run, plan.Created
	if !spec.Hides(plan.Stream.Source.Column) {
		newest := watermarksOf(plan.Until, plan.Stream)
		newest.raise(watermarksOf(plan.Position, plan.Stream))
		p.Location = newest.location()
	}
	return p
}

func keyInTarget(spec *job.Spec, sourceKey string, stream *job.Stream) checkpoint.TargetPosition {
	source := stream.Source
	return checkpoint.TargetPosition{Job: checkpoint.Digest(job.ID(spec.Name), sourceKey, source.Servers), Position: job.ID(stream.ID),
		Selection: checkpoint.Digest(cmp.Or(source.Name, withoutDigits(source.Query+"\n"+source.Condition)))}
}

// withRecord calls use with what the record of the target says.
func (s *search) withRecord(ctx context.Context, use func(*tablesync.Appends, tablesync.AppendsFound) error) error {
	return s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) error {
		appends, err := tablesync.AppendsOf(ctx, s.Spec, w, s.Log)
		if err != nil || appends == nil {
			return err
		}
		found, err := appends.Find(ctx, keyInTarget(s.Spec, s.SourceKey, s.Stream), s.accepted)
		if err != nil {
			return err
		}
		return use(appends, found)
	})
}

// checkRecord refuses a run whose target has more or fewer rows than the state folder says.
func (s *search) checkRecord(ctx context.Context) error {
	if s.ranges == nil || s.Stream.Source.Reread == plugins.RereadAll {
		return nil
	}
	return s.withRecord(ctx, func(appends *tablesync.Appends, found tablesync.AppendsFound) error {
		if operatorDecides := s.Spec.Range != nil && s.Spec.Permits(question.LoadedRange); found.Lost != nil && !operatorDecides {
			return s.refuseRestoredTarget(found)
		}
		if s.delivery.WritesByKey() { // a row may come twice
			return nil
		}
		unknown, err := s.unknownPositions(ctx, found)
		if err != nil || len(unknown) == 0 {
			return err
		}
		if hasRows, err := appends.MayHaveRows(ctx); !hasRows {
			s.overruleInTarget(unknown) // the job begins again in an emptied target
			return err
		}

		return s.refuseUnknown(ctx, unknown)
	})
}

// checkUnrecorded refuses the first run of a state folder if its target has rows, and has no place for a position. That is so
// in a topic whose ledger is closed. Nothing can show there whether the rows are those of the job.
func (s *search) checkUnrecorded(ctx context.Context) error {
	isFirstRun := len(s.positions) == 0 && s.ranges != nil && s.Spec.Range == nil && !s.needsEmptyTarget()
	doubles := s.delivery.Repeat == plugins.RepeatDoubles && s.removal.Extent == "" && s.Stream.Source.Reread != plugins.RereadAll
	if !isFirstRun || !doubles || s.isInLedger || !jobledger.SharesPositions(s.Spec) {
		return nil
	}
	isEmpty := true
	err := s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) (err error) {
		info := plugins.TargetInfoOf(w)
		if _, hasRecord := tablesync.TargetOf(w); !hasRecord && info.FindRows != nil {
			isEmpty, err = info.IsWiped(ctx)
		}
		return err
	})
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	if isEmpty || err != nil { // the account need not be able to read its target
		return nil
	}
	return s.object(remedy.Hint("use the state folder of the earlier runs if you have it. Otherwise, if the target has the rows of this job up to a VALUE of %s, "+
		"%s continues after them. If it has none of them, %s reads them all", s.Stream.Source.Column, s.setCommand("VALUE"), s.resetCommand()),
		"%s is not empty, and neither a ledger there nor this state folder has a position of the job: this run could add the same rows again",
		fullName(s.Stream.Target))
}

// needsEmptyTarget reports whether requireEmptyTarget applies, because the run reads all rows.
func (s *search) needsEmptyTarget() bool {
	start := s.Stream.Source.Start
	return s.Spec.Setting.RequireEmptyTarget && s.Spec.Range == nil && s.increment.From == "" && (start == nil || *start == "")
}

func (s *search) refuseRestoredTarget(found tablesync.AppendsFound) error {
	at, has := "VALUE", "no position of this job"
	if own := found.Own; own != nil {
		has = "the position of run " + job.WithoutTableRuns(own.Run)
		if own.Location != "" && !own.IsUnfinished {
			at = own.Location
		}
	}
	refusal := s.object(remedy.Hint("if the target has the rows up to %s and no later ones, %s reads the missing rows again",
		at, s.setCommand(at)),
		"%s was restored or replaced: it has %s, but run %s has added rows later, and this run would not read them again",
		fullName(s.Stream.Target), has, job.WithoutTableRuns(found.Lost.Run))
	if own := found.Own; own == nil || at != own.Location {
		return refusal
	}
	return s.propose(question.RestoredTarget, at, refusal)
}

// unknownPositions returns the positions in the target that concern this run, and whose runs the state folder lacks. A
// new position may continue any with the same condition, because the id of a position comes from its first run.
func (s *search) unknownPositions(ctx context.Context, found tablesync.AppendsFound) ([]checkpoint.TargetPosition, error) {
	own := keyInTarget(s.Spec, s.SourceKey, s.Stream)
	unknown := slices.DeleteFunc(slices.Clone(found.Positions), func(p checkpoint.TargetPosition) bool {
		mayContinue := found.Own == nil && s.Location == "" && p.Job == own.Job && p.Selection == own.Selection && p.Location != ""
		key, value := overruledAs(p)
		return !p.HasKeyOf(own) && !mayContinue || s.Stream.Overruled[key] == value || isKnown(s.positions, p) || isKnown(s.inLedger, p)
	})
	unknown, err := s.withoutAnnounced(ctx, unknown)
	if len(unknown) == 0 || err != nil {
		return nil, err
	}
	now := searchOf(s.Options, &StartPoint{SourceKey: s.SourceKey, Stream: s.Stream}, nil) // a run may have ended since the search
	if err := now.readLedger(ctx, false); err != nil {
		return nil, err
	}
	err = now.readPositions(ctx)
	return slices.DeleteFunc(unknown, func(p checkpoint.TargetPosition) bool { return isKnown(now.positions, p) }), err
}

// withoutAnnounced leaves out the unfinished runs that the ledger knows, because its rules decide about their rows.
func (s *search) withoutAnnounced(ctx context.Context, list []checkpoint.TargetPosition) ([]checkpoint.TargetPosition, error) {
	isAnnounced := func(p checkpoint.TargetPosition) bool { return p.IsUnfinished && p.Ledger != "" }
	if !slices.ContainsFunc(list, isAnnounced) {
		return list, nil
	}
	var now ledger.Stamp
	err := s.withLedger(ctx, s.Options, func(l *positionLedger) error {
		head, err := l.Read(ctx)
		if err == nil {
			now = head.Stamp()
		}
		return err
	})
	return slices.DeleteFunc(list, func(p checkpoint.TargetPosition) bool {
		return isAnnounced(p) && now.Follows(ledger.Stamp{Ledger: p.Ledger, Revision: p.Revision})
	}), err
}

// isKnown reports whether the history of any position has the run that a target names.
func isKnown(positions []checkpoint.Position, named checkpoint.TargetPosition) bool {
	covers := func(n job.Increment) bool {
		return n.Run == named.Run && n.Planned.Equal(named.Planned) || n.Kind == job.EarlierRuns && !n.Planned.Before(named.Planned)
	}
	return slices.ContainsFunc(positions, func(p checkpoint.Position) bool { return slices.ContainsFunc(p.History, covers) })
}

// refuseUnknown refuses the run if it, or a later one from its position, would read a row that unknown runs have moved.
func (s *search) refuseUnknown(ctx context.Context, unknown []checkpoint.TargetPosition) error {
	reached := func(p checkpoint.TargetPosition) watermarks { return watermarksOf(p.Location, s.Stream) }
	furthest := slices.MaxFunc(unknown, func(a, b checkpoint.TargetPosition) int {
		return slices.CompareFunc(reached(a), reached(b), compareValues)
	})
	if furthest.Location != "" {
		from := watermarksOf(s.Location, s.Stream)
		if own := watermarksOf(s.increment.From, s.Stream); from.exceeds(own) {
			from = own
		}
		r, err := s.spanOf(ctx, from, nil, s.Stream.Source)
		if err != nil {
			return err
		}
		moved := load{Increment: job.Increment{Source: s.increment.Source}, from: watermarksOf("", s.Stream), until: reached(furthest)}
		moved.Source.Start = nil
		if shares, err := s.shares(ctx, moved, r); !shares || err != nil {
			return err
		}
	}
	at := cmp.Or(furthest.Location, "VALUE")
	hint := remedy.Hint("use the state folder of that run if you have it. Otherwise, if the target has the rows of this job up to %s, %s continues after them. "+
		"If it has none of them, %s reads them all", at, s.setCommand(at), s.resetCommand())
	if furthest.IsUnfinished {
		hint = remedy.Hint("that run has not ended its commit, so the target may have all, some or none of its rows. "+
			"Make the target complete up to a VALUE of %s, without later rows; %s continues there", s.Stream.Source.Column, s.setCommand("VALUE"))
	}
	refusal := s.object(hint, "run %s has added rows to %s that this run would write again: %w", job.WithoutTableRuns(furthest.Run), fullName(s.Stream.Target), ErrUnknownRun)
	if furthest.IsUnfinished || furthest.Location == "" {
		return refusal
	}
	return s.propose(question.UnclearPosition, at, refusal)
}

// overruledAs returns the entry of job.Stream.Overruled for a position in the target.
func overruledAs(p checkpoint.TargetPosition) (key, value string) {
	return "target:" + p.Position, p.Run + " " + p.Planned.Format(time.RFC3339Nano)
}

// overruleInTarget notes that some positions in the target do not count while they stay as they are.
func (s *search) overruleInTarget(list []checkpoint.TargetPosition) {
	overruled := map[string]string{}
	maps.Copy(overruled, s.Stream.Overruled)
	for _, p := range list {
		key, value := overruledAs(p)
		overruled[key] = value
	}
	s.Stream.Overruled = overruled
}

// overruleRecord lets a position that an operator sets hold against the record of the target.
func (s *search) overruleRecord(ctx context.Context, location string) {
	set := *s
	set.StartPoint = &StartPoint{SourceKey: s.SourceKey, Stream: s.Stream, Location: location}
	err := set.withRecord(ctx, func(_ *tablesync.Appends, found tablesync.AppendsFound) error {
		unknown, err := set.unknownPositions(ctx, found)
		set.overruleInTarget(unknown)
		return err
	})
	if err != nil { // a position can be set while the target is down
		s.Log.Warn("the position in the target was not read, so the next run may be refused again: " + err.Error())
	}
}

// refuseResumeAfterRestore fails if the target has the rows of a resumed run, although the state folder says that it has not.
func (s *search) refuseResumeAfterRestore(ctx context.Context, planned time.Time) error {
	return s.withRecord(ctx, func(_ *tablesync.Appends, found tablesync.AppendsFound) error {
		if found.Own == nil || found.Own.Planned.Before(planned) {
			return nil
		}
		unknown, err := s.unknownPositions(ctx, found)
		if err != nil || len(unknown) == 0 {
			return err
		}
		return s.object(remedy.Hint("do not resume this run; the next run of the job says how to continue"),
			"run %s has ended in %s since this run was planned: %w", job.WithoutTableRuns(found.Own.Run), fullName(s.Stream.Target), ErrUnknownRun)
	})
}
