package increment

import (
	"context"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// An upsert looks back for the rows that its position has passed. It writes only those that are new or changed in the
// source, because the owner of the target may have erased or edited the others. So each plan takes the digests of the rows
// that the next look-back will cover, and the commit stores them with the position (job.KnownRows).

// LookBack describes an upsert that may look back.
type LookBack struct {
	Spec     *job.Spec
	Plan     *job.Plan
	Database *sqlread.Reader
	// Key names the columns of the upsert's key.
	Key []string
	// MayRepeatKeys says that a late row may be older than a known row with its key. The run must then read both.
	MayRepeatKeys bool
	// IsPreview says that no run follows the plan, so no row is read for it.
	IsPreview bool
	// Log may be nil.
	Log *slog.Logger
}

// MayLookBack reports whether the run upserts into the target that has the rows of the last run. start may be nil.
func (start *StartPoint) MayLookBack() bool {
	return start != nil && start.late != nil && start.late.mayLookBack
}

// IsUniqueInLookBack reports whether a column would repeat no value in a run that looks back. It follows MayLookBack.
func (start *StartPoint) IsUniqueInLookBack(ctx context.Context, database *sqlread.Reader, column string) (bool, error) {
	back, err := start.lookBackRange(ctx, database)
	if err != nil {
		return false, err
	}
	return database.IsUniqueWithLookBack(ctx, back, column)
}

// lookBackRange keeps the range of the known rows, unless the job names a distance. A number of rows would reach further
// down after a delete.
func (start *StartPoint) lookBackRange(ctx context.Context, database *sqlread.Reader) (sqlread.LocationRange, error) {
	if known := start.late.known; known != nil && database.Job.LookBack == "" {
		return sqlread.LocationRange{From: known.From, Until: known.Until}, nil
	}
	return database.LookBackBelow(ctx, start.Location, start.late.floor)
}

// ReadLateRows lets a reader also read the late rows. The reader has found the end of the plan's range.
func (start *StartPoint) ReadLateRows(ctx context.Context, l LookBack) error {
	if l.Spec.FailsOnEmpty && l.Spec.Table == nil && l.Plan.Until == l.Plan.StartLocation { // old rows must not hide that none is new
		return nil
	}
	// The digests come first. A row that commits between the two steps is then read twice, and not missed.
	next, columns := l.newKnownRows()
	back, err := l.Database.LookBackBelow(ctx, l.Plan.Until, start.late.floor)
	if err != nil || l.IsPreview {
		return err
	}
	next.From, next.Until = back.From, back.Until
	if err := l.Database.VisitLookBack(ctx, back, columns, func(_ int, d rowdigest.Digest) { next.Add(d) }); err != nil {
		return err
	}
	l.Plan.KnownRows = next
	rows, isExact, err := start.addLateRows(ctx, l, columns)
	l.Plan.Increment.RowsLookedBack = rows
	if rows > 0 && !isExact {
		weaker.Report(l.Log, weaker.RewrittenRows)
	}
	return err
}

// addLateRows returns how many rows it has added to the run. Without isExact, earlier runs may have read some of them.
func (start *StartPoint) addLateRows(ctx context.Context, l LookBack, columns rowdigest.Columns) (rows int64, isExact bool, _ error) {
	back, err := start.lookBackRange(ctx, l.Database)
	if err != nil {
		return 0, false, err
	}
	known, next := start.late.known, l.Plan.KnownRows
	if known == nil || known.Key != next.Key {
		if isAsRead, err := start.isAsRead(ctx, l.Database, back); err != nil {
			return 0, false, err
		} else if isAsRead {
			back.From = back.Until // no count covers the rows with NULL
		}
		rows, err = l.Database.LookBackAtAll(ctx, back)
		return rows, start.Location == "", err
	}
	set := known.Set
	if known.Values != next.Values { // a new column is no change of a row
		set, columns.Values = set.WithoutValues(), nil
	}
	rows, err = l.Database.LookBackAtChanged(ctx, back, set, columns)
	if err == nil && rows > 0 && l.MayRepeatKeys {
		rows, err = l.Database.LookBackAtAll(ctx, back)
		return rows, false, err
	}
	isWider := watermarksOf(known.From, start.Stream).exceeds(watermarksOf(back.From, start.Stream))
	return rows, !set.IsGrouped && !isWider, err
}

// isAsRead stands in for the known rows. It reports whether each range that a look-back touches still has as many rows as
// its run has read. An update can hide a late row from that count, so it does not satisfy a job that names a distance.
func (start *StartPoint) isAsRead(ctx context.Context, database *sqlread.Reader, back sqlread.LocationRange) (bool, error) {
	if database.Job.LookBack != "" {
		return false, nil
	}
	var runs []load
	var ranges []sqlread.LocationRange
	for _, l := range start.late.recent {
		if l.inTarget && l.Until != l.From && l.until.exceeds(watermarksOf(back.From, start.Stream)) {
			runs, ranges = append(runs, l.load), append(ranges, l.rows)
		}
	}
	if len(runs) == 0 || len(runs) > maxRunsInLookBack {
		return false, nil
	}
	counts, err := database.CountRanges(ctx, ranges)
	for i, count := range counts {
		l := runs[i]
		if l.RowsRead == 0 { // weft 0.7.0 has counted only the written rows, and its jobs have never looked back
			if count > l.Rows {
				return false, nil
			}
		} else if count != l.RowsRead-l.RowsLookedBack { // rows that have left the range may hide a late one
			return false, nil
		}
	}
	return true, err
}

// maxRunsInLookBack limits the query of isAsRead.
const maxRunsInLookBack = 200

// newKnownRows chooses the columns of the digests. The key has the increasing column, so that an update which raises it
// counts without the other values. If the key of the upsert is computed, all columns stand for it.
func (l LookBack) newKnownRows() (_ *job.KnownRows, columns rowdigest.Columns) {
	source, database := l.Database.Setup.Columns, l.Database.Job
	isComputed := slices.ContainsFunc(l.Key, func(name string) bool {
		return !slices.ContainsFunc(source, func(c plugins.Column) bool { return c.Name == name })
	})
	known := &job.KnownRows{}
	var key, values []any
	for i, c := range source {
		if c.Constant != nil { // it may have the day of the run
			continue
		}
		shape := []any{c.Name, c.Kind.String(), c.Scale}
		if isComputed || slices.Contains(l.Key, c.Name) || database.SameName(c.Name, database.IncrementName()) {
			columns.Key, key = append(columns.Key, i), append(key, shape)
			known.HasHiddenKey = known.HasHiddenKey || l.Spec.Hides(c.Name)
		}
		if !l.Spec.Hides(c.Name) {
			columns.Values, values = append(columns.Values, i), append(values, shape)
		}
	}
	known.Key, known.Values = checkpoint.Digest(key...), checkpoint.Digest(values...)
	return known, columns
}

// findKnownRows returns what the last run has stored for the look-back of this one; nil if there is nothing.
func (s *search) findKnownRows() *job.KnownRows {
	for _, p := range s.positions {
		if p.Stream != nil && s.isOwn(p.Stream) && p.KnownRows != nil && p.KnownRows.Until == s.Location {
			return p.KnownRows
		}
	}
	return nil
}

// limitKnownRows leaves the known rows of the newest positions in a ledger, as far as they fit the size of one set.
func limitKnownRows(list []ledgerPosition) {
	room := rowdigest.MaxDigests
	for i, p := range slices.Backward(list) {
		if p.KnownRows == nil {
			continue
		}
		room -= len(p.KnownRows.Digests)
		if room < 0 {
			list[i].KnownRows = nil
		}
	}
}
