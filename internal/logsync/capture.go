package logsync

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Check asks the source for the settings and privileges that are missing, and for the tables that its log does not have.
func (s *Sync) Check(ctx context.Context) (found []plugins.Finding, err error) {
	var tables []cdc.Table
	for _, t := range s.tables {
		tables = append(tables, t.shards...)
	}
	err = s.withLog(ctx, func(log cdc.Log) error {
		if found = log.Check(ctx, tables); slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
			return nil
		}
		states, err := log.Inspect(ctx, tables)
		for i, state := range states {
			if state.Unlogged != "" {
				found = append(found, plugins.Finding{Severity: plugins.Note, Text: "each sync compares " + tables[i].Name + ", because " + state.Unlogged,
					Hint: state.Remedy})
			}
		}
		return err
	})
	return found, err
}

// errOutdatedMemory says that another run has moved a position that a follower has remembered.
var errOutdatedMemory = errors.New("a remembered position is out of date")

// Capture brings the tables that a stream can take to the end of the log. It spools the changes of the others, and finds
// the idle tables.
func (s *Sync) Capture(ctx context.Context) (w *changelog.LogRange, err error) {
	capture := func(log cdc.Log) (err error) {
		if w, err = s.capture(ctx, log); err != nil {
			s.o.Rounds.forgetAll()
		}
		return err
	}
	if err = s.withLog(ctx, capture); errors.Is(err, errOutdatedMemory) {
		err = s.withLog(ctx, capture)
	}
	return w, err
}

func (s *Sync) capture(ctx context.Context, log cdc.Log) (*changelog.LogRange, error) {
	all := s.newWays()
	in, err := s.catchUp(ctx, log, all)
	if err == nil {
		in, err = s.audit(ctx, log, in, all)
	}
	if err != nil {
		return nil, err
	}
	var rest []changelog.Start
	for i, start := range in.starts {
		if all[i].State != decide.Following {
			rest = append(rest, start)
		}
	}
	if err := s.fill(ctx, log, in, all, rest); err != nil {
		return nil, err
	}
	s.comparesNone, s.equalAt = true, Positions{}
	for i, t := range s.tables {
		part, stored := in.Parts[t.name], in.stored[i]
		if err := s.tellSpooled(ctx, log, in, all, i); err != nil {
			return nil, err
		}
		part.IsIdle, part.IsNew = all[i].Action.Do == decide.Skip, stored.IsMissing()
		part.StaleColumns, part.IsExact, part.Inferred = stored.StaleColumns, stored.Log.IsExact, stored.Inferred
		part.Audit = new(s.auditOf(in, i))
		s.noteEqual(t, part, stored)
		s.comparesNone = s.comparesNone && (all[i].State != decide.Comparing || part.Unlogged != "")
		if err := s.updateRecord(ctx, t, part, stored); err != nil {
			return nil, err
		}
	}
	s.noteCatalog(in.catalog)
	return in.LogRange, nil
}

// tellSpooled tells a table what the log has had for it. It asks the source about schema changes only if the table needs
// a run, or if its stored description is out of date.
func (s *Sync) tellSpooled(ctx context.Context, log cdc.Log, in *inspection, all decide.Ways, i int) error {
	t, stored := s.tables[i], in.stored[i]
	part := in.Parts[t.name]
	all.Tell(i, tablesync.Spooled(part))
	if part.Unlogged != "" || all[i].Action.Do == decide.Skip && !stored.Schema.IsOutdated(part.TableState) {
		return nil
	}
	if err := part.ClassifyForSync(ctx, log, t.shards[0], stored.Schema, stored.Storage); err != nil {
		return err
	}
	part.KeptValues = part.KeptValues && !stored.HasSource(part.TableState) // otherwise nothing needs that proof
	all.Tell(i, tablesync.Spooled(part))
	return nil
}

// updateRecord lets the record of an idle table describe its source. A table with a run gets its remembered cursor, from
// which that run continues.
func (s *Sync) updateRecord(ctx context.Context, t table, part *changelog.Part, stored tablesync.Position) error {
	known, isRemembered := s.o.Rounds.lookUp(s.digest, t.name)
	if !part.IsIdle {
		s.o.Rounds.Forget(t.name)
		s.o.Rounds.noteChanged(t.name)
		if !isRemembered {
			return nil
		}
		return s.confirmRemembered(ctx, t, known)
	}
	at := stored.Log.At
	if known.written != nil {
		at = known.written.At
		part.Unwritten = &changelog.StoredCursor{From: cdc.Position(at), Seen: cdc.Position(known.written.Seen), IsExact: known.written.IsExact}
	}
	if part.Schema != "" || stored.Dependencies != part.Dependencies {
		err := s.withTarget(t, func(target tablesync.Target) error { return target.DescribeSource(ctx, at, part) })
		if err != nil {
			return err
		}
		stored.Schema, stored.Dependencies = part.Schema, part.Dependencies
	}
	s.o.Rounds.remember(s.digest, t.name, knownPosition{stored, known.written})
	return nil
}

// confirmRemembered writes the remembered cursor of a table. It returns errOutdatedMemory if the record has another one.
func (s *Sync) confirmRemembered(ctx context.Context, t table, known knownPosition) error {
	return s.withTarget(t, func(target tablesync.Target) error {
		if known.written != nil {
			if err := target.MoveLogCursors(ctx, []string{t.entry}, *known.written, known.Log); err != nil {
				return err
			}
		}
		if now, err := target.Position(ctx); err != nil || now.Log != known.Log {
			return errOutdatedMemory // the next inspection meets an error again, and knows what it means
		}
		return nil
	})
}

// AwaitVisible precedes the runs of the tables. It waits until those that are compared can begin at the end of the log range.
func (s *Sync) AwaitVisible(ctx context.Context, w *changelog.LogRange) error {
	if s.comparesNone {
		return nil
	}
	return s.withLog(ctx, func(log cdc.Log) error { return log.AwaitVisible(ctx, w.End) })
}

// Retention asks the source how much log it keeps.
func (s *Sync) Retention(ctx context.Context) (r cdc.Retention, err error) {
	err = s.withLog(ctx, func(log cdc.Log) (err error) {
		r, err = log.Retention(ctx)
		return err
	})
	return r, err
}
