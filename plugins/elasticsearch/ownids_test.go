//go:build long

package elasticsearch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// hasEach wants the rows of numbers, each as often as it was appended.
func (s server) hasEach(index string, n, times int) {
	s.t.Helper()
	var got, want []string
	for _, hit := range s.hits(index) {
		got = append(got, hit.Get("_source.id").Raw)
	}
	for i := range n * times {
		want = append(want, fmt.Sprint(i%n+1))
	}
	sameRows(s.t, got, want...)
}

// storeAndAnswer lets the node do the work, and gives another answer.
func storeAndAnswer(answer injectedFault) injectedFault {
	return func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		node.ServeHTTP(httptest.NewRecorder(), r)
		answer(w, r, node)
	}
}

var oneSlot = rig.Params{"verify": "count", "speed": rig.Params{"channel": 1}}

func TestLostAnswerDoublesNoDocumentWithoutID(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	for run := range 2 {
		address := s.faulty("_bulk", map[int]injectedFault{2: cutAnswer, 5: cutAnswer})
		copying(t, numbers(100), s.side(index, address.And(rig.Params{"batchSize": 10})), oneSlot).moves(100, 0)
		s.hasEach(index, 100, run+1)
	}
}

// The same attempt begins its unit again when the writer gives up.
func TestRedoneUnitDoublesNoDocumentWithoutID(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	address := s.faulty("_bulk", map[int]injectedFault{4: storeAndAnswer(answerWith(503, ""))}).And(rig.Params{"batchSize": 100, "retryFor": 0})
	ran := copying(t, numbers(900), s.side(index, address), oneSlot).run()
	ran.Want(t, 0, "unit redone")
	s.hasEach(index, 900, 1)
}

func TestResumeDeletesTheDocumentsOfAnInterruptedAttempt(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		index := s.create(3, `{}`)
		s.call("PUT", "/"+index+"/_settings", `{"refresh_interval":-1}`)
		address := s.faulty("_bulk", map[int]injectedFault{7: storeAndAnswer(forbid)})
		u := copying(t, numbers(9000), s.side(index, address.And(rig.Params{"batchSize": 1000, "routingColumn": []string{"id"}})), oneSlot)
		u.run().Want(t, 6)
		u.moves(9000, 0)
		s.hasEach(index, 9000, 1)
	})
}

func TestRunStopsUntilItMayDeleteTheDocumentsOfAnInterruptedAttempt(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	var bulks, refreshes atomic.Int32
	g := s.gateway(func(w http.ResponseWriter, r *http.Request, node http.Handler) bool {
		isDenied := strings.HasSuffix(r.URL.Path, "/_bulk") && bulks.Add(1) == 4 || strings.HasSuffix(r.URL.Path, "/_refresh") && bulks.Load() > 4 && refreshes.Add(1) == 1
		if isDenied {
			forbid(w, r, node)
		}
		return isDenied
	})
	g.Start()
	u := copying(t, numbers(100), s.side(index, rig.Params{"address": g.URL, "batchSize": 10}), oneSlot)
	u.run().Want(t, 6)
	u.run().Want(t, 6, "would be there twice", "weft resume")
	u.on("resume").Want(t, 0)
	s.hasEach(index, 100, 1)
}
