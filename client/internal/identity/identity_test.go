package identity

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// site has a job folder and a state folder. All its jobs are named daily.
type site struct {
	*testing.T
	team.Folder
	state string
}

func newSite(t *testing.T) site { return site{t, team.Folder{Jobs: t.TempDir()}, t.TempDir()} }

func (s site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s site) path(file string) string { return filepath.Join(s.Jobs, file) }

// unsaved returns a job into a table, which has only its arguments.
func unsaved(arguments, table string) *job.Spec {
	return &job.Spec{Name: "daily", Arguments: arguments, Reader: job.Side{Plugin: "stream", Config: json.RawMessage("{}")},
		Writer: job.Side{Plugin: "mysql", Config: json.RawMessage(fmt.Sprintf(`{"url": "mysql://db/dwh", "table": %q}`, table))}}
}

// load writes a file, and returns its job.
func (s site) load(file, table string) *job.Spec {
	s.must(os.MkdirAll(filepath.Dir(s.path(file)), 0o700))
	s.must(os.WriteFile(s.path(file), nil, 0o600))
	spec := unsaved(s.path(file), table)
	spec.Origin = OriginOf(s.state, s.path(file))
	return spec
}

func (s site) want(what string, run, spec *job.Spec, want bool) {
	s.Helper()
	if IsRunOf(run, spec) != want {
		s.Errorf("%s: want %t for the run of %+v and the job %+v", what, want, Of(run), Of(spec))
	}
}

func TestFilesOfOneNameAreDifferentJobs(t *testing.T) {
	for _, hasTeam := range []bool{false, true} {
		s := newSite(t)
		early := s.load("sales/daily.json", "a")
		if hasTeam {
			s.must(s.Create())
		}
		run := s.load("sales/daily.json", "a")
		s.want("an edit", run, s.load("sales/daily.json", "b"), true)
		s.want("a run from before the team", early, s.load("sales/daily.json", "b"), true)
		s.want("another folder", run, s.load("hr/daily.json", "b"), false)
		copied := s.load("copy.json", "a")
		s.want("a copy", run, copied, false)
		if !SharesState(run, copied) || SharesState(run, s.load("copy.json", "b")) {
			t.Error("only a copy with the same target shares the state")
		}
		other := newSite(t)
		other.must(other.Create())
		s.want("another team", run, other.load("sales/daily.json", "a"), false)
		s.must(os.Remove(s.path("sales/daily.json")))
		s.want("a moved file", run, s.load("moved.json", "a"), true)
		s.want("a missing file", run, s.load("hr/daily.json", "b"), false)
	}
}

func TestRenamedJobTakesItsRunsAlong(t *testing.T) {
	s := newSite(t)
	s.must(s.Create())
	run := s.load("a.json", "a")
	record, err := RecordOf(s.Folder, "a.json")
	s.must(err)
	s.must(os.Remove(s.path("a.json")))
	s.must(Move(s.Folder, record, "a.json", "b.json"))
	s.want("the renamed job", run, s.load("b.json", "edited"), true)
	s.want("its copy", run, s.load("c.json", "a"), false)
	s.want("a new job in its place", run, s.load("a.json", "a"), false)
	s.want("the run of that job", s.load("a.json", "a"), s.load("b.json", "a"), false)
}

func TestCreatedFileIsANewJob(t *testing.T) {
	s := newSite(t)
	deleted := s.load("a.json", "a")
	s.must(Begin(s.state, s.path("a.json")))
	run := s.load("a.json", "a")
	s.want("the deleted job", deleted, run, false)
	s.state = t.TempDir()
	s.want("a fresh container", run, s.load("a.json", "a"), true)
}

func TestRunsWithoutAFileFindTheirJob(t *testing.T) {
	s := newSite(t)
	sales, hr := s.load("sales/daily.json", "a_20260302"), s.load("hr/daily.json", "b")
	for _, run := range []*job.Spec{
		unsaved(s.path("sales/daily.json")+" -p day=1", "edited"), unsaved("./sales/daily.json", "edited"),
		unsaved("daily.json", "a_20260301"), unsaved(job.CopyArgument+"shop dwh --save -)", "a_20260301"),
	} {
		s.want(run.Arguments, run, sales, true)
		s.want(run.Arguments, run, hr, false)
	}
}

func TestJobWithoutARouteHasOnlyTheRunsOfItsFile(t *testing.T) {
	s := newSite(t)
	own, removed := s.load("a.json", "a"), s.load("b.json", "b")
	s.must(os.Remove(s.path("b.json")))
	unloaded := Identity{Origin: own.Origin, Name: own.Name}
	for run, want := range map[*job.Spec]bool{own: true, removed: false, unsaved(job.CopyArgument+"shop dwh --save -)", "c"): false} {
		if unloaded.Has(Of(run)) != want {
			t.Errorf("want %t for the run of %s", want, run.Arguments)
		}
	}
}
