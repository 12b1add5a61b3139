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
func (s *Sync) Finish(ctx context.Context, w *changelog.Window) error {
	if err := s.advanceIdleCounters(ctx, w); err != nil {
		return err
	}
	err := s.withLog(ctx, func(log cdc.Log) error {
		if err := s.moveCursors(ctx, log, w, s.tables); err != nil {
			return err
		}
		return log.Confirm(ctx, w.End)
	})
	if err != nil {
		return err
	}
	return s.o.Spec.Spool.Remove(ctx)
}

// FinishWithout follows a run in which some tables have failed. The others move on, unless they are unlinked: those lack
// foreign keys. The source keeps its log for a table that fails for the first time. If it fails again it loses its
// position, and cannot fill the disk of the source. The spool stays, so the run can be resumed.
func (s *Sync) FinishWithout(ctx context.Context, w *changelog.Window, failed, unlinked []string) error {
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
	return s.withLog(ctx, func(log cdc.Log) error {
		if err := s.moveCursors(ctx, log, w, complete); err != nil || slices.ContainsFunc(lagging, needsLog) {
			return err
		}
		return log.Confirm(ctx, w.End)
	})
}

// moveCursors gives tables the end of the window and the digest of the job, so that they need no run until they change.
func (s *Sync) moveCursors(ctx context.Context, log cdc.Log, w *changelog.Window, tables []table) (err error) {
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
	idle := tablesync.LogCursor{At: string(w.End), Job: s.digest, Seen: string(w.End)}
	entries, members := map[group][]string{}, map[group]table{}
	for _, t := range tables {
		part := w.Parts[t.name]
		if part == nil || part.Unlogged != "" || part.IsIdle && part.From == w.End {
			continue
		}
		g := group{list: t.list, from: tablesync.LogCursor{At: idle.At}, to: tablesync.LogCursor{At: idle.At, Job: s.digest, Seen: string(seen)}}
		if part.IsIdle {
			g.from, g.to = tablesync.LogCursor{At: string(part.From), Job: s.digest, Seen: string(part.Seen), IsExact: part.IsExact}, idle
		}
		entries[g], members[g] = append(entries[g], t.entry), t
	}
	for g, t := range members {
		err := s.withTarget(t, func(target tablesync.Target) error { return target.MoveLogCursors(ctx, entries[g], g.from, g.to) })
		if err != nil {
			return err
		}
	}
	return s.addDependencies(ctx, w)
}

// addDependencies completes the old positions of idle tables. A run for that would copy a table without a key again.
func (s *Sync) addDependencies(ctx context.Context, w *changelog.Window) error {
	for _, t := range s.tables {
		if !w.IsIdle(t.name) || !w.Parts[t.name].LacksDependencies {
			continue
		}
		err := s.withTarget(t, func(target tablesync.Target) error {
			return target.AddDependencies(ctx, string(w.End), w.Parts[t.name].Dependencies)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
