package increment

import (
	"testing"
	"time"
)

// Increments go to a partition or a folder for each day, which is one target.
func TestNamePattern(t *testing.T) {
	for name, want := range map[string]string{
		"/data/orders/":                "/data/orders",
		"/data/orders/dt=2026-03-01":   "/data/orders/dt=",
		"/data/orders/dt=x/region=cn/": "/data/orders/dt=/region=",
		"/data/2026-03-01":             "/data/*",
		"/data/2026/03/01/orders":      "/data/*/orders",
		"/data/20260301_1200":          "/data/*",
		"db.orders_20260301":           "db.orders_*",
		"db.orders_202603":             "db.orders_*",
		"db.orders_1":                  "db.orders_1",
		"db.orders_2026":               "db.orders_2026",
		"db.orders_120260301":          "db.orders_120260301",
	} {
		if got := namePattern(name); got != want {
			t.Errorf("namePattern(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestSameButForTimes(t *testing.T) {
	now := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for names, want := range map[[2]string]bool{
		{"db.shop_200101", "db.shop_200101"}:                 true,
		{"db.shop_200101", "db.shop_200102"}:                 false,
		{"shop_200101.t", "shop_202603.t"}:                   false,
		{"db.shop_20010101", "db.shop_20010102"}:             false,
		{"db.t_20260228", "db.t_20260231"}:                   false,
		{"db.t_202602", "db.t_202603"}:                       false,
		{"db.t_2026_02", "db.t_2026_03"}:                     true,
		{"shop_200101.t_20260301", "shop_200101.t_20260302"}: true,
		{"/t/2001/01/01", "/t/2001/01/02/"}:                  true,
		{"/t/shop=1", "/t/shop=2"}:                           false,
		{"/region=us-east-1", "/region=us-east-2"}:           false,
		{"/dt=200101/hour=9", "/dt=200102/hour=10"}:          true,
		{"/load=2026030123", "/load=2026030200"}:             true,
		{"/", "/region=cn"}:                                  false,
	} {
		if got := sameButForTimes(names[0], names[1], time.Time{}, now); got != want {
			t.Errorf("%q: %t, want %t", names, got, want)
		}
	}
}

func TestMonthInANameMustFollowTheCalendar(t *testing.T) {
	at := func(month time.Month, day, hour int) time.Time {
		return time.Date(2026, month, day, hour, 0, 0, 0, time.UTC)
	}
	for name, c := range map[string]struct {
		then, now time.Time
		want      bool
	}{
		"daily":                     {at(2, 28, 3), at(3, 1, 3), true},
		"daily, for yesterday":      {at(3, 1, 3), at(3, 2, 3), true},
		"hourly in China":           {at(2, 28, 15), at(2, 28, 16), true},
		"monthly, for last month":   {at(3, 5, 3), at(4, 5, 3), true},
		"two shops":                 {at(3, 20, 3), at(3, 21, 3), false},
		"two shops on the first":    {at(3, 1, 3), at(3, 1, 3).Add(time.Minute), false},
		"two shops in other months": {at(6, 30, 3), at(7, 1, 3), false},
	} {
		if got := sameButForTimes("shop_202602.t", "shop_202603.t", c.then, c.now); got != c.want {
			t.Errorf("%s: %t, want %t", name, got, c.want)
		}
		if sameButForTimes("shop_202603.t", "shop_202602.t", c.then, c.now) {
			t.Errorf("%s: an earlier month continues a later one", name)
		}
	}
}
