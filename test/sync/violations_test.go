package sync

import (
	"regexp"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncNamesAllViolatedKeysInOrder(t *testing.T) {
	const plain = "CREATE TABLE t (id bigint PRIMARY KEY)"
	targets := map[string]*dbrig.Database{
		"mariadb":     dbrig.NewMariaDB(t).Exec(plain),
		"postgresql":  dbrig.NewPostgres(t).Exec(plain),
		"partitioned": dbrig.NewPostgres(t).Exec(plain+" PARTITION BY RANGE (id)", "CREATE TABLE t0 PARTITION OF t DEFAULT"),
	}
	for name, target := range targets {
		source := dbrig.NewSQLite(t).Exec(plain, "INSERT INTO t VALUES (1), (2)")
		source.SyncSays(target, 0, "2 inserted")
		for _, child := range []string{"c", "a", "b"} {
			target.Exec("CREATE TABLE "+child+" (n bigint, CONSTRAINT key_"+child+" FOREIGN KEY (n) REFERENCES t (id))",
				"INSERT INTO "+child+" VALUES (2)")
		}
		cmd, out := source.Exec("DELETE FROM t WHERE id = 2").SyncCommand(target)
		if err := cmd.Run(); err == nil || !regexp.MustCompile(`key_a.*key_b.*key_c`).Match(out.Bytes()) {
			t.Errorf("%s: the sync ended with %v:\n%s", name, err, out)
		}
	}
}
