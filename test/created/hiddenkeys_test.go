package created

import (
	"testing"
)

// withHiddenChild gives a MariaDB target an account with rights on its own database only. It returns another database,
// whose table child refers to both unique keys of the rows 1 and 2 of t.
func withHiddenChild(target *database, actions string) *database {
	target.user = "own_" + target.name
	target.exec("CREATE USER "+target.user+" IDENTIFIED BY 'test'", "GRANT ALL ON "+target.name+".* TO "+target.user)
	parent := " REFERENCES " + target.name + ".t "
	return newMariaDB(target.t).exec("CREATE TABLE child (id int, code int, FOREIGN KEY (id)"+parent+"(id) "+actions+", FOREIGN KEY (code)"+parent+"(code) "+actions+")",
		"INSERT INTO child VALUES (1, 10), (2, 20)")
}

const cascading = "ON DELETE CASCADE ON UPDATE SET NULL"

func withCodes(d *database) *database {
	return d.exec("CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, n int)", "INSERT INTO t VALUES (1, 10, 0), (2, 20, 0), (3, 30, 0)")
}

func TestNoChangeCascadesIntoAHiddenTable(t *testing.T) {
	for name, update := range map[string]func(source, target *database){
		"compared": func(source, target *database) { source.syncSays(target, 0, "1 updated, 1 deleted") },
		"stream":   func(source, target *database) { source.streams(target, "1 updated, 1 deleted") },
		"log": func(source, target *database) {
			source.syncSays(target, 0, "1 updated, 1 deleted", byLog("--setting=verify=checksum")...)
		},
		"replace": func(source, target *database) { source.copyTo(target, 0, "--replace") },
	} {
		t.Run(name, func(t *testing.T) {
			source, target := withCodes(newLoggedMariaDB(t)), newMariaDB(t)
			source.syncSays(target, 0, "3 inserted", byLog("--with", "all")...)
			hidden := withHiddenChild(target, cascading)
			source.exec("DELETE FROM t WHERE id = 1", "UPDATE t SET code = 21 WHERE id = 2")
			update(source, target)
			source.equals(target, "SELECT * FROM t ORDER BY id")
			hidden.expect("SELECT * FROM child ORDER BY id", "1|10", "2|20")
			hidden.exec("INSERT INTO child VALUES (3, 30)") // its keys still refer to t
		})
	}
}

func TestHiddenKeyWithoutACascadeRefusesADelete(t *testing.T) {
	source, target := withCodes(newLoggedMariaDB(t)), newMariaDB(t)
	source.syncSays(target, 0, "3 inserted", byLog("--with", "all")...)
	withHiddenChild(target, "")
	source.exec("DELETE FROM t WHERE id = 3").streams(target, "1 deleted")
	source.exec("DELETE FROM t WHERE id = 1").syncSays(target, 1, "foreign key", "--by=log")
	source.syncSays(target, 1, "foreign key")
	source.exec("ALTER TABLE t MODIFY n text").syncSays(target, 3, "a table that the account cannot see")
	target.expect("SELECT id FROM t ORDER BY id", "1", "2")
}

func TestOverwritingCopyDoesNotCascadeIntoAHiddenTable(t *testing.T) {
	source, target := withCodes(newSQLite(t)), withCodes(newMariaDB(t))
	hidden := withHiddenChild(target, cascading)
	source.exec("UPDATE t SET n = 1").copyTo(target, 0, "--upsert")
	replace := settings{"writeMode": "replace", "username": target.user}
	oneTable(source.exec("UPDATE t SET n = 2"), target, replace).run()
	source.equals(target, "SELECT * FROM t ORDER BY id")
	source.exec("UPDATE t SET code = 21 WHERE id = 2").copySays(target, 1, "changes a unique value", "--upsert")

	hidden.exec("GRANT SELECT ON child TO " + target.user)
	oneTable(source, target, replace).fails("would cascade into table " + hidden.name + ".child")
	hidden.expect("SELECT * FROM child ORDER BY id", "1|10", "2|20")
}

func TestStreamLooksForTheParentOfAChangedRow(t *testing.T) {
	source, target := withCodes(newLoggedMariaDB(t)), newMariaDB(t)
	source.syncSays(target, 0, "3 inserted", byLog()...)
	target.exec("CREATE TABLE own (n int PRIMARY KEY)", "INSERT INTO own VALUES (0), (1)", "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES own (n)")
	source.syncSays(target, 0, noChanges, "--by=log")
	source.exec("UPDATE t SET n = 1 WHERE id = 1").streams(target, "1 updated")
	source.exec("UPDATE t SET n = 2 WHERE id = 1").syncSays(target, 1, "own", "--by=log")
	target.expect("SELECT n FROM t WHERE id = 1", "1")
}
