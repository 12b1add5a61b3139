package logsync

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// inspection is the state of source and target at one end of the log.
type inspection struct {
	*changelog.LogRange
	// stored and starts have an entry for each of Sync.tables.
	stored []tablesync.Position
	starts []changelog.Start
	// catalog is the digest of all definitions in the source. Only an endless stream needs it.
	catalog string
}

// newWays makes the state machine of each of Sync.tables. The machines outlast an inspection, so that a table which has left
// the stream stays outside.
func (s *Sync) newWays() decide.Ways {
	all := make(decide.Ways, len(s.tables))
	for i, t := range s.tables {
		all[i] = decide.Way{Name: t.name, Table: decide.New(t.job)}
	}
	return all
}

// jobOf returns what decides the way of a table, beside the state of its source and its target.
func (s *Sync) jobOf(t table) decide.Job {
	j, setting := tablesync.JobOf(t.spec, t.settings), s.o.Spec.Setting
	if t.isTopic {
		j.Kind = decide.Topic
	}
	j.RetriesBefore = s.o.Rounds.retriesBefore(s.began)
	j.HasOneTable = !s.o.Spec.HasTables()
	j.Stream = decide.StreamSupport{HasSlot: s.o.RunStream != nil, Database: t.database,
		ReadsSnapshot: setting.Consistency == plugins.ConsistencySnapshot, VerifiesChecksums: setting.Verify == job.VerifyChecksum}
	return j
}

// inspect ends the streams of earlier runs, and then reads both sides for a kind of stream.
func (s *Sync) inspect(ctx context.Context, log cdc.Log, kind decide.StreamKind) (_ *inspection, err error) {
	in := &inspection{}
	if in.stored, err = s.o.Rounds.positions(ctx, s); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(in.stored, func(p tablesync.Position) bool { return p.Log.Stream != "" }) {
		if err := s.releaseFromOthers(ctx, log, in.stored); err != nil {
			return nil, err
		}
	}
	recaller, recalls := log.(changelog.Recaller)
	for i, t := range s.tables {
		cursor := in.stored[i].Log
		in.starts = append(in.starts, changelog.Start{Name: t.name, Shards: t.shards, From: cdc.Position(cursor.At), Seen: cdc.Position(cursor.Seen)})
		if !recalls {
			continue
		}
		earlier, _ := in.stored[i].Schema.Mark() // the zero value takes back that of an earlier inspection
		recaller.Recall(t.shards[0], earlier)
	}
	if s.o.Rounds.streamsOn() || kind == decide.EndlessStream {
		probe, _ := log.Probe(ctx) // NewLogRange says better what is wrong with the source
		in.catalog = probe.Catalogue
	}
	if in.LogRange, err = changelog.NewLogRange(ctx, log, in.starts); err != nil {
		return nil, err
	}
	for _, t := range s.tables {
		if !t.job.TakesStream() { // only a stream follows partitions
			in.Parts[t.name].Partitioning = nil
		}
	}
	return in, in.ConfirmPartitions(ctx, log, in.starts)
}

// positionReadersFor returns for how many of some tables the positions are read at the same time. Each reader needs a login,
// which costs as much as several positions.
func positionReadersFor(tables int) int { return min(1+tables/8, 4) }

// readPositions asks the target for the positions of some tables, and puts them at their indexes into stored.
func (s *Sync) readPositions(ctx context.Context, indexes []int, stored []tablesync.Position) error {
	return parallel.Each(ctx, positionReadersFor(len(indexes)), indexes, func(ctx context.Context, _, i int) error {
		err := s.withTarget(s.tables[i], func(target tablesync.Target) (err error) {
			stored[i], err = target.Position(ctx)
			return err
		})
		if reason := plugins.ReasonOf(err); plugins.ClassOf(err) != plugins.Transient && reason != plugins.ReasonAuth && reason != plugins.ReasonUnreachable {
			return nil // only this table fails, in its own run
		}
		return err
	})
}

// recallRounds sets Sync.remembered.
func (s *Sync) recallRounds(in *inspection) {
	isUnlogged := func(t table) bool { return in.Parts[t.name].Unlogged != "" }
	othersEndStream := len(s.tables) < s.tableCount || slices.ContainsFunc(s.tables, isUnlogged)
	s.remembered = map[string]decide.Remembered{}
	for _, t := range s.tables {
		known, hasPosition := s.o.Rounds.lookUp(s.digest, t.name)
		s.remembered[t.name] = decide.Remembered{HasPosition: hasPosition, IsRecordBehind: known.written != nil,
			HasChangedLately: s.o.Rounds.hasChangedLately(t.name), HasOwnRecord: t.list == t.entry, OthersEndStream: othersEndStream}
	}
}

// tellRemembered tells each table what recallRounds has found.
func (s *Sync) tellRemembered(all decide.Ways) {
	for i, t := range s.tables {
		all.Tell(i, s.remembered[t.name])
	}
}

// tellInspected tells each table the inspection. Afterwards the tables with the action Stream can share one stream.
func (s *Sync) tellInspected(ctx context.Context, in *inspection, all decide.Ways, kind decide.StreamKind) error {
	events := make([]decide.Inspected, len(s.tables))
	for i, t := range s.tables {
		e := in.stored[i].Inspected(in.Parts[t.name].TableState)
		e.Stored.IsOfJob = in.stored[i].Log.Job == s.digest
		e.Stream, e.IsAudited = kind, s.isAudited(in, i)
		e.IsRedefined = t.spec.Table != nil && t.spec.Table.IsRedefined
		events[i] = e
	}
	if needsForeignKeys := all.Inspect(events, s.tableCount); !needsForeignKeys {
		return nil
	}
	groups, err := s.linkedGroups(ctx, s.tables[all.Streamed()[0]])
	all.KeepLinkedTogether(groups)
	return err
}

// linkedGroups divides the names of all tables of the job by the foreign keys in the database of one of them.
func (s *Sync) linkedGroups(ctx context.Context, lead table) ([][]string, error) {
	var names []string
	foreignKeys := map[string][]string{}
	err := s.withApplier(ctx, lead, func(applier changelog.Applier) error {
		for _, spec := range s.o.Spec.ForTables(s.o.Tables) {
			names = append(names, spec.TableName())
			writer, err := spec.NewWriter(s.o.Registry, s.o.Run, nil, s.o.Log)
			if err != nil {
				continue // it has no usable target, so no foreign key leads to it
			}
			if _, ok := tablesync.StreamTargetOf(writer); ok {
				foreignKeys[spec.TableName()], err = applier.ForeignKeyIDs(ctx, writer)
			}
			job.Close("writer", writer, &err)
			if err != nil {
				return err
			}
		}
		return nil
	})
	return tables.Groups(names, func(name string) []string { return foreignKeys[name] }), err
}
