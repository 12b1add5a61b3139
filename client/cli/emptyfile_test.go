package cli

import "testing"

func TestSyncAsksBeforeAFileWithoutRowsEmptiesATable(t *testing.T) {
	d := newDesk(t, "CREATE TABLE outbox (id INTEGER PRIMARY KEY)", "INSERT INTO outbox VALUES (1)")
	sync := func(text string, flags ...string) ran {
		return d.command(append([]string{"sync", d.file("in.csv", text), d.table("t"), "--key=id"}, flags...)...)
	}
	const full, empty = "id,name\n1,a\n2,b\n", "id,name\n"
	sync(full).want(t, 0)
	sync(empty).want(t, 2, "have no rows, so the sync would delete 2 of the 2 rows", "--allow-mass-delete")
	d.has("SELECT count(*) FROM t", "2")
	sync(empty, "--deletes=keep").want(t, 0)
	sync(empty, "--deletes=apply", "--allow-mass-delete").want(t, 0, "2 deleted")
	sync(empty).want(t, 0)
	sync(full).want(t, 0)
	sync(full, "--where=id > 5").want(t, 0, "2 deleted")

	mirror := []string{"sync", d.table("outbox"), "sqlite:" + d.path("mirror.db")}
	d.command(mirror...).want(t, 0)
	d.has("DELETE FROM outbox RETURNING id", "1")
	d.command(mirror...).want(t, 0, "1 deleted")
}
