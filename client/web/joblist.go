package web

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/team"
)

func jobListRoutes() []urlRoute {
	return []urlRoute{{"GET /jobs", viewers, shows, (*call).jobList}}
}

const (
	recentRuns    = 8
	somePositions = 20
)

// listedFile is a JSON file in the job folder. Summary is nil if it is no job.
type listedFile struct {
	*jobload.Summary
	File     string
	Digest   string // of the text that Summary describes
	identity identity.Identity
	names    jobNames
	size     int64
	changed  time.Time
}

// CanStart reports whether the job can run as it is.
func (f listedFile) CanStart() bool { return f.Mistakes == 0 && !f.NeedsParams }

// jobFolder has the job files.
type jobFolder struct {
	listing[listedFile]
	known map[string]listedFile // only the current read uses it
}

func (s *Server) jobFiles() listed[listedFile] {
	folder := stateOf[jobFolder](s)
	return folder.get(localPace, func(ctx context.Context) (jobs []listedFile, err error) {
		jobs, folder.known, err = s.readJobFiles(ctx, folder.known)
		return jobs, err
	})
}

// readJobFiles walks through the job folder. before is the known of an earlier call, or nil.
func (s *Server) readJobFiles(ctx context.Context, before map[string]listedFile) (jobs []listedFile, known map[string]listedFile, err error) {
	known = map[string]listedFile{}
	err = team.WalkJobFiles(ctx, s.jobs.FS(), func(name string) {
		if known[name] = s.listFile(name, before[name]); known[name].Summary != nil {
			jobs = append(jobs, known[name])
		}
	})
	return jobs, known, err
}

// listFile reads a file, unless it is unchanged. A link that leaves the folder is no job.
func (s *Server) listFile(name string, before listedFile) listedFile {
	info, err := s.jobs.Stat(name)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxBody {
		return listedFile{}
	}
	if info.Size() == before.size && info.ModTime().Equal(before.changed) {
		return s.withIdentity(before)
	}
	text, err := s.jobs.ReadFile(name)
	if err != nil {
		return listedFile{}
	}
	return s.withIdentity(listedFile{Summary: jobload.Summarize(s.client, name, text), File: name, Digest: s.seenDigest(text), names: namesIn(text),
		size: info.Size(), changed: info.ModTime()})
}

// listedJob is a row of the list of jobs.
type listedJob struct {
	listedFile
	Runs          []listedRun // the newest first
	Positions     []position.Position
	PositionCount int
}

func (c *call) jobList() error {
	files, search := c.jobFiles(), c.r.URL.Query().Get("q")
	runs, g := c.allRuns()
	isFound := c.jobSearch(search, files.items, runs)
	isOther := func(f listedFile) bool { return !isFound(f) }
	shown, p := pageOf(c, slices.DeleteFunc(slices.Clone(files.items), isOther), rowsOfList)
	positions, more := c.allPositions()
	g.LocalPending, g.ClusterPending = g.LocalPending || more.LocalPending || !files.ready, g.ClusterPending || more.ClusterPending
	g.Local, g.Cluster = cmp.Or(c.problemOf(files.err), g.Local, more.Local), cmp.Or(g.Cluster, more.Cluster)
	runsOf, positionsOf := runsByFile(shown, runs), ownPositions(positions, runs)
	var jobs []listedJob
	for _, f := range shown {
		f = c.withScheduledParams(f)
		recent, own := runsOf[f.File], positionsOf(f)
		jobs = append(jobs, listedJob{f, recent[:min(len(recent), recentRuns)], own[:min(len(own), somePositions)], len(own)})
	}
	return c.list("jobs", "joblist", struct {
		listPage
		Search, Folder string
		Jobs           []listedJob
	}{listPage{g, p, c.r.URL.RequestURI(), search != "", c.rights()}, search, c.shortPath(c.jobs.Name()), jobs})
}

// shortPath writes the user's home folder as ~.
func (s *Server) shortPath(name string) string {
	for _, variable := range slices.Backward(s.options.Client.Environ) {
		if home, ok := strings.CutPrefix(variable, "HOME="); ok {
			if rest, below := strings.CutPrefix(name+"/", home+"/"); below {
				return path.Join("~", rest)
			}
			break
		}
	}
	return name
}
