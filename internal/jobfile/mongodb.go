package jobfile

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// translateMongoWriteMode rewrites the three forms in which the old tools ask for an upsert.
func (l *loader) translateMongoWriteMode(parameter *jsontree.Node, prefix string) {
	beside, _ := takeMember(parameter, "replaceKey") // the tools ignore it when they insert
	m, found := takeMember(parameter, "writeMode")
	if !found || jsontree.IsEmpty(m.Value) {
		return
	}
	var key *jsontree.Node
	switch mode := objectInText(m.Value); {
	case mode.Kind == jsontree.Object:
		if replaces := mode.Get("isReplace"); replaces == nil || replaces.Text != "true" {
			if !isOneOf(replaces, "false") {
				l.note(diag.KeyPlace(&m), diag.CodeApproximated, plugins.Warn, prefix+m.Key, `the rows are inserted, because isReplace is not "true"`, "")
			}
			return
		}
		key = mode.Get("replaceKey")
	case isOneOf(mode, "insert"):
		return
	case strings.HasPrefix(mode.Text, "update("):
		key = &jsontree.Node{Text: strings.Trim(strings.TrimPrefix(mode.Text, "update"), "()")}
	case mode.Text == "replace" || mode.Text == "update":
		key = beside.Value
		l.note(diag.KeyPlace(&m), diag.CodeApproximated, plugins.Warn, prefix+m.Key, "a row with a new key is inserted, as in ChunJun; FlinkX 1.10 leaves it out", "")
	default:
		l.fail(diag.Whole(m.Value), diag.CodeValue, prefix+m.Key, "writeMode is none of insert, replace, update, update(KEY), or an object with isReplace", "")
		return
	}
	if key == nil || key.Text == "" {
		l.fail(diag.KeyPlace(&m), diag.CodeValue, prefix+m.Key, "writeMode replaces documents, but replaceKey names no field", "")
		return
	}
	putInPlaceOf(parameter, m, "writeMode", "upsert")
	putInPlaceOf(parameter, m, "replaceKey", key.Text)
}

// translateMongoPreSQL rewrites the forms of DataX's preSql that remove all documents.
func (l *loader) translateMongoPreSQL(parameter *jsontree.Node, prefix string) {
	m, found := takeMember(parameter, "preSql")
	if !found || jsontree.IsEmpty(m.Value) {
		return
	}
	const hint = `remove it; "truncate": true removes all documents`
	step := objectInText(m.Value)
	switch action := step.Get("type"); {
	case l.Dialect != datax || parameter.Get("connection") != nil:
		l.fail(diag.KeyPlace(&m), diag.CodeValue, prefix+m.Key, "only DataX reads preSql here, and this job is one of another tool", hint)
	case action == nil || action.Text != "drop" && action.Text != "remove":
		l.fail(diag.KeyPlace(&m), diag.CodeValue, prefix+m.Key, "preSql is no object with the type drop or remove", hint)
	case action.Text == "drop":
		l.note(diag.KeyPlace(&m), diag.CodeApproximated, plugins.Warn, prefix+m.Key, "all documents are removed, but the indexes stay; DataX drops them too", "")
		putInPlaceOf(parameter, m, "truncate", "true")
	case removesAllDocuments(step):
		putInPlaceOf(parameter, m, "truncate", "true")
	default:
		l.fail(diag.KeyPlace(&m), diag.CodeUnsupported, prefix+m.Key, `option "preSql" is not supported with a filter`, "remove the documents before the run, and remove the key")
	}
}

// removesAllDocuments reports whether a step of the type remove has an empty filter.
func removesAllDocuments(step *jsontree.Node) bool {
	if filter := step.Get("json"); filter != nil && (filter.Text != "" || !filter.Scalar()) {
		filter = objectInText(filter)
		return filter.Kind == jsontree.Object && len(filter.Members) == 0
	}
	items := step.Get("item")
	return items != nil && items.Kind == jsontree.Array && len(items.Items) == 0
}

// objectInText returns the object that a text holds, or else n.
func objectInText(n *jsontree.Node) *jsontree.Node {
	if inner, problems := jsontree.Parse([]byte(n.Text), jsontree.Standard); len(problems) == 0 && inner != nil && inner.Kind == jsontree.Object {
		return inner
	}
	return n
}

// putInPlaceOf sets a key to a text. Messages about it point at m.
func putInPlaceOf(object *jsontree.Node, m jsontree.Member, key, text string) {
	m.Key, m.Value = key, &jsontree.Node{Kind: jsontree.String, Text: text, Start: m.Value.Start, End: m.Value.End}
	object.Members = jsontree.WithMember(object.Members, m)
}
