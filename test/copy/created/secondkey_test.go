package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestUpsertDoesNotOverwriteByASecondKey(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		const table = "CREATE TABLE t (id int PRIMARY KEY, email varchar(9) UNIQUE)"
		source := newDatabase(t).Exec(table, "INSERT INTO t VALUES (2, 'a@x'), (3, 'new'), (4, 'd@x')")
		for _, key := range [][]string{{"--key", "id"}, nil} {
			target := newDatabase(t).Exec(table, "INSERT INTO t VALUES (1, 'a@x'), (3, 'old')")
			source.CopySays(target, 0, "duplicate", append(key, "--upsert", "--setting", "errorLimit.record=1")...)
			target.Expect("SELECT id, email FROM t ORDER BY id", "1|a@x", "3|new", "4|d@x")
		}
	})
}
