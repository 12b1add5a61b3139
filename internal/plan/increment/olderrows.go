package increment

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

// A row may commit later than an upsert looks back. So each plan also notes what the source has below the look-back
// (job.OlderRows), and the next plan compares the source with that:
//
//	the newest rows there   have a mark each. A row without one is late, and the run writes it.
//	the other rows          are counted for each of the last runs. A range that has grown refuses the run.
//
// A count alone would not do, because an updated row leaves its range and so hides a late one. Neither check looks at the
// target, so a row that its owner has erased stays erased.

// olderRows is that check in one plan.
type olderRows struct {
	LookBack
	start *StartPoint
	// key has the columns of the upsert's key in the source. It is nil if no mark can stand for a row.
	key []int
	// last is nil unless the last run has noted rows that this run can compare.
	last, next *job.OlderRows
	// grown are the ranges that have more rows than the last run has counted.
	grown []grownRange
}

// noteOlderRows sets the plan's KnownRows.Older, and counts the ranges. back is the look-back of this run.
func (start *StartPoint) noteOlderRows(ctx context.Context, l LookBack, back sqlread.LocationRange, key []int) (*olderRows, error) {
	known := l.Plan.KnownRows
	o := &olderRows{LookBack: l, start: start, next: &job.OlderRows{From: known.From}}
	if known.KeyNames != nil {
		o.key = key
	}
	o.next.Shape = o.shape()
	if last := start.late.known; last != nil && last.Older != nil && last.Older.Shape == o.next.Shape && start.selectsNoMoreThan(last) {
		o.last = last.Older
	}
	known.Older = o.next
	if err := o.takeMarks(ctx); err != nil {
		return nil, err
	}
	return o, o.count(ctx, back)
}

// shape changes with all that could give an unchanged row another mark.
func (o *olderRows) shape() string {
	parts := []any{o.Plan.KnownRows.Key, o.key == nil, o.Spec.Setting.Zone, o.Spec.Setting.SessionZone}
	for _, v := range o.Database.VersionColumns(nil).Values {
		parts = append(parts, o.Database.Setup.Columns[v.Index].Kind, o.Database.Setup.Columns[v.Index].Scale)
	}
	return checkpoint.Digest(parts...)
}

// selectsNoMoreThan reports whether the run that has noted some rows has selected all rows of this one.
func (start *StartPoint) selectsNoMoreThan(known *job.KnownRows) bool {
	return slices.ContainsFunc(start.late.recent, func(l earlierRun) bool {
		return l.Run == known.Run && l.Planned.Equal(known.Planned) && includes(l.relation)
	})
}

func (o *olderRows) takeMarks(ctx context.Context) error {
	below := sqlread.LocationRange{From: o.start.late.floor, Until: o.Plan.KnownRows.From, HasValues: true}
	if o.key == nil || o.isEmpty(below) {
		return nil
	}
	marked, err := o.Database.NewestOf(ctx, below, rowdigest.MaxMarks)
	if err != nil {
		return err
	}
	var digests rowdigest.List
	err = o.Database.VisitVersions(ctx, marked, o.key, func(d rowdigest.Digest) { digests = append(digests, d) })
	o.next.From, o.next.Marks = marked.From, digests.Marks()
	return err
}

func (o *olderRows) isEmpty(rows sqlread.LocationRange) bool {
	return !watermarksOf(rows.Until, o.start.Stream).exceeds(watermarksOf(rows.From, o.start.Stream))
}

// upTo returns the part of a range that is at or below a location.
func (o *olderRows) upTo(from, until, limit string) sqlread.LocationRange {
	end := watermarksOf(until, o.start.Stream)
	for i, value := range watermarksOf(limit, o.start.Stream) {
		end[i] = slices.MinFunc([]string{end[i], value}, compareValues)
	}
	return sqlread.LocationRange{From: from, Until: end.location(), HasValues: true}
}

// count needs one query for the counts that this run checks, and for those that it leaves to the next one.
func (o *olderRows) count(ctx context.Context, back sqlread.LocationRange) error {
	var ranges []sqlread.LocationRange
	note := func(from, until string) {
		if rows := o.upTo(from, until, o.next.From); !o.isEmpty(rows) {
			ranges = append(ranges, rows)
			o.next.Counts = append(o.next.Counts, job.RangeCount{RunUntil: until, From: rows.From, Until: rows.Until})
		}
	}
	own := watermarksOf(o.start.Location, o.start.Stream)
	own.raise(watermarksOf(o.start.late.floor, o.start.Stream))
	note(own.location(), o.Plan.Until)
	var checked []earlierRun
	for _, l := range o.start.late.counted {
		if l.inTarget && l.Kind == job.NewRows && l.Until != l.From {
			note(l.rows.From, l.Until)
			checked = append(checked, o.expectedOf(l, back)...)
		}
	}
	for _, l := range checked {
		ranges = append(ranges, l.rows)
	}
	if len(ranges) == 0 {
		return nil
	}
	counts, err := o.Database.CountRanges(ctx, ranges)
	if err != nil {
		return err
	}
	for i := range o.next.Counts {
		o.next.Counts[i].Rows = counts[i]
	}
	for i, count := range counts[len(o.next.Counts):] {
		if l := checked[i]; count > l.read {
			o.grown = append(o.grown, grownRange{l, count - l.read})
		}
	}
	return nil
}

// expectedOf returns a run with the part of its range to count, and the most rows that runs can have read there. The list is
// empty if there is nothing to count.
func (o *olderRows) expectedOf(l earlierRun, back sqlread.LocationRange) []earlierRun {
	if o.last == nil { // the history does not say from which ranges the later runs have added rows
		for _, later := range o.start.late.recent {
			if later.Planned.After(l.Planned) {
				l.read += later.RowsLookedBack
			}
		}
		if !l.isCountedAnew && len(l.LateRows) == 0 { // it has read these rows outside of its range
			l.read -= l.RowsLookedBack
		}
		l.rows.HasValues = true
		return []earlierRun{l}
	}
	for _, c := range o.last.Counts {
		if l.rows = o.upTo(c.From, c.Until, back.From); c.RunUntil == l.Until && !o.isEmpty(l.rows) {
			l.read = c.Rows
			return []earlierRun{l}
		}
	}
	return nil
}

// addLateRows adds the rows without a mark to the run, or refuses it for a range that has grown. It follows the look-back, which
// has added so many rows by the digests of some columns, and so many more that have waited for their value.
func (o *olderRows) addLateRows(ctx context.Context, back sqlread.LocationRange, columns rowdigest.Columns, lookedBack, waiting int64) (int64, error) {
	unread := -waiting
	for _, g := range o.grown {
		unread += g.missed
	}
	if o.last == nil && unread > 0 { // the counted ranges reach into the look-back, but have no row with NULL
		nulls, err := o.Database.CountChangedNulls(ctx, o.start.comparableRows(o.Plan.KnownRows), columns)
		if err != nil {
			return 0, err
		}
		unread -= max(0, lookedBack-nulls)
	}
	if unread > 0 {
		return 0, o.start.missedRowsError(o.Spec, o.grown)
	}
	if o.last == nil || o.key == nil {
		return 0, nil
	}
	marked := o.upTo(o.last.From, o.start.late.known.From, back.From)
	late, err := o.findLateKeys(ctx, marked)
	if len(late) == 0 || err != nil {
		return 0, err
	}
	return o.Database.AddLateKeys(ctx, marked, o.key, late)
}

// findLateKeys returns the keys of the rows in a range that have no mark.
func (o *olderRows) findLateKeys(ctx context.Context, marked sqlread.LocationRange) (map[rowdigest.Digest]bool, error) {
	if o.isEmpty(marked) {
		return nil, nil
	}
	late := map[rowdigest.Digest]bool{}
	err := o.Database.VisitVersions(ctx, marked, o.key, func(d rowdigest.Digest) {
		if !o.last.Marks.Has(d) {
			late[d.Key()] = true
		}
	})
	known := o.start.late.known
	for _, d := range known.Digests[:known.Waiting] { // addWaitingRows has added it
		delete(late, d.Key())
	}
	if len(late) == 0 || err != nil {
		return nil, err
	}
	versions := map[rowdigest.Digest]int{}
	marked.Until = o.Plan.Until
	err = o.Database.VisitVersions(ctx, marked, o.key, func(d rowdigest.Digest) {
		if late[d.Key()] {
			versions[d.Key()]++
		}
	})
	all := len(late)
	maps.DeleteFunc(late, func(key rowdigest.Digest, _ bool) bool { return versions[key] > 1 }) // an old version could win
	if len(late) < all {
		weaker.Report(o.Log, weaker.NoLookBack)
	}
	return late, err
}
