package logsync

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file answers the questions of a cut-over about the log, outside of a run.

// Positions has the stored position of each table, by its name in the run.
type Positions map[string]tablesync.Position

// Digest identifies the job in the positions that it has stored.
func (s *Sync) Digest() string { return s.digest }

// States describes the tables in the source, by their names in the run. It fails if the source lacks a setting or a
// privilege for its log. The advice in that error leaves out the tables that must stay outside of the log.
func (s *Sync) States(ctx context.Context, staysOutside map[string]bool) (states map[string]cdc.TableState, _ error) {
	err := s.withLog(ctx, func(log cdc.Log) (err error) {
		var all []cdc.Table
		for _, t := range s.tables {
			if !staysOutside[t.name] {
				all = append(all, t.shards...)
			}
		}
		if err := changelog.RefusalOf(log.Check(ctx, all)); err != nil {
			return err
		}
		states, err = s.inspectByName(ctx, log)
		return err
	})
	return states, err
}

func (s *Sync) inspectByName(ctx context.Context, log cdc.Log) (map[string]cdc.TableState, error) {
	var shards [][]cdc.Table
	for _, t := range s.tables {
		shards = append(shards, t.shards)
	}
	list, err := changelog.InspectShards(ctx, log, shards)
	states := map[string]cdc.TableState{}
	for i, state := range list {
		states[s.tables[i].name] = state
	}
	return states, err
}

// DroppedColumns returns the columns that the source has lost since the positions of their tables, by the names in the run.
func (s *Sync) DroppedColumns(ctx context.Context, stored Positions) (map[string][]string, error) {
	dropped := map[string][]string{}
	err := s.withLog(ctx, func(log cdc.Log) error {
		states, err := s.inspectByName(ctx, log)
		for name, state := range states {
			dropped[name] = stored[name].Schema.ColumnsMissingIn(state)
		}
		return err
	})
	return dropped, err
}

// End returns the end of the log, and makes the source keep its log from there on.
func (s *Sync) End(ctx context.Context) (end cdc.Position, _ error) {
	err := s.withLog(ctx, func(log cdc.Log) (err error) {
		end, err = log.End(ctx)
		return err
	})
	return end, err
}

// startsAt returns the tables that have a position in the log.
func (s *Sync) startsAt(stored Positions, states map[string]cdc.TableState) (starts []changelog.Start) {
	for _, t := range s.tables {
		if cursor := stored[t.name].Log; cursor.At != "" && states[t.name].Unlogged == "" {
			starts = append(starts, changelog.Start{Name: t.name, Shards: t.shards, From: cdc.Position(cursor.At), Seen: cdc.Position(cursor.Seen)})
		}
	}
	return starts
}

// ChangedTables returns the names of the tables with a position whose rows or definitions have changed after it.
func (s *Sync) ChangedTables(ctx context.Context, stored Positions) (changed []string, _ error) {
	err := s.withLog(ctx, func(log cdc.Log) error {
		states, err := s.inspectByName(ctx, log)
		if err != nil {
			return err
		}
		end, err := log.End(ctx)
		if err != nil {
			return err
		}
		for name, state := range states {
			if p := stored[name]; p.Log.At != "" && (state.Unlogged != "" || !p.HasSource(state)) {
				changed = append(changed, name)
			}
		}
		writes, err := changelog.FindWrites(ctx, log, s.startsAt(stored, states), end, false)
		changed = append(changed, writes.Tables...)
		return err
	})
	return slices.Compact(slices.Sorted(slices.Values(changed))), err
}

// Lag returns the age of the oldest change that the target is missing. It changes nothing, and disturbs no follower.
// readPositions asks the target.
func (s *Sync) Lag(ctx context.Context, readPositions func() (Positions, error)) (lag time.Duration, _ error) {
	err := s.withLog(ctx, func(log cdc.Log) error {
		observer, ok := log.(changelog.Observer)
		if !ok {
			return &plugins.Error{Class: plugins.Permanent, Err: errNoObserver}
		}
		states, err := s.inspectByName(ctx, log)
		if err != nil {
			return err
		}
		slots, hasSlots := log.(changelog.SlotObserver)
		if hasSlots {
			if err := slots.AskForPosition(ctx); err != nil {
				return err
			}
		}
		stored, err := readPositions()
		starts := s.startsAt(stored, states)
		if err != nil || len(starts) == 0 {
			return err
		}
		head, err := observer.Head(ctx)
		if err != nil {
			return err
		}
		if hasSlots {
			oldest := slices.MinFunc(starts, func(a, b changelog.Start) int { return slots.TimeOf(a.From).Compare(slots.TimeOf(b.From)) }).From
			if isBorrowed, err := slots.BorrowSlot(ctx, oldest, head); !isBorrowed { // a follower has the slot, and has just stored its position
				lag = time.Since(slots.TimeOf(oldest))
				return err
			}
		}
		writes, err := changelog.FindWrites(ctx, log, starts, head, true)
		if !writes.Oldest.IsZero() {
			lag = time.Since(writes.Oldest)
		}
		return err
	})
	return max(lag, 0), err
}

var errNoObserver = errors.New("the log of this source cannot be read beside its follower")
