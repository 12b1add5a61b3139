package dataxweb

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/jobfile/javaoptions"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// position says how far DataX-Web has come with a job, and where the job file has that value.
type position struct {
	path  jobtext.Path
	value string
}

func (im *importer) takeIncrement(t *translation) {
	switch kind := t.row.number("increment_type"); {
	case kind == byTime && strings.TrimSpace(t.row["replace_param"]) != "":
		im.takeWindow(t)
	case kind == byID && strings.TrimSpace(t.row["replace_param"]) != "":
		t.takeIDs()
	case kind == byPartition && strings.TrimSpace(t.row["partition_info"]) != "":
		im.takePartition(t)
	default:
		return
	}
	if kind := t.row.number("increment_type"); kind != byPartition && t.usesVariable("partition") && t.schedule.Params["partition"] == "" {
		t.block(`DataX-Web fills in ${partition} only for an increment by partition, so it cannot run this job either: ` +
			`add "partition": "dt=${yesterday}" or the like to "params"`)
	}
	if code := t.row.number("last_handle_code"); code != 0 && code != 200 {
		t.advise("its last run in DataX-Web has failed, and weft loads those rows again: remove any that this run has left in the target")
	}
}

// These stand for the two values that DataX-Web puts into replace_param.
const (
	startMark = "\x01"
	endMark   = "\x02"
)

// rangeVariables returns the variables of replace_param, with marks for the start and the end. DataX-Web puts each word into
// double quotes, so single quotes stay in a value.
func (t *translation) rangeVariables() (list []javaoptions.Property, ok bool) {
	text := strings.ReplaceAll(t.row["replace_param"], "%d", "%s")
	text = strings.Replace(strings.Replace(text, "%s", startMark, 1), "%s", endMark, 1)
	list, _, err := javaoptions.Parse(`"` + strings.Join(strings.Fields(text), `" "`) + `"`)
	if err != nil || strings.Contains(text, "%") || !strings.Contains(text, startMark) {
		t.block("its replace_param does not have the form -DlastTime='%%s' -DcurrentTime='%%s'")
		return nil, false
	}
	return list, true
}

// variablePattern matches ${name} and $name.
func variablePattern(name string) string {
	name = regexp.QuoteMeta(name)
	return `\$(?:\{` + name + `\}|` + name + `\b)`
}

func (t *translation) usesVariable(name string) (isUsed bool) {
	use := regexp.MustCompile(variablePattern(name))
	jsontree.Visit(t.root, jsontree.String, "", "", func(n *jsontree.Node, _, _ string) { isUsed = isUsed || use.MatchString(n.Text) })
	return isUsed
}

// takeWindow lets each run read from the previous planned time up to its own.
func (im *importer) takeWindow(t *translation) {
	variables, ok := t.rangeVariables()
	if !ok {
		return
	}
	pattern := strings.ReplaceAll(t.row["replace_param_type"], " ", "%") // as DataX-Web writes it; the SQL of the job expects that
	t.isZoned = strings.TrimSpace(t.row["replace_param_type"]) != "" && pattern != "Timestamp"
	if !t.isZoned {
		pattern = "epochSeconds"
	}
	dates := strings.NewReplacer(startMark, "${previousStart:"+pattern+"}", endMark, "${now:"+pattern+"}")
	var hasStart, hasEnd bool
	for _, v := range variables {
		if t.usesVariable(v.Name) {
			t.setParam(v.Name, dates.Replace(v.Value))
			hasStart, hasEnd = hasStart || strings.Contains(v.Value, startMark), hasEnd || strings.Contains(v.Value, endMark)
		}
	}
	t.hasWindow, t.missingEnd = hasStart, pick.If(hasStart && !hasEnd, dates.Replace(endMark), "")
	if hasStart && t.isZoned && !strings.Contains(pattern, "d") {
		t.block(`its times have the pattern %s without a day, so a run that is made up later would read other rows: add the day in "params"`, pattern)
	}
	start := t.row.time("inc_start_time", im.DatabaseZone)
	switch {
	case !hasStart && !hasEnd:
	case start.IsZero():
		t.block(`it has no inc_start_time: write the start of its first run into "loadedUntil"`)
	case hasStart:
		t.setLoadedUntil(start.In(im.Zone))
	default: // each missed time gets a run, so an inc_start_time of long ago must not count
		im.continueAfterLastSuccess(t)
	}
}

func (t *translation) setLoadedUntil(at time.Time) {
	t.schedule.LoadedUntil = at.Format(time.RFC3339)
	t.position = position{jobtext.Path{"schedule", "loadedUntil"}, t.schedule.LoadedUntil}
}

// takePartition reads partition_info, which has the key, an offset in days and a pattern, such as dt,-1,yyyyMMdd.
func (im *importer) takePartition(t *translation) {
	parts := append(strings.Split(t.row["partition_info"], ","), "", "")
	days, err := strconv.Atoi(parts[1])
	if err != nil || parts[2] == "" || strings.ContainsAny(parts[0]+parts[2], " {}$") {
		t.block("its partition_info %q does not have the form dt,-1,yyyyMMdd", t.row["partition_info"])
		return
	}
	if !t.usesVariable("partition") {
		return
	}
	date := "today:" + parts[2]
	t.isZoned = strings.ContainsAny(parts[2], "Hms")
	if t.isZoned {
		date = "now:" + parts[2]
	}
	if days > 0 {
		date += ":+" + strconv.Itoa(days) + "d"
	} else if days < 0 {
		date += ":" + strconv.Itoa(days) + "d"
	}
	t.setParam("partition", parts[0]+"=${"+date+"}")
	im.continueAfterLastSuccess(t)
}

// continueAfterLastSuccess lets weft run the planned times that follow the last success in DataX-Web. That tool removes its
// old logs. Without one, the times that follow the first import count. A reader without the date returns the rows of today,
// so its missed days are not made up.
func (im *importer) continueAfterLastSuccess(t *translation) {
	t.schedule.SkipMissed = !t.readsDate()
	last := t.history.time("last_success", im.DatabaseZone)
	known, _ := time.Parse(time.RFC3339, im.state.Jobs[t.key()].Position) // it is zero in the first import
	t.setLoadedUntil(cmp.Or(last, known, im.Now).In(im.Zone))
}

// readsDate reports whether a variable that stands for the planned time selects the rows of the reader. A constant column
// selects none.
func (t *translation) readsDate() bool {
	var selecting []string
	for _, m := range sidesOf(t.root)[0].Get("parameter").Members {
		if m.Key != "column" {
			jsontree.Visit(m.Value, jsontree.String, "", "", func(n *jsontree.Node, _, _ string) { selecting = append(selecting, withoutSelectList(n.Text)) })
		}
	}
	for name, value := range t.schedule.Params {
		isDate := strings.Contains(value, "${today:") || strings.Contains(value, "${now:")
		if isDate && slices.ContainsFunc(selecting, regexp.MustCompile(variablePattern(name)).MatchString) {
			return true
		}
	}
	return false
}

var selectList = lazyregexp.New(`(?is)\bselect\b.*?\bfrom\b`)

// withoutSelectList removes what each SELECT of a query delivers. Any other text stays as it is.
func withoutSelectList(text string) string { return selectList().ReplaceAllString(text, " ") }

// countMissedRuns returns the number of runs that Continue would start now. It also reports the times that stay without one.
func (im *importer) countMissedRuns(t *translation) int {
	until, err := time.Parse(time.RFC3339, t.schedule.LoadedUntil)
	s := scheduler.Schedule{At: t.times, Zone: im.Zone.String(), LoadedUntil: until, SkipMissed: t.schedule.SkipMissed}
	if err != nil || s.Parse() != nil { // it has no position in time, or needs a person
		return 0
	}
	runs, skipped := s.Missed(t.hasWindow, im.Now)
	if skipped > 0 {
		t.advise("it has missed %s since %s. weft makes up no earlier day, as in DataX-Web, because that day would get the rows of today",
			phrase.Plural(skipped, "start"), until.Format(time.DateOnly))
	}
	return runs
}
