//go:build long

package elasticsearch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestVectorsOfElasticsearch92(t *testing.T) {
	s := serverOf(t, "elasticsearch9")
	from := s.create(1, `{"properties":{"dense":{"type":"dense_vector","dims":3},"sparse":{"type":"sparse_vector"}}}`)
	s.put(from, `{"n":1,"dense":[0.5,0.123456789012,3],"sparse":{"a":0.25}}`)
	s.has(from, `0 {"n":1}`)
	hidesVersion := s.gateway(func(w http.ResponseWriter, r *http.Request, node http.Handler) bool {
		if r.URL.Path == "/" {
			forbid(w, r, node)
		}
		return r.URL.Path == "/"
	})
	hidesVersion.Start()
	for _, reader := range []rig.Params{nil, {"address": hidesVersion.URL}} {
		to := s.name()
		copying(t, s.side(from, reader), s.side(to, nil), nil).moves(1, 0)
		got := s.call("POST", "/"+to+"/_search", `{"_source":{"exclude_vectors":false}}`).Get("hits.hits.0._source.[n,dense,sparse]").Raw
		if want := `[1,[0.5,0.12345679,3.0],{"a":0.25}]`; got != want {
			t.Errorf("the copy has %s, want %s", got, want)
		}
	}
	// The server rounds the vector, which verify must not take for a wrong row.
	to := s.create(1, `{"properties":{"v":{"type":"dense_vector","dims":2}}}`)
	copying(t, csvRows(t, "id:long v:json", "1|[0.123456789012,1]"), s.side(to, byID), nil).moves(1, 0)
}

// intoFailureStore gives the documented answer for a document in the failure store. The node tries
// to put it there, but lacks a module with a field type of that store, and so answers "failed".
func intoFailureStore(w http.ResponseWriter, r *http.Request, node http.Handler) {
	answer := httptest.NewRecorder()
	node.ServeHTTP(answer, r)
	var items []string
	for _, item := range gjson.Get(answer.Body.String(), "items").Array() {
		if item.Get("create.failure_store").Str == "failed" {
			item.Raw = `{"create":{"status":201,"failure_store":"used"}}`
		}
		items = append(items, item.Raw)
	}
	fmt.Fprintf(w, `{"errors":false,"items":[%s]}`, strings.Join(items, ","))
}

func TestFailureStoreMakesRowsDirty(t *testing.T) {
	s := serverOf(t, "elasticsearch9")
	name := s.name()
	s.call("PUT", "/_index_template/"+name, `{"index_patterns":["`+name+`"],"data_stream":{},"template":{
		"mappings":{"properties":{"n":{"type":"ip"}}},"data_stream_options":{"failure_store":{"enabled":true}}}}`)
	s.call("POST", "/"+name+"/_doc", `{"@timestamp":"2024-01-30"}`) // creates the stream; the node lacks the call for that
	rows := csvRows(t, "n @timestamp:timestamp", "10.0.0.1|2024-01-31 15:00:00Z", "none|2024-01-31 15:00:00Z", "10.0.0.3|2024-01-31 15:00:00Z")
	u := copying(t, rows, s.side(name, s.faulty("_bulk", map[int]injectedFault{1: intoFailureStore}).And(rig.Params{"dataStream": true})), allowDirty)
	u.moves(2, 1)
	u.on("dirty").Want(t, 0, "none", "failure store")
	if n := len(s.hits(name)); n != 3 {
		t.Errorf("%d documents, want 3", n)
	}
}
