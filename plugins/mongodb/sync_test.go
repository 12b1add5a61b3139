//go:build long

package mongodb

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func urlOf(s *session) string {
	return "mongodb://" + server.Addr + "/" + s.Database + "/" + s.Collection
}

func TestSyncKeepsItsPromise(t *testing.T) {
	s := open(t, "sync", "compared")
	read := func() (rows []string) {
		for _, document := range stored(t, s) {
			v, _ := document.Lookup("v").StringValueOK()
			rows = append(rows, fmt.Sprintf("%d=%s", document.Lookup(idField).Int64(), v))
		}
		return rows
	}
	syncrig.New(t, &program, urlOf(s)).Prove(read)
	s = open(t, "sync", "recent")
	syncrig.New(t, &program, urlOf(s)).UseLoggedSource().ProveRecent(read)
	s = open(t, "sync", "streamed")
	syncrig.New(t, &program, "mongodb://"+server.Addr+"/"+s.Database, "--table", "t", "--as", s.Collection).UseLoggedSource().UseStream().ProveStream(read)
}

func TestSyncRepairsAnEditedCollection(t *testing.T) {
	s := open(t, "sync", "edited", `{"_id":1,"id":1,"v":"old","own":2}`)
	u := syncrig.New(t, &program, urlOf(s))
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
	u.Fails("--take-over")
	u.Changes(1, 1, 0, 0, "--take-over")
	open(t, "sync", "edited", `{"_id":"1"}`, `{"id":2}`)
	u.Changes(0, 0, 2, 2)
	if got := stored(t, s); len(got) != 2 || got[0].Lookup("own").Int32() != 2 || got[0].Lookup("v").StringValue() != "a" {
		t.Errorf("stored %s", got)
	}
	u.Exec("DROP TABLE t; CREATE TABLE t (v TEXT); INSERT INTO t VALUES ('a'), ('a'), ('b')")
	u.Changes(3, 0, 2, 0)
	u.Changes(3, 0, 3, 0)
	u.Fails("no key", "--deletes=keep")
}

func TestSyncRefusesARepeatedKeyBeforeItWrites(t *testing.T) {
	s := open(t, "sync", "repeated")
	u := syncrig.New(t, &program, urlOf(s), "--key=v")
	u.Exec("INSERT INTO t VALUES (1, 'a')")
	u.Changes(1, 0, 0, 0)
	u.Exec("INSERT INTO t VALUES (0, 'a'), (2, 'a'), (3, 'b')")
	u.Call("sync").Want(t, 2, `such as v = "a"`)
	u.Exec("DELETE FROM t WHERE id <> 1")
	u.Changes(0, 0, 0, 1)
}

func TestSyncFromACollection(t *testing.T) {
	documents, _ := mixedIDs()
	source, target := open(t, "sync", "from", documents...), open(t, "sync", "to")
	r, table := rig.New(t, nil, nil, &program), "sqlite:"+t.TempDir()+"/copy.db/t"
	for _, deleted := range []bson.M{{"n": -1}, {"n": 7}, {"n": bson.M{"$ne": 3}}} {
		_, err := source.collection.DeleteMany(t.Context(), deleted)
		must(t, err)
		for _, url := range []string{urlOf(target), table} {
			r.Weft(t, "sync", urlOf(source), url, "--state-dir", t.TempDir()).Want(t, 0)
			r.Weft(t, "diff", urlOf(source), url).Want(t, 0)
			saved := t.TempDir() + "/job.json"
			r.Weft(t, "sync", urlOf(source), url, "--save", saved).Want(t, 0)
			r.Weft(t, "diff", saved).Want(t, 0)
		}
		if got := stored(t, target); !reflect.DeepEqual(got, stored(t, source)) {
			t.Errorf("stored %s", got)
		}
	}
}

func TestRulesOfTheCollectionMakeRowsWithoutAKeyDirty(t *testing.T) {
	validated, indexed := open(t, "rules", "validated"), open(t, "rules", "indexed", `{"n":2,"v":"other"}`)
	validator := bson.M{"$jsonSchema": bson.M{"required": bson.A{"n"}, "properties": bson.M{"n": bson.M{"maximum": 1}}}}
	must(t, validated.collection.Database().CreateCollection(t.Context(), "validated", options.CreateCollection().SetValidator(validator)))
	_, err := indexed.collection.Indexes().CreateOne(t.Context(), mongo.IndexModel{Keys: bson.M{"n": 1}, Options: options.Index().SetUnique(true)})
	must(t, err)
	r, file := rig.New(t, nil, nil, &program), rig.File(t, "rows.csv", "n,v\n1,a\n2,b\n")
	for _, s := range []*session{validated, indexed} {
		for _, run := range []string{"first", "second"} {
			ran := r.Weft(t, "copy", file, urlOf(s), "--append", "--run-id", run, "--setting", "errorLimit.record=1", "--state-dir", t.TempDir(), "-o", "json")
			if result := ran.Result(t); result.RowsDirty != 1 || result.RowsWritten != 1 {
				t.Errorf("%s: %+v", s.Collection, result)
			}
		}
		if got := stored(t, s); len(got) != 2 {
			t.Errorf("%s has %s", s.Collection, got)
		}
	}
}

func TestObjectIDsKeepTheirType(t *testing.T) {
	const line = `{"_id":{"$oid":"0123456789abcdef01234567"},"at":{"$date":"2020-01-01T00:00:00Z"},"v":"a"}`
	source, r, export := open(t, "ids", "from", line), rig.New(t, nil, nil, &program), t.TempDir()+"/export.jsonl"
	weft := func(args ...string) rig.Ran { return r.Weft(t, append(args, "--state-dir", t.TempDir())...) }
	weft("copy", urlOf(source), export).Want(t, 0)
	for name, file := range map[string]string{"weft": export, "mongoexport": rig.File(t, "rows.jsonl", line+"\n")} {
		target := open(t, "ids", name)
		weft("copy", file, urlOf(target)).Want(t, 0)
		weft("sync", urlOf(source), urlOf(target), "--take-over", "--reader", `column=[{"name":"_id"},{"name":"v"}]`).Want(t, 0)
		if got := stored(t, target); !reflect.DeepEqual(got, stored(t, source)) {
			t.Errorf("the export of %s gives %s", name, got)
		}
	}
	u := syncrig.New(t, &program, urlOf(source))
	u.Fails("another kind of key", "--take-over")
	if ran := weft("copy", rig.File(t, "v.csv", "v\n1\n"), urlOf(source), "--upsert", "--writer", `replaceKey=["v"]`); !strings.Contains(ran.Stderr, "another kind of key") {
		t.Errorf("a number cannot replace a string: %s", ran.Stderr)
	}
}
