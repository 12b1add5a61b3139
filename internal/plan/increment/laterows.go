package increment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// A position passes the rows that commit late, and never reaches those whose column is NULL. An upsert looks back for
// both (lookback.go, olderrows.go). Any other run would double rows by that. It counts the ranges of the last runs instead. If one has
// grown, it adds exactly the late rows (lateappends.go), or is refused.
//
// A count misses late rows if as many other rows have left their range. It also misses those in a range that is not counted,
// because its run is too old or too large, or has not selected all rows of this run.

// These limits keep that count cheap.
const (
	maxCountedRuns  = 24
	maxRowsOfLast   = 20_000_000
	maxRowsOfOthers = 100_000
)

// lateRows says how a run deals with the rows that its position has passed.
type lateRows struct {
	// hasLookBack says that the reader has that setting, as those of the SQL databases do.
	hasLookBack bool
	// mayLookBack says that the target can take them twice. The run stays above the location floor, where the rows of its target begin.
	mayLookBack bool
	floor       string
	// known is nil if the last run has stored no digests for the look-back.
	known *job.KnownRows
	// outdated are those of its digests whose rows were written since. It is nil if that may be true of all.
	outdated *rowdigest.List
	// recent are the runs of recentLoads. The ranges of the counted ones must not have grown.
	recent, counted []earlierRun
	// accept is the command that gives up the rows that are late by now.
	accept remedy.Remedy
}

// earlierRun is a load with its range, as the reader takes it.
type earlierRun struct {
	load
	rows sqlread.LocationRange
	// read is at least the number of the rows of that range which runs have read. For an append it is exact.
	read int64
	// isCountedAnew says that read begins with the count of a job.KeptRanges.
	isCountedAnew bool
}

// planLateRows sets s.late for a run that reads only the new rows.
func (s *search) planLateRows(ctx context.Context, loads []load) error {
	if !s.countsRanges() {
		return nil
	}
	database := abilities.OfReader(s.reader).SQL
	isSQL := database != nil
	if isSQL && database.Shared().Job.LookBack != "" && !s.mergesRows() {
		return fault.Fatal(plugins.ReasonConfig, remedy.JobHint("remove lookBack, or use %s into one lasting target", remedy.Upsert),
			"the job cannot look back, because it would write those rows twice: it appends, removes rows, has a postSql, or has a date in the name of its target")
	}
	recent := recentLoads(loads)
	s.late = &lateRows{hasLookBack: isSQL, mayLookBack: isSQL && s.mayLookBackAfter(recent)}
	if s.late.mayLookBack {
		s.late.known = s.findKnownRows()
		if err := s.findOutdatedRows(ctx, recent); err != nil {
			return err
		}
		if err := s.findFloor(ctx, recent); err != nil {
			return err
		}
	}
	s.late.accept = s.setCommand(s.Location)
	if s.hidesColumn() {
		s.late.accept = s.setCommand("POSITION")
	}
	return s.chooseCounted(ctx, recent)
}

// countsRanges reports whether the job looks for late rows. Jobs of other tools keep the result of their tool.
func (s *search) countsRanges() bool {
	reader := abilities.OfReader(s.reader)
	canCount := reader.RangeCounter != nil
	if reader.SQL != nil {
		canCount = !reader.SQL.Shared().Job.IgnoresLateRows()
	}
	return canCount && jobledger.SharesPositions(s.Spec)
}

// mayLookBackAfter takes the result of recentLoads.
func (s *search) mayLookBackAfter(recent []load) bool {
	return s.mergesRows() && (len(recent) == 0 || recent[0].inTarget || recent[0].Kind == job.SetByHand)
}

// mergesRows reports whether a row that is read again takes the place of its first copy. That copy may be elsewhere if the
// name of the target changes with time, or if postSql moves it.
func (s *search) mergesRows() bool {
	name := fullName(s.Stream.Target)
	isUpsert := s.delivery.Repeat == plugins.RepeatMerges && s.delivery.WritesByKey() && !s.Spec.Setting.RequireEmptyTarget
	keepsRows := s.removal.Extent == "" && !s.Spec.Writer.Has("postSql")
	return isUpsert && keepsRows && !hasTime(name) && !strings.Contains(name, "{")
}

// findFloor keeps the look-back within the ranges that earlier runs have written to this target.
func (s *search) findFloor(ctx context.Context, recent []load) error {
	own, err := s.spanOf(ctx, watermarksOf(s.Location, s.Stream), nil, s.Stream.Source)
	if err != nil {
		return err
	}
	floor := own.from
	for _, l := range filter(recent, func(l load) bool { return !l.KeepsPosition }) {
		if l.Kept != nil && l.Kept.Floor != nil { // it is below the ranges of all later runs
			floor = watermarksOf(*l.Kept.Floor, s.Stream)
		}
		if !l.inTarget || l.Kind == job.SetByHand {
			break
		}
		loaded, err := s.spanOf(ctx, l.from, l.until, l.Source)
		if err != nil {
			return err
		}
		for i, from := range loaded.from {
			if l.until[i] != "" && compareValues(from, floor[i]) < 0 {
				floor[i] = from
			}
		}
	}
	s.late.floor = floor.location()
	return nil
}

// chooseCounted takes the last runs that have selected all rows of this one. It leaves out a range that was read again.
func (s *search) chooseCounted(ctx context.Context, recent []load) error {
	var repeated []span
	budget := int64(maxRowsOfOthers)
	addedLater := map[string]int64{}
	var anew map[string]int64 // set for the runs before a position was set
	for i, l := range recent {
		if l.Kind == job.SetByHand {
			anew = map[string]int64{}
			for id, count := range l.Kept.Counts {
				anew[id] = count + addedLater[id]
			}
			continue
		}
		loaded, err := s.spanOf(ctx, l.from, l.until, l.Source)
		if err != nil {
			return err
		}
		wasRepeated := slices.ContainsFunc(repeated, func(later span) bool {
			_, _, overlaps := loaded.common(later)
			return overlaps
		})
		if l.Kind != job.NewRows {
			repeated = append(repeated, loaded)
		}
		run := earlierRun{load: l, read: l.RowsRead + l.RowsElsewhere + addedLater[l.ID()],
			rows: sqlread.LocationRange{From: loaded.from.location(), Until: loaded.until.location(), Inclusive: loaded.inclusive && l.From == ""}}
		if len(l.LateRows) > 0 {
			run.read -= l.RowsLookedBack
		}
		if !slices.ContainsFunc(recent[:i], l.hasHandedOverTo) {
			for id, rows := range l.LateRows {
				addedLater[id] += rows
			}
		}
		if count, isCounted := anew[l.ID()]; isCounted {
			run.read, run.isCountedAnew = count, true
		}
		isLast := len(s.late.recent) == 0
		s.late.recent = append(s.late.recent, run)
		isTooLarge := l.RowsRead > maxRowsOfLast || !isLast && l.RowsRead > budget
		lacksCount := l.RowsRead == 0 || anew != nil && !run.isCountedAnew
		if lacksCount || isTooLarge || wasRepeated || !includes(l.relation) || len(s.late.counted) == maxCountedRuns {
			continue
		}
		if !isLast {
			budget -= l.RowsRead
		}
		s.late.counted = append(s.late.counted, run)
	}
	return nil
}

// CountsRangesOfUpsert reports whether CoverMissedRows checks earlier runs that have written rows by their keys. An updated
// row leaves its range, and so hides a late one. start may be nil.
func (start *StartPoint) CountsRangesOfUpsert() bool {
	return start != nil && start.late != nil && len(start.late.counted) > 0 && start.delivery.WritesByKey()
}

// CoverMissedRows lets an append read the late rows that it can tell. It returns an error if the source has other rows that no
// run would read. The reader has found the end of the plan's range. start may be nil.
func (start *StartPoint) CoverMissedRows(ctx context.Context, o Options, plan *job.Plan, database *sqlread.Reader) error {
	if start == nil || start.late == nil {
		return nil
	}
	if err := start.checkNulls(ctx, o, plan, database); err != nil {
		return err
	}
	grown, err := start.findGrownRanges(ctx, database)
	if len(grown) == 0 || err != nil {
		return err
	}
	if err = start.appendLateRows(ctx, o, plan, database, grown); err == nil || ctx.Err() != nil {
		return err
	}
	if o.Log != nil {
		o.Log.Debug("the late rows cannot be added", "err", err)
	}
	return start.missedRowsError(o.Spec, grown)
}

// RefuseLateRows only refuses, for a reader that looks for NULLs itself. start may be nil.
func (start *StartPoint) RefuseLateRows(ctx context.Context, spec *job.Spec, counter sqlread.RangeCounter) error {
	grown, err := start.findGrownRanges(ctx, counter)
	if len(grown) == 0 || err != nil {
		return err
	}
	return start.missedRowsError(spec, grown)
}

func (start *StartPoint) findGrownRanges(ctx context.Context, counter sqlread.RangeCounter) (grown []grownRange, _ error) {
	if start == nil || start.late == nil || len(start.late.counted) == 0 {
		return nil, nil
	}
	var ranges []sqlread.LocationRange
	for _, l := range start.late.counted {
		ranges = append(ranges, l.rows)
	}
	counts, err := counter.CountRanges(ctx, ranges)
	for i, count := range counts {
		if l := start.late.counted[i]; count > l.read {
			grown = append(grown, grownRange{l, count - l.read})
		}
	}
	return grown, err
}

// checkNulls lets a row wait for its time. If that time is then below the position, the count of its range shows the row.
// Only the first run that meets such a row warns.
func (start *StartPoint) checkNulls(ctx context.Context, o Options, plan *job.Plan, database *sqlread.Reader) error {
	subject, err := database.FindNulls(ctx)
	if subject == "" || err != nil {
		return err
	}
	column := database.Job.IncrementName()
	if !database.IncrementIsTime() {
		return fault.Fatal(plugins.ReasonPosition,
			remedy.Hint("%s; give these rows a new value, or use %s, which reads them. To leave them out while they have no value, add %s to the job's where",
				remedy.NothingChanged, remedy.Command("sync"), database.Job.NotNullCondition()),
			"%s has rows whose %s is NULL, and no run would read them", subject, column)
	}
	plan.Increment.HasWaitingRows = true
	weaker.Report(o.Log, weaker.WaitingRows)
	if o.Log != nil && !slices.ContainsFunc(start.History, func(n job.Increment) bool { return n.HasWaitingRows }) {
		o.Log.Warn(fmt.Sprintf("%s has rows whose %s is NULL, and the job leaves them out until they get a time", subject, column),
			"hint", remedy.Hint("if the target needs them before, use %s", remedy.Command("sync")))
	}
	return nil
}

func (start *StartPoint) missedRowsError(spec *job.Spec, grown []grownRange) error {
	l, missed, q := grown[0].load, grown[0].missed, start.questionOfLateRows()
	for _, g := range grown {
		q.Count += g.missed
	}
	run := job.WithoutTableRuns(l.describe())
	options := start.rangeOptions(spec, l.From, l.Until)
	if start.IsHidden {
		run = fmt.Sprintf("run %s (%s has its range)", job.WithoutTableRuns(l.Run), spec.Command("position show"))
		options = start.rangeOptions(spec, "AFTER", "UP_TO")
	}
	target := fullName(l.Target)
	repair := remedy.Hint("if the source still has all rows of that range, remove them from %s, and load only that target with %s %s", target, options, remedy.AcceptDeleted)
	if start.delivery.WritesByKey() {
		repair = remedy.Hint("load only %s with %s", target, options)
	}
	hint := remedy.Hint("%s; %s. If you add the missed rows yourself, or do not need them, %s goes on", remedy.NothingChanged, repair, start.late.accept)
	if start.late.hasLookBack {
		hint = remedy.Hint("%s. %s ends this check", hint, remedy.Reader("lookBack", "0"))
	}
	return q.Mark(fault.Fatal(plugins.ReasonPosition, hint,
		"%s has missed %s or more that the source has got since, with %s at or below the position", run, phrase.Plural(int(missed), "row"), start.Stream.Source.Column))
}
