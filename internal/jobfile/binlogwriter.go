package jobfile

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// binlogWriter reads the writer of a job with a binlogreader, and notes the fields that it takes.
func (l *loader) binlogWriter(content *jsontree.Node) {
	parameter, b := content.At("writer.parameter"), l.spec.Binlog
	if parameter.Get("tablesColumn") != nil {
		l.takeHiveTables(content)
	}
	l.hasPairs(content) // it removes the tables that FlinkX ignores
	l.spec.Writer = l.side(content, "writer")
	every := time.Second // each round adds a file to HDFS or Hive, so those get a minute
	switch plugin := l.spec.Writer.Plugin; {
	case plugin == "", plugin == "stream":
	case b.HiveColumns != nil:
		every = time.Minute
	case plugin == "hdfs":
		every, b.Fields = time.Minute, columnNames(parameter)
	case parameter.Get("connection") == nil:
		l.refuseBinlog(content, "writer.name", "a binlogreader writes to stream, hdfs, an SQL database, or hive with tablesColumn", "weft copy --history takes any target")
	case b.IsSplit:
		l.refuseBinlog(content, "writer.name", "with split, ChunJun applies the changes to the table, which this job cannot do", "use weft sync --by log")
	default:
		b.Fields = columnNames(parameter)
	}
	if isOneOf(parameter.Get("writeMode"), "overwrite") {
		l.refuseBinlog(content, "writer.parameter.writeMode", "writeMode overwrite would remove the changes of earlier rounds", `write "append"`)
	}
	l.spec.Setting.Every = cmp.Or(l.spec.Setting.Every, jsonconfig.Duration(every))
}

// columnNames returns the names in the writer's column, without quotes.
func columnNames(parameter *jsontree.Node) (names []string) {
	for _, n := range listOf(parameter.Get("column")) {
		names = append(names, strings.Trim(cmp.Or(n.Get("name"), n).Text, "`\""))
	}
	return names
}

// takeHiveTables moves the keys that choose a table into the spec. The writer keeps one table, with which it is checked.
func (l *loader) takeHiveTables(content *jsontree.Node) {
	const prefix = "writer.parameter."
	parameter, b := content.At("writer.parameter"), l.spec.Binlog
	if decodeEmbedded(parameter.Get("tablesColumn"), &b.HiveColumns) != nil || len(b.HiveColumns) == 0 {
		return // the writer reports it
	}
	b.AllowsUnknown = true
	name := parameter.Get("analyticalRules")
	if name == nil || name.Text == "" {
		return
	}
	b.HiveName, b.Groups = name.Text, map[string]string{}
	if strings.Contains(strings.NewReplacer("${schema}", "", "${table}", "").Replace(name.Text), "$") {
		l.refuseBinlog(content, prefix+"analyticalRules", "analyticalRules can have only ${schema} and ${table}", "")
	}
	var groups map[string][]string
	if decodeEmbedded(parameter.Get("distributeTable"), &groups) != nil {
		l.refuseBinlog(content, prefix+"distributeTable", `distributeTable must be JSON such as {"orders": ["orders_0", "orders_1"]}`, "")
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		for _, table := range groups[group] {
			b.Groups[table] = group
		}
	}
	first := slices.Min(slices.Collect(maps.Keys(b.HiveColumns)))
	one, _ := json.Marshal(map[string][]job.HiveColumn{first: b.HiveColumns[first]}) // it has only strings
	parameter.Members = slices.DeleteFunc(parameter.Members, func(m jsontree.Member) bool { return m.Key == "analyticalRules" || m.Key == "distributeTable" })
	parameter.Members = jsontree.WithMember(parameter.Members, textMember(parameter.Get("tablesColumn"), "tablesColumn", string(one)))
}

// decodeEmbedded decodes an object, or a string that has one. It leaves into as it is if the setting is missing or empty.
func decodeEmbedded(n *jsontree.Node, into any) error {
	switch {
	case n == nil || jsontree.IsEmpty(n):
		return nil
	case n.Kind == jsontree.String:
		return json.Unmarshal([]byte(n.Text), into)
	}
	return json.Unmarshal(n.JSON(), into)
}
