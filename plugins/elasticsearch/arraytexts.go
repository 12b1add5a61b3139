package elasticsearch

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// An index may have arrays as texts, their former type, without a note that says so. Then the documents must tell.

// arrayText matches an array as PostgreSQL spells it.
var arrayText = lazyregexp.New(`(?s)^(\[[-\d:\[\]]+\]=)?\{.*\}$`)

// sampledDocuments is the number of documents that a plan looks at.
const sampledDocuments = 200

// sampleSize keeps a search within the limit of an index.
func (x *index) sampleSize() int {
	if window := x.settings.Get("max_result_window"); window.Exists() {
		return min(sampledDocuments, int(window.Int()))
	}
	return sampledDocuments
}

// mayHaveArrayTexts searches the indices behind the name of the job. It is true if the server cannot tell.
func (w *writer) mayHaveArrayTexts(ctx context.Context, list []*index, name string) (bool, error) {
	mayBeSynced := func(x *index) bool {
		synced := x.notedFields(syncedFieldsKey) // nil if they are unknown
		return recordOf(x) != "" && (synced == nil || slices.Contains(synced, name))
	}
	if slices.ContainsFunc(list, mayBeSynced) { // such a field keeps its form while it is empty
		return true, nil
	}
	place := []string{w.config.name.wildcard()}
	if slices.ContainsFunc(list, func(x *index) bool { return isPartial(x.aliases[place[0]]) }) { // the note is for a whole index
		place = nil
		for _, x := range list {
			place = append(place, x.name)
		}
	}
	size := sampledDocuments
	for _, x := range list {
		size = min(size, x.sampleSize())
	}
	search := func(query any) (gjson.Result, error) {
		return w.client.call(ctx, "search index "+place[0], "POST", pathOf(place...)+"/_search", object{"size": size, "query": query, metaSource: []string{name}})
	}
	hasValue := object{"exists": object{"field": name}}
	textsFirst := []any{allOf(), hasValue, object{"prefix": object{name: "{"}}, object{"prefix": object{name + ".keyword": "{"}}}
	answer, err := search(object{"bool": object{"should": textsFirst}})
	isSearchable := !slices.ContainsFunc(list, func(x *index) bool { return x.field(name).dynamic == "false" && x.field(name).typ == "" })
	if statusOf(err) == http.StatusBadRequest || answer.Get("_shards.failed").Int() > 0 { // the field has no index, or prefixes are forbidden
		isSearchable = false
		answer, err = search(object{"function_score": object{"random_score": object{}}})
	}
	if err != nil {
		return true, unlessForbidden(err)
	}
	hits, hasValues := answer.Get("hits.hits").Array(), false
	for _, hit := range hits {
		value := valueAt(hit.Get(metaSource), name)
		if value.Type == gjson.String && arrayText().MatchString(value.Str) {
			return true, nil
		}
		hasValues = hasValues || value.Type != gjson.Null
	}
	isHidden := len(hits) > 0 && slices.ContainsFunc(list, func(x *index) bool { return x.mapping.Get("_source.enabled").Type == gjson.False || x.leavesOut(name) })
	return !hasValues && (isHidden || !isSearchable && len(hits) == size), nil
}

// valueAt returns a field of a document, which has either inner objects or a name with dots.
func valueAt(document gjson.Result, name string) gjson.Result {
	if value := document.Get(gjson.Escape(name)); value.Exists() {
		return value
	}
	for step := range strings.SplitSeq(name, ".") {
		document = document.Get(gjson.Escape(step))
	}
	return document
}
