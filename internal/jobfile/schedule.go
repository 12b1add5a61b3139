package jobfile

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

const scheduleKey = "schedule"

// Schedule is the object "schedule" of a job file. It is no part of job.Spec, so it does not change the identity of the job.
// Its variables are not replaced.
type Schedule struct {
	At          string            `json:"at" doc:"When the server of a team starts the job, as in a crontab: minute, hour, day, month and weekday."`
	Zone        string            `json:"zone" doc:"The time zone of at, such as Asia/Shanghai."`
	After       []string          `json:"after" doc:"The job files that must succeed first, by their path in the job folder."`
	Params      map[string]string `json:"params" doc:"The values of the job's variables, unless -p gives others. They may have ${yesterday}."`
	Paused      bool              `json:"paused" doc:"The schedule begins paused."`
	Submit      bool              `json:"submit" doc:"The job runs on the cluster."`
	LoadedUntil string            `json:"loadedUntil" doc:"The time up to which another tool has loaded the job, such as 2026-03-01T02:00:00+08:00."`
	SkipMissed  bool              `json:"skipMissed" doc:"A missed time gets its run only on its own day, and only if no later time has come."`
	StillRunsIn string            `json:"stillRunsIn" doc:"The name of another tool that still runs the job. The server of a team then starts no run of it."`

	checkTimes func(string) error // see Options
}

// HasStarts is false for a schedule that has only parameters.
func (s *Schedule) HasStarts() bool { return s != nil && (s.At != "" || len(s.After) > 0) }

// LoadedUntilTime returns LoadedUntil; zero if it is empty or has a mistake.
func (s *Schedule) LoadedUntilTime() time.Time {
	until, _ := time.Parse(time.RFC3339, s.LoadedUntil) // Validate reports the mistake
	return until
}

// Validate implements plugins.Config.
func (s *Schedule) Validate() (found []plugins.Finding) {
	fail := func(key, hint, format string, args ...any) {
		found = append(found, plugins.Finding{Severity: plugins.Fail, Key: key, Text: fmt.Sprintf(format, args...), Hint: hint})
	}
	if s.At != "" && s.checkTimes != nil {
		if err := s.checkTimes(s.At); err != nil {
			fail("at", `"0 2 * * *" is every day at 02:00`, "the time %q: %v", s.At, err)
		}
	}
	if _, err := time.LoadLocation(s.Zone); err != nil || s.Zone == "Local" || s.Zone == "" && s.At != "" {
		fail("zone", `write "zone": "Asia/Shanghai" or "UTC", for example`, "the schedule needs the name of a time zone")
	}
	if s.LoadedUntil != "" && s.LoadedUntilTime().IsZero() {
		fail("loadedUntil", "write it like 2026-03-01T02:00:00+08:00", "%q is no time with a zone", s.LoadedUntil)
	}
	for _, file := range s.After {
		if !fs.ValidPath(file) || !HasExtension(file) {
			fail("after", "write its path in the job folder, such as shop/orders.json", "%q is no name of a job file", file)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Params)) {
		if !paramName().MatchString(name) {
			fail("params", "", "%q is not a valid name of a variable", name)
		}
	}
	return found
}

// decodeSchedule has the strict rules of a native job in each dialect, because a misspelt key would change when the job runs.
func decodeSchedule(n *jsontree.Node, checkTimes func(string) error) (*Schedule, []diag.Issue) {
	if n == nil || n.Kind == jsontree.Null {
		return nil, nil
	}
	s := &Schedule{checkTimes: checkTimes}
	return s, (&jsonconfig.Decoder{Dialect: plugins.DialectNative, Prefix: scheduleKey + "."}).Config(n, s)
}

// takeSchedule removes the schedule from the unexpanded file, and adds its parameters to those of the caller.
func (l *loader) takeSchedule(raw *jsontree.Node) {
	l.schedule = raw.Get(scheduleKey)
	raw.Members = jsontree.WithMember(raw.Members, jsontree.Member{Key: scheduleKey})
	s, _ := decodeSchedule(l.schedule, nil) // checkSchedule reports the mistakes
	if s != nil && len(s.Params) > 0 {
		maps.Copy(s.Params, l.Params)
		l.Params = s.Params
	}
}

// checkSchedule reports the mistakes of a schedule. They do not stop a job of FlinkX or DataX, which ignore this key.
func (l *loader) checkSchedule(n *jsontree.Node) {
	_, issues := decodeSchedule(n, l.CheckTimes)
	for _, issue := range issues {
		if issue.Severity == plugins.Fail && l.Dialect != plugins.DialectNative {
			issue.Severity = plugins.Warn
		}
		l.issues = append(l.issues, issue)
	}
}

var keyOfJob = lazyregexp.New(`\bjob["']?\s*:`)

// MentionsSchedule reports whether a text looks like a job with a schedule, even if it cannot be parsed.
func MentionsSchedule(text []byte) bool {
	text = diag.PlainText(text)
	return bytes.Contains(text, []byte(scheduleKey)) && keyOfJob().Match(text)
}

// ReadSchedule returns the schedule of a job file, or nil if it has none. It needs no values of variables. It returns an
// error if the text is no job, or if the schedule has a mistake. checkTimes is that of Options.
func ReadSchedule(file string, text []byte, checkTimes func(string) error) (*Schedule, error) {
	origin, mistakes := diag.NewOrigin(file, text)
	if origin == nil {
		return nil, syntaxError(mistakes)
	}
	root, problems := jsontree.Parse(origin.Text, jsontree.Lenient)
	if jsontree.HasFatal(problems) {
		return nil, syntaxError(origin.Diagnostics(diag.SyntaxIssues(problems, plugins.DialectDataX)))
	}
	if root.Get("job") == nil {
		return nil, fmt.Errorf(`%s has no "job"`, file)
	}
	s, issues := decodeSchedule(root.Get(scheduleKey), checkTimes)
	if i := slices.IndexFunc(issues, func(f diag.Issue) bool { return f.Severity == plugins.Fail }); i >= 0 {
		d := origin.Diagnostics(issues[i : i+1])[0]
		return nil, fmt.Errorf("%s, line %d: %s", file, d.Line, strings.TrimSuffix(d.Text+"; "+d.Hint, "; "))
	}
	return s, nil
}

// syntaxError names only the line of the first mistake, because the text of a mistake can have a part of a secret.
func syntaxError(mistakes []diag.Diagnostic) error {
	return fmt.Errorf("%s has a mistake of syntax in line %d", mistakes[0].File, mistakes[0].Line)
}
