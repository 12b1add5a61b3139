package cli

import (
	"bufio"
	"bytes"
	"database/sql"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
)

// copyPassword is that of the user copier. It looks like a reference, which a typed password must never be taken for.
const copyPassword = "file:${env:X} 5e1f"

// shop is a MariaDB database with three tables, an empty PostgreSQL database, and a user whose site file names both.
type shop struct {
	t        *testing.T
	home     string
	db       *sql.DB
	url      string // of the user copier, without a password
	postgres *cluster.Postgres
	dwh      string
}

func newShop(t *testing.T) *shop {
	t.Helper()
	maria := servers.MariaDB(t)
	s := &shop{t: t, home: t.TempDir(), postgres: servers.Postgres(t)}
	schema := maria.Schema(t)
	var err error
	if s.dwh, err = s.postgres.NewDatabase(t.Context()); err == nil {
		s.db, err = sql.Open("mysql", maria.DSN(schema))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.db.Close() })
	s.url = "mysql://copier@" + maria.Addr() + "/" + schema
	s.exec("CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(20), total DECIMAL(8,2))",
		`INSERT INTO orders SELECT seq, ELT(1 + seq % 4, 'a,"b"', '', NULL, '007'), seq / 4 FROM seq_1_to_100`,
		"CREATE TABLE events (id INT, phone VARCHAR(20))", "INSERT INTO events VALUES (1, 'ab-12'), (2, NULL)", "CREATE TABLE tmp_x (id INT)",
		"CREATE USER IF NOT EXISTS copier IDENTIFIED BY '"+copyPassword+"'", "CREATE USER IF NOT EXISTS guest", "GRANT ALL ON "+schema+".* TO copier, guest")
	if err := os.Mkdir(filepath.Join(s.home, ".weft"), 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(s.home, ".weft", "site.json"), fmt.Sprintf(`{"connections": {
		"shop": {"url": %q, "password": "${env:SHOP}"}, "locked": {"url": %[1]q},
		"dwh": {"url": "postgresql://%s@%s/%s", "password": "file:%s"}}}`,
		s.url, cluster.DatabaseUser, s.postgres.Addr(), s.dwh, write(t, filepath.Join(s.home, "dwh.pw"), cluster.DatabasePassword)))
	return s
}

func (s *shop) exec(statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		if _, err := s.db.ExecContext(s.t.Context(), statement); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *shop) weft(args ...string) ran {
	s.t.Helper()
	r := weftAt(s.t, s.home, []string{"SHOP=" + copyPassword}, args...)
	if strings.Contains(r.stdout+r.stderr, copyPassword) {
		s.t.Errorf("weft %s shows the password", args[0])
	}
	return r
}

// has compares the only value that a query finds in PostgreSQL.
func (s *shop) has(query, want string) {
	s.t.Helper()
	rows, err := s.postgres.Query(s.t.Context(), s.dwh, query)
	if err != nil || rows[0][0] == nil {
		s.t.Fatalf("%s: %v", query, err)
	}
	if *rows[0][0] != want {
		s.t.Errorf("%s: got %s, want %s", query, *rows[0][0], want)
	}
}

// hasOrders compares a table in PostgreSQL with the orders.
func (s *shop) hasOrders(table string) {
	s.t.Helper()
	var want string
	if err := s.db.QueryRowContext(s.t.Context(), "SELECT GROUP_CONCAT(id, '|', COALESCE(note, 'NULL'), '|', total ORDER BY id) FROM orders").Scan(&want); err != nil {
		s.t.Fatal(err)
	}
	s.has("SELECT string_agg(id || '|' || COALESCE(note, 'NULL') || '|' || total::numeric(8,2), ',' ORDER BY id) FROM "+table, want)
}

func TestCopy(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *shop){"twice": copyTwice, "incremental": copyIncrements, "resume": copyAndResume, "saved": copySaved,
		"files": copyFiles, "passwords": copyWithoutTerminal, "terminal": copyOnTerminal, "connections": testConnections} {
		t.Run(name, func(t *testing.T) { test(t, newShop(t)) })
	}
}

func copyTwice(t *testing.T, s *shop) {
	all := []string{"copy", "shop", "dwh", "--exclude", "tmp_*", "--mask", "events.phone"}
	s.weft(append(all, "--dry-run")...).want(t, 0)
	s.has("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'", "0")
	s.weft(all...).want(t, 0)
	s.has("SELECT string_agg(tablename, ',' ORDER BY tablename) FROM pg_tables WHERE schemaname = 'public' AND tablename NOT LIKE '\\_weft%'", "events,orders")
	s.has("SELECT max(phone) FROM events", "xx-nn")
	s.weft(all...).want(t, 1, "2 failed", "is not empty", "--append")
	s.weft("copy", "shop/events", "dwh", "--dry-run").want(t, 1, "FAIL", "events is not empty")
	s.has("SELECT count(*) FROM events", "2")
	s.weft("copy", "shop/events", "dwh", "--append", "--mask", "phone").want(t, 0)
	s.has("SELECT count(*) FROM events", "4")
	s.exec("UPDATE orders SET total = 0 WHERE id = 3", "INSERT INTO orders VALUES (101, 'new', 1)")
	s.weft("copy", "shop/orders", "dwh", "--upsert").want(t, 0)
	s.hasOrders("orders")
	s.exec("DELETE FROM orders WHERE id < 50")
	s.weft(append(all, "--replace")...).want(t, 0)
	s.has("SELECT count(*) FROM events", "2")
	s.hasOrders("orders")
}

// The table has no key, so only weft keeps rows from being doubled.
func copyIncrements(t *testing.T, s *shop) {
	s.weft("copy", "shop/events", "dwh").want(t, 0)
	s.exec("INSERT INTO events VALUES (3, '')")
	next := []string{"copy", "shop/events", "dwh", "--incremental", "id"}
	s.weft(next...).want(t, 1, "is not empty", "--after")
	s.weft(append(next, "--after", "2")...).want(t, 0)
	s.exec("INSERT INTO events VALUES (4, '')")
	s.weft(append(next, "--slots", "1")...).want(t, 0)
	s.weft(next...).want(t, 0)
	s.has("SELECT string_agg(id::text, ',' ORDER BY id) FROM events", "1,2,3,4")
	s.weft(append(next, "--state-dir", t.TempDir())...).want(t, 0, "no id is new after 4") // as on another machine

	s.exec("INSERT INTO events VALUES (5, 'x')")
	s.weft(append(next, "--where", "phone <> 'x'")...).want(t, 0)
	refused := s.weft(append(next, "--name", "other", "--append")...)
	hint := regexp.MustCompile(`weft position set shop/.*? --at \S+ --state-dir [\w/.-]*\w`).FindString(refused.stderr)
	if refused.code == 0 || hint == "" {
		t.Fatalf("no hint: %+v", refused)
	}
	testenv.Need(t, "bash")
	shell := exec.CommandContext(t.Context(), "bash", "-c", `weft() { "$0" "$@"; }; `+hint, os.Args[0])
	shell.Env = append(spawn(t, s.home).Env, "SHOP="+copyPassword)
	if out, err := shell.CombinedOutput(); err != nil || !strings.Contains(string(out), "of job other") {
		t.Errorf("%s: %v\n%s", hint, err, out)
	}
}

// A run that has written rows continues, although its job needs an empty target.
func copyAndResume(t *testing.T, s *shop) {
	s.exec("INSERT INTO orders SELECT seq, 'n', 1 FROM seq_101_to_5000")
	if err := s.postgres.Exec(t.Context(), s.dwh, "CREATE TABLE orders (id int, note text, total numeric(8,2))",
		"CREATE FUNCTION stop() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END'",
		"CREATE TRIGGER stop BEFORE INSERT ON orders FOR EACH ROW WHEN (NEW.id = 4990) EXECUTE FUNCTION stop()"); err != nil {
		t.Fatal(err)
	}
	args := []string{"copy", "shop/orders", "dwh", "--slots", "1", "--setting", "unitBytes=1000", "--writer", "batchSize=100"}
	if r := s.weft(append(args, "--run-id", "first")...); r.code == 0 {
		t.Fatal("the trigger has not stopped the run")
	}
	s.has("SELECT count(*) > 0 FROM orders", "t")
	if err := s.postgres.Exec(t.Context(), s.dwh, "DROP TRIGGER stop ON orders"); err != nil {
		t.Fatal(err)
	}
	s.weft(args...).want(t, 1, "weft resume")
	s.weft("resume", "first").want(t, 0)
	s.has("SELECT count(*) || ' ' || count(DISTINCT id) FROM orders", "5000 5000")
}

func copySaved(t *testing.T, s *shop) {
	file := filepath.Join(s.home, "job.json")
	save := []string{"copy", s.url, "dwh", "-t", "orders,events", "--as", "s${n}_{table}", "--save", file}
	environ := []string{"WEFT_SOURCE_PASSWORD=" + copyPassword}
	weftAt(t, s.home, environ, save...).want(t, 0, "WEFT_SOURCE_PASSWORD")
	weftAt(t, s.home, environ, save...).want(t, 2, "does not overwrite")
	if text, err := os.ReadFile(file); err != nil || bytes.Contains(text, []byte(copyPassword)) {
		t.Fatalf("%s, %v", text, err)
	}
	weftAt(t, s.home, environ, "run", file, "-p", "n=1", "--strict").want(t, 0)
	weftAt(t, s.home, environ, "run", file, "-p", "n=1").want(t, 1, "2 failed", "is not empty")
	s.hasOrders("s1_orders")
	s.has("SELECT count(*) FROM s1_events", "2")
}

func copyFiles(t *testing.T, s *shop) {
	for i, name := range []string{"a.csv", "b.tsv.gz", "c.jsonl", "d.parquet", "e.orc", "f"} {
		file, table := filepath.Join(s.home, name), fmt.Sprint("t", i)
		s.weft("copy", "shop/orders", file).want(t, 0)
		s.weft("copy", "shop/orders", file).want(t, 1, "is not empty")
		s.weft("copy", "shop/orders", file, "--replace").want(t, 0)
		s.weft("copy", file, "dwh/"+table).want(t, 0)
		s.hasOrders(table)
	}
	folder, file := filepath.Join(s.home, "all"), "sqlite:"+filepath.Join(s.home, "all.db")
	s.weft("copy", "shop", folder, "-x", "tmp_x").want(t, 0)
	s.weft("copy", folder, "dwh/whole").want(t, 2, "has the subfolder events")
	s.weft("copy", folder+"/orders", "dwh").want(t, 2, "is a part of one table")
	s.weft("copy", folder, file).want(t, 0)
	s.weft("copy", file+"/orders", "dwh").want(t, 0)
	s.hasOrders("orders")
}

func copyWithoutTerminal(t *testing.T, s *shop) {
	s.weft("copy", s.url+"/orders", "dwh").want(t, 2, "log in as copier@", "WEFT_SOURCE_PASSWORD")
	s.weft("copy", "shop/orders", "locked/copied").want(t, 2, "WEFT_TARGET_PASSWORD")
	s.weft("copy", strings.Replace(s.url, "copier", "guest", 1)+"/orders", "dwh").want(t, 0)
	s.hasOrders("orders")
}

func copyOnTerminal(t *testing.T, s *shop) {
	// answer types a line for each question, and returns the screen.
	answer := func(lines []string, args ...string) (string, error) {
		screen, terminal := openTerminal(t)
		cmd := spawn(t, s.home, args...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = terminal, terminal, terminal
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		var shown strings.Builder
		in := bufio.NewReader(io.TeeReader(screen, &shown))
		ended := make(chan error, 1)
		go func() {
			err := cmd.Wait()
			if modes, _ := unix.IoctlGetTermios(int(terminal.Fd()), unix.TCGETS); modes == nil || modes.Lflag&unix.ECHO == 0 {
				t.Error("the terminal has no echo afterwards")
			}
			terminal.Close()
			ended <- err
		}()
		for _, line := range lines {
			if _, err := in.ReadString(':'); err != nil {
				t.Fatalf("no question: %s", shown.String())
			}
			fmt.Fprint(screen, line)
		}
		io.Copy(io.Discard, in)
		return shown.String(), <-ended
	}
	shown, err := answer([]string{copyPassword + "\r", copyPassword + "x\x7f\r"}, "copy", s.url+"/orders", "locked/copied", "-v")
	if err != nil || strings.Count(shown, "Password for copier@") != 2 || strings.Contains(shown, "5e1f") {
		t.Fatalf("%v\n%s", err, shown)
	}
	s.weft("copy", "shop/copied", "dwh").want(t, 0)
	s.hasOrders("copied")
	for line, want := range map[string]string{"wrong\r": "Access denied", "\r": "the password is missing", "ab\x03": "no answer"} {
		if shown, err := answer([]string{line}, "copy", s.url+"/orders", "locked/other", "--writer", "password=file:"+filepath.Join(s.home, "dwh.pw")); err == nil || !strings.Contains(shown, want) {
			t.Errorf("%q: %v\n%s", line, err, shown)
		}
	}
}

func testConnections(t *testing.T, s *shop) {
	s.weft("connections").want(t, 0, "shop", s.url, "${env:SHOP}")
	if list := s.weft("connections", "list", "-o", "json").want(t, 0).object(t)["connections"].([]any); len(list) != 3 {
		t.Errorf("%v", list)
	}
	s.weft("connections", "test", "shop", "dwh").want(t, 0, "connected; 3 tables", "connected; 0 tables")
	if r := s.weft("connections", "test", "-o", "json"); r.want(t, r.code, "Access denied", `has no \"password\"`).object(t)["ok"] != false || r.code == 0 {
		t.Errorf("%+v", r)
	}
	s.weft("connections", "test", "shpo").want(t, 2, `did you mean "shop"`)
	s.exec("ANALYZE TABLE events, orders, tmp_x")
	var got []string
	for _, table := range s.weft("connections", "tables", "shop", "-o", "json").want(t, 0).object(t)["tables"].([]any) {
		got = append(got, fmt.Sprint(table.(map[string]any)["name"], " ", table.(map[string]any)["rows"]))
	}
	if diff := cmp.Diff([]string{"events 2", "orders 100", "tmp_x 0"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if offered := strings.Fields(s.weft("__complete", "copy", "shop", "d").stdout); !slices.Contains(offered, "dwh") || slices.Contains(offered, "shop") {
		t.Errorf("offered %q", offered)
	}
	s.weft("run", jobFile(t, `{"weft": 1, "job": {"content": [{"reader": {"connection": "shop", "parameter": {"table": "orders"}},
		"writer": {"connection": "dwh", "parameter": {"table": "orders", "create": "missing"}}}]}}`)).want(t, 0)
	s.hasOrders("orders")
}

func TestMistakesInTheFlagsOfCopy(t *testing.T) {
	for want, flags := range map[string][]string{
		"exclude each other": {"--append", "--replace"}, "--where is empty": {"--where", ""}, "--table is empty": {"-t", ""}, "--partition is empty": {"--partition="},
		"needs --submit": {"--detach"}, "only writes the job": {"--save", "-", "--run-id", "a"}, "at least 1": {"--slots", "0"},
	} {
		weft(t, nil, append([]string{"copy", "a.csv", "b.csv"}, flags...)...).want(t, 2, want)
	}
}

func TestSameRunIDTakesACorrectedPassword(t *testing.T) {
	s := newShop(t)
	file := "sqlite:" + filepath.Join(s.home, "shop.db")
	weftAt(t, s.home, []string{"WEFT_SOURCE_PASSWORD=" + copyPassword}, "copy", s.url, file).want(t, 0)
	args := []string{"copy", file, s.url, "--as", "{table}_copy", "--run-id", "typo"}
	weftAt(t, s.home, []string{"WEFT_TARGET_PASSWORD=wrong"}, args...).want(t, 6, "weft resume typo --new-password")
	weftAt(t, s.home, []string{"WEFT_TARGET_PASSWORD=" + copyPassword}, args...).want(t, 0)
}

func TestFileWithoutNamesGetsAHintThatWorks(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	if err := os.WriteFile(n.dir+"/rows.csv", []byte("2001\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	load := func(flags ...string) ran {
		return weftAt(t, n.dir, nil, append([]string{"copy", n.dir + "/rows.csv", "sqlite://" + n.dir + "/shop.db/t", "--append", "--reader=header=false"}, flags...)...)
	}
	load().want(t, 2, `--writer 'column=["id"]'`)
	load(`--writer=column=["id"]`).want(t, 0)
}
