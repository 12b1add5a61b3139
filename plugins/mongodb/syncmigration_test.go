//go:build long

package mongodb

import (
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncFollowsAChangedKey(t *testing.T) {
	target := storedCollection(t, "")
	syncrig.New(t, &program, target.Args...).ProveChangedKey(target.Read)
}

func TestSyncRefusesRebuildAndPrune(t *testing.T) {
	syncrig.New(t, &program, storedCollection(t, "").Args...).ProveNoRebuild()
}

func TestSyncFollowsAChangedType(t *testing.T) {
	s := open(t, "sync", "retyped")
	u := syncrig.New(t, &program, urlOf(s))
	has := func(id, v bson.Type) {
		t.Helper()
		if got := stored(t, s); len(got) != 1 || got[0].Lookup(idField).Type != id || got[0].Lookup("v").Type != v {
			t.Fatalf("stored %s", got)
		}
	}
	u.Redefine("id INT PRIMARY KEY, v INT")
	u.Exec("INSERT INTO t VALUES (1, 7)")
	u.Changes(1, 0, 0, 0)
	u.Redefine("id TEXT PRIMARY KEY, v TEXT")
	u.Exec("UPDATE t SET v = '007'")
	u.Fails("another kind of key", "--deletes=keep")
	u.Changes(1, 0, 1, 0)
	has(bson.TypeString, bson.TypeString)
	u.Redefine("id INT PRIMARY KEY, v INT")
	u.Changes(1, 0, 1, 0)
	u.Redefine("id INT PRIMARY KEY, v REAL")
	u.Changes(0, 1, 0, 0)
	has(bson.TypeInt64, bson.TypeDouble)

	u.Redefine("id DECIMAL(9,2) PRIMARY KEY, v REAL")
	u.Fails("deleteMany({}) and sync again")
	_, err := s.collection.DeleteMany(t.Context(), bson.M{})
	must(t, err)
	u.Changes(1, 0, 0, 0)
	has(bson.TypeDecimal128, bson.TypeDouble)
}
