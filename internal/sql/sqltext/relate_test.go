package sqltext

import (
	"fmt"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

func TestRelate(t *testing.T) {
	tests := []struct {
		condition, other string
		want             plugins.Relation
	}{
		{"region = 'us'", "region = 'us'", plugins.Same},
		{"  region='us' ", "REGION =\n'us'", plugins.Same},
		{"`region` = \"us\"", "region = 'us'", plugins.Same},
		{"", "", plugins.Same},
		{"region = 'us'", "", plugins.Within},
		{"", "region = 'us'", plugins.Unclear},
		{"region = 'us'", "region = 'cn'", plugins.Apart},
		{"region = '华东'", "region = '华北'", plugins.Apart},
		{"region = 'us'", "region = 'US'", plugins.Unclear}, // most collations take them for equal
		{"region = 'us '", "region = 'us'", plugins.Unclear},
		{"region = 'é'", "region = 'e'", plugins.Unclear},
		{"active = 't'", "active = 'true'", plugins.Unclear},
		{"shard = 1", "shard = 2", plugins.Apart},
		{"shard = 1", "shard = 1.0", plugins.Unclear},
		{"shard = '1'", "shard = '01'", plugins.Unclear},
		{"shard = '9'", "shard = '10'", plugins.Apart},
		{"zone = 'east-1'", "zone = 'west-1'", plugins.Apart},
		{"region in ('a', 'b')", "region in ('c', 'd')", plugins.Apart},
		{"region in ('a', 'b')", "region in ('b', 'd')", plugins.Unclear},
		{"region in ('a', 'b')", "region in ('b', 'c', 'a')", plugins.Within},
		{"region = 'a'", "region in ('b', 'a')", plugins.Within},
		{"region <> 'a'", "region <> 'b'", plugins.Unclear},
		{"not region = 'a'", "not region = 'b'", plugins.Unclear},
		// Days.
		{"dt >= '2026-03-02'", "dt >= '2026-03-01'", plugins.Within},
		{"dt >= '2026-03-01'", "dt >= '2026-03-02'", plugins.Unclear},
		{"dt > '20260302'", "dt >= '20260301'", plugins.Within},
		{"dt >= '2026-03-02'", "dt > '2026-03-02'", plugins.Unclear},
		{"dt = '2026-03-02'", "dt = '2026-03-01'", plugins.Apart},
		{"dt = '2026-03-02'", "dt = '20260302'", plugins.Unclear},
		{"dt = '20260302'", "dt = '260302'", plugins.Unclear},
		{"dt >= '2026-03-02' and dt < '2026-03-03'", "dt >= '2026-03-01' and dt < '2026-03-02'", plugins.Apart},
		{"dt >= '2026-03-02' and dt <= '2026-03-03'", "dt >= '2026-03-01' and dt <= '2026-03-02'", plugins.Unclear},
		{"dt between '2026-03-02' and '2026-03-03' and a = 1", "a = 1 and dt between '2026-03-01' and '2026-03-03'", plugins.Within},
		{"dt >= to_date('20260302', 'yyyymmdd')", "dt >= to_date('20260301', 'yyyymmdd')", plugins.Within},
		{"dt >= to_date('02032026', 'ddmmyyyy')", "dt >= to_date('31012026', 'ddmmyyyy')", plugins.Unclear},
		{"dt >= '2026-03-02'::date", "dt >= '2026-03-01'::date", plugins.Within},
		{"dt >= DATE '2026-03-02'", "dt >= date '2026-03-01'", plugins.Within},
		{"dt = date('2026-03-02 10:00:00')", "dt = date('2026-03-02 11:00:00')", plugins.Unclear},
		{"dt >= date_sub('2026-03-02', interval 1 day)", "dt >= date_sub('2026-03-01', interval 1 day)", plugins.Within},
		{"dt >= date_sub('2026-03-02', interval 5 day)", "dt >= date_sub('2026-03-01', interval 1 day)", plugins.Unclear},
		{"'2026-03-02' <= dt", "dt >= '2026-03-01'", plugins.Within},
		{"dt >= '01/03/2026'", "dt >= '31/01/2026'", plugins.Unclear},
		{"datediff(now(), dt) < 2", "datediff(now(), dt) < 3", plugins.Unclear},
		// Numbers and what stands beside them.
		{"id > 100", "id > 20", plugins.Within},
		{"id > '100'", "id > '20'", plugins.Unclear},
		{"id > -5", "id > -6", plugins.Within},
		{"a = 1 and b = 2", "b = 2", plugins.Within},
		{"a = 1", "a = 1 and b = 2", plugins.Unclear},
		{"a = 1 or b = 2", "a = 3 or b = 2", plugins.Unclear},
		{"(a = 1) and (b = 2 or c = 3)", "(b = 2 or c = 3) and a = 2", plugins.Apart},
		{"a = 1 and b", "a = 1 and not b", plugins.Unclear},
		{"a = 1 -- only\n and b = 1", "a = 1 -- only and b = 1", plugins.Unclear},
		{"a like 'x%'", "a like 'y%'", plugins.Unclear},
		{"a + 1 = 2", "a - 1 = 3", plugins.Unclear},
		{"case when a = 1 and b = 2 then 1 end = 1", "case when a = 1 and b = 2 then 1 end = 2", plugins.Apart},
		{"a = 1 = 1", "a = 1 = 0", plugins.Unclear},
	}
	for _, tt := range tests {
		if got := Relate(tt.condition, tt.other, '`'); got != tt.want {
			t.Errorf("%s\n  to %s: %q, want %q", tt.condition, tt.other, got, tt.want)
		}
	}
	if Relate(`"userId" = 1`, `userid = 2`, '"') != plugins.Unclear || Relate(`"userid" = 1`, `USERID = 2`, '"') != plugins.Apart {
		t.Error("names in quotes")
	}
}

func FuzzRelate(f *testing.F) {
	f.Add("dt >= '2026-03-02'", "dt between 1 and 2")
	f.Add("((a", "')")
	f.Fuzz(func(t *testing.T, a, b string) {
		if Relate(a, a, '`') != plugins.Same {
			t.Errorf("%q is not the same as itself", a)
		}
		Relate(a, b, '"')
		widen(a, b, '"')
	})
}

func TestWiden(t *testing.T) {
	for _, tt := range []struct{ a, b, want string }{
		{"region = 'cn' and day between 1 and 2", "region = 'cn' and day between 2 and 3", "region = 'cn' and day >= 1 and day <= 3"},
		{"day >= 1 and day <= 3", "day > 2 and day < 4", "day >= 1 and day < 4"},
		{"day in (2, 1)", "day = 7", "day >= 1 and day <= 7"},
		{"region = 'cn'", "region = 'us'", ""},
		{"region = 'cn'", "region in ('us', 'cn')", "region in ( 'us' , 'cn' )"},
		{"dt >= DATE '2026-03-02'", "dt >= date '2026-03-01'", "dt >= date '2026-03-01'"},
		{"(a = 1 or b = 2) and id > -5", "id > 7 and (a = 1 or b = 2)", "(a = 1 or b = 2) and id > -5"},
		{"day = 1", "", ""},
		{"day = 1 -- today", "day = 1 -- today", ""},
	} {
		if got := widen(tt.a, tt.b, '`'); got != tt.want {
			t.Errorf("%s\n  and %s: %q, want %q", tt.a, tt.b, got, tt.want)
		}
	}
}

// The summary of a year of windows is as short as that of two, and is apart from none of them.
func TestWidenManyWindows(t *testing.T) {

	for name, stream := range map[string]func(condition string) plugins.Stream{
		"condition": func(c string) plugins.Stream { return plugins.Stream{Condition: c} },
		"query":     func(c string) plugins.Stream { return plugins.Stream{Query: "select id from t where " + c} },
	} {
		window := func(region string, day int) plugins.Stream {
			from := time.Date(2026, 1, day, 0, 0, 0, 0, time.UTC)
			return stream(fmt.Sprintf("region = '%s' and dt between '%s' and '%s'", region, from.Format(time.DateOnly), from.AddDate(0, 0, 1).Format(time.DateOnly)))
		}
		year := window("cn", 1)
		for day := 2; day < 365; day++ {
			year = Widen(year, window("cn", day), '`')
		}
		if want := stream("region = 'cn' and dt <= '2026-12-31' and dt >= '2026-01-01'"); year.Query+year.Condition != want.Query+want.Condition {
			t.Errorf("%s: the summary is %+v, want %+v", name, year, want)
		}
		for _, tt := range []struct {
			window plugins.Stream
			apart  bool
		}{{window("cn", 100), false}, {window("cn", 365), false}, {window("cn", 366), true}, {window("us", 100), true}} {
			if got := RelateStreams(tt.window, year, '`'); (got == plugins.Apart) != tt.apart {
				t.Errorf("%s: %+v is %q, want apart: %v", name, tt.window, got, tt.apart)
			}
		}
	}
}
