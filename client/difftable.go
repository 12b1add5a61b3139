package client

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// diffSide is one table of the source or of the target.
type diffSide struct {
	options plan.Options
	// sketch is nil for a missing table, and for files that have neither rows nor columns.
	sketch  *plan.Sketch
	columns []plugins.Column
	key     []string
}

// describeSide asks for the columns and the key. spec is nil for a missing table.
func (op *operation) describeSide(ctx context.Context, spec *job.Spec) (s diffSide, err error) {
	if spec == nil {
		return s, nil
	}
	return newDiffSide(ctx, plan.Options{Spec: spec, Run: "diff", Registry: op.Registry, Log: op.Log})
}

func newDiffSide(ctx context.Context, o plan.Options) (s diffSide, err error) {
	s.options = o
	switch s.sketch, err = plan.MakeSketch(ctx, s.options); {
	case errors.Is(err, plugins.ErrNoRows), isEmptyFolder(o.Spec, err):
		return s, nil
	case err != nil:
		return s, err
	case s.sketch.TransformError != nil:
		return s, s.sketch.TransformError
	}
	s.columns = s.sketch.Plan.Columns
	s.key, err = s.sketch.PrimaryKey(ctx, s.options)
	return s, err
}

// isEmptyFolder reports whether a listed table has no files. A copy of an empty table leaves such a folder.
func isEmptyFolder(spec *job.Spec, err error) bool {
	return spec.Table != nil && errors.Is(err, filesource.ErrNoFiles)
}

// expect gives a target without a schema the columns that a sync would write.
func (s *diffSide) expect(columns []plugins.Column, mark string) error {
	if mark != "" && !slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Name == mark }) {
		columns = append(slices.Clone(columns), plugins.Column{Name: mark, Kind: plugins.KindTimestamp})
	}
	err := s.sketch.Expect(s.options, columns)
	s.columns = s.sketch.Plan.Columns
	return err
}

func (s diffSide) names() (names []string) {
	for _, c := range s.columns {
		names = append(names, c.Name)
	}
	return names
}

// fit lets the types of the other side decide how columns with guessed types are read.
func (s diffSide) fit(side int, other []plugins.Column, pairs []rowdiff.Pair) {
	types := slices.Repeat([]plugins.Column{{Kind: plugins.KindString, Nullable: true}}, len(s.columns))
	for _, p := range pairs {
		own, to := s.columns[p[side]], other[p[1-side]]
		isBase64 := side == rowdiff.Target && to.Kind == plugins.KindBytes // rowdiff decodes it
		wouldLoseCodes := own.HasCodes && textfile.IsNumeric(to.Kind)
		if staysText := own.Kind == plugins.KindString && (to.IsInferred || isBase64 || wouldLoseCodes); !staysText {
			types[p[side]] = rowdiff.Widened(to)
		}
	}
	if s.sketch != nil && s.sketch.Program != nil {
		s.sketch.Program.FitSource(s.sketch.Plan.Source, s.columns, types)
	} else {
		plugins.FitSource(s.columns, types)
	}
}

// compared returns the side for the comparison, in which the text 007 is not the number 7.
func (s diffSide) compared() rowdiff.Side {
	columns := slices.Clone(s.columns)
	for i, c := range columns {
		columns[i].KeepsSpelling = plan.HasOwnType(c) || c.HasCodes
	}
	return rowdiff.Side{Columns: columns, Read: s.read}
}

// newReader returns a reader of the side, which must have a sketch.
func (s diffSide) newReader() (plugins.Reader, error) {
	o := s.options
	return o.Spec.NewReader(o.Registry, o.Run, s.sketch.Plan, o.Log)
}

func (s diffSide) read(ctx context.Context, visit func(*plugins.Batch) error) error {
	if s.sketch == nil {
		return nil
	}
	return s.sketch.ReadAll(ctx, s.options, visit)
}

// tablePair is a table and its target, with the rules of their comparison.
type tablePair struct {
	source, target diffSide
	// isMissing says that the target has no such table.
	isMissing bool
	// storedNames has the target's name of each column of the source. It is nil unless a job says how they are written.
	storedNames []string
	// hasFamilies says that the target's names begin with a family, which the source's names may lack.
	hasFamilies bool
	// askedKey must be on both sides. jobKey is preferred if it is.
	askedKey, jobKey []string
	// settings are those of the sync that writes the target.
	settings rowsync.Settings
	// rereads is false for files, whose single rows do not change.
	rereads bool
	// newWriter returns a writer that can read the record of the target. Either may be nil.
	newWriter func() (plugins.Writer, error)
}

// compare completes r.
func (t tablePair) compare(ctx context.Context, reporter *diffReporter, waits *followerWaits, r *TableDiff) (err error) {
	source, target, mark := t.source, t.target, t.settings.MarkColumn()
	described := target.names()
	if source.sketch == nil {
		source.columns = slices.Clone(target.columns)
	} else if target.sketch == nil {
		target.columns = slices.Clone(source.columns)
	} else if err := target.expect(source.columns, mark); err != nil {
		return err
	}
	o := rowdiff.Options{Mark: -1, IgnoresExtra: t.settings.Deletes == rowsync.Keep, Report: func(row DiffRow) error { return reporter.report(r, row) }}
	if o.Zone, err = time.LoadLocation(source.options.Spec.Setting.Zone); err != nil {
		return err
	}
	targetNames := t.matchedNames(source.names(), target.names())
	if mark != "" {
		o.Mark = indexOfName(targetNames, mark)
	}
	readNames := slices.Clone(targetNames)
	pairs := t.pairColumns(r, source.names(), targetNames, o.Mark)
	if t.hasFamilies && t.storedNames == nil { // HBase has been asked only for the columns of the source
		r.ExtraColumns = append(r.ExtraColumns, t.otherCells(described, readNames)...)
	}
	if o.Key, err = t.chooseKey(source, target, pairs); err != nil {
		return err
	}
	for _, p := range o.Key {
		r.Key = append(r.Key, source.columns[p[rowdiff.Source]].Name)
	}
	zones, err := target.useColumnZones(ctx, source.columns, pairs)
	if err != nil {
		return err
	}
	if o.CutsMicroseconds, err = target.hasOnlyMilliseconds(); err != nil {
		return err
	}
	fitSides(source, target, pairs)
	o.Values = slices.DeleteFunc(pairs, func(p rowdiff.Pair) bool { return slices.Contains(o.Key, p) })
	o.Sides = [2]rowdiff.Side{source.compared(), target.compared()}
	o.Sides[rowdiff.Target].Zones = zones
	o.Rereads = target.sketch != nil && t.rereads
	proved, err := compareChecksums(ctx, [2]diffSide{source, target}, &o)
	if err != nil {
		return err
	}
	for side, s := range []diffSide{source, target} {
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
	r.DiffCounts, err = rowdiff.Compare(ctx, o)
	r.Equal += proved.Equal
	r.Ignored += proved.Ignored
	r.Warning = reporter.op.Mask.Text(follower.warning(r.DiffCounts))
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
func fitSides(source, target diffSide, pairs []rowdiff.Pair) {
	described := slices.Clone(source.columns)
	source.fit(rowdiff.Source, target.columns, pairs)
	for i, c := range source.columns {
		described[i].Untyped = c.Tagged // both sides show the types of their values, or neither does
	}
	for i := range target.columns {
		target.columns[i].MayHaveOffset = false // a copy writes local times there, and those of a repeated hour name no instant
	}
	target.fit(rowdiff.Target, described, pairs)
}

// pairColumns matches columns by name, and notes those of one side only. The target's column with the index mark is left out.
func (t tablePair) pairColumns(r *TableDiff, source, target []string, mark int) (pairs []rowdiff.Pair) {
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
func (t tablePair) chooseKey(source, target diffSide, pairs []rowdiff.Pair) ([]rowdiff.Pair, error) {
	names := source.names()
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
		return nil, usageError("--key", "name columns that both sides have", "source or target lacks a column of %q", t.askedKey)
	}
	for _, wanted := range [][]string{t.askedKey, t.jobKey, source.key, target.key} {
		if key := find(wanted); key != nil {
			return key, nil
		}
	}
	return nil, nil
}

// diffReporter gets the different rows of all tables.
type diffReporter struct {
	op        *operation
	rows      int
	eachRow   func(table string, row DiffRow) error
	reporting sync.Mutex // of eachRow
}

func (d *diffReporter) report(r *TableDiff, row DiffRow) error {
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
