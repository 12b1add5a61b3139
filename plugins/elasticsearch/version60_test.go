//go:build long

package elasticsearch

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// Elasticsearch 6.0 has neither the type _doc nor is_write_index.
func TestOldestElasticsearch(t *testing.T) {
	s := serverOf(t, string(cluster.Elasticsearch60))
	index := s.name()
	u := syncInto(s, index)
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
	u.Call("copy").Want(t, 0)
	u.Exec("UPDATE t SET v = 'c' WHERE id = 2; INSERT INTO t VALUES (3, 'd')")
	u.Call("copy", "--upsert").Want(t, 0)
	s.has(index, `1 {"id":1,"v":"a"}`, `2 {"id":2,"v":"c"}`, `3 {"id":3,"v":"d"}`)
	u.Exec("DELETE FROM t WHERE id = 1")
	u.Call("copy", "--replace").Want(t, 0)
	s.has(index, `2 {"id":2,"v":"c"}`, `3 {"id":3,"v":"d"}`)

	copied := s.name()
	copying(t, s.side(index, nil), s.side(copied, nil), nil).moves(2, 0)
	s.has(copied, `2 {"id":2,"v":"c"}`, `3 {"id":3,"v":"d"}`)

	t.Run("sync", func(t *testing.T) {
		s := server{s.Search, t}
		index := s.name()
		u := syncInto(s, index)
		u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
		u.Call("sync").Want(t, 0)
		u.Exec("DELETE FROM t WHERE id = 1; UPDATE t SET v = 'c'; INSERT INTO t VALUES (3, 'd')")
		u.Call("sync").Want(t, 0)
		s.wantCount(index, everything, 2)
		s.wantCount(index, `{"match":{"v":"c"}}`, 1)
	})
	t.Run("a replace through an alias is refused before the load", func(t *testing.T) {
		s := server{s.Search, t}
		alias, behind := s.name(), s.name()
		s.call("PUT", "/"+behind, `{"aliases":{"`+alias+`":{}}}`)
		u := syncInto(s, alias)
		u.Exec("INSERT INTO t VALUES (1, 'a')")
		u.Call("copy", "--replace").Want(t, 2, "needs Elasticsearch 6.4", "name the index "+behind)
		if built := s.call("GET", "/"+alias+builtInfix+"*", "").Map(); len(built) > 0 {
			t.Errorf("the run has created %v", built)
		}
	})
}
