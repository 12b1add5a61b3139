package jobfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Options says how a job file is read. The zero value reads it without
// looking into the plugins' settings.
type Options struct {
	// Params are the values of variables, by name; see ParseParams. They override those of the file's schedule.
	Params map[string]string
	// Now is the time for ${today}, ${now} and ${yesterday}; zero means the current time.
	Now time.Time
	// PreviousStart is the time for ${previousStart}. UsesPreviousStart, if not nil, is set if the job depends on it.
	PreviousStart     time.Time
	UsesPreviousStart *bool
	// DayZone, if not nil, takes the place of the job's time zone in deciding which day Now is.
	DayZone *time.Location
	// UsesClock, if not nil, is set if the job depends on Now.
	UsesClock *bool
	// ClockDates, if not nil, gets the texts of the dates that come from Now.
	ClockDates *[]string
	// IsScheduled says that Params hold for all starts of a schedule. No hint then suggests a fixed date.
	IsScheduled bool
	// CheckTimes, if not nil, checks the times of the file's schedule.
	CheckTimes func(string) error
	// Registry finds the plugins; nil leaves names and settings unchecked.
	Registry *plugins.Registry
	// Site holds the site's settings; nil is weft's own defaults.
	Site *siteconf.Site
	// Dialect forces a dialect; empty detects it.
	Dialect plugins.Dialect
	// Strict turns warnings into failures.
	Strict bool
	// Poll repeats a job whose reader has polling, and refuses any other. MayPoll takes those too.
	Poll, MayPoll bool
	// Getenv answers ${env:NAME} outside of secrets; nil is os.LookupEnv.
	Getenv func(string) (string, bool)
	// KeepFaulty returns what could be read of a job with mistakes. Such a Spec must not run.
	KeepFaulty bool

	readerOnly bool // see ParseSource
	// isProbe says that the job is read only to find its dates. marked is that of expansion.
	isProbe bool
	marked  *[]job.DatePart
}

// Load reads a job file of any dialect. It returns all diagnostics in file order. The Spec
// is nil if and only if one of them is a Fail.
func Load(path string, o Options) (*job.Spec, []diag.Diagnostic) {
	text, err := diag.ReadAtMost(path, diag.MaxFileBytes)
	if err != nil {
		return nil, []diag.Diagnostic{{Code: diag.CodeUnreadable, Severity: plugins.Fail, File: path,
			Text: "read job file: " + diag.Cause(err), Hint: hintForFile(path, err)}}
	}
	return Parse(path, text, o)
}

// hintForFile suggests a file with a similar name in the same folder.
func hintForFile(path string, err error) string {
	if !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return ""
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return spelling.DidYouMean(filepath.Base(path), names)
}

// Parse is Load for a text in memory. file is used in diagnostics and as the default job name.
func Parse(file string, text []byte, o Options) (*job.Spec, []diag.Diagnostic) {
	if refusal := refuseOtherTool(file, text); refusal != nil {
		return nil, refusal
	}
	origin, mistakes := diag.NewOrigin(file, text)
	if origin == nil {
		return nil, mistakes
	}
	l := &loader{Options: o, origin: origin, configs: make(map[string]reflect.Type),
		parameters: make(map[string]*jsontree.Node)}
	l.setDefaults()
	raw, _ := jsontree.Parse(origin.Text, jsontree.Lenient)
	if origin.IsYAML() && o.Dialect == "" && raw.Get("weft") == nil { // it would get the rules of FlinkX or DataX, which have no YAML
		l.fail(diag.Begin(raw), diag.CodeValue, "weft", "a job in YAML needs the key weft", "add the line weft: 1")
		return l.finish()
	}
	l.takeSchedule(raw)
	l.detection = l.detect(raw)
	l.Dialect = l.detection.dialect
	l.expand(raw)

	mode := jsontree.Lenient
	if l.Dialect == plugins.DialectNative {
		mode = jsontree.Standard
	}
	root, problems := jsontree.Parse(l.text, mode)
	l.issues = append(l.issues, diag.SyntaxIssues(problems, l.Dialect)...)
	if !jsontree.HasFatal(problems) {
		l.spec = &job.Spec{Name: nameOf(file), Dialect: l.Dialect}
		l.skeleton(root)
		l.applyKeyList(root)
		l.remarks = l.reportGuess(root)
		if l.hasDates && l.spec.Repeats() && !l.isProbe && !diag.HasFailure(l.issues) {
			l.findDates(file, text, l.zone(raw))
		}
	}
	return l.finish()
}

func nameOf(file string) string {
	base := filepath.Base(file)
	return strings.TrimSuffix(base, filepath.Ext(base))
}

// loader holds the state of one Load.
type loader struct {
	Options
	origin       *diag.Origin
	text         []byte            // expanded
	values       map[string]string // Params, with their dates resolved
	detection    detection
	early        []diag.Diagnostic
	badVariables []diag.Place // variables without a value, in the original text
	issues       []diag.Issue
	remarks      []diag.Issue              // about a guessed dialect, and about dates that do not follow the rounds
	hasDates     bool                      // of the clock
	schedule     *jsontree.Node            // in the unexpanded text; nil without
	core         *jsontree.Node            // settings of DataX's engine; nil without
	configs      map[string]reflect.Type   // of "reader" and "writer"
	parameters   map[string]*jsontree.Node // of "reader" and "writer"
	hasRules     bool                      // the content has "tables"
	hasSnakeCase bool                      // the transform of the job has "snakeCase"
	spec         *job.Spec
}

func (l *loader) setDefaults() {
	if l.Now.IsZero() {
		l.Now = time.Now()
	}
	if l.Getenv == nil {
		l.Getenv = os.LookupEnv
	}
	if l.Site == nil {
		l.Site = siteconf.New()
	}
}

// expand replaces the variables. Unlike later steps, it reports positions in the original text.
func (l *loader) expand(raw *jsontree.Node) {
	e := &expansion{text: l.origin.Text, dialect: l.Dialect, params: l.Params, now: l.Now.In(l.zone(raw)), dayZone: l.DayZone,
		isScheduled: l.IsScheduled, marked: l.marked, verbatim: l.schedule, previous: &previousStart{time: l.PreviousStart}}
	if content := contentOf(raw); isBinlogJob(content, l.Dialect) {
		e.template = content.At("writer.parameter.analyticalRules")
	}
	e.run()
	l.hasDates = e.clockReads > 0
	if l.UsesClock != nil {
		*l.UsesClock = l.hasDates
	}
	if l.UsesPreviousStart != nil {
		*l.UsesPreviousStart = e.previous.isRead
	}
	if l.ClockDates != nil && !l.isProbe {
		*l.ClockDates = e.clockDates
	}
	for _, f := range e.found {
		l.early = append(l.early, l.origin.Diagnostic(f.Diagnostic(), f.At))
		l.badVariables = append(l.badVariables, f.At)
	}
	for _, name := range e.unused() {
		l.early = append(l.early, diag.Diagnostic{Code: diag.CodeIgnored, Severity: plugins.Note, File: l.origin.File,
			Text: fmt.Sprintf("the job does not use the variable %s", name)})
	}
	if l.Dialect == plugins.DialectDataX || l.detection.guessed {
		for _, f := range e.unsetBareNames(raw) {
			l.early = append(l.early, l.origin.Diagnostic(f.Diagnostic(), f.At))
		}
	}
	l.text, l.origin.Segments = e.out, e.segments
	l.values = map[string]string{}
	for name := range l.Params {
		l.values[name], _ = e.given(name) // each use of the variable has reported its mistake
	}
}

// zone returns the job's time zone, for date variables.
func (l *loader) zone(raw *jsontree.Node) *time.Location {
	name := cmp.Or(l.commonZone(raw), l.Site.Job.Timezone)
	if n := raw.At("job.setting.timezone"); n != nil && n.Kind == jsontree.String {
		name = n.Text
	}
	if zone, err := time.LoadLocation(name); err == nil && name != "" {
		return zone
	}
	zone, err := time.LoadLocation(siteconf.DefaultZone(l.Dialect))
	if err != nil {
		return time.UTC
	}
	return zone
}

func (l *loader) fail(at diag.Place, code, key, text, hint string) {
	l.note(at, code, plugins.Fail, key, text, hint)
}

func (l *loader) note(at diag.Place, code string, severity plugins.Severity, key, text, hint string) {
	l.issues = append(l.issues, diag.Issue{At: at, Code: code, Severity: severity, Key: key, Text: text, Hint: hint})
}

// causedByBadVariable reports whether an issue only results from a variable without a value.
func (l *loader) causedByBadVariable(f diag.Issue) bool {
	if f.At == diag.NoPlace || f.Code != diag.CodeUnknownKey && f.Code != diag.CodeType && f.Code != diag.CodeValue {
		return false
	}
	at := l.origin.ToOriginal(f.At.Start, f.At.End)
	return slices.ContainsFunc(l.badVariables, func(b diag.Place) bool { return b.Start < at.End && at.Start < b.End })
}

func (l *loader) finish() (*job.Spec, []diag.Diagnostic) {
	issues := slices.DeleteFunc(l.issues, l.causedByBadVariable)
	list := append(l.early, l.origin.Diagnostics(issues)...)
	for i := range list {
		if l.Strict && list[i].Severity == plugins.Warn {
			list[i].Severity = plugins.Fail
		}
	}
	list = append(list, l.origin.Diagnostics(l.remarks)...) // these never fail a job, even with --strict
	diag.Sort(list)
	if diag.Failed(list) && !l.KeepFaulty {
		return nil, list
	}
	return l.spec, list
}
