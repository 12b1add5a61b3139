//go:build long

package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The two servers sort UUIDs in different ways, and a sync compares ranges of keys.
func TestUUIDsOfMariaDBKeepTheirType(t *testing.T) {
	source, target := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE p (id uuid PRIMARY KEY DEFAULT uuid(), n int)",
		"CREATE TABLE c (n int PRIMARY KEY, p uuid, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE)",
		"INSERT INTO p SELECT insert(insert(md5(seq), 13, 1, if(seq % 2, '1', '7')), 17, 1, 'a'), seq FROM seq_1_to_3000", "INSERT INTO c SELECT n, id FROM p WHERE n < 9")
	source.SyncSays(target, 0, "3008 inserted", "--with", "schema")
	target.Expect("SELECT pg_typeof(id), pg_typeof(p) FROM p JOIN c ON c.p = p.id WHERE c.n = 1", "uuid|uuid")

	source.Exec("UPDATE p SET n = -n WHERE n IN (100, 101)", "DELETE FROM p WHERE n = 200")
	source.SyncSays(target, 0, "0 inserted, 2 updated, 1 deleted", "--reader=serverChecksums=always")
	source.Equals(target, "SELECT id, n FROM p ORDER BY n", "SELECT n, p FROM c ORDER BY n")
}

// The parent has the text that weft 0.5.0 gave a UUID.
func TestNewChildRefersToTheTextOfAUUID(t *testing.T) {
	source, target := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE p (id varchar(36) PRIMARY KEY)", "INSERT INTO p VALUES (uuid())").SyncSays(target, 0, "1 inserted", "--with", "all")
	source.Exec("ALTER TABLE p MODIFY id uuid", "CREATE TABLE c (n int PRIMARY KEY, p uuid, FOREIGN KEY (p) REFERENCES p (id))", "INSERT INTO c SELECT 1, id FROM p")
	source.SyncSays(target, 0, "1 inserted", "--with", "all")
	refuses(target, "INSERT INTO c VALUES (2, '00000000-0000-0000-0000-000000000000')")
}
