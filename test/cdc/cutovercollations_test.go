//go:build long

package cdc

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestIndexOnLowerReplacesTheCollationOfAKey(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedPostgres(t)}
	m.source.Exec("CREATE TABLE u (id int PRIMARY KEY, name varchar(50) UNIQUE, team int, nick varchar(9), UNIQUE (team, nick))", "INSERT INTO u VALUES (1, 'Ann', 1, 'a')")
	m.sync(0, "SUCCEEDED")
	m.runReadySQL(m.wantMissing("collations of keys: u.name", "collations of keys: u.nick"))
	m.cutOver(0, "READY", "--dry-run")
	m.source.Exec("INSERT INTO u VALUES (2, 'Bo', 2, 'A')")
	if out := m.cutOver(0, "DONE"); strings.Contains(out, "only the target has") {
		t.Errorf("an index counts as extra:\n%s", out)
	}
	m.wantRefusedByBoth("INSERT INTO u VALUES (3, 'ANN', 3, 'c')", "INSERT INTO u VALUES (3, 'Cy', 1, 'A')")
}

func TestTypeOfOneTableMendsItsCollation(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedPostgres(t).Exec("CREATE EXTENSION citext")}
	back := move{m.User, m.target, m.source}
	m.source.Exec("CREATE TABLE u (id char(32) PRIMARY KEY, token char(32), name varchar(50))", "CREATE TABLE v (id int PRIMARY KEY, name varchar(50))")
	types := []string{"--type=u.name=citext", "--type=char(32)=uuid"}
	if out := m.Says(0, "SUCCEEDED", append([]string{"sync", m.source.URL(), m.target.URL(), "--by=log", "--with=schema"}, types...)...); strings.Contains(out, "has no effect") {
		t.Errorf("a type has no effect:\n%s", out)
	}
	m.target.Expect("SELECT table_name, udt_name FROM information_schema.columns WHERE column_name = 'name' AND table_name IN ('u', 'v') ORDER BY 1", "u|citext", "v|varchar")
	m.wantMissing("collations of columns: v.name")
	m.cutOver(0, "DONE", "--reverse", "--accept=v.name")
	back.sync(0, "SUCCEEDED")
	back.cutOver(0, "the old database keeps its own collations of columns: v.name")
}

func TestMissingSQLOfSQLite(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewSQLite(t), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE u (id integer PRIMARY KEY, name text, mail text, code text DEFAULT (hex(randomblob(4))), half real AS (id * 0.5))",
		"CREATE INDEX by_name ON u (name)", "CREATE INDEX by_any_name ON u (name COLLATE NOCASE)", "CREATE UNIQUE INDEX by_mail ON u (mail COLLATE NOCASE)",
		"INSERT INTO u (name, mail) VALUES ('Ann', 'ann@example.org')")
	file := filepath.Join(t.TempDir(), "missing.sql")
	m.source.SyncSays(m.target, 0, "SUCCEEDED", "--with=schema", "--missing-sql="+file)
	text := string(dbrig.Must(os.ReadFile(file))(t))
	for _, want := range []string{`ALTER TABLE "u" ALTER COLUMN "code" SET DEFAULT (hex(randomblob(4)));`, `ALTER TABLE "u" ADD half real AS (id * 0.5);`, `(lower("mail"));`} {
		if !strings.Contains(text, want) || strings.Contains(text, "CREATE TABLE") {
			t.Errorf("want %s, and no whole table:\n%s", want, text)
		}
	}
	m.runReadySQL(m.wantMissing("keys: u.by_mail", "generated columns: u.half", "defaults: u.code", "collations of keys: u.mail", "indexes: u.by_any_name"))
	m.target.Exec("CREATE INDEX ON u (lower(name))")
	m.wantMissing("generated columns: u.half", "defaults: u.code")
	m.wantRefusedByBoth("INSERT INTO u (id, mail) VALUES (2, 'ANN@example.org')")
}
