package increment

import (
	"fmt"
	"testing"
	"time"
)

const exportFolder = "hdfs://127.0.0.1:2/out/"

func TestRespell(t *testing.T) {
	r := dayReader{months: 3, times: []time.Time{time.Date(2027, 1, 4, 10, 0, 0, 0, time.UTC)}}
	for _, day := range []string{"03012027", "270103", "030127", "03Jan2027", "3-JAN-2027", "03jan27", "January 3, 2027", "Jan032027", "2027-Jan-03",
		"03.01.2027", "03/01/2027", "3.1.2027", "2027/1/3", "27-01-03", "2027-003", "2027003", "2027年1月3", "1798970400", "1798970400123", "2701030200"} {
		if got, want := r.respell("/out/v2_"+day+"/t1"), "/out/v2_2027-01-03/t1"; got != want {
			t.Errorf("%s becomes %s, want %s", day, got, want)
		}
	}
	for _, name := range []string{"shop_1", "shop_110101", "shop_10012021", "shop_0103", "shop_1_2_2027", "/1/2/2027", "1234567890", "32.13.2027",
		"market2027", "2027-W54", "/2027/01/03/05", "20270103_0200", "shop_12_01_2027-01-03", "92701030", "280103"} {
		if got := r.respell(name); got != name {
			t.Errorf("%s becomes %s", name, got)
		}
	}
}

// daySpellings are some that a script may choose for the folder of a night.
var daySpellings = []func(time.Time) string{
	func(day time.Time) string { return day.Format("02012006") },
	func(day time.Time) string { return day.Format("060102") },
	func(day time.Time) string { return day.Format("02Jan2006") },
	func(day time.Time) string { return day.Format("02-01-2006") },
	func(day time.Time) string { return day.Format("1.2.2006") },
	func(day time.Time) string { return fmt.Sprint(day.Unix()) },
	func(day time.Time) string {
		year, week := day.ISOWeek()
		return fmt.Sprintf("%d-W%02d", year, week)
	},
}

func TestFolderOfTheDayKeepsItsPosition(t *testing.T) {
	now := time.Now() // one spelling has the seconds
	for _, spell := range daySpellings {
		for name, job := range map[string]settings{"plain": {}, "named": {PositionName: "p"}, "replaced": {Empties: true}, "one of many": {isTable: true}} {
			ago := func(days int) settings {
				job.day = spell(now.AddDate(0, 0, -days))
				job.Target = exportFolder + job.day
				return job
			}
			t.Run(name+" "+ago(0).day, func(t *testing.T) {
				s := newSite(t)
				s.want(ago(50), "10", "-10")
				s.want(ago(10), "20", "10-20")
				s.want(ago(0), "30", "20-30")
				if job.Empties {
					s.want(ago(10), "40", "10-20")
				}
			})
		}
	}
}

func TestNumbersThatMayBeDays(t *testing.T) {
	today, longAgo := time.Now().Format("060102"), time.Now().AddDate(-1, 0, 0)
	for name, tt := range map[string]struct {
		first, second settings
		want          string
	}{
		"two shops":                {settings{Target: exportFolder + "1"}, settings{Target: exportFolder + "2"}, "-20"},
		"two districts":            {settings{Target: exportFolder + "110101"}, settings{Target: exportFolder + "110102"}, "-20"},
		"two folders of one day":   {settings{Target: exportFolder + "a/" + today}, settings{Target: exportFolder + "b/" + today}, "-20"},
		"a recent day, an old one": {settings{Target: exportFolder + today}, settings{Target: exportFolder + longAgo.Format("02012006")}, refused},
		"an old logical date": {settings{Target: exportFolder + longAgo.Format("02012006"), date: longAgo.Format(time.DateOnly)},
			settings{Target: exportFolder + today}, "10-20"},
		"digits of a table among many": {settings{Target: exportFolder + time.Now().AddDate(0, 0, -1).Format("060102"), isTable: true},
			settings{Target: exportFolder + today, isTable: true}, refused},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.want(tt.first, "10", "-10")
			s.want(tt.second, "20", tt.want)
		})
	}
}

// weft 0.8.0 has begun a position for each day.
func TestFolderOfTheDayContinuesAfterTheFurthestPosition(t *testing.T) {
	s := newSite(t)
	ago := func(days int) settings {
		return settings{Target: exportFolder + time.Now().AddDate(0, 0, -days).Format("02012006")}
	}
	for i, newest := range []string{"10", "20"} {
		alone, o := newSite(t), s.options(ago(2-i))
		o.Root = alone.root
		p, release, err := alone.begin(o, newest)
		s.must(err)
		release()
		s.must(PlannedPosition{Spec: o.Spec, Root: s.root, Plan: p}.Record(t.Context(), p, *p.Increment))
	}
	s.want(ago(0), "30", "20-30")
}
