//go:build long

package mongodb

import (
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// wantMatches lets the server count the documents that meet a filter in Extended JSON.
func wantMatches(t *testing.T, s *session, want int64, filter string) {
	t.Helper()
	var parsed bson.Raw
	must(t, bson.UnmarshalExtJSON([]byte(filter), false, &parsed))
	got, err := s.collection.CountDocuments(t.Context(), parsed)
	if must(t, err); got != want {
		t.Errorf("%d documents match %s, want %d: %s", got, filter, want, stored(t, s))
	}
}

func TestArraysBecomeLists(t *testing.T) {
	s := open(t, "arrays", "t")
	a := syncrig.New(t, &program, urlOf(s)).UseArrays()
	a.Copies("--drop=amounts,documents")
	must(t, s.collection.Drop(t.Context()))
	a.Prove(func() {
		first, second := `{"$uuid":"`+syncrig.FirstUUID+`"}`, `{"$uuid":"`+syncrig.SecondUUID+`"}`
		wantMatches(t, s, 1, `{"_id":`+first+`,"other":`+second+`,"ids":`+second+`,"words":["red","dark \"blue\", {\\}",null,"NULL","","é"],"ints.0":9,
			"prices":{"$numberDecimal":"1.5"},"flags":[true,false],"days.1":{"$date":"9999-12-31T00:00:00Z"},"moments":{"$date":"2024-01-01T19:04:05Z"},
			"raws.0":{"$binary":{"base64":"AP8=","subType":"00"}},"documents.a":"x","cells":[[1,2],[3,null]]}`)
		wantMatches(t, s, 1, `{"amounts":{"$gt":10},"ints":{"$gt":10},"words":[]}`)
	})
	a.ProveAudit()
	a.ProveOddArrays()
	wantMatches(t, s, 1, `{"ints":"[0:1]={5,6}","words":[["a"],["b"]]}`)
}

func TestFieldsKeepTheirStrings(t *testing.T) {
	s := open(t, "arrays", "texts")
	a := syncrig.New(t, &program, urlOf(s)).UseArrays()
	a.ProveKeptTexts()
	a.Copies("--replace", "--drop=amounts,documents")
	wantMatches(t, s, 1, `{"ints":{"$regex":"^.9,NULL"},"other":"`+syncrig.SecondUUID+`"}`)
}
