//go:build long

package sqlserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/rig/migrationrig"
)

func (s *schema) nightly() *migrationrig.Nightly {
	return &migrationrig.Nightly{T: s.t, Postgres: server.Postgres, Program: program.Path(s.t), Password: tds.Password,
		Target: fmt.Sprintf("sqlserver://%s@%s/%s/%s.{table}", tds.User, server.Addr(), tds.Database, s.name),
		Watch:  func(before func(string)) { s.behave(tds.Behaviour{Before: before}) }}
}

func TestRandomMigrations(t *testing.T) {
	target, fresh := newSchema(t), newSchema(t)
	n := target.nightly()
	n.Replay(1)
	n.Target = fresh.nightly().Target
	n.Sync(0, "SUCCEEDED")
	const ofSchema = " JOIN sys.objects o USING (object_id) WHERE o.schema_id = '~'::regnamespace ORDER BY 1, 2, 3"
	for _, query := range []string{"TABLE ~.orders ORDER BY id", "TABLE ~.items ORDER BY id",
		"SELECT o.name, c.name, user_type_id, max_length, c.precision, scale, collation_name, is_nullable, " +
			"(SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = object_id AND adnum = column_id) FROM sys.columns c" + ofSchema,
		"SELECT o.name, i.name, key_ordinal, c.name, is_unique, i.type FROM sys.indexes i JOIN sys.index_columns USING (object_id, index_id) " +
			"JOIN sys.columns c USING (object_id, column_id)" + ofSchema,
		"SELECT o.name, c.name, value FROM sys.extended_properties e (class, object_id, column_id) LEFT JOIN sys.columns c USING (object_id, column_id)" + ofSchema,
		"SELECT conname, convalidated FROM pg_constraint WHERE connamespace = '~'::regnamespace ORDER BY 1",
	} {
		target.equal(target.stored(query), fresh.stored(query)...)
	}
}

func TestRebuildKeepsOrNamesTheUsersParts(t *testing.T) {
	s := newSchema(t)
	n := s.nightly()
	n.Change("CREATE TABLE t (id serial PRIMARY KEY, n int, price numeric(4,2), old int DEFAULT 1)",
		"INSERT INTO t (n, price) VALUES (1, 1), (2, 2), (3, 3.5)")
	n.Sync(0, "3 inserted", "--deletes=mark")
	s.exec("ALTER TABLE ~.t ADD [own] int DEFAULT 9", "UPDATE ~.t SET own = id", "CREATE UNIQUE INDEX mine ON ~.t (n DESC)",
		"CREATE VIEW ~.report AS SELECT own FROM ~.t")
	s.stored("CREATE FUNCTION ~.skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'")
	s.stored("CREATE TRIGGER skip BEFORE INSERT ON ~.t FOR EACH ROW EXECUTE FUNCTION ~.skip()")
	n.Change("ALTER TABLE t ALTER n TYPE varchar(9), ALTER id TYPE bigint", "DELETE FROM t WHERE id = 3", "INSERT INTO t (n) VALUES ('007')")
	n.Sync(0, "1 inserted, 2 updated, 1 deleted", "--deletes=mark")
	s.equal(s.stored("SELECT id, n, own, deleted_at IS NULL FROM ~.t ORDER BY id"), "1|1|1|t", "2|2|2|t", "3|3|3|f", "4|007|9|t")
	s.equal(s.stored("SELECT tgenabled FROM pg_trigger WHERE tgrelid = '~.t'::regclass"), "O")

	n.Change("ALTER TABLE t ALTER price TYPE real, ALTER id DROP DEFAULT, ALTER id TYPE numeric(22,2)", "UPDATE t SET n = 'same'")
	n.Sync(1, `the values of column "price"`, "--deletes=mark")
	s.equal(s.stored("SELECT price FROM ~.t WHERE id = 3"), "3.50")
	n.Sync(0, "index mine", "--deletes=mark", "--rebuild=public.t")
	s.equal(s.stored("SELECT id, price, own FROM ~.t ORDER BY id"), "1.00|1|1", "2.00|2|2", "3.00|NULL|3", "4.00|NULL|9")

	n.Change("ALTER TABLE t DROP old")
	n.Sync(1, "run the job again", "--deletes=mark", "--prune")
	n.Sync(0, "SUCCEEDED", "--deletes=mark", "--prune")
	s.equal(s.stored("SELECT name FROM sys.columns WHERE object_id = '~.t'::regclass ORDER BY 1"), "deleted_at", "id", "n", "own", "price")
}

func TestRebuildKeepsTheRowsThatAnUnseenPolicyHides(t *testing.T) {
	s := newSchema(t, "CREATE LOGIN ~ WITH PASSWORD = 'p'")
	s.stored("ALTER SCHEMA ~ OWNER TO ~")
	s.stored("GRANT CREATE ON DATABASE " + tds.Database + " TO ~")
	n := s.nightly()
	n.Target = strings.Replace(n.Target, tds.User+"@", s.name+"@", 1)
	n.Password = "p"
	n.Change("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 1), (2, 2)")
	n.Sync(0, "2 inserted", "--deletes=mark")
	n.Change("DELETE FROM t WHERE id = 2")
	n.Sync(0, "1 deleted", "--deletes=mark")
	s.stored("CREATE POLICY hides ON ~.t USING (deleted_at IS NULL)")
	s.stored("ALTER TABLE ~.t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
	n.Change("ALTER TABLE t ALTER n TYPE varchar(9)")
	n.Sync(6, "GRANT VIEW DEFINITION", "--deletes=mark")
	s.equal(s.stored("SELECT id FROM ~.t ORDER BY id"), "1", "2")
}

func TestRebuildSurvivesAKill(t *testing.T) {
	s := newSchema(t)
	n := s.nightly()
	n.Change("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 1)")
	n.Sync(0, "1 inserted")
	s.exec("ALTER TABLE ~.t ADD [own] int NULL", "UPDATE ~.t SET own = 7")
	for i, repair := range []func(){n.Resume, func() { n.Sync(0, "SUCCEEDED") }} {
		n.Change(fmt.Sprintf("ALTER TABLE t ALTER n TYPE %[1]s USING n::%[1]s", []string{"varchar(9)", "int"}[i]))
		if !n.Kill("ALTER COLUMN", 1) {
			t.Fatal("the sync has changed no column")
		}
		s.equal(s.stored("TABLE ~.t"), "1|1|7")
		repair()
		s.equal(s.stored("TABLE ~.t"), "1|1|7")
	}
}
