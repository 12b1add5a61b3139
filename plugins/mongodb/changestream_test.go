//go:build long

package mongodb

import (
	"path/filepath"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// loggedSource changes the collection t by updates, whose events have no document, and by replacements.
func loggedSource(t *testing.T, database string, args ...string) (syncrig.LoggedSource, *mongo.Collection) {
	collection := open(t, database, "t").collection
	must(t, collection.Database().CreateCollection(t.Context(), "t"))
	args = append(args, `--reader=column=[{"name":"_id","type":"bigint"},"v"]`)
	return syncrig.LoggedSource{Args: args, Table: "t", Key: "_id", Apply: func(rows []syncrig.Row) {
		var writes []mongo.WriteModel
		for _, row := range rows {
			switch filter, fields := (bson.M{"_id": row.ID}), (bson.M{"v": row.Value}); {
			case row.Value == "":
				writes = append(writes, mongo.NewDeleteOneModel().SetFilter(filter))
			case row.ID%2 == 0:
				writes = append(writes, mongo.NewUpdateOneModel().SetFilter(filter).SetUpdate(bson.M{"$set": fields}).SetUpsert(true))
			default:
				writes = append(writes, mongo.NewReplaceOneModel().SetFilter(filter).SetReplacement(fields).SetUpsert(true))
			}
		}
		_, err := collection.BulkWrite(t.Context(), writes)
		must(t, err)
	}}, collection
}

func TestSyncByLogOfOneCollection(t *testing.T) {
	source, _ := loggedSource(t, "log1", "mongodb://"+server.Addr+"/log1/t")
	f := syncrig.NewFollower(t, &program, source)
	f.Prove()
	f.ProveAudit()
	f.ProveKilledRuns()
}

func TestSyncByLogOfADatabase(t *testing.T) {
	source, collection := loggedSource(t, "log2", "mongodb://"+server.Addr+"/log2")
	must(t, collection.Database().CreateCollection(t.Context(), "idle"))
	syncrig.NewFollower(t, &program, source).Prove()
}

func TestGapsOfAChangeStreamLeadToAComparison(t *testing.T) {
	source, collection := loggedSource(t, "log3", "mongodb://"+server.Addr+"/log3")
	f := syncrig.NewFollower(t, &program, source)
	f.Apply(syncrig.Row{ID: 1, Value: "a"}, syncrig.Row{ID: 2, Value: "a"})
	f.Syncs(nil)
	must(t, collection.Drop(t.Context()))
	f.Expect(syncrig.Row{ID: 1})
	f.Apply(syncrig.Row{ID: 2, Value: "b"})
	f.Fails("the table must be compared", "--on-gap=fail")
	f.Syncs(nil)

	// The oplog begins long after this position.
	f.Exec(`UPDATE _weft_synced SET position = json_set(position, '$.position.log.at', '1000.1 term 1')`)
	f.Apply(syncrig.Row{ID: 3, Value: "c"})
	f.Fails("the oplog no longer has the position", "--on-gap=fail")
	f.Reads(2)
	f.Reads(0)
}

func TestSyncByLogOfWholeDocuments(t *testing.T) {
	documents, _ := mixedIDs()
	source, r := open(t, "log4", "t", documents...), rig.New(t, nil, nil, &program)
	from, file := "mongodb://"+server.Addr+"/log4", "sqlite:"+filepath.Join(t.TempDir(), "target.db")
	for _, change := range []bson.M{{"$set": bson.M{"m": 1}}, {"$inc": bson.M{"n": 1}}, nil} {
		for _, target := range []string{file, from + "copy"} {
			r.Weft(t, "sync", from, target, "--by=log", "--on-gap=fail", "--state-dir", t.TempDir()).Want(t, 0)
			r.Weft(t, "diff", from, target).Want(t, 0)
		}
		if change != nil {
			_, err := source.collection.UpdateMany(t.Context(), bson.M{}, change)
			must(t, err)
			_, err = source.collection.DeleteMany(t.Context(), bson.M{"n": bson.M{"$in": bson.A{3, 10}}})
			must(t, err)
		}
	}
}

func TestReplacementThatChangesTheTypeOfAnID(t *testing.T) {
	source, r := open(t, "log5", "t", `{"_id":5.0}`), rig.New(t, nil, nil, &program)
	from, to := "mongodb://"+server.Addr+"/log5", "sqlite:"+filepath.Join(t.TempDir(), "target.db")
	r.Weft(t, "sync", from, to, "--by=log", "--state-dir", t.TempDir()).Want(t, 0)
	_, err := source.collection.ReplaceOne(t.Context(), bson.M{"_id": 5}, bson.M{"_id": 5, "v": 1})
	must(t, err)
	r.Weft(t, "sync", from, to, "--by=log", "--on-gap=fail", "--state-dir", t.TempDir()).Want(t, 0)
	r.Weft(t, "diff", from, to).Want(t, 0)
}
