//go:build long

package elasticsearch

import (
	"context"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// template creates an index template for the names that begin with a text.
func (s server) template(prefix, members string) {
	s.call("PUT", "/_index_template/"+prefix, `{"index_patterns":["`+prefix+`*"],`+members+`}`)
	s.t.Cleanup(func() { _, _ = s.Call(context.Background(), "DELETE", "/_index_template/"+prefix, "") })
}

func TestUpsertThroughAnAliasDoublesNoOlderDocument(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		alias, old, next := s.name(), s.name(), s.name()
		s.call("PUT", "/"+old, `{"aliases":{"`+alias+`":{"is_write_index":true}}}`)
		u := syncInto(s, alias)
		u.Exec("INSERT INTO t VALUES (1, 'a')")
		u.Call("copy", "--upsert").Want(t, 0)
		s.call("POST", "/"+alias+"/_rollover/"+next, "")
		u.Exec("UPDATE t SET v = 'b'; INSERT INTO t VALUES (2, 'b')")
		u.Call("copy", "--upsert").Want(t, 3, "the document is in index "+old)
		s.wantCount(alias, everything, 2)
		u.Exec("DELETE FROM t WHERE id = 1")
		u.Call("copy", "--upsert").Want(t, 0)
	})
}

func TestReplaceThroughAnAliasKeepsABlockAndShowsNoRowEarly(t *testing.T) {
	s := firstServer(t)
	alias, index, shown := s.name(), s.name(), s.name()
	s.call("PUT", "/"+index, `{"aliases":{"`+alias+`":{}},"settings":{"index.blocks.write":true}}`)
	s.template(alias, `"template":{"aliases":{"`+alias+`":{},"`+shown+`":{}}}`)
	u := syncInto(s, alias)
	u.Exec("INSERT INTO t VALUES (1, 'a')")
	u.Call("copy", "--replace").Want(t, 0)
	built := s.call("GET", "/"+s.holders(alias)[0], "").Get("*")
	if !built.Get("settings.index.blocks.write").Bool() || built.Get("aliases."+shown).Exists() {
		t.Errorf("the new index is %s", built.Raw)
	}
	s.wantCount(alias, everything, 1)
}

func TestExclusiveAliasKeepsItsFilter(t *testing.T) {
	s := firstServer(t)
	alias, old, other := s.name(), s.name(), s.name()
	s.call("PUT", "/"+old, `{"aliases":{"`+alias+`":{"filter":{"term":{"id":1}}}}}`)
	s.call("PUT", "/"+other, `{"aliases":{"`+alias+`":{}}}`)
	u := syncInto(s, s.name())
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
	flags := []string{"--writer=alias=" + alias, "--writer=aliasMode=exclusive"}
	u.Call("copy", flags...).Want(t, 2, "different filters")
	s.call("DELETE", "/"+other, "")
	u.Call("copy", flags...).Want(t, 0)
	s.wantCount(alias, everything, 1)
}

func TestUpsertKeepsFieldsThatTheSourceOfADocumentLacks(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{"_source":{"excludes":["body*"]},"properties":{"body":{"type":"text"}}}`)
	u := syncInto(s, index)
	u.Exec("INSERT INTO t VALUES (1, 'a')")
	u.Call("copy", "--upsert").Want(t, 0) // no document has the field yet
	s.call("POST", "/"+index+"/_update/1", `{"doc":{"body":"long text"}}`)
	u.Call("copy", "--upsert").Want(t, 2, `leaves the field "body" out of _source`)
	u.Call("copy", "--upsert", "--column=body=v").Want(t, 0)
	u.Call("copy", "--upsert", "--writer=writeMode=index", "--key=id").Want(t, 0)

	for _, unsearchable := range []string{`{"type":"text","index":false,"store":true}`, `{"type":"nested","properties":{"line":{"type":"text"}}}`} {
		u := syncInto(s, s.create(1, `{"_source":{"excludes":["body*"]},"properties":{"body":`+unsearchable+`}}`))
		u.Exec("INSERT INTO t VALUES (1, 'a')")
		u.Call("copy", "--upsert").Want(t, 2, "out of _source")
	}
}

func TestCleanupNamesWhatItDeletes(t *testing.T) {
	s := firstServer(t)
	index, alias := s.userIndex()
	u := syncInto(s, index)
	u.Exec("INSERT INTO t VALUES (1, 'a')")
	u.Call("copy", "--replace", "--writer=cleanup=true", "--dry-run").Want(t, 0, "the alias "+alias, "the setting analysis")
}

func TestDataStreamTakesListsAndMayExpire(t *testing.T) {
	s := firstServer(t)
	stream, state := s.name(), t.TempDir()
	s.template(stream, `"data_stream":{},"template":{`+wordsAreKeywords+`}`)
	t.Cleanup(func() { _, _ = s.Call(context.Background(), "DELETE", "/_data_stream/"+stream, "") })
	url := "elasticsearch://" + s.Addr + "/" + stream
	a, r := syncrig.New(t, &program, url).UseArrays(), rig.New(t, nil, nil, &program)
	password := "--reader=password=file:" + rig.File(t, "password", cluster.DatabasePassword)
	a.Exec(`ALTER TABLE t ADD "@timestamp" timestamptz(3) DEFAULT now()`)
	night := func() {
		r.Weft(t, "copy", a.Source(), url, password, "--writer=dataStream=true", "--writer=writeMode=create", "--incremental=n", "--state-dir", state,
			"--columns=n,words,@timestamp").Want(t, 0)
	}
	night()
	s.wantCount(stream, `{"term":{"words":"red"}}`, 1)
	s.call("DELETE", "/"+s.call("POST", "/"+stream+"/_rollover", "").Get("old_index").Str, "")
	a.Exec("INSERT INTO t (id, n, ints, words) VALUES (md5('x')::uuid, 10, '{}', '{red}')")
	night()
	s.wantCount(stream, everything, 1)
	s.wantCount(stream, `{"term":{"words":"red"}}`, 1)
}
