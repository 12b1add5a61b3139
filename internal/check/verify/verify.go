package verify

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say what to compare.
type Options struct {
	// Spec is the job, with decrypted secrets. Run is the run id, Plan the plan of the run.
	Spec *job.Spec
	Run  string
	Plan *job.Plan
	// Registry finds the plugins.
	Registry *plugins.Registry
	// Units are the accepted units, ordered by split and sequence number.
	Units []plugins.Manifest
	// Unreadable is the reason in the commit plan why the table cannot be compared; empty
	// if it can.
	Unreadable string
}

// Report is the result of a comparison.
type Report struct {
	// Units and Rows count what was compared. Hash is the sum of the hashes of all rows.
	Units int    `json:"units"`
	Rows  int64  `json:"rows"`
	Hash  string `json:"hash"`
	// Mismatches are the units that differ, or the whole run if it was compared as one.
	Mismatches []Mismatch `json:"mismatches"`
}

// Mismatch is a part of the run whose rows differ between journal and target.
type Mismatch struct {
	// Part is the name of the part: "unit 3 of split 0", or "the run as a whole".
	Part string `json:"part"`
	// Written is the number of rows in the journal, Found that in the target.
	Written int64 `json:"rows_written"`
	Found   int64 `json:"rows_found"`
	// Cause says why the unit could not be read back completely; empty if it could.
	Cause string `json:"cause,omitempty"`
	// Rows are rows that differ. A Report has at most MaxRows of them.
	Rows []Difference `json:"rows,omitempty"`
	// Unexplained says why Rows is empty or may be wrong; empty if Rows is right.
	Unexplained string `json:"unexplained,omitempty"`
}

// Difference is a row that one side has more often than the other side.
type Difference struct {
	// In is "source" for a row that is missing in the target, and "target" for a row
	// that the run did not write.
	In string `json:"in"`
	// Row is the row as JSON, with the columns of the target.
	Row string `json:"row"`
}

// MaxRows is the number of differing rows that a Report can have.
const MaxRows = 20

// Run compares all units of a run with its target. An error means that the comparison was
// not possible. It wraps plugins.ErrNotReadable if a comparison would prove nothing.
func Run(ctx context.Context, o Options) (*Report, error) {
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, o.Plan, nil)
	if err != nil {
		return nil, err
	}
	report := &Report{Units: len(o.Units), Mismatches: []Mismatch{}}
	can := abilities.OfWriter(writer)
	if target := can.Rereader; target != nil {
		err = o.compareUnits(ctx, target, report)
	} else if target := can.RunRereader; target != nil {
		err = o.compareWhole(ctx, target, report)
	} else {
		err = fmt.Errorf("plugin %s: %w", o.Spec.Writer.Plugin, plugins.ErrNotReadable)
	}
	if err = errors.Join(err, writer.Close()); err != nil {
		return nil, err
	}
	return report, nil
}

func (o Options) compareUnits(ctx context.Context, target plugins.Rereader, report *Report) error {
	var mu sync.Mutex
	var sum uint64
	found := make([]*Mismatch, len(o.Units))
	err := parallel.Each(ctx, max(2, runtime.GOMAXPROCS(0)), o.Units, func(ctx context.Context, i int, unit plugins.Manifest) error {
		rows, hash, err := plugins.RereadHash(ctx, target, unit, o.Plan.Target)
		name := fmt.Sprintf("unit %d of split %d", unit.Sequence, unit.Split)
		if found[i], err = compareSums(name, unit.Counters.RowsWritten, unit.Hash, rows, hash, err); err != nil {
			return fmt.Errorf("read back %s: %w", name, err)
		}
		mu.Lock()
		defer mu.Unlock()
		report.Rows += rows
		sum += hash
		return nil
	})
	if err != nil {
		return err
	}
	report.Hash = fmt.Sprintf("%016x", sum)
	left := MaxRows
	for i, m := range found {
		if m == nil {
			continue
		}
		if left > 0 {
			o.findDifferences(ctx, o.unitPart(target, i), m, left)
			left -= len(m.Rows)
		}
		report.Mismatches = append(report.Mismatches, *m)
	}
	return nil
}

func (o Options) unitPart(target plugins.Rereader, i int) part {
	return part{units: []int{i}, target: func(ctx context.Context, see visit) (err error) {
		reader, split, err := target.Reread(ctx, o.Units[i], o.Plan.Target)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, reader.Close()) }()
		w := rowReader{columns: o.Plan.Target, left: -1, visit: see}
		return w.readSplit(ctx, reader, split, "")
	}}
}

func (o Options) compareWhole(ctx context.Context, target plugins.RunRereader, report *Report) error {
	if o.Unreadable != "" {
		return unreadableError(o.Unreadable)
	}
	rows, hash, err := ReadBack(ctx, target, o.Plan.Target)
	written, sum := checkpoint.Totals(o.Units)
	all := make([]int, len(o.Units))
	for i := range all {
		all[i] = i
	}
	report.Rows, report.Hash = rows, fmt.Sprintf("%016x", hash)
	m, err := compareSums("the run as a whole", written.RowsWritten, sum, rows, hash, err)
	if m == nil || err != nil {
		return err
	}
	reader, err := target.RereadRun(ctx, o.Plan.Target)
	if err != nil {
		return err
	}
	o.findDifferences(ctx, part{units: all, settled: reader.Settled, target: func(ctx context.Context, see visit) error {
		splits, err := reader.Splits(ctx, 1)
		for i := 0; i < len(splits) && err == nil; i++ {
			w := rowReader{columns: o.Plan.Target, settled: reader.Settled, left: -1, visit: see}
			err = w.readSplit(ctx, reader, splits[i], "")
		}
		return err
	}}, m, MaxRows)
	report.Mismatches = append(report.Mismatches, *m)
	return reader.Close()
}

// compareSums returns a Mismatch if the rows or their hashes differ, and nil if they are
// equal. err is the error of reading back. It is a mismatch if a file is missing or has
// another size. compareSums returns every other error.
func compareSums(part string, written int64, sum uint64, rows int64, hash uint64, err error) (*Mismatch, error) {
	m := &Mismatch{Part: part, Written: written, Found: rows}
	switch reason := plugins.ReasonOf(err); {
	case errors.Is(err, plugins.ErrNotReadable):
		return nil, err
	case reason == plugins.ReasonMismatch || reason == plugins.ReasonGone:
		m.Cause = err.Error()
		return m, nil
	case err != nil:
		return nil, err
	case rows == written && hash == sum:
		return nil, nil
	}
	return m, nil
}

// splitOf returns the split of unit i.
func (o Options) splitOf(i int) (plugins.Split, error) {
	id := o.Units[i].Split
	at := id // a plan has its splits in the order of their ids, so the search is rare
	if at < 0 || at >= len(o.Plan.Splits) || o.Plan.Splits[at].ID != id {
		at = slices.IndexFunc(o.Plan.Splits, func(s plugins.Split) bool { return s.ID == id })
	}
	if at < 0 {
		return plugins.Split{}, fmt.Errorf("the plan has no split %d", id)
	}
	return o.Plan.Splits[at], nil
}

// start returns the position in the split at which unit i begins.
func (o Options) start(i int) plugins.Position {
	unit := o.Units[i]
	if unit.Sequence == 0 {
		return ""
	}
	before := slices.IndexFunc(o.Units, func(m plugins.Manifest) bool {
		return m.Split == unit.Split && m.Sequence == unit.Sequence-1
	})
	if before < 0 {
		return ""
	}
	return o.Units[before].Position
}

// unreadableError is the stored text of an error that has wrapped plugins.ErrNotReadable.
type unreadableError string

func (e unreadableError) Error() string { return string(e) }

func (unreadableError) Unwrap() error { return plugins.ErrNotReadable }
