package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// Metadata fields of a document that can be columns.
const (
	metaID      = "_id"
	metaIndex   = "_index"
	metaRouting = "_routing"
	metaVersion = "_version"
	metaSource  = "_source"
)

// index is the server's description of one index.
type index struct {
	name        string
	dataStream  string // that it belongs to
	mappingType string // Elasticsearch 6
	aliases     map[string]gjson.Result
	mapping     gjson.Result
	settings    gjson.Result // below "index"
}

// indices describes the indices that names stand for, in the order of their names.
func (c *client) indices(ctx context.Context, names ...string) ([]*index, error) {
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	answer, err := c.call(ctx, "look up index "+strings.Join(names, ","), "GET", pathOf(names...), nil)
	var list []*index
	for name, description := range answer.Map() {
		list = append(list, newIndex(name, description, c.version))
	}
	slices.SortFunc(list, func(a, b *index) int { return strings.Compare(a.name, b.name) })
	return list, err
}

func newIndex(name string, description gjson.Result, v *version) *index {
	x := &index{name: name, dataStream: description.Get("data_stream").Str, aliases: description.Get("aliases").Map(),
		mapping: description.Get("mappings"), settings: description.Get("settings.index")}
	if v.hasTypes() {
		for mappingType, mapping := range x.mapping.Map() {
			if mappingType != "_default_" {
				x.mappingType, x.mapping = mappingType, mapping
			}
		}
	}
	return x
}

// membersOf returns a JSON object whose members can be changed. The values keep their text.
func membersOf(value gjson.Result) object {
	members := object{}
	for key, member := range value.Map() {
		members[key] = json.RawMessage(member.Raw)
	}
	return members
}

func (x *index) uuid() string { return x.settings.Get("uuid").Str }

const shardsSetting = "number_of_shards"

// shards returns 0 if the server does not tell the number.
func (x *index) shards() int { return int(x.settings.Get(shardsSetting).Int()) }

// changesSource says that _source may differ from the document that was sent.
func (x *index) changesSource() bool {
	return x.mapping.Get(metaSource).Exists() || x.settings.Get("mapping.source").Exists() || !slices.Contains([]string{"", "standard"}, x.settings.Get("mode").Str)
}

// field is what a mapping says about a path.
type field struct {
	typ    string // "" if the mapping does not have the path
	format string // of dates
	// dynamic says what the server does with a path that it does not have: "true",
	// "false" (stores it) or "strict" (refuses it).
	dynamic string
	// disabled says that an object is only stored, and so may be any JSON value.
	disabled bool
	// FlinkX sends its type date as a day, and other times as the text 2024-01-02 03:04:05.0.
	day, sqlText bool
}

// field looks up a path with dots.
func (x *index) field(path string) field {
	f, node := field{dynamic: "true"}, x.mapping
	for name := range strings.SplitSeq(path, ".") {
		f.dynamic = cmp.Or(node.Get("dynamic").String(), f.dynamic)
		switch typ := cmp.Or(node.Get("type").Str, "object"); {
		case node.Get("enabled").Type == gjson.False, typ != "object" && typ != "nested" && holdsJSON(typ):
			return field{dynamic: "false"}
		case !holdsJSON(typ):
			return field{dynamic: "strict"}
		}
		if node = node.Get("properties." + gjson.Escape(name)); !node.Exists() {
			return f
		}
	}
	f.typ, f.format = cmp.Or(node.Get("type").Str, "object"), node.Get("format").Str
	f.disabled = node.Get("enabled").Type == gjson.False
	return f
}

// fieldNames lists the fields at the top of the documents.
func (x *index) fieldNames() []string {
	var names []string
	for name, f := range x.mapping.Get("properties").ForEach {
		if f.Get("type").Str != "alias" {
			names = append(names, name.Str)
		}
	}
	return names
}

// count returns the number of searchable documents that match a query.
func (c *client) count(ctx context.Context, query any, names ...string) (int64, error) {
	answer, err := c.call(ctx, "search index "+strings.Join(names, ","), "POST", pathOf(names...)+"/_count", object{"query": query})
	return answer.Get("count").Int(), err
}

// refresh makes all written documents searchable.
func (c *client) refresh(ctx context.Context, name string) error {
	_, err := c.call(ctx, "refresh index "+name, "POST", pathOf(name)+"/_refresh", nil)
	return err
}
