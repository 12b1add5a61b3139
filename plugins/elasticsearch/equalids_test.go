//go:build long

package elasticsearch

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const numberMapping = `{"properties":{"n":{"type":"long"}}}`

func TestEqualIDsOfTwoIndicesStopTheRun(t *testing.T) {
	s := firstServer(t)
	first, second := s.create(1, numberMapping), s.create(1, numberMapping)
	s.put(first, `{"n":1}`)
	s.put(second, `{"n":2}`, `{"n":3}`)
	alias := s.name()
	s.call("PUT", "/"+first+","+second+"/_alias/"+alias, "")

	to := s.name()
	copying(t, s.side(alias, nil), s.side(to, nil), nil).run().Want(t, 2, "would lose 1 row")
	s.has(to)
	copying(t, s.side(alias, nil), s.side(to, rig.Params{"idColumn": []string{"_index", "_id"}}), rig.Params{"verify": "count"}).moves(3, 0)

	table := dbrig.NewSQLite(t)
	upsert := []string{"copy", "elasticsearch://" + s.Addr + "/" + alias, table.URL() + "/t", "--upsert"}
	u := newUser(t, "")
	u.Weft(t, append(upsert, "--key=_id")...).Want(t, 2, "would lose 1 row", "shard=source_table()")
	u.Weft(t, append(upsert, "--key=id", "--rename=_id=id")...).Want(t, 2, "would lose 1 row")
	u.Weft(t, append(upsert, "--key=shard,_id", "--column=shard=source_table()")...).Want(t, 0)
	table.Expect("SELECT n FROM t ORDER BY n", "1", "2", "3")

	s.call("DELETE", "/"+second+"/_doc/0?refresh=true", "")
	copying(t, s.side(alias, nil), s.side(s.name(), nil), nil).moves(2, 0)
}

func TestEqualIDsOfTwoShardsStopTheRun(t *testing.T) {
	s := firstServer(t)
	from := s.create(2, numberMapping)
	for n := range 10 { // each shard keeps its last one
		s.call("PUT", fmt.Sprintf("/%s/_doc/same?routing=%d&refresh=true", from, n), fmt.Sprintf(`{"n":%d}`, n))
	}
	withoutRouting := s.side(from, rig.Params{"column": []string{"_id", "n"}})
	copying(t, withoutRouting, s.side(s.name(), nil), nil).run().Want(t, 2, "would lose 1 row")
	copying(t, s.side(from, nil), s.side(s.create(1, numberMapping), nil), nil).run().Want(t, 2, "would lose 1 row")
	oneShard := rig.Params{"settings": rig.Params{"number_of_shards": 1}}
	copying(t, s.side(from, nil), s.side(s.name(), oneShard), nil).run().Want(t, 2, "would lose 1 row")
	copying(t, s.side(from, nil), s.side(s.name(), nil), nil).moves(2, 0)

	cleanup := rig.Params{"cleanup": true} // it keeps the number of shards
	copying(t, s.side(from, nil), s.side(s.create(1, numberMapping), cleanup), nil).run().Want(t, 2, "would lose 1 row")
	copying(t, s.side(from, nil), s.side(s.create(2, numberMapping), cleanup), nil).moves(2, 0)
}
