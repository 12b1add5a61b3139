//go:build long

package mongodb

import (
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestOwnSourceUnderAnotherAddress(t *testing.T) {
	primary, err := cluster.StartMongoDB(t.Context())
	must(t, err)
	defer primary.Close()
	secondary, err := primary.StartSecondary(t.Context())
	must(t, err)
	defer secondary.Close()
	source := &session{Connection: &Connection{Address: []string{primary.Addr}, Database: "own", Collection: "t"}}
	must(t, source.connect(t.Context()))
	defer source.Close()
	_, err = source.collection.InsertOne(t.Context(), bson.M{"_id": 1})
	must(t, err)
	must(t, source.collection.Database().CreateView(t.Context(), "view", "t", bson.A{}))
	onBoth := bson.D{{Key: "create", Value: "last"}, {Key: "writeConcern", Value: bson.M{"w": 2}}}
	must(t, source.collection.Database().RunCommand(t.Context(), onBoth).Err())

	replace := func(from, to string) rig.Ran {
		return rig.New(t, nil, nil, &program).Weft(t, "copy", "mongodb://"+from, "mongodb://"+to, "--replace", "--state-dir", t.TempDir())
	}
	replace(secondary.Addr+"/own/t", primary.Addr+"/own/t").Want(t, 2, "which is where it writes")
	replace(primary.Addr+"/own/view", primary.Addr+"/own/t").Want(t, 2, "which is where it writes")
	replace(secondary.Addr+"/own/t", primary.Addr+"/own/other").Want(t, 0)
	replace(secondary.Addr+"/own/t", primary.Addr+"/other/t").Want(t, 0)

	// A restored server has the name of the replica set and the UUID of the collection.
	restored := open(t, "own", "t")
	original, err := source.specification(t.Context())
	must(t, err)
	create := bson.M{"op": "c", "ns": "own.$cmd", "ui": original.UUID, "o": bson.M{"create": "t"}}
	must(t, restored.collection.Database().Client().Database("admin").RunCommand(t.Context(), bson.M{"applyOps": bson.A{create}}).Err())
	replace(secondary.Addr+"/own/t", server.Addr+"/own/t").Want(t, 0)
	if len(stored(t, source)) != 1 || len(stored(t, restored)) != 1 {
		t.Errorf("the source has %s, and the target %s", stored(t, source), stored(t, restored))
	}
}
