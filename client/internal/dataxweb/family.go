package dataxweb

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/schedule"
)

// parentsFirst links each job to those that have it as a child. It returns all jobs, each after its parents, and blocks those
// in a circle.
func parentsFirst(jobs []*translation) (ordered []*translation) {
	byNumber := map[int64]*translation{}
	for _, t := range jobs {
		byNumber[t.id] = t
	}
	for _, t := range jobs {
		for text := range strings.SplitSeq(t.row["child_jobid"], ",") {
			id, _ := strconv.ParseInt(text, 10, 64) // DataX-Web also skips all but the ids of its jobs
			if child := byNumber[id]; child != nil && !slices.Contains(child.parents, t) {
				child.parents = append(child.parents, t)
			}
		}
	}
	isOrdered := map[*translation]bool{}
	var add func(t *translation, path []*translation)
	add = func(t *translation, path []*translation) {
		if i := slices.Index(path, t); i >= 0 {
			for _, member := range path[i:] {
				member.block("its child jobs lead back to it")
			}
			return
		}
		if isOrdered[t] {
			return
		}
		for _, parent := range t.parents {
			add(parent, append(path, t))
		}
		isOrdered[t] = true
		ordered = append(ordered, t)
	}
	for _, t := range jobs {
		add(t, nil)
	}
	return ordered
}

// takeParents lets a child run after its parents, in place of its own times.
func (im *importer) takeParents(t *translation) {
	t.times = t.parents[0].times
	for _, parent := range t.parents {
		if parent.isForeign && !parent.hasFile {
			t.block(`it runs after job %d, which weft cannot run. Give it its own times in "at" and "zone", or let that job start it with weft run`, parent.id)
			continue
		}
		t.schedule.After = append(t.schedule.After, parent.file)
		t.schedule.SkipMissed = t.schedule.SkipMissed || parent.schedule.SkipMissed // it would wait for the days that its parent skips
		if !parent.hasFile {
			t.block("it runs after job %d, which needs a person. Import again when %s exists", parent.id, parent.file)
		} else if parent.times != t.times {
			t.block(`its parents start at different times, and DataX-Web runs it after each. Choose its "at" and "after"`)
		}
	}
	if len(t.parents) > 1 {
		t.advise("DataX-Web runs it after each of its %d parents. weft runs it once, after all of them", len(t.parents))
	}
	if im.wasStarted(t) {
		t.block(`DataX-Web starts it after its parent and also at %q, and weft does only one of these. Choose its "at" and "after"`,
			t.row["job_cron"])
	}
	times, err := schedule.ParseTimes(t.times)
	last := t.history.time("last_success", im.DatabaseZone).In(im.Zone)
	if err != nil || last.IsZero() || t.schedule.Params["partition"] == "" {
		return
	}
	const longestParent = 12 * time.Hour // a later start was by hand
	planned := times.Last(last)
	if planned.Day() != last.Day() && last.Sub(planned) < longestParent {
		t.block("it has last run on a later day than its parent was planned for. weft takes the day of the parent, so check its partition")
	}
}

// wasStarted reports whether this import or an earlier one has seen the job's own times turned on.
func (im *importer) wasStarted(t *translation) bool {
	return t.row.number("trigger_status") == 1 || im.state.Jobs[t.key()].WasStarted
}
