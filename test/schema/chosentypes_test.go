package schema

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const typesOfT = "SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum"

func TestChoiceByTypeEndsWithThatType(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, a tinyint(1), b tinyint(1))", "INSERT INTO t VALUES (1, 1, 1)")
	const byLog, booleans = "--by=log", "--type=tinyint(1)=boolean"
	source.SyncSays(target, 0, "1 inserted", byLog, booleans, "--type=b=boolean")
	source.Exec("ALTER TABLE t MODIFY a int, MODIFY b int", "INSERT INTO t VALUES (2, 3, 0)").SyncSays(target, 0, "1 inserted", byLog, booleans)
	target.Expect("SELECT * FROM t ORDER BY id", "1|1|t", "2|3|f")

	source.Exec("INSERT INTO t VALUES (3, 3, 3)")
	source.SyncSays(target, 3, "because of --type b=boolean of an earlier run: choose a wider type, or add --type 'column b=auto' once", byLog)
	source.SyncSays(target, 0, "1 inserted", byLog, "--type=column b=auto")
	source.SyncSays(target, 0, dbrig.NoChanges, byLog)
	target.Expect("SELECT * FROM t ORDER BY id", "1|1|1", "2|3|0", "3|3|3")
}

func TestChoiceOfRelease050Holds(t *testing.T) {
	source, target := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, a tinyint(1))", "INSERT INTO t VALUES (1, 1)")
	source.SyncSays(target, 0, "1 inserted", "--type=a=boolean")
	target.Exec(`UPDATE _weft_created SET mark = (mark::jsonb - 'choices' || '{"overridden": ["a"]}')::text`)
	source.SyncSays(target, 0, dbrig.NoChanges)
	source.SyncSays(target, 0, "rebuilt", "--rebuild=t")
	target.Expect(typesOfT, "integer", "boolean")
}

func TestRebuildKeepsTheTypesOfTheUser(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, u varchar(36), s varchar(20), shrunk varchar(20), n int)",
		"INSERT INTO t VALUES (1, '00000000-0000-0000-0000-000000000001', 'a', 'b', 7)")
	made, own := dbrig.NewPostgres(t), dbrig.NewPostgres(t)
	source.SyncSays(made, 0, "1 inserted", "--type=n=numeric(12,2)")
	made.Exec("ALTER TABLE t ALTER u TYPE uuid USING u::uuid, ALTER s TYPE varchar(200)")
	source.Exec("ALTER TABLE t MODIFY shrunk varchar(5)").SyncSays(made, 0, dbrig.NoChanges)
	source.SyncSays(made, 0, "rebuilt", "--rebuild=t")
	made.Expect(typesOfT, "integer", "uuid", "character varying(200)", "character varying(5)", "numeric(12,2)")

	own.Exec("CREATE TABLE t (id bigint PRIMARY KEY, u uuid, s text, shrunk varchar(2), n text)")
	source.SyncSays(own, 0, "rebuilt", "--rebuild=t")
	source.SyncSays(own, 0, dbrig.NoChanges)
	own.Expect(typesOfT, "bigint", "uuid", "text", "character varying(5)", "integer")

	source.Exec("UPDATE t SET u = 'none'")
	for _, target := range []*dbrig.Database{made, own} {
		source.SyncSays(target, 3, `column "u" has your type uuid: change it, or add --type 'column u=auto' once`)
		source.SyncSays(target, 0, "rebuilt", "--type=*=auto")
		source.SyncSays(target, 0, dbrig.NoChanges)
		target.Expect(typesOfT, "integer", "character varying(36)", "character varying(20)", "character varying(5)", "integer")
	}
}

func TestFilesTakeTheTypesThatTheUserAsksFor(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (amount numeric, tags int[])", "INSERT INTO t VALUES (9.5, '{1,2}'), (100, '{3}')")
	file, back := t.TempDir()+"/t.parquet", dbrig.NewPostgres(t)
	export := []string{"copy", source.URL() + "/t", file, "--replace"}
	dbrig.Says(t, export, 0, "--type 'column tags=array<int>'")
	dbrig.Says(t, append(export, "--type=amount=numbr"), 2, "write a type as Hive does")
	dbrig.Says(t, append(export, "--type=numeric=bigint"), 3, "because of --type numeric=bigint")
	dbrig.Says(t, append(export, "--type=column amount=decimal(38,18)", "--type=column tags=array<int>"), 0)
	dbrig.Says(t, []string{"copy", file, back.URL() + "/t"}, 0)
	back.Expect("SELECT amount::float8, tags::json->>0 FROM t ORDER BY amount", "9.5|1", "100|3")
}

func TestWrongTypeChangesNothing(t *testing.T) {
	source, target := dbrig.NewMariaDB(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)"), dbrig.NewPostgres(t)
	source.SyncSays(target, 2, "write one type", "--type=n=int, more int")
	source.SyncSays(target, 2, "closes nothing", "--type=n=int); DROP TABLE t; SELECT (1")
	source.SyncSays(target, 2, `the target has no type "bolean"`, "--type=n=bolean")
	target.Expect("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'", "0")
}
