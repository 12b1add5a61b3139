//go:build long

package mongodb

import (
	"path/filepath"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestDiffFindsThePositionOfACollection(t *testing.T) {
	s := open(t, "sync", "lagging")
	flags := []string{"--table", "t", "--as", s.Collection}
	url := "mongodb://" + server.Addr + "/" + s.Database
	syncrig.New(t, &program, append([]string{url}, flags...)...).UseLoggedSource().UseStream().ProveLaggingDiff(flags...)
}

func TestDiffLooksIntoTheChangeStream(t *testing.T) {
	source, r := open(t, "logdiff", "t", `{"_id":1,"v":1}`), rig.New(t, nil, nil, &program)
	from, to := "mongodb://"+server.Addr+"/logdiff", "sqlite:"+filepath.Join(t.TempDir(), "target.db")
	r.Weft(t, "sync", from, to, "--by=log", "--state-dir", t.TempDir()).Want(t, 0)
	open(t, "logdiffother", "t", `{"_id":1}`)
	r.Weft(t, "diff", from, to, "--column", "v=2", "--wait=100ms").Want(t, 4, "DIFFERENT")
	_, err := source.collection.ReplaceOne(t.Context(), bson.M{"_id": 1}, bson.M{"_id": 1, "v": 2})
	must(t, err)
	r.Weft(t, "diff", from, to, "--wait=100ms").Want(t, 4, "BEHIND")
}
