package logsync

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Finish follows the success of all tables. It may be repeated.
//
// A follower writes the position of an idle table only once a minute, if that costs a request of its own. The source must
// keep its log until then.
func (s *Sync) Finish(ctx context.Context, w *changelog.LogRange) error {
	if err := s.advanceIdleCounters(ctx, w); err != nil {
		return err
	}
	isDue := s.o.Rounds.isDueToStore()
	written := slices.DeleteFunc(slices.Clone(s.tables), func(t table) bool { return !isDue && s.staysUnwritten(t, w) })
	err := s.withLog(ctx, func(log cdc.Log) error {
		if err := s.moveCursors(ctx, log, w, written); err != nil || len(written) < len(s.tables) {
			return err
		}
		return log.Confirm(ctx, w.End)
	})
	if err != nil || isDue {
		s.o.Rounds.forgetAll()
	} else {
		s.rememberIdle(w)
	}
	if err != nil {
		return err
	}
	if err := s.o.Spec.Spool.Remove(ctx); err != nil {
		return err
	}
	s.purgeDeleted(ctx, s.tables)
	return nil
}

// staysUnwritten reports whether a follower only remembers that a table is idle. A stream needs the true position in the
// record, and one statement moves all positions of a shared list.
func (s *Sync) staysUnwritten(t table, w *changelog.LogRange) bool {
	_, isRemembered := s.o.Rounds.lookUp(s.digest, t.name)
	hasOwnRecord, mayStream := t.list == t.entry, t.job.OffersStream(s.remembered[t.name])
	return isRemembered && w.IsIdle(t.name) && hasOwnRecord && !mayStream
}

// rememberIdle gives the idle tables the end of the log range, unless the stream has taken them beyond it.
func (s *Sync) rememberIdle(w *changelog.LogRange) {
	for _, t := range s.tables {
		known, ok := s.o.Rounds.lookUp(s.digest, t.name)
		if !ok || !w.IsIdle(t.name) || w.Parts[t.name].From == w.End || known.Log != s.cursorAtStart(w.Parts[t.name]) {
			continue
		}
		if s.staysUnwritten(t, w) && known.written == nil {
			known.written = new(known.Log)
		}
		known.Log = s.idleCursor(w)
		s.o.Rounds.remember(s.digest, t.name, known)
	}
}

// cursorAtStart returns the cursor that an idle table has had at the start of the log range, and idleCursor that at its end.
func (s *Sync) cursorAtStart(part *changelog.Part) tablesync.LogCursor {
	return tablesync.LogCursor{At: string(part.From), Job: s.digest, Seen: string(part.Seen), IsExact: part.IsExact}
}

func (s *Sync) idleCursor(w *changelog.LogRange) tablesync.LogCursor {
	return tablesync.LogCursor{At: string(w.End), Job: s.digest, Seen: string(w.End)}
}

// FinishWithout follows a run in which some tables have failed. The others move on, unless they are unlinked: those still need their
// foreign keys. The source keeps its log for a table that fails for the first time. If it fails again it loses its
// position, and cannot fill the disk of the source. The spool stays, so the run can be resumed.
func (s *Sync) FinishWithout(ctx context.Context, w *changelog.LogRange, failed, unlinked []string) error {
	defer s.o.Rounds.forgetAll()
	var complete, lagging []table
	isCurrent := maps.Clone(s.wasCurrent)
	for _, t := range s.tables {
		part := w.Parts[t.name]
		switch {
		case part == nil || part.Unlogged != "":
		case slices.Contains(failed, t.name):
			lagging = append(lagging, t)
		default:
			isCurrent[part.From] = true
			if !slices.Contains(unlinked, t.name) {
				complete = append(complete, t)
			}
		}
	}
	needsLog := func(t table) bool {
		part := w.Parts[t.name]
		return part.From != "" && part.Gap == "" && (isCurrent[part.From] || t.settings.OnGap == rowsync.FailOnGap)
	}
	if len(isCurrent) == 0 {
		return nil
	}
	if err := s.advanceIdleCounters(ctx, w); err != nil {
		return err
	}
	defer s.purgeDeleted(ctx, complete)
	return s.withLog(ctx, func(log cdc.Log) error {
		if err := s.moveCursors(ctx, log, w, complete); err != nil || slices.ContainsFunc(lagging, needsLog) {
			return err
		}
		return log.Confirm(ctx, w.End)
	})
}

// moveCursors gives tables the end of the log range and the digest of the job, so that they need no run until they change.
func (s *Sync) moveCursors(ctx context.Context, log cdc.Log, w *changelog.LogRange, tables []table) (err error) {
	seen := w.End
	if slices.ContainsFunc(tables, func(t table) bool { return !w.IsIdle(t.name) }) { // its run may have read newer rows
		if seen, err = log.End(ctx); err != nil {
			return err
		}
	}
	type group struct {
		list     string
		from, to tablesync.LogCursor
	}
	idle := s.idleCursor(w)
	entries, members := map[group][]string{}, map[group]table{}
	for _, t := range tables {
		part := w.Parts[t.name]
		if part == nil || part.Unlogged != "" || part.IsIdle && part.From == w.End && part.Unwritten == nil {
			continue
		}
		g := group{list: t.list, from: tablesync.LogCursor{At: idle.At}, to: tablesync.LogCursor{At: idle.At, Job: s.digest, Seen: string(seen)}}
		if part.IsIdle {
			g.from, g.to = s.cursorAtStart(part), idle
		}
		if old := part.Unwritten; old != nil {
			g.from = tablesync.LogCursor{At: string(old.From), Job: s.digest, Seen: string(old.Seen), IsExact: old.IsExact}
		}
		entries[g], members[g] = append(entries[g], t.entry), t
	}
	for g, t := range members {
		err := s.withTarget(t, func(target tablesync.Target) error { return target.MoveLogCursors(ctx, entries[g], g.from, g.to) })
		if err != nil {
			return err
		}
	}
	return nil
}
