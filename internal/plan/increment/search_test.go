package increment

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestSecondRun(t *testing.T) {
	const continues, beginsAgain = "10-20", "-20"
	const folder, dottedFolder = "hdfs://127.0.0.1:2/out", "hdfs://127.0.0.1:2/out/v1.2"
	for name, tt := range map[string]struct {
		first, second settings
		want          string
	}{
		"the same job":                {want: continues},
		"a narrower condition":        {settings{Regions: "ab"}, settings{Regions: "a"}, continues},
		"no row in common":            {settings{Regions: "a"}, settings{Regions: "b"}, beginsAgain},
		"a wider condition":           {settings{Regions: "a"}, settings{Regions: "ab"}, refused},
		"another table":               {settings{}, settings{Table: "items"}, beginsAgain},
		"another target":              {settings{}, settings{Target: "archive"}, beginsAgain},
		"a target in another case":    {settings{}, settings{Target: "COPY"}, refused},
		"a table of another writer":   {settings{}, settings{writer: "y"}, beginsAgain},
		"the target of the next day":  {settings{Target: "copy_2020-03-01"}, settings{Target: "copy_2020-03-02"}, continues},
		"a target with another id":    {settings{Target: "shop_200101"}, settings{Target: "shop_200102"}, refused},
		"a folder of another writer":  {settings{Target: folder}, settings{Target: folder, writer: "y"}, continues},
		"such a folder with a dot":    {settings{Target: dottedFolder}, settings{Target: dottedFolder, writer: "y"}, continues},
		"a folder in another case":    {settings{Target: folder + "/a"}, settings{Target: folder + "/A"}, beginsAgain},
		"a renamed job":               {settings{}, settings{job: "nightly"}, refused},
		"the first positionName":      {settings{}, settings{PositionName: "p"}, continues},
		"another positionName":        {settings{PositionName: "p"}, settings{PositionName: "q"}, beginsAgain},
		"a name and a wide condition": {settings{PositionName: "p"}, settings{PositionName: "p", Regions: "ab"}, refused},
		"a name and another target":   {settings{PositionName: "p"}, settings{PositionName: "p", Target: "archive"}, refused},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.want(tt.first, "10", "-10")
			s.want(tt.second, "20", tt.want)
		})
	}
}

func TestADayIsReadAgain(t *testing.T) {
	day := func(date string) settings { return settings{Target: "copy_" + date, Empties: true, day: date} }
	s := newSite(t)
	s.want(day("2020-03-01"), "10", "-10")
	s.want(day("2020-03-02"), "20", "10-20")
	s.want(day("2020-03-02"), "25", "10-25") // the newest window gets the new rows
	s.want(day("2020-03-01"), "30", "-10")   // an older one ends where it ended
	s.want(day("2020-03-03"), "30", "25-30")
}

func TestOldDayTakesNoNewRows(t *testing.T) {
	s := newSite(t)
	s.want(settings{date: "2020-03-03"}, "10", "-10")
	s.want(settings{date: "2020-02-01"}, "20", "10-10")
	s.want(settings{date: "2020-03-03"}, "20", "10-20")
	s.want(settings{date: "2020-03-01", allowsOlder: true}, "30", "20-30")
	s.want(settings{date: "2020-03-02"}, "40", "30-30")
	s.want(settings{date: "2999-01-01"}, "40", "30-40") // a date in the future orders nothing
	s.want(settings{date: "2020-03-04"}, "50", "40-50")
}

func TestNewestDayOutlastsALongBackFill(t *testing.T) {
	newest := time.Date(2020, 3, 3, 0, 0, 0, 0, time.UTC)
	var p checkpoint.Position
	p.Append(job.Increment{Kind: job.NewRows, LogicalDate: newest})
	for days := range 600 {
		p.Append(job.Increment{Kind: job.NewRows, LogicalDate: newest.AddDate(0, 0, -days-1), KeepsPosition: true})
	}
	if first := p.History[0]; first.Kind != job.EarlierRuns || !first.LogicalDate.Equal(newest) {
		t.Errorf("the history begins with %+v", first)
	}
}

func TestOldDayThatEmptiesItsTarget(t *testing.T) {
	day := func(date string) settings {
		return settings{Target: "copy_" + date, Empties: true, day: date, date: date}
	}
	s := newSite(t)
	s.want(day("2020-03-01"), "10", "-10")
	s.want(day("2020-03-02"), "10", "10-10")
	s.want(day("2020-03-01"), "20", "-10")   // no later day has rows, but it keeps its window
	s.want(day("2020-02-20"), "20", refused) // the target may have rows of others
	s.want(day("2020-03-03"), "20", "10-20")
}

func TestBackFills(t *testing.T) {
	backFill := func(from, until string) settings { return settings{backFill: &job.Range{From: from, Until: until}} }
	s := newSite(t)
	s.want(settings{}, "10", "-10")
	s.want(backFill("5", "15"), "40", refused) // the target has the rows up to 10
	s.want(backFill("20", "30"), "40", "20-30")
	s.want(settings{}, "40", refused) // there is a gap
	s.want(backFill("10", "20"), "40", "10-20")
	s.want(settings{}, "40", "30-40")
}

func TestSetPositionAnswersARefusal(t *testing.T) {
	s, wider := newSite(t), settings{Regions: "ab"}
	s.want(settings{}, "10", "-10")
	s.want(wider, "20", refused)
	_, _, err := SetPosition(t.Context(), s.options(wider), "7")
	s.must(err)
	s.want(wider, "20", "7-20")
}

// A run moves the position before its files appear. The next runs are refused until its commit has ended.
func TestUnfinishedCommitIsNoticed(t *testing.T) {
	ctx := t.Context()
	stopped := func(c settings) (*site, checkpoint.Folder) {
		s := newSite(t)
		o := s.options(c)
		p, release, err := s.begin(o, "10")
		s.must(err)
		defer release()
		folder := s.root.Run(o.Run)
		p.Increment.Rows = 10
		s.must(errors.Join(folder.Create(ctx), folder.PutCommit(ctx, folder.Dir, &checkpoint.Commit{}), PlannedPosition{Spec: o.Spec, Root: s.root, Plan: p}.Record(ctx, p, *p.Increment)))
		if _, err := FindStart(ctx, s.options(c)); plugins.ReasonOf(err) != job.ReasonRunning {
			t.Errorf("while the run commits: %v", err)
		}
		return s, folder
	}
	wantHint := func(s *site, c settings, want string) {
		t.Helper()
		if _, err := FindStart(ctx, s.options(c)); (err == nil) != (want == "") || err != nil && !strings.Contains(plugins.FindingOf("", err).Hint, want) {
			t.Fatalf("got %v; want the hint %q", err, want)
		}
	}

	strict := settings{Target: "hdfs://nn/copy", isTable: true}
	s, folder := stopped(strict)
	s.want(strict, "20", refused)
	s.must(folder.PutResult(ctx, &job.Result{State: job.StateSucceeded}))
	s.want(strict, "20", "10-20")

	plain := settings{Target: "hdfs://nn/copy"}
	s, _ = stopped(plain)
	s.want(plain, "20", refused)
	wantHint(s, plain, "weft resume r1")
	_, _, err := SetPosition(ctx, s.options(plain), "20")
	s.must(err)
	wantHint(s, plain, "")

	s, folder = stopped(plain)
	s.must(folder.PutResult(ctx, &job.Result{State: job.StateFailed, Reason: plugins.ReasonGone}))
	s.want(plain, "20", refused)
	s.want(settings{Target: plain.Target, backFill: &job.Range{Until: "10"}, acceptsDeleted: true}, "20", "-10")
	wantHint(s, plain, "")

	table := settings{isTable: true} // its rows are there before the commit
	s, _ = stopped(table)
	s.want(table, "20", "10-20")
}

func TestStartIsOutdatedByACommit(t *testing.T) {
	s := newSite(t)
	s.want(settings{}, "10", "-10")
	o := s.options(settings{})
	start, err := FindStart(t.Context(), o)
	s.must(err)
	if outdated, err := start.Outdated(t.Context(), o); outdated || err != nil {
		t.Errorf("before the commit: %t, %v", outdated, err)
	}
	s.want(settings{}, "20", "10-20")
	if outdated, err := start.Outdated(t.Context(), o); !outdated || err != nil {
		t.Errorf("after the commit: %t, %v", outdated, err)
	}
}

func TestOverlappingRunIsAlive(t *testing.T) {
	s := newSite(t)
	_, release, err := s.begin(s.options(settings{Regions: "ab"}), "10")
	s.must(err)
	defer release()
	if _, _, err := s.begin(s.options(settings{Regions: "bc"}), "10"); plugins.ReasonOf(err) != job.ReasonRunning {
		t.Errorf("a run with a common region: %v", err)
	}
	s.want(settings{Regions: "d"}, "10", "-10")
}

// A run has failed, and another one has succeeded before it is resumed.
func TestResume(t *testing.T) {
	for name, tt := range map[string]struct {
		other settings
		want  error
	}{
		"other rows":        {settings{Regions: "c"}, nil},
		"another target":    {settings{Regions: "ab", Target: "archive"}, nil},
		"some of its rows":  {settings{Regions: "bc"}, checkpoint.ErrOvertaken},
		"a back-fill of it": {settings{Regions: "ab", backFill: &job.Range{From: "3", Until: "6"}}, checkpoint.ErrOvertaken},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			o := s.options(settings{Regions: "ab"})
			p, release, err := s.begin(o, "10")
			s.must(err)
			release()
			if s.run(tt.other, "10") == refused {
				t.Fatal("the other run was refused")
			}
			if err := Resume(t.Context(), o, p); !errors.Is(err, tt.want) {
				t.Errorf("got %v, want %v", err, tt.want)
			}
		})
	}
}
