package cdc

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// alterCase changes a table whose column v has a type, and a row with a value. ? stands for the table.
type alterCase struct {
	column, value, change string
	isGap                 bool
}

// checkAlters gives each case a table of its own, with an insert before the change and one after it. The server judges:
// if it shows other values after the change, that must be a gap. A history without a gap must have the server's rows.
func checkAlters(source *dbrig.Database, cases []alterCase) {
	t, target, u := source.T, dbrig.NewSQLite(source.T), dbrig.NewUser(source.T, nil)
	args := []string{"copy", source.URL(), target.URL(), "--history"}
	in := func(i int, text string) string { return strings.ReplaceAll(text, "?", fmt.Sprintf("t%02d", i)) }
	insert := func(i, id int) {
		source.Exec(in(i, fmt.Sprintf("INSERT INTO ? (id, v) VALUES (%d, %s)", id, cases[i].value)))
	}
	for i, c := range cases {
		source.Exec(in(i, "CREATE TABLE ? (id int PRIMARY KEY, v "+c.column+")"))
		insert(i, 1)
	}
	u.Says(0, "SUCCEEDED", args...)
	const values = "SELECT id, v FROM ? ORDER BY id"
	for i, c := range cases {
		insert(i, 2)
		before := source.Rows(in(i, values))
		for statement := range strings.SplitSeq(in(i, c.change), "; ") {
			source.Exec(statement)
		}
		if after := source.Rows(in(i, values)); !c.isGap && !slices.EqualFunc(before, after, isSameValue) {
			t.Errorf("%s has changed %q to %q", c.change, before, after)
		}
		if !c.isGap {
			insert(i, 3)
		}
	}
	said := u.Says(1, "has stopped at a gap", append(args, "-o", "json")...)
	_, stopped, _ := strings.Cut(said, `"stopped_tables"`)
	stopped, _, _ = strings.Cut(stopped, "]")
	for i, c := range cases {
		if strings.Contains(stopped, in(i, `?"`)) != c.isGap {
			t.Errorf("%s, %s: want a gap: %v", c.column, c.change, c.isGap)
		} else if !c.isGap { // the first row is from the copy, and has not passed the decoder of the log
			target.Expect(in(i, "SELECT count(*), count(DISTINCT quote(v)) FROM ?"), "3|1")
		}
	}
}

// isSameValue ignores the zeros that a longer fraction adds.
func isSameValue(before, after string) bool {
	more, ok := strings.CutPrefix(after, before)
	return ok && strings.Trim(more, ".0") == ""
}

func lax(change string) string { return inSession("sql_mode", "''", change) }

var altersOfMySQL = []alterCase{
	{"varchar(9)", "'a'", "ALTER TABLE ? ALTER COLUMN v SET DEFAULT 'x', ALTER id DROP DEFAULT", false},
	{"varchar(9)", "'é'", "ALTER TABLE ? MODIFY v varchar(9) DEFAULT 'x' COMMENT 'NOT NULL, first'", false},
	{"int", "1", "ALTER TABLE ? ENGINE = MyISAM COMMENT 'a'; ALTER TABLE ? ENGINE InnoDB, ROW_FORMAT = DYNAMIC, FORCE; OPTIMIZE TABLE ?", false},
	{"int", "1", "ALTER TABLE ? ADD CONSTRAINT ?c CHECK (v > 0), ADD CONSTRAINT u UNIQUE (id, v), ADD INDEX i (v); ALTER TABLE ? DROP INDEX i", false},
	{"int", "1", "ALTER TABLE ? ADD CONSTRAINT ?f FOREIGN KEY (v) REFERENCES ? (id); ALTER TABLE ? DROP FOREIGN KEY ?f", false},
	{"int", "1", "ALTER TABLE ? PARTITION BY HASH (id) PARTITIONS 3; ALTER TABLE ? COALESCE PARTITION 1; ALTER TABLE ? REMOVE PARTITIONING", false},
	{"int", "1", "ALTER TABLE ? ADD a int AFTER id, ADD b json FIRST, ADD (c text, engine enum('a', 'b'))", false},
	{"int", "1", "ALTER TABLE ? MODIFY v int NOT NULL FIRST", false},
	{"tinyint", "-128", "ALTER TABLE ? MODIFY v mediumint; ALTER TABLE ? CHANGE v v bigint", false},
	{"mediumint", "-8388608", "ALTER TABLE ? MODIFY v int", false},
	{"int unsigned", "4294967295", "ALTER TABLE ? MODIFY v bigint", false},
	{"decimal(4,1)", "-123.4", "ALTER TABLE ? MODIFY v numeric(9,1)", false},
	{"varchar(9)", "'a '", "ALTER TABLE ? MODIFY v varchar(300); ALTER TABLE ? MODIFY v text", false},
	{"char(9)", "'a'", "ALTER TABLE ? MODIFY v varchar(9) COLLATE utf8mb4_bin", false},
	{"text CHARACTER SET latin1", "'é€'", "ALTER TABLE ? CONVERT TO CHARACTER SET utf8mb4", false},
	{"varbinary(2)", "x'6162'", "ALTER TABLE ? MODIFY v blob", false},
	{"enum('a','it''s')", "'it''s'", "ALTER TABLE ? MODIFY v enum('a', 'it''s', 'c')", false},
	{"datetime(1)", "'2020-01-02 03:04:05.6'", "ALTER TABLE ? MODIFY v datetime(1) DEFAULT CURRENT_TIMESTAMP(1) ON UPDATE now(1)", false},
	{"int", "1", "ALTER TABLE ? DEFAULT CHARSET latin1; ALTER TABLE ? ADD a varchar(3)", false},

	{"varchar(9)", "'abc'", lax("ALTER TABLE ? MODIFY v varchar(2); ALTER TABLE ? MODIFY v varchar(9)"), true},
	{"varchar(9)", "'a '", "ALTER TABLE ? MODIFY v char(9)", true},
	{"char(3)", "'a'", inSession("sql_mode", "PAD_CHAR_TO_FULL_LENGTH", "ALTER TABLE ? MODIFY v varchar(9)"), true},
	{"varchar(9) CHARACTER SET utf8mb4", "'目'",
		lax("ALTER TABLE ? MODIFY v varchar(9), CHARSET latin1; ALTER TABLE ? MODIFY v varchar(9) CHARSET utf8mb4"), true},
	{"int", "NULL", lax("ALTER TABLE ? MODIFY v int NOT NULL; ALTER TABLE ? MODIFY v int"), true},
	{"int", "-1", lax("ALTER TABLE ? MODIFY v bigint unsigned"), true},
	{"decimal(4,2)", "1.25", "ALTER TABLE ? MODIFY v decimal(9,1)", true},
	{"float", "0.1", "ALTER TABLE ? MODIFY v double", true},
	{"binary(2)", "'ab'", "ALTER TABLE ? MODIFY v binary(3)", true},
	{"enum('a','b')", "'b'", lax("ALTER TABLE ? MODIFY v enum('a', 'c')"), true},
	{"datetime(1)", "'2020-01-02 03:04:05.6'", "ALTER TABLE ? MODIFY v datetime", true},
	{"int NOT NULL", "0", "ALTER TABLE ? ADD INDEX (v), MODIFY v int NOT NULL AUTO_INCREMENT", true},
	{"int", "1", "ALTER TABLE ? DROP v, ADD v int", true},
	{"int", "1", "ALTER TABLE ? ADD a int NOT NULL", true},
	{"int", "1", inSession("sql_log_bin", "0", "ALTER TABLE ? ADD a int DEFAULT 7"), true},
}

func TestHistoryOfMariaDBFollowsAltersThatKeepValues(t *testing.T) {
	checkAlters(dbrig.NewLoggedMariaDB(t), append(altersOfMySQL,
		alterCase{"text", "'a'", "ALTER TABLE ? ADD a text, ADD b uuid; ALTER TABLE ? ADD UNIQUE (a)", false},
		alterCase{"int", "NULL", "SET STATEMENT sql_mode = '' FOR ALTER TABLE ? MODIFY v int NOT NULL", true},
		alterCase{"int", "1", "ALTER IGNORE TABLE ? ADD UNIQUE (v)", true}))
}

func TestHistoryOfPostgreSQLFollowsAltersThatKeepValues(t *testing.T) {
	const unlogged = "ALTER TABLE ? SET UNLOGGED; DELETE FROM ? WHERE id = 1; ALTER TABLE ? SET LOGGED"
	checkAlters(dbrig.NewLoggedPostgres(t), []alterCase{
		{"int", "1", "VACUUM FULL ?", false},
		{"text", "'a'", "CLUSTER ? USING ?_pkey", false},
		{"int", "1", "ALTER TABLE ? ALTER v SET DEFAULT 7, ALTER v SET NOT NULL, ADD CHECK (v > 0); COMMENT ON COLUMN ?.v IS 'a'; VACUUM FULL ?", false},
		{"varchar(3)", "'a'", "ALTER TABLE ? ALTER v TYPE varchar(9); ALTER TABLE ? ALTER v TYPE text", false},
		{"numeric(4,1)", "1.5", "ALTER TABLE ? ALTER v TYPE numeric(9,1)", false},
		{"int", "1", "ALTER TABLE ? ADD a int; ALTER TABLE ? ALTER a SET DEFAULT 7", false},

		{"int", "1", "ALTER TABLE ? ALTER v TYPE int USING v * 2; VACUUM FULL ?", true},
		{"int", "1", "ALTER TABLE ? ALTER v TYPE bigint", true},
		{"varchar", "'a'", "ALTER TABLE ? ALTER v TYPE text USING upper(v); VACUUM FULL ?", true},
		{"int", "1", unlogged, true},
		{"text", "'a'", unlogged, true},
		{"text", "'a'", "ALTER TABLE ? ADD a int DEFAULT 7; ALTER TABLE ? ALTER a DROP DEFAULT; VACUUM FULL ?", true},
	})
}

func TestHistoryOfAListedEmptyTableFollowsVacuumFull(t *testing.T) {
	source := dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).Exec(dbrig.NumberedTable, "CREATE PUBLICATION weft FOR TABLE t")
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), dbrig.NewSQLite(t).URL())
	run(0, "SUCCEEDED")
	source.Exec("VACUUM FULL t")
	run(0, "SUCCEEDED")
	source.Exec("INSERT INTO t VALUES (1, 1)", "ALTER TABLE t ALTER n TYPE int USING n * 2")
	run(1, "the file of t has changed")
}

func TestHistoryOfAChildStopsOnlyIfARowCascades(t *testing.T) {
	source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE parent (id int PRIMARY KEY AUTO_INCREMENT)", "INSERT INTO parent VALUES (1), (2), (3)",
		"CREATE TABLE child (id int PRIMARY KEY, CONSTRAINT up FOREIGN KEY (id) REFERENCES parent (id) ON DELETE CASCADE) SELECT id FROM parent")
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), dbrig.NewSQLite(t).URL())
	run(0, "SUCCEEDED")
	source.Exec("ALTER TABLE parent MODIFY id int NOT NULL AUTO_INCREMENT COMMENT 'a'")
	run(0, "SUCCEEDED")
	source.Exec("ALTER TABLE parent ADD a int DEFAULT 7", "INSERT INTO parent VALUES (4, 4)")
	run(1, "has stopped at a gap")
	run(0, "has a gap", "--on-gap=skip")
	source.Exec("ALTER TABLE parent ADD b int DEFAULT 7", "DELETE FROM parent WHERE id = 1")
	run(0, "cascaded", "--on-gap=skip")
	source.Exec("DELETE FROM parent WHERE id = 2", "ALTER TABLE child DROP FOREIGN KEY up")
	run(1, "cascaded")
}

func TestHistoryStopsAtAColumnThatHasTakenTheNameOfAnother(t *testing.T) {
	// The exit code is 1 if the run has written changes before the gap.
	for removal, code := range map[string]int{"DROP a": 1, "RENAME a TO old": 2} {
		t.Run(removal, func(t *testing.T) {
			source, target := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)"), dbrig.NewSQLite(t)
			history := dbrig.NewUser(t, nil).HistoryOf(source.URL(), target.URL())
			history(0, "SUCCEEDED")
			source.Exec("ALTER TABLE t ADD a int; UPDATE t SET a = 7; ALTER TABLE t " + removal + "; ALTER TABLE t ADD a int")
			history(code, "gap")
		})
	}
}
