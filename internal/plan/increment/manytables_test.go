package increment

import (
	"context"
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func TestSecondRunOfATable(t *testing.T) {
	const continues, beginsAgain = "10-20", "-20"
	const out = "hdfs://127.0.0.1:2/out"
	for name, tt := range map[string]struct {
		first, second settings
		want          string
	}{
		"the same job":              {want: continues},
		"a narrower condition":      {settings{Regions: "ab"}, settings{Regions: "a"}, continues},
		"no row in common":          {settings{Regions: "a"}, settings{Regions: "b"}, beginsAgain},
		"a wider condition":         {settings{Regions: "a"}, settings{Regions: "ab"}, refused},
		"another table":             {settings{}, settings{Table: "items"}, beginsAgain},
		"another target":            {settings{Target: out + "/env=test"}, settings{Target: out + "/env=prod"}, beginsAgain},
		"the next day":              {settings{Target: "t1_2020-03-01"}, settings{Target: "t1_2020-03-02"}, continues},
		"the next partition":        {settings{Target: out + "/dt=20200301"}, settings{Target: out + "/dt=20200302"}, continues},
		"a day of a variable":       {settings{Target: "t_20200301", day: "20200301"}, settings{Target: "t_20200302", day: "20200302"}, continues},
		"a table named after a day": {settings{Target: "t_20200301/20200301", day: "20200301"}, settings{Target: "t_20200301/20200302", day: "20200302"}, continues},
		"eight other digits":        {settings{Target: "t_20200301"}, settings{Target: "t_20200302"}, refused},
		"digits that are no day":    {settings{Target: out + "/id=20200341"}, settings{Target: out + "/id=20200342"}, refused},
		"the next hour":             {settings{Target: out + "/hour=07"}, settings{Target: out + "/hour=08"}, refused},
		"the next hour with a name": {settings{Target: out + "/hour=07", PositionName: "p"}, settings{Target: out + "/hour=08", PositionName: "p"}, continues},
		"a name and another target": {settings{PositionName: "p"}, settings{PositionName: "p", Target: "archive"}, refused},
		"the first name":            {settings{}, settings{PositionName: "p"}, refused},
		"another name":              {settings{PositionName: "p"}, settings{PositionName: "q"}, beginsAgain},
		"a renamed job":             {settings{}, settings{job: "nightly"}, refused},
		"another job and target":    {settings{}, settings{job: "nightly", Target: "archive"}, beginsAgain},
		"a back-fill of moved rows": {settings{}, settings{backFill: &job.Range{From: "5", Until: "15"}}, refused},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			tt.first.isTable, tt.second.isTable = true, true
			s.want(tt.first, "10", "-10")
			s.want(tt.second, "20", tt.want)
		})
	}
}

func TestADayOfATableIsReadAgain(t *testing.T) {
	day := func(date string) settings {
		return settings{Target: "copy_" + date, Empties: true, day: date, isTable: true}
	}
	s := newSite(t)
	s.want(day("2020-03-01"), "10", "-10")
	s.want(day("2020-03-02"), "20", "10-20")
	s.want(day("2020-03-01"), "30", "-10")
	s.want(day("2020-03-03"), "30", "20-30")
}

func TestATableTakesOverFromAJob(t *testing.T) {
	for _, name := range []string{"daily", "orders"} {
		s, old, table := newSite(t), settings{job: name}, settings{isTable: true}
		s.want(old, "10", "-10")
		s.want(table, "20", refused)
		_, _, err := SetPosition(t.Context(), s.options(table), "10")
		s.must(err)
		s.want(table, "20", "10-20")
		s.want(old, "30", "10-30") // nobody has stopped the old job
		s.want(table, "40", refused)
	}
}

// countingFS counts the calls that read, and the entries that they list.
type countingFS struct {
	fsys.FS
	reads *int
}

func (c countingFS) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	entries, err := c.FS.List(ctx, dir)
	*c.reads += 1 + len(entries)
	return entries, err
}

func TestATableDoesNotListTheOthers(t *testing.T) {
	s, reads := newSite(t), 0
	s.root.FS = countingFS{s.root.FS, &reads}
	var costs []int
	for i := range 30 {
		reads = 0
		table := settings{Table: fmt.Sprint("t", i), Target: fmt.Sprint("copy", i), isTable: true}
		s.want(table, "10", "-10")
		s.want(table, "20", "10-20")
		costs = append(costs, reads)
	}
	if costs[1] == 0 || costs[len(costs)-1] > costs[1]+len(costs)/2 { // the hold lists a little more or less
		t.Errorf("reads for each table: %v", costs)
	}
}
