package created

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestUpsertNamesKeysThatMayCollide(t *testing.T) {
	codes := newPostgres(t).exec("CREATE TABLE t (code varchar(2) PRIMARY KEY, n int)", "INSERT INTO t VALUES ('DE', 1), ('de', 2), ('FR', 3)")
	caseless := newMariaDB(t).exec("CREATE TABLE t (code varchar(2) COLLATE utf8mb4_general_ci PRIMARY KEY, n int)", "INSERT INTO t VALUES ('DE', 0), ('FR', 0)")
	codes.copySays(caseless, 0, "duplicate", "--upsert", "--setting", "errorLimit.record=1")
	caseless.expect("SELECT code, n FROM t ORDER BY n", "DE|1", "FR|3")
	codes.copySays(newSQLite(t).exec("CREATE TABLE t (code text COLLATE NOCASE PRIMARY KEY, n int)"), 0, "ignores case", "--upsert", "--dry-run")

	newMariaDB(t).exec("CREATE TABLE t (code varchar(2) COLLATE utf8mb4_general_ci PRIMARY KEY, n int)", "INSERT INTO t VALUES ('de', 4)").copyTo(caseless, 0, "--upsert")
	caseless.expect("SELECT code, n FROM t ORDER BY n", "FR|3", "de|4")

	untyped := newSQLite(t).exec("CREATE TABLE t (k PRIMARY KEY)", "INSERT INTO t VALUES (1), ('1')")
	untyped.copySays(newPostgres(t), 0, "has no type in the source", "--upsert", "--dry-run")

	shards := newSQLite(t).exec("CREATE TABLE a (id int PRIMARY KEY)", "CREATE TABLE b (id int PRIMARY KEY)", "INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (1)")
	merged := newPostgres(t)
	shards.copySays(merged, 0, "no key of the source makes (id) unique", "--merge", "--as", "t", "--upsert", "--key", "id", "--dry-run")
	shards.copyTo(merged, 0, "--merge", "--as", "t", "--upsert", "--key", "shard,id", "--column", "shard=source_table()")
	merged.expect("SELECT shard, id FROM t ORDER BY 1", "a|1", "b|1")

	for _, source := range []*database{codes, untyped} {
		target := newSQLite(t)
		for range 2 {
			if out, _ := source.copyTo(target, 0, "--upsert", "--dry-run"); strings.Contains(out, "rows with one key") {
				t.Errorf("the keys cannot collide, but the copy searches:\n%s", out)
			}
			source.copyTo(target, 0, "--upsert")
		}
	}
}

func TestUpsertRefusesDifferentRowsWithOneKey(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		shards := newDatabase(t).exec("CREATE TABLE a (id int PRIMARY KEY, n int)", "CREATE TABLE b (id int PRIMARY KEY, n int)",
			"INSERT INTO a VALUES (1, 1)", "INSERT INTO b VALUES (2, 2)")
		target, merge := newDatabase(t), []string{"--merge", "--as", "t", "--upsert", "--key", "id"}
		shards.copyTo(target, 0, merge...)
		shards.exec("INSERT INTO b VALUES (1, 1)").copySays(target, 0, "repeats a key in 1 row", merge...)
		shards.exec("INSERT INTO a VALUES (2, 9), (3, 3)").copySays(target, 2, `such as id = \"2\"`, merge...)
		shards.copySays(target, 2, "would lose 1 row", append(merge, "--writer", "create=never")...)
		target.expect("SELECT id, n FROM t ORDER BY id", "1|1", "2|2")
		shards.copyTo(target, 0, append(merge, "--setting", "mergeDuplicateKeys=true")...)
		target.expect("SELECT id FROM t ORDER BY id", "1", "2", "3")
	})
}

func TestUpsertRefusesKeysThatOnlyTheTargetMerges(t *testing.T) {
	for _, c := range []struct {
		sourceType, rows string
		target           *database
		targetType       string
		flags            []string
	}{
		{"", "(1, 1), ('1', 2)", newPostgres(t), "text", nil},
		{"text", "('1.0', 1), ('1', 2)", newMariaDB(t), "int", nil},
		{"text", "('1.50', 1), ('1.5', 2)", newPostgres(t), "numeric", nil},
		{"text", "('DE', 1), ('de', 2)", newSQLite(t), "text COLLATE NOCASE", nil},
		{"text", "('DE', 1), ('de', 2)", newPostgres(t).exec("CREATE EXTENSION citext"), "citext", nil},
		{"text", "('é', 1), ('E ', 2)", newMariaDB(t), "varchar(9) COLLATE utf8mb4_general_ci", []string{"--writer", "create=never"}},
		{"text", "('DE', 1), ('de', 2)", newSQLite(t), "text", []string{"--column", "k=lower(k)"}},
	} {
		source := newSQLite(t).exec("CREATE TABLE t (k "+c.sourceType+" PRIMARY KEY, n int)", "INSERT INTO t VALUES "+c.rows)
		c.target.exec("CREATE TABLE t (k " + c.targetType + " PRIMARY KEY, n int)")
		source.copySays(c.target, 2, "would lose 1 row", append(c.flags, "--upsert")...)
		c.target.expect("SELECT count(*) FROM t", "0")
	}
}

func TestUpsertKeepsTheLastRowOfAFile(t *testing.T) {
	target, file := newSQLite(t), filepath.Join(t.TempDir(), "t.csv")
	if err := os.WriteFile(file, []byte("id,n\n1,1\n2,2\n1,3\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd, out := job{t: t, home: t.TempDir()}.command("copy", file, target.url()+"/t", "--upsert", "--key", "id")
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), "repeats a key in 1 row") {
		t.Errorf("the copy ended with %v:\n%s", err, out)
	}
	target.expect("SELECT id, n FROM t ORDER BY id", "1|3", "2|2")
}
