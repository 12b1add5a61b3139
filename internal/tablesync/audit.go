package tablesync

import (
	"cmp"
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

// The state of the audit stands in the record beside the position, so that it outlasts an invalid one.

// HasNoKey is the audit.State.NoRanges of a table without a key.
const HasNoKey = "it has no key"

// ScheduleOf returns the schedule of the audit of a table that is synced by log.
func ScheduleOf(spec *job.Spec, settings rowsync.RecentSettings) audit.Schedule {
	if spec.IsOfCutover { // the cut-over proves the tables itself
		settings.CompareEvery = audit.Never
	}
	return audit.NewSchedule(spec.Name+"/"+spec.TableName(), settings.CompareEvery, settings.OnGap == rowsync.FailOnGap)
}

// auditState completes the stored state by what the last comparison has found.
func (r record) auditState() audit.State {
	state := r.Audit
	if p := r.Position; p != nil && p.Compared.After(state.Proved) {
		state = state.ProvedByComparison(p.Compared)
	}
	state.Size = cmp.Or(state.Size, r.Rows)
	return state
}

// SetAudit gives the state that a sync by log stores with its claim. isFirst says that the table has never had a position.
func (p *Planner) SetAudit(isFirst, compares bool) {
	state := p.record.Audit
	if p.base != nil {
		state = p.base.Audit
	}
	state.Repairs = state.Repairs || isFirst
	if compares {
		state = state.WithoutPass() // the position of a run that has succeeded has the time of its proof
	}
	state.NoRanges = ""
	if p.Key() == nil {
		state.NoRanges = HasNoKey
	}
	p.plan.Audit = state
}

// StoreAudit stores the state of a table in the transaction of its stream.
func StoreAudit(ctx context.Context, cursor StreamCursor, entry string, state audit.State) error {
	return cursor.edit(ctx, entry, func(r *record) { r.Audit = state })
}

// StoreAudit stores the state of a table that no stream has. It leaves a table alone that another run has taken meanwhile.
func (t Target) StoreAudit(ctx context.Context, state audit.State) error {
	return t.update(ctx, func(r *loadedRecord) error {
		if r.Position != nil && r.Position.Log.Stream == "" && !r.IsUnfinished {
			r.Audit = state
		}
		return nil
	})
}

// AddRepairedDrift counts rows that a comparison has repaired. It counts none under a filter, which may depend on the time.
func (t Target) AddRepairedDrift(ctx context.Context, rows int64) (state audit.State, isAdded bool, _ error) {
	err := t.update(ctx, func(r *loadedRecord) error {
		if isAdded = r.Position != nil && r.Position.Log.Stream == "" && !r.IsUnfinished && !r.IsFiltered; isAdded {
			r.Audit.Drifted += rows
			r.Audit.Repaired += rows
			r.Audit.LastDrift = time.Now().UTC()
		}
		state = r.auditState()
		return nil
	})
	return state, isAdded, err
}
