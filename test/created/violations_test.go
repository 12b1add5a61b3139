package created

import (
	"regexp"
	"testing"
)

func TestSyncNamesAllViolatedKeysInOrder(t *testing.T) {
	const plain = "CREATE TABLE t (id bigint PRIMARY KEY)"
	targets := map[string]*database{
		"mariadb":     newMariaDB(t).exec(plain),
		"postgresql":  newPostgres(t).exec(plain),
		"partitioned": newPostgres(t).exec(plain+" PARTITION BY RANGE (id)", "CREATE TABLE t0 PARTITION OF t DEFAULT"),
	}
	for name, target := range targets {
		source := newSQLite(t).exec(plain, "INSERT INTO t VALUES (1), (2)")
		source.syncSays(target, 0, "2 inserted")
		for _, child := range []string{"c", "a", "b"} {
			target.exec("CREATE TABLE "+child+" (n bigint, CONSTRAINT key_"+child+" FOREIGN KEY (n) REFERENCES t (id))",
				"INSERT INTO "+child+" VALUES (2)")
		}
		cmd, out := source.exec("DELETE FROM t WHERE id = 2").syncCommand(target)
		if err := cmd.Run(); err == nil || !regexp.MustCompile(`key_a.*key_b.*key_c`).Match(out.Bytes()) {
			t.Errorf("%s: the sync ended with %v:\n%s", name, err, out)
		}
	}
}
