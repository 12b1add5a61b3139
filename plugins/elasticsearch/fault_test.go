//go:build long

package elasticsearch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// cutAnswer lets the node do the work and breaks the connection in the middle of its answer.
func cutAnswer(w http.ResponseWriter, r *http.Request, node http.Handler) {
	answer := httptest.NewRecorder()
	node.ServeHTTP(answer, r)
	w.Write(answer.Body.Bytes()[:answer.Body.Len()/2])
	w.(http.Flusher).Flush()
	panic(http.ErrAbortHandler)
}

// inSteps writes 10 documents with each request.
var inSteps = byID.And(rig.Params{"batchSize": 10})

// The node has one thread and a queue of four. It refuses those parts of a request to many
// shards that do not fit.
func TestF40OverloadedNode(t *testing.T) {
	s := firstServer(t)
	index := s.create(10, `{}`)
	rejected := func() int64 {
		return s.call("GET", "/_nodes/stats/thread_pool", "").Get("nodes.*.thread_pool.write.rejected").Int()
	}
	// Without ids a stored document that is sent again would be there twice.
	before, runs := rejected(), 0
	for ; rejected() == before && runs < 10; runs++ {
		copying(t, numbers(400), s.side(index, rig.Params{"retryFor": 1}), rig.Params{"speed": rig.Params{"channel": 4}}).moves(400, 0)
	}
	var got, want []string
	for _, hit := range s.hits(index) {
		got = append(got, hit.Get("_source.id").Raw)
	}
	for i := range runs * 400 {
		want = append(want, fmt.Sprint(i%400+1))
	}
	sameRows(t, got, want...)
	if rejected() == before {
		t.Error("the node has refused nothing")
	}
}

func TestF40LostAnswers(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	address := s.faulty("_bulk", map[int]injectedFault{2: cutAnswer, 4: answerWith(503, "<html>"), 6: answerWith(429, ""), 8: answerWith(200, `{"errors":false,"items":[]}`)})
	copying(t, numbers(100), s.side(index, inSteps.And(address).And(rig.Params{"writeMode": "create"})), nil).moves(100, 0)
	s.hasNumbers(index, 100)
}

func TestSilentNodeIsLeftForTheNext(t *testing.T) {
	s := firstServer(t)
	config := Plugin().NewReaderConfig().(*ReaderConfig)
	silent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { neverAnswer(w, r, nil) }))
	defer silent.Close()
	c := newClient(&config.Connection, decode(t, s.side("any", rig.Params{"address": []any{silent.URL, s.Addr}, "timeout": 1}), config))
	defer c.close()
	c.node = 0
	_, err := c.send(t.Context(), request{method: "GET", path: "/_cluster/health"})
	if !errors.Is(err, context.DeadlineExceeded) || c.node != 1 {
		t.Errorf("node %d after the error %v", c.node, err)
	}
}

// The node stores the documents of a request whose answer comes too late.
func TestF40SlowNode(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{"properties":{"id":{"type":"long"}}}`)
	address := s.faulty("_bulk", map[int]injectedFault{2: func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		node.ServeHTTP(httptest.NewRecorder(), r)
		neverAnswer(w, r, node)
	}})
	// The checks before a run do not repeat a request, so only a writer gets the short timeout.
	config, columns := Plugin().NewWriterConfig().(*WriterConfig), []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
	setup := decode(t, s.side(index, inSteps.And(address).And(rig.Params{"retryFor": 600})), config)
	setup.Columns = columns
	w, err := Plugin().NewWriter(config, setup)
	must(t, err)
	defer w.Close()
	target, _, err := w.(plugins.Mapper).Map(t.Context(), columns)
	must(t, errors.Join(err, w.(plugins.Committer).Prepare(t.Context())))
	_, err = w.Open(t.Context(), plugins.Attempt{Columns: columns, Target: target})
	must(t, err)
	b := plugins.NewBatch(columns)
	for id := range int64(30) {
		b.Columns[0].AppendInt(id + 1)
		b.EndRow(8)
	}
	config.Timeout = 2
	must(t, w.Write(t.Context(), b))
	s.hasNumbers(index, 30)
}

// One node is source and target, so reader and writer both meet its death.
func TestF40NodeIsKilled(t *testing.T) {
	s := firstServer(t)
	from, ids := s.numbered(1, 300)
	to := s.name()
	var restart sync.WaitGroup
	defer restart.Wait()
	address := s.faulty("_bulk", map[int]injectedFault{5: s.after(func() error {
		err := s.Kill()
		restart.Go(func() {
			if err := s.Start(context.Background()); err != nil {
				t.Error(err)
			}
		})
		return err
	})})
	patient := rig.Params{"batchSize": 10, "retryFor": 600}
	copying(t, s.side(from, patient), s.side(to, patient.And(address)), nil).moves(300, 0)
	for i, id := range ids {
		ids[i] = id + ` {"n":` + id + `}`
	}
	s.has(to, ids...)
}

func TestF40WritesAreRefused(t *testing.T) {
	s := firstServer(t)
	for block, code := range map[string]string{"read_only_allow_delete": "E3008", "write": "E3003", "": "E3003"} {
		index, refusal := s.name(), forbid
		if block != "" {
			refusal = s.afterCall("PUT", "/"+index+"/_settings", `{"index.blocks.`+block+`":true}`)
		}
		u := copying(t, numbers(100), s.side(index, inSteps.And(s.faulty("_bulk", map[int]injectedFault{3: refusal}))), allowDirty)
		ran := u.run()
		if ran.Code == 0 || !strings.Contains(ran.Stdout+ran.Stderr, code) || ran.Result(t).RowsDirty > 0 {
			t.Fatalf("block %q: %+v", block, ran)
		}
		if block != "" {
			s.call("PUT", "/"+index+"/_settings", `{"index.blocks.`+block+`":false}`)
		}
		u.moves(100, 0)
		s.hasNumbers(index, 100)
	}
}

func TestIndexIsDeletedDuringTheRun(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	address := s.faulty("_bulk", map[int]injectedFault{3: s.afterCall("DELETE", "/"+index, "")})
	copying(t, numbers(50), s.side(index, inSteps.And(address)), rig.Params{"verify": "count"}).run().Want(t, 1, "was deleted during the run")
}

func TestReaderSurvivesBrokenAnswers(t *testing.T) {
	s := firstServer(t)
	index, ids := s.numbered(1, 200)
	partial := answerWith(200, `{"_shards":{"total":1,"successful":0,"failed":1},"hits":{"hits":[]}}`)
	for _, scroll := range []bool{false, true} {
		address, dir := s.faulty("_search", map[int]injectedFault{5: cutAnswer, 12: partial, 16: forbid}), t.TempDir()
		u := copying(t, s.side(index, address.And(rig.Params{"column": []string{"n"}, "batchSize": 10, "scroll": scroll})), rig.Text("file://"+dir, nil), nil)
		if ran := u.run(); ran.Code == 0 || !strings.Contains(ran.Stdout+ran.Stderr, "E3003") {
			t.Fatalf("with a revoked privilege: %+v", ran)
		}
		u.moves(200, 0)
		files, _ := filepath.Glob(dir + "/[^._]*")
		var got []string
		for _, file := range files {
			text, err := os.ReadFile(file)
			must(t, err)
			got = append(got, strings.Fields(string(text))...)
		}
		sameRows(t, got, ids...)
	}
}

func TestF40FastLoadRestoresSettings(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		index := s.create(1, `{"_meta":{"owner":"shop"},"properties":{"id":{"type":"long"}}}`)
		s.call("PUT", "/"+index+"/_settings", `{"number_of_replicas":2}`)
		before := s.call("GET", "/"+index, "").Raw
		restored := func(when string) {
			t.Helper()
			if now := s.call("GET", "/"+index, "").Raw; now != before {
				t.Fatalf("%s the index is\n%s, before it was\n%s", when, now, before)
			}
		}
		load := func(address rig.Params) user {
			return copying(t, numbers(50), s.side(index, inSteps.And(address).And(rig.Params{"fastLoad": true})), nil)
		}
		killedAt := func(path string, n int) user {
			reached, arrive := context.WithCancel(t.Context())
			defer arrive()
			u := load(s.faulty(path, map[int]injectedFault{n: func(w http.ResponseWriter, r *http.Request, node http.Handler) {
				arrive()
				neverAnswer(w, r, node)
			}}))
			running := u.start()
			must(t, cluster.Await(t.Context(), rig.Timeout, path, func(context.Context) error {
				if reached.Err() == nil {
					return errors.New("no request yet")
				}
				return nil
			}))
			running.Kill(t)
			if got := s.call("GET", "/"+index, "").Get("*.settings.index.[refresh_interval,number_of_replicas]").Raw; got != `["-1","0"]` {
				t.Fatalf("the settings during the load are %s", got)
			}
			return u
		}
		killedAt("_settings", 2).moves(50, 0)
		restored("after a death in the commit")
		s.hasNumbers(index, 50)
		killedAt("_bulk", 3)
		if ran := load(s.faulty("_bulk", map[int]injectedFault{3: forbid})).run(); ran.Code == 0 {
			t.Fatal("the run succeeded without permission")
		}
		restored("after an abandoned run and a failed one")
	})
}
