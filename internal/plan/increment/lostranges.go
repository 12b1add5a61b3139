package increment

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// An SQL table may lose its newest rows and keep the older ones, as after a restore. So each run counts the rows of the target
// above the start of the last run. An upsert moves rows only upwards, and a purge takes the oldest ones, so neither lowers that
// count. Only if more than half are gone, it goes on to the run before.

const (
	// leastLostRows is the size of the smallest run whose loss is not taken for single rows that the owner has erased.
	leastLostRows = 10
	// maxCountedInTarget limits each count. maxScannedRows limits a table that is counted without an index on the column.
	maxCountedInTarget = 100_000
	maxScannedRows     = 2_000_000
	targetCountTimeout = 30 * time.Second
)

var errNotCountable = errors.New("the target does not have the increasing column in a form that can be counted")

// rowsInRange leaves out the rows that a run has written below its range, or with NULL.
func (l load) rowsInRange() int64 { return l.Rows - l.RowsLookedBack }

func (l load) isLarge() bool { return l.rowsInRange() >= leastLostRows }

// findLostRuns returns the newest runs of an expectation that have lost most rows, the oldest first. left counts the rows above
// the start of that one.
func (s *search) findLostRuns(ctx context.Context, writer *abilities.Writer, e expectation) (lost []load, left int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, targetCountTimeout)
	defer cancel()
	reader, err := s.newTargetReader(ctx, writer)
	if err != nil {
		return nil, 0, err
	}
	defer job.Close("reader", reader, &err)
	target := abilities.OfReader(reader).SQL.Shared()
	column, err := s.columnInTarget(ctx, target, e)
	if err != nil {
		return nil, 0, err
	}
	for i, l := range slices.Backward(e.runs) {
		needed := left + min((l.rowsInRange()+1)/2, maxCountedInTarget)
		count, err := target.CountAbove(ctx, column, l.From, needed)
		if err != nil {
			return nil, 0, err
		}
		if count >= needed {
			break
		}
		lost, left = e.runs[i:], count
	}
	if !slices.ContainsFunc(lost, load.isLarge) {
		return nil, 0, nil
	}
	return lost, left, nil
}

// newTargetReader returns the reader of an SQL database. Merged tables have a position each, so no one value divides their target.
func (s *search) newTargetReader(ctx context.Context, writer *abilities.Writer) (plugins.Reader, error) {
	name := s.Stream.Source.Column
	if writer.ComparableWriter == nil || s.Spec.Hides(name) || len(watermarksOf("", s.Stream)) > 1 {
		return nil, errNotCountable
	}
	table, err := s.Spec.TargetRows(s.Registry, s.Run, new(job.Plan))
	if err != nil {
		return nil, err
	}
	contents, err := writer.ComparableWriter.Contents(ctx)
	if err != nil {
		return nil, err
	}
	if len(contents.Names) > 0 && !slices.Contains(contents.Names, name) {
		return nil, errNotCountable
	}
	of := table.Setup
	return contents.NewReader(plugins.Setup{Run: of.Run, Dialect: plugins.DialectNative, Channel: 1, Zone: of.Zone, MaxRowBytes: math.MaxInt32,
		Pool: of.Pool, Log: of.Log})
}

// columnInTarget returns errNotCountable if a location could mean another value there, or if a count would take long.
func (s *search) columnInTarget(ctx context.Context, target *sqlread.Reader, e expectation) (sqlread.KeyColumn, error) {
	column, err := target.GrowingColumn(ctx, s.Stream.Source.Column)
	if err != nil {
		return column, err
	}
	was, is := e.runs[len(e.runs)-1].ColumnKind, kindName(column.Kind)
	instant, wallClock := plugins.KindTimestamp.String(), plugins.KindDatetime.String()
	isAlike := was == is && (is != instant || !target.Job.TimesAreText)
	if times := []string{instant, wallClock}; slices.Contains(times, was) && slices.Contains(times, is) {
		isAlike = (isAlike || target.Setup.Zone.String() == "UTC") && s.Spec.Setting.SessionZone == ""
	}
	if !isAlike {
		return column, errNotCountable
	}
	if e.allRows <= maxScannedRows {
		return column, nil
	}
	isIndexed, err := target.IsIndexed(ctx, column)
	if !isIndexed && err == nil {
		err = errNotCountable
	}
	return column, err
}
