package targets

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func inClickHouse(flags ...string) func(*testing.T, *site) schema {
	return func(t *testing.T, _ *site) schema {
		clickhouse := server(t, "ClickHouse", func(ctx context.Context) (*cluster.ClickHouse, error) { return cluster.BorrowClickHouse(ctx, "UTC") })
		database := newName()
		dbrig.Must(clickhouse.Query(t.Context(), "default", "CREATE DATABASE "+database))(t)
		t.Cleanup(func() { // each table takes some of the server's time, also when it is idle
			dbrig.Must(clickhouse.Query(context.Background(), "default", "DROP DATABASE "+database))(t)
		})
		return func(table string) *place {
			return &place{url: "clickhouse://" + clickhouse.Addr + "/" + database + "/" + table, flags: flags,
				read: func() ([]row, error) {
					query := "SELECT * FROM " + table + " SETTINGS final = 1, date_time_output_format = 'iso' FORMAT JSONEachRow"
					lines, err := clickhouse.Query(t.Context(), database, query)
					return unlessMissing(rowsOfLines(lines), err)
				},
				list: func() ([]string, error) {
					lines, err := clickhouse.Query(t.Context(), database, "SHOW TABLES")
					return strings.Fields(lines), err
				},
				loseLedger: func() error {
					_, err := clickhouse.Query(t.Context(), database, "ALTER TABLE weft_tables DELETE WHERE id = 'ledger' SETTINGS mutations_sync = 1")
					return err
				},
				dropDay: func(day string) error {
					_, err := clickhouse.Query(t.Context(), database, "ALTER TABLE "+table+" DROP PARTITION '"+day+"'")
					return err
				},
				drop: func() error {
					_, err := clickhouse.Query(t.Context(), database, "DROP TABLE "+table)
					return err
				}}
		}
	}
}

func inMongoDB(t *testing.T, _ *site) schema {
	mongodb, database := server(t, "MongoDB", cluster.BorrowMongoDB), newName()
	client := dbrig.Must(mongo.Connect(options.Client().ApplyURI("mongodb://" + mongodb.Addr).SetDirect(true)))(t)
	t.Cleanup(func() { // the server keeps a file open for each collection
		must(t, errors.Join(client.Database(database).Drop(context.Background()), client.Disconnect(context.Background())))
	})
	return func(name string) *place {
		return mongoCollection(t, "mongodb://"+mongodb.Addr+"/"+database+"/"+name, client.Database(database).Collection(name))
	}
}

func mongoCollection(t *testing.T, url string, collection *mongo.Collection) *place {
	return &place{url: url,
		read: func() (rows []row, _ error) {
			cursor, err := collection.Find(t.Context(), bson.D{})
			if err != nil {
				return nil, err
			}
			var documents []bson.Raw
			if err := cursor.All(t.Context(), &documents); err != nil {
				return nil, err
			}
			for _, document := range documents {
				rows = append(rows, rowOfDocument(t, document))
			}
			return rows, nil
		},
		list: func() ([]string, error) { return collection.Database().ListCollectionNames(t.Context(), bson.D{}) },
		drop: func() error { return collection.Drop(t.Context()) },
		loseLedger: func() error {
			_, err := collection.Database().Collection("weft_sync").DeleteMany(t.Context(), bson.M{"_id": bson.M{"$regex": `^ledger\$`}})
			return err
		}}
}

// rowOfDocument takes the columns of the key from _id.
func rowOfDocument(t *testing.T, document bson.Raw) row {
	r := rowOfJSON(string(dbrig.Must(bson.MarshalExtJSON(document, false, false))(t)))
	for _, element := range dbrig.Must(document.Elements())(t) {
		if millis, isTime := element.Value().DateTimeOK(); isTime {
			r[element.Key()] = time.UnixMilli(millis).UTC().Format(time.RFC3339Nano)
		}
		if number, isDecimal := element.Value().Decimal128OK(); isDecimal {
			r[element.Key()] = number.String()
		}
	}
	if id := document.Lookup("_id"); id.IsNumber() && r["id"] == "" {
		r["id"] = r["_id"]
	} else if id.Type == bson.TypeEmbeddedDocument {
		maps.Copy(r, rowOfJSON(r["_id"]))
	}
	return r
}

func inElasticsearch(t *testing.T, _ *site) schema {
	search := server(t, "OpenSearch", func(ctx context.Context) (*cluster.Search, error) {
		s, err := cluster.BorrowSearch(ctx, cluster.OpenSearch2)
		if err != nil {
			return nil, err
		}
		if _, err = s.Call(ctx, "HEAD", "/weft-ledger", ""); err != nil { // an earlier borrower may have created it
			_, err = s.Call(ctx, "PUT", "/weft-ledger", `{"mappings": {"enabled": false}}`)
		}
		return s, err
	})
	return func(name string) *place { return searchIndex(t, search, "/"+name) }
}

func searchIndex(t *testing.T, search *cluster.Search, index string) *place {
	remove := func(ctx context.Context) error {
		_, err := search.Call(ctx, "DELETE", index+"?ignore_unavailable=true", "")
		return err
	}
	t.Cleanup(func() { must(t, remove(context.Background())) }) // a node holds at most 1,000 shards
	return &place{url: "elasticsearch://" + search.Addr + index,
		read: func() (rows []row, _ error) {
			if _, err := search.Call(t.Context(), "POST", index+"/_refresh", ""); err != nil {
				return unlessMissing(nil, err)
			}
			answer, err := search.Call(t.Context(), "GET", index+"/_search?size=10000", "")
			for _, document := range gjson.Get(answer, "hits.hits.#._source").Array() {
				rows = append(rows, rowOfJSON(document.Raw))
			}
			return rows, err
		},
		list: func() ([]string, error) {
			lines, err := search.Call(t.Context(), "GET", "/_cat/indices?h=index", "")
			return strings.Fields(lines), err
		},
		drop: func() error { return remove(t.Context()) },
		loseLedger: func() error { // all cells share that index, so only the head goes
			_, err := search.Call(t.Context(), "DELETE", "/weft-ledger/_doc/"+ledger.Ledger{Table: index[1:]}.HeadName(), "")
			return err
		}}
}

func inKafka(t *testing.T, _ *site) schema {
	kafka := server(t, "Kafka", cluster.StartKafka)
	return func(name string) *place { return kafkaTopic(t, kafka, name) }
}

func kafkaTopic(t *testing.T, kafka *cluster.Kafka, topic string) *place {
	client := dbrig.Must(kgo.NewClient(kgo.SeedBrokers(kafka.Addr)))(t)
	t.Cleanup(client.Close)
	admin := kadm.NewClient(client)
	create := func() error {
		return cluster.Await(t.Context(), rig.Timeout, "topic "+topic, func(ctx context.Context) error {
			_, err := admin.CreateTopic(ctx, 1, 1, nil, topic)
			return err
		})
	}
	must(t, create())
	return &place{url: "kafka://" + kafka.Addr + "/" + topic,
		read: func() ([]row, error) { return readTopic(t.Context(), admin, kafka.Addr, topic) },
		list: func() ([]string, error) {
			topics, err := admin.ListTopics(t.Context())
			return topics.Names(), err
		},
		loseLedger: func() error { // as a retention does
			name := "_weft." + topic + ".ledger"
			_, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("delete")}}, name)
			ends, listErr := admin.ListEndOffsets(t.Context(), name)
			return errors.Join(err, listErr, cluster.Await(t.Context(), rig.Timeout, "the deletion of "+name, func(ctx context.Context) error {
				deleted, err := admin.DeleteRecords(ctx, ends.Offsets())
				return errors.Join(err, deleted.Error())
			}))
		},
		drop: func() error {
			_, err := admin.DeleteTopic(t.Context(), topic)
			return errors.Join(err, create())
		}}
}

// readTopic returns the committed records. The markers of transactions show it where the topic ends.
func readTopic(ctx context.Context, admin *kadm.Client, broker, topic string) (rows []row, _ error) {
	var end int64
	err := cluster.Await(ctx, rig.Timeout, "the end of topic "+topic, func(ctx context.Context) error {
		offsets, err := admin.ListCommittedOffsets(ctx, topic)
		last, isKnown := offsets.Lookup(topic, 0)
		if !isKnown {
			return fmt.Errorf("the broker does not know it: %w", err)
		}
		end = last.Offset
		return last.Err
	})
	if err != nil || end == 0 {
		return nil, err
	}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(ctx, rig.Timeout)
	defer cancel()
	for next := int64(0); next < end; {
		fetched := consumer.PollFetches(ctx)
		if err := fetched.Err(); err != nil {
			return nil, err
		}
		for _, record := range fetched.Records() {
			next = record.Offset + 1
			if !record.Attrs.IsControl() {
				rows = append(rows, rowOfJSON(string(record.Value)))
			}
		}
	}
	return rows, nil
}
