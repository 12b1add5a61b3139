package jobfile

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// The skeleton of a job file, in every dialect:
//
//	{"weft": 1, "name": "orders",                       native only
//	 "job": {"setting": {"speed": {...}, "errorLimit": {...}, ...},
//	         "content": [{"reader": {"name": "...", "parameter": {...}},
//	                      "writer": {"name": "...", "parameter": {...}}}]}}

// skeleton fills in the spec from the tree.
func (l *loader) skeleton(root *jsontree.Node) {
	if !l.isObject(root, "", "a job file") {
		return
	}
	l.topLevel(root)
	jobNode := root.Get("job")
	if jobNode == nil {
		l.fail(diag.Begin(root), diag.CodeSkeleton, "job", `there is no "job" in this file`, `it begins {"job": {"content": [{"reader": ..., "writer": ...}]}}`)
		return
	}
	if !l.isObject(jobNode, "job", `"job"`) {
		return
	}
	l.jobLevel(jobNode)
	l.setting(jobNode.Get("setting"), l.commonZone(root))
	if content := l.content(jobNode); isBinlogJob(content, l.Dialect) {
		l.binlogJob(content)
		l.checkSubset(jobNode.Get("setting"), content)
	} else if content != nil {
		hasPairs := content.Get("tables") == nil && l.hasPairs(content)
		l.hasRules = hasPairs || content.Get("tables") != nil || l.readerOnly
		if l.spec.Reader = l.side(content, "reader"); l.readerOnly {
			l.rulesOfSource(content)
			l.addSnakeCaseSteps()
			return
		}
		l.spec.Writer = l.side(content, "writer")
		if hasPairs {
			l.pairs()
		} else if l.hasRules {
			l.rules(content)
		}
		l.checkSubset(jobNode.Get("setting"), content)
		l.addSnakeCaseSteps()
		l.addPartSteps()
		l.checkIncrementalOverwrite(content)
		l.applyPolling(content)
		l.noteVariables()
	}
}

func (l *loader) isObject(n *jsontree.Node, key, what string) bool {
	if n.Kind == jsontree.Object {
		return true
	}
	l.fail(diag.Whole(n), diag.CodeType, key, fmt.Sprintf("%s must be an object, not %s", what, n.Kind), "")
	return false
}

func (l *loader) topLevel(root *jsontree.Node) {
	known := []string{"weft", "$schema", "name", "description", "job", "core", scheduleKey}
	for i := range root.Members {
		m := &root.Members[i]
		switch m.Key {
		case "job", "$schema", "description":
		case "weft":
			if version, err := strconv.ParseFloat(m.Value.Text, 64); err != nil || version != 1 {
				l.fail(diag.Whole(m.Value), diag.CodeValue, "weft", fmt.Sprintf("version %s of the job format is unknown", m.Value.Text), `write "weft": 1`)
			}
		case "name":
			l.name(m)
		case scheduleKey:
			l.checkSchedule(m.Value)
		case "core":
			l.core = m.Value
			l.note(diag.KeyPlace(m), diag.CodeIgnored, plugins.Note, "core", `"core" has no effect, except for the speed of a channel`, "these are settings of DataX's engine")
		case "common":
			if l.Dialect != plugins.DialectDataX {
				l.unknownKey(m, m.Key, known)
			}
		case "entry":
			l.note(diag.KeyPlace(m), diag.CodeIgnored, plugins.Note, "entry", `"entry" has no effect`, "there is no JVM")
		default:
			l.unknownKey(m, m.Key, known)
		}
	}
}

func (l *loader) name(m *jsontree.Member) {
	if m.Value.Kind != jsontree.String || strings.TrimSpace(m.Value.Text) == "" {
		l.fail(diag.Whole(m.Value), diag.CodeType, "name", `"name" must be a string that is not empty`, "")
		return
	}
	l.spec.Name = m.Value.Text
}

func (l *loader) jobLevel(jobNode *jsontree.Node) {
	for i := range jobNode.Members {
		m := &jobNode.Members[i]
		switch m.Key {
		case "setting", "content":
		case "preHandler", "postHandler":
			l.fail(diag.KeyPlace(m), diag.CodeUnsupported, "job."+m.Key, fmt.Sprintf("%q: weft does not run code that a job file names", m.Key), "")
		default:
			l.unknownKey(m, "job."+m.Key, []string{"setting", "content"})
		}
	}
}

// unknownKey is a failure in native jobs and a warning in others.
func (l *loader) unknownKey(m *jsontree.Member, path string, known []string) {
	hint := spelling.DidYouMean(m.Key, known)
	if l.Dialect == plugins.DialectNative {
		l.fail(diag.KeyPlace(m), diag.CodeUnknownKey, path, fmt.Sprintf("unknown key %q", m.Key), hint)
		return
	}
	severity := plugins.Warn
	if jsontree.IsEmpty(m.Value) && hint == "" {
		severity = plugins.Note
	}
	l.note(diag.KeyPlace(m), diag.CodeUnknownKey, severity, path, fmt.Sprintf("unknown key %q is ignored", m.Key), hint)
}

// content returns the content object, or reports an error and returns nil.
func (l *loader) content(jobNode *jsontree.Node) *jsontree.Node {
	n := jobNode.Get("content")
	switch {
	case n == nil:
		l.fail(diag.Begin(jobNode), diag.CodeSkeleton, "job.content", `there is no "content" in "job"`, `"content": [{"reader": ..., "writer": ...}]`)
		return nil
	case n.Kind == jsontree.Object && l.Dialect != plugins.DialectNative:
		return n
	case n.Kind != jsontree.Array:
		l.fail(diag.Whole(n), diag.CodeType, "job.content", fmt.Sprintf(`"content" must be a list, not %s`, n.Kind), "")
		return nil
	case len(n.Items) == 0:
		l.fail(diag.Begin(n), diag.CodeSkeleton, "job.content", `"content" is empty`, "")
		return nil
	case len(n.Items) > 1 && l.Dialect != plugins.DialectNative:
		l.note(diag.Begin(n.Items[1]), diag.CodeContents, plugins.Warn, "job.content[1]",
			fmt.Sprintf(`"content" has %d elements, but only the first is run, as in DataX, FlinkX and ChunJun`, len(n.Items)),
			`write one job for each, or a native job with "tables"`)
		n.Items = n.Items[:1]
	case len(n.Items) > 1:
		l.fail(diag.Begin(n.Items[1]), diag.CodeContents, "job.content[1]",
			fmt.Sprintf(`"content" has %d elements, but a job has one reader and one writer`, len(n.Items)), `select many tables with "tables", or write one job for each`)
	}
	if !l.isObject(n.Items[0], "job.content[0]", `"content[0]"`) {
		return nil
	}
	return n.Items[0]
}

const contentPath = "job.content[0]."

// side reads reader or writer.
func (l *loader) side(content *jsontree.Node, which string) job.Side {
	if which == "reader" {
		l.contentKeys(content)
	}
	n := content.Get(which)
	path := contentPath + which
	if n == nil {
		l.fail(diag.Begin(content), diag.CodeSkeleton, path, fmt.Sprintf("there is no %q in the content", which), "")
		return job.Side{}
	}
	if !l.isObject(n, path, fmt.Sprintf("%q", which)) {
		return job.Side{}
	}
	for i := range n.Members {
		switch m := &n.Members[i]; {
		case m.Key == "name", m.Key == "parameter", m.Key == "connection" && l.namesConnection(m.Value):
		case m.Key == "table" && l.Dialect == plugins.DialectFlinkX:
			l.noteTransformerTable(m, path+".table")
		default:
			l.unknownKey(m, path+"."+m.Key, []string{"name", "parameter", "connection"})
		}
	}
	name, parameter := n.Get("name"), n.Get("parameter")
	if parameter == nil || parameter.Kind == jsontree.Null {
		parameter = &jsontree.Node{Kind: jsontree.Object, Start: n.Start, End: n.Start + 1}
	}
	if !l.isObject(parameter, path+".parameter", `"parameter"`) {
		return job.Side{}
	}
	if use := n.Get("connection"); use != nil && l.namesConnection(use) {
		if name, parameter = l.useConnection(which, use, name, parameter); name == nil {
			return job.Side{}
		}
	} else if use := parameter.Get("connection"); use != nil && use.Kind == jsontree.String && l.Site.Latest().Connections[use.Text].URL != "" {
		l.fail(diag.Whole(use), diag.CodeType, path+".parameter.connection", `the name of a connection stands beside "parameter", not in it`,
			fmt.Sprintf(`in a native job write %q: {"connection": %q, "parameter": {...}}`, which, use.Text))
		return job.Side{}
	}
	if name == nil || name.Kind != jsontree.String || name.Text == "" {
		l.fail(diag.Begin(n), diag.CodeSkeleton, path+".name", fmt.Sprintf("the %s has no name", which), l.nameHint(which))
		return job.Side{}
	}
	return l.settings(which, name, parameter)
}

func (l *loader) contentKeys(content *jsontree.Node) {
	for i := range content.Members {
		m := &content.Members[i]
		switch m.Key {
		case "reader", "writer", "tables":
		case "transform":
			l.addTransform(m)
		case "transformer":
			l.transformers(m, content)
		default:
			l.unknownKey(m, contentPath+m.Key, []string{"reader", "writer", "tables", "transform"})
		}
	}
}

func (l *loader) nameHint(which string) string {
	if l.Registry == nil {
		return ""
	}
	return "one of " + strings.Join(l.stems(which), ", ")
}

// stems lists the plugins that have this side.
func (l *loader) stems(which string) []string {
	var names []string
	for _, p := range l.Registry.List() {
		if which == "reader" && p.NewReader != nil || which == "writer" && p.NewWriter != nil {
			names = append(names, p.Name)
		}
	}
	return names
}

// settings checks the settings of one side with the plugin's own config.
func (l *loader) settings(which string, name, parameter *jsontree.Node) job.Side {
	prefix := contentPath + which + ".parameter."
	if l.Registry == nil {
		l.secrets(which, parameter, nil, prefix)
		return job.Side{Plugin: name.Text, Config: parameter.JSON()}
	}
	if !l.chooseByURL(which, name, parameter, prefix) {
		return job.Side{}
	}
	p, ok := l.plugin(which, name)
	if !ok {
		return job.Side{}
	}
	config := p.NewReaderConfig
	if which == "writer" {
		config = p.NewWriterConfig
	}
	fresh := config()
	l.configs[which] = reflect.TypeOf(fresh)
	l.refuseTwoSpellings(p, which, parameter, prefix)
	l.dropTransformerTable(parameter, prefix)
	l.translateOwnKeys(which, name, parameter, prefix)
	l.parseObjectsInText(parameter)
	l.secrets(which, parameter, reflect.TypeOf(fresh), prefix)
	if which == "reader" {
		l.warnOfExtraTables(name, parameter, prefix)
	}
	d := &jsonconfig.Decoder{Dialect: l.Dialect, Prefix: prefix, IsVariable: l.isVariable}
	if l.hasRules { // the rules complete the settings
		d.Fill(parameter, fresh)
	} else {
		d.Config(parameter, fresh)
	}
	if !diag.HasFailure(d.Issues) {
		d.ReportUnused(parameter, jsonconfig.DescribeSide(p, which), "")
	}
	l.issues = append(l.issues, d.Issues...)
	l.parameters[which] = parameter
	return job.Side{Plugin: p.Name, Config: parameter.JSON()}
}

// parseObjectsInText replaces a text that holds a JSON object by that object, for the settings that DataX reads as text and then parses.
func (l *loader) parseObjectsInText(parameter *jsontree.Node) {
	for _, key := range []string{"hbaseConfig", "hadoopConfig", "csvReaderConfig"} {
		n := parameter.Get(key)
		if l.Dialect != plugins.DialectDataX || n == nil || n.Kind != jsontree.String {
			continue
		}
		if inner, problems := jsontree.Parse([]byte(n.Text), jsontree.Standard); len(problems) == 0 && inner.Kind == jsontree.Object {
			n.Kind, n.Text, n.Members = inner.Kind, "", inner.Members
			for i := range n.Members { // messages point at the whole text
				m := &n.Members[i]
				m.KeyStart, m.KeyEnd, m.Value.Start, m.Value.End = n.Start, n.End, n.Start, n.End
			}
		}
	}
}

// dropTransformerTable removes the "table" object that names the rows for a ChunJun transformer.
// Databases use the same key for their tables.
func (l *loader) dropTransformerTable(parameter *jsontree.Node, prefix string) {
	m := parameter.Member("table")
	if l.Dialect == plugins.DialectFlinkX && m != nil && m.Value.Kind == jsontree.Object {
		l.noteTransformerTable(m, prefix+"table")
		parameter.Members = slices.DeleteFunc(parameter.Members, func(other jsontree.Member) bool { return other.Key == "table" })
	}
}

func (l *loader) noteTransformerTable(m *jsontree.Member, path string) {
	if len(l.spec.Transforms) > 0 {
		return
	}
	l.note(diag.KeyPlace(m), diag.CodeIgnored, plugins.Note, path, `"table" has no effect`, "it is the name that a transformer of ChunJun has for the rows")
}

// warnOfExtraTables warns about tables that FlinkX silently ignored. Except for mysqldreader, it reads
// only the first table of the first connection.
func (l *loader) warnOfExtraTables(name, parameter *jsontree.Node, prefix string) {
	if l.Dialect != plugins.DialectFlinkX || l.detection.guessed || isOfManyTables(name) {
		return
	}
	for _, path := range []string{"connection[0].table[1]", "connection[1]"} {
		if n := parameter.At(path); n != nil {
			l.note(diag.Begin(n), diag.CodeApproximated, plugins.Warn, prefix+path, "weft reads all tables; FlinkX read only the first", "remove the other tables if you do not want them")
			return
		}
	}
}

// aliases maps plugin names of FlinkX and ChunJun to weft's. mysqld reads many tables on
// many servers.
var aliases = map[string]string{"tidb": "mysql", "mysqld": "mysql", "polardbd": "mysql", "oceanbasev10": "mysql", "hive3": "hdfs", "adbpostgresql": "postgresql"}

// findPlugin returns the plugin of a name, and whether it has this side.
func (l *loader) findPlugin(which, name string) (plugins.Plugin, bool) {
	if l.Registry == nil {
		return plugins.Plugin{}, false
	}
	find := l.Registry.Reader
	if which == "writer" {
		find = l.Registry.Writer
	}
	stem := stemOf(name, which)
	return find(cmp.Or(aliases[stem], stem))
}

// plugin is findPlugin, and reports a name that weft does not have.
func (l *loader) plugin(which string, name *jsontree.Node) (plugins.Plugin, bool) {
	p, ok := l.findPlugin(which, name.Text)
	if ok {
		return p, true
	}
	stem := stemOf(name.Text, which)
	path := contentPath + which + ".name"
	if p.Name != "" {
		l.fail(diag.Whole(name), diag.CodeUnknownPlugin, path, fmt.Sprintf("plugin %s has no %s", p.Name, which), cmp.Or(p.Instead, l.nameHint(which)))
		return plugins.Plugin{}, false
	}
	if flinkxNames[stem+which] || dataxNames[stem+which] {
		l.fail(diag.Whole(name), diag.CodeUnsupportedPlugin, path, fmt.Sprintf("%s %q of FlinkX or DataX is not supported", which, name.Text), l.nameHint(which))
		return plugins.Plugin{}, false
	}
	hint := spelling.DidYouMean(stem, l.stems(which))
	if hint == "" {
		hint = l.nameHint(which)
	}
	l.fail(diag.Whole(name), diag.CodeUnknownPlugin, path, fmt.Sprintf("unknown %s %q", which, name.Text), hint)
	return plugins.Plugin{}, false
}
