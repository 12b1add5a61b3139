package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// TestCopyGuards has the copies that would lose or double rows, and follows the hints of their refusals.
func TestCopyGuards(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *shop){"unfinished": copyAfterUnfinished, "lost target": copyToLostTarget, "itself": copyOntoItself,
		"refresh": copyAfterRefresh, "emptying": copyIncrementOverAll, "warnings": copyWithWarnings, "keys": copyByMaskedKey, "patterns": copyMaskedPattern,
		"foreign keys": copyOverForeignKeys, "staging": copyAfterStaging, "overtaken": copyOvertaken, "other columns": copyOtherColumns,
		"scratch": copyRefusedFromScratch} {
		t.Run(name, func(t *testing.T) { test(t, newShop(t)) })
	}
}

func (s *shop) inTarget(statements ...string) {
	s.t.Helper()
	if err := s.postgres.Exec(s.t.Context(), s.dwh, statements...); err != nil {
		s.t.Fatal(err)
	}
}

// follow lets a shell run the command of a hint. A pattern finds it, and value takes the place of VALUE.
func (s *shop) follow(refused ran, before, pattern, value string) {
	s.t.Helper()
	hint := regexp.MustCompile(pattern).FindString(refused.stdout + refused.stderr)
	if refused.code == 0 || hint == "" {
		s.t.Fatalf("no hint %s: %+v", pattern, refused)
	}
	testenv.Need(s.t, "bash")
	shell := exec.CommandContext(s.t.Context(), "bash", "-c", `weft() { "$0" "$@"; }; `+before+strings.Replace(hint, "VALUE", value, 1), os.Args[0])
	shell.Env = append(spawn(s.t, s.home).Env, "SHOP="+copyPassword)
	if out, err := shell.CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v\n%s", hint, err, out)
	}
}

const (
	resetHint = `weft position reset .*?--state-dir [\w/.-]*\w`
	setHint   = `weft position set .*?--state-dir [\w/.-]*\w`
	eventIDs  = "SELECT string_agg(id::text, ',' ORDER BY id) FROM events"
)

// failInOrders runs a copy that fails after it has committed rows.
func (s *shop) failInOrders(args ...string) {
	s.t.Helper()
	s.exec("INSERT INTO orders SELECT seq, 'n', 1 FROM seq_101_to_5000")
	s.inTarget("CREATE TABLE stop ()", "INSERT INTO stop DEFAULT VALUES",
		"CREATE FUNCTION pass(id int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN IF id = 4990 AND EXISTS (TABLE stop) THEN RAISE insufficient_privilege; END IF; RETURN true; END'",
		"CREATE TABLE orders (id int CHECK (pass(id)), note text, total numeric(8,2))")
	if r := s.weft(append(args, "--slots", "1", "--setting", "unitBytes=1000", "--writer", "batchSize=100", "--run-id", "first")...); r.code == 0 {
		s.t.Fatal("the check has not stopped the run")
	}
	s.inTarget("DELETE FROM stop")
}

func copyAfterUnfinished(t *testing.T, s *shop) {
	next := []string{"copy", "shop/orders", "dwh", "--incremental", "id"}
	s.failInOrders(next...)
	for _, more := range [][]string{nil, {"--after", "4995"}, {"--after", "4995", "--append"}, {"--after", "4995", "--name", "other"}} {
		r := s.weft(append(next, more...)...)
		if r.want(t, 1, "weft resume first"); strings.Contains(r.stdout+r.stderr, "--after VALUE") {
			t.Errorf("the hint loses rows: %+v", r)
		}
	}
	s.weft("resume", "first").want(t, 0)
	s.weft(next...).want(t, 0)
	s.has("SELECT count(*) || ' ' || count(DISTINCT id) FROM orders", "5000 5000")
}

// The rows in the target are those of the first run, so the second must not advise deleting them as its own.
func copyRefusedFromScratch(t *testing.T, s *shop) {
	s.weft("copy", "shop/events", "dwh").want(t, 0)
	s.weft("copy", "shop/events", "dwh", "--run-id", "second").want(t, 1, "is not empty")
	s.weft("resume", "second", "--from-scratch").want(t, 1, "is not empty")
	s.has(eventIDs, "1,2")
}

func copyToLostTarget(t *testing.T, s *shop) {
	next := []string{"copy", "shop", "dwh", "-t", "events", "--incremental", "id"}
	s.weft(next...).want(t, 0)
	s.exec("INSERT INTO events VALUES (3, '')")
	s.inTarget("DROP TABLE events")
	s.follow(s.weft(append(next, "--append")...), "", resetHint, "")
	s.weft(next...).want(t, 0)
	s.has(eventIDs, "1,2,3")

	s.inTarget("TRUNCATE events")
	s.exec("INSERT INTO events VALUES (4, '')")
	s.follow(s.weft(next...), "", setHint, "")
	s.weft(next...).want(t, 0)
	s.inTarget("TRUNCATE events") // as a reader that consumes the rows does
	s.exec("INSERT INTO events VALUES (5, '')")
	s.weft(append(next, "--append", "--run-id", "consumed")...).want(t, 2, "is missing or empty")
	s.weft("accept", "consumed", "drained").want(t, 0)
	s.weft(append(next, "--append")...).want(t, 0)
	s.has(eventIDs, "5")

	folder := filepath.Join(s.home, "out")
	toFolder := []string{"copy", "shop/events", folder, "--incremental", "id"}
	s.weft(toFolder...).want(t, 0)
	s.weft(toFolder...).want(t, 0)
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	s.follow(s.weft(toFolder...), "", resetHint, "")
	s.weft(toFolder...).want(t, 0)
	s.weft("copy", folder, "dwh/back").want(t, 0)
	s.has("SELECT count(*) FROM back", "5")
}

func copyOntoItself(t *testing.T, s *shop) {
	const refusal = "which is where it writes"
	s.weft("copy", "shop/events", "shop/events", "--append").want(t, 2, refusal)
	byName := strings.NewReplacer("copier", "guest", "127.0.0.1", "localhost").Replace(s.url)
	s.weft("copy", "shop/events", byName, "--replace", "--where", "id = 1").want(t, 2, refusal)
	s.weft("copy", "shop", "shop", "--append").want(t, 2, refusal)
	backUp := []string{"copy", "shop", "shop", "-t", "events*", "--as", "{table}_old", "--replace"}
	s.weft(backUp...).want(t, 0)
	s.weft(backUp...).want(t, 2, `also reads as table "events_old"`)

	s.weft("copy", "shop/events", "dwh").want(t, 0)
	s.weft("copy", "dwh/events", "dwh/public.events", "--append").want(t, 2, refusal)
	s.weft("copy", "dwh/events", "dwh/other.events").want(t, 0)
	s.has(eventIDs, "1,2")
	file := "sqlite:" + filepath.Join(s.home, "a.db")
	s.weft("copy", "shop/events", file).want(t, 0)
	if err := os.Symlink("a.db", filepath.Join(s.home, "b.db")); err != nil {
		t.Fatal(err)
	}
	s.weft("copy", file+"/events", "sqlite:"+filepath.Join(s.home, "b.db")+"/EVENTS", "--append").want(t, 2, refusal)

	side := `{"name": "mysql", "parameter": {"url": "` + s.url + `", "password": "${env:SHOP}", "table": "events"}}`
	s.weft("run", write(t, filepath.Join(s.home, "twice.json"), `{"weft": 1, "job": {"content": [{"reader": `+side+`, "writer": `+side+`}]}}`)).want(t, 2, refusal)
}

func copyAfterRefresh(t *testing.T, s *shop) {
	one, many := []string{"copy", "shop/events", "dwh"}, []string{"copy", "shop", "dwh", "-t", "events"}
	next := append(many[:5:5], "--incremental", "id")
	s.weft(next...).want(t, 0)
	for i, refresh := range [][]string{one, many} {
		id := []string{"3", "4"}[i]
		s.exec("INSERT INTO events VALUES (" + id + ", '')")
		s.weft(append(refresh, "--replace")...).want(t, 0)
		s.follow(s.weft(next...), "", setHint, id)
		s.weft(next...).want(t, 0)
	}
	s.weft(one...).want(t, 1, "is not empty") // a refused run changes no position
	s.exec("INSERT INTO events VALUES (5, '')")
	s.weft(next...).want(t, 0)
	s.has(eventIDs, "1,2,3,4,5")

	s.weft("copy", "shop/orders", "dwh", "--incremental", "id").want(t, 0)
	s.exec("INSERT INTO orders VALUES (101, 'new', 1)")
	s.weft("copy", "shop/orders", "dwh", "--replace").want(t, 0)
	s.weft("copy", "shop/orders", "dwh", "--incremental", "id").want(t, 2, "without moving the position")
	s.weft("copy", "shop/orders", "dwh", "--incremental", "id", "--upsert").want(t, 0)
	s.hasOrders("orders")
}

func copyIncrementOverAll(t *testing.T, s *shop) {
	s.weft("copy", "shop/events", "dwh").want(t, 0)
	s.weft("copy", "shop/events", "dwh", "--incremental", "id", "--replace").want(t, 2, "would be lost")
	daily := []string{"copy", "shop/events", "dwh/events_${day}", "--incremental", "id", "--replace", "-p", "day=2026-03-01"}
	s.weft(daily...).want(t, 0)
	s.weft(daily...).want(t, 0)
	s.has(`SELECT count(*) FROM "events_2026-03-01"`, "2")
	s.weft("copy", "shop/events", "dwh/newest", "--incremental", "id", "--replace", "--reader", "reread=nothing").want(t, 0)
}

func copyWithWarnings(t *testing.T, s *shop) {
	s.exec("INSERT INTO events VALUES (NULL, '')", "CREATE TABLE days (day DATETIME NOT NULL)", "SET STATEMENT sql_mode = '' FOR INSERT INTO days VALUES ('0000-00-00')")
	s.weft("copy", "shop/events", "dwh", "--incremental", "id", "--reader", "lookBack=0").want(t, 0, "id may be NULL")
	s.weft("copy", "shop", "dwh/many/", "-t", "events", "--incremental", "id", "--reader", "lookBack=0").want(t, 0, "id may be NULL")
	s.weft("copy", "shop", "dwh", "-t", "days,orders").want(t, 0, "column day has zero dates")
	s.weft("copy", "shop/orders", "dwh", "--drop", "note", "--upsert").want(t, 0, `column "note"`, "keep their old values")
	s.weft("copy", "shop/orders", "dwh", "--drop", "note", "--upsert").want(t, 0).lacksText(t, "keep their old values")
	s.weft("clean").want(t, 0, "would remove 0 files")
}

func copyByMaskedKey(t *testing.T, s *shop) {
	s.exec("CREATE TABLE users (email VARCHAR(20) PRIMARY KEY)", "INSERT INTO users VALUES ('ann@x'), ('bob@x')")
	users := []string{"copy", "shop/users", "dwh", "--upsert"}
	s.weft(append(users, "--key", "email", "--mask", "email")...).want(t, 2, "same mask")
	s.weft(append(users, "--key", "email", "--column", "email=mask_last_n(email, 5)")...).want(t, 2, "same mask")
	hashed := append(users, "--key", "email", "--column", "email=hmac(email, 'pii')", "--hmac-key")
	if r := s.weft(append(hashed, "pii=in-clear")...); r.code != 2 || strings.Contains(r.stdout+r.stderr, "in-clear") {
		t.Errorf("a key in clear text: %+v", r)
	}
	r := s.weft(append(hashed, "pii=${env:SHOP}")...)
	if r.want(t, 0); strings.Contains(r.stderr, "replace each other") {
		t.Errorf("a hash is unique: %+v", r)
	}
	s.has("SELECT count(*) FROM users WHERE length(email) = 64", "2")
	s.weft(append(users, "--mask", "email")...).want(t, 2, "same mask")
	s.weft("copy", "shop/users", "dwh/lower", "--upsert", "--key", "email", "--column", "email=lower(email)").want(t, 0, "replace each other")
}

func copyMaskedPattern(t *testing.T, s *shop) {
	s.weft("copy", "shop", "dwh", "-t", "ev*,events", "--mask", "ev*.phone", "--drop", "events.id").want(t, 2, "a table could match both")
	s.weft("copy", "shop", "dwh", "-t", "ev*,events", "--mask", "ev*.phone").want(t, 0)
	s.has("SELECT max(phone) FROM events", "xx-nn")
}

func copyOverForeignKeys(t *testing.T, s *shop) {
	s.exec("ALTER TABLE events ADD FOREIGN KEY (id) REFERENCES orders (id) ON DELETE CASCADE")
	s.weft("copy", "shop", "dwh", "--with", "foreignKeys").want(t, 0)
	s.exec("DELETE FROM orders WHERE id = 1")
	const flags = `--writer mode=direct --writer '[^']*' --writer '[^']*'`
	s.weft("copy", "shop/orders", "dwh", "--replace").want(t, 1, "the table has its old rows")
	s.weft("copy", "shop", "dwh", "--replace").want(t, 0)
	s.hasOrders("orders")
	s.has(eventIDs, "2")

	s.inTarget("CREATE TABLE parts (id int REFERENCES orders) PARTITION BY RANGE (id)")
	s.exec("DELETE FROM orders WHERE id = 3")
	s.weft("copy", "shop/orders", "dwh", "--replace").want(t, 2, "--writer 'session=SET session_replication_role = replica'")
	refused := s.weft("copy", "shop", "dwh", "--replace")
	refused.want(t, 2, "no table was replaced")
	s.follow(refused, "weft copy shop dwh --replace ", flags, "")
	s.hasOrders("orders")
	s.has(eventIDs, "2")
}

func copyAfterStaging(t *testing.T, s *shop) {
	replace := []string{"copy", "shop/orders", "dwh", "--replace"}
	const leftovers = `SELECT count(*) FROM pg_tables WHERE tablename LIKE '\_weft%new%'`
	s.failInOrders(replace...)
	s.has(leftovers, "1")
	s.weft("copy", "shop/orders", "dwh", "--append").want(t, 0, "keeps its staging table", "--give-up first")
	s.weft(replace...).want(t, 0)
	s.has(leftovers, "0")
}

func copyOvertaken(t *testing.T, s *shop) {
	next := []string{"copy", "shop", "dwh", "-t", "orders", "--incremental", "id"}
	s.failInOrders(next...)
	s.inTarget("TRUNCATE orders")
	s.weft(next...).want(t, 0)
	r := s.weft("resume", "first")
	if r.want(t, 1, "do not resume"); strings.Contains(r.stdout+r.stderr, "weft resume first") {
		t.Errorf("the hints contradict each other: %+v", r)
	}
}

func copyOtherColumns(t *testing.T, s *shop) {
	s.weft("copy", write(t, filepath.Join(s.home, "a.csv"), "id,amount\n1,10\n"), "dwh/events").want(t, 0)
	s.weft("copy", write(t, filepath.Join(s.home, "b.csv"), "4,40,1\n5,50,1\n"), "dwh/events", "--append").want(t, 2, "none of the source's columns")
	s.has("SELECT count(*) FROM events", "1")
	s.weft("copy", write(t, filepath.Join(s.home, "c.csv"), "4,40\n5,50\n"), "dwh/events", "--append").want(t, 0)
	s.has("SELECT count(*) FROM events WHERE amount = 10 * id", "3")
}
