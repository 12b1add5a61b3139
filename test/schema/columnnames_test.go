package schema

import (
	"cmp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func newPhones(t *testing.T) *dbrig.Database {
	return dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, phone text NOT NULL, n int)", "INSERT INTO t VALUES (1, 'a', 1)")
}

func TestRenamedColumnStopsAnIncrement(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target, u := newPhones(t), newDatabase(t), dbrig.NewUser(t, nil)
		night := func(code int, text string, flags ...string) {
			t.Helper()
			u.Says(code, text, append([]string{"copy", source.URL() + "/t", target.URL(), "--incremental=id"}, flags...)...)
		}
		night(0, "1 written")
		source.Exec("ALTER TABLE t RENAME phone TO mobile", "INSERT INTO t VALUES (2, 'b', 2)")
		night(2, "--rename mobile=phone")
		night(0, "1 written", "--rename=mobile=phone")
		source.Exec("INSERT INTO t VALUES (3, 'c', 3)")
		night(2, "rename the column in the target")
		target.Exec("ALTER TABLE t RENAME COLUMN phone TO mobile")
		night(0, "1 written")
		target.Expect("SELECT * FROM t ORDER BY id", "1|a|1", "2|b|2", "3|c|3")
	})
}

func TestAppendTakesAnotherColumnOnceItIsConfirmed(t *testing.T) {
	source, target := newPhones(t), dbrig.NewSQLite(t)
	source.CopyTo(target, 0)
	source.Exec("UPDATE t SET id = 2").CopySays(target, 2, "do not rename it in the job", "--append", "--rename=t.phone=city")
	source.Exec("ALTER TABLE t RENAME phone TO city").CopySays(target, 2, "--rename t.city=city", "--append")
	source.CopyTo(target, 0, "--append", "--rename=t.city=city")
	source.Exec("UPDATE t SET id = 3").CopyTo(target, 0, "--append")
	target.Expect("SELECT phone, city FROM t ORDER BY id", "a|NULL", "NULL|a", "NULL|a")
}

func TestRenamedColumnPassesIfAllRowsAreWrittenAgain(t *testing.T) {
	for _, mode := range []string{"--upsert", "--replace"} {
		source, target := newPhones(t), dbrig.NewSQLite(t)
		source.CopyTo(target, 0)
		source.Exec("ALTER TABLE t RENAME phone TO mobile")
		dbrig.Says(t, []string{"copy", source.URL(), target.URL(), "--upsert", "--where=id > 1"}, 2, "seems to be renamed")
		dbrig.Says(t, []string{"copy", source.URL(), target.URL(), mode}, 0)
		target.Expect("SELECT mobile FROM t", "a")
	}
}

func TestRenameBesideADroppedColumnIsNotGuessed(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, name text, phone text)", "INSERT INTO t VALUES (1, 'Ann', 'a')")
	target := dbrig.NewSQLite(t)
	source.CopyTo(target, 0)
	source.Exec("ALTER TABLE t DROP name", "ALTER TABLE t RENAME phone TO mobile", "UPDATE t SET id = 2")
	dbrig.Says(t, []string{"copy", source.URL(), target.URL(), "--append"}, 2, "one of the columns name, phone", "--rename t.mobile=OLD_NAME")
	source.CopyTo(target, 0, "--append", "--rename=t.mobile=phone")
	target.Expect("SELECT name, phone FROM t ORDER BY id", "Ann|a", "NULL|a")
}

func TestRenamedColumnStopsAnAppendToJSONLines(t *testing.T) {
	source := newPhones(t)
	command := []string{"copy", source.URL() + "/t", t.TempDir() + "/out/", "--format=jsonl", "--append"}
	dbrig.Says(t, command, 0)
	source.Exec("ALTER TABLE t RENAME phone TO mobile")
	dbrig.Says(t, command, 2, "--rename mobile=phone", "mixedSchemas")
	dbrig.Says(t, append(command, "--rename=mobile=phone"), 0)
	dbrig.Says(t, append(command, "--writer=mixedSchemas=true"), 0)

	// The keys of a JSON file are often optional.
	folder := t.TempDir() + "/out/"
	for _, row := range []string{`{"id":1,"phone":"a"}`, `{"id":2,"mail":"b"}`} {
		dbrig.Says(t, []string{"copy", rig.File(t, "t.jsonl", row+"\n"), folder, "--format=jsonl", "--append"}, 0)
	}
}

func TestRenamedHeaderStopsAnAppend(t *testing.T) {
	target := dbrig.NewSQLite(t).URL() + "/t"
	dbrig.Says(t, []string{"copy", rig.File(t, "t.csv", "id,phone\n1,a\n"), target}, 0)
	dbrig.Says(t, []string{"copy", rig.File(t, "t.csv", "id,mobile\n2,b\n"), target, "--append"}, 2, "--rename mobile=phone")
}

func TestMaskUnderANewNameIsRefused(t *testing.T) {
	source := newPhones(t).URL() + "/t"
	for _, column := range []string{"hidden=mask(phone)", "phnoe='***'", "phon=md5(phone)",
		"hidden=if(n > 0, mask(phone), NULL)", "hidden=if(phone = '', '', mask_hash(phone))", "hidden=mask(concat(phone, cast(n as string)))"} {
		dbrig.Says(t, []string{"copy", source, "-", "--column", column}, 2, "--drop phone", "--rename phone=phone")
	}
	for flag, row := range map[string]string{"--drop=phone": "1,1,x", "--rename=phone=phone": "1,a,1,x"} {
		dbrig.Says(t, []string{"copy", source, "-", "--column=hidden=mask(phone)", flag}, 0, row)
	}
	dbrig.Says(t, []string{"copy", source, "-", "--column=digest=md5(phone)", "--column=phone2='b'"}, 0, "also gets it unchanged")
	dbrig.Says(t, []string{"copy", source, "-", "--column=signature=mask_hash(concat(phone, cast(n as string)))"}, 0)
	dbrig.Says(t, []string{"copy", source, "-", "--column=hidden=if(n > 0, mask(phone), NULL)", "--drop=phone"}, 0, "1,1,x")
}

func TestOptionalKeyOfJSONMayResembleAnother(t *testing.T) {
	file := rig.File(t, "t.jsonl", `{"id":1,"state":"a"}`+"\n")
	dbrig.Says(t, []string{"copy", file, "-", "--reader=column=id,stage"}, 0, `no key "stage"`)
	dbrig.Says(t, []string{"copy", file, "-", "--reader=column=id,stte"}, 0, `did you mean "state"?`)
}

func TestMisspelledKeyOfJSONIsRefused(t *testing.T) {
	file := rig.File(t, "t.jsonl", `{"id":1,"email":"a"}`+"\n")
	dbrig.Says(t, []string{"copy", file, "-", "--reader=column=id,emial"}, 2, `but finds "email"`)
	dbrig.Says(t, []string{"copy", file, "-", "--reader=column=ID,emial,email", "--drop=email"}, 0, `no key "emial"`)
}

func TestDroppedAndAddedColumnAreNoRename(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, n int, fax varchar(30))", "INSERT INTO t VALUES (1, 1, 'a'), (2, 2, 'b')")
		target, u := newDatabase(t), dbrig.NewUser(t, nil)
		night := func(code int, text string) {
			t.Helper()
			u.Says(code, text, "copy", source.URL()+"/t", target.URL(), "--incremental=id")
		}
		night(0, "2 written")
		source.Exec("ALTER TABLE t DROP fax", "ALTER TABLE t ADD gift varchar(30)", "DELETE FROM t WHERE id = 1", "INSERT INTO t VALUES (3, 3, 'c')")
		night(0, "1 written")
		source.Exec("ALTER TABLE t DROP gift", "ALTER TABLE t ADD state varchar(30) DEFAULT 'new'", "INSERT INTO t VALUES (4, 4, 'paid')")
		night(0, "1 written")
		source.Exec("ALTER TABLE t RENAME COLUMN state TO stage", "INSERT INTO t VALUES (5, 5, 'paid')")
		night(2, "--rename stage=state")
		target.Expect("SELECT fax, gift, state FROM t ORDER BY id", "a|NULL|NULL", "b|NULL|NULL", "NULL|c|NULL", "NULL|NULL|paid")
	})
}

func TestOldRowsDecideAboutARename(t *testing.T) {
	const swap, rename = "ALTER TABLE t DROP phone; ALTER TABLE t ADD mobile text", "ALTER TABLE t RENAME phone TO mobile"
	for name, c := range map[string]struct{ key, before, change, refusal string }{
		"another column":              {"PRIMARY KEY", "", swap, ""},
		"another column, without key": {"", "", swap, ""},
		"a column without values":     {"PRIMARY KEY", "UPDATE t SET phone = NULL", swap + "; DELETE FROM t", ""},
		"a rename, without key":       {"", "", rename, "--rename mobile=phone"},
		"all values have changed":     {"PRIMARY KEY", "", rename + "; UPDATE t SET mobile = 'x'", "--rename mobile=phone"},
		"most values are erased":      {"PRIMARY KEY", "", rename + "; UPDATE t SET mobile = NULL WHERE id > 1", "--rename mobile=phone"},
		"other rows have the keys":    {"PRIMARY KEY", "", rename + "; UPDATE t SET mobile = NULL, name = 'Zoe', fax = 'z'", "--rename mobile=phone"},
		"the old rows are gone":       {"PRIMARY KEY", "", swap + "; DELETE FROM t", "--rename mobile=phone"},
		"a rename beside a drop":      {"PRIMARY KEY", "", rename + "; ALTER TABLE t DROP fax; ALTER TABLE t ADD gift text", `"phone" seems to be renamed to "mobile", so`},
	} {
		t.Run(name, func(t *testing.T) {
			source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer "+c.key+", day int, name text, fax text, phone text)",
				"INSERT INTO t VALUES (1, 1, 'Ann', 'f', 'a'), (2, 1, 'Bob', 'g', 'b'), (3, 1, 'Cy', 'h', 'c')", cmp.Or(c.before, "SELECT 1"))
			command := []string{"copy", source.URL() + "/t", dbrig.NewSQLite(t).URL(), "--append"}
			dbrig.Says(t, append(command, "--where=day = 1"), 0)
			source.Exec(strings.Split(c.change, "; ")...).Exec("INSERT INTO t (id, day, mobile) VALUES (4, 2, 'd')")
			dbrig.Says(t, append(command, "--where=day = 2"), pick.If(c.refusal == "", 0, 2), cmp.Or(c.refusal, "1 written"))
		})
	}
}

func TestOldRowsDecideAboutARenameInAFolder(t *testing.T) {
	for _, format := range []string{"parquet", "orc", "jsonl"} {
		source := newPhones(t).Exec("ALTER TABLE t ADD fax text", "UPDATE t SET fax = 'f'")
		command := []string{"copy", source.URL() + "/t", t.TempDir() + "/out/", "--format=" + format, "--append"}
		dbrig.Says(t, command, 0)
		source.Exec("ALTER TABLE t DROP fax", "ALTER TABLE t ADD gift text", "INSERT INTO t VALUES (2, 'b', 2, 'g')")
		dbrig.Says(t, append(command, "--where=id = 2"), 0, "1 written")
		source.Exec("ALTER TABLE t RENAME gift TO card", "INSERT INTO t VALUES (3, 'c', 3, 'h')")
		dbrig.Says(t, append(command, "--where=id = 3"), 2, "--rename card=gift")
	}
}

func TestATimeIsNoRenamedText(t *testing.T) {
	folder := t.TempDir() + "/out/"
	for _, text := range []string{"id,note\n1,a\n", "id,shipped_at\n2,2026-03-01 10:00:00\n"} {
		dbrig.Says(t, []string{"copy", rig.File(t, "t.csv", text), folder, "--format=parquet", "--append"}, 0, "1 written")
	}
}

func TestAFolderOfCSVFilesOffersOnlyAPossibleRename(t *testing.T) {
	source := newPhones(t)
	command := []string{"copy", source.URL() + "/t", t.TempDir() + "/out/", "--format=csv", "--append"}
	dbrig.Says(t, command, 0)
	source.Exec("ALTER TABLE t RENAME n TO m")
	dbrig.Says(t, command, 2, "--rename m=n")
	source.Exec("ALTER TABLE t DROP m", "ALTER TABLE t ADD m int")
	if out := dbrig.NewUser(t, nil).Says(2, "mixedSchemas", command...); strings.Contains(out, "--rename") {
		t.Errorf("the hint offers a rename:\n%s", out)
	}
}

func TestOtherDaysDecideAboutARename(t *testing.T) {
	for _, target := range []string{dbrig.NewSQLite(t).URL(), "iceberg://shop/t?warehouse=file://" + t.TempDir()} {
		source := newPhones(t).Exec("ALTER TABLE t ADD fax text", "UPDATE t SET fax = 'f'")
		day := func(n string, code int, text string) {
			t.Helper()
			dbrig.Says(t, []string{"copy", source.URL() + "/t", target, "--replace", "--partition=n=" + n, "--where=n = " + n}, code, text)
		}
		day("1", 0, "1 written")
		source.Exec("ALTER TABLE t DROP fax", "ALTER TABLE t ADD gift text", "INSERT INTO t VALUES (2, 'b', 2, 'g')")
		day("2", 0, "1 written")
		source.Exec("ALTER TABLE t RENAME gift TO card", "INSERT INTO t VALUES (3, 'c', 3, 'h')")
		day("3", 2, "--rename card=gift")
	}
}
