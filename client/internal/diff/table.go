package diff

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// tablePair is a table and its target, with the rules of their comparison.
type tablePair struct {
	source, target tableread.Table
	// isMissing says that the target has no such table.
	isMissing bool
	// storedNames has the target's name of each column of the source. It is nil unless a job says how they are written.
	storedNames []string
	// hasFamilies says that the target's names begin with a family, which the source's names may lack.
	hasFamilies bool
	// askedKey must be on both sides. jobKey is preferred if it is.
	askedKey, jobKey []string
	// settings belong to the sync that writes the target.
	settings rowsync.Settings
	// rereads is false for files, whose single rows do not change.
	rereads bool
	// newWriter returns a writer that can read the record of the target. Either may be nil.
	newWriter func() (plugins.Writer, error)
}

// compare compares the rows of a table with those of its target, and fills in r.
func (t tablePair) compare(ctx context.Context, reporter *rowReporter, waits *followerWaits, r *Table) (err error) {
	source, target, mark := t.source, t.target, t.settings.MarkColumn()
	described := target.Names()
	if source.Sketch == nil {
		source.Columns = slices.Clone(target.Columns)
	} else if target.Sketch == nil {
		target.Columns = slices.Clone(source.Columns)
	} else if err := target.Expect(source.Columns, mark); err != nil {
		return err
	}
	o := rowdiff.Options{Mark: -1, IgnoresExtra: t.settings.Deletes == rowsync.Keep, Report: func(row rowdiff.Row) error { return reporter.report(r, row) }}
	if o.Zone, err = time.LoadLocation(source.Options.Spec.Setting.Zone); err != nil {
		return err
	}
	targetNames := t.matchedNames(source.Names(), target.Names())
	if mark != "" {
		o.Mark = indexOfName(targetNames, mark)
	}
	readNames := slices.Clone(targetNames)
	pairs := t.pairColumns(r, source.Names(), targetNames, o.Mark)
	if t.hasFamilies && t.storedNames == nil { // HBase has been asked only for the columns of the source
		r.ExtraColumns = append(r.ExtraColumns, t.otherCells(described, readNames)...)
	}
	if o.Key, err = t.chooseKey(source, target, pairs); err != nil {
		return err
	}
	for _, p := range o.Key {
		r.Key = append(r.Key, source.Columns[p[rowdiff.Source]].Name)
	}
	zones, err := target.UseColumnZones(ctx, source.Columns, pairs)
	if err != nil {
		return err
	}
	if o.CutsMicroseconds, err = target.HasOnlyMilliseconds(); err != nil {
		return err
	}
	fitSides(source, target, pairs)
	o.Values = slices.DeleteFunc(pairs, func(p rowdiff.Pair) bool { return slices.Contains(o.Key, p) })
	o.Sides = [2]rowdiff.Side{source.Compared(), target.Compared()}
	o.Sides[rowdiff.Target].Zones = zones
	o.Rereads = target.Sketch != nil && t.rereads
	proved, err := compareChecksums(ctx, [2]tableread.Table{source, target}, &o)
	if err != nil {
		return err
	}
	for side, s := range []tableread.Table{source, target} {
		finder := &rowFinder{side: s}
		defer finder.close()
		o.Sides[side].LookUp = finder.lookUp
	}
	speller := &targetSpeller{source: source, target: target}
	defer speller.close()
	o.Respell = speller.respell
	follower := &followerWatch{waits: waits, source: source, newWriter: t.newWriter}
	defer follower.close()
	o.Follower = follower
	r.Counts, err = rowdiff.Compare(ctx, o)
	r.Equal += proved.Equal
	r.Ignored += proved.Ignored
	r.Warning = reporter.op.Mask.Text(follower.warning(r.Counts))
	if r.Pending > 0 {
		r.LagSeconds = follower.lag.Round(time.Millisecond).Seconds()
	}
	switch {
	case t.isMissing:
		r.State = "missing"
	case r.Differences() > 0 || len(r.MissingColumns) > 0:
		r.State = "different"
	case r.Pending > 0:
		r.State = "behind"
	default:
		r.State = "equal"
	}
	return err
}

// matchedNames returns the names by which the columns of the target are matched. A writer with the setting family puts
// that before the names of the source.
func (t tablePair) matchedNames(source, target []string) []string {
	for i, name := range target {
		if _, qualifier, ok := strings.Cut(name, ":"); ok && t.hasFamilies && !slices.Contains(source, name) && !slices.Contains(target, qualifier) {
			target[i] = qualifier
		}
	}
	return target
}

// otherCells returns the described columns of HBase that the comparison does not read.
func (t tablePair) otherCells(described, read []string) []string {
	return slices.DeleteFunc(t.matchedNames(read, described), func(name string) bool { return name == "rowkey" || slices.Contains(read, name) })
}

// fitSides fits each side to the types that the other one has described.
func fitSides(source, target tableread.Table, pairs []rowdiff.Pair) {
	described := slices.Clone(source.Columns)
	source.Fit(rowdiff.Source, target.Columns, pairs)
	for i, c := range source.Columns {
		described[i].Untyped = c.Tagged // both sides show the types of their values, or neither does
	}
	for i := range target.Columns {
		target.Columns[i].MayHaveOffset = false // a copy writes local times there, and those of a repeated hour name no instant
	}
	target.Fit(rowdiff.Target, described, pairs)
}

// pairColumns matches columns by name, and notes those of one side only. The target's column with the index mark is left out.
func (t tablePair) pairColumns(r *Table, source, target []string, mark int) (pairs []rowdiff.Pair) {
	const taken = "\x00"
	if mark >= 0 {
		target[mark] = taken
	}
	wanted := source
	if t.storedNames != nil {
		wanted = t.storedNames
	}
	for i, name := range wanted {
		at := indexOfName(target, name)
		isFound := at >= 0 && (target[at] == name || !slices.Contains(wanted, target[at]))
		if isFound {
			target[at] = taken
		}
		switch {
		case slices.Contains(r.SkippedColumns, source[i]):
		case isFound:
			pairs = append(pairs, rowdiff.Pair{i, at})
		case t.storedNames != nil && mark >= 0 && name == t.settings.MarkColumn(): // a job delivers that column itself
		default:
			r.MissingColumns = append(r.MissingColumns, source[i])
		}
	}
	r.ExtraColumns = slices.DeleteFunc(target, func(name string) bool { return name == taken })
	return pairs
}

// chooseKey returns the key that was asked for, or the first other key whose columns both sides have.
func (t tablePair) chooseKey(source, target tableread.Table, pairs []rowdiff.Pair) ([]rowdiff.Pair, error) {
	names := source.Names()
	find := func(wanted []string) (key []rowdiff.Pair) {
		for _, name := range wanted {
			column := indexOfName(names, name)
			at := slices.IndexFunc(pairs, func(p rowdiff.Pair) bool { return p[rowdiff.Source] == column })
			if at < 0 {
				return nil
			}
			key = append(key, pairs[at])
		}
		return key
	}
	if len(t.askedKey) > 0 && len(names) > 0 && find(t.askedKey) == nil {
		return nil, apierror.Usage("--key", "name columns that both sides have", "source or target lacks a column of %q", t.askedKey)
	}
	for _, wanted := range [][]string{t.askedKey, t.jobKey, source.Key, target.Key} {
		if key := find(wanted); key != nil {
			return key, nil
		}
	}
	return nil, nil
}

// rowReporter gets the different rows of all tables.
type rowReporter struct {
	op        *operation.Op
	rows      int
	eachRow   func(table string, row rowdiff.Row) error
	reporting sync.Mutex // of eachRow
}

func (d *rowReporter) report(r *Table, row rowdiff.Row) error {
	row.Cause = d.op.Mask.Text(row.Cause)
	if len(r.Rows) < d.rows {
		r.Rows = append(r.Rows, row)
	}
	if d.eachRow == nil {
		return nil
	}
	d.reporting.Lock()
	defer d.reporting.Unlock()
	return d.eachRow(r.Table, row)
}
