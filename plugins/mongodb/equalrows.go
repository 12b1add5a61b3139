package mongodb

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/plugins"
)

// A unique index refuses a row without a key if an equal document is stored. That document may be the row itself, from before
// a fault or from an earlier run. It may also be another row of this run, and then one of the two is not stored. So the random
// bytes of each ObjectId name the run and the attempt.

// The places in an ObjectId. The time precedes them, and a counter follows.
const runMarkAt, attemptMarkAt, counterAt = 4, 7, 9

// mostMet limits the memory of an attempt that repeats a whole load.
const mostMet = 1 << 18

// idMarker makes the ids of one attempt, and recognizes them.
type idMarker struct {
	own bson.ObjectID
	// isFirst says that no row of the attempt has been sent before in this run.
	isFirst bool
	// met has the keys of the earlier documents for which a row has been counted.
	met map[string]bool
}

func newIDMarker(setup plugins.Setup, a plugins.Attempt) *idMarker {
	m := &idMarker{isFirst: a.Generation == 1 && a.Number == 1, met: map[string]bool{}}
	run, attempt := sha256.Sum256(fmt.Appendln(nil, setup.Run, setup.Planned.UnixMicro())), sha256.Sum256([]byte(attemptName(a)))
	copy(m.own[runMarkAt:attemptMarkAt], run[:])
	copy(m.own[attemptMarkAt:counterAt], attempt[:])
	return m
}

func (m *idMarker) newID() bson.ObjectID {
	id := bson.NewObjectID()
	copy(id[runMarkAt:counterAt], m.own[runMarkAt:])
	return id
}

// claim reports whether a stored document may stand for a row that equals it. It does so for only one row.
func (m *idMarker) claim(stored bson.Raw) bool {
	id, _ := stored.Lookup(idField).ObjectIDOK()
	end := counterAt
	if m.isFirst {
		end = attemptMarkAt
	}
	key := string(keyOf(stored.Lookup(idField)))
	if bytes.Equal(id[runMarkAt:end], m.own[runMarkAt:end]) || m.met[key] {
		return false
	}
	if len(m.met) < mostMet {
		m.met[key] = true
	}
	return true
}
