//go:build long

package mongodb

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncContinuesRelease040(t *testing.T) {
	syncrig.ContinueRelease(t, &program, "collection", storedCollection,
		syncrig.Created, syncrig.ByColumn, syncrig.Marked, syncrig.Refused)
}

func TestSyncContinuesRelease040Runs(t *testing.T) {
	moments := []syncrig.Moment{syncrig.BeforeCommit, syncrig.CommitPlanned, syncrig.CommitDone}
	syncrig.ContinueRelease(t, &program, "collection", storedCollection,
		slices.Concat(syncrig.Unfinished(moments...), syncrig.UnfinishedByColumn(moments...))...)
}

func storedCollection(t *testing.T, _ string) syncrig.StoredTarget {
	s, claims := open(t, "release", "t"), open(t, "release", "weft_sync")
	must(t, s.collection.Database().Drop(t.Context()))
	uuid := func() string {
		found, err := s.collection.Database().ListCollectionSpecifications(t.Context(), bson.M{"name": "t"})
		must(t, err)
		return hex.EncodeToString(found[0].UUID.Data)
	}
	return syncrig.StoredTarget{
		Args:    []string{urlOf(s)},
		Address: server.Addr,
		Fill:    func() { open(t, "release", "t", `{"_id":9,"id":9,"v":"foreign"}`) },
		Save: func() (records, rows string) {
			return strings.ReplaceAll(saveDocuments(t, claims), uuid(), "{uuid}"), saveDocuments(t, s)
		},
		Restore: func(records, rows string) {
			restoreDocuments(t, s, rows)
			restoreDocuments(t, claims, strings.ReplaceAll(records, "{uuid}", uuid()))
		},
		Read: func() (rows []string) {
			for _, d := range stored(t, s) {
				if d.Lookup("deleted_at").Type != bson.TypeDateTime {
					rows = append(rows, fmt.Sprintf("%d=%s", d.Lookup("id").AsInt64(), d.Lookup("v").StringValue()))
				}
			}
			return rows
		},
	}
}

func saveDocuments(t *testing.T, s *session) (lines string) {
	for _, document := range stored(t, s) {
		lines += document.String() + "\n"
	}
	return lines
}

func restoreDocuments(t *testing.T, s *session, lines string) {
	var documents []bson.Raw
	for line := range strings.Lines(lines) {
		var document bson.Raw
		must(t, bson.UnmarshalExtJSON([]byte(line), true, &document))
		documents = append(documents, document)
	}
	_, err := s.collection.InsertMany(t.Context(), documents)
	must(t, err)
}
