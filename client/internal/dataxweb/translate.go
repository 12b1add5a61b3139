package dataxweb

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/javaoptions"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/schedule"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// translation is one job on its way from DataX-Web into a job file.
type translation struct {
	row, history row
	id           int64
	// file is its path in the job folder. root is nil if the job has no text of DataX.
	file string
	root *jsontree.Node
	// secrets has the content of its secret files, by their paths.
	secrets  map[string]string
	schedule fileSchedule
	// times say when the job starts, or the first job above it. They are empty if they cannot be translated.
	times    string
	position position
	// missingEnd is the value of the end of an increment by time that uses only its start.
	missingEnd string
	// lacksValues says that its increment could not be translated.
	lacksValues bool
	// hasWindow says that an increment by time uses its start.
	hasWindow bool
	// isForeign says that the job is a script or a Java handler, so no import gives it a file.
	isForeign bool
	// isZoned says that the job writes a time as text, which must be in the zone of DataX-Web.
	isZoned bool

	// isActive says that DataX-Web starts the job by its times or after a parent, or is running it.
	isActive bool
	// shape is importedJob.Shape.
	shape string

	parents []*translation
	// blockers keep the job from getting a job file. advice does not.
	blockers, advice []string
	// hasFile says that the job folder has the file now.
	hasFile bool
}

// fileSchedule is jobfile.Schedule without its empty keys.
type fileSchedule struct {
	At          string            `json:"at,omitempty"`
	Zone        string            `json:"zone,omitempty"`
	After       []string          `json:"after,omitempty"`
	Params      map[string]string `json:"params,omitempty"`
	LoadedUntil string            `json:"loadedUntil,omitempty"`
	SkipMissed  bool              `json:"skipMissed,omitempty"`
	StillRunsIn string            `json:"stillRunsIn,omitempty"`
	Paused      bool              `json:"paused"`
}

// key identifies the job in later imports. The id alone would also fit a job of another DataX-Web.
func (t *translation) key() string { return t.row["id"] + " " + t.row["add_time"] }

func (t *translation) block(format string, args ...any) {
	t.blockers = appendOnce(t.blockers, fmt.Sprintf(format, args...))
}

func (t *translation) advise(format string, args ...any) {
	t.advice = appendOnce(t.advice, fmt.Sprintf(format, args...))
}

func appendOnce(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// findActivity sets isActive. The parents must have theirs.
func (t *translation) findActivity() {
	isRunning := t.history["active_run"] != "" && t.history["active_run"] == t.history["last_run"]
	hasActiveParent := slices.ContainsFunc(t.parents, func(parent *translation) bool { return parent.isActive })
	t.isActive = t.row.number("trigger_status") == 1 || isRunning || hasActiveParent
}

// translate builds the text of the job, except for its schedule.
func (im *importer) translate(t *translation) {
	if kind := t.row["glue_type"]; kind != "BEAN" {
		t.isForeign = true
		t.block("it is a script of the type %s, and weft runs no scripts: give it to cron or another scheduler", kind)
		return
	}
	if handler := strings.TrimSpace(t.row["executor_handler"]); handler != "executorJobHandler" {
		t.isForeign = true
		t.block("it calls the Java handler %q, and not DataX", handler)
		return
	}
	root, problems := jsontree.Parse([]byte(t.row["job_json"]), jsontree.Lenient)
	if jsontree.HasFatal(problems) || len(sidesOf(root)) < 2 {
		t.block("its JSON is no job of DataX: correct it in DataX-Web, and import again") // a quote of it could have a password
		return
	}
	t.root = root
	remove(root, "description")
	set(root, "description", strings.ReplaceAll(fmt.Sprintf("%s (job %d of DataX-Web)", t.row["job_desc"], t.id), "$", ""))
	moveBefore(root, "job")
	im.takeSettings(t)
	before := len(t.blockers)
	im.takeIncrement(t)
	t.lacksValues = len(t.blockers) > before
	im.moveLogins(t)
	t.checkExecutor()
}

// wizardByteLimit is the speed.byte that the wizard of DataX-Web writes into each job.
const wizardByteLimit = "1048576"

func (im *importer) takeSettings(t *translation) {
	setting := objectAt(t.root.Get("job"), "setting")
	speed := objectAt(setting, "speed")
	if textOf(speed.Get("byte")) == wizardByteLimit && t.root.At("core.transport.channel.speed.byte") == nil {
		remove(speed, "byte")
		if speed.Get("channel") == nil && speed.Get("record") == nil {
			set(speed, "channel", 1)
		}
	}
	if minutes := t.row.number("executor_timeout"); minutes > 0 {
		set(objectAt(setting, "timeout"), "run", fmt.Sprintf("%dm", minutes))
	}
	if t.root.At("common.column.timeZone") == nil && setting.Get("timezone") == nil {
		set(setting, "timezone", im.Zone.String())
	}
	properties, _, err := javaoptions.Parse(t.row["jvm_param"])
	if err != nil {
		t.block("its options of Java cannot be read: %v", err)
	}
	for _, p := range properties {
		switch {
		case p.Name == "file.encoding" && strings.EqualFold(strings.ReplaceAll(p.Value, "-", ""), "utf8"):
		case p.Name == "user.timezone" && p.Value == im.Zone.String():
		case t.usesVariable(p.Name):
			t.setParam(p.Name, p.Value)
		default:
			t.block("it gives Java the property %s, which the runs of a server do not get", p.Name)
		}
	}
}

// setParam gives the job a variable. A secret must not stand in the job file.
func (t *translation) setParam(name, value string) {
	if secrettext.IsClearSecret(name, value) {
		t.block("its variable %s is a secret: put it into a file, and write ${file:/path} in its place", name)
		return
	}
	t.schedule.Params[name] = value
}

// checkExecutor names what the job has left to its executor, or to DataX-Web.
func (t *translation) checkExecutor() {
	if t.row["executor_route_strategy"] == "SHARDING_BROADCAST" {
		t.block("its routing SHARDING_BROADCAST runs it on each executor, and weft runs it once")
	}
	for _, side := range sidesOf(t.root) {
		if name := textOf(side.Get("name")); strings.HasPrefix(name, "txtfile") {
			t.block("its %s uses files on the executor that its routing chooses: the server of weft must have that path", name)
		}
	}
	if t.row["executor_block_strategy"] == "COVER_EARLY" {
		t.advise("a new start has killed its active run (COVER_EARLY). In weft it waits, so set timeout.run if a run may hang")
	}
	if to := strings.TrimSpace(t.row["alarm_email"]); to != "" {
		t.advise("its failures were mailed to %s: add a receiver of notices to the job or to the site file", to)
	}
}

// takeTimes gives a job without parents its own times.
func (im *importer) takeTimes(t *translation) {
	cron := strings.TrimSpace(t.row["job_cron"])
	times, err := schedule.ParseTimes(cron)
	t.schedule.Zone = im.Zone.String()
	if err != nil || !schedule.IsQuartz(cron) {
		t.schedule.At = cron
		hint := `write its times into "at"`
		_, rest, _ := strings.Cut(cron, " ")
		if minutes, err := schedule.ParseTimes("0 " + rest); err == nil && schedule.IsQuartz(cron) {
			hint = fmt.Sprintf(`if one start in each of its minutes is enough, write %q into "at"`, minutes.String())
		}
		t.block("its time %q: %v; %s", cron, cmp.Or(err, errors.New("it lacks the form of Quartz")), hint)
		return
	}
	t.times = times.String()
	t.schedule.At = t.times
}

// text returns the job file.
func (t *translation) text() string {
	remove(t.root, "schedule")
	set(t.root, "schedule", t.schedule)
	moveBefore(t.root, "job")
	return indented(t.root)
}
