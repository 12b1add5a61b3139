package rowdiff

import (
	"context"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// changingSide has one text for each reading, and repeats the last. Each letter is the value of a row; "-" is a missing row.
func changingSide(readings ...string) Side {
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "v", Kind: plugins.KindString}}
	return Side{Columns: columns, Read: func(_ context.Context, visit func(*plugins.Batch) error) error {
		b := plugins.NewBatch(columns)
		for id, value := range readings[0] {
			if value != '-' {
				b.Columns[0].AppendInt(int64(id))
				b.Columns[1].AppendString(string(value))
				b.Rows++
			}
		}
		readings = readings[min(1, len(readings)-1):]
		return visit(b)
	}}
}

func TestRowsInFlightAreNoDifference(t *testing.T) {
	for name, c := range map[string]struct {
		source, target Side
		want           Counts
	}{
		"the target catches up":       {changingSide("ab-"), changingSide("a-c", "ab-"), Counts{Equal: 1, InFlight: 2}},
		"the source was read earlier": {changingSide("a", "b"), changingSide("b"), Counts{InFlight: 1}},
		"both keep changing":          {changingSide("a", "c"), changingSide("b", "d"), Counts{InFlight: 1}},
		"the target is stale":         {changingSide("b", "c", "d"), changingSide("a"), Counts{Changed: 1}},
		"beside true differences":     {changingSide("ab-"), changingSide("x-c", "a-c"), Counts{InFlight: 1, Missing: 1, Extra: 1}},
	} {
		var reported int64
		got, err := Compare(t.Context(), Options{Sides: [2]Side{c.source, c.target}, Key: []Pair{{0, 0}}, Values: []Pair{{1, 1}},
			Mark: -1, Zone: time.UTC, Rereads: true, Report: func(Row) error {
				reported++
				return nil
			}})
		if err != nil || got != c.want || reported != c.want.Differences() {
			t.Errorf("%s: got %+v with %d rows, %v", name, got, reported, err)
		}
	}
}
