package increment

import (
	"cmp"
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// settings describe a run. The zero value reads region a of the table orders into the table copy.
type settings struct {
	// Regions is the condition, with one letter for each region. Every region has a row with every id.
	Regions      string `json:"regions"`
	Table        string `json:"table"`
	PositionName string `json:"positionName"`
	// Target is a folder if it has a scheme. Empties says that the writer removes all rows there.
	Target  string `json:"target"`
	Empties bool   `json:"empties"`

	job, writer, day string
	backFill         *job.Range
	acceptsDeleted   bool
	// date is the logical date.
	date        string
	allowsOlder bool
	// isTable says that Table is one of many in its job.
	isTable bool
}

func (*settings) Validate() []plugins.Finding { return nil }

type fakeReader struct {
	plugins.Reader
	*settings
}

func (fakeReader) Close() error                                       { return nil }
func (r fakeReader) Grows() string                                    { return r.Table + ".id" }
func (fakeReader) Until(context.Context) (string, bool, error)        { return "", true, nil }
func (fakeReader) Locate(_ context.Context, v string) (string, error) { return v, nil }

func (r fakeReader) Stream() plugins.Stream {
	return plugins.Stream{Name: r.PositionName, Servers: [][]string{{"127.0.0.1:1"}}, Column: "id", Tables: []string{r.Table}, Condition: r.Regions}
}

func (fakeReader) Compare(a, b plugins.Stream) plugins.Relation {
	switch {
	case a.Condition == b.Condition:
		return plugins.Same
	case strings.Trim(a.Condition, b.Condition) == "":
		return plugins.Within
	case !strings.ContainsAny(a.Condition, b.Condition):
		return plugins.Apart
	}
	return plugins.Unclear
}

func (r fakeReader) Relate(_ context.Context, earlier plugins.Stream, _, _ string) (plugins.Relation, error) {
	return r.Compare(r.Stream(), earlier), nil
}

func (r fakeReader) Shares(_ context.Context, earlier plugins.Stream, from, until string) (bool, error) {
	return r.Compare(r.Stream(), earlier) != plugins.Apart && compareValues(from, until) < 0, nil
}

type fakeWriter struct {
	plugins.Writer
	*settings
}

func (fakeWriter) Close() error { return nil }

func (w fakeWriter) TargetInfo() plugins.TargetInfo {
	info := plugins.TargetInfo{Delivery: plugins.Delivery{Visible: plugins.VisibleAtWrite},
		CountRemoved: func(context.Context, int64) (int64, error) { return -1, nil }}
	if w.Empties {
		info.Removal = plugins.Removal{Extent: plugins.RemovesAll, Key: "empties"}
	}
	if !strings.Contains(w.Target, "://") {
		info.Target.Name = w.Target
		return info
	}
	info.Folder = func(context.Context) (string, error) { return w.Target + "/", nil }
	info.CheckCommit = func(context.Context, []plugins.Op) error { return nil }
	info.Delivery.MovesFiles = true
	return info
}

func fakePlugin(name string) plugins.Plugin {
	newConfig := func() plugins.Config { return &settings{} }
	return plugins.Plugin{Name: name, NewReaderConfig: newConfig, NewWriterConfig: newConfig,
		NewReader: func(c plugins.Config, _ plugins.Setup) (plugins.Reader, error) {
			return fakeReader{settings: c.(*settings)}, nil
		},
		NewWriter: func(c plugins.Config, _ plugins.Setup) (plugins.Writer, error) {
			return fakeWriter{settings: c.(*settings)}, nil
		}}
}

// site has the positions of all runs of a test.
type site struct {
	t    *testing.T
	root checkpoint.Root
	runs int
}

func newSite(t *testing.T) *site {
	return &site{t: t, root: checkpoint.Root{FS: mem.New(mem.Options{}), Dir: "/state"}}
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// options returns those of a run with a new id.
func (s *site) options(c settings) Options {
	c.Regions, c.Table, c.Target = cmp.Or(c.Regions, "a"), cmp.Or(c.Table, "orders"), cmp.Or(c.Target, "copy")
	config, err := json.Marshal(c)
	s.must(err)
	registry, err := plugins.NewRegistry(fakePlugin("x"), fakePlugin("y"))
	s.must(err)
	spec := &job.Spec{Name: cmp.Or(c.job, "daily"), Dialect: plugins.DialectNative, Range: c.backFill, AcceptDeleted: c.acceptsDeleted, Setting: job.Setting{Zone: "UTC"},
		Reader: job.Side{Plugin: "x", Config: config}, Writer: job.Side{Plugin: cmp.Or(c.writer, "x"), Config: config}}
	if c.day != "" {
		spec.Variables = map[string]string{"day": c.day}
	}
	if c.date != "" {
		spec.Start.LogicalDate, err = time.Parse(time.DateOnly, c.date)
		s.must(err)
	}
	spec.Setting.Decisions.AllowOlder = c.allowsOlder
	if c.isTable {
		spec.Table = &job.Table{Name: c.Table}
	}
	s.runs++
	return Options{Spec: spec, Run: "r" + strconv.Itoa(s.runs), Registry: registry, Root: s.root}
}

// begin plans a run as the ApplicationMaster does, with newest as the greatest id of the source. The run
// holds its position until release is called.
func (s *site) begin(o Options, newest string) (p *job.Plan, release func(), err error) {
	ctx := s.t.Context()
	start, err := FindStart(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	held, err := s.root.Of(o.Spec).Hold(ctx, o.Spec.Name, start.SourceKey, start.Stream, hold.Owner{Run: o.Run})
	s.must(err)
	release = func() { s.must(held.Release(ctx)) }
	if err := start.Begin(ctx, o); err != nil {
		release()
		return nil, nil, err
	}
	p = start.NewPlan(o.Run)
	p.Until, p.Increment.Planned = newest, time.Unix(int64(s.runs), 0)
	if p.Limit != nil {
		p.Until = *p.Limit
	}
	start.Complete(p)
	return p, release, nil
}

const refused = "refused"

// run commits a run and returns its range as "from-until", or refused.
func (s *site) run(c settings, newest string) string {
	s.t.Helper()
	o := s.options(c)
	p, release, err := s.begin(o, newest)
	if plugins.ReasonOf(err) == plugins.ReasonPosition {
		return refused
	}
	s.must(err)
	defer release()
	s.must(PlannedPosition{Spec: o.Spec, Root: s.root, Plan: p}.Record(s.t.Context(), p, *p.Increment))
	return p.StartLocation + "-" + p.Until
}

func (s *site) want(c settings, newest, want string) {
	s.t.Helper()
	if got := s.run(c, newest); got != want {
		s.t.Fatalf("run %d with %+v: %s, want %s", s.runs, c, got, want)
	}
}
