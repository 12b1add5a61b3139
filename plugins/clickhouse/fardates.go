package clickhouse

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Date32 and DateTime64 hold the years 1900 to 2299 on each server. Newer ones hold the years 1 to 9999. A writer asks its
// server when it first meets such a date.

// The days 0001-01-01 and 9999-12-31.
const firstFarDay, lastFarDay = -719162, 2932896

// farDatesQuery gets 1 from a server that keeps the dates. Others clamp them, or fail.
const farDatesQuery = "SELECT toInt32(toDate32('0001-01-01')) = %d AND toString(toDate32('9999-12-31')) = '9999-12-31' AND " +
	"toString(toDateTime64('0001-01-01 00:00:00', 6, 'UTC')) = '0001-01-01 00:00:00.000000' AND " +
	"toString(toDateTime64('9999-12-31 23:59:59', 0, 'UTC')) = '9999-12-31 23:59:59'"

// isWideDate reports whether the range of a type depends on the server.
func (t *valueType) isWideDate() bool {
	return t.layout == timeLayout && t.size == 8 || t.Kind == plugins.KindDate && t.size == 4
}

func (t *valueType) hasWideDate() bool {
	return t.isWideDate() || slices.ContainsFunc(t.parts, (*valueType).hasWideDate)
}

// mayHaveFarDate looks only at the values that are numbers already. The zone of a column may move one by a day.
func (t *valueType) mayHaveFarDate(v *plugins.Vector) bool {
	first, last := int64(firstDay), int64(lastDay)
	if t.layout == timeLayout {
		first, last = (first+1)*microsPerDay, last*microsPerDay
	}
	isFar := func(x int64) bool { return x < first || x > last }
	return t.hasWideDate() && (v.InData() || slices.ContainsFunc(v.Ints, isFar))
}

// limitDates gives the written types the range of an older server, if a batch may have dates that it would clamp.
func (w *writer) limitDates(ctx context.Context, b *plugins.Batch) error {
	for i, t := range w.types {
		if !t.mayHaveFarDate(&b.Columns[i]) {
			continue
		}
		if w.hasFarDates == nil {
			answer, err := w.askNumber(ctx, farDatesQuery, firstFarDay)
			if err != nil && !isRefusal(err) {
				return err
			}
			w.hasFarDates = new(answer == 1)
		}
		if !*w.hasFarDates {
			t.setDays(firstDay, lastDay)
		}
	}
	return nil
}

// setDays sets the range of each Date32 and DateTime64 in a type.
func (t *valueType) setDays(first, last int64) {
	for _, part := range t.parts {
		part.setDays(first, last)
	}
	switch {
	case !t.isWideDate():
	case t.layout == timeLayout:
		most := math.MaxInt64 / int64(math.Pow10(max(t.digits-6, 0))) // the microseconds of the most ticks
		t.lowest, t.highest = max(first*microsPerDay, -most), min((last+1)*microsPerDay-1, most)
	default:
		t.lowest, t.highest = first, last
	}
}

// remedy completes the error for a value that does not fit a column of dates or times.
func (t *valueType) remedy() string {
	if t.Name == "" || !t.isWideDate() { // weft creates no other dates, and a type of the owner stays
		return ""
	}
	return fmt.Sprintf("; --type 'column %s=String' keeps each date", t.Name)
}
