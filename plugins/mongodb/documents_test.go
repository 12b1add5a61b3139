//go:build long

package mongodb

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var mixedDocuments = []string{
	`{"_id":1,"zip":10115,"price":1.5,"n":{"$numberLong":"7"},"day":"2026-01-02","list":[1,2.0,{"$numberLong":"3"}]}`,
	`{"_id":"1","zip":"01067","price":2.0,"none":null,"m":{"$numberDecimal":"1.10"},"at":{"$date":{"$numberLong":"-1"}}}`,
	`{"_id":{"$oid":"0123456789abcdef01234567"},"price":{"$numberDouble":"NaN"},"r":{"$regularExpression":{"pattern":"a","options":"i"}},"big":9007199254740993}`,
	`{"_id":{"a":1},"y":{"$binary":{"base64":"AAECAwQFBgcICQoLDA0ODw==","subType":"04"}},"t":{"$timestamp":{"t":1,"i":2}},"e":{},"a.b":1e100}`,
}

func wantSameDocuments(t *testing.T, got, want *session) {
	t.Helper()
	if a, b := stored(t, got), stored(t, want); !slices.EqualFunc(a, b, func(x, y bson.Raw) bool { return bytes.Equal(x, y) }) {
		t.Errorf("%s has\n%s\nbut %s\n%s", got.Collection, a, want.Collection, b)
	}
}

func TestFilesKeepTheTypesOfDocuments(t *testing.T) {
	tools, err := cluster.MongoTools(t.Context())
	must(t, err)
	source, r, url := open(t, "files", "source", mixedDocuments...), rig.New(t, nil, nil, &program), "mongodb://"+server.Addr+"/files"
	tool := func(name, collection string, args ...string) {
		if output, err := exec.Command(filepath.Join(tools, name), append(args, "--uri", url, "--collection", collection)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
	}
	for _, format := range []string{"relaxed", "canonical"} {
		file := filepath.Join(t.TempDir(), "export.json")
		tool("mongoexport", "source", "--jsonFormat", format, "--out", file)
		tool("mongoimport", "judge_"+format, "--file", file)
		r.Weft(t, "copy", file, url+"/"+format, "--state-dir", t.TempDir()).Want(t, 0)
		wantSameDocuments(t, open(t, "files", format), open(t, "files", "judge_"+format))
	}
	for _, format := range []string{"parquet", "jsonl"} {
		folder := t.TempDir() + "/"
		r.Weft(t, "copy", url+"/source", folder, "--format", format, "--reader=jsonFormat=canonical", "--state-dir", t.TempDir()).Want(t, 0)
		r.Weft(t, "copy", filepath.Join(folder, "source")+"/", url+"/"+format, "--state-dir", t.TempDir()).Want(t, 0)
		wantSameDocuments(t, open(t, "files", format), source)
	}
	r.Weft(t, "copy", url+"/source", "-", "--state-dir", t.TempDir()).Want(t, 0, "jsonFormat=canonical keeps all types")
}

func TestFilterUsesItsIndexAndOnlyWantedFieldsTravel(t *testing.T) {
	s := open(t, "lean", "t")
	var documents []bson.M
	for i := range 5000 {
		documents = append(documents, bson.M{"_id": i, "shop": i % 500, "place": bson.A{1.5, 2.5}, "large": fmt.Sprintf("%2000d", i)})
	}
	_, err := s.collection.InsertMany(t.Context(), documents)
	must(t, err)
	_, err = s.collection.Indexes().CreateOne(t.Context(), mongo.IndexModel{Keys: bson.M{"shop": 1}})
	must(t, err)
	database := s.collection.Database()
	must(t, database.RunCommand(t.Context(), bson.M{"profile": 2}).Err())
	rig.New(t, nil, nil, &program).Weft(t, "copy", "mongodb://"+server.Addr+"/lean/t", "-", `--reader=query={"shop":7}`,
		`--reader=column=[{"name":"place.1","type":"double"}]`, "--slots=2", "--state-dir", t.TempDir()).Want(t, 0, "2.5", "10 written")
	var work []struct {
		Examined int `bson:"docsExamined"`
		Sent     int `bson:"responseLength"`
	}
	cursor, err := database.Collection("system.profile").Find(t.Context(), bson.M{"ns": "lean.t"})
	must(t, err)
	must(t, cursor.All(t.Context(), &work))
	examined, sent := 0, 0
	for _, w := range work {
		examined, sent = examined+w.Examined, sent+w.Sent
	}
	if examined < 10 || examined > 100 || sent > 15_000 {
		t.Errorf("the server has examined %d documents, and sent %d bytes", examined, sent)
	}
}

func TestDocumentsThatTheServerRefusesAreDirty(t *testing.T) {
	s := open(t, "refusing", "t")
	validator := bson.M{"$jsonSchema": bson.M{"properties": bson.M{"n": bson.M{"bsonType": "int"}}}}
	must(t, s.collection.Database().RunCommand(t.Context(), bson.D{{Key: "create", Value: "t"}, {Key: "validator", Value: validator}}).Err())
	_, err := s.collection.Indexes().CreateOne(t.Context(), mongo.IndexModel{Keys: bson.M{"place": "2dsphere"}})
	must(t, err)
	file := rig.File(t, "rows.jsonl", `{"id":1,"n":1,"place":[1,2]}`+"\n"+`{"id":2,"n":1,"place":[1,200]}`+"\n"+`{"id":3,"n":3000000000,"place":[1,2]}`+"\n")
	rig.New(t, nil, nil, &program).Weft(t, "copy", file, "mongodb://"+server.Addr+"/refusing/t", "--key=id", "--setting=errorLimit.record=2",
		"--state-dir", t.TempDir()).Want(t, 0, "1 written, 2 dirty")
}

func TestMisspelledFieldIsRefused(t *testing.T) {
	s := open(t, "typos", "t")
	var documents []bson.M
	for range typoSampleDocuments {
		documents = append(documents, bson.M{"place": bson.M{"city": "Oslo"}})
	}
	_, err := s.collection.InsertMany(t.Context(), append(documents, bson.M{"Place": "rare"}))
	must(t, err)
	read := func(flags ...string) rig.Ran {
		args := []string{"copy", "mongodb://" + server.Addr + "/typos/t", "-", "--state-dir", t.TempDir()}
		return rig.New(t, nil, nil, &program).Weft(t, append(args, flags...)...)
	}
	read("--reader=column=_id,place.ctiy").Want(t, 2, `but finds "place.city"`)
	read("--reader=column=place.ctiy,place.city", "--drop=place.city").Want(t, 0, `"place.ctiy" is missing`)
	read("--reader=column=_id,Place").Want(t, 0, "rare")
}
