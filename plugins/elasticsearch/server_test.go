package elasticsearch

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	versions = flag.String("servers", "opensearch2,elasticsearch8", "the servers to test; the first one gets all tests")
	started  = map[string]func() (*cluster.Search, error){}
	program  = rig.Program{Points: true}
	indices  int
)

func TestMain(m *testing.M) {
	code := m.Run()
	err := program.Close()
	for _, get := range started {
		if s, failed := get(); failed == nil {
			err = errors.Join(err, s.Close())
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// server is a real node, as one test uses it.
type server struct {
	*cluster.Search
	t *testing.T
}

// serverOf starts a version at its first use. The short queue lets tests overload the node.
func serverOf(t *testing.T, version string) server {
	t.Helper()
	testenv.Need(t, "Elasticsearch")
	if started[version] == nil {
		pool := "thread_pool.write"
		if cluster.SearchVersion(version) == cluster.Elasticsearch60 {
			pool = "thread_pool.bulk"
		}
		s, err := cluster.StartSearch(context.Background(), cluster.SearchVersion(version),
			pool+".size=1", pool+".queue_size=4", "http.max_content_length=2mb")
		started[version] = func() (*cluster.Search, error) { return s, err }
	}
	s, err := started[version]()
	if err != nil {
		t.Fatal(err)
	}
	return server{s, t}
}

func firstServer(t *testing.T) server { return serverOf(t, strings.Split(*versions, ",")[0]) }

func onEachServer(t *testing.T, test func(*testing.T, server)) {
	for version := range strings.SplitSeq(*versions, ",") {
		t.Run(version, func(t *testing.T) { test(t, serverOf(t, version)) })
	}
}

func (s server) call(method, path, body string) gjson.Result {
	s.t.Helper()
	answer, err := s.Call(context.Background(), method, path, body)
	if err != nil || gjson.Get(answer, "errors").Bool() {
		s.t.Fatalf("%v %.2000s", err, answer)
	}
	return gjson.Parse(answer)
}

// name returns an unused name. An index of this name is deleted after the test.
func (s server) name() string {
	indices++
	name := fmt.Sprintf("t%03d", indices)
	s.t.Cleanup(func() { _, _ = s.Call(context.Background(), "DELETE", "/"+name, "") })
	return name
}

func (s server) create(shards int, mapping string) string {
	s.t.Helper()
	name := s.name()
	if s.Version == cluster.Elasticsearch6 {
		mapping = `{"_doc":` + mapping + `}`
	}
	s.call("PUT", "/"+name, fmt.Sprintf(`{"settings":{"number_of_shards":%d},"mappings":%s}`, shards, mapping))
	return name
}

// put stores documents with the ids 0, 1, ...
func (s server) put(index string, documents ...string) {
	s.t.Helper()
	var body strings.Builder
	for i, d := range documents {
		fmt.Fprintf(&body, "{\"index\":{\"_id\":\"%d\"}}\n%s\n", i, d)
	}
	s.call("POST", s.bulkPath(index)+"?refresh=true", body.String())
}

func (s server) bulkPath(index string) string {
	if s.Version == cluster.Elasticsearch6 {
		index += "/_doc"
	}
	return "/" + index + "/_bulk"
}

func (s server) hits(index string) []gjson.Result {
	s.t.Helper()
	s.call("POST", "/"+index+"/_refresh?ignore_unavailable=true", "")
	return s.call("GET", "/"+index+"/_search?size=10000&ignore_unavailable=true", "").Get("hits.hits").Array()
}

func (s server) side(index string, more rig.Params) rig.Side {
	return rig.Side{Name: "elasticsearch", Parameter: rig.Params{"address": s.Addr, "index": index}.And(more)}
}

func sameRows(t *testing.T, got []string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		t.Fatalf("%d rows, want %d (-want +got):\n%.3000s", len(got), len(want), diff)
	}
}

// decode fills a config as the engine does, and returns the setup of a native job.
func decode(t *testing.T, side rig.Side, config plugins.Config) plugins.Setup {
	t.Helper()
	text, err := json.Marshal(side.Parameter)
	if found := jsonconfig.Decode(text, config, plugins.DialectNative); err != nil || len(found) > 0 {
		t.Fatal(err, found)
	}
	return plugins.Setup{Run: "test", Planned: time.Now(), Channel: 4, Dialect: plugins.DialectNative, Zone: time.UTC,
		MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)}
}

// describedReader returns a reader that knows its columns.
func describedReader(t *testing.T, side rig.Side) *reader {
	t.Helper()
	config := Plugin().NewReaderConfig().(*ReaderConfig)
	r := newReader(config, decode(t, side, config))
	t.Cleanup(func() { r.Close() })
	var err error
	if r.setup.Columns, err = r.Describe(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}
