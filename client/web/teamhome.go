package web

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// The first page of a team lists its jobs, the most urgent first. teamnights.go finds their states.

// homeGroups are the numbers at the top of the page. Each selects its jobs.
var homeGroups = []string{"failed", "late", "doubtful", "running", "paused", "succeeded"}

// isIn reports whether a job counts under one of the homeGroups. It may count under several.
func (j *homeJob) isIn(group string) bool {
	switch group {
	case "doubtful":
		return j.isDoubtful()
	case "paused":
		return j.PausedBy != ""
	}
	return lookGroups[j.Look] == group
}

// isDoubtful reports whether the last success of a job had dirty rows, or an unusual number of rows.
func (j *homeJob) isDoubtful() bool {
	return j.Rows != nil && (j.Rows.IsUnusual || j.Rows.Dirty > 0) || j.Follower != nil && j.Follower.Dirty > 0
}

// urgency is low for the jobs that come first. The doubtful ones follow the late ones.
func (j *homeJob) urgency() int {
	urgency := 2 * slices.Index(looks, j.Look)
	if j.isDoubtful() {
		return min(urgency, 2*slices.Index(looks, "late")+1)
	}
	return urgency
}

// Folder returns the folder of the job file with a final slash; "" for the job folder itself.
func (j *homeJob) Folder() string {
	folder, _ := path.Split(j.File)
	return folder
}

// Base returns the name of the job file in its folder.
func (j *homeJob) Base() string { return path.Base(j.File) }

// homeFilter selects and arranges the jobs. An empty field selects all.
type homeFilter struct {
	Search, State string
	// Folder includes the folders below it. topFolder selects the jobs that are in none.
	Folder    string
	IsGrouped bool
}

const topFolder = "."

func homeFilterOf(query url.Values) homeFilter {
	return homeFilter{query.Get("q"), query.Get("state"), query.Get("folder"), query.Get("group") != ""}
}

// Query is the reverse of homeFilterOf.
func (f homeFilter) Query() string {
	query := url.Values{"q": {f.Search}, "state": {f.State}, "folder": {f.Folder}}
	if f.IsGrouped {
		query.Set("group", "folder")
	}
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
	return query.Encode()
}

func (f homeFilter) link() string { return strings.TrimSuffix("/?"+f.Query(), "?") }

// foundJobs returns the jobs that the search and the folder of a filter select.
func (c *call) foundJobs(all []*homeJob, f homeFilter) []*homeJob {
	var runs []listedRun
	if f.Search != "" {
		runs, _ = c.allRuns() // homeJobs has the same gaps
	}
	isFound := c.jobSearch(f.Search, c.jobFiles().items, runs)
	return slices.DeleteFunc(slices.Clone(all), func(j *homeJob) bool { return !f.hasFolderOf(j) || !isFound(j.file) })
}

func (f homeFilter) hasFolderOf(j *homeJob) bool {
	if f.Folder == topFolder {
		return j.Folder() == ""
	}
	return strings.HasPrefix(j.File, f.Folder)
}

// arrange removes the jobs that lack the state of the filter, and sorts the others.
func (f homeFilter) arrange(jobs []*homeJob) []*homeJob {
	jobs = slices.DeleteFunc(jobs, func(j *homeJob) bool { return f.State != "" && !j.isIn(f.State) })
	slices.SortFunc(jobs, func(a, b *homeJob) int { return cmp.Or(a.urgency()-b.urgency(), strings.Compare(a.File, b.File)) })
	if !f.IsGrouped {
		return jobs
	}
	first := map[string]int{} // a folder has the place of its most urgent job
	for i, j := range slices.Backward(jobs) {
		first[j.Folder()] = i
	}
	slices.SortStableFunc(jobs, func(a, b *homeJob) int { return first[a.Folder()] - first[b.Folder()] })
	return jobs
}

// jobsOfLargeFolder is how many jobs of each folder a long list shows if it is grouped.
const jobsOfLargeFolder = 5

// shorten keeps only the most urgent jobs of each folder in a long list, or one folder would hide the failures of the others.
// The folder of the filter keeps all its jobs.
func (f homeFilter) shorten(jobs []*homeJob) []*homeJob {
	if !f.IsGrouped || len(jobs) <= rowsOfList {
		return jobs
	}
	counts := map[string]int{}
	return slices.DeleteFunc(slices.Clone(jobs), func(j *homeJob) bool {
		counts[j.Folder()]++
		return counts[j.Folder()] > jobsOfLargeFolder && cmp.Or(j.Folder(), topFolder) != f.Folder
	})
}

// homeSection has the jobs of one folder that are on the page. The counts are those of all pages.
type homeSection struct {
	Folder, Link  string
	Count, Failed int
	Jobs          []*homeJob
}

// More counts the jobs of the folder that the page lacks.
func (s *homeSection) More() int { return max(s.Count-len(s.Jobs), 0) }

func (f homeFilter) sections(all, shown []*homeJob) (sections []*homeSection) {
	if !f.IsGrouped {
		return []*homeSection{{Jobs: shown}}
	}
	byFolder := map[string]*homeSection{}
	for _, j := range shown {
		folder := j.Folder()
		if byFolder[folder] == nil {
			own := f
			own.Folder = cmp.Or(folder, topFolder)
			byFolder[folder] = &homeSection{Folder: folder}
			if own != f {
				byFolder[folder].Link = own.link()
			}
			sections = append(sections, byFolder[folder])
		}
		byFolder[folder].Jobs = append(byFolder[folder].Jobs, j)
	}
	for _, j := range all {
		if s := byFolder[j.Folder()]; s != nil {
			s.Count++
			if j.isIn("failed") {
				s.Failed++
			}
		}
	}
	return sections
}

// homeTile is a number at the top. The link of the chosen one shows all states again.
type homeTile struct {
	Label, Link, Tone string
	Count             int
	IsChosen          bool
}

func (c *call) homeTiles(jobs []*homeJob, f homeFilter) (tiles []homeTile) {
	tones := map[string]string{"failed": "fail", "late": "fail", "doubtful": "warn"}
	for _, group := range homeGroups {
		t, other := homeTile{Label: c.text("look." + group), IsChosen: f.State == group}, f
		other.State = group
		if t.IsChosen {
			other.State = ""
		}
		t.Link = other.link()
		for _, j := range jobs {
			if j.isIn(group) {
				t.Count++
				t.Tone = tones[group]
			}
		}
		tiles = append(tiles, t)
	}
	return tiles
}

// foldersOf returns the folders that have jobs, and those above them.
func foldersOf(jobs []*homeJob) []string {
	has := map[string]bool{}
	for _, j := range jobs {
		for dir := path.Dir(j.File); dir != "." && dir != "/" && !has[dir+"/"]; dir = path.Dir(dir) {
			has[dir+"/"] = true
		}
	}
	return slices.Sorted(maps.Keys(has))
}

// schedulerProblem says why some schedules cannot run. Who may not read the message gets the names of the refused files.
func (c *call) schedulerProblem(jobs []*homeJob) *apierror.Error {
	problem := c.problemOf(c.team.dispatcher.Problem())
	var refused []string
	for _, j := range jobs {
		if j.Fault != "" {
			refused = append(refused, j.File)
		}
	}
	if problem == nil || problem.Code != errcode.Unclassed || len(refused) == 0 {
		return problem
	}
	named := &apierror.Error{Message: c.text("named.faults", strings.Join(refused, ", ")), IsTranslated: true}
	if c.seesValues() {
		named.Notes = []string{c.text("problem.original"), problem.Message}
	} else {
		named.Hint = c.text("named.faultsStep")
	}
	return named
}

func (c *call) teamHome() error {
	all, days, g := c.homeJobs(time.Now())
	filter := homeFilterOf(c.r.URL.Query())
	jobs := c.foundJobs(all, filter)
	tiles := c.homeTiles(jobs, filter)
	jobs = filter.arrange(jobs)
	shown, p := pageOf(c, filter.shorten(jobs), rowsOfList)
	for _, j := range shown {
		c.explain(j)
		if j.Schedule != nil && j.Schedule.Zone != c.kit.Zone().String() {
			j.OtherZone = j.Schedule.Zone
		}
	}
	rights := c.rights()
	canAct := rights.Operates || !rights.ReadOnly
	var scripts []string
	if canAct {
		scripts = []string{"nights.js"}
	}
	return c.list("home", "nights", struct {
		listPage
		Filter   homeFilter
		Folders  []string
		Found    int
		Files    string
		CanAct   bool
		Problem  *apierror.Error
		Tiles    []homeTile
		Days     []time.Time
		Sections []*homeSection
	}{listPage{g, p, c.r.URL.RequestURI(), len(jobs) < len(all), rights}, filter, foldersOf(all), len(jobs), filesOf(jobs), canAct,
		c.schedulerProblem(all), tiles, days, filter.sections(jobs, shown)}, scripts...)
}
