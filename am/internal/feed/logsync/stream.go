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
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// StreamRunner lets a slot do one attempt, and returns what that has committed. It ends the attempt when stop is closed.
type StreamRunner func(ctx context.Context, task *job.StreamTask, stop <-chan struct{}) (job.StreamState, error)

// attempt is one attempt of the stream.
type attempt struct {
	*job.StreamTask
	// members has the indexes of the tables of each cursor.
	members [][]int
}

// newAttempt gives the tables with the same list and the same cursor one entry.
func (s *Sync) newAttempt(log cdc.Log, v *survey, chosen []int) (_ *attempt, err error) {
	a := &attempt{StreamTask: &job.StreamTask{Token: strings.ToLower(rand.Text()), End: v.End, Catalogue: v.catalogue}}
	if a.Consumer, err = s.consumer(); err != nil {
		return nil, err
	}
	a.Confirms = true
	for i, t := range s.tables {
		a.Confirms = a.Confirms && (slices.Contains(chosen, i) || v.Parts[t.name].Unlogged != "")
	}
	offsetOf := func(i int) cdc.Offset {
		place, _ := log.OffsetOf(v.starts[i].From, v.End)
		return place
	}
	type group struct {
		list string
		at   tablesync.LogCursor
	}
	cursors := map[group]int{}
	for _, i := range slices.SortedStableFunc(slices.Values(chosen), func(a, b int) int { return cmp.Compare(offsetOf(a), offsetOf(b)) }) {
		t, stored := s.tables[i], v.stored[i]
		g := group{t.list, stored.Log}
		if _, exists := cursors[g]; !exists {
			cursors[g] = len(a.Cursors)
			a.Cursors = append(a.Cursors, job.StreamCursor{Name: fmt.Sprint(a.Token, nameSeparator, len(a.Cursors)), At: v.starts[i].From,
				Seen: v.starts[i].Seen, Job: g.at.Job, IsExact: g.at.IsExact})
			a.members = append(a.members, nil)
		}
		streamed := v.streamed(t, i, cursors[g])
		streamed.PlanKey = s.o.Rounds.planKey(streamed, stored)
		a.Tables = append(a.Tables, streamed)
		a.members[cursors[g]] = append(a.members[cursors[g]], i)
	}
	return a, nil
}

func (v *survey) streamed(t table, i, cursor int) job.StreamedTable {
	part, stored := v.Parts[t.name], v.stored[i]
	streamed := job.StreamedTable{Table: *t.spec.Table, Shards: t.shards, Snapshot: stored.Snapshot, Cursor: cursor, Entry: t.entry,
		State: cdc.TableState{Definition: part.Definition, Storage: part.Storage, Dependencies: part.Dependencies}}
	if v.needsMaintenance(i) {
		streamed.NeedsMaintenance, streamed.Partitions, streamed.State.Partitioning = true, stored.Partitioning, part.Partitioning
		streamed.Dropped, _ = part.Partitioning.DroppedSince(stored.Partitioning) // chooseStreamed has asked
	}
	return streamed
}

// nameSeparator follows the token in the name of a cursor.
const nameSeparator = "-"

// runAttempt leaves the tables with ordinary cursors again, and puts these into the survey. failure is that of the slot.
func (s *Sync) runAttempt(ctx context.Context, log cdc.Log, v *survey, a *attempt, stop <-chan struct{}) (state job.StreamState, failure, _ error) {
	if err := s.join(ctx, v, a); errors.Is(err, tablesync.ErrStreamFenced) {
		return state, err, nil
	} else if err != nil {
		return state, nil, err
	}
	state, failure = s.o.RunStream(ctx, a.StreamTask, stop)
	for name, why := range state.Left {
		s.o.Log.Info("the table leaves the stream", "table", name, "why", why)
	}
	for n, members := range a.members {
		for _, i := range members {
			v.stored[i].Log = tablesync.LogCursor{Stream: a.Cursors[n].Name}
		}
	}
	if ctx.Err() != nil { // the run is being killed; if this fails, the next one does it
		brief, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleWait)
		defer cancel()
		return state, nil, cmp.Or(context.Cause(ctx), s.settle(brief, v.stored))
	}
	if failure != nil {
		return state, failure, s.settleOthers(ctx, log, v.stored)
	}
	return state, nil, s.settle(ctx, v.stored)
}

const settleWait = 3 * time.Second

func (s *Sync) join(ctx context.Context, v *survey, a *attempt) error {
	return s.withApplier(ctx, s.tables[a.members[0][0]], func(applier changelog.Applier) error {
		if err := applier.Begin(ctx); err != nil {
			return err
		}
		for n, members := range a.members {
			var entries []string
			for _, i := range members {
				entries = append(entries, s.tables[i].entry)
			}
			cursor, err := s.cursorOf(applier, s.tables[members[0]], a.Cursors[n].Name, v.stored[members[0]].Log)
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

func (s *Sync) cursorOf(applier changelog.Applier, t table, name string, start tablesync.LogCursor) (tablesync.StreamCursor, error) {
	return tablesync.NewStreamCursor(applier, name, start, func(use func(plugins.Writer) error) error { return s.withWriter(t, use) })
}

// settleOthers is settle for streams that may still be running.
func (s *Sync) settleOthers(ctx context.Context, log cdc.Log, stored []tablesync.Position) error {
	if err := s.settle(ctx, stored); err != nil {
		return err
	}
	if evicter, ok := log.(changelog.Evicter); ok {
		if err := evicter.EvictStream(ctx); err != nil { // its follower ends by itself, because it is fenced
			s.o.Log.Info("an earlier stream may still read the log", "err", err)
		}
	}
	return nil
}

// settle fences the streams that some positions name, and gives those positions their cursors.
func (s *Sync) settle(ctx context.Context, stored []tablesync.Position) error {
	settled := map[string]tablesync.LogCursor{}
	for i, t := range s.tables {
		name := stored[i].Log.Stream
		if name == "" {
			continue
		}
		if _, isDone := settled[name]; !isDone {
			cursor, err := s.settleOne(ctx, t, name)
			if err != nil {
				return err
			}
			settled[name] = cursor
		}
		stored[i].Log = settled[name]
		if stored[i].WhyInvalid != "" {
			stored[i].Log = tablesync.LogCursor{}
		}
	}
	return nil
}

func (s *Sync) settleOne(ctx context.Context, t table, name string) (settled tablesync.LogCursor, err error) {
	err = s.withApplier(ctx, t, func(applier changelog.Applier) error {
		token, _, _ := strings.Cut(name, nameSeparator)
		applier.Evict(ctx, token)
		cursor, err := s.cursorOf(applier, t, name, tablesync.LogCursor{})
		if err != nil {
			return err
		}
		if err := applier.Begin(ctx); err != nil {
			return err
		}
		if settled, err = cursor.Settle(ctx); err != nil {
			return err
		}
		_, err = applier.Commit(ctx)
		return err
	})
	return settled, err
}

func (s *Sync) withApplier(ctx context.Context, t table, use func(changelog.Applier) error) error {
	return s.withWriter(t, func(w plugins.Writer) error {
		target, ok := tablesync.StreamTargetOf(w)
		if !ok {
			return &plugins.Error{Class: plugins.Bug, Err: errors.New("the record names a stream, but the writer takes none")}
		}
		applier, err := target.OpenApplier(ctx)
		if err != nil {
			return err
		}
		defer applier.Close()
		return use(applier)
	})
}

// maxFailures is how often a stream may fail before all tables get runs of their own. Those report the cause.
const maxFailures = 3

// catchUp streams as many tables as it can up to the end of the log. It returns their indexes, and the survey with that end.
func (s *Sync) catchUp(ctx context.Context, log cdc.Log) (_ *survey, streamed []int, _ error) {
	hasLeft, failures := map[string]bool{}, 0
	for {
		v, err := s.takeSurvey(ctx, log)
		if err != nil || failures == maxFailures {
			return v, nil, err
		}
		chosen, err := s.chooseStreamed(ctx, log, v, func(i int) bool { return hasLeft[s.tables[i].name] })
		if err != nil || !slices.ContainsFunc(chosen, func(i int) bool { return v.starts[i].From != v.End }) {
			return v, nil, err
		}
		a, err := s.newAttempt(log, v, chosen)
		if err != nil {
			return nil, nil, err
		}
		state, failure, err := s.runAttempt(ctx, log, v, a, nil)
		if err != nil {
			return nil, nil, err
		}
		s.isRedefined = s.isRedefined || state.IsRedefined
		for name := range state.Left {
			hasLeft[name] = true
		}
		isAtEnd := !slices.ContainsFunc(chosen, func(i int) bool { return v.stored[i].Log.At != string(v.End) })
		switch {
		case failure == nil && isAtEnd:
			s.noteStreamed(v, chosen)
			return v, chosen, nil
		case failure != nil:
			failures++
			s.o.Log.Warn("the stream has failed: "+failure.Error(), "subject", "reader")
		case len(state.Left) == 0: // its slot was wanted back, or another run has settled it
			failures++
		}
	}
}

// noteStreamed moves the parts of some tables to the end of the window.
func (s *Sync) noteStreamed(v *survey, streamed []int) {
	for _, i := range streamed {
		part := v.Parts[s.tables[i].name]
		s.wasCurrent[part.From] = true
		v.stored[i].FollowMaintenance(part.TableState)
		part.From, part.Seen = v.End, cdc.Position(v.stored[i].Log.Seen)
	}
}
