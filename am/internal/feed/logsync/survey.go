package logsync

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// survey is the state of source and target at one end of the log.
type survey struct {
	*changelog.Window
	// stored and starts have an entry for each of Sync.tables.
	stored []tablesync.Position
	starts []changelog.Start
	// catalogue is that of a cdc.Probe.
	catalogue string
}

// takeSurvey ends the streams of earlier runs first.
func (s *Sync) takeSurvey(ctx context.Context, log cdc.Log) (_ *survey, err error) {
	v := &survey{}
	if v.stored, err = s.readPositions(ctx); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(v.stored, func(p tablesync.Position) bool { return p.Log.Stream != "" }) {
		if err := s.settleOthers(ctx, log, v.stored); err != nil {
			return nil, err
		}
	}
	for i, t := range s.tables {
		cursor := v.stored[i].Log
		v.starts = append(v.starts, changelog.Start{Name: t.name, Shards: t.shards, From: cdc.Position(cursor.At), Seen: cdc.Position(cursor.Seen)})
	}
	if s.o.Rounds != nil {
		probe, _ := log.Probe(ctx) // NewWindow says better what the source lacks
		v.catalogue = probe.Catalogue
	}
	if v.Window, err = changelog.NewWindow(ctx, log, v.starts); err != nil {
		return nil, err
	}
	for _, t := range s.tables {
		if t.database == "" || !s.mayStream() {
			v.Parts[t.name].Partitioning = nil
		}
	}
	return v, v.ConfirmPartitions(ctx, log, v.starts)
}

// needsMaintenance reports whether the position of a table lacks its present partitions.
func (v *survey) needsMaintenance(i int) bool {
	return !v.stored[i].Partitioning.Equal(v.Parts[v.starts[i].Name].Partitioning)
}

// afterMaintenance returns the position of a table as it would be if a stream had followed its partitions.
func (v *survey) afterMaintenance(i int) tablesync.Position {
	stored, now := v.stored[i], v.Parts[v.starts[i].Name].TableState
	if _, ok := now.Partitioning.DroppedSince(stored.Partitioning); ok {
		stored.FollowMaintenance(now)
	}
	return stored
}

// positionReaders is the number of tables whose positions are read at the same time.
const positionReaders = 4

func (s *Sync) readPositions(ctx context.Context) ([]tablesync.Position, error) {
	stored := make([]tablesync.Position, len(s.tables))
	err := parallel.Each(ctx, positionReaders, s.tables, func(ctx context.Context, i int, t table) error {
		err := s.withTarget(t, func(target tablesync.Target) (err error) {
			stored[i], err = target.Position(ctx)
			return err
		})
		if reason := plugins.ReasonOf(err); plugins.ClassOf(err) != plugins.Transient && reason != plugins.ReasonAuth && reason != plugins.ReasonUnreachable {
			return nil // only this table fails, in its own run
		}
		return err
	})
	return stored, err
}

// needsOnlyChanges reports whether a table needs no run unless the log has changed it.
func (s *Sync) needsOnlyChanges(v *survey, i int, stored tablesync.Position) bool {
	t := s.tables[i]
	isAskedFor := t.spec.Rebuilds() || t.spec.Setting.Prune && stored.MayHaveStaleColumns()
	return plan.GapOf(v.Parts[t.name], stored) == "" && stored.Log.Job == s.digest && s.o.Spec.HasTables() &&
		!t.settings.IsComparisonDue(stored.Compared, time.Now()) && !isAskedFor
}

// mayStream reports whether the job lets any table take a stream.
func (s *Sync) mayStream() bool {
	setting := s.o.Spec.Setting
	return s.o.RunStream != nil && setting.Consistency != plugins.ConsistencySnapshot && setting.Verify != job.VerifyChecksum
}

// chooseStreamed returns the indexes of the tables that a stream can take. isOut names tables that it must not take.
func (s *Sync) chooseStreamed(ctx context.Context, log cdc.Log, v *survey, isOut func(i int) bool) (chosen []int, _ error) {
	if !s.mayStream() {
		return nil, nil
	}
	for i, t := range s.tables {
		stored := v.stored[i]
		switch {
		case t.database == "" || len(chosen) > 0 && t.database != s.tables[chosen[0]].database:
		case isOut(i) || !s.needsOnlyChanges(v, i, v.afterMaintenance(i)) || v.Parts[t.name].Unordered != "" || stored.IsOfRelease040():
		case !stored.Replays:
			chosen = append(chosen, i)
		}
	}
	if len(chosen) == 0 || len(chosen) == len(s.o.Tables) {
		return chosen, nil
	}
	return s.withoutLinked(ctx, chosen)
}

// withoutLinked leaves out the tables that foreign keys link to another table of the job. Those commit with its run.
func (s *Sync) withoutLinked(ctx context.Context, chosen []int) ([]int, error) {
	isChosen := map[string]bool{}
	for _, i := range chosen {
		isChosen[s.tables[i].name] = true
	}
	groups, err := s.linkedGroups(ctx, s.tables[chosen[0]])
	for _, group := range groups {
		if slices.ContainsFunc(group, func(name string) bool { return !isChosen[name] }) {
			for _, name := range group {
				delete(isChosen, name)
			}
		}
	}
	return slices.DeleteFunc(chosen, func(i int) bool { return !isChosen[s.tables[i].name] }), err
}

// linkedGroups divides the names of all tables of the job by the foreign keys in the database of one of them.
func (s *Sync) linkedGroups(ctx context.Context, lead table) ([][]string, error) {
	var names []string
	ties := map[string][]string{}
	err := s.withApplier(ctx, lead, func(applier changelog.Applier) error {
		for _, spec := range s.o.Spec.ForTables(s.o.Tables) {
			names = append(names, spec.TableName())
			writer, err := spec.NewWriter(s.o.Registry, s.o.Run, nil, s.o.Log)
			if err != nil {
				continue // it has no usable target, so nothing is tied to it
			}
			if _, ok := tablesync.StreamTargetOf(writer); ok {
				ties[spec.TableName()], err = applier.Ties(ctx, writer)
			}
			if job.Close("writer", writer, &err); err != nil {
				return err
			}
		}
		return nil
	})
	return tables.Groups(names, func(name string) []string { return ties[name] }), err
}
