package schema

import (
	"testing"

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
