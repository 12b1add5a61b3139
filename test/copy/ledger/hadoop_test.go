//go:build long

package ledger

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func inHDFS(t *testing.T) *shop {
	s := newShop(t, dbrig.Shared.Hadoop(t))
	s.target = "hdfs://" + s.Target(t)
	s.flags = []string{"--format=csv"}
	return s
}

func inBucket(t *testing.T) *shop {
	s, bucket := newShop(t, nil), dbrig.Shared.Bucket(t, cluster.MinIO)
	s.Env = bucket.Store.Environ()
	s.target = "s3://" + bucket.Name + "/t"
	s.flags = []string{"--format=csv"}
	return s
}

func inHive(t *testing.T) *shop {
	hive := dbrig.Shared.Hive(t, cluster.Hive3)
	s := newShop(t, nil)
	s.target = "hive://" + hive.MetastoreAddr + "/default/" + strings.ReplaceAll(rig.RunID("nights"), "-", "_")
	return s
}

func TestTargetsWithServers(t *testing.T) {
	for name, newTarget := range map[string]func(*testing.T) *shop{"hdfs": inHDFS, "s3": inBucket, "hive": inHive} {
		t.Run(name+"/slow", func(t *testing.T) { checkSlowRunLoses(t, newTarget(t)) })
		for _, mode := range []string{"append", "incremental", "replace"} {
			t.Run(name+"/"+mode, func(t *testing.T) { checkRetriesOnNewMachines(t, newTarget(t), mode) })
		}
		t.Run(name+"/random", func(t *testing.T) { playNights(newTarget(t), "append", rand.New(rand.NewPCG(1, 0))) })
	}
}

// Each try has its own staging folder, as on another cluster or under another account.
func TestIncrementContinuesOnYARN(t *testing.T) {
	s := inHDFS(t)
	submit := func(night int, want string) {
		command := slices.DeleteFunc(s.command("incremental", night), func(word string) bool { return strings.HasPrefix(word, "--state-dir") })
		s.Says(0, want, append(command, "--submit", "--run-id", fmt.Sprint(s.Loop, night), "-D", "yarn.staging="+rig.RunID("staging"))...)
	}
	s.addNight(1)
	s.killAt("rename.commit.before", 0, s.command("incremental", 1, "--run-id", fmt.Sprint(s.Loop, 1))).Want(t, -1)
	submit(1, "SUCCEEDED")
	s.addNight(2)
	submit(2, "id after 130 up to 230")
	submit(1, "nothing was moved this time")
	s.wantRows(rowsOf(false, 1, 2))
}
