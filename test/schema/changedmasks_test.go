package schema

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestChangedMaskStopsAnIncrement(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target, u := newPhones(t), newDatabase(t), dbrig.NewUser(t, nil)
		night := func(code int, text string, flags ...string) {
			t.Helper()
			u.Says(code, text, append([]string{"copy", source.URL() + "/t", target.URL(), "--incremental=id"}, flags...)...)
		}
		night(0, "1 written")
		night(2, "run once with --rename phone=phone", "--mask=phone")
		night(0, "may keep clear values", "--mask=phone", "--rename=phone=phone")
		source.Exec("ALTER TABLE t ADD pin text", "INSERT INTO t VALUES (2, 'b', 2, 'c')")
		night(2, "the last run has masked phone")
		night(0, "1 written", "--mask=phone,pin")
		target.Expect("SELECT phone, pin FROM t ORDER BY id", "a|NULL", "x|x")
	})
}

func TestNewMaskUnderAnotherNameStopsAnIncrement(t *testing.T) {
	source, target, u := newPhones(t), dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
	command := []string{"copy", source.URL() + "/t", target.URL(), "--incremental=id"}
	u.Says(0, "1 written", command...)
	source.Exec("INSERT INTO t VALUES (2, 'b', 2)")
	command = append(command, "--column=hidden=mask(phone)", "--drop=phone")
	u.Says(2, "run once with --rename phone=phone", command...)
	target.Exec("UPDATE t SET phone = 'x'")
	u.Says(0, "may keep clear values in phone", append(command, "--rename=phone=phone")...)
	source.Exec("INSERT INTO t VALUES (3, 'c', 3)")
	u.Says(0, "1 written", command...)
	target.Expect("SELECT id, hidden FROM t ORDER BY id", "1|NULL", "2|x", "3|x")
}

func TestChangedMaskStopsAnUpsertThatLeavesOldValues(t *testing.T) {
	source, target := newPhones(t), dbrig.NewSQLite(t)
	command := []string{"copy", source.URL(), target.URL(), "--upsert"}
	dbrig.Says(t, append(command, "--mask=phone"), 0)
	dbrig.Says(t, command, 0)
	dbrig.Says(t, append(command, "--mask=phone"), 2, "may keep clear values", "--rename t.phone=phone")
	target.Exec("DELETE FROM t")
	dbrig.Says(t, append(command, "--mask=phone"), 0)

	command = []string{"copy", source.URL(), dbrig.NewSQLite(t).URL(), "--upsert", "--key=phone"}
	dbrig.Says(t, append(command, "--column=phone=md5(phone)"), 0)
	dbrig.Says(t, command, 2, "under both keys")
}

func TestChangedMaskPassesAfterAnotherJobOrRelease(t *testing.T) {
	source, target := newPhones(t), dbrig.NewSQLite(t)
	source.CopyTo(target, 0)
	newPhones(t).Exec("UPDATE t SET id = 2").CopyTo(target, 0, "--append", "--mask=phone")
	source.Exec("UPDATE t SET id = 3").CopySays(target, 2, "may keep clear values", "--append", "--mask=phone", "--where=id = 3")
	source.CopySays(target, 0, "may keep clear values", "--append", "--mask=phone", "--where=id = 3", "--rename=phone=phone")
	source.Exec("UPDATE t SET id = 4").CopySays(target, 2, "adds clear values", "--append")
	target.Exec("UPDATE _weft_synced SET position = json_remove(position, '$.masks')") // as in weft 0.7.0
	source.CopyTo(target, 0, "--append", "--column=n=NULL")
}

func TestChangedMaskStopsTheAppendOfTheNextDay(t *testing.T) {
	source, target := newPhones(t), dbrig.NewSQLite(t)
	source.CopyTo(target, 0, "--append", "--mask=phone", "--where=id < 20260301")
	source.Exec("UPDATE t SET id = 2")
	source.CopySays(target, 2, "adds clear values", "--append", "--where=id < 20260302")
	source.CopySays(target, 2, "adds clear values", "--append", "--where=id < 20260302", "--column=phone=trim(phone)")
	source.CopyTo(target, 0, "--append", "--mask=phone", "--where=id < 20260302")
	target.Expect("SELECT phone FROM t", "x", "x")
}

func TestAppendStopsIfItCannotReadTheLastMasks(t *testing.T) {
	source, target := newPhones(t), dbrig.NewPostgres(t)
	source.CopyTo(target, 0, "--append", "--mask=phone")
	source.Exec("UPDATE t SET id = 2")
	target.Exec("ALTER TABLE _weft_synced RENAME TO kept",
		"CREATE FUNCTION damaged() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RAISE 'invalid page' USING ERRCODE = 'data_corrupted'; END $$",
		"CREATE VIEW _weft_synced AS SELECT name, damaged() AS position FROM kept")
	source.CopySays(target, 1, "invalid page", "--append")
	target.Expect("SELECT phone FROM t", "x")
}
