package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestKeysThatTheTargetCannotHaveAreLeftOut(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a varchar(900) UNIQUE, j jsonb UNIQUE)",
		"CREATE TABLE child (a varchar(900) NOT NULL UNIQUE REFERENCES t (a), b int NOT NULL UNIQUE)",
		"INSERT INTO t VALUES (1, 'x', '1')", "INSERT INTO child VALUES ('x', 2)")
	target := dbrig.NewMariaDB(t)
	source.SyncSays(target, 0, "is not copied: the key (a) has up to 3600 bytes", "--with=all")
	source.SyncSays(target, 0, dbrig.NoChanges, "--with=all")
	target.Expect("SELECT id, b FROM t JOIN child USING (a)", "1|2")
	source.SyncSays(dbrig.NewMariaDB(t), 2, "has up to 3600 bytes", "--table=t", "--key=a")
}

func TestAKeyWithAPrefixIsNoPrimaryKey(t *testing.T) {
	for _, with := range []string{"--with=key", "--with=all"} {
		source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (a int NOT NULL, b text NOT NULL, UNIQUE KEY (a, b(3)))",
			"INSERT INTO t VALUES (1, 'abcdef')")
		target := dbrig.NewMariaDB(t)
		source.SyncSays(target, 0, "SUCCEEDED", with)
		source.Exec("UPDATE t SET b = 'abcxyz'").SyncSays(target, 0, "SUCCEEDED", with)
		target.Expect("SELECT b FROM t", "abcxyz")
	}
}
