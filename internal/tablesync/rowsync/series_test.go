package rowsync

import (
	"context"
	"fmt"
	"strings"
	"testing"
)

func TestDaysOfASeries(t *testing.T) {
	for _, c := range []struct{ own, others, want string }{
		{"dt=2026-03-01", "dt=2026-02-28 dt=2026-03-10 dt=latest dt=20260302 dt=2026-03", "dt=2026-03-10:1 dt=2026-03-01:0 dt=2026-02-28:-1"},
		{"dt=20261231", "dt=20270101 dt=202701", "dt=20270101:1 dt=20261231:0"},
		{"dt=2026-3-9", "dt=2026-3-10", "dt=2026-3-10:1 dt=2026-3-9:0"},
		{"dt=2026%2F03%2F01", "dt=2026%2F03%2F02", "dt=2026%2F03%2F02:1 dt=2026%2F03%2F01:0"},
		{"ts=2026-03-01T05%3A00", "ts=2026-03-01T05%3A30", "ts=2026-03-01T05%3A30:1 ts=2026-03-01T05%3A00:0"},
		{"week=2026-W09", "week=2026-W10", "week=2026-W10:1 week=2026-W09:0"},
		{"year=2026/month=9", "year=2026/month=10 year=2025/month=12", "year=2026/month=10:1 year=2026/month=9:0 year=2025/month=12:-1"},
		{"dt=20260301/hr=23", "dt=20260302/hr=00", "dt=20260302/hr=00:1 dt=20260301/hr=23:0"},
		{"shard=1/dt=20260301", "shard=2/dt=20260302", "shard=1/dt=20260301:0"},
		{"dt=20260301/shard=1", "dt=20260301/shard=2", "dt=20260301/shard=1:0"},
		{"/in/2026/12/31/t2", "/in/2027/01/01/t2", "/in/2027/01/01/t2:1 /in/2026/12/31/t2:0"},
		{"/20260301/t1-20260301.bz2", "/20260302/t1-20260302.bz2 /20260302/t2-20260302.bz2", "/20260302/t1-20260302.bz2:1 /20260301/t1-20260301.bz2:0"},
		// These values come round again, or are no time.
		{"hour=05", "hour=06", ""},
		{"month=03/day=01", "month=03/day=02", ""},
		{"weekday=mon", "weekday=tue", ""},
		{"store=2001", "store=2002", ""},
		{"id=20991", "id=20992", ""},
		{"", "", ""},
	} {
		all := append(strings.Fields(c.others), c.own)
		series := Series{Name: c.own, List: func(_ context.Context, dir string) ([]string, error) { return NamesBelow(all, dir), nil }}
		var got []string
		for day, err := range series.Days(t.Context()) {
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprint(day.Name, ":", day.Order))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s has the days %q, want %s", c.own, got, c.want)
		}
	}
}

func TestDateOfADay(t *testing.T) {
	for _, c := range []struct{ own, other, want string }{
		{"dt=2026-03-01", "dt=2026-3-9", "20260309"},
		{"dt=2026030105", "dt=2026022823", "20260228"},
		{"dt=20260301/hr=23/market=cn", "dt=20260302/hr=00/market=cn", "20260302"},
		{"year=2026/month=9/day=1/hour=2030", "year=2025/month=12/day=31/hour=2030", "20251231"},
		{"/in/2026/2026-03-01.csv", "/in/2026/2026-03-02.csv", "20260302"},
		{"month=2026-03", "month=2026-02", "202602"},
	} {
		if got := (Series{Name: c.own}).DateOf(c.other); got != c.want {
			t.Errorf("beside %s, %s has the date %s, want %s", c.own, c.other, got, c.want)
		}
	}
}
