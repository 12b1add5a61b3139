//go:build long

package mongodb

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/tidwall/gjson"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/cdc/cdctest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// elect lets the only member step down, and waits until it is the primary of a new term.
func elect(t *testing.T, client *mongo.Client) error {
	admin := client.Database("admin")
	if err := admin.RunCommand(t.Context(), bson.D{{Key: "replSetStepDown", Value: 1}, {Key: "force", Value: true}}).Err(); err != nil {
		return err
	}
	return cluster.Await(t.Context(), rig.Timeout, "the election", func(ctx context.Context) error {
		_, err := client.Database("elected").Collection("t").InsertOne(ctx, bson.M{})
		return err
	})
}

func TestChangeStreamConforms(t *testing.T) {
	s := open(t, "conforms", "t0")
	database := s.collection.Database()
	create := func() (err error) {
		for table := range cdctest.Tables {
			name := fmt.Sprint("t", table)
			err = errors.Join(err, database.Collection(name).Drop(t.Context()), database.CreateCollection(t.Context(), name))
		}
		return err
	}
	must(t, create())
	transaction := func(end func(*mongo.Session, context.Context) error) func([]cdctest.Write) error {
		return func(writes []cdctest.Write) error {
			return database.Client().UseSession(t.Context(), func(ctx context.Context) error {
				session := mongo.SessionFromContext(ctx)
				err := session.StartTransaction()
				for i := 0; i < len(writes) && err == nil; i++ {
					switch w, c := writes[i], database.Collection(fmt.Sprint("t", writes[i].Table)); w.Op {
					case cdc.Insert:
						_, err = c.InsertOne(ctx, bson.M{"_id": w.ID, "v": w.Value})
					case cdc.Update:
						_, err = c.ReplaceOne(ctx, bson.M{"_id": w.ID}, bson.M{"v": w.Value})
					default:
						_, err = c.DeleteOne(ctx, bson.M{"_id": w.ID})
					}
				}
				return errors.Join(err, end(session, ctx))
			})
		}
	}
	cdctest.Check(t, cdctest.Suite{
		NewReader: func(table int, setup plugins.Setup) (plugins.Reader, error) {
			config := &ReaderConfig{Connection: *s.Connection, Column: []Column{{Name: "_id", Type: "bigint"}, {Name: "v", Type: "string"}}}
			config.Collection = fmt.Sprint("t", table)
			return newReader(config, setup), nil
		},
		Commit:   transaction((*mongo.Session).CommitTransaction),
		Rollback: transaction((*mongo.Session).AbortTransaction),
		FailOver: func() error { return elect(t, database.Client()) },
		Lose:     create, // a test cannot shorten the oplog
	})
}

func TestStreamContinuesAfterAnElection(t *testing.T) {
	source, collection := loggedSource(t, "elections", "mongodb://"+server.Addr+"/elections", "--on-gap=fail")
	f := syncrig.NewFollower(t, &program, source)
	f.Apply(syncrig.Row{ID: 1, Value: "a"}, syncrig.Row{ID: 2, Value: "a"})
	f.Syncs(nil)
	f.Apply(syncrig.Row{ID: 3, Value: "before"})
	must(t, elect(t, collection.Database().Client()))
	for _, id := range []int{1, 2} {
		f.Apply(syncrig.Row{ID: id, Value: "after"})
		if ran := f.Syncs(nil); gjson.Get(ran.Stdout, "attempts").Int() > 0 {
			t.Errorf("the table has had a run of its own: %s%s", ran.Stdout, ran.Stderr)
		}
	}
}
