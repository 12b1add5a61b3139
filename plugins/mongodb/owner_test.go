//go:build long

package mongodb

import (
	"fmt"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// declare runs a command on a collection. The other members of the command are in Extended JSON.
func declare(t *testing.T, s *session, command, members string) {
	t.Helper()
	var parsed bson.Raw
	must(t, bson.UnmarshalExtJSON(fmt.Appendf(nil, "{%q:%q,%s}", command, s.Collection, members), false, &parsed))
	must(t, s.collection.Database().RunCommand(t.Context(), parsed).Err())
}

// addIndex creates an index with the name x.
func addIndex(t *testing.T, s *session, members string) {
	t.Helper()
	declare(t, s, "createIndexes", `"indexes":[{"name":"x",`+members+`}]`)
}

// load runs a command from a CSV file into a collection.
func load(t *testing.T, command, rows string, s *session, flags ...string) rig.Ran {
	t.Helper()
	args := []string{command, rig.File(t, "rows.csv", rows), urlOf(s), "--state-dir", t.TempDir()}
	return rig.New(t, nil, nil, &program).Weft(t, append(args, flags...)...)
}

const ownID = `"_id":{"$oid":"0123456789abcdef01234567"}`

func TestUpsertByAUniqueFieldKeepsTheDocument(t *testing.T) {
	const prices = "sku,price\nA,5\nB,7\n"
	s := open(t, "owner", "items", `{`+ownID+`,"sku":"A","price":4,"reviews":["good"]}`)
	load(t, "copy", prices, s, "--upsert", "--key=sku").Want(t, 2, `createIndex({"sku": 1}, {unique: true, sparse: true, name: "sku_key"})`)
	addIndex(t, s, `"key":{"sku":1},"unique":true,"partialFilterExpression":{"price":{"$gt":5}}`)
	load(t, "copy", prices, s, "--upsert", "--key=sku").Want(t, 2, "without a filter")
	declare(t, s, "createIndexes", `"indexes":[{"key":{"sku":1},"unique":true,"sparse":true,"name":"sku_key"}]`)
	load(t, "copy", prices, s, "--upsert", "--key=sku").Want(t, 0)
	wantMatches(t, s, 1, `{`+ownID+`,"sku":"A","price":5,"reviews":["good"]}`)
	wantMatches(t, s, 1, `{"_id":{"$type":"objectId"},"sku":"B","price":7}`)

	load(t, "copy", "sku,price\n7,1\n", s, "--upsert", "--key=sku").Want(t, 2, "values of the type string", "cast(sku as string)")
	load(t, "copy", "sku,price\n7,1\n", s, "--upsert", "--key=sku", "--column=sku=cast(sku as string)").Want(t, 0)
	load(t, "copy", prices+"C,1\n", s, "--append", "--key=sku").Want(t, 0)
	wantMatches(t, s, 4, `{"_id":{"$type":"objectId"},"sku":{"$type":"string"}}`)

	load(t, "copy", prices, s, "--upsert", "--writer=replaceKey=sku").Want(t, 0)
	wantMatches(t, s, 1, `{`+ownID+`,"reviews":{"$exists":false}}`)
}

func TestKeyStaysTheIDBesideDocumentsOfAnApplication(t *testing.T) {
	s := open(t, "owner", "mixed", `{"_id":"A","sku":"A"}`, `{`+ownID+`,"sku":"B"}`)
	addIndex(t, s, `"key":{"sku":1},"unique":true`)
	load(t, "copy", "sku,price\nA,5\nB,5\nC,5\n", s, "--upsert", "--key=sku").Want(t, 0)
	wantMatches(t, s, 3, `{"price":5,"$or":[{`+ownID+`},{"_id":{"$in":["A","C"]}}]}`)
}

func TestSyncByUniqueFieldsKeepsTheDocuments(t *testing.T) {
	s := open(t, "owner", "stock", `{`+ownID+`,"shop":"x","id":1,"v":"old","own":2}`, `{"shop":"y","id":1}`, `{"note":"no key"}`)
	addIndex(t, s, `"key":{"shop":1,"id":-1},"unique":true`)
	u := syncrig.New(t, &program, urlOf(s))
	u.Exec("DROP TABLE t; CREATE TABLE t (id INT, shop TEXT, v TEXT, PRIMARY KEY (id, shop))")
	u.Exec("INSERT INTO t VALUES (1, 'x', 'a'), (2, 'x', 'b')")
	u.Fails("--take-over")
	u.Changes(1, 1, 2, 0, "--take-over")
	u.Changes(0, 0, 0, 2)
	u.Call("diff").Want(t, 0)

	declare(t, s, "dropIndexes", `"index":"x"`)
	u.Fails("createIndex")
	wantMatches(t, s, 1, `{`+ownID+`,"id":{"$type":"int"},"v":"a","own":2}`)
	addIndex(t, s, `"key":{"id":1,"shop":1},"unique":true`)

	u.Exec("DELETE FROM t")
	u.Changes(0, 0, 2, 0, "--allow-mass-delete")
	u.Exec("INSERT INTO t VALUES (3, 'x', 'c')")
	u.Changes(1, 0, 0, 0)
	wantMatches(t, s, 1, `{"_id":{"$type":"objectId"},"id":3}`)
}

func TestStreamFindsDocumentsByAUniqueField(t *testing.T) {
	s := open(t, "owner", "streamed")
	declare(t, s, "create", `"validator":{"$jsonSchema":{"properties":{"_id":{"bsonType":"objectId"}}}}`)
	addIndex(t, s, `"key":{"id":1},"unique":true`)
	u := syncrig.New(t, &program, "mongodb://"+server.Addr+"/"+s.Database, "--table", "t", "--as", s.Collection).UseLoggedSource().UseStream()
	read := func() (rows []string) {
		for _, document := range stored(t, s) {
			rows = append(rows, fmt.Sprintf("%d=%s", document.Lookup("id").Int64(), document.Lookup("v").StringValue()))
		}
		return rows
	}
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_9")
	u.Changes(9, 0, 0, 0)
	u.Exec("UPDATE t SET v = 'b' WHERE id = 1; DELETE FROM t WHERE id = 3; UPDATE t SET id = 0 WHERE id = 4")
	u.Streams(1, 1, 2, 0)
	u.WantEqual(read)
	u.Exec("SET sql_log_bin = 0; UPDATE t SET v = 'c' WHERE id = 5; DELETE FROM t WHERE id = 6; INSERT INTO t VALUES (-7, 'c'); SET sql_log_bin = 1")
	u.Streams(1, 1, 1, 0, "--compare-every=1ms")
	u.WantEqual(read)
}

func TestSyncPassesOnTheValuesOfAUniqueIndex(t *testing.T) {
	s := open(t, "owner", "ranks")
	addIndex(t, s, `"key":{"v":1},"unique":true`)
	u := syncrig.New(t, &program, urlOf(s))
	u.Exec("INSERT INTO t VALUES (1, '1'), (2, '2'), (3, '3')")
	u.Changes(3, 0, 0, 0)
	u.Exec("UPDATE t SET v = id + 1")
	u.Changes(0, 3, 0, 0)
	u.Exec("UPDATE t SET id = 4 WHERE id = 3")
	u.Changes(1, 0, 1, 2)

	_, err := s.collection.UpdateMany(t.Context(), bson.M{}, bson.M{"$set": bson.M{"own": "kept"}})
	must(t, err)
	u.Exec("UPDATE t SET v = 5 - v WHERE id < 3")
	u.Changes(0, 2, 0, 1)
	u.Changes(0, 0, 0, 3)
	wantMatches(t, s, 3, `{"own":"kept"}`)
	wantMatches(t, s, 1, `{"_id":1,"v":"3"}`)

	u.Exec("UPDATE t SET v = '4' WHERE id = 1")
	u.Fails("duplicate key")
	wantMatches(t, s, 1, `{"_id":1,"v":"3","own":"kept"}`)
	u.Sync("--error-limit=1").Want(t, 0)
	u.Exec("UPDATE t SET v = '9' WHERE id = 1")
	u.Changes(0, 1, 0, 2)
	wantMatches(t, s, 1, `{"_id":1,"v":"9"}`)
	left, err := s.collection.Database().Collection(recordsCollection).CountDocuments(t.Context(), bson.M{"row": bson.M{"$exists": true}})
	if must(t, err); left != 0 {
		t.Errorf("%d postponed rows are left", left)
	}
}

func TestValuesFollowTheValidator(t *testing.T) {
	s := open(t, "owner", "validated")
	declare(t, s, "create", `"validator":{"$jsonSchema":{"required":["price"],
		"properties":{"price":{"bsonType":"double"},"n":{"bsonType":"decimal"},"v":{"bsonType":"string"}}}}`)
	u := syncrig.New(t, &program, urlOf(s))
	u.Exec("DROP TABLE t; CREATE TABLE t (id INT PRIMARY KEY, price DECIMAL(9,2), n INT, v TEXT)")
	u.Exec("INSERT INTO t VALUES (1, 0.1, 7, 'a'), (2, 5, NULL, NULL)")
	u.Changes(2, 0, 0, 0)
	u.Exec("UPDATE t SET v = NULL")
	u.Changes(0, 1, 0, 1)
	u.Changes(0, 0, 0, 2)
	u.Call("diff").Want(t, 0)
	wantMatches(t, s, 1, `{"price":0.1,"n":7,"v":{"$exists":false}}`)
}

func TestMicrosecondsAreCut(t *testing.T) {
	const rows = "id,at\n1,2026-01-02 03:04:05.678901\n2,1969-12-31 23:59:59.999999\n3,2026-01-02 03:04:05\n"
	s := open(t, "owner", "times")
	load(t, "copy", rows, s, "--key=id", "--setting=verify=checksum").Want(t, 0, "2 values: at cut to milliseconds")
	wantMatches(t, s, 2, `{"at":{"$in":[{"$date":"2026-01-02T03:04:05.678Z"},{"$date":{"$numberLong":"-1"}}]}}`)
	diff := func(rows string) rig.Ran {
		return rig.New(t, nil, nil, &program).Weft(t, "diff", rig.File(t, "rows.csv", rows), urlOf(s), "--key=id")
	}
	diff(rows).Want(t, 0)
	diff(strings.Replace(rows, ".678", ".679", 1)).Want(t, 4)
	load(t, "copy", rows, open(t, "owner", "timekeys"), "--key=at").Want(t, 3, "the time has microseconds")

	u := syncrig.New(t, &program, urlOf(open(t, "owner", "syncedtimes"))).UseLoggedSource()
	u.Exec("ALTER TABLE t ADD at DATETIME(6); INSERT INTO t VALUES (1, 'a', '2026-01-02 03:04:05.678901')")
	u.Changes(1, 0, 0, 0)
	u.Changes(0, 0, 0, 1)
	u.SyncAndVerify()
}

func TestEqualRowsWithoutAKeyAreNotCountedTwice(t *testing.T) {
	s := open(t, "owner", "equal")
	addIndex(t, s, `"key":{"n":1},"unique":true`)
	for range 2 {
		ran := load(t, "copy", "n,v\n1,a\n2,b\n1,a\n", s, "--append", "--setting=errorLimit.record=1", "-o", "json")
		if result := ran.Result(t); result.RowsWritten != 2 || result.RowsDirty != 1 {
			t.Errorf("%+v", result)
		}
	}
	wantMatches(t, s, 2, `{}`)
}

func TestIncrementContinuesAfterItsDocumentsHaveExpired(t *testing.T) {
	s, state := open(t, "owner", "expiring"), t.TempDir()
	const expiry = `"key":{"v":1},"expireAfterSeconds":60`
	addIndex(t, s, expiry)
	u := syncrig.New(t, &program, urlOf(s))
	night := func(id int) rig.Ran {
		u.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d, 'a')", id))
		return rig.New(t, nil, nil, &program).Weft(t, "copy", u.Source(), urlOf(s), "--incremental=id", "--state-dir", state)
	}
	night(1).Want(t, 0, "the TTL index x will never remove these documents")
	_, err := s.collection.DeleteMany(t.Context(), bson.M{}) // as the server does once a minute
	must(t, err)
	night(2).Want(t, 0)
	wantMatches(t, s, 1, `{}`)
	must(t, s.collection.Drop(t.Context()))
	addIndex(t, s, expiry)
	night(3).Want(t, 2, "is missing or empty")
}
