package jobfile

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// ruleShape is a rule in a job file.
type ruleShape struct {
	Match     jobsetting.Strings `json:"match" level:"required" type:"string or list of strings" doc:"Names of tables, ranges such as orders_[0-31], regular expressions such as tmp_.*, or \"*\" for all tables."`
	Schema    jobsetting.Strings `json:"schema" type:"string or list of strings" doc:"The schemas or databases of these tables, as names, ranges, regular expressions, or \"*\" for all. Default: that of the connection."`
	Skip      bool               `json:"skip" doc:"Leaves the tables out."`
	Optional  bool               `json:"optional" doc:"Allows the rule to match nothing."`
	As        string             `json:"as" weft:"filled" doc:"Merges the tables into one, and is what {table} stands for."`
	Reader    map[string]any     `json:"reader" doc:"Settings that replace those of the job's reader. null removes one."`
	Writer    map[string]any     `json:"writer" doc:"Settings that replace those of the job's writer. null removes one."`
	Transform map[string]any     `json:"transform" doc:"A transform that follows that of the job."`
}

// maxRules limits the rules of a job.
const maxRules = 10_000

// sessionKeys are the settings that all tables of a run share, beside the server keys of their plugin.
var sessionKeys = []string{"username", "session"}

// rules reads "tables". It also checks the settings of both sides, which are complete only together with a rule.
func (l *loader) rules(content *jsontree.Node) {
	n, path := content.Get("tables"), contentPath+"tables"
	switch {
	case l.Dialect != plugins.DialectNative:
		l.fail(diag.Begin(n), diag.CodeUnsupported, path, `only native jobs have "tables"`, `add "weft": 1 at the top of the file`)
		return
	case n.Kind != jsontree.Array || len(n.Items) == 0:
		l.fail(diag.Begin(n), diag.CodeType, path, `"tables" must be a list of rules that is not empty`, `"tables": [{"match": "*"}]`)
		return
	case len(n.Items) > maxRules:
		l.fail(diag.Begin(n), diag.CodeValue, path, fmt.Sprintf(`"tables" has %d rules, more than %d`, len(n.Items), maxRules), `one rule can match a list of tables`)
		return
	}
	for i, item := range n.Items {
		l.spec.Rules = append(l.spec.Rules, l.rule(item, fmt.Sprintf("%s[%d]", path, i)))
	}
	if l.Registry == nil || diag.HasFailure(l.issues) {
		return
	}
	if p, _ := l.Registry.Reader(l.spec.Reader.Plugin); p.Source == nil {
		l.fail(diag.Begin(n), diag.CodeUnsupported, path, fmt.Sprintf("the reader %s cannot list tables", p.Name), `remove "tables"`)
		return
	}
	known := make(map[diag.Issue]bool)
	for _, f := range l.issues {
		known[f] = true
	}
	for i, item := range n.Items {
		for _, which := range []string{"reader", "writer"} {
			if l.spec.Rules[i].Skip {
				continue
			}
			for _, f := range l.checkRule(which, item.Get(which)) {
				if !known[f] {
					known[f], l.issues = true, append(l.issues, f)
				}
			}
		}
	}
}

// rulesOfSource reads "tables" for ParseSource. The list may be missing or empty.
func (l *loader) rulesOfSource(content *jsontree.Node) {
	l.spec.Writer.Config = []byte("{}")
	if n := content.Get("tables"); n != nil {
		for i, item := range n.Items {
			l.spec.Rules = append(l.spec.Rules, l.rule(item, fmt.Sprintf("%stables[%d]", contentPath, i)))
		}
	}
}

func (l *loader) rule(n *jsontree.Node, path string) job.Rule {
	var shape ruleShape
	d := &jsonconfig.Decoder{Dialect: l.Dialect, IsVariable: l.isVariable}
	d.Value(n, reflect.ValueOf(&shape).Elem(), path)
	if l.issues = append(l.issues, d.Issues...); diag.HasFailure(d.Issues) {
		return job.Rule{}
	}
	r := job.Rule{Match: shape.Match, Skip: shape.Skip, Optional: shape.Optional, As: shape.As,
		Reader: l.ruleEdits(n, path, "reader"), Writer: l.ruleEdits(n, path, "writer")}
	if shape.Transform != nil {
		r.Transforms = []job.Transform{l.transform(n.Get("transform"), path+".transform")}
	}
	if len(r.Match) == 0 {
		l.fail(diag.Begin(n), diag.CodeValue, path+".match", `the rule has no "match"`, `"match": "*" selects all tables`)
	}
	if r.Skip && (r.As != "" || len(r.Reader)+len(r.Writer)+len(r.Transforms) > 0) {
		l.fail(diag.Whole(n.Get("skip")), diag.CodeValue, path+".skip", "a rule that skips tables cannot have settings for them", "")
	}
	for _, entry := range r.Match {
		_, err := naming.ExpandRanges(entry)
		if naming.IsRegexp(entry) {
			_, err = naming.CompileRegexp(entry)
		}
		if err != nil {
			l.fail(diag.Whole(n.Get("match")), diag.CodeValue, path+".match", fmt.Sprintf("%q is no pattern of tables: %v", entry, err), "")
		}
	}
	for _, entry := range shape.Schema {
		names, err := naming.ExpandRanges(entry)
		if naming.IsRegexp(entry) {
			names = []string{entry}
			_, err = naming.CompileRegexp(entry)
		}
		if err != nil {
			l.fail(diag.Whole(n.Get("schema")), diag.CodeValue, path+".schema", fmt.Sprintf("%q is no name, range or pattern of schemas", entry), `write a list of names, "shop_[0-7]", "shop_.*" or "*"`)
		}
		r.Schemas = append(r.Schemas, names...)
	}
	slices.Sort(r.Schemas)
	r.Schemas = slices.Compact(r.Schemas)
	return r
}

// ruleEdits reads the settings of a rule for one side.
func (l *loader) ruleEdits(rule *jsontree.Node, path, which string) job.Edits {
	n := rule.Get(which)
	if n == nil || len(n.Members) == 0 || l.readerOnly && which == "writer" {
		return nil
	}
	secrets := len(l.spec.Secrets)
	l.secrets(which, n, l.configs[which], path+"."+which+".")
	all, edits := l.spec.Secrets, job.Edits{}
	p, _ := l.findPlugin(which, map[string]string{"reader": l.spec.Reader.Plugin, "writer": l.spec.Writer.Plugin}[which])
	l.spec.Secrets = slices.Clip(all[:secrets])
	l.refuseTwoSpellings(p, which, n, path+"."+which+".")
	for i := range n.Members {
		m := &n.Members[i]
		pointer := "/" + jsontree.EscapePointer(m.Key)
		isSecret := slices.ContainsFunc(all, func(p string) bool { return strings.HasPrefix(p+"/", "/"+which+pointer+"/") })
		if isSecret || IsServerKey(p, which, m.Key) || slices.Contains(sessionKeys, KeyOf(p, which, m.Key)) {
			l.fail(diag.KeyPlace(m), diag.CodeValue, path+"."+which+"."+m.Key, fmt.Sprintf("a rule cannot change %q: all tables share the connection and its secrets", m.Key),
				"write a second job for the other connection")
		}
		edits[pointer] = m.Value.JSON()
	}
	return edits
}

// checkRule validates the settings that one side has for a table of a rule.
func (l *loader) checkRule(which string, own *jsontree.Node) []diag.Issue {
	prefix := contentPath + which + ".parameter."
	settings := new(*l.parameters[which])
	if own != nil {
		for _, m := range own.Members {
			settings.Members = jsontree.WithMember(settings.Members, m)
		}
	}
	p, _ := l.Registry.Reader(l.spec.Reader.Plugin)
	newConfig := p.NewReaderConfig
	if which == "writer" {
		p, _ = l.Registry.Writer(l.spec.Writer.Plugin)
		newConfig = p.NewWriterConfig
	}
	d := &jsonconfig.Decoder{Dialect: l.Dialect, Prefix: prefix, IsVariable: l.isVariable}
	if d.Fill(settings, newConfig()); diag.HasFailure(d.Issues) {
		return d.Issues
	}
	edits, err := l.exampleEdits(which, settings)
	at := diag.Begin(settings)
	if err == nil {
		settings, err = edits.Apply(settings)
	}
	if err != nil {
		f := plugins.FindingOf("", err)
		return []diag.Issue{{At: at, Code: diag.CodeValue, Severity: plugins.Fail, Key: strings.TrimSuffix(prefix, "."), Text: f.Text, Hint: f.Hint, Advice: f.Advice}}
	}
	d.Issues = nil
	return d.Config(settings, newConfig())
}

// exampleEdits returns the edits of one side for a table with a harmless name.
func (l *loader) exampleEdits(which string, settings *jsontree.Node) (job.Edits, error) {
	example := plugins.Table{Schema: "example", Name: "example"}
	if which == "reader" {
		return l.spec.SelectSource(l.Registry, settings, []plugins.Table{example}, example)
	}
	edits, _, err := l.spec.NameTarget(l.Registry, settings, example)
	return edits, err
}
