package rowdiff

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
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

// scriptedFollower ends each wait with the next progress, and repeats the last.
type scriptedFollower []Progress

func (f *scriptedFollower) Begin(context.Context) (bool, error) { return true, nil }

func (f *scriptedFollower) Poll(context.Context) (Progress, error) {
	progress := (*f)[0]
	*f = (*f)[min(1, len(*f)-1):]
	return progress, nil
}

func compareBeside(t *testing.T, follower scriptedFollower, source, target Side) (got Counts) {
	synctest.Test(t, func(t *testing.T) {
		var reported int64
		var err error
		got, err = Compare(t.Context(), Options{Sides: [2]Side{source, target}, Key: []Pair{{0, 0}}, Values: []Pair{{1, 1}},
			Mark: -1, Zone: time.UTC, Rereads: true, Follower: &follower, Report: func(Row) error {
				reported++
				return nil
			}})
		if err != nil || reported != got.Differences() {
			t.Errorf("got %+v with %d rows, %v", got, reported, err)
		}
	})
	return got
}

// lookingUp lets a side answer each look-up with its next reading.
func lookingUp(s Side) Side {
	s.LookUp = func(ctx context.Context, _ plugins.RowSelection, visit func(*plugins.Batch) error) error {
		return s.Read(ctx, visit)
	}
	return s
}

func TestSuspectsAreTestedBesideAFollower(t *testing.T) {
	current := scriptedFollower{Waiting, Current}
	for name, c := range map[string]struct {
		follower       scriptedFollower
		source, target Side
		want           Counts
	}{
		"damage beside a late row":       {current, changingSide("ab"), changingSide("x-", "xb"), Counts{Changed: 1, InFlight: 1}},
		"a change arrives wrong":         {current, changingSide("b"), changingSide("a", "x"), Counts{Changed: 1}},
		"a row keeps changing":           {current, changingSide("b", "d", "f"), changingSide("a", "c", "e"), Counts{InFlight: 1}},
		"a row has changed back":         {current, changingSide("a"), changingSide("b", "b", "a"), Counts{InFlight: 1}},
		"a row changes back in the wait": {current, lookingUp(changingSide("a", "a", "a", "a", "a", "b", "a")), changingSide("b"), Counts{InFlight: 1}},
		"the log is idle":                {scriptedFollower{Idle}, changingSide("a"), changingSide("-"), Counts{Missing: 1}},
		"the follower is paused":         {scriptedFollower{Behind}, changingSide("abc"), changingSide("ax-"), Counts{Equal: 1, Pending: 2}},
		"it replays old changes":         {scriptedFollower{Behind}, changingSide("z"), changingSide("a", "b"), Counts{Pending: 1}},
		"it pauses in the second round":  {scriptedFollower{Current, Behind}, changingSide("a"), changingSide("b"), Counts{Pending: 1}},
	} {
		if got := compareBeside(t, c.follower, c.source, c.target); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestSuspectsBeyondTheMemoryAreTestedToo(t *testing.T) {
	const rows = maxSuspectBytes/(2*96) + 1000
	old, arrived := strings.Repeat("a", rows), strings.Repeat("b", rows)
	for progress, want := range map[Progress]Counts{Current: {InFlight: rows}, Behind: {Pending: rows}} {
		target := changingSide(old, map[Progress]string{Current: arrived, Behind: old}[progress])
		if got := compareBeside(t, scriptedFollower{progress}, changingSide(arrived), target); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestSuspectsAreLookedUpIfTheirKeysAreStoredAsCompared(t *testing.T) {
	for _, c := range []struct {
		source, target string
		refusal        error
		wantKeys       []string
	}{
		{"int64:7", "int64:8", nil, []string{"7", "8"}},
		{"bytes:YQ==", "bytes:Yg==", nil, []string{"YQ==", "Yg=="}},
		{"timestamp:2026-03-01", "timestamp:NULL", nil, []string{"NULL", "2026-03-01 00:00:00"}},
		{"uuid:0a", "string:0b", nil, []string{"0a", "0b"}},
		{"uuid:0a", "string:junk", errors.New("no UUID"), nil},
		{"uuid:0A", "string:0b", nil, nil},
		{"char:a ", "string:b", nil, nil},
		{"string:7.0", "int64:8", nil, nil},
		{"int64:7", "decimal:7.5", nil, nil},
	} {
		var keys []string
		source, reads := oneValue(c.source), 0
		read := source.Read
		source.Read = func(ctx context.Context, visit func(*plugins.Batch) error) error {
			reads++
			return read(ctx, visit)
		}
		source.LookUp = func(ctx context.Context, s plugins.RowSelection, visit func(*plugins.Batch) error) error {
			if c.refusal != nil {
				return c.refusal
			}
			for row := range s.Values.Rows {
				text := "NULL"
				if v := &s.Values.Columns[0]; !v.IsNull(row) {
					text = string(plugins.AppendText(nil, v, row, plugins.AnyScale))
				}
				keys = append(keys, text)
			}
			return read(ctx, visit)
		}
		got, err := Compare(t.Context(), Options{Sides: [2]Side{source, oneValue(c.target)}, Key: []Pair{{}}, Mark: -1, Zone: time.UTC,
			Rereads: true, Report: func(Row) error { return nil }})
		if err != nil || got != (Counts{Missing: 1, Extra: 1}) || !slices.Equal(keys, c.wantKeys) || (reads == 1) != (keys != nil) {
			t.Errorf("%s and %s: got %+v after %d reads and the look-up of %q, %v", c.source, c.target, got, reads, keys, err)
		}
	}
}
