package logsync

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Check asks the source for the settings and privileges that are missing, and for the tables that its log lacks.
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

// Capture brings the tables that a stream can take to the end of the log. It spools the changes of the others, and finds
// the idle tables.
func (s *Sync) Capture(ctx context.Context) (w *changelog.Window, err error) {
	err = s.withLog(ctx, func(log cdc.Log) error {
		v, streamed, err := s.catchUp(ctx, log)
		if err != nil {
			return err
		}
		var rest []changelog.Start
		for i, start := range v.starts {
			if !slices.Contains(streamed, i) {
				rest = append(rest, start)
			}
		}
		if err := v.Fill(ctx, log, s.o.Spec.Spool, rest); err != nil {
			return err
		}
		s.findIdle(v)
		s.noteCatalogue(v.catalogue)
		w = v.Window
		return nil
	})
	return w, err
}

func (s *Sync) findIdle(v *survey) {
	s.needsNoWait = true
	for i, t := range s.tables {
		part, stored := v.Parts[t.name], v.stored[i]
		part.IsIdle = part.Changes == 0 && s.needsOnlyChanges(v, i, stored) &&
			(stored.Partitioning == nil || stored.Partitioning.Equal(part.Partitioning))
		part.StaleColumns, part.IsExact, part.Inferred = stored.StaleColumns, stored.Log.IsExact, stored.Inferred
		part.LacksDependencies = stored.Dependencies == "" && part.Dependencies != ""
		s.isNew[t.name] = stored.WhyInvalid == tablesync.NoPosition
		s.needsNoWait = s.needsNoWait && (part.IsIdle || part.Unlogged != "" || plan.GapOf(part, stored) == "")
	}
}

// AwaitVisible precedes the runs of the tables. It waits until those that are compared can begin at the end of the window.
func (s *Sync) AwaitVisible(ctx context.Context, w *changelog.Window) error {
	if s.needsNoWait {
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
