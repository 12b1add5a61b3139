package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// newRestrictedMariaDB lets weft log in as an account with rights on this database only.
func newRestrictedMariaDB(t *testing.T) *dbrig.Database {
	d := dbrig.NewMariaDB(t)
	d.User = "own_" + d.Name
	return d.Exec("CREATE USER "+d.User+" IDENTIFIED BY 'test'", "GRANT ALL ON "+d.Name+".* TO "+d.User)
}

// withHiddenChild returns another database, whose table child refers to both unique keys of the rows 1 and 2 of t.
func withHiddenChild(target *dbrig.Database, actions string) *dbrig.Database {
	parent := " REFERENCES " + target.Name + ".t "
	return dbrig.NewMariaDB(target.T).Exec("CREATE TABLE child (id int, code int, FOREIGN KEY (id)"+parent+"(id) "+actions+", FOREIGN KEY (code)"+parent+"(code) "+actions+")",
		"INSERT INTO child VALUES (1, 10), (2, 20)")
}

const cascading = "ON DELETE CASCADE ON UPDATE SET NULL"

func withCodes(d *dbrig.Database) *dbrig.Database {
	return d.Exec("CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int)", "INSERT INTO t VALUES (1, 10, 0), (2, 20, 0), (3, 30, 0)")
}

func TestNoChangeCascadesIntoAHiddenTable(t *testing.T) {
	for name, update := range map[string]func(source, target *dbrig.Database){
		"compared": func(source, target *dbrig.Database) { source.SyncSays(target, 0, "1 updated, 1 deleted") },
		"stream":   func(source, target *dbrig.Database) { source.Streams(target, "1 updated, 1 deleted", "--with", "all") },
		"log": func(source, target *dbrig.Database) {
			source.SyncSays(target, 0, "1 updated, 1 deleted", dbrig.ByLog("--setting=verify=checksum")...)
		},
		"replace": func(source, target *dbrig.Database) { source.CopyTo(target, 0, "--replace") },
	} {
		t.Run(name, func(t *testing.T) {
			source, target := withCodes(dbrig.NewLoggedMariaDB(t)), newRestrictedMariaDB(t)
			source.SyncSays(target, 0, "3 inserted", dbrig.ByLog("--with", "all")...)
			hidden := withHiddenChild(target, cascading)
			source.Exec("DELETE FROM t WHERE id = 1", "UPDATE t SET code = 21 WHERE id = 2")
			update(source, target)
			source.Equals(target, "SELECT * FROM t ORDER BY id")
			hidden.Expect("SELECT * FROM child ORDER BY id", "1|10", "2|20")
			hidden.Exec("INSERT INTO child VALUES (3, 30)") // its keys still refer to t
		})
	}
}

func TestHiddenKeyWithoutACascadeRefusesADelete(t *testing.T) {
	source, target := withCodes(dbrig.NewLoggedMariaDB(t)), newRestrictedMariaDB(t)
	source.SyncSays(target, 0, "3 inserted", dbrig.ByLog("--with", "all")...)
	withHiddenChild(target, "")
	source.Exec("DELETE FROM t WHERE id = 3").Streams(target, "1 deleted", "--with", "all")
	source.Exec("DELETE FROM t WHERE id = 1").SyncSays(target, 1, "foreign key", dbrig.ByLog("--with", "all")...)
	source.SyncSays(target, 1, "foreign key")
	source.Exec("INSERT INTO t VALUES (1, 10, 0)", "ALTER TABLE t MODIFY n text").SyncSays(target, 6, "a table that the account cannot see")
	target.Expect("SELECT id FROM t ORDER BY id", "1", "2")
}

func TestOverwritingCopyDoesNotCascadeIntoAHiddenTable(t *testing.T) {
	source, target := withCodes(dbrig.NewSQLite(t)), withCodes(newRestrictedMariaDB(t))
	hidden := withHiddenChild(target, cascading)
	source.Exec("UPDATE t SET n = 1").CopyTo(target, 0, "--upsert")
	replace := dbrig.Settings{"writeMode": "replace", "username": target.User}
	dbrig.OneTable(source.Exec("UPDATE t SET n = 2"), target, replace).Run()
	source.Equals(target, "SELECT * FROM t ORDER BY id")
	source.Exec("UPDATE t SET code = 21 WHERE id = 2").CopySays(target, 3, `"rows_dirty":1`, "--upsert")

	hidden.Exec("GRANT SELECT ON child TO " + target.User)
	source.CopySays(target, 1, "child violates the foreign key", "--replace")
	hidden.Exec("GRANT ALL ON " + hidden.Name + ".* TO " + target.User)
	dbrig.OneTable(source, target, replace).Fails("would cascade into table " + hidden.Name + ".child")
	hidden.Expect("SELECT * FROM child ORDER BY id", "1|10", "2|20")
}

func TestStreamLooksForTheParentOfAChangedRow(t *testing.T) {
	source, target := withCodes(dbrig.NewLoggedMariaDB(t)), newRestrictedMariaDB(t)
	target.Exec("CREATE TABLE own (n int PRIMARY KEY)", "INSERT INTO own VALUES (0), (1)", "CREATE TABLE t (id int PRIMARY KEY, code int, n int, FOREIGN KEY (n) REFERENCES own (n))")
	source.SyncSays(target, 0, "3 inserted", dbrig.ByLog()...)
	source.Exec("UPDATE t SET n = 1 WHERE id = 1").Streams(target, "1 updated")
	source.Exec("UPDATE t SET n = 2 WHERE id = 1").SyncSays(target, 1, "own", dbrig.ByLog()...)
	target.Expect("SELECT n FROM t WHERE id = 1", "1")
}
