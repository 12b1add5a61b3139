package cdc

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// stopped runs a history, and returns the tables that have stopped, without their database. Then it lets them go on.
func stopped(u dbrig.User, source, target *dbrig.Database) (tables []string) {
	u.T.Helper()
	args := []string{"copy", source.URL(), target.URL(), "--history", "-t", "t,audit"}
	ran := u.Start(append(args, "-o", "json")...).Wait(u.T)
	var result struct {
		Log struct {
			Stopped []string `json:"stopped_tables"`
		}
	}
	if err := json.Unmarshal([]byte(ran.Stdout), &result); err != nil || (ran.Code == 0) != (result.Log.Stopped == nil) {
		u.T.Fatalf("the history ended with %d:\n%s%s", ran.Code, ran.Stdout, ran.Stderr)
	}
	for _, name := range result.Log.Stopped {
		tables = append(tables, strings.TrimPrefix(name, source.Name+"."))
	}
	if tables != nil {
		u.Says(0, "has a gap", append(args, "--on-gap=skip")...)
	}
	return tables
}

// stopCase is a change, and the tables that it stops.
type stopCase struct{ change, stops string }

func expectStops(u dbrig.User, source, target *dbrig.Database, cases ...stopCase) {
	u.T.Helper()
	for _, c := range cases {
		source.Exec(c.change)
		if got := strings.Join(stopped(u, source, target), " "); got != c.stops {
			u.T.Errorf("%s has stopped %q, want %q", c.change, got, c.stops)
		}
	}
}

func asStatement(change string) string { return inSession("binlog_format", "STATEMENT", change) }

func TestStatementReachesOnlyTheTablesThatItCanTouch(t *testing.T) {
	checkStatementReach(dbrig.NewLoggedMariaDB(t))
}

func checkStatementReach(source *dbrig.Database) {
	target, u := dbrig.NewSQLite(source.T), dbrig.NewUser(source.T, nil)
	const trigger = "CREATE TRIGGER copies AFTER INSERT ON cause FOR EACH ROW BEGIN IF NEW.n > 0 THEN INSERT audit VALUES (NEW.n); END IF; END"
	source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)", "CREATE TABLE audit (n int)", "CREATE TABLE plain (n bigint)", "CREATE TABLE cause (n int)", trigger,
		"CREATE FUNCTION bump() RETURNS int DETERMINISTIC BEGIN UPDATE t SET n = n + 1; RETURN 1; END",
		"CREATE VIEW same_rows AS SELECT * FROM t", "CREATE VIEW bumping AS SELECT bump() AS n")
	const checksum = "REPLACE INTO plain (n) SELECT COALESCE(BIT_XOR(CRC32(CONCAT_WS('#', id, n))), 0) FROM t FORCE INDEX (`PRIMARY`) WHERE (id > 0)"
	expectStops(u, source, target,
		stopCase{"DO 0", ""},
		stopCase{asStatement(checksum + "; DELETE FROM plain WHERE n IN (SELECT n FROM same_rows); CREATE TABLE made SELECT * FROM t"), ""},
		stopCase{asStatement("UPDATE plain, t SET t.n = 2"), "t"},
		stopCase{asStatement("UPDATE same_rows SET n = 3"), "t"},
		stopCase{asStatement("INSERT INTO cause VALUES (1)"), "audit"},
		stopCase{asStatement("INSERT INTO plain VALUES (bump())"), "audit t"},
		stopCase{asStatement("INSERT INTO plain SELECT b.n FROM cause c, bumping b"), "audit t"},
		stopCase{asStatement("INSERT INTO cause VALUES (2)") + "; DROP TRIGGER copies; " + trigger, "audit t"})

	source.User = "u" + source.Name
	account := source.User + "@'127.0.0.1'"
	source.Exec("CREATE USER "+account+" IDENTIFIED BY 'test'", "GRANT SELECT ON "+source.Name+".* TO "+account,
		"GRANT REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO "+account, "CREATE TABLE mysql."+source.User+" (n int)")
	expectStops(u, source, target,
		stopCase{asStatement("DELETE FROM mysql." + source.User + " WHERE n = 1"), ""},
		stopCase{asStatement("INSERT INTO cause VALUES (3)"), "audit t"},
		stopCase{"GRANT TRIGGER ON cause TO " + account + "; " + asStatement("INSERT INTO cause VALUES (4)"), "audit t"},
		stopCase{"GRANT TRIGGER ON audit TO " + account + "; " + asStatement("INSERT INTO cause VALUES (5)"), "audit"})
	source.Exec("DROP TABLE mysql."+source.User, "DROP USER "+account)
}

// The steps of the tools for online schema changes, before and in their swaps.
const (
	perconaSwap = "RENAME TABLE t TO _t_old, _t_new TO t; DROP TABLE _t_old"
	ghostSwap   = "rename /* gh-ost */ table t to _t_del, _t_gho to t; DROP TABLE _t_del"
)

func perconaCopy(alter string) string {
	return "CREATE TABLE _t_new LIKE t; ALTER TABLE _t_new " + alter + "; " +
		"CREATE TRIGGER pt_osc_t_del AFTER DELETE ON t FOR EACH ROW DELETE IGNORE FROM _t_new WHERE id <=> OLD.id; " +
		"CREATE TRIGGER pt_osc_t_upd AFTER UPDATE ON t FOR EACH ROW REPLACE INTO _t_new (id, n) VALUES (NEW.id, NEW.n); " +
		"CREATE TRIGGER pt_osc_t_ins AFTER INSERT ON t FOR EACH ROW REPLACE INTO _t_new (id, n) VALUES (NEW.id, NEW.n); " +
		"INSERT IGNORE INTO _t_new (id, n) SELECT id, n FROM t; "
}

func ghostCopy(alter string) string {
	return "create /* gh-ost */ table _t_gho like t; alter /* gh-ost */ table _t_gho " + alter + "; INSERT IGNORE INTO _t_gho (id, n) SELECT id, n FROM t; "
}

func TestSwapOfAnOnlineSchemaChangeCountsAsItsAlter(t *testing.T) {
	checkSwaps(dbrig.NewLoggedMariaDB(t))
}

func checkSwaps(source *dbrig.Database) {
	target, u := dbrig.NewSQLite(source.T), dbrig.NewUser(source.T, nil)
	source.Exec(dbrig.NumberedTable, "CREATE TABLE audit (n int)")
	expectStops(u, source, target,
		stopCase{"DO 0", ""},
		stopCase{perconaCopy("ADD a int AFTER id") + "INSERT INTO t VALUES (1, 1)", ""},
		stopCase{"INSERT INTO t VALUES (2, 1); " + perconaSwap + "; INSERT INTO t VALUES (3, 7, 1)", ""},
		stopCase{ghostCopy("MODIFY n bigint, ADD INDEX (n)") + ghostSwap + "; DELETE FROM t WHERE id = 1", ""})
	target.Expect("SELECT _op, id, n, a FROM t ORDER BY _seq", "insert|1|1|NULL", "insert|2|1|NULL", "insert|3|1|7", "delete|1|1|NULL")
	expectStops(u, source, target,
		stopCase{ghostCopy("ADD UNIQUE (n)") + ghostSwap, "t"},
		stopCase{perconaCopy("ADD b int DEFAULT 7") + perconaSwap, "t"},
		stopCase{perconaCopy("FORCE") + "DROP TRIGGER pt_osc_t_del; DELETE FROM t; " + perconaSwap, "t"},
		stopCase{perconaCopy("FORCE") + "TRUNCATE t; " + perconaSwap, "t"},
		stopCase{"CREATE TABLE _t_new LIKE t; " + perconaSwap, "t"})
}

func TestHistoryLeavesOutShadowTables(t *testing.T) {
	source := dbrig.NewLoggedMariaDB(t).Exec(dbrig.NumberedTable)
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), dbrig.NewSQLite(t).URL())
	run(0, "SUCCEEDED")
	source.Exec(perconaCopy("FORCE") + "INSERT INTO t VALUES (1, 1)")
	run(0, "_t_new is left out")
	source.Exec(perconaSwap)
	run(0, "SUCCEEDED")
}
