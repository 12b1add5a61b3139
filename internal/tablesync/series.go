package tablesync

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync may write one snapshot a day, into partitions, folders or files with a date in their names. These days are a
// rowsync.Series. The names give their order, and the records give their source, selection and size. Two rules follow:
//
//	an old day   stays as it is once a later snapshot exists, because the source cannot give its rows back
//	a new day    must not lack most rows of the newest snapshot; see massdelete.go

// maxRecordsOfSeries limits the search for another snapshot. A job that selects the rows of one day never finds one.
const maxRecordsOfSeries = 10

// recordedDay is a day that a sync or a copy has written.
type recordedDay struct {
	rowsync.Day
	record
}

// snapshot is the size of a day.
type snapshot struct {
	Name string `json:"name"`
	Rows int64  `json:"rows"`
}

// seriesOf returns a zero Series, which has no days, for a target of another kind.
func (t Target) seriesOf(ctx context.Context) (rowsync.Series, error) {
	if target := t.writer.SeriesTarget; target != nil {
		return target.Series(ctx)
	}
	if part, isPart := t.part(); isPart {
		return part.series(), nil
	}
	return rowsync.Series{}, nil
}

// nameOfDay adds the day to the name of a target that lacks it, such as a table with dynamic partitions.
func (t Target) nameOfDay(series rowsync.Series) string {
	if name := t.info().Name; strings.Contains(name, series.Name) {
		return name
	}
	return series.Name + " of " + t.info().Name
}

// loadDay returns the record of one day.
func loadDay(ctx context.Context, series rowsync.Series, name string) (loadedRecord, error) {
	return loadFrom(ctx, dayStore{load: series.LoadRecord, name: name})
}

// otherDays yields the newest days with a record, without the own one. onlyLater leaves out those before it.
func otherDays(ctx context.Context, series rowsync.Series, onlyLater bool) iter.Seq2[recordedDay, error] {
	return func(yield func(recordedDay, error) bool) {
		count := 0
		for day, err := range series.Days(ctx) {
			var r loadedRecord
			switch {
			case err != nil:
			case count == maxRecordsOfSeries || onlyLater && day.Order <= 0:
				return
			case day.Order != 0:
				r, err = loadDay(ctx, series, day.Name)
			}
			if err != nil {
				yield(recordedDay{}, err)
				return
			}
			if r.Source != nil && !isMistyped(series, day.Name, r.Planned) {
				count++
				if !yield(recordedDay{Day: day, record: r.record}, nil) {
					return
				}
			}
		}
	}
}

// isMistyped reports whether a day was still far ahead when it was written. That is no mistake in a job whose own day is ahead too.
func isMistyped(series rowsync.Series, name string, written time.Time) bool {
	return !written.IsZero() && series.IsAfter(name, written) && !series.IsAfter(series.Name, time.Now())
}

// hasSameBasis reports whether two syncs by log have had the same source and condition. It needs no digest of their selections.
func hasSameBasis(a, b *Position) bool {
	return a != nil && b != nil && a.Fingerprint != "" && a.Fingerprint == b.Fingerprint
}

// isSnapshotLike reports whether a run of this plan takes the same snapshot as another day has done.
func (p *syncPlan) isSnapshotLike(other record) bool {
	return other.Source.isSameAs(p.Source) && (p.Selection.repeats(other.Source.Selection) || hasSameBasis(p.Next, other.Position))
}

// isFollowedBy reports whether a later day shows that the own one is a snapshot. The job may have changed since both.
func (p *syncPlan) isFollowedBy(own, later record) bool {
	if p.isSnapshotLike(later) {
		return true
	}
	if own.Source == nil || !own.Source.isSameAs(later.Source) {
		return false
	}
	return hasSameBasis(own.Position, later.Position) || !p.Selection.HasDate && own.Source.Selection == later.Source.Selection
}

// findLaterSnapshot returns the name of the newest snapshot after the own day; "" if there is none.
func (p *syncPlan) findLaterSnapshot(ctx context.Context, series rowsync.Series, own record) (string, error) {
	for day, err := range otherDays(ctx, series, true) {
		if err != nil || p.isFollowedBy(own, day.record) {
			return day.Name, err
		}
	}
	if p.Copy == nil || p.Selection.HasDate {
		return "", nil
	}
	// weft copy has written the own day, and probably the later ones. It leaves no record in a folder.
	for day, err := range series.Days(ctx) {
		if err != nil || day.Order > 0 && !isMistyped(series, day.Name, time.Now()) {
			return day.Name, err
		}
	}
	return "", nil
}

// findNewestSnapshot returns the day whose size a new day should have; a zero one if there is none.
func (p *syncPlan) findNewestSnapshot(ctx context.Context, series rowsync.Series) (snapshot, error) {
	if p.Selection.HasClock { // it may select the rows of one day
		return snapshot{}, nil
	}
	for day, err := range otherDays(ctx, series, false) {
		if err != nil || p.isSnapshotLike(day.record) {
			return snapshot{Name: day.Name, Rows: day.Rows}, err
		}
	}
	return snapshot{}, nil
}

// hasDay reports whether the own day is there. It may be an empty one, or have been dropped since its record.
func (t Target) hasDay(ctx context.Context, series rowsync.Series, own record) (bool, error) {
	if hasRows, err := t.hasRows(ctx); hasRows || own.Rows > 0 || err != nil {
		return hasRows, err
	}
	stored, err := series.LoadRecord(ctx, series.Name)
	return stored.Text != "", err
}

var replaceOldDayHint = remedy.Hint("to give it the rows that the source has now, run it once with %s", remedy.ReplaceOldDay)

// planDay follows checkOwner. It notes the selection, and finds out whether the target is an old day.
func (p *Planner) planDay(ctx context.Context) error {
	series, err := p.seriesOf(ctx)
	if err != nil {
		return err
	}
	if series.Year() == 0 {
		return p.checkKeepDays()
	}
	p.plan.Selection = selectionOf(p.o.Spec, p.plan.Source, series.Year())
	p.plan.Source.Selection = p.plan.Selection.Digest
	if p.Settings.ReplaceOldDay || p.plan.Table.IsNew {
		return nil
	}
	own := *cmp.Or(p.plan.Copy, &p.record.record)
	later, err := p.plan.findLaterSnapshot(ctx, series, own)
	if later == "" || err != nil {
		return err
	}
	name, hasDay := p.nameOfDay(series), false
	if p.record.exists || p.plan.Copy != nil {
		if hasDay, err = p.hasDay(ctx, series, own); err != nil {
			return err
		}
	}
	if !hasDay {
		return p.planMissingDay(ctx, series, later)
	}
	if isStopped, err := series.HasStoppedCommit(ctx, series.Name, own.Run, own.Planned); err != nil {
		return err
	} else if isStopped {
		resume := remedy.Resume
		if !rowsync.IsHiddenRun(own.Run) {
			resume = resume.Of(job.WithoutTableRuns(own.Run))
		}
		return fault.Fatal(plugins.ReasonUnfinished, remedy.Hint("%s completes it; %s", resume, replaceOldDayHint),
			"%s is an old day, but its commit has stopped halfway", name)
	}
	p.o.Plan.IsOldDay, p.plan.OldDayRows = true, own.Rows
	p.o.Plan.Question = question.OldDay.About(name).Counting(own.Rows, 0).Asked()
	p.dayWarning = fmt.Sprintf("%s stays as it is, because the later day %s exists", name, later)
	p.stranger = nil // no row is changed
	return nil
}

// planMissingDay fills a gap before a later day with today's rows. It does not bring back a day that keepDays has removed.
func (p *Planner) planMissingDay(ctx context.Context, series rowsync.Series, later string) error {
	name := p.nameOfDay(series)
	isExpired, err := p.isExpired(ctx, series)
	if !isExpired {
		p.dayWarning = fmt.Sprintf("%s gets the rows that the source has now, although the later day %s exists", name, later)
		return err
	}
	p.o.Plan.IsOldDay = true
	p.dayWarning = fmt.Sprintf("%s is not written, because it is older than the days that the job keeps", name)
	p.stranger = nil // no row is changed
	return nil
}

// dayFindings returns what planDay has to tell.
func (p *Planner) dayFindings() []plugins.Finding {
	if p.dayWarning == "" {
		return nil
	}
	found := plugins.Finding{Severity: plugins.Warn, Text: p.dayWarning}
	if p.o.Plan.IsOldDay {
		found.Hint, found.Advice = replaceOldDayHint.Fields()
	}
	return []plugins.Finding{found}
}

// OldDayRows returns the rows of a day that stays as it is.
func (r *Run) OldDayRows() int64 { return r.plan.OldDayRows }

// checkDay precedes the commit, which may come days after the plan. now is the record from before the commit.
func (r *Run) checkDay(ctx context.Context, now loadedRecord, c plugins.Changes) error {
	if r.plan.Selection == nil && now.exists {
		return nil
	} else if r.plan.Selection == nil { // the name has no date, but a sync by log knows its last partition
		return r.checkNewDay(ctx, r.plan.Base, c)
	}
	series, err := r.seriesOf(ctx)
	if err != nil {
		return err
	}
	hasDay := false
	if now.exists {
		if hasDay, err = r.hasDay(ctx, series, now.record); err != nil {
			return err
		}
	}
	if !hasDay {
		newest, err := r.plan.findNewestSnapshot(ctx, series)
		if err != nil {
			return err
		}
		return r.checkNewDay(ctx, newest, c)
	}
	if r.settings.ReplaceOldDay {
		return nil
	}
	later, err := r.plan.findLaterSnapshot(ctx, series, now.record)
	if later == "" || err != nil {
		return err
	}
	run := r.o.Plan.Run
	hint := remedy.Hint("%s leaves it as it is, and %s replaces it", remedy.FromScratch.Of(run), remedy.ReplaceOldDay.Of(run))
	return r.ask(ctx, question.OldDay.About(r.nameOfDay(series)).Counting(now.Rows, 0), fault.Fatal(plugins.ReasonChanged, hint,
		"%s has become an old day since this run was planned, because the later day %s exists", r.nameOfDay(series), later))
}
