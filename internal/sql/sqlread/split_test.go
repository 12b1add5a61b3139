package sqlread

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

func TestKey(t *testing.T) {
	key := []KeyColumn{{Name: "a", Kind: plugins.KindInt64}, {Name: "b", Kind: plugins.KindString}}
	for _, tt := range []struct {
		split  Split
		column sqlconn.Columns
		want   []string
	}{
		{Split{Key: key, Ordered: true}, nil, []string{"a", "b"}},
		{Split{Key: key, Ordered: true}, sqlconn.Columns{{Name: "B"}}, []string{"a", "b"}},
		{Split{Key: key, Ordered: true}, sqlconn.Columns{{Name: "a"}, {Name: "md5(b) as b"}}, nil}, // what b is must not be shown
		{Split{Key: key}, nil, nil},
		{Split{}, nil, nil},
	} {
		j := testJob(t, func(c *Config, _ *sqlconn.Endpoint) { c.Column = tt.column })
		columns := []plugins.Column{{Name: "a"}, {Name: "b"}}
		if len(tt.column) == 1 {
			columns = columns[1:]
		}
		data, err := json.Marshal(tt.split)
		if err != nil {
			t.Fatal(err)
		}
		got := j.Key(plugins.Split{Data: data}, columns)
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("key of %s (-want +got):\n%s", data, diff)
		}
	}
	if got := testJob(t, nil).Key(plugins.Split{}, nil); got != nil {
		t.Errorf("key of a split without data: %v", got)
	}
}

// startLocation comes in many forms; those without a zone are read in the
// job's.
func TestStartOf(t *testing.T) {
	east := time.FixedZone("", 8*3600)
	for _, c := range []struct {
		kind       plugins.Kind
		text, want string
	}{
		{plugins.KindInt64, "-5", "-5"},
		{plugins.KindUint64, "18446744073709551615", "18446744073709551615"},
		{plugins.KindDecimal, "1.50", "1.50"},
		{plugins.KindDate, "2024-02-29", "2024-02-29"},
		{plugins.KindDate, "1700000000000", "2023-11-15"},
		{plugins.KindDatetime, "2024-02-29", "2024-02-29 00:00:00"},
		{plugins.KindDatetime, "1700000000", "2023-11-15 06:13:20"},
		{plugins.KindDatetime, "1700000000123", "2023-11-15 06:13:20.123"},
		{plugins.KindDatetime, "1700000000123456", "2023-11-15 06:13:20.123456"},
		{plugins.KindTimestamp, "1700000000", "2023-11-14 22:13:20"},
		{plugins.KindTimestamp, "2023-11-15 06:13:20", "2023-11-14 22:13:20"},
		{plugins.KindInt64, "", ""},
	} {
		got, err := parseStartLocation(c.kind, c.text, east)
		if got != c.want || err != nil {
			t.Errorf("%s %q: %q, %v; want %q", c.kind, c.text, got, err, c.want)
		}
	}
	for kind, text := range map[plugins.Kind]string{plugins.KindInt64: "2024-01-01", plugins.KindDatetime: "17000000001", plugins.KindDate: "now"} {
		if got, err := parseStartLocation(kind, text, east); err == nil {
			t.Errorf("%s %q: %q, want an error", kind, text, got)
		}
	}
}

// Pieces are worth their files: more of them than slots only for large tables.
func TestWorth(t *testing.T) {
	for _, c := range []struct {
		pieces int
		rows   int64
		want   int
	}{{16, 10, 4}, {16, 1_000_000, 4}, {16, 5_000_000, 8}, {16, 1 << 40, 16}, {4, -1, 1}, {1, 1 << 40, 1}} {
		if got := limitSplits(c.pieces, c.rows, 500_000); got != c.want {
			t.Errorf("worth(%d, %d) = %d; want %d", c.pieces, c.rows, got, c.want)
		}
	}
}
