package increment

import (
	"context"
	"encoding/json"
	"fmt"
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
//
// If a digest is missing or in doubt, the row is written. That can undo an edit in the target, but it loses no row. It happens
// once after a position was set, after another job or a failed run has written, and after the key, the transforms or the
// columns have changed. Above rowdigest.MaxDigests rows, a digest stands for a group, which is written whole.
//
// Digests cannot show a row that has changed twice while one run read it, and has its old values and its old time again.
//
// A row that was loaded with NULL may get a value below the look-back. Only its key finds it there. So its change is missed
// if the key is computed or repeats, if the digests stand for groups, or if the position has no digests.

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

// lookBackRange keeps the range of the known rows, unless the job names a greater distance. A number of rows would reach further
// down after a delete. A smaller distance would skip the rows that are neither known nor marked.
func (start *StartPoint) lookBackRange(ctx context.Context, database *sqlread.Reader) (back sqlread.LocationRange, err error) {
	known := start.late.known
	if known == nil || database.Job.LookBack != "" {
		back, err = database.LookBackBelow(ctx, start.Location, start.late.floor)
		if known == nil || err != nil || watermarksOf(known.From, start.Stream).exceeds(watermarksOf(back.From, start.Stream)) {
			return back, err
		}
	}
	return sqlread.LocationRange{From: known.From, Until: known.Until}, nil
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
	if err := l.takeDigests(ctx, next, columns); err != nil {
		return err
	}
	l.Plan.KnownRows = next
	if back, err = start.lookBackRange(ctx, l.Database); err != nil {
		return err
	}
	older, err := start.noteOlderRows(ctx, l, back, columns.Key)
	if err != nil {
		return err
	}
	rows, isExact, err := start.addLateRows(ctx, l, back, columns)
	if err != nil {
		return err
	}
	if rows > 0 && !isExact {
		weaker.Report(l.Log, weaker.RewrittenRows)
	}
	waiting, err := start.addWaitingRows(ctx, l, back, columns)
	if err != nil {
		return err
	}
	later, err := older.addLateRows(ctx, back, columns, rows, waiting)
	l.Plan.Increment.RowsLookedBack = rows + waiting + later
	return err
}

// takeDigests begins with the rows that have NULL.
func (l LookBack) takeDigests(ctx context.Context, next *job.KnownRows, columns rowdigest.Columns) (err error) {
	add := func(_ int, d rowdigest.Digest) { next.Add(d) }
	columns.Cells = new(rowdigest.Cells)
	if err := l.Database.VisitLookBack(ctx, sqlread.LocationRange{}, columns, add); err != nil {
		return err
	}
	waiting := len(next.Digests)
	if err := l.Database.VisitRange(ctx, sqlread.LocationRange{From: next.From, Until: next.Until}, columns, add); err != nil {
		return err
	}
	next.KeepCells(*columns.Cells)
	if waiting == 0 || next.IsGrouped || l.MayRepeatKeys || l.hasComputedKey() {
		return nil
	}
	next.Waiting = waiting
	next.LowestWaiting, err = l.Database.LowestWaiting(ctx, l.Key[0])
	return err
}

// comparableRows returns the known rows in the form of next. It returns nil if all rows of the look-back count as changed.
func (start *StartPoint) comparableRows(next *job.KnownRows) *rowdigest.Set {
	known, outdated := start.late.known, start.late.outdated
	if known == nil || outdated == nil || known.AreLost || known.Key != next.Key || known.Transforms != next.Transforms {
		return nil
	}
	return new(known.Doubt(*outdated).WithColumns(known.Columns, next.Columns))
}

// addLateRows returns how many rows it has added to the run. Without isExact, earlier runs may have read some of them.
func (start *StartPoint) addLateRows(ctx context.Context, l LookBack, back sqlread.LocationRange, columns rowdigest.Columns) (rows int64, isExact bool, _ error) {
	known, next, outdated := start.late.known, l.Plan.KnownRows, start.late.outdated
	earlier := start.comparableRows(next)
	if earlier == nil {
		if isAsRead, err := start.isAsRead(ctx, l.Database, back); err != nil {
			return 0, false, err
		} else if isAsRead {
			back.From = back.Until // no count covers the rows with NULL
		}
		rows, err := l.Database.LookBackAtAll(ctx, back)
		return rows, known == nil && start.Location == "", err
	}
	comparison, err := l.Database.CompareLookBack(ctx, back, *earlier, columns)
	if err != nil {
		return 0, false, err
	}
	rows, err = l.Database.LookBackAtChanged(back, comparison)
	if err == nil && rows > 0 && l.MayRepeatKeys {
		rows, err = l.Database.LookBackAtAll(ctx, back)
		return rows, false, err
	}
	isWider := watermarksOf(known.From, start.Stream).exceeds(watermarksOf(back.From, start.Stream))
	hasLostColumn := slices.ContainsFunc(known.Columns, func(c uint32) bool { return !slices.Contains(next.Columns, c) })
	if !hasLostColumn { // otherwise the comparison has had other digests than the position
		l.Plan.OutdatedRows = new(slices.Concat(*outdated, comparison.Outdated()))
	}
	return rows, !known.IsGrouped && !isWider && (!hasLostColumn || known.Cells != nil), err
}

// addWaitingRows adds the rows that had NULL, and have got a value below the look-back. It returns their number.
func (start *StartPoint) addWaitingRows(ctx context.Context, l LookBack, back sqlread.LocationRange, columns rowdigest.Columns) (int64, error) {
	known := start.late.known
	if known == nil || known.Waiting == 0 || known.Key != l.Plan.KnownRows.Key || back.From == "" || l.MayRepeatKeys {
		return 0, nil
	}
	return l.Database.LookBackAtWaiting(ctx, sqlread.LocationRange{From: back.From, Until: l.Plan.Until},
		sqlread.WaitingRows{Columns: columns, Digests: known.Digests[:known.Waiting], KeyName: known.KeyNames[0], Lowest: known.LowestWaiting})
}

// isAsRead stands in for the known rows of a job that has never looked back. It reports whether each range that a look-back
// touches still has as many rows as its run has read. That count misses updates, so it does not satisfy a job that names a distance.
// A job that changes from appends to upserts therefore needs lookBack for one run, to get the updates below its position.
func (start *StartPoint) isAsRead(ctx context.Context, database *sqlread.Reader, back sqlread.LocationRange) (bool, error) {
	hasLookedBack := slices.ContainsFunc(start.late.recent, func(l earlierRun) bool { return l.RowsLookedBack > 0 })
	if database.Job.LookBack != "" || start.late.known != nil || hasLookedBack {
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
		if l.RowsRead == 0 { // only the written rows are known, and such a run has not looked back
			if count > l.Rows {
				return false, nil
			}
		} else if count != l.RowsRead { // rows that have left the range may hide a late one
			return false, nil
		}
	}
	return true, err
}

// maxRunsInLookBack limits the query of isAsRead.
const maxRunsInLookBack = 200

func (l LookBack) hasComputedKey() bool {
	return slices.ContainsFunc(l.Key, func(name string) bool {
		return !slices.ContainsFunc(l.Database.Setup.Columns, func(c plugins.Column) bool { return c.Name == name })
	})
}

// newKnownRows chooses the columns of the digests. If the key of the upsert is computed, all columns stand for it. So they do
// if it may repeat.
func (l LookBack) newKnownRows() (_ *job.KnownRows, columns rowdigest.Columns) {
	known := &job.KnownRows{KeyNames: l.Key, Transforms: transformsDigest(l.Spec)}
	if l.hasComputedKey() || l.MayRepeatKeys {
		known.KeyNames = nil
	}
	source := l.Database.Setup.Columns
	columns = digestColumns(source, known.KeyNames)
	var key []any
	for _, v := range columns.Values {
		known.Columns = append(known.Columns, v.Salt)
		if slices.Contains(columns.Key, v.Index) {
			key = append(key, v.Salt)
		}
		known.HasHiddenValues = known.HasHiddenValues || l.Spec.Hides(source[v.Index].Name)
	}
	known.Key = checkpoint.Digest(key...)
	return known, columns
}

// transformsDigest leaves out dates, because a transform may add the day of the run.
func transformsDigest(spec *job.Spec) string {
	text, err := json.Marshal(spec.Masked().Transforms)
	if err != nil {
		panic(err) // the job was read from JSON
	}
	return checkpoint.Digest(job.WithoutDates(string(text)))
}

// digestColumns takes all columns for the key if it has no names.
func digestColumns(source []plugins.Column, key []string) (columns rowdigest.Columns) {
	for i, c := range source {
		if c.Constant != nil { // it may have the day of the run
			continue
		}
		if len(key) == 0 || slices.Contains(key, c.Name) {
			columns.Key = append(columns.Key, i)
		}
		columns.Values = append(columns.Values, rowdigest.NewValue(i, fmt.Sprintf("%s %s %d", c.Name, c.Kind, c.Scale)))
	}
	return columns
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

// limitKnownRows leaves the known rows of the newest positions in a ledger, as far as they fit the size of one set. The same
// holds for their marks.
func limitKnownRows(list []ledgerPosition) {
	room, roomOfMarks := rowdigest.MaxDigests, rowdigest.MaxMarks
	for i, p := range slices.Backward(list) {
		if p.KnownRows == nil {
			continue
		}
		room -= p.KnownRows.Size()
		if room < 0 {
			list[i].KnownRows = p.KnownRows.WithoutDigests()
		} else if older := p.KnownRows.Older; older != nil {
			if roomOfMarks -= len(older.Marks); roomOfMarks < 0 {
				list[i].KnownRows = new(*p.KnownRows)
				list[i].KnownRows.Older = nil
			}
		}
	}
}
