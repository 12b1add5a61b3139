//go:build long

package elasticsearch

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/rig"
)

// readRest returns the rows of the open split with | between values, and refused rows as "column: code".
func readRest(t *testing.T, r *reader) (all []string) {
	t.Helper()
	for {
		b := plugins.NewBatch(r.setup.Columns)
		err := r.Read(t.Context(), b)
		if err == io.EOF {
			return all
		}
		must(t, err)
		rows, err := plugintest.Rows(b)
		must(t, err)
		for _, row := range rows {
			all = append(all, strings.ReplaceAll(row, plugintest.Row("", ""), "|"))
		}
		for _, row := range b.Refused {
			all = append(all, row.Column+": "+string(row.Code))
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readAll(t *testing.T, side rig.Side) (rows []string) {
	t.Helper()
	r := describedReader(t, side)
	splits, err := r.Splits(t.Context(), 4)
	must(t, err)
	for _, split := range splits {
		must(t, r.Open(t.Context(), split, ""))
		rows = append(rows, readRest(t, r)...)
	}
	return rows
}

func TestReadValues(t *testing.T) {
	s := firstServer(t)
	for _, c := range []struct {
		mapping string
		column  any
		values  map[string]string // what is read, by document
	}{
		{`"type":"long"`, "v", map[string]string{`{"v":9007199254740993}`: "9007199254740993", `{"v":"7"}`: "7", `{"v":8.0}`: "8", `{"v":[9]}`: "9",
			`{"v":1.5}`: "v: conversion", `{"v":[]}`: `\N`, `{"v":""}`: `\N`, `{}`: `\N`}},
		{`"type":"double"`, rig.Params{"name": "v", "type": "decimal(30,2)"}, map[string]string{`{"v":12345678901234567890.1}`: "12345678901234567890.10",
			`{"v":1e3}`: "1000.00", `{"v":0.001}`: "v: precision"}},
		{`"type":"date"`, "v", map[string]string{`{"v":"2024-02-29T10:00:00.5+08:00"}`: "2024-02-29 02:00:00.500000", `{"v":"2024-02"}`: "2024-02-01 00:00:00.000000",
			`{"v":1709164800001}`: "2024-02-29 00:00:00.001000", `{"v":"2024-02-29T10:00:00.123456789Z"}`: "v: precision"}},
		{`"type":"date","format":"dd.MM.yyyy||epoch_second"`, "v", map[string]string{`{"v":"29.02.2024"}`: "2024-02-29 00:00:00.000000", `{"v":60}`: "1970-01-01 00:01:00.000000"}},
		{`"properties":{"w":{"type":"keyword"}}`, "v.w", map[string]string{`{"v":{"w":"\ud83d\ude00\n"}}`: "😀\n", `{"v.w":"flat"}`: "flat",
			`{"v":[{"w":"a"},{"w":"b"}]}`: `["a","b"]`, `{"v":{"w":""}}`: "", `{"v":null}`: `\N`}},
		{`"type":"keyword"`, "v", map[string]string{`{"v":12345678901234567.891}`: "12345678901234567.891", `{"v":1.10}`: "1.10"}},
		{`"type":"long"`, "v", map[string]string{`{"v":9007199254740993.0}`: "9007199254740993"}},
		{`"type":"object"`, "v", map[string]string{`{"v":{"a": 1.10}}`: `{"a": 1.10}`, `{"v.a":1.5,"v.b":2}`: `{"a":1.5,"b":2}`}},
	} {
		index := s.create(1, `{"properties":{"v":{`+c.mapping+`}}}`)
		var documents, want []string
		for document, value := range c.values {
			documents, want = append(documents, document), append(want, value)
		}
		s.put(index, documents...)
		sameRows(t, readAll(t, s.side(index, rig.Params{"column": []any{c.column}})), want...)
	}
}

func (s server) numbered(shards, n int) (index string, ids []string) {
	index = s.create(shards, `{}`)
	var documents []string
	for i := range n {
		documents, ids = append(documents, fmt.Sprintf(`{"n":%d}`, i)), append(ids, fmt.Sprint(i))
	}
	s.put(index, documents...)
	return index, ids
}

func TestReadThroughFilteredAlias(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		a, _ := s.numbered(1, 6)
		b, _ := s.numbered(1, 6)
		c, _ := s.numbered(2, 6)
		for _, names := range [][]string{{a, b}, {a, c}} { // with and without slices
			alias := strings.Join(names, "-")
			s.call("PUT", "/"+strings.Join(names, ",")+"/_alias/"+alias, `{"filter":{"range":{"n":{"lt":4}}}}`)
			for _, scroll := range []bool{false, true} {
				sameRows(t, readAll(t, s.side(alias, rig.Params{"column": []string{"_index", "n"}, "scroll": scroll, "query": `{"range":{"n":{"gt":1}}}`})),
					a+"|2", a+"|3", names[1]+"|2", names[1]+"|3")
			}
		}
	})
}

func TestResumeOfAChangedIndex(t *testing.T) {
	s := serverOf(t, "opensearch2")
	index, _ := s.numbered(1, 5)
	r := describedReader(t, s.side(index, rig.Params{"column": []string{"n"}, "batchSize": 2}))
	splits, err := r.Splits(t.Context(), 1)
	must(t, err)
	must(t, r.Open(t.Context(), splits[0], ""))
	b := plugins.NewBatch(r.setup.Columns)
	must(t, r.Read(t.Context(), b))

	s.call("PUT", "/"+index+"/_doc/3?refresh=true", `{"n":33}`)
	s.call("POST", "/"+index+"/_forcemerge?max_num_segments=1", "")
	sameRows(t, readRest(t, r), "2", "3", "4")
	must(t, r.Open(t.Context(), splits[0], b.Position))
	sameRows(t, readRest(t, r), "2", "33", "4")

	s.put(index, `{"n":100}`)
	if err := r.Open(t.Context(), splits[0], b.Position); plugins.ReasonOf(err) != plugins.ReasonChanged {
		t.Errorf("a document that was read has changed: %v", err)
	}
	s.call("DELETE", "/"+index, "")
	s.call("PUT", "/"+index, "")
	if err := r.Open(t.Context(), splits[0], ""); plugins.ReasonOf(err) != plugins.ReasonChanged {
		t.Errorf("the index was replaced: %v", err)
	}
}

// The first documents suggest pages of 10,000, and all documents together exceed maxPageBytes.
func TestDocumentsGrowWithinAShard(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{"dynamic":false}`)
	s.put(index, slices.Repeat([]string{`{}`}, firstPageSize)...)
	large := strings.Repeat(`{"index":{}}`+"\n"+`{"v":"`+strings.Repeat("x", 19_000)+`"}`+"\n", 100)
	for range 14 {
		s.call("POST", s.bulkPath(index), large)
	}
	s.call("POST", "/"+index+"/_refresh", "")
	for _, scroll := range []bool{false, true} {
		source := s.side(index, rig.Params{"column": []string{"_source"}, "scroll": scroll})
		copying(t, source, rig.Side{Name: "null"}, rig.Params{"speed": rig.Params{"channel": 1}}).moves(firstPageSize+1400, 0)
	}
}

func TestDecimalOfAnOldJobKeepsItsDigits(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{}`)
	s.put(index, `{"v":12345678901234567890.12}`)
	u := newUser(t, fmt.Sprintf(`{"job":{"content":[{"writer":{"name":"streamwriter","parameter":{"print":true}},
		"reader":{"name":"essource","parameter":{"hosts":[%q],"index":%q,"column":[{"name":"v","type":"decimal"}]}}}]}}`, s.Addr, index))
	u.Weft(t, "run", u.file).Want(t, 0, "12345678901234567890.12")
}

func TestSearchOfAddax(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{}`)
	s.put(index, `{"n":1,"at":"2024-04-18"}`, `{"n":2,"at":"2024-04-19"}`)
	job := func(settings string) rig.Ran {
		u := newUser(t, fmt.Sprintf(`{"job":{"content":[{"writer":{"name":"streamwriter","parameter":{"print":true}},
			"reader":{"name":"elasticsearchreader","parameter":{"endpoint":"http://%s","index":%q,"column":["at","n"],"timeout":60,%s}}}]}}`, s.Addr, index, settings))
		return u.Weft(t, "run", u.file, "--dialect", "datax")
	}
	job(`"search":[{"size":1,"query":{"term":{"n":2}}}],"scroll":"3m"`).Want(t, 0, "2024-04-19\t2", "1 read")
	job(`"search":[{"query":{"term":{"n":2}}}]`).Want(t, 2, "only the first page")
	job(`"search":[{"collapse":{"field":"n"}}],"scroll":"3m"`).Want(t, 2, `"collapse" in search`)
}

func TestDocumentsThatAwaitARefreshAreRead(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{"dynamic":false}`)
	s.call("PUT", "/"+index+"/_settings", `{"refresh_interval":"-1"}`)
	s.call("POST", s.bulkPath(index), `{"index":{}}`+"\n{}\n")
	copying(t, s.side(index, nil), rig.Side{Name: "null"}, nil).moves(1, 0)
}
