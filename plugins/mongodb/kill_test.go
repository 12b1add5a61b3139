//go:build long

package mongodb

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestProgramSurvivesRandomKills(t *testing.T) {
	source, target := open(t, "kills", "from"), open(t, "kills", "to")
	var documents []bson.M
	for i := range 2000 {
		documents = append(documents, bson.M{idField: i}, bson.M{idField: fmt.Sprint(i)}, bson.M{"n": i})
	}
	_, err := source.collection.InsertMany(t.Context(), documents)
	must(t, err)
	side := func(s *session) rig.Side {
		return rig.Side{Name: "mongodb", Parameter: rig.Params{"address": s.Address, "database": s.Database, "collection": s.Collection}}
	}
	setting := rig.Params{"verify": "checksum", "speed": rig.Params{"channel": 2, "record": 1000}}
	job := rig.Job{Name: "kills", Reader: side(source), Writer: side(target), Setting: setting}.File(t)
	copyWithKills(t, job, func(ctx context.Context) (int64, error) { return target.collection.EstimatedDocumentCount(ctx) })
	if !reflect.DeepEqual(stored(t, target), stored(t, source)) {
		t.Error("the collections differ")
	}

	one := open(t, "kills", "one", `{"_id":1}`)
	rig.New(t, nil, nil, &program).Weft(t, "copy", urlOf(one), urlOf(target), "--replace", "--allow-mass-delete", "--state-dir", t.TempDir()).Want(t, 0)
	if left := len(stored(t, target)); left != 1 {
		t.Errorf("--replace has left %d documents", left)
	}

	keyless, reader := open(t, "keyless", "to"), side(source)
	reader.Parameter["column"] = []rig.Params{{"name": "n", "type": "bigint"}}
	job = rig.Job{Name: "keyless", Reader: reader, Writer: side(keyless), Setting: setting}.File(t)
	copyWithKills(t, job, func(ctx context.Context) (int64, error) {
		var stats struct{ Objects int64 }
		err := keyless.collection.Database().RunCommand(ctx, bson.M{"dbStats": 1}).Decode(&stats)
		return stats.Objects, err
	})
	copies := map[string]int{}
	for _, document := range stored(t, keyless) {
		copies[document.Lookup("n").String()]++
	}
	if total := len(stored(t, keyless)); total != 6000 || len(copies) != 2001 || copies["null"] != 4000 {
		t.Errorf("%d documents have %d values", total, len(copies))
	}
}

func copyWithKills(t *testing.T, job string, count func(context.Context) (int64, error)) {
	r := rig.New(t, nil, nil, &program)
	call := rig.Call{Args: []string{"run", job, "--run-id", "run", "--state-dir", t.TempDir(), "-o", "json"}}
	random := rand.New(rand.NewPCG(1, 1))
	for _, at := range []int64{1 + random.Int64N(1000), 2000 + random.Int64N(1500)} {
		t.Logf("kill at %d documents", at)
		weft := r.Start(t, call)
		must(t, cluster.Await(t.Context(), rig.Timeout, "documents", func(ctx context.Context) error {
			n, err := count(ctx)
			if err == nil && n < at {
				return fmt.Errorf("%d of %d are there", n, at)
			}
			return err
		}))
		weft.Kill(t)
	}
	ran := r.Start(t, call).Wait(t)
	ran.Want(t, 0)
	if result := ran.Result(t); result.RowsWritten != 6000 || result.Verify != "checksum" {
		t.Errorf("want 6000 verified rows: %+v", result)
	}
}

func TestInterruptedCommitStopsOtherRuns(t *testing.T) {
	s, r, state := open(t, "interrupted", "t"), rig.New(t, nil, nil, &program), t.TempDir()
	command := []string{"copy", rig.File(t, "rows.csv", "n\n1\n1\n"), urlOf(s), "--append", "--state-dir", state}
	points := program.PointsFor(t)
	points.Kill(t, "copy.*.commit.after", 0)
	r.Weft(t, append(command, "--run-id=first")...)
	indexes := s.collection.Indexes()
	unique, err := indexes.CreateOne(t.Context(), mongo.IndexModel{Keys: bson.M{"n": 1}, Options: options.Index().SetUnique(true)})
	must(t, err)
	r.Weft(t, "resume", "first", "--state-dir", state).Want(t, 1, "duplicate key")
	must(t, indexes.DropOne(t.Context(), unique))
	r.Weft(t, command...).Want(t, 1, "weft resume first")
	r.Weft(t, "resume", "first", "--state-dir", state).Want(t, 0)
	if got := stored(t, s); len(got) != 2 {
		t.Errorf("stored %s", got)
	}
}
