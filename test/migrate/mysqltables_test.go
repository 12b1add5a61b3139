//go:build long

package migrate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// createExactTables makes tables with all that only an exact copy has.
func (d *mysqlDatabase) createExactTables() {
	d.Exec("CREATE TABLE parent (id int NOT NULL, name varchar(9) NOT NULL, UNIQUE KEY (id)) COLLATE utf8mb4_unicode_ci",
		`CREATE TABLE item (id int AUTO_INCREMENT, code varchar(20) COLLATE utf8mb4_unicode_ci NOT NULL DEFAULT 'it''s' COMMENT 'what?', n int CHECK (n > 0),
			twice int AS (n * 2) VIRTUAL COMMENT 'v', label varchar(30) AS (concat(code, 'é😀')) STORED, hidden int DEFAULT 3 INVISIBLE, j json,
			day date NOT NULL DEFAULT '0000-00-00', changed timestamp NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP, body text, parent int,
			PRIMARY KEY (id, code(5)) USING BTREE COMMENT 'pk', KEY z (code) COMMENT 'hello', KEY quiet (day) `+d.either("IGNORED", "INVISIBLE, KEY sum ((n + 1), code DESC)")+`,
			KEY a (n DESC, code(3)) USING BTREE, UNIQUE KEY u (twice), FULLTEXT KEY words (body), CONSTRAINT small CHECK (code <> 'é' AND n < 100),
			CONSTRAINT fk FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE RESTRICT ON UPDATE NO ACTION)
			COLLATE utf8mb4_unicode_ci ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=8 STATS_PERSISTENT=1 COMMENT 'items'`,
		`CREATE TABLE visit (id int, day date NOT NULL, PRIMARY KEY (id, day)) PARTITION BY RANGE (year(day)) SUBPARTITION BY HASH (id) SUBPARTITIONS 2
			(PARTITION p1999 VALUES LESS THAN (2000) COMMENT 'old', PARTITION p2000 VALUES LESS THAN (2001))`,
		"CREATE TABLE region (c varchar(3), n int, m int AS (n + 1) STORED) PARTITION BY LIST COLUMNS (c) (PARTITION p0 VALUES IN ('a', 'b'), PARTITION p1 VALUES IN ('é'))",
		"INSERT INTO parent VALUES (1, 'one')", "INSERT INTO item (code, n, hidden, j, parent) VALUES ('a', 1, 7, '[1]', 1), ('b', 2, 8, NULL, NULL)",
		"INSERT INTO visit VALUES (1, '1999-01-01'), (2, '2000-01-01')", "INSERT INTO region (c, n) VALUES ('é', 1), ('é', 1), ('a', 2)")
}

func (d *mysqlDatabase) wantExactTables(target *mysqlDatabase) {
	d.T.Helper()
	dbrig.Same(d.T, "the tables", d.tables(), target.tables())
	d.Equals(target.Database, "SELECT *, hidden FROM item ORDER BY id", "SELECT * FROM visit ORDER BY id", "SELECT * FROM region ORDER BY n")
	dbrig.Says(d.T, d.Diff(target.Database), 0)
}

func TestExactTablesOfMySQLByCopy(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.createExactTables()
		source.CopyTo(target.Database, 0, "--with", "schema")
		source.wantExactTables(target)
		source.Exec("ALTER TABLE visit ADD PARTITION (PARTITION p2001 VALUES LESS THAN (2002))", "INSERT INTO visit VALUES (3, '2001-01-01')")
		source.CopyTo(target.Database, 0, "--with", "schema", "--replace")
		source.wantExactTables(target)
	})
}

func TestExactTablesOfMySQLByLog(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.createExactTables()
		source.syncTo(target, "--by", "log")
		source.wantExactTables(target)
		source.syncTo(target, dbrig.ByLog()...) // other flags make another job, whose first sync does not stream

		source.Exec("INSERT INTO item (code, n, hidden) VALUES ('c', 3, 9)", "UPDATE item SET n = 9, hidden = 1 WHERE id = 1", "UPDATE visit SET day = '1999-05-05' WHERE id = 2")
		source.Streams(target.Database, " 2 inserted, 1 updated, 1 deleted", "--with", "schema")
		source.wantExactTables(target)

		// No row changes.
		source.Exec("ALTER TABLE visit ADD PARTITION (PARTITION p2001 VALUES LESS THAN (2002))", "ALTER TABLE item ADD KEY later (hidden), STATS_PERSISTENT=DEFAULT",
			"ALTER TABLE region ADD CONSTRAINT named CHECK (n > 0)")
		source.syncTo(target, dbrig.ByLog()...)
		source.wantExactTables(target)

		source.syncTo(target, "--by", "log", "--compare-every", "1ms")
		target.Exec("UPDATE item SET hidden = 0, changed = changed WHERE id = 2")
		source.syncTo(target, "--by", "log", "--compare-every", "1ms")
		source.wantExactTables(target)

		source.Exec("ALTER TABLE visit ADD PARTITION (PARTITION p2002 VALUES LESS THAN (2003))", "INSERT INTO visit VALUES (3, '2002-01-01'), (4, '2001-01-01')",
			"ALTER TABLE visit DROP PARTITION p1999")
		source.syncTo(target, "--by", "log", "--allow-mass-delete")
		source.wantExactTables(target)

		source.syncTo(target, "--by", "log", "--rebuild", "*")
		source.wantExactTables(target)
		source.wantNoStatements(target, "--by", "log")
	})
}

// A delete that is tried, undone and repeated would crash MariaDB.
func TestSyncDeletesFromAFullTextIndex(t *testing.T) {
	source, target := newMySQL(t, "mariadb"), newMySQL(t, "mariadb")
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, body text, FULLTEXT KEY (body))", "INSERT INTO t SELECT seq, 'some words' FROM seq_1_to_9")
	for i, by := range []string{"compare", "compare", "log", "log"} {
		source.Exec(fmt.Sprint("DELETE FROM t WHERE id = ", i))
		source.syncTo(target, "--by", by)
		source.Equals(target.Database, "SELECT id FROM t WHERE MATCH (body) AGAINST ('words') ORDER BY id")
	}
}

// linesWith returns the lines that have one of some words, in a fixed order and without commas at their ends.
func linesWith(lines []string, words ...string) (found []string) {
	for _, line := range lines {
		if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(line, word) }) {
			found = append(found, strings.TrimSuffix(line, ","))
		}
	}
	return slices.Sorted(slices.Values(found))
}

// The rules survive a replaced and a rebuilt table, each once and under its name. A lost one goes.
func TestRulesOfMySQLWithAll(t *testing.T) {
	eachMySQL(t, func(t *testing.T, source, target *mysqlDatabase) {
		source.Exec(`CREATE TABLE t (id int PRIMARY KEY, n int, twice int AS (n * 2) VIRTUAL, next int AS (n + 1) STORED, KEY remark (n) COMMENT 'why',
			KEY quiet (next) `+source.either("IGNORED", "INVISIBLE, KEY sum ((n + 1))")+", CONSTRAINT small CHECK (n < 100), CHECK (n > 0))", "INSERT INTO t (id, n) VALUES (1, 1)")
		copyAll := func(flags ...string) {
			t.Helper()
			if _, lacks := source.CopyTo(target.Database, 0, append(flags, "--with", "all")...); lacks != nil {
				t.Errorf("the target lacks %q", lacks)
			}
			dbrig.Same(t, "the rules", linesWith(source.tables(), "KEY", "CHECK", "GENERATED"), linesWith(target.tables(), "KEY", "CHECK", "GENERATED"))
			source.Equals(target.Database, "SELECT id, n, twice, next FROM t ORDER BY id")
		}
		copyAll()
		copyAll("--replace")
		copyAll("--replace", "--rebuild", "*")
		source.Exec("ALTER TABLE t DROP CONSTRAINT small, DROP twice, ADD twice int AS (n * 3) STORED", "INSERT INTO t (id, n) VALUES (2, 500)")
		copyAll("--replace")
	})
}

// Another product or an old version gets all rows, and what it can have of the rest.
func TestExactTablesBetweenMySQLAndMariaDB(t *testing.T) {
	for _, pair := range []struct {
		from, to    string
		has, reason []string
	}{
		{"mariadb", "mysql8.4", []string{"CHECK", "/*!80000 INVISIBLE", "/*!80023 INVISIBLE", "GENERATED", "PARTITION p1999"}, nil},
		{"mysql8.4", "mariadb", []string{"CHECK", "IGNORED", "INVISIBLE", "GENERATED", "PARTITION `p1999`"}, []string{"index sum: it has an expression"}},
		{"mysql8.4", "mysql8.0", []string{"CHECK", "KEY `sum`", "GENERATED", "PARTITION p1999"}, nil},
		{"mysql8.4", "mysql5.7", []string{"GENERATED", "PARTITION p1999"}, []string{"INVISIBLE in column `hidden`: the target lacks that"}},
	} {
		t.Run(pair.from+" to "+pair.to, func(t *testing.T) {
			source, target := newMySQL(t, pair.from), newMySQL(t, pair.to)
			source.createExactTables()
			source.Exec("CREATE VIEW few AS SELECT id FROM item WHERE code = 'a'", "CREATE PROCEDURE p() SELECT 1")
			out := source.syncTo(target)
			for _, text := range pair.reason {
				if !strings.Contains(out, text) {
					t.Errorf("the sync does not say %q", text)
				}
			}
			for _, text := range pair.has {
				if linesWith(target.tables(), text) == nil {
					t.Errorf("the target has no %s:\n%s", text, strings.Join(target.tables(), "\n"))
				}
			}
			source.Equals(target.Database, "SELECT id, twice, label, hidden, day FROM item ORDER BY id", "SELECT * FROM region ORDER BY n", "SELECT * FROM few", "CALL p()")
			if pair.to == "mariadb" || pair.to == "mysql8.4" { // the others have no binlog
				source.wantNoStatements(target)
			}
		})
	}
}
