package tablesync

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// With the setting keepDays, the last operation of a commit removes the oldest days of the series. It counts the days that
// exist, and not those of the calendar. So neither a mistyped date nor a long outage removes all snapshots.

// opRemoveDays is that operation. Its data is a removal.
const opRemoveDays = "removeDays"

type removal struct {
	Days []expiredDay `json:"days"`
}

// expiredDay is a day that the commit removes.
type expiredDay struct {
	Name string `json:"name"`
	// Run and Planned are from its record. They show whether another run has written the day since.
	Run     string    `json:"run"`
	Planned time.Time `json:"planned"`
	// Folders are those of its partitions. The metastore forgets them when the partitions are dropped.
	Folders []string `json:"folders,omitempty"`
}

// checkKeepDays follows the finding that the name of the target has no date.
func (p *Planner) checkKeepDays() error {
	if p.Settings.KeepDays == 0 {
		return nil
	}
	return fault.Fatal(plugins.ReasonConfig, remedy.Hint("write each day into a partition, folder or file with its date, such as dt=2026-03-01, or remove %s", remedy.KeepDays),
		"--keep-days cannot find the other days of %s, because its name has no date that begins with the year", p.info().Name)
}

// isExpired reports whether the job has as many later days as it keeps.
func (p *Planner) isExpired(ctx context.Context, series rowsync.Series) (bool, error) {
	if p.Settings.KeepDays == 0 {
		return false, nil
	}
	dates := map[string]bool{series.DateOf(series.Name): true}
	for day, err := range series.Days(ctx) {
		if err != nil || day.Order <= 0 {
			return false, err
		}
		date := series.DateOf(day.Name)
		if dates[date] {
			continue
		}
		other, err := loadDay(ctx, series, day.Name)
		if err != nil {
			return false, err
		}
		if other.Source != nil && p.plan.isOfSameJob(other.record) && !isMistyped(series, day.Name, other.Planned) {
			dates[date] = true
		}
		if len(dates) > p.Settings.KeepDays {
			return true, nil
		}
	}
	return false, nil
}

// planRemoval returns the operation that removes the expired days; none if there are none. A day without rows removes no
// other, because its source may be broken.
func (r *Run) planRemoval(ctx context.Context, written plugins.Counters) ([]plugins.Op, error) {
	if r.settings.KeepDays == 0 || written.RowsWritten == 0 {
		return nil, nil
	}
	series, err := r.seriesOf(ctx)
	if err != nil {
		return nil, err
	}
	days, err := r.findExpiredDays(ctx, series)
	if len(days) == 0 || err != nil {
		return nil, err
	}
	data, err := json.Marshal(removal{Days: days})
	label := "remove the old days up to " + days[0].Name
	return []plugins.Op{{Do: opRemoveDays, Label: label, IsLong: true, Data: data}}, err
}

// findExpiredDays returns the days before the kept ones, the newest first. Only days from the source of this run count.
func (r *Run) findExpiredDays(ctx context.Context, series rowsync.Series) (expired []expiredDay, _ error) {
	keptDates := map[string]bool{series.DateOf(series.Name): true}
	for day, err := range series.Days(ctx) {
		if err != nil {
			return nil, err
		}
		date := series.DateOf(day.Name)
		if day.Order >= 0 || keptDates[date] {
			continue
		}
		other, err := loadDay(ctx, series, day.Name)
		if err != nil {
			return nil, err
		}
		if other.Source == nil || other.IsCopy || !r.plan.isOfSameJob(other.record) {
			continue
		}
		if len(keptDates) < r.settings.KeepDays {
			keptDates[date] = true
			continue
		}
		// A back-fill may be writing this day. If it lost some of its files now, half a day would stay.
		isCommitting, err := series.HasStoppedCommit(ctx, day.Name, other.Run, other.Planned)
		if err != nil {
			return nil, err
		}
		if isCommitting && !r.isNamedBy(other.Run) {
			continue
		}
		folders, err := series.Folders(ctx, day.Name)
		if err != nil {
			return nil, err
		}
		expired = append(expired, expiredDay{Name: day.Name, Run: other.Run, Planned: other.Planned, Folders: folders})
	}
	return expired, nil
}

// isOfSameJob reports whether another day has the source and the condition of this run. A condition with a date changes each day.
func (p *syncPlan) isOfSameJob(other record) bool {
	isSameSelection := p.Selection.HasDate || other.Source.Selection == p.Selection.Digest || other.Source.Selection == ""
	return other.Source.isSameAs(p.Source) && isSameSelection
}

// removeDays applies opRemoveDays. The new day is visible by now, so a day that weft may not remove fails no run.
func (r *Run) removeDays(ctx context.Context, op plugins.Op) error {
	var planned removal
	if err := json.Unmarshal(op.Data, &planned); err != nil {
		return &plugins.Error{Class: plugins.Bug, Err: err}
	}
	series, err := r.seriesOf(ctx)
	if err != nil {
		return err
	}
	isListed := map[string]bool{}
	for day, err := range series.Days(ctx) {
		if err != nil {
			return err
		}
		isListed[day.Name] = true
	}
	removedDates := map[string]bool{}
	for _, day := range planned.Days {
		now, err := loadDay(ctx, series, day.Name)
		if err != nil {
			return err
		}
		if isListed[day.Name] && (now.Run != day.Run || !now.Planned.Equal(day.Planned)) {
			continue // it was written again, or only files of others are left
		}
		switch err := series.Remove(ctx, day.Name, day.Folders); {
		case err == nil:
			removedDates[series.DateOf(day.Name)] = true
		case plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil:
			return err
		default:
			r.o.Log.Warn(fmt.Sprintf("the old day %s is not removed completely: %v", day.Name, err), "subject", "writer",
				"hint", "remove it by hand, or give the job the permission to do so")
		}
	}
	r.removedDays = len(removedDates)
	return nil
}

// RemovedDays returns how many days the commit has removed.
func (r *Run) RemovedDays() int {
	if r == nil {
		return 0
	}
	return r.removedDays
}
