package created

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestUpsertNamesKeysThatMayCollide(t *testing.T) {
	codes := dbrig.NewPostgres(t).Exec("CREATE TABLE t (code varchar(2) PRIMARY KEY, n int)", "INSERT INTO t VALUES ('DE', 1), ('de', 2), ('FR', 3)")
	caseless := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (code varchar(2) COLLATE utf8mb4_general_ci PRIMARY KEY, n int)", "INSERT INTO t VALUES ('DE', 0), ('FR', 0)")
	codes.CopySays(caseless, 0, "duplicate", "--upsert", "--setting", "errorLimit.record=1")
	caseless.Expect("SELECT code, n FROM t ORDER BY n", "DE|1", "FR|3")
	codes.CopySays(dbrig.NewSQLite(t).Exec("CREATE TABLE t (code text COLLATE NOCASE PRIMARY KEY, n int)"), 0, "ignores case", "--upsert", "--dry-run")

	dbrig.NewMariaDB(t).Exec("CREATE TABLE t (code varchar(2) COLLATE utf8mb4_general_ci PRIMARY KEY, n int)", "INSERT INTO t VALUES ('de', 4)").CopyTo(caseless, 0, "--upsert")
	caseless.Expect("SELECT code, n FROM t ORDER BY n", "FR|3", "de|4")

	untyped := dbrig.NewSQLite(t).Exec("CREATE TABLE t (k PRIMARY KEY)", "INSERT INTO t VALUES (1), ('1')")
	untyped.CopySays(dbrig.NewPostgres(t), 0, "has no type in the source", "--upsert", "--dry-run")

	shards := dbrig.NewSQLite(t).Exec("CREATE TABLE a (id int PRIMARY KEY)", "CREATE TABLE b (id int PRIMARY KEY)", "INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (1)")
	merged := dbrig.NewPostgres(t)
	shards.CopySays(merged, 0, "no key of the source makes (id) unique", "--merge", "--as", "t", "--upsert", "--key", "id", "--dry-run")
	shards.CopyTo(merged, 0, "--merge", "--as", "t", "--upsert", "--key", "shard,id", "--column", "shard=source_table()")
	merged.Expect("SELECT shard, id FROM t ORDER BY 1", "a|1", "b|1")

	for _, source := range []*dbrig.Database{codes, untyped} {
		target := dbrig.NewSQLite(t)
		for range 2 {
			if out, _ := source.CopyTo(target, 0, "--upsert", "--dry-run"); strings.Contains(out, "rows with one key") {
				t.Errorf("the keys cannot collide, but the copy searches:\n%s", out)
			}
			source.CopyTo(target, 0, "--upsert")
		}
	}
}

func TestUpsertRefusesDifferentRowsWithOneKey(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		shards := newDatabase(t).Exec("CREATE TABLE a (id int PRIMARY KEY, n int)", "CREATE TABLE b (id int PRIMARY KEY, n int)",
			"INSERT INTO a VALUES (1, 1)", "INSERT INTO b VALUES (2, 2)")
		target, merge := newDatabase(t), []string{"--merge", "--as", "t", "--upsert", "--key", "id"}
		shards.CopyTo(target, 0, merge...)
		shards.Exec("INSERT INTO b VALUES (1, 1)").CopySays(target, 0, "repeats a key in 1 row", merge...)
		shards.Exec("INSERT INTO a VALUES (2, 9), (3, 3)").CopySays(target, 2, `such as id = \"2\"`, merge...)
		shards.CopySays(target, 2, "would lose 1 row", append(merge, "--writer", "create=never")...)
		target.Expect("SELECT id, n FROM t ORDER BY id", "1|1", "2|2")
		shards.CopyTo(target, 0, append(merge, "--setting", "mergeDuplicateKeys=true")...)
		target.Expect("SELECT id FROM t ORDER BY id", "1", "2", "3")
	})
}

func TestUpsertRefusesKeysThatOnlyTheTargetMerges(t *testing.T) {
	for _, c := range []struct {
		sourceType, rows string
		target           *dbrig.Database
		targetType       string
		flags            []string
	}{
		{"", "(1, 1), ('1', 2)", dbrig.NewPostgres(t), "text", nil},
		{"text", "('1.0', 1), ('1', 2)", dbrig.NewMariaDB(t), "int", nil},
		{"text", "('1.50', 1), ('1.5', 2)", dbrig.NewPostgres(t), "numeric", nil},
		{"text", "('DE', 1), ('de', 2)", dbrig.NewSQLite(t), "text COLLATE NOCASE", nil},
		{"text", "('DE', 1), ('de', 2)", dbrig.NewPostgres(t).Exec("CREATE EXTENSION citext"), "citext", nil},
		{"text", "('é', 1), ('E ', 2)", dbrig.NewMariaDB(t), "varchar(9) COLLATE utf8mb4_general_ci", []string{"--writer", "create=never"}},
		{"text", "('DE', 1), ('de', 2)", dbrig.NewSQLite(t), "text", []string{"--column", "k=lower(k)"}},
	} {
		source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (k "+c.sourceType+" PRIMARY KEY, n int)", "INSERT INTO t VALUES "+c.rows)
		c.target.Exec("CREATE TABLE t (k " + c.targetType + " PRIMARY KEY, n int)")
		source.CopySays(c.target, 2, "would lose 1 row", append(c.flags, "--upsert")...)
		c.target.Expect("SELECT count(*) FROM t", "0")
	}
}

func TestUpsertKeepsTheLastRowOfAFile(t *testing.T) {
	target, file := dbrig.NewSQLite(t), filepath.Join(t.TempDir(), "t.csv")
	if err := os.WriteFile(file, []byte("id,n\n1,1\n2,2\n1,3\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd, out := dbrig.Job{T: t, Home: t.TempDir()}.Command("copy", file, target.URL()+"/t", "--upsert", "--key", "id")
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), "repeats a key in 1 row") {
		t.Errorf("the copy ended with %v:\n%s", err, out)
	}
	target.Expect("SELECT id, n FROM t ORDER BY id", "1|3", "2|2")
}
