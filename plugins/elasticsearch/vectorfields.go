package elasticsearch

import (
	"slices"
	"strings"
)

// An index that Elasticsearch 9.2 or later has created does not store vectors in _source. It leaves
// them out of answers, or puts them back from the search index if the request says so.

// separatesVectors looks at the index, because the server may hide its version.
func (x *index) separatesVectors() bool {
	const firstOfElasticsearch92, firstOfOpenSearch = 9_034_000, 1 << 27
	created := x.settings.Get("version.created").Int()
	return created >= firstOfElasticsearch92 && created < firstOfOpenSearch && x.settings.Get("mapping.exclude_source_vectors").Str != "false"
}

// rebuildsDocuments says that the server changes the numbers of the documents.
func (x *index) rebuildsDocuments() bool {
	return x.separatesVectors() && slices.ContainsFunc([]string{"dense_vector", "sparse_vector", "rank_vectors"}, func(typ string) bool {
		return strings.Contains(x.mapping.Raw, `"type":"`+typ+`"`)
	})
}

// wholeSource is the value of _source in a search that asks for whole documents.
func (x *index) wholeSource() any {
	if x.separatesVectors() {
		return object{"exclude_vectors": false}
	}
	return true
}
