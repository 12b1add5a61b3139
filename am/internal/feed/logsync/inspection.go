package logsync

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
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

// ways has the state machine of each of Sync.tables, and its newest action. It outlasts an inspection, so that a table which
// has left the stream stays outside.
type ways []way

type way struct {
	decide.Table
	action decide.Action
}

func (s *Sync) newWays() ways {
	all := make(ways, len(s.tables))
	for i, t := range s.tables {
		settings := tablesync.JobOf(t.spec, t.settings)
		settings.RetriesBefore = s.o.Rounds.retriesBefore(s.began)
		if t.isTopic {
			settings.Kind = decide.Topic
		}
		all[i].Table = decide.New(settings)
	}
	return all
}

// tell passes an event to the state machine of a table.
func (w ways) tell(i int, e decide.Event) { w[i].Table, w[i].action = decide.Decide(w[i].Table, e) }

// streamed returns the indexes of the tables that the stream gets.
func (w ways) streamed() (indexes []int) {
	for i := range w {
		if w[i].action.Do == decide.Stream {
			indexes = append(indexes, i)
		}
	}
	return indexes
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
		if !s.offersStream(t) { // only a stream follows partitions
			in.Parts[t.name].Partitioning = nil
		}
	}
	return in, in.ConfirmPartitions(ctx, log, in.starts)
}

// positionReaders is the number of tables whose positions are read at the same time.
const positionReaders = 4

// readPositions asks the target for the positions of some tables, and puts them at their indexes into stored.
func (s *Sync) readPositions(ctx context.Context, indexes []int, stored []tablesync.Position) error {
	return parallel.Each(ctx, positionReaders, indexes, func(ctx context.Context, _, i int) error {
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

// offersStream reports whether the job and the target of a table have a stream.
func (s *Sync) offersStream(t table) bool {
	setting := s.o.Spec.Setting
	return t.database != "" && s.o.RunStream != nil && setting.Consistency != plugins.ConsistencySnapshot && setting.Verify != job.VerifyChecksum
}

// findResting sets Sync.isResting. A table with a record of its own costs several requests when it joins or leaves a stream.
// If some other table ends the stream in each round, a follower offers it only to those that have changed lately.
func (s *Sync) findResting(in *inspection) {
	endsEachRound := len(s.tables) < s.tableCount || slices.ContainsFunc(s.tables, func(t table) bool { return in.Parts[t.name].Unlogged != "" })
	s.isResting = map[string]bool{}
	for _, t := range s.tables {
		known, isRemembered := s.o.Rounds.lookUp(s.digest, t.name)
		isQuiet := isRemembered && endsEachRound && !s.o.Rounds.hasChangedLately(t.name)
		s.isResting[t.name] = t.list == t.entry && (isQuiet || known.written != nil)
	}
}

// offerStream tells each table the inspection. Afterwards the tables with the action Stream can share one stream.
func (s *Sync) offerStream(ctx context.Context, in *inspection, all ways, kind decide.StreamKind) error {
	for i, t := range s.tables {
		e := in.stored[i].Inspected(in.Parts[t.name].TableState)
		// The only table of a job is never idle without a stream, so each run has its preSql and its verification.
		e.Stored.IsOfJob = in.stored[i].Log.Job == s.digest && (s.o.Spec.HasTables() || s.offersStream(t))
		if t.spec.Table != nil && t.spec.Table.IsRedefined { // only a run brings an index or a check
			e.Stored.IsOfJob = false
		}
		if s.offersStream(t) && !s.isResting[t.name] {
			e.Stream = kind
		}
		e.IsAudited = kind != decide.NoStreamOffered && s.isAudited(in, i)
		all.tell(i, e)
	}
	streamed := all.streamed()
	for _, i := range streamed {
		if s.tables[i].database != s.tables[streamed[0]].database {
			all.tell(i, decide.LeftStream{Why: decide.Because(decide.NoStream, "the stream writes into another database")})
		}
	}
	return s.keepLinkedTogether(ctx, all)
}

// keepLinkedTogether takes the tables out of the stream that foreign keys link to a table outside. They commit with its run.
func (s *Sync) keepLinkedTogether(ctx context.Context, all ways) error {
	streamed := all.streamed()
	if len(streamed) == 0 || len(streamed) == s.tableCount {
		return nil
	}
	indexOf := map[string]int{}
	for _, i := range streamed {
		indexOf[s.tables[i].name] = i
	}
	groups, err := s.linkedGroups(ctx, s.tables[streamed[0]])
	for _, group := range groups {
		outside := slices.IndexFunc(group, func(name string) bool {
			_, isStreamed := indexOf[name]
			return !isStreamed
		})
		for _, name := range group {
			if i, isStreamed := indexOf[name]; isStreamed && outside >= 0 {
				all.tell(i, decide.LeftStream{Why: decide.Because(decide.Linked, "foreign keys link it to "+group[outside])})
			}
		}
	}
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
			if job.Close("writer", writer, &err); err != nil {
				return err
			}
		}
		return nil
	})
	return tables.Groups(names, func(name string) []string { return foreignKeys[name] }), err
}
