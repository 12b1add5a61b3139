package cli

import "testing"

func TestWiderKeyOfTheTargetIsAskedOnce(t *testing.T) {
	const addsVersions = "also has at, so a row whose value changes there is added beside its old version"
	d := newDesk(t, "CREATE TABLE s (id INTEGER PRIMARY KEY, at INTEGER NOT NULL)", "INSERT INTO s VALUES (1, 1)",
		"CREATE TABLE t (id INTEGER, at INTEGER, PRIMARY KEY (id, at))",
		"CREATE TABLE named (id INTEGER, at INTEGER, PRIMARY KEY (id, at))",
		"CREATE TABLE synced (id INTEGER, at INTEGER, PRIMARY KEY (id, at))",
		"CREATE TABLE guarded (id INTEGER UNIQUE, at INTEGER, PRIMARY KEY (id, at))")
	upsert := func(table string, flags ...string) ran {
		return d.copy(append([]string{d.table("s"), d.table(table), "--upsert"}, flags...)...)
	}
	refused := upsert("t").want(t, 2, addsVersions, "--key id,at")
	d.has(countOfRows, "0")
	d.answers(refused, "always-load")
	upsert("t").want(t, 0, "1 written")
	upsert("t").want(t, 0)
	upsert("named", "--key=id,at").want(t, 0)
	upsert("guarded").want(t, 0)

	d.command("sync", d.table("s"), d.table("synced"), "--by=at").want(t, 2, addsVersions)
	d.command("sync", d.table("s"), d.table("synced"), "--by=at", "--key=id,at").want(t, 0)
	d.command("sync", d.table("s"), d.table("synced")).want(t, 0)
}
