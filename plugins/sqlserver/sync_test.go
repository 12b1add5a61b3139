//go:build long

package sqlserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// weftFrom runs a command from a table of another schema into this one. The table may be *.
func (s *schema) weftFrom(source *schema, verb, table string, code int, want string, flags ...string) {
	s.t.Helper()
	url := fmt.Sprintf("sqlserver://%s@%s/%s/~.", tds.User, server.Addr(), tds.Database)
	args := []string{verb, source.expand(url) + table, s.expand(url) + strings.Replace(table, "*", "{table}", 1)}
	cmd := (&copying{schema: s, home: s.t.TempDir()}).command(append(args, flags...)...)
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD="+tds.Password, "WEFT_TARGET_PASSWORD="+tds.Password)
	if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
		s.t.Fatalf("weft %s ended with %v, want %d and %q:\n%s", verb, err, code, want, out)
	}
}

func TestSyncChangesOnlyWhatDiffers(t *testing.T) {
	tables := []string{"CREATE TABLE ~.users (id int IDENTITY(1,1) PRIMARY KEY, email nvarchar(9), version int NOT NULL)",
		"CREATE TABLE ~.visits (n int IDENTITY(1,1), visitor int REFERENCES ~.users (id) ON DELETE CASCADE)",
		"CREATE TABLE ~.events (code varchar(5), at datetime, instant datetimeoffset(3), n int IDENTITY(1,1), v int, PRIMARY KEY (code, at, instant))"}
	source, target := newSchema(t, tables...), newSchema(t, tables...)
	target.stored("ALTER TABLE ~.users ADD UNIQUE (email) DEFERRABLE") // PostgreSQL then checks after each statement, too
	weft := func(verb, table string, code int, want string, flags ...string) {
		t.Helper()
		target.weftFrom(source, verb, table, code, want, flags...)
		target.equal(target.stored("SELECT convalidated FROM pg_constraint WHERE conrelid = '~.visits'::regclass AND contype = 'f'"), "t")
	}
	sync := func(table string, code int, want string, flags ...string) {
		t.Helper()
		weft("sync", table, code, want, flags...)
	}
	syncAll := func(want string) {
		t.Helper()
		sync("*", 0, want)
		for _, query := range []string{"SELECT id, email FROM ~.users ORDER BY id", "TABLE ~.visits ORDER BY n", "TABLE ~.events ORDER BY n"} {
			target.equal(target.stored(query), source.stored(query)...)
		}
	}
	const addEvent = "INSERT INTO ~.events (code, at, instant) VALUES (N'%s', CAST('2026-03-01 10:00:00.003' AS datetime), '2026-03-01 10:00:00.5 +02:00')"
	source.exec("INSERT INTO ~.users (email, version) VALUES ('a', 1), ('b', 2), ('c', 3)", "INSERT INTO ~.visits (visitor) VALUES (1), (3)",
		fmt.Sprintf(addEvent, "é"), fmt.Sprintf(addEvent, "it''s"), fmt.Sprintf(addEvent, ""))
	syncAll("8 inserted, 0 updated, 0 deleted")

	target.exec("ALTER TABLE ~.users ADD [own] int NULL", "UPDATE ~.users SET own = id")
	source.exec("DELETE FROM ~.users WHERE id = 3", "UPDATE ~.users SET email = CASE id WHEN 1 THEN 'b' ELSE 'a' END",
		"INSERT INTO ~.users (email, version) VALUES ('c', 4)", "INSERT INTO ~.visits (visitor) VALUES (4)",
		"DELETE FROM ~.events WHERE n = 1", "UPDATE ~.events SET v = 1 WHERE n = 2")
	sync("users", 1, "the table has its old rows") // a visit would lose its user
	target.equal(target.stored("SELECT email FROM ~.visits JOIN ~.users ON id = visitor ORDER BY id"), "a", "c")
	syncAll("2 inserted, 3 updated, 3 deleted, 2 unchanged")
	target.equal(target.stored("SELECT own FROM ~.users ORDER BY id"), "1", "2", "NULL")
	syncAll("0 inserted, 0 updated, 0 deleted, 7 unchanged")
	weft("diff", "users", 0, "1 of 1 table")

	source.exec("DELETE FROM ~.events WHERE n = 3")
	sync("events", 0, "0 updated, 1 deleted", "--deletes", "mark")
	target.equal(target.stored("SELECT n FROM ~.events WHERE deleted_at IS NOT NULL"), "3")
	source.exec(fmt.Sprintf(addEvent, ""))
	sync("events", 1, "identity column [n]", "--deletes", "mark")

	sync("users", 0, "3 unchanged", "--by", "version")
	source.exec("DELETE FROM ~.users WHERE id = 2", "UPDATE ~.users SET email = 'd', version = 5 WHERE id = 1")
	sync("users", 0, "0 inserted, 1 updated, 0 deleted", "--by", "version")
	target.equal(target.stored("SELECT email FROM ~.users ORDER BY id"), "d", "a", "c")
}

func newStreamUser(t *testing.T, s *schema) *syncrig.User {
	password := "password=file:" + rig.File(t, "password", tds.Password)
	return syncrig.New(t, &program, s.expand(fmt.Sprintf("sqlserver://%s@%s/%s/~.{table}", tds.User, server.Addr(), tds.Database)), "--writer", password).UseLoggedSource().UseStream()
}

func TestStreamKeepsItsPromise(t *testing.T) {
	s := newSchema(t)
	newStreamUser(t, s).ProveStream(func() []string { return s.stored("SELECT concat(id, '=', v) FROM ~.t") })
}

func TestStreamChangesLinkedTables(t *testing.T) {
	s := newSchema(t)
	newStreamUser(t, s).ProveLinkedStream()
}
