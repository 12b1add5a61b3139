//go:build long

package elasticsearch

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestAppendOntoItsOwnIndex(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{}`)
	s.put(index, `{"a":"x"}`)
	reader := s.side(index+"*", map[string]any{"column": []string{"a"}})
	copying(t, reader, s.side(index, nil), nil).run().Want(t, 2, "each row would be there twice")
}

// A later shard, or a repeated split, would find the document new_0, and write new_new_0.
func TestNewIDsInItsOwnIndex(t *testing.T) {
	s := firstServer(t)
	index, other := s.create(2, `{}`), s.name()
	s.put(index, `{"a":"x"}`)
	all := rig.Params{"column": []string{"_id", "a"}}
	prefixed := rig.Params{"idColumn": []rig.Params{{"value": "new"}, {"index": 0}}}
	copying(t, s.side(index, all), s.side(index, prefixed), nil).run().Want(t, 2, "copy them once more")
	copying(t, s.side(index, all), s.side(index, nil), nil).moves(1, 0)
	s.has(index, `0 {"a":"x"}`)

	copying(t, s.side(index, all), s.side(other, prefixed), nil).moves(1, 0)
	s.has(other, `new_0 {"a":"x"}`)
	old := all.And(rig.Params{"query": `{"ids": {"values": ["0"]}}`})
	copying(t, s.side(index, old), s.side(index, prefixed), nil).moves(1, 0)
	s.has(index, `0 {"a":"x"}`, `new_0 {"a":"x"}`)
}
