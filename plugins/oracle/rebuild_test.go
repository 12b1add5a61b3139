//go:build long

package oracle

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig/migrationrig"
)

func (s *schema) nightly() *migrationrig.Nightly {
	return &migrationrig.Nightly{T: s.t, Postgres: server.Postgres, Program: program.Path(s.t), Target: urlOf(s, "{table}"), Password: tns.Password,
		Watch: func(before func(string)) {
			server.Intercept(func(statement string) int {
				before(statement)
				return 0
			})
		}}
}

// listed returns the schema's rows in a view of the dictionary.
func (s *schema) listed(list, view, condition string) []string {
	rows, err := sqlconn.FirstColumn(server.Postgres.Query(s.t.Context(), "",
		fmt.Sprintf(`SELECT concat_ws('|', "TABLE_NAME", %s) FROM "SYS".%q WHERE "OWNER" = '%s' AND %s`, list, view, s.user, condition)))
	must(s.t, err)
	return rows
}

func TestRandomMigrations(t *testing.T) {
	target, fresh := newSchema(t), newSchema(t)
	n := target.nightly()
	n.Replay(1)
	n.Target = urlOf(fresh, "{table}")
	n.Sync(0, "SUCCEEDED")
	for view, list := range map[string]string{
		"ALL_TAB_COLS":     `"COLUMN_NAME", "DATA_TYPE", "CHAR_LENGTH", "DATA_PRECISION", "DATA_SCALE", "NULLABLE", nullif(trim("DATA_DEFAULT"), 'NULL')`,
		"ALL_TAB_COMMENTS": `"COMMENTS"`, "ALL_COL_COMMENTS": `"COLUMN_NAME", "COMMENTS"`,
		"ALL_INDEXES":      `regexp_replace("INDEX_NAME", '.*pkey.*', ''), "UNIQUENESS"`,
		"ALL_CONS_COLUMNS": `regexp_replace("CONSTRAINT_NAME", '.*pkey.*', ''), "COLUMN_NAME", "POSITION"`,
	} {
		wantRows(t, target.listed(list, view, "true"), fresh.listed(list, view, "true")...)
	}
	for _, table := range migrationrig.Tables {
		wantRows(t, target.stored("*", strings.ToUpper(table)), fresh.stored("*", strings.ToUpper(table))...)
	}
}

func TestRebuildKeepsOrNamesTheUsersParts(t *testing.T) {
	s := newSchema(t)
	n := s.nightly()
	n.Change("CREATE TABLE t (id serial PRIMARY KEY, n int, price numeric(4,2))", "INSERT INTO t (n, price) VALUES (1, 1), (2, 2), (3, 3.5)")
	n.Sync(0, "3 inserted", "--deletes=mark")
	s.exec("ALTER TABLE t ADD (own NUMBER(9) DEFAULT 9)", "UPDATE t SET own = id", "CREATE INDEX mine ON t (n, own)",
		`ALTER TABLE "T" ADD CONSTRAINT "ONCE" UNIQUE ("OWN")`, `ALTER TABLE "T" ADD CONSTRAINT "SMALL" CHECK ("OWN" < 10)`,
		"COMMENT ON COLUMN t.own IS 'it''s mine'", "GRANT SELECT ON t TO "+newSchema(t).user)
	parts := func() string {
		return fmt.Sprint(s.listed(`"INDEX_NAME"`, "ALL_INDEXES", `"INDEX_NAME" !~ 'pkey' ORDER BY 1`), s.listed(`"COMMENTS"`, "ALL_COL_COMMENTS", "true"),
			s.listed(`"CONSTRAINT_NAME"`, "ALL_CONSTRAINTS", `"CONSTRAINT_TYPE" <> 'P' ORDER BY 1`), s.listed(`"GRANTEE"`, "ALL_TAB_PRIVS", "true"))
	}
	before := parts()
	n.Change("ALTER TABLE t ALTER n TYPE varchar(9)", "DELETE FROM t WHERE id = 3", "INSERT INTO t (n) VALUES ('007')")
	n.Sync(0, "1 inserted, 2 updated, 1 deleted", "--deletes=mark")
	wantRows(t, s.stored(`"ID", "N", "OWN", "DELETED_AT" IS NULL`, "T"), "1|1|1|t", "2|2|2|t", "3|3|3|f", "4|007|9|t")
	wantRows(t, []string{parts()}, before)

	n.Change("ALTER TABLE t ALTER price TYPE real")
	n.Sync(1, `the values of column "PRICE"`, "--deletes=mark")
	must(t, server.Declare(t.Context(), s.user, "T", "PARTITION", ""))
	n.Sync(0, "its partitions", "--deletes=mark", "--rebuild=public.t")
	wantRows(t, s.stored(`"ID", "PRICE"`, "T"), "1|1", "2|2", "3|NULL", "4|NULL")
	must(t, server.Declare(t.Context(), s.user, "T", "MVIEW_LOG", ""))
	n.Sync(1, "DROP MATERIALIZED VIEW LOG ON", "--deletes=mark", "--rebuild=public.t")
	must(t, server.Declare(t.Context(), s.user, "T", "POLICY", "YES"))
	n.Accept("which the staging table", "always-load", "--deletes=mark", "--rebuild=public.t")
	n.Sync(1, "weft cannot rebuild table "+s.user+".T: it has a security policy", "--deletes=mark", "--rebuild=public.t")
}

// The server may stop between the two renames. Then the table is missing.
func TestRebuildSurvivesHalfASwap(t *testing.T) {
	s := newSchema(t)
	n := s.nightly()
	n.Change("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE TABLE child (id int PRIMARY KEY REFERENCES t)", "INSERT INTO t VALUES (1, 1)")
	n.Sync(0, "1 inserted")
	s.exec("ALTER TABLE t ADD (own NUMBER(9))", "UPDATE t SET own = 7")
	const swap = "BEGIN EXECUTE IMMEDIATE "
	var isArmed atomic.Bool
	firstRename := make(chan string, 1)
	n.Watch = func(before func(string)) {
		server.Intercept(func(statement string) int {
			before(statement)
			if !strings.HasPrefix(statement, swap) || !isArmed.Swap(false) {
				return 0
			}
			firstRename <- strings.Split(statement, "'")[1]
			return sessionEnded[0]
		})
	}
	for i, repair := range []func(){n.Resume, func() { n.Sync(0, "SUCCEEDED") }} {
		n.Change(fmt.Sprintf("ALTER TABLE t ALTER n TYPE %[1]s USING n::%[1]s", []string{"varchar(9)", "int"}[i]))
		isArmed.Store(true)
		if !n.Kill(swap, 1) {
			t.Fatal("the sync has swapped no table")
		}
		s.exec(<-firstRename)
		repair()
		wantRows(t, s.stored("*", "T"), "1|1|7")
		wantRows(t, s.listed("NULL", "ALL_TABLES", "true"), "T", "CHILD", "_weft_checkpoint", sqldb.CreatedTable, sqldb.SyncedTable)
		wantRows(t, s.listed("NULL", "ALL_CONSTRAINTS", `"CONSTRAINT_TYPE" = 'R'`), "CHILD")
	}
}
