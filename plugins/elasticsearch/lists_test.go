//go:build long

package elasticsearch

import (
	"slices"
	"strings"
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

const wordsAreKeywords = `"mappings":{"properties":{"words":{"type":"keyword"}}}`

// copiesWords writes the array words in a mode, and returns the summary.
func copiesWords(t *testing.T, a *syncrig.Arrays, flags ...string) string {
	t.Helper()
	ran := a.Call("copy", append(flags, "--columns=id,words", "-o", "json")...)
	ran.Want(t, 0)
	return ran.Stdout
}

func TestArraysBecomeListsBehindAnAlias(t *testing.T) {
	const red = `{"term":{"words":"red"}}`
	s := firstServer(t)
	alias := s.name()
	a := syncrig.New(t, &program, "elasticsearch://"+s.Addr+"/"+alias).UseArrays()
	// rollOver returns the new write index.
	rollOver := func() string {
		next := s.name()
		s.call("POST", "/"+alias+"/_rollover/"+next, `{`+wordsAreKeywords+`}`)
		return next
	}
	first := s.name()
	s.call("PUT", "/"+first, `{"aliases":{"`+alias+`":{"is_write_index":true}},`+wordsAreKeywords+`}`)
	copiesWords(t, a)
	s.wantCount(alias, red, 1)
	second := rollOver()
	copiesWords(t, a, "--append")
	s.wantCount(alias, red, 2)

	// The texts of weft 0.8.0 are in an older index, behind many documents without the field.
	third := rollOver()
	s.call("DELETE", "/"+first+","+second, "")
	s.put(third, append(slices.Repeat([]string{`{}`}, 2*sampledDocuments), `{"words":"{red,shoe}"}`)...)
	rollOver()
	if summary := copiesWords(t, a, "--append"); !strings.Contains(summary, "a list of") {
		t.Errorf("the summary names no better type: %s", summary)
	}
	s.wantCount(alias, red, 0)
}

func TestFirstSyncKeepsTheListsOfAnotherProgram(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{"properties":{"words":{"type":"keyword"},"moods":{"type":"keyword","index":false,"doc_values":false}}}`)
	s.put(index, `{"words":["blue"],"moods":"{sad}"}`)
	a := syncrig.New(t, &program, "elasticsearch://"+s.Addr+"/"+index).UseArrays()
	a.Sync("--take-over").Want(t, 0)
	a.Agrees()
	s.wantMatches(index, 1, `{"term":{"words":"red"}}`)
	if moods := s.call("GET", "/"+index+"/_doc/"+syncrig.FirstUUID, "").Get("_source.moods"); moods.Str != `{sad,"so so"}` {
		t.Errorf("a field with texts has got %s", moods.Raw)
	}
}
