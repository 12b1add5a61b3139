package created

import "testing"

// newRestrictedMariaDB lets weft log in as an account with rights on this database only.
func newRestrictedMariaDB(t *testing.T) *database {
	d := newMariaDB(t)
	d.user = "own_" + d.name
	return d.exec("CREATE USER "+d.user+" IDENTIFIED BY 'test'", "GRANT ALL ON "+d.name+".* TO "+d.user)
}

// withHiddenChild returns another database, whose table child refers to both unique keys of the rows 1 and 2 of t.
func withHiddenChild(target *database, actions string) *database {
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
		"stream":   func(source, target *database) { source.streams(target, "1 updated, 1 deleted", "--with", "all") },
		"log": func(source, target *database) {
			source.syncSays(target, 0, "1 updated, 1 deleted", byLog("--setting=verify=checksum")...)
		},
		"replace": func(source, target *database) { source.copyTo(target, 0, "--replace") },
	} {
		t.Run(name, func(t *testing.T) {
			source, target := withCodes(newLoggedMariaDB(t)), newRestrictedMariaDB(t)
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
	source, target := withCodes(newLoggedMariaDB(t)), newRestrictedMariaDB(t)
	source.syncSays(target, 0, "3 inserted", byLog("--with", "all")...)
	withHiddenChild(target, "")
	source.exec("DELETE FROM t WHERE id = 3").streams(target, "1 deleted", "--with", "all")
	source.exec("DELETE FROM t WHERE id = 1").syncSays(target, 1, "foreign key", byLog("--with", "all")...)
	source.syncSays(target, 1, "foreign key")
	source.exec("INSERT INTO t VALUES (1, 10, 0)", "ALTER TABLE t MODIFY n text").syncSays(target, 6, "a table that the account cannot see")
	target.expect("SELECT id FROM t ORDER BY id", "1", "2")
}

func TestOverwritingCopyDoesNotCascadeIntoAHiddenTable(t *testing.T) {
	source, target := withCodes(newSQLite(t)), withCodes(newRestrictedMariaDB(t))
	hidden := withHiddenChild(target, cascading)
	source.exec("UPDATE t SET n = 1").copyTo(target, 0, "--upsert")
	replace := settings{"writeMode": "replace", "username": target.user}
	oneTable(source.exec("UPDATE t SET n = 2"), target, replace).run()
	source.equals(target, "SELECT * FROM t ORDER BY id")
	source.exec("UPDATE t SET code = 21 WHERE id = 2").copySays(target, 3, `"rows_dirty":1`, "--upsert")

	hidden.exec("GRANT SELECT ON child TO " + target.user)
	source.copySays(target, 1, "child violates the foreign key", "--replace")
	hidden.exec("GRANT ALL ON " + hidden.name + ".* TO " + target.user)
	oneTable(source, target, replace).fails("would cascade into table " + hidden.name + ".child")
	hidden.expect("SELECT * FROM child ORDER BY id", "1|10", "2|20")
}

func TestStreamLooksForTheParentOfAChangedRow(t *testing.T) {
	source, target := withCodes(newLoggedMariaDB(t)), newRestrictedMariaDB(t)
	target.exec("CREATE TABLE own (n int PRIMARY KEY)", "INSERT INTO own VALUES (0), (1)", "CREATE TABLE t (id int PRIMARY KEY, code int, n int, FOREIGN KEY (n) REFERENCES own (n))")
	source.syncSays(target, 0, "3 inserted", byLog()...)
	source.exec("UPDATE t SET n = 1 WHERE id = 1").streams(target, "1 updated")
	source.exec("UPDATE t SET n = 2 WHERE id = 1").syncSays(target, 1, "own", byLog()...)
	target.expect("SELECT n FROM t WHERE id = 1", "1")
}
