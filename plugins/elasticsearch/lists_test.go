//go:build long

package elasticsearch

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// wantMatches lets the server count the documents that meet all filters.
func (s server) wantMatches(index string, want int64, filters string) {
	s.t.Helper()
	hits := s.hits(index)
	if got := s.call("POST", "/"+index+"/_count", `{"query":{"bool":{"filter":[`+filters+`]}}}`).Get("count").Int(); got != want {
		s.t.Errorf("%d documents match %s, want %d: %s", got, filters, want, hits)
	}
}

func TestArraysBecomeLists(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	a := syncrig.New(t, &program, "elasticsearch://"+s.Addr+"/"+index).UseArrays()
	a.Copies()
	s.call("DELETE", "/"+index, "")
	a.Prove(func() {
		s.wantMatches(index, 1, `{"term":{"words.keyword":"dark \"blue\", {\\}"}},{"term":{"ints":9}},{"term":{"ids":"`+syncrig.SecondUUID+`"}},{"term":{"flags":false}},
			{"term":{"moments":"2024-01-01T19:04:05Z"}},{"range":{"days":{"gt":"9000-01-01"}}},{"term":{"cells":3}}`)
		s.wantMatches(index, 1, `{"range":{"amounts":{"gt":10}}},{"range":{"ints":{"gt":10}}}`)
	})
	a.ProveAudit()
	a.ProveOddArrays()
}

func TestFieldsKeepTheTextsOfArrays(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	a := syncrig.New(t, &program, "elasticsearch://"+s.Addr+"/"+index).UseArrays()
	a.ProveKeptTexts()
	a.Copies("--replace")
	s.wantMatches(index, 1, `{"term":{"ints.keyword":"{100}"}}`)
}

func TestEmptyIndexOfTheUserTakesLists(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{"properties":{"words":{"type":"keyword"},"smalls":{"type":"short"}}}`)
	a := syncrig.New(t, &program, "elasticsearch://"+s.Addr+"/"+index).UseArrays()
	for range 2 {
		a.Agrees()
		s.wantMatches(index, 1, `{"term":{"words":"red"}},{"term":{"smalls":7}}`)
	}
}
