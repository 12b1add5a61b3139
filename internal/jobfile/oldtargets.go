package jobfile

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// A writer of a database may name several tables in an old job. FlinkX and ChunJun write only the first. DataX gives
// the n-th of the reader's tasks to the n-th table, and fails if their numbers differ.

// slot is one table or query in the "connection" of an old job.
type slot struct {
	connection int
	// key is "table" or "querySql".
	key, text string
	node      *jsontree.Node
}

// listOf returns the items of a list, or a single value as a list.
func listOf(n *jsontree.Node) []*jsontree.Node {
	switch {
	case n == nil || n.Kind == jsontree.Null:
		return nil
	case n.Kind == jsontree.Array:
		return n.Items
	}
	return []*jsontree.Node{n}
}

// slotsOf lists the tables or queries of a side, in the order of DataX. It stops after more than maxRules.
func (l *loader) slotsOf(parameter *jsontree.Node) (list []slot) {
	for i, connection := range listOf(parameter.Get("connection")) {
		queries := listOf(connection.Get("querySql"))
		for _, n := range queries {
			list = append(list, slot{i, "querySql", n.Text, n})
		}
		for _, n := range listOf(connection.Get("table")) {
			if len(queries) > 0 || len(list) > maxRules {
				break
			}
			for _, name := range l.tablesOf(n.Text) {
				list = append(list, slot{i, "table", name, n})
			}
		}
	}
	return list
}

// tablesOf expands the lists and ranges of DataX: "a,b_[0-3]".
func (l *loader) tablesOf(entry string) (names []string) {
	if l.Dialect != plugins.DialectDataX || strings.ContainsAny(entry, "`\"") {
		return []string{entry}
	}
	for part := range strings.SplitSeq(entry, ",") {
		expanded, err := naming.ExpandRanges(strings.TrimSpace(part))
		if err != nil || len(names) > maxRules {
			return append(names, part) // the plugin reports it
		}
		names = append(names, expanded...)
	}
	return names
}

// hasPairs reports whether an old job moves several pairs of source and target. It removes the tables that FlinkX ignores.
func (l *loader) hasPairs(content *jsontree.Node) bool {
	writer := content.At("writer.parameter")
	targets := l.slotsOf(writer)
	if l.Dialect == plugins.DialectNative || len(targets) < 2 {
		return false
	}
	key, at := contentPath+"writer.parameter.connection", diag.Whole(targets[1].node)
	switch {
	case l.detection.guessed:
		l.fail(at, diag.CodeValue, key, "the writer names several tables: DataX writes each of them, FlinkX only the first, and the job could be of either",
			"add --dialect datax or --dialect flinkx")
	case l.Dialect == plugins.DialectDataX:
		return true
	default:
		l.note(at, diag.CodeIgnored, plugins.Warn, key, fmt.Sprintf("only table %s is written, as in FlinkX and ChunJun, which ignore the other tables", targets[0].text),
			`remove them, or copy many tables with "tables" in a native job`)
	}
	keepFirstTable(writer)
	if reader := content.Get("reader"); !isOfManyTables(reader.Get("name")) {
		if sources := l.slotsOf(reader.Get("parameter")); len(sources) > 1 && !l.detection.guessed {
			l.note(diag.Whole(sources[1].node), diag.CodeIgnored, plugins.Warn, contentPath+"reader.parameter.connection",
				fmt.Sprintf("only %s is read, as in FlinkX and ChunJun, which ignore the other tables", sources[0].text), "")
			keepFirstTable(reader.Get("parameter"))
		}
	}
	return false
}

// isOfManyTables reports whether a reader of FlinkX reads all its tables.
func isOfManyTables(name *jsontree.Node) bool {
	return name != nil && slices.Contains([]string{"mysqld", "polardbd"}, stemOf(name.Text, "reader"))
}

func keepFirstTable(parameter *jsontree.Node) {
	connections := parameter.Get("connection")
	for _, list := range []*jsontree.Node{connections, listOf(connections)[0].Get("table")} {
		if list != nil && len(list.Items) > 1 {
			list.Items = list.Items[:1]
		}
	}
}

// pairs gives a job of DataX one rule for each table of its writer.
func (l *loader) pairs() {
	if l.Registry == nil || diag.HasFailure(l.issues) {
		return
	}
	sources, targets := l.slotsOf(l.parameters["reader"]), l.slotsOf(l.parameters["writer"])
	key, at := contentPath+"writer.parameter.connection", diag.Begin(l.parameters["writer"].Get("connection"))
	if why := l.whyNoPairs(sources, targets); why != "" {
		l.fail(at, diag.CodeUnsupported, key, why, `name one table for each table or query of the reader, or write a native job with "tables"`)
		return
	}
	count := make(map[string]int)
	for _, target := range targets {
		count[strings.ToLower(target.text)]++
	}
	known := make(map[diag.Issue]bool)
	for _, f := range l.issues {
		known[f] = true
	}
	for i, target := range targets {
		r := job.Rule{Name: target.text, Reader: l.slotEdits("reader", sources[i]), Writer: l.slotEdits("writer", target)}
		if count[strings.ToLower(target.text)] > 1 {
			r.Name = fmt.Sprintf("%s@%d", target.text, target.connection)
		}
		if l.parameters["writer"].Get("create") == nil {
			r.Writer["/create"] = json.RawMessage(`"never"`)
		}
		for _, f := range slices.Concat(l.checkPair("reader", r.Reader), l.checkPair("writer", r.Writer)) {
			if !known[f] {
				known[f], l.issues = true, append(l.issues, f)
			}
		}
		l.spec.Rules = append(l.spec.Rules, r)
	}
	l.note(at, diag.CodeApproximated, plugins.Note, key, fmt.Sprintf("%d tables are written, each from the reader's table or query in the same place", len(targets)),
		"errorLimit counts for each table, and a table that fails does not stop the others")
}

// whyNoPairs returns "" if weft can tell which rows DataX gives to each target.
func (l *loader) whyNoPairs(sources, targets []slot) string {
	switch {
	case len(targets) > maxRules:
		return fmt.Sprintf("the writer names more than %d tables", maxRules)
	case len(sources) == 0:
		return "the writer names several tables, and DataX deals the reader's files or parts out to them in an order that the job does not tell"
	case len(sources) != len(targets):
		return fmt.Sprintf("the writer names %d tables and the reader %d: DataX fails, or deals ranges of splitPk out to the tables", len(targets), len(sources))
	}
	seen := make(map[slot]bool)
	for i, target := range targets {
		same := slot{connection: target.connection, text: strings.ToLower(target.text)}
		if seen[same] {
			return fmt.Sprintf("the writer names table %s twice", target.text)
		}
		if seen[same] = true; sources[i].key == "table" && naming.IsRegexp(sources[i].text) {
			return fmt.Sprintf("the reader's table %s is a pattern, whose tables have no places", sources[i].text)
		}
	}
	for _, which := range []string{"reader", "writer"} {
		isInside := func(pointer string) bool { return strings.HasPrefix(pointer, "/"+which+"/connection/") }
		if len(listOf(l.parameters[which].Get("connection"))) > 1 && slices.ContainsFunc(l.spec.Secrets, isInside) {
			return fmt.Sprintf("the %s has several connections, and a password inside one of them; move it beside username", which)
		}
	}
	return ""
}

// slotEdits returns the edits with which a side has only one table or query. The secrets of a single connection stay in place.
func (l *loader) slotEdits(which string, s slot) job.Edits {
	only := &jsontree.Node{Kind: jsontree.Array, Items: []*jsontree.Node{{Kind: jsontree.String, Text: s.text}}}
	connections := l.parameters[which].Get("connection")
	switch {
	case connections.Kind != jsontree.Array:
		return job.Edits{"/connection/" + s.key: only.JSON()}
	case len(connections.Items) == 1:
		return job.Edits{"/connection/0/" + s.key: only.JSON()}
	}
	own := *connections.Items[s.connection]
	own.Members = jsontree.WithMember(own.Members, jsontree.Member{Key: s.key, Value: only})
	return job.Edits{"/connection": (&jsontree.Node{Kind: jsontree.Array, Items: []*jsontree.Node{&own}}).JSON()}
}

// checkPair validates the settings that one side has for a pair.
func (l *loader) checkPair(which string, edits job.Edits) []diag.Issue {
	prefix := contentPath + which + ".parameter."
	settings, err := edits.Apply(l.parameters[which])
	if err != nil {
		return []diag.Issue{{At: diag.Begin(l.parameters[which]), Code: diag.CodeValue, Severity: plugins.Fail, Key: prefix + "connection", Text: err.Error()}}
	}
	p, _ := l.Registry.Reader(l.spec.Reader.Plugin)
	newConfig := p.NewReaderConfig
	if which == "writer" {
		p, _ = l.Registry.Writer(l.spec.Writer.Plugin)
		newConfig = p.NewWriterConfig
	}
	return (&jsonconfig.Decoder{Dialect: l.Dialect, Prefix: prefix, IsVariable: l.isVariable}).Config(settings, newConfig())
}
