package targets

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var tagList = column{name: "tags", sqlType: "text[]", hasLists: true, values: []string{"'{red,shoe}'", "'{blue}'"},
	spell: strings.NewReplacer("{", "", "}", "", "[", "", "]", "", `"`, "").Replace}

var ownersOfDocuments = []ownerTable{
	// The conversations of LibreChat have ObjectIds, a unique key, a list of tags and a TTL index. The validator states their schema.
	{name: "ObjectIds and a unique key", target: "mongodb-keys", columns: []column{note, tagList}, isOfPostgres: true,
		create: createCollection(`"validator": {"$jsonSchema": {"required": ["id"], "properties": {"_id": {"bsonType": "objectId"},
			"id": {"bsonType": "int"}, "note": {"bsonType": "string"}, "tags": {"bsonType": "array"}}}}`,
			`{"name": "key", "key": {"id": 1}, "unique": true}`, `{"name": "expiry", "key": {"expiredAt": 1}, "expireAfterSeconds": 0}`,
			`{"name": "recent", "key": {"note": 1, "night": -1, "_id": -1}}`)},
	// The same collection, if its rows have no key and so are staged.
	{name: "a validator and a TTL index", target: "mongodb", modes: []*mode{appending, replace},
		create: createCollection(`"validator": {"$jsonSchema": {"required": ["night"], "properties": {"note": {"bsonType": "string"}}}}`,
			`{"name": "expiry", "key": {"expiredAt": 1}, "expireAfterSeconds": 0}`)},
	// A channel of mubsub.
	{name: "capped", target: "mongodb-keys", modes: []*mode{replace, syncing},
		create:  createCollection(`"capped": true, "size": 100000, "max": 500`),
		refuses: map[*mode]refusal{replace: isCapped, syncing: isCapped}},

	// The tags of Mastodon. Their analyzers are simpler here, because the server of the tests has no others.
	{name: "analyzers", target: "elasticsearch-keys", columns: []column{note, tagList}, isOfPostgres: true, create: createIndex(indexOfTags, "")},
	{name: "analyzers behind an alias", target: "elasticsearch-keys", modes: []*mode{appending, upsert, replace, syncing},
		columns: []column{note, tagList}, isOfPostgres: true, create: createIndex(indexOfTags, "-v1")},
	// The services of Jaeger, after their alias has rolled over.
	{name: "an alias with two indices", target: "elasticsearch-keys", modes: []*mode{increment, upsert, replace, syncing},
		create: createIndex(`"settings": {"index.mapping.nested_fields.limit": 50},
			"mappings": {"dynamic_templates": [{"tags": {"path_match": "tag.*", "mapping": {"type": "keyword", "ignore_above": 256}}}],
				"properties": {"id": {"type": "long"}, "night": {"type": "long"}, "note": {"type": "keyword", "ignore_above": 256}}}`, "-000001", "-000002"),
		refuses: map[*mode]refusal{replace: hasTwoIndices, syncing: hasTwoIndices}},

	// The data table of OpenTSDB keeps one version, and is compressed. This one also has a TTL and two regions.
	{name: "one version, a TTL and regions", target: "hbase", modes: []*mode{upsert, replace, syncing}, create: alterHBaseTable},
}

var (
	isCapped      = refusal{exit: 2, code: "E3007", words: "is capped"}
	hasTwoIndices = refusal{exit: 2, code: "E3006", words: "has 2 indices"}
)

const indexOfTags = `"settings": {"refresh_interval": "30s", "analysis": {
		"analyzer": {"content": {"tokenizer": "standard", "filter": ["lowercase"]}, "terse": {"type": "standard", "stopwords": ["the"]}}}},
	"mappings": {"date_detection": false, "_meta": {"owner": "search"}, "properties": {"id": {"type": "integer"}, "night": {"type": "short"},
		"tags": {"type": "keyword"}, "note": {"type": "text", "analyzer": "content", "fields": {"terse": {"type": "text", "analyzer": "terse"}}}}}`

// createCollection takes the options and the indexes in Extended JSON.
func createCollection(settings string, indexes ...string) func(*play) func() []string {
	return func(p *play) func() []string {
		t, name := p.t, p.place.table()
		mongodb := server(t, "MongoDB", cluster.BorrowMongoDB)
		client := dbrig.Must(mongo.Connect(options.Client().ApplyURI("mongodb://" + mongodb.Addr).SetDirect(true)))(t)
		t.Cleanup(func() { must(t, client.Disconnect(context.Background())) })
		run := func(format string, args ...any) gjson.Result {
			var command bson.Raw
			must(t, bson.UnmarshalExtJSON(fmt.Appendf(nil, format, args...), false, &command))
			answer := dbrig.Must(client.Database(p.place.container()).RunCommand(t.Context(), command).Raw())(t)
			return gjson.Get(answer.String(), "cursor.firstBatch")
		}
		run(`{"create": %q, %s}`, name, settings)
		for _, index := range indexes {
			run(`{"createIndexes": %q, "indexes": [%s]}`, name, index)
		}
		return func() []string {
			lines := linesOfJSON("collection", run(`{"listCollections": 1, "filter": {"name": %q}}`, name).Get("0"))
			return append(lines, linesOfJSON("indexes", run(`{"listIndexes": %q}`, name))...)
		}
	}
}

// createIndex makes an index for each suffix. If these are not empty, the target is their alias, and writes the last one.
func createIndex(members string, suffixes ...string) func(*play) func() []string {
	return func(p *play) func() []string {
		t, name, isAlias := p.t, p.place.table(), suffixes[0] != ""
		search := server(t, "OpenSearch", func(context.Context) (*cluster.Search, error) { panic("the target has started the server") })
		call := func(method, path, body string) gjson.Result {
			return gjson.Parse(dbrig.Must(search.Call(context.Background(), method, "/"+name+path, body))(t))
		}
		t.Cleanup(func() { call("DELETE", "-*", "") })
		for i, suffix := range suffixes {
			aliases := fmt.Sprintf(`"first-%s": {"filter": {"term": {"night": 1}}}`, name)
			if isAlias {
				aliases += fmt.Sprintf(`, %q: {"is_write_index": %t}`, name, i == len(suffixes)-1)
			}
			call("PUT", suffix, `{"aliases": {`+aliases+`}, `+members+`}`)
		}
		changing := []string{"._meta.weft_"}
		if isAlias && p.mode == replace { // the alias gets a new index
			changing = append(changing, ".uuid=", ".creation_date=", ".provided_name=")
		}
		return func() []string {
			lines := []string{"arrays as texts=" + call("POST", "/_count", `{"query": {"prefix": {"tags": "{"}}}`).Get("count").Raw}
			lines = append(lines, linesOfJSON("", call("GET", "", "").Get("@values"))...)
			return slices.DeleteFunc(lines, func(line string) bool {
				return slices.ContainsFunc(changing, func(part string) bool { return strings.Contains(line, part) })
			})
		}
	}
}

// linesOfJSON returns a line for each value, with its path.
func linesOfJSON(path string, value gjson.Result) (lines []string) {
	if !value.IsObject() && !value.IsArray() {
		return []string{path + "=" + value.Raw}
	}
	for key, member := range value.ForEach {
		lines = append(lines, linesOfJSON(path+"."+key.String(), member)...)
	}
	slices.Sort(lines)
	return lines
}

func alterHBaseTable(p *play) func() []string {
	t := p.t
	hbase := server(t, "HBase", func(context.Context) (*cluster.HBase, error) { panic("the target has started the server") })
	table := hbase.Table("shop:" + p.place.table())
	must(t, table.Alter(t.Context(), "a", "VERSIONS=1", "COMPRESSION=GZ", "BLOOMFILTER=ROWCOL", "TTL=86400"))
	must(t, table.Split(t.Context(), "2"))
	return func() []string {
		return append(dbrig.Must(table.Describe(t.Context()))(t), dbrig.Must(table.Regions(t.Context()))(t)...)
	}
}
