package mysql

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
)

// When summer time ends, two instants have the same wall clock. MySQL passes most values of a TIMESTAMP through the wall
// clock of the session, and then takes the one for the other. weft asks the server for these hours, because the zone SYSTEM
// has no name that Go would know.

// secondRange is a time in seconds since 1970, without its end.
type secondRange struct{ from, to int64 }

// repeatedHours has the times whose wall clocks are ambiguous in a zone, in their order.
type repeatedHours []secondRange

// knownHours has the repeatedHours for each address and zone that this process has asked about.
var knownHours sync.Map

func (hours repeatedHours) contain(second int64) bool {
	i, _ := slices.BinarySearchFunc(hours, second, func(r secondRange, second int64) int { return cmp.Compare(r.to-1, second) })
	return i < len(hours) && hours[i].from <= second
}

// condition returns SQL that selects the rows with such a time in one of some columns.
func (hours repeatedHours) condition(columns []string) string {
	var bounds, terms []string
	for _, r := range hours {
		bounds = append(bounds, fmt.Sprint(r.from, ", ", r.to))
	}
	for _, name := range columns {
		terms = append(terms, "INTERVAL(UNIX_TIMESTAMP("+quote(name)+"), "+strings.Join(bounds, ", ")+") % 2 = 1")
	}
	return strings.Join(terms, " OR ")
}

// repeatedHours returns the hours of the application's zone.
func (s *writeSession) repeatedHours(ctx context.Context) (repeatedHours, error) {
	return repeatedHoursOf(ctx, s.Query, s.address, s.zones.ofApplication)
}

func repeatedHoursOf(ctx context.Context, query sqlddl.Query, address, zone string) (repeatedHours, error) {
	if jobsetting.IsZoneOffset(zone) {
		return nil, nil
	}
	key := [2]string{address, zone}
	if hours, isKnown := knownHours.Load(key); isKnown {
		return hours.(repeatedHours), nil
	}
	hours, err := findRepeatedHours(func(seconds []int64) ([]int64, error) { return askOffsets(ctx, query, quoteText(zone), seconds) })
	if err == nil {
		knownHours.Store(key, hours)
	}
	return hours, err
}

// askOffsets returns the seconds by which a zone is ahead of UTC at some instants. zone is SQL.
func askOffsets(ctx context.Context, query sqlddl.Query, zone string, seconds []int64) (offsets []int64, _ error) {
	const columnsAtOnce = 500
	for some := range slices.Chunk(seconds, columnsAtOnce) {
		var clocks []string
		for i, second := range some {
			clocks = append(clocks, fmt.Sprintf("CONVERT_TZ('%s', '+00:00', %s) AS c%d", time.Unix(second, 0).UTC().Format(time.DateTime), zone, i))
		}
		row, err := sqlconn.FirstRow(query(ctx, "SELECT "+strings.Join(clocks, ", ")))
		if err != nil {
			return nil, err
		}
		for i, text := range row {
			clock, err := time.Parse(time.DateTime, sqlconn.Text(text))
			if err != nil {
				return nil, fmt.Errorf("ask for the time zone %s: %w", zone, err)
			}
			offsets = append(offsets, clock.Unix()-some[i])
		}
	}
	return offsets, nil
}

// findRepeatedHours looks at the offset every two weeks. It then halves each interval in which the clocks have gone back.
func findRepeatedHours(offsetsAt func(seconds []int64) ([]int64, error)) (hours repeatedHours, _ error) {
	const step = 14 * 86_400
	var samples, before, lengths []int64
	for second := int64(86_400); second < maxTimestamp/microsPerSecond; second += step {
		samples = append(samples, second)
	}
	offsets, err := offsetsAt(samples)
	if err != nil {
		return nil, err
	}
	for i := 1; i < len(samples); i++ {
		isEndOfOldServers := samples[i-1] < math.MaxInt32 && samples[i] >= math.MaxInt32 // they convert no later time
		if offsets[i] < offsets[i-1] && !isEndOfOldServers {
			hours = append(hours, secondRange{samples[i-1], samples[i]})
			before = append(before, offsets[i-1])
			lengths = append(lengths, offsets[i-1]-offsets[i])
		}
	}
	middles := make([]int64, len(hours))
	for range bits.Len(step) {
		for i, r := range hours {
			middles[i] = (r.from + r.to) / 2
		}
		if offsets, err = offsetsAt(middles); err != nil {
			return nil, err
		}
		for i := range hours {
			if offsets[i] == before[i] {
				hours[i].from = middles[i]
			} else {
				hours[i].to = middles[i]
			}
		}
	}
	for i, r := range hours {
		hours[i] = secondRange{r.to - lengths[i], r.to + lengths[i]}
	}
	return hours, nil
}
