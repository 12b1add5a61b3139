package dispatch

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// FilledError refuses a back-fill because the targets of some days have rows, which another tool may have loaded.
type FilledError struct {
	// Days are in their order. Each is a calendar day, or a range of them.
	Days []string
	// Others counts the runs that could start.
	Others int
	// IsOvertaken says that some of the days would overwrite the rows of a later one.
	IsOvertaken bool
}

// Error implements error.
func (e *FilledError) Error() string { return "the target has rows for " + strings.Join(e.Days, ", ") }

// RangeError says why the scheduler has no runs for the days of a back-fill.
type RangeError struct{ error }

// Unwrap returns the error of the scheduler.
func (e *RangeError) Unwrap() error { return e.error }

// BackFill adds the runs of some days, and returns their number. If it cannot load all of them, it adds none and returns
// an UndatedError or a FilledError. With skipsFilled it adds the others in place of the latter.
func (d *Dispatcher) BackFill(ctx context.Context, file string, days scheduler.Days, skipsFilled bool) (added int, _ error) {
	d.mu.Lock()
	s := d.machine.Job(file).Schedule
	runs, possible, err := d.machine.TryBackFill(now(), file, days)
	d.mu.Unlock()
	if err != nil {
		return 0, &RangeError{err}
	}
	_ = connections.Reload(d.o.Client) // the old ones stay, and the page of connections shows the error
	if err := d.refuseUndated(file, s, runs); err != nil {
		return 0, err
	}
	days.HasRows = map[string]bool{}
	var filled []time.Time
	hasOvertaken := false
	for _, r := range runs {
		isOvertaken := d.isOvertaken(ctx, file, s, r.Run)
		hasRows := isOvertaken
		if !isOvertaken {
			if !r.NeedsEmpty || r.HasBegun {
				continue
			}
			if hasRows, err = d.hasRows(ctx, file, s, r.Run); err != nil {
				return 0, err
			}
		}
		if hasRows && d.hasSucceeded(ctx, r.Run) { // the scheduler has forgotten that run, and its start finds it again
			continue
		}
		days.HasRows[r.ID] = hasRows
		if hasRows {
			filled = append(filled, r.Planned)
			hasOvertaken = hasOvertaken || isOvertaken
		}
	}
	if others := possible - len(filled); len(filled) > 0 && (!skipsFilled || others == 0) {
		return 0, &FilledError{Days: rangesOf(filled), Others: others, IsOvertaken: hasOvertaken}
	}
	err = d.Change(func(m *scheduler.Machine, now time.Time) (err error) {
		if added, err = m.BackFill(now, file, days); err != nil {
			return &RangeError{err}
		}
		return nil
	})
	return added, err
}

// hasRows reports whether the target of a planned run has rows.
func (d *Dispatcher) hasRows(ctx context.Context, file string, s *scheduler.Schedule, r scheduler.Run) (bool, error) {
	j, err := d.load(file, s, r)
	if err != nil {
		return false, err
	}
	filled, err := targets.FindRows(ctx, d.o.Client, j)
	return filled != "", err
}

func (d *Dispatcher) hasSucceeded(ctx context.Context, r scheduler.Run) bool {
	_, seen, err := d.look(ctx, r)
	return err == nil && seen.State == scheduler.Succeeded
}

// rangesOf returns the calendar days of some times, and joins those that follow each other.
func rangesOf(times []time.Time) (ranges []string) {
	slices.SortFunc(times, time.Time.Compare)
	var first, last, next string
	for _, t := range times {
		switch day := t.Format(time.DateOnly); day {
		case last:
		case next:
			last = day
			ranges[len(ranges)-1] = first + " – " + last
		default:
			first, last = day, day
			ranges = append(ranges, day)
		}
		next = time.Date(t.Year(), t.Month(), t.Day()+1, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
	}
	return ranges
}
