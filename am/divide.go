package am

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Timeouts of the questions to a plugins.Divider. A split stands still while it is divided.
const (
	estimateDeadline = 10 * time.Second
	divideDeadline   = 20 * time.Second
)

// divisionState has the splits that divisions have added to those of the plan.
type divisionState struct {
	parts   []plugins.Split // their ids follow those of the plan
	divided map[int]bool    // by id
}

// loadDivisions takes the parts of earlier generations. planned is the number of splits in the plan.
func (m *Master) loadDivisions(state *checkpoint.State, planned int) error {
	if len(state.Parts) > 0 && state.Parts[0].ID != planned {
		return fmt.Errorf("load plan: %w: the first part in the journal is split %d, the plan has %d", checkpoint.ErrCorrupt, state.Parts[0].ID, planned)
	}
	m.divisions = divisionState{parts: state.Parts, divided: map[int]bool{}}
	for _, d := range state.Divisions {
		m.divisions.divided[d.Split] = true
	}
	return nil
}

// splitCount is the number of planned splits and parts.
func (m *Master) splitCount() int { return m.splits.Len() + len(m.divisions.parts) }

// splitOf returns a planned split or a part.
func (m *Master) splitOf(id int) plugins.Split {
	if planned := m.splits.Len(); id >= planned {
		return m.divisions.parts[id-planned]
	}
	return m.splits.At(id)
}

// rowsOf returns the estimated rows of a split. It is much faster than splitOf.
func (m *Master) rowsOf(id int) int64 {
	if id < m.splits.Len() {
		return m.splits.Rows(id)
	}
	return m.splitOf(id).Rows
}

// mayDivide reports whether the job and its target allow to divide splits. With one slot the order of rows is kept.
func (m *Master) mayDivide() bool {
	keepsOrder := m.plan.KeepsOrder || plugins.TargetInfoOf(m.committer).KeepsOrder
	hasOneReader := m.plan.Kept == nil // the source could not divide the earlier rows of the target
	return m.o.Spec.Setting.Channel > 1 && hasOneReader && !m.o.Spec.Setting.KeepSplits && !keepsOrder
}

// withDivider calls ask with a new reader, if that is a plugins.Divider. No error and no panic ends the run, because
// the split can continue undivided.
func (m *Master) withDivider(ctx context.Context, ask func(plugins.Divider) error) {
	var err error
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
		if err != nil && ctx.Err() == nil {
			m.o.Log.Info("a split is not divided", "err", err)
		}
	}()
	reader, err := m.newReader()
	if err != nil {
		return
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	if divider, ok := plugins.As[plugins.Divider](reader); ok {
		err = ask(divider)
	}
}

// estimate asks the source for the rest of some splits, in the background. After an error the others count as 0.
func (m *Master) estimate(ctx context.Context, e sched.Estimate) {
	splits := make([]plugins.Split, len(e.Splits))
	for i, rest := range e.Splits {
		splits[i] = m.splitOf(rest.Split)
	}
	m.goroutines.Go(func() {
		m.withDivider(ctx, func(source plugins.Divider) error {
			for i, rest := range e.Splits {
				err := retry.Call(ctx, estimateDeadline, "estimate the rest of a split", func(ctx context.Context) error {
					rows, err := source.RowsAfter(ctx, splits[i], rest.At, rest.Read)
					if err == nil {
						e.Splits[i].Rows = rows
					}
					return err
				})
				if err != nil {
					return err
				}
			}
			return nil
		})
		m.events.put(sched.Estimated(e))
	})
}

// divide asks the source for the parts of a split, in the background.
func (m *Master) divide(ctx context.Context, e sched.Divide) {
	split := m.splitOf(e.Split)
	m.goroutines.Go(func() {
		cut := sched.Cut{Split: e.Split}
		m.withDivider(ctx, func(source plugins.Divider) error {
			return retry.Call(ctx, divideDeadline, "divide a split", func(ctx context.Context) error {
				parts, err := source.Divide(ctx, split, e.At, e.Parts)
				if err != nil || len(parts) < 2 {
					return err
				}
				if err := m.folder.AllowDivisions(ctx); err != nil {
					return err
				}
				cut.Parts = parts
				return nil
			})
		})
		m.events.put(cut)
	})
}

// journalDivision queues the record of a division.
func (m *Master) journalDivision(e sched.JournalDivision) {
	m.o.Log.Info("split divided", "split", e.Split, "parts", len(e.Parts), "first", e.Parts[0].ID)
	m.divisions.parts, m.divisions.divided[e.Split] = append(m.divisions.parts, e.Parts...), true
	faultpoint.At("divide.split.before")
	m.records.put(journalEntry{record: checkpoint.Record{Division: &checkpoint.Division{Split: e.Split, Units: e.Units, Parts: e.Parts}},
		then: sched.DivisionJournalled{Split: e.Split}, onDurable: func() { faultpoint.At("divide.split.after") }})
}

// shareSpareSlots gives each table with unfinished splits its share of the idle slots.
func (m *Master) shareSpareSlots(e sched.SpareSlots) {
	tables := 0
	for _, run := range m.tables.active {
		if run.want.Open > 0 {
			tables++
		}
	}
	if tables > 0 {
		m.tellTables(sched.SpareSlots{Slots: (e.Slots + tables - 1) / tables})
	}
}
