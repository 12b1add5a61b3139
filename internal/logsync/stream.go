package logsync

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// StreamRunner lets a slot do one attempt, and returns what that has committed. It ends the attempt when stop is closed.
type StreamRunner func(ctx context.Context, task *job.StreamTask, stop <-chan struct{}) (job.StreamState, error)

// maxFailures is how often a stream may fail before all tables get runs of their own. Those report the cause.
const maxFailures = 3

// catchUp streams as many tables as it can up to the end of the log. It returns the inspection with that end.
func (s *Sync) catchUp(ctx context.Context, log cdc.Log, all decide.Ways) (*inspection, error) {
	for failures := 0; ; {
		in, err := s.inspect(ctx, log, decide.StreamToEnd)
		if err != nil {
			return nil, err
		}
		s.recallRounds(in)
		s.tellRemembered(all)
		kind := decide.StreamToEnd
		if failures == maxFailures {
			kind = decide.NoStreamOffered
		}
		err = s.tellInspected(ctx, in, all, kind)
		streamed := all.Streamed()
		if err != nil || !slices.ContainsFunc(streamed, func(i int) bool { return in.starts[i].From != in.End }) {
			return in, err
		}
		a, err := s.newAttempt(log, in, all)
		if err != nil {
			return nil, err
		}
		state, failure, err := s.runAttempt(ctx, log, in, all, a, nil)
		if err != nil {
			return nil, err
		}
		isAtEnd := !slices.ContainsFunc(streamed, func(i int) bool { return in.stored[i].Log.At != string(in.End) })
		switch {
		case failure == nil && isAtEnd:
			s.noteStreamed(in, all, streamed)
			return in, nil
		case failure != nil:
			failures++
			s.logFailure(failure)
		case len(state.Left) == 0: // its slot was wanted back, or another run has released its tables
			failures++
		}
	}
}

// logFailure warns of a stream that has failed. It is no fault that another run, such as that of a cut-over, takes its tables.
func (s *Sync) logFailure(failure error) {
	if errors.Is(failure, tablesync.ErrStreamFenced) {
		s.o.Log.Info("the stream has ended: " + failure.Error())
		return
	}
	s.o.Log.Warn("the stream has failed: "+failure.Error(), "subject", "reader")
}

// noteStreamed moves the parts of some tables to the end of the log range.
func (s *Sync) noteStreamed(in *inspection, all decide.Ways, streamed []int) {
	for _, i := range streamed {
		part := in.Parts[s.tables[i].name]
		s.wasCurrent[part.From] = true
		if all[i].Action.Maintenance != nil { // only then has the stream stored the new digests
			in.stored[i].FollowMaintenance(part.TableState)
		}
		part.From, part.Seen = in.End, cdc.Position(in.stored[i].Log.Seen)
		all.Tell(i, decide.Streamed{})
	}
}

// attempt is one attempt of the stream.
type attempt struct {
	*job.StreamTask
	// members has the indexes of the tables of each cursor.
	members [][]int
	// indexes has the index of each of StreamTask.Tables.
	indexes []int
}

// nameSeparator follows the token in the name of a cursor.
const nameSeparator = "-"

// newAttempt takes the tables with the action Stream. Those with the same list of records and the same position share a cursor.
func (s *Sync) newAttempt(log cdc.Log, in *inspection, all decide.Ways) (_ *attempt, err error) {
	a := &attempt{StreamTask: &job.StreamTask{Token: strings.ToLower(rand.Text()), End: in.End, Catalogue: in.catalog}}
	if a.Consumer, err = s.consumer(); err != nil {
		return nil, err
	}
	a.Confirms = true
	for i, t := range s.tables {
		a.Confirms = a.Confirms && (all[i].Action.Do == decide.Stream || in.Parts[t.name].Unlogged != "")
	}
	offsetOf := func(i int) cdc.Offset {
		offset, _ := log.OffsetOf(in.starts[i].From, in.End)
		return offset
	}
	type group struct {
		list string
		at   tablesync.LogCursor
	}
	cursors := map[group]int{}
	oldestFirst := slices.SortedStableFunc(slices.Values(all.Streamed()), func(a, b int) int { return cmp.Compare(offsetOf(a), offsetOf(b)) })
	for _, i := range oldestFirst {
		t, stored := s.tables[i], in.stored[i]
		g := group{t.list, stored.Log}
		if _, exists := cursors[g]; !exists {
			cursors[g] = len(a.Cursors)
			a.Cursors = append(a.Cursors, job.StreamCursor{Name: fmt.Sprint(a.Token, nameSeparator, len(a.Cursors)), At: in.starts[i].From,
				Seen: in.starts[i].Seen, Job: g.at.Job, IsExact: g.at.IsExact})
			a.members = append(a.members, nil)
		}
		streamed := s.streamedTable(t, in.Parts[t.name], stored, all[i].Action.Maintenance)
		streamed.Cursor = cursors[g]
		a.Tables, a.indexes = append(a.Tables, streamed), append(a.indexes, i)
		a.members[cursors[g]] = append(a.members[cursors[g]], i)
	}
	return a, nil
}

// streamedTable describes a table for the slot. maintenance is nil unless its partitions have changed.
func (s *Sync) streamedTable(t table, part *changelog.Part, stored tablesync.Position, maintenance *decide.Maintenance) job.StreamedTable {
	streamed := job.StreamedTable{Table: *cmp.Or(t.spec.Table, new(job.Table)), Shards: t.shards, Snapshot: stored.Snapshot, Entry: t.entry,
		State: cdc.TableState{Definition: part.Definition, Storage: part.Storage, Dependencies: part.Dependencies}}
	if r := s.o.Rounds; r != nil {
		streamed.PlanKey = fmt.Sprint(r.began.UnixNano(), stored.Compared.UnixNano(), stored.Fingerprint, stored.DirtyRows != nil,
			part.Definition, part.Storage, part.Dependencies)
	}
	if maintenance != nil {
		streamed.NeedsMaintenance, streamed.Dropped = true, maintenance.Dropped
		streamed.Partitions, streamed.State.Partitioning = stored.Partitioning, part.Partitioning
	}
	return streamed
}

// runAttempt leaves the tables with ordinary cursors again, and puts these into the inspection. failure says why the slot has failed.
func (s *Sync) runAttempt(ctx context.Context, log cdc.Log, in *inspection, all decide.Ways, a *attempt, stop <-chan struct{}) (state job.StreamState, failure, _ error) {
	for _, i := range a.indexes {
		s.o.Rounds.Forget(s.tables[i].name)
	}
	if err := s.join(ctx, in, a); errors.Is(err, tablesync.ErrStreamFenced) {
		return state, err, nil
	} else if err != nil {
		return state, nil, err
	}
	began := time.Now()
	state, failure = s.o.RunStream(ctx, a.StreamTask, stop)
	s.hasSeenDDL = s.hasSeenDDL || state.IsRedefined
	for name := range state.Tables {
		s.o.Rounds.noteChanged(name)
	}
	for n, members := range a.members {
		for _, i := range members {
			in.stored[i].Log = tablesync.LogCursor{Stream: a.Cursors[n].Name}
			if why, hasLeft := state.Left[s.tables[i].name]; hasLeft {
				s.o.Log.Info("the table leaves the stream", "table", s.tables[i].name, "why", why)
				all.Tell(i, decide.LeftStream{Why: decide.Because(decide.StreamRefused, why)})
			}
		}
	}
	if ctx.Err() != nil { // the run is being killed; if this fails, the next one does it
		brief, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseWait)
		defer cancel()
		return state, nil, cmp.Or(context.Cause(ctx), s.release(brief, in.stored))
	}
	if failure != nil {
		err := s.releaseFromOthers(ctx, log, in.stored)
		// Another run ends the sessions of the stream that it releases, so the stream may see only a broken connection.
		wasReleased := err == nil && !slices.ContainsFunc(a.indexes, func(i int) bool { return in.stored[i].Log.At != "" })
		switch {
		case state.IsFenced:
			failure = tablesync.ErrStreamFenced
		case wasReleased:
			failure = fmt.Errorf("%w: %w", tablesync.ErrStreamFenced, failure)
		}
		return state, failure, err
	}
	err := s.release(ctx, in.stored)
	if err == nil {
		err = s.noteAudits(ctx, in, a, state)
	}
	if err == nil && time.Since(began) < rememberFor {
		s.rememberStreamed(in, all)
	}
	return state, nil, err
}

const releaseWait = 3 * time.Second

// rememberStreamed notes the positions of the tables that have stayed in the stream, and whose partitions are the same.
func (s *Sync) rememberStreamed(in *inspection, all decide.Ways) {
	for _, i := range all.Streamed() {
		if stored := in.stored[i]; stored.Log.At != "" && all[i].Action.Maintenance == nil {
			s.o.Rounds.remember(s.digest, s.tables[i].name, knownPosition{Position: stored})
		}
	}
}

// join gives the tables to the stream, in one transaction.
func (s *Sync) join(ctx context.Context, in *inspection, a *attempt) error {
	return s.withApplier(ctx, s.tables[a.members[0][0]], func(applier changelog.Applier) error {
		if err := applier.Begin(ctx); err != nil {
			return err
		}
		for n, members := range a.members {
			var entries []string
			for _, i := range members {
				entries = append(entries, s.tables[i].entry)
			}
			cursor, err := s.cursorOf(applier, s.tables[members[0]], a.Cursors[n].Name, in.stored[members[0]].Log)
			if err != nil {
				return err
			}
			if err := cursor.Join(ctx, entries); err != nil {
				return err
			}
		}
		_, err := applier.Commit(ctx)
		return err
	})
}
