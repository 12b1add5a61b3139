package jobledger

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// ReplacesItsRows reports whether a run leaves each of its rows once, even if another tool has loaded them. It does no I/O.
func (o Options) ReplacesItsRows() (replaces bool) {
	err := o.withWriter(o.Run, nil, func(w *abilities.Writer) error {
		info := plugins.TargetInfoOf(w)
		extent := info.Removal.Extent
		replaces = extent == plugins.RemovesAll || extent == plugins.RemovesPartitions || info.Sync.IsOn ||
			info.Delivery.WritesByKey() || DeletesItsDay(o.Spec, info.Removal)
		return nil
	})
	return replaces && err == nil
}

// DeletesItsDay reports whether a job first deletes the rows of the day that it reads. A job that deletes another day, or all
// before a day, only cleans up.
func DeletesItsDay(spec *job.Spec, removal plugins.Removal) bool {
	if removal.Extent != plugins.RemovesSome || removal.OnlyOld {
		return false
	}
	reads, _ := spec.LoadSettings()
	deleted := daysIn(removal.Statements)
	return len(deleted) > 0 && slices.Contains(daysIn(reads), slices.Min(deleted))
}

var anyDay = lazyregexp.New(job.DayPattern)

// daysIn returns the days in a text, each as yyyyMMdd.
func daysIn(text string) (days []string) {
	for date := range strings.FieldsSeq(job.DatesIn(text)) {
		if m := anyDay().FindStringSubmatch(date); m != nil {
			days = append(days, m[1]+m[3]+m[5])
		}
	}
	return days
}
