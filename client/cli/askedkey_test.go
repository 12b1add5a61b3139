package cli

import "testing"

func TestKeyOfAPlainCopyFollowsTheRows(t *testing.T) {
	d := newDesk(t, "CREATE TABLE own (id INTEGER, name TEXT)", "CREATE TABLE users (id INTEGER PRIMARY KEY, mail TEXT)", "INSERT INTO users VALUES (1, 'a')")
	hasKey := func(table, want string) {
		t.Helper()
		d.has("SELECT (SELECT count(*) FROM "+table+") || ' ' || coalesce(group_concat(name), '-') FROM pragma_table_info('"+table+"') WHERE pk > 0", want)
	}
	unique := d.file("unique.csv", "id,name\n1,a\n2,b\n")
	d.copy(unique, d.table("keyed"), "--key=id").want(t, 0).times(t, 0, "WARN").times(t, 0, "warning")
	hasKey("keyed", "2 id")
	d.copy(unique, d.table("keyed"), "--key=id", "--replace").want(t, 0).times(t, 0, "warning")
	d.copy(d.file("more.csv", "id,name\n2,c\n3,d\n"), d.table("keyed"), "--upsert").want(t, 0)
	hasKey("keyed", "3 id")

	d.copy(d.file("twice.csv", "id,name\n1,a\n1,b\n"), d.table("twice"), "--key=id").want(t, 0, "not the key (id): several rows")
	hasKey("twice", "2 -")
	d.copy(d.file("null.csv", "id,name\n1,a\n,b\n"), d.table("nulls"), "--key=id").want(t, 0, "not the key (id): a row has NULL")
	d.has("SELECT name FROM nulls WHERE id IS NULL", "b")
	d.copy(unique, d.table("typo"), "--key=idd").want(t, 0, `no column "idd"`)
	d.copy(unique, d.table("own"), "--key=id").want(t, 0, "exists without the key (id)")
	hasKey("own", "2 -")

	d.copy(d.table("users"), d.table("people"), "--key=mail").want(t, 0)
	hasKey("people", "1 id")
	d.has(`SELECT count(*) FROM pragma_index_list('people') WHERE "unique"`, "1")
}
