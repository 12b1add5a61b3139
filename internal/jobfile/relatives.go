package jobfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// Some plugins of the old tools are only other names in weft. This file has the keys in which they differ.

// refusedByName lists the keys that change the result, unless they are empty or false.
var refusedByName = []struct{ stem, key, reason, hint string }{
	{"hive3", "isTransaction", "the files of a transactional table are not its rows",
		`use the hive plugin: {"name": "hive", "parameter": {"table": "DATABASE.TABLE"}}`},
	{"oceanbasev10", "obUpdateColumns", "DataX updates only these columns", "remove it to update all written columns"},
	{"oceanbasev10", "directPath", "DataX then skips or replaces rows whose key exists", "remove it"},
	{"oceanbasev10", "partitionName", "DataX reads only this partition", "select its rows with where or querySql"},
}

// translateOwnKeys refuses or rewrites the keys that only one name of a plugin has.
func (l *loader) translateOwnKeys(which string, name, parameter *jsontree.Node, prefix string) {
	stem := stemOf(name.Text, which)
	for _, r := range refusedByName {
		if r.stem != stem {
			continue
		}
		if m, found := takeMember(parameter, r.key); found && !slices.Contains([]string{"", "null", "false"}, strings.Trim(string(m.Value.JSON()), `"`)) {
			l.fail(diag.KeyPlace(&m), diag.CodeUnsupported, prefix+r.key, fmt.Sprintf("option %q is not supported: %s", r.key, r.reason), r.hint)
		}
	}
	if stem == "mongodb" && which == "writer" && l.Dialect != plugins.DialectNative {
		l.translateMongoWriteMode(parameter, prefix)
		l.translateMongoPreSQL(parameter, prefix)
	}
	if stem == "oceanbasev10" && which == "writer" {
		l.translateOBWriteMode(name, parameter, prefix)
	}
}

// translateOBWriteMode follows DataX, which ignores writeMode here, and updates unless obWriteMode is insert.
func (l *loader) translateOBWriteMode(name, parameter *jsontree.Node, prefix string) {
	mode := &jsontree.Node{Kind: jsontree.String, Text: "insert", Start: name.Start, End: name.End}
	if m, found := takeMember(parameter, "obWriteMode"); !found || m.Value.Text != mode.Text {
		mode.Text = "update"
		l.note(diag.Whole(name), diag.CodeApproximated, plugins.Warn, prefix+"obWriteMode",
			"rows whose key exists are updated in all written columns; DataX leaves out the columns of unique keys", `"obWriteMode": "insert" updates nothing`)
	}
	parameter.Members = jsontree.WithMember(parameter.Members, jsontree.Member{Key: "writeMode", KeyStart: name.Start, KeyEnd: name.End, Value: mode})
}

// takeMember removes a key from an object.
func takeMember(object *jsontree.Node, key string) (taken jsontree.Member, found bool) {
	if m := object.Member(key); m != nil {
		taken, found = *m, true
	}
	object.Members = slices.DeleteFunc(object.Members, func(m jsontree.Member) bool { return m.Key == key })
	return taken, found
}
