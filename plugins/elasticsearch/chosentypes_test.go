//go:build long

package elasticsearch

import "testing"

func TestChosenTypesBecomeTheMapping(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	u := syncInto(s, index)
	u.Exec("DROP TABLE t; CREATE TABLE t (id INT PRIMARY KEY, v TEXT, flag TINYINT)")
	u.Exec("INSERT INTO t VALUES (1, 'a', 1)")
	u.Fails("is not supported", "--type=v=keywort")
	u.Fails(`no column of the name or the type "w"`, "--type=w=keyword")
	u.Sync("--type=v=keyword", "--type=tinyint=boolean").Want(t, 0)
	u.Changes(0, 0, 0, 1)
	u.Sync("--type=v=text").Want(t, 0, "the mapping has the type keyword")
	s.has(index, `1 {"id":1,"v":"a","flag":true}`)
	if got := s.call("GET", "/"+index+"/_mapping", "").Get("*.mappings.properties.[v.type,flag.type]").Raw; got != `["keyword","boolean"]` {
		t.Errorf("the fields have the types %s", got)
	}
}
