package schema

import (
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// withTables creates tables with one row each.
func withTables(d *dbrig.Database, names ...string) *dbrig.Database {
	for _, name := range names {
		d.Exec("CREATE TABLE "+name+" (id int PRIMARY KEY, n int)", "INSERT INTO "+name+" VALUES (1, 1)")
	}
	return d
}

func expectTables(d *dbrig.Database, exist bool, names ...string) {
	d.T.Helper()
	for _, name := range names {
		if _, err := d.Query("SELECT 1 FROM " + name); (err == nil) != exist {
			d.T.Fatalf("table %s: want that it exists: %v, but its query gives %v", name, exist, err)
		}
	}
}

func TestVanishedTableStaysUntilItIsPruned(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := withTables(newDatabase(t), "p", "former"), newDatabase(t)
		source.Exec("CREATE TABLE c (id int PRIMARY KEY, p int, FOREIGN KEY (p) REFERENCES p (id))", "INSERT INTO c VALUES (1, 1)")
		source.SyncSays(target, 0, "SUCCEEDED", "--with=all", "--prune")
		stale := "c, former"
		if target.Plugin == "mysql" {
			stale = target.Name + ".c, " + target.Name + ".former"
		}
		source.Exec("DROP TABLE c", "UPDATE p SET id = 2", "ALTER TABLE p DROP COLUMN n", "ALTER TABLE former RENAME TO latter")
		source.SyncSays(target, 0, "stale      tables "+stale+"; column p.n (--prune", "--with=all")
		target.Expect("SELECT id FROM p", "2")
		source.SyncSays(target, 0, "alters      table p: column \"n\" is dropped\ndrops       "+stale+"\n", "--prune", "--dry-run")
		target.Expect("SELECT p FROM c", "1")
		source.SyncSays(target, 0, "altered    table p: column \"n\" is dropped\ndropped    "+stale+"\nguarantee", "--with=all", "--prune")
		expectTables(target, false, "c", "former")
		target.Expect("SELECT * FROM p", "2")
	})
}

func TestTableThatComesBackGetsItsForeignKeyAgain(t *testing.T) {
	source, target := withTables(dbrig.NewPostgres(t), "p", "c").Exec("ALTER TABLE c ADD FOREIGN KEY (n) REFERENCES p"), dbrig.NewPostgres(t)
	const keys = "SELECT count(*) FROM pg_constraint WHERE contype = 'f'"
	source.SyncSays(target, 0, "SUCCEEDED", "--with=all")
	source.Exec("CREATE SCHEMA aside", "ALTER TABLE c SET SCHEMA aside").SyncSays(target, 0, "SUCCEEDED", "--with=all", "--table=p")
	target.Expect(keys, "0")
	source.Exec("ALTER TABLE aside.c SET SCHEMA public").SyncSays(target, 0, dbrig.NoChanges, "--with=all")
	target.Expect(keys, "1")
}

func TestKilledPruneIsResumed(t *testing.T) {
	source, target := withTables(dbrig.NewSQLite(t), "t", "a", "b"), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "SUCCEEDED")
	resume := source.Exec("DROP TABLE a", "DROP TABLE b").KillSync(target, regexp.MustCompile(`DROP TABLE [^;]*"a"`).Match, "--prune")
	expectTables(target, true, "b")
	dbrig.Must(resume())(t)
	expectTables(target, false, "a", "b")
}

func TestPruneDropsOnlyMirrorsOfItsOwnSource(t *testing.T) {
	lost := []string{"gone", "excluded", "mine", "appended", "grown", "kept", "prefixed", "m1", "m2"}
	source, target := withTables(withTables(dbrig.NewSQLite(t), lost...), "t", "unselected"), withTables(dbrig.NewSQLite(t), "mine")
	withTables(dbrig.NewSQLite(t), "strange").SyncSays(target, 0, "SUCCEEDED")
	source.SyncSays(target, 0, "SUCCEEDED", "--table=t,gone,excluded,unselected,mine", "--take-over")
	source.SyncSays(target, 0, "SUCCEEDED", "--table=kept", "--deletes=keep")
	source.SyncSays(target, 0, "SUCCEEDED", "--table=prefixed", "--as=x_{table}")
	source.Exec("UPDATE m2 SET id = 2").SyncSays(target, 0, "SUCCEEDED", "--table=m1,m2", "--merge", "--as=m1")
	source.CopyTo(target, 0, "--table=appended", "--append")
	source.CopyTo(target, 0, "--table=grown", "--replace")
	target.Exec("INSERT INTO grown VALUES (2, 2)")
	for _, name := range lost {
		source.Exec("DROP TABLE " + name)
	}
	source.SyncSays(target, 0, "SUCCEEDED", "--prune", "--table=t")
	source.SyncSays(target, 0, "because the job keeps rows", "--prune", "--deletes=keep")
	source.SyncSays(target, 0, "dropped    gone\nstale      tables appended, grown, kept\n", "--prune", "--exclude=excluded,unselected")
	expectTables(target, true, "excluded", "unselected", "mine", "appended", "grown", "kept", "x_prefixed", "m1", "strange")
}

func TestPruneKeepsWhatTheAccountCannotSee(t *testing.T) {
	source, target := withTables(dbrig.NewMariaDB(t), "t", "hidden"), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "SUCCEEDED")
	source.User = "few_" + source.Name
	account := source.User + "@'127.0.0.1'"
	source.Exec("CREATE USER "+account+" IDENTIFIED BY 'test'", "GRANT SELECT ON t TO "+account)
	u, sync := dbrig.NewUser(t, nil), []string{"sync", source.URL(), target.URL()}
	u.Says(6, "may no longer read the source of hidden", append(sync, "--run-id=asked")...)
	u.Says(0, "SUCCEEDED", append(sync, "--exclude=hidden")...)
	u.Says(0, "accepted", "accept", "asked", "always-skip")
	u.Says(0, "SUCCEEDED", sync...)
	u.Says(0, "--prune keeps hidden, because the source may only hide", append(sync, "--prune")...)
	expectTables(target, true, "hidden")
}

func TestPruneNeedsSuccessAndMostTables(t *testing.T) {
	source, target := withTables(dbrig.NewPostgres(t), "t", "a", "b", "c", "d", "e"), dbrig.NewPostgres(t)
	source.CopyTo(target, 0, "--replace")
	source.Exec("DROP TABLE a, b, c, d, e").SyncSays(target, 2, "would drop 5 of the 6 tables", "--prune")
	flags := []string{"--prune", "--allow-mass-delete"}
	source.SyncSays(target, 2, "nothing was changed", append(flags, "--where=missing = 1")...)
	source.SyncSays(target, 2, "FAILED", append(flags, "--writer=preSql=SELECT missing")...)
	expectTables(target, true, "a", "b", "c", "d", "e")
	target.Exec("CREATE VIEW v AS SELECT * FROM b")
	cmd, out := source.SyncCommand(target, flags...)
	if cmd.Run() == nil || !strings.Contains(out.String(), "cannot drop b") || !strings.Contains(out.String(), "dropped    a, c, d, e\n") {
		t.Fatalf("want that only the table of the view stays:\n%s", out)
	}
	target.Exec("DROP VIEW v")
	source.CopySays(target, 0, `"dropped_tables"`, "--replace", "--prune")
	expectTables(target, false, "a", "b")
}

func TestRebuildAndPruneRefuseToDoNothing(t *testing.T) {
	source, target, u := withTables(dbrig.NewSQLite(t), "orders").URL(), dbrig.NewSQLite(t).URL(), dbrig.NewUser(t, nil)
	u.Says(2, `no table "order"`, "sync", source, target, "--rebuild=order")
	u.Says(2, `no table "order"`, "sync", source+"/orders", target, "--rebuild=order")
	for _, flag := range []string{"--rebuild=orders", "--prune"} {
		u.Says(2, "neither syncs nor replaces", "copy", source, target, "--append", flag)
		u.Says(2, "would have no effect", "sync", source+"/orders", filepath.Join(u.Home, "orders.csv"), flag)
		u.Says(2, "--save only writes the job", "sync", source, target, "--save=-", flag)
	}
	u.Says(0, "1 inserted", "sync", source+"/orders", target, "--rebuild=orders")
}

func TestHintToRebuildWorksForASavedJob(t *testing.T) {
	source, target, u := withTables(dbrig.NewSQLite(t), "a", "b", "c"), dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
	file := filepath.Join(u.Home, "job.json")
	u.Says(0, "saved", "sync", source.URL(), target.URL(), "--writer=schemaChange=fail", "--save", file)
	u.Says(0, "SUCCEEDED", "run", file)
	for _, name := range []string{"a", "b"} {
		source.Exec("DROP TABLE "+name, "CREATE TABLE "+name+" (id int, n int PRIMARY KEY)", "INSERT INTO "+name+" VALUES (1, 1), (1, 2)")
	}
	u.Says(1, "run it once with --rebuild a --rebuild b\n", "run", file, "--run-id=night")
	rebuild := []string{"run", file, "--run-id=night", "--rebuild=a", "--rebuild=b"}
	u.Says(11, "--accept-changed", rebuild...)
	u.Says(0, "rebuilt    table b: ", append(rebuild, "--accept-changed")...)
	u.Says(0, dbrig.NoChanges, "run", file)
}

func TestIdleTableIsReportedPrunedAndRebuiltOnce(t *testing.T) {
	source, target, u := withTables(dbrig.NewLoggedMariaDB(t), "t"), dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
	source.SyncSays(target, 0, "SUCCEEDED", "--by=log")
	source.Exec("ALTER TABLE t DROP COLUMN n").SyncSays(target, 0, "stale      column t.n", "--by=log")
	if out := u.Says(0, `"idle"`, "sync", source.URL(), target.URL(), "--by=log", "-o=json"); !strings.Contains(out, "stale_columns") {
		t.Errorf("the idle table has no stale column:\n%s", out)
	}
	source.SyncSays(target, 0, `column "n" is dropped`, "--by=log", "--prune")
	source.SyncSays(target, 0, `"idle"`, "--by=log", "--prune", "-o=json")

	running := u.Start("sync", source.URL(), target.URL(), "--by=log", "--on-gap=fail", "--rebuild=t", "--every=100ms", "--run-id", u.Loop)
	u.AwaitRound("SUCCEEDED")
	u.AwaitRound("SUCCEEDED")
	if out := u.Says(0, "round", "status", u.Loop); strings.Contains(out, "rebuilt") {
		t.Errorf("a later round has rebuilt the table:\n%s", out)
	}
	running.Signal(t, syscall.SIGTERM)
	running.Wait(t)
	source.SyncSays(target, 0, "rebuilt    table t", "--by=log", "--on-gap=fail", "--rebuild=t")
}
