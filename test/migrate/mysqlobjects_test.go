//go:build long

package migrate

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// script runs statements with the server's client. They end in //, and {db} stands for the name of the database.
func (d *mysqlDatabase) script(text string) {
	d.T.Helper()
	d.client("mariadb", []byte("DELIMITER //\n"+strings.ReplaceAll(text, "{db}", d.Name)), "--comments", "--default-character-set=utf8mb4")
}

const mysqlObjects = `
CREATE TABLE item (id int PRIMARY KEY, name varchar(20))//
CREATE TABLE log (id int AUTO_INCREMENT PRIMARY KEY, what varchar(20))//
CREATE TABLE words (id int PRIMARY KEY, body text, FULLTEXT KEY (body)) ENGINE = MyISAM ROW_FORMAT = DYNAMIC//
INSERT INTO item VALUES (1, 'one')// INSERT INTO words VALUES (1, 'some words')//
CREATE FUNCTION early(x varchar(9)) RETURNS varchar(20) DETERMINISTIC RETURN concat(x, 'é😀?')//
ALTER DATABASE {db} CHARACTER SET latin1//
CREATE VIEW z AS SELECT id, name FROM item WHERE name <> 'it''s \\ x' WITH CHECK OPTION//
CREATE ALGORITHM = TEMPTABLE SQL SECURITY INVOKER VIEW a AS SELECT early(z.name) AS x, {db}.early('y') AS y FROM z JOIN item USING (id)//
CREATE TRIGGER second AFTER INSERT ON item FOR EACH ROW INSERT INTO {db}.log (what) VALUES ('second')//
CREATE TRIGGER third AFTER INSERT ON item FOR EACH ROW INSERT INTO log (what) VALUES ('third')//
CREATE TRIGGER {db}.zeroth AFTER INSERT ON {db}.item FOR EACH ROW PRECEDES second INSERT INTO log (what) VALUES ('first')//
SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES', time_zone = '+03:00'//
CREATE PROCEDURE "odd name"(IN n int) COMMENT 'counts' BEGIN /* it's kept */ SELECT count(*) + n, '\' FROM "{db}"."item"; END//
CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 02:00' COMMENT 'nightly' DO DELETE FROM log//
CREATE EVENT paused ON SCHEDULE AT '2037-01-01' ON COMPLETION PRESERVE DISABLE DO DELETE FROM log//
SET NAMES latin1, sql_mode = ''//
CREATE FUNCTION latin() RETURNS varchar(9) DETERMINISTIC RETURN '` + "\xe9" + `'//
CREATE VIEW old AS SELECT '` + "\xe9" + `' AS letter//
SET NAMES utf8mb4//
`

const mariaDBObjects = `
CREATE SEQUENCE numbers START WITH 5 INCREMENT BY 2 CACHE 10//
CREATE TABLE ticket (id int PRIMARY KEY DEFAULT nextval(numbers))//
INSERT INTO ticket VALUES (), ()//
SET sql_mode = ORACLE//
CREATE PACKAGE tools AS FUNCTION one RETURN int; END//
CREATE PACKAGE BODY tools AS FUNCTION one RETURN int AS BEGIN RETURN 1; END; END//
`

func TestObjectsOfMySQL(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.script(mysqlObjects + source.either(mariaDBObjects, ""))
		source.syncTo(target)
		source.Equals(target.Database, "SELECT * FROM a", "SELECT latin(), letter FROM old", "CALL `odd name`(1)")
		target.Expect("SELECT (SELECT count(*) FROM information_schema.triggers WHERE trigger_schema = DATABASE()), "+
			"(SELECT count(*) FROM information_schema.events WHERE event_schema = DATABASE())", "0|0")

		source.script(`CREATE OR REPLACE VIEW z AS SELECT id, name, 1 AS more FROM item// DROP FUNCTION early//
			CREATE FUNCTION early(x varchar(9)) RETURNS varchar(20) DETERMINISTIC RETURN upper(x)// CREATE PROCEDURE brief() DO 1//
			INSERT INTO item VALUES (2, 'two')//` + source.either("ALTER SEQUENCE numbers MAXVALUE 1000//", ""))
		source.syncTo(target)
		source.Exec("DROP PROCEDURE brief")
		source.syncTo(target)
		source.wantNoStatements(target)
		source.finish(target)
		source.finish(target)
		source.wantSameDump(target)

		// The copy acts on its own tables.
		target.Exec("INSERT INTO item VALUES (3, 'three')").Expect("SELECT what FROM log ORDER BY id", "first", "second", "third", "first", "second", "third")
		source.Expect("SELECT count(*) FROM log", "3")
		target.Expect("CALL `odd name`(0)", `3|\`)
		if source.isMariaDB {
			target.Exec("INSERT INTO ticket VALUES ()").Expect("SELECT max(id) > 7 FROM ticket", "1")
		}
	})
}

// A restored schema has the triggers already. Each must end up in the target once.
func TestRestoredObjectsOfMySQL(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.script(mysqlObjects)
		target.script(strings.Replace(mysqlObjects, "ENGINE = MyISAM", "", 1))
		dbrig.Same(t, "what the target lacks", []string{"table engine " + target.Name + ".words: it waits for the cut-over"}, source.missing(target))
		source.finish(target)
		source.wantSameDump(target)
	})
}

// newAccount returns the name of an account with some privileges. {db} stands for the database.
func (d *mysqlDatabase) newAccount(prefix string, privileges ...string) string {
	name := prefix + strings.ToUpper(d.Name)
	d.Exec("CREATE USER " + name + " IDENTIFIED BY 'test'")
	for _, privilege := range privileges {
		d.Exec("GRANT " + strings.ReplaceAll(privilege, "{db}", d.Name) + " TO " + name)
	}
	return name
}

// wantLines checks that each text is in some line.
func wantLines(t *testing.T, lines []string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if linesWith(lines, text) == nil {
			t.Errorf("no line has %q:\n%s", text, strings.Join(lines, "\n"))
		}
	}
}

// What an account may not see or create stops no row. Each hint works.
func TestPrivilegesForObjectsOfMySQL(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.script(`CREATE TABLE t (id int PRIMARY KEY, n int AS (id + 1))// INSERT INTO t (id) VALUES (1)// CREATE VIEW v AS SELECT id FROM t//
			CREATE PROCEDURE p() DO 1// CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET @n = 1// CREATE EVENT e ON SCHEDULE AT '2037-01-01' DO DO 1//
			CREATE PROCEDURE dynamic() BEGIN PREPARE s FROM 'DELETE FROM {db}.t'; EXECUTE s; END//`)
		source.User, target.User = source.newAccount("r", "SELECT ON {db}.*"), target.newAccount("w", "ALL ON {db}.*")
		source.syncTo(target)
		source.Equals(target.Database, "SELECT * FROM t")
		missing := source.missing(target)
		wantLines(t, missing, "view "+target.Name+".v: the account may not read", "routine "+target.Name+".*: the account cannot see", "trigger "+target.Name+".*", "event "+target.Name+".*")
		for _, line := range missing {
			_, hint, _ := strings.Cut(line, "; run ")
			source.Exec(hint)
		}
		source.syncTo(target)
		missing = source.missing(target)
		wantLines(t, missing, "trigger "+target.Name+".g: it needs the privilege SUPER, or SET GLOBAL log_bin_trust_function_creators = 1",
			"procedure "+target.Name+".dynamic: a text in it names the database "+source.Name, "event "+target.Name+".e: it waits for the cut-over")
		source.Exec("DROP PROCEDURE dynamic", "SET GLOBAL log_bin_trust_function_creators = 1")
		defer source.Exec("SET GLOBAL log_bin_trust_function_creators = 0")
		source.finish(target)
		target.Expect("SELECT definer FROM information_schema.triggers WHERE trigger_schema = DATABASE()", target.User+"@%")
	})
}

func TestGrantsOfMySQL(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.script("CREATE TABLE t (id int PRIMARY KEY, n int)// CREATE PROCEDURE p() DO 1//")
		owner := source.newAccount("o", "SELECT, SHOW VIEW ON {db}.*")
		source.Exec("CREATE DEFINER = " + owner + " VIEW v AS SELECT id FROM t")
		app := source.newAccount("a", "SELECT ON {db}.v", "INSERT, UPDATE (n) ON {db}.t", "EXECUTE ON PROCEDURE {db}.p")
		grantsOn := func(d *mysqlDatabase) []string {
			lines := linesWith(slices.Concat(d.Rows("SHOW GRANTS FOR "+owner), d.Rows("SHOW GRANTS FOR "+app)), "ON `"+d.Name, "PROCEDURE `"+d.Name)
			return strings.Split(strings.ReplaceAll(strings.Join(lines, "\n"), "`"+d.Name+"`", "db"), "\n")
		}
		for _, change := range []string{"GRANT DELETE ON t TO " + app + " WITH GRANT OPTION", "REVOKE INSERT, UPDATE (n) ON t FROM " + app} {
			source.Exec(change)
			source.syncTo(target, "--with", "grants")
			dbrig.Same(t, "the privileges", grantsOn(source), grantsOn(target))
		}
		source.finish(target, "grants")
		source.wantSameDump(target)
	})
}

// An account that the target lacks is named, and so is what it owns.
func TestGrantsOfMySQLNeedAccounts(t *testing.T) {
	source, target := newMySQL(t, "mariadb"), newMySQL(t, "mysql8.4")
	owner := source.newAccount("o", "SELECT ON {db}.*")
	source.Exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE DEFINER = "+owner+" VIEW v AS SELECT id FROM t")
	source.syncTo(target, "--with", "grants")
	wantLines(t, source.missing(target, "grants"), "view "+target.Name+".v: it needs account "+owner+"@%", "SELECT on "+target.Name+".* for "+owner+"@%: it needs account")
	target.Exec("CREATE USER " + owner)
	source.finish(target, "grants")
	target.Expect("SELECT count(*) FROM v", "0")
}

func TestPublicSchemasOfMySQL(t *testing.T) {
	type use struct{ schema, product string }
	usual := []use{{"cacti", "mariadb"}, {"icingadb", "mysql8.4"}, {"roundcube-core", "mariadb"}, {"roundcube-core", "mysql8.4"}}
	for _, u := range rig.Sample(usual, use{"cacti", "mysql8.4"}, use{"icingadb", "mariadb"}) {
		t.Run(u.schema+" in "+u.product, func(t *testing.T) {
			script := dbrig.Must(cluster.MySQLSchema(t.Context(), u.schema))(t)
			source, target := newMySQL(t, u.product), newMySQL(t, u.product)
			// Cacti asks for a sql_mode that MySQL 8 lacks.
			source.client("mariadb", bytes.ReplaceAll(script, []byte("SET SESSION sql_mode = @sqlmode"), []byte("SET sql_mode = ''")), "--default-character-set=utf8mb4")
			source.syncTo(target)
			source.finish(target)
			source.wantSameDump(target)
			dbrig.Says(t, source.Diff(target.Database), 0)
		})
	}
}
