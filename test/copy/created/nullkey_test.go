package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestUpsertDoesNotDoubleNullKeys(t *testing.T) {
	for _, name := range []string{"mariadb", "sqlite"} {
		t.Run(name, func(t *testing.T) {
			const table = "CREATE TABLE t (k int UNIQUE, v int)"
			source, target := dbrig.Systems[name](t).Exec(table, "INSERT INTO t VALUES (1, 1), (NULL, 2)"), dbrig.Systems[name](t).Exec(table, "INSERT INTO t VALUES (NULL, 2)")
			source.CopySays(target, 0, "the key is NULL", "--upsert", "--key", "k", "--setting", "errorLimit.record=1")
			target.Expect("SELECT k, v FROM t ORDER BY v", "1|1", "NULL|2")

			const keyed = "CREATE TABLE u (id int PRIMARY KEY, k int UNIQUE)"
			source.Exec(keyed, "INSERT INTO u VALUES (1, NULL), (2, NULL)").CopyTo(target.Exec(keyed, "INSERT INTO u VALUES (1, NULL)"), 0, "-t", "u", "--upsert")
			target.Expect("SELECT id FROM u ORDER BY id", "1", "2")
		})
	}
}
