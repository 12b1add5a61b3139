package siteconf

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Site is the configuration of an installation. Load merges it from weft's defaults,
// weft-site.json, the user's file, the environment and -D. A job's settings override the
// files. The environment and -D override the job.
type Site struct {
	Cluster string `json:"cluster" values:"yarn,kubernetes" doc:"The cluster of weft submit, and of the commands that look for its runs."`

	Job      JobDefaults    `json:"job" doc:"Defaults of job.setting."`
	YARN     job.YARN       `json:"yarn" doc:"Defaults of job.setting.yarn."`
	AM       job.AM         `json:"am" level:"advanced" doc:"Defaults of job.setting.am."`
	Timeout  job.Timeout    `json:"timeout" level:"advanced" doc:"Defaults of job.setting.timeout."`
	Dirty    job.DirtyTable `json:"dirty" level:"advanced" doc:"Defaults of job.setting.dirty."`
	Programs Programs       `json:"programs" level:"advanced" doc:"Which file of weft the nodes run."`
	Clean    Clean          `json:"clean" level:"advanced" doc:"What weft clean may remove."`
	Kerberos Kerberos       `json:"kerberos" doc:"Who logs in to clusters with Kerberos. The command line overrides it. Default: the user's tokens or ticket."`
	Hive     Hive           `json:"hive" doc:"Defaults of the hive plugin."`
	Metrics  job.Metrics    `json:"metrics" level:"advanced" doc:"Where the metrics of runs go, in the format of Prometheus."`
	Lineage  job.Lineage    `json:"lineage" level:"advanced" doc:"Where the OpenLineage events of runs go."`

	Kubernetes Kubernetes `json:"kubernetes" doc:"How runs execute on Kubernetes."`

	Notices map[string]job.Receiver `json:"notices" doc:"The receivers of notices about all jobs, by name. Each has format and url, and may have secret, on and repeat. Mail also has from, to, username and tls."`

	Connections map[string]Connection `json:"connections" doc:"Servers with their logins, by the names that jobs and weft copy use. Each has url, and may have password, description and parameter."`

	files  []string
	layers []layer
	final  map[string]string // key -> the file that made it final
	origin map[string]string // key -> where its value comes from

	reloaded *atomic.Pointer[Site] // see ReloadConnections; only Load sets it
}

// JobDefaults are the fields of Setting that a site may preset. jobfile.nativeSetting describes them.
type JobDefaults struct {
	Channel      int                 `json:"channel"`
	UnitBytes    int64               `json:"unitBytes"`
	UnitInterval jsonconfig.Duration `json:"unitInterval"`
	MaxRowBytes  int                 `json:"maxRowBytes"`
	Verify       job.Verify          `json:"verify"`
	StallAfter   jsonconfig.Duration `json:"stallAfter"`
	MaxAttempts  int                 `json:"maxAttempts"`
	// Timezone is Setting's Zone; empty for the dialect's: UTC for native
	// jobs, GMT+8 for those of FlinkX and DataX.
	Timezone string `json:"timezone"`
}

// Programs has the file of weft for the nodes of each architecture. "" is this program if it fits, or
// else weft-linux-<architecture> beside it if that exists. "none" leaves the architecture out.
type Programs struct {
	AMD64 string `json:"amd64" doc:"The file for amd64 nodes, or \"none\" if there are no such nodes. Default: this program if it fits, else weft-linux-amd64 beside it, if that exists."`
	ARM64 string `json:"arm64" doc:"The same for arm64 nodes, with weft-linux-arm64."`
}

// Clean says what `weft clean` may remove.
type Clean struct {
	Runs     jsonconfig.Duration `json:"runs" doc:"How long the folder of an ended run stays."`
	Binaries jsonconfig.Duration `json:"binaries" doc:"How long an uploaded program stays that no run uses."`
	Auto     bool                `json:"auto" doc:"Each start of a job cleans the old runs of that job. It keeps what prevents a doubled load."`
}

// Kerberos is the default login for secure clusters. The command line overrides it.
type Kerberos struct {
	Principal string `json:"principal" doc:"The principal, such as etl@EXAMPLE.COM. It needs keytab."`
	Keytab    string `json:"keytab" doc:"The file with the key of the principal."`
}

// Hive has the defaults of the hive plugin.
type Hive struct {
	JDBCURL string `json:"jdbcUrl" doc:"The HiveServer2 of jobs that name none: jdbc:hive2://host:10000. Default: that of beeline-site.xml."`
}

// layer is a value from the environment or -D, which overrides the job.
type layer struct {
	key   string
	value *jsontree.Node
}

// New returns weft's own defaults. conf/weft-site.json shows the same; a
// test compares them.
func New() *Site {
	return &Site{
		Cluster: ClusterYARN,
		Kubernetes: Kubernetes{ServiceAccount: "weft", MasterCPU: "250m", StartTimeout: jsonconfig.Duration(10 * time.Minute),
			WorkerLease: jsonconfig.Duration(2 * time.Minute), GracePeriod: jsonconfig.Duration(30 * time.Second), KeepEnded: jsonconfig.Duration(24 * time.Hour)},
		Job: JobDefaults{
			Channel:      1,
			UnitBytes:    256 << 20,
			UnitInterval: jsonconfig.Duration(5 * time.Minute),
			MaxRowBytes:  32 << 20,
			Verify:       job.VerifyCount,
			StallAfter:   jsonconfig.Duration(20 * time.Minute),
			MaxAttempts:  4,
		},
		YARN: job.YARN{
			Queue:             "default",
			Staging:           ".weft",
			MasterMemoryMiB:   1024,
			VCores:            1,
			Slots:             2,
			MaxMasterAttempts: 4,
		},
		AM:      job.AM{KeepContainers: true},
		Timeout: job.Timeout{Call: jsonconfig.Duration(time.Minute), Cluster: jsonconfig.Duration(10 * time.Minute)},
		Dirty:   job.DirtyTable{Table: "default.weft_dirty", Deadline: jsonconfig.Duration(2 * time.Minute)},
		Clean:   Clean{Runs: jsonconfig.Duration(7 * 24 * time.Hour), Binaries: jsonconfig.Duration(7 * 24 * time.Hour)},

		Connections: make(map[string]Connection),
		Notices:     make(map[string]job.Receiver),
		Metrics:     job.Metrics{MaxTables: 200, Wait: jsonconfig.Duration(time.Second)},
		Lineage:     job.Lineage{Namespace: "weft", Wait: jsonconfig.Duration(time.Second)},
		final:       make(map[string]string),
		origin:      make(map[string]string),
	}
}

// DefaultZone returns the time zone of a dialect. FlinkX always uses GMT+8 (DateUtil), and
// so does DataX's core.json (common.column.timeZone). Etc zones have the opposite sign.
func DefaultZone(dialect plugins.Dialect) string {
	if dialect == plugins.DialectNative {
		return "UTC"
	}
	return "Etc/GMT-8"
}

// Defaults is the Setting of a job of this dialect that sets nothing.
func (s *Site) Defaults(dialect plugins.Dialect) job.Setting {
	zone := cmp.Or(s.Job.Timezone, DefaultZone(dialect))
	return job.Setting{
		Channel: s.Job.Channel, UnitBytes: s.Job.UnitBytes, UnitInterval: s.Job.UnitInterval,
		MaxRowBytes: s.Job.MaxRowBytes, Verify: s.Job.Verify, MaxAttempts: s.Job.MaxAttempts, Zone: zone, StallAfter: s.Job.StallAfter,
		Consistency: plugins.ConsistencyAuto, OnSnapshotLoss: job.LossFail,
		YARN: s.YARN, AM: s.AM, Timeout: s.Timeout, Dirty: job.Dirty{DirtyTable: s.Dirty},
	}
}

// Setting returns the setting of a native job that has none of its own.
func (s *Site) Setting() job.Setting {
	setting := s.Defaults(plugins.DialectNative)
	s.Override(&setting)
	return setting
}

// Override applies the environment and -D to a job's setting. Load has checked their values.
func (s *Site) Override(to *job.Setting) {
	for _, l := range s.layers {
		section, key, _ := strings.Cut(l.key, ".")
		var target reflect.Value
		switch section {
		case "job":
			target = jobField(to, key)
		case "yarn":
			target = jsonconfig.FieldByKey(reflect.ValueOf(&to.YARN).Elem(), key)
		case "am":
			target = jsonconfig.FieldByKey(reflect.ValueOf(&to.AM).Elem(), key)
		case "timeout":
			target = jsonconfig.FieldByKey(reflect.ValueOf(&to.Timeout).Elem(), key)
		case "dirty":
			target = jsonconfig.FieldByKey(reflect.ValueOf(&to.Dirty.DirtyTable).Elem(), key)
		}
		if target.IsValid() {
			d := &jsonconfig.Decoder{Dialect: plugins.DialectFlinkX}
			d.Value(l.value, target, l.key)
		}
	}
}

// jobField maps a key of JobDefaults to the field of a Setting.
func jobField(to *job.Setting, key string) reflect.Value {
	return jsonconfig.FieldByKey(reflect.ValueOf(to).Elem(), key)
}

// Options says where the site's settings come from.
type Options struct {
	// Environ is os.Environ().
	Environ []string
	// Home is the user's home folder; empty if there is none.
	Home string
	// Defines are the -D of the command line, each "section.key=value".
	Defines []string
}

// DefaultConfDir is the folder of weft-site.json if WEFT_CONF_DIR is not set.
const DefaultConfDir = "/etc/weft/conf"

// Load merges the site's settings. Later sources override earlier ones:
//
//	weft's own defaults
//	weft-site.json in $WEFT_CONF_DIR, else in /etc/weft/conf
//	~/.weft/site.yaml, then ~/.weft/site.json
//	(the job)
//	WEFT_SECTION_KEY in the environment: WEFT_YARN_QUEUE, WEFT_JOB_UNIT_BYTES
//	-D section.key=value
//
// A file may be missing unless WEFT_CONF_DIR names its folder. Unknown keys are errors, with
// a suggestion. Later sources cannot change keys that a file lists under "final". The Site
// is usable even after errors.
func Load(o Options) (*Site, []diag.Diagnostic) {
	l := &loader{site: New(), env: make(map[string]string), defined: make(map[string]string)}
	for _, pair := range o.Environ {
		name, value, _ := strings.Cut(pair, "=")
		l.env[name] = value
	}
	dir, named := l.env["WEFT_CONF_DIR"]
	if !named || dir == "" {
		dir, named = DefaultConfDir, false
	}
	l.file(l.find(dir, "weft-site.json", "weft-site.yaml", "weft-site.yml"), named)
	if o.Home != "" {
		l.file(l.find(filepath.Join(o.Home, ".weft"), "site.yaml", "site.yml"), false)
		l.file(filepath.Join(o.Home, ".weft", "site.json"), false)
	}
	l.environment()
	for _, define := range o.Defines {
		l.define(define)
	}
	l.check()
	l.site.reloaded = new(atomic.Pointer[Site])
	return l.site, l.found
}

// FinalKeys returns the keys that a job cannot set, each with the file that made it final.
func (s *Site) FinalKeys() map[string]string { return s.final }

// Files returns the site files that were read, in order.
func (s *Site) Files() []string { return slices.Clone(s.files) }

// Origin says where the value of a site key comes from: a file with its line,
// an environment variable, -D, or "" for weft's own default.
func (s *Site) Origin(key string) string { return s.origin[key] }

type loader struct {
	site  *Site
	env   map[string]string
	found []diag.Diagnostic
	// defined has the values of -D by their keys.
	defined map[string]string
}

func (l *loader) fail(code, text, hint string) {
	l.found = append(l.found, diag.Diagnostic{Code: code, Severity: plugins.Fail, Text: text, Hint: hint})
}

// siteFile is the content of a site file.
type siteFile struct {
	*Site
	Final  []string `json:"final"`
	Schema string   `json:"$schema"`
}

// find returns the path of a site file that has one of several names.
func (l *loader) find(dir string, names ...string) string {
	var found []string
	for _, name := range names {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); err == nil {
			found = append(found, path)
		}
	}
	if len(found) == 0 {
		return filepath.Join(dir, names[0])
	}
	if len(found) > 1 {
		l.fail(diag.CodeSiteFile, "want one site file, but there are "+strings.Join(found, " and "), "move all settings into one of them, and remove the rest")
	}
	return found[0]
}

func (l *loader) file(path string, required bool) {
	text, err := diag.ReadAtMost(path, diag.MaxFileBytes)
	if errors.Is(err, fs.ErrNotExist) && !required {
		return
	}
	if err != nil {
		l.fail(diag.CodeSiteFile, fmt.Sprintf("read site file %s: %s", path, diag.Cause(err)), "")
		return
	}
	l.site.files = append(l.site.files, path)
	from, mistakes := diag.NewOrigin(path, text)
	for _, mistake := range mistakes {
		mistake.Code = diag.CodeSiteFile
		l.found = append(l.found, mistake)
	}
	if from == nil {
		return
	}
	root, problems := jsontree.Parse(from.Text, jsontree.Standard)
	issues := diag.SyntaxIssues(problems, plugins.DialectNative)
	into := siteFile{Site: l.site}
	if !jsontree.HasFatal(problems) {
		issues = append(issues, l.finalsIn(root)...)
		d := &jsonconfig.Decoder{Dialect: plugins.DialectNative}
		d.Value(root, reflect.ValueOf(&into).Elem(), "")
		issues = slices.Concat(issues, d.Issues, checkConnections(root.Get("connections")))
	}
	for i := range issues {
		issues[i].Code = siteCode(issues[i].Code)
	}
	l.found = append(l.found, from.Diagnostics(issues)...)
	l.origins(from, root)
	for _, key := range into.Final {
		name, isConnection := strings.CutPrefix(key, "connections.")
		if _, ok := l.field(key); !ok && (!isConnection || l.site.Connections[name].URL == "") {
			l.fail(diag.CodeSiteKey, fmt.Sprintf("%s: final names an unknown key %q", path, key), spelling.DidYouMean(key, l.keys()))
			continue
		}
		l.site.final[key] = path
	}
}

// siteCode maps a code of the decoder to the code for site files.
func siteCode(code string) string {
	switch code {
	case diag.CodeSyntax, diag.CodeEncoding, diag.CodeDuplicate:
		return diag.CodeSiteFile
	case diag.CodeUnknownKey:
		return diag.CodeSiteKey
	case diag.CodeSiteFinal:
		return code
	}
	return diag.CodeSiteValue
}

// finalsIn refuses keys of a later file that an earlier one made final.
func (l *loader) finalsIn(root *jsontree.Node) []diag.Issue {
	var list []diag.Issue
	for _, key := range slices.Sorted(maps.Keys(l.site.final)) {
		if n := root.At(key); n != nil {
			list = append(list, diag.Issue{At: diag.Whole(n), Code: diag.CodeSiteFinal, Severity: plugins.Fail, Key: key,
				Text: key + " is final in " + l.site.final[key], Hint: "remove it"})
		}
	}
	return list
}

func (l *loader) origins(from *diag.Origin, root *jsontree.Node) {
	for _, section := range root.Members {
		if section.Value.Scalar() {
			at := from.Diagnostic(diag.Diagnostic{}, diag.KeyPlace(&section))
			l.site.origin[section.Key] = fmt.Sprintf("%s:%d", at.File, at.Line)
		}
		for _, m := range section.Value.Members {
			at := from.Diagnostic(diag.Diagnostic{}, diag.KeyPlace(&m))
			l.site.origin[section.Key+"."+m.Key] = fmt.Sprintf("%s:%d", at.File, at.Line)
		}
	}
}

// keys lists every key of the site: "section.key", or "key" for one outside the sections.
func (l *loader) keys() []string {
	var list []string
	for _, section := range jsonconfig.FieldsOf(reflect.TypeFor[Site]()).List {
		if section.Type.Kind() == reflect.String {
			list = append(list, section.Name)
		}
		if section.Type.Kind() != reflect.Struct { // only files have connections
			continue
		}
		for _, key := range jsonconfig.FieldsOf(section.Type).Names() {
			list = append(list, section.Name+"."+key)
		}
	}
	return list
}

func (l *loader) field(key string) (reflect.Value, bool) {
	if !slices.Contains(l.keys(), key) {
		return reflect.Value{}, false
	}
	v := reflect.ValueOf(l.site).Elem()
	for part := range strings.SplitSeq(key, ".") {
		v = jsonconfig.FieldByKey(v, part)
	}
	return v, v.IsValid()
}

// environment applies WEFT_SECTION_KEY. Underscores within the key are optional. WEFT_
// variables without a known section are ignored.
func (l *loader) environment() {
	known := make(map[string]string)
	sections := make(map[string]bool)
	for _, key := range l.keys() {
		section, _, isSection := strings.Cut(key, ".")
		sections[section] = isSection
		known[spelling.Fold(key)] = key
	}
	for _, name := range slices.Sorted(maps.Keys(l.env)) {
		rest, ours := strings.CutPrefix(name, "WEFT_")
		section, _, _ := strings.Cut(strings.ToLower(rest), "_")
		key, ok := known[spelling.Fold(rest)]
		if !ours || !sections[section] && key != section || section == "" {
			continue
		}
		if !ok {
			l.fail(diag.CodeSiteKey, fmt.Sprintf("environment variable %s: no such setting", name), l.variableHint(rest))
			continue
		}
		l.layer(key, l.env[name], name)
	}
}

func (l *loader) variableHint(rest string) string {
	best := spelling.Nearest(rest, l.keys())
	if best == "" {
		return ""
	}
	return fmt.Sprintf("did you mean WEFT_%s?", variableName(best))
}

// variableName converts "yarn.containerMemoryMiB" to YARN_CONTAINER_MEMORY_MIB.
func variableName(key string) string {
	var b strings.Builder
	for i := 0; i < len(key); i++ {
		upper := key[i] >= 'A' && key[i] <= 'Z'
		if upper && i > 0 && (key[i-1] < 'A' || key[i-1] > 'Z') && !(key[i] == 'B' && key[i-1] == 'i') {
			b.WriteByte('_')
		}
		b.WriteByte(key[i])
	}
	return strings.ToUpper(strings.ReplaceAll(b.String(), ".", "_"))
}

// define applies one -D.
func (l *loader) define(define string) {
	key, value, ok := strings.Cut(define, "=")
	key = strings.TrimSpace(key)
	old, isRepeated := l.defined[key]
	switch _, known := l.field(key); {
	case !ok:
		l.fail(diag.CodeSiteValue, fmt.Sprintf("-D %s: want section.key=value", define), "")
	case !known:
		l.fail(diag.CodeSiteKey, fmt.Sprintf("-D %s: no such setting", key), spelling.DidYouMean(key, l.keys()))
	case isRepeated && old != value && !jobsetting.MayRepeat(key):
		l.fail(diag.CodeSiteValue, fmt.Sprintf("-D %s is given twice with different values", key), "remove one of them")
	default:
		l.defined[key] = value
		l.layer(key, value, "-D")
	}
}

// layer sets a value that overrides all earlier sources and the job.
func (l *loader) layer(key, text, from string) {
	if file, final := l.site.final[key]; final {
		l.fail(diag.CodeSiteFinal, fmt.Sprintf("%s: %s is final in %s", from, key, file), "remove it")
		return
	}
	target, _ := l.field(key)
	node := &jsontree.Node{Kind: jsontree.String, Text: text, Start: 0, End: len(text)}
	if target.Kind() == reflect.Slice {
		node = &jsontree.Node{Kind: jsontree.Array}
		for part := range strings.SplitSeq(text, ",") {
			if part = strings.TrimSpace(part); part != "" {
				node.Items = append(node.Items, &jsontree.Node{Kind: jsontree.String, Text: part})
			}
		}
	}
	d := &jsonconfig.Decoder{Dialect: plugins.DialectFlinkX}
	d.Value(node, target, key)
	for _, f := range d.Issues {
		l.fail(diag.CodeSiteValue, fmt.Sprintf("%s: %s: %s", from, key, f.Text), f.Hint)
	}
	if len(d.Issues) == 0 {
		l.site.layers = append(l.site.layers, layer{key: key, value: node})
		l.site.origin[key] = from
	}
}

// check refuses values out of range, naming where they come from.
func (l *loader) check() {
	if diag.Failed(l.found) {
		return
	}
	setting := l.site.Defaults(plugins.DialectNative)
	for _, problem := range setting.Problems() {
		key := strings.TrimPrefix(problem.Path, "speed.")
		if !strings.Contains(key, ".") {
			key = "job." + key
		}
		l.fail(diag.CodeSiteValue, fmt.Sprintf("%s: %s", l.site.origin[key], problem.Text), "")
	}
	l.checkMonitoring()
	l.checkKubernetes()
	if url := strings.ToLower(l.site.Hive.JDBCURL); strings.Contains(url, ";password=") || strings.Contains(url, ";pwd=") {
		l.fail(diag.CodeSiteValue, l.site.origin["hive.jdbcUrl"]+": hive.jdbcUrl has the password of a user", "set username and password in the job")
	}
	for key, d := range map[string]jsonconfig.Duration{"clean.runs": l.site.Clean.Runs, "clean.binaries": l.site.Clean.Binaries} {
		if d < 0 {
			l.fail(diag.CodeSiteValue, fmt.Sprintf("%s: %s is below 0", l.site.origin[key], key), "")
		}
	}
}
