package cli

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestPasswordsOfPsqlAndMysql(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	target, job := s.postgresURL(s.dwh), filepath.Join(s.home, "job.json")
	weft := func(environ string, args ...string) ran {
		return weftAt(t, s.home, strings.Fields(environ), args...).times(t, 0, copyPassword)
	}
	write(t, filepath.Join(s.home, ".my.cnf"), "[client]\nuser=copier\npassword = \""+copyPassword+"\" # of the shop\n")
	weft("", "sync", s.url, target).want(t, 2, "WEFT_TARGET_PASSWORD")
	weft("PGPASSWORD="+cluster.DatabasePassword+" PGUSER=other", "sync", s.url, target).want(t, 2, "WEFT_TARGET_PASSWORD")
	weft("PGPASSWORD="+cluster.DatabasePassword, "sync", s.url, target).want(t, 0)

	pgpass := write(t, filepath.Join(s.home, ".pgpass"), "*:*:*:*:"+cluster.DatabasePassword+"\n")
	weft("", "diff", s.url, target).want(t, 0)
	weft("", "sync", s.url, target, "--save", job).want(t, 0)
	weft("", "run", job).want(t, 0)
	weft("", "copy", "locked/orders", "dwh/again").want(t, 0)
	weft("", "run", jobFile(t, `{"weft": 1, "job": {"content": [{"reader": {"connection": "locked", "parameter": {"table": "orders"}}, "writer": {"name": "null"}}]}}`)).want(t, 0)
	weft("", "copy", target+"/orders", strings.Replace(target, "127.0.0.1", "localhost", 1)+"/other").want(t, 2, "WEFT_SOURCE_PASSWORD")
	weft("", "copy", strings.Replace(s.url, "copier", "guest", 1)+"/orders", "dwh/of_guest").want(t, 0)
	weft("", "connections", "add", "mine", s.url).want(t, 0)
	weft("", "connections", "test", "mine", "locked").want(t, 0)
	weft("", "connections", "tables", target).want(t, 0, "orders")
	weft("", "schedule", job, "--at", "@daily").want(t, 0)

	write(t, pgpass, "*:*:*:*:outdated\n")
	weft("", "run", job, "--run-id", "night").want(t, 6)
	write(t, pgpass, "*:*:*:*:"+cluster.DatabasePassword+"\n")
	weft("", "resume", "night", "--new-password").want(t, 0)
	if err := os.Chmod(pgpass, 0o644); err != nil {
		t.Fatal(err)
	}
	weft("", "run", job).want(t, 2, "chmod 600")
}

func TestSockets(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	var socket string
	if err := s.db.QueryRowContext(t.Context(), "SELECT @@socket").Scan(&socket); err != nil {
		t.Fatal(err)
	}
	s.exec("CREATE USER IF NOT EXISTS local@localhost", "GRANT SELECT ON *.* TO local@localhost")
	source := "mysql://local@localhost/" + filepath.Base(s.url) + "/orders?socket=" + socket
	_, port, _ := strings.Cut(s.postgres.Addr(), ":")
	target := fmt.Sprintf("postgresql://%s@/%s/orders?host=%s&port=%s", cluster.DatabaseUser, s.dwh, s.postgres.SocketFolder(), port)
	s.withTargetPassword(cluster.DatabasePassword, "sync", source, target).want(t, 0).times(t, 0, "no effect")
	s.hasOrders("orders")
	s.withTargetPassword(cluster.DatabasePassword, "copy", "dwh/orders", target, "--append").want(t, 2, "E3034")
}

func TestConnectionsAreAddedAndRemoved(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.weft("connections", "add", "mine", s.url).want(t, 6, "nothing was saved", "--password -")
	s.weft("connections", "add", "mine", s.url, "--password", "sesame").want(t, 2, "command line").times(t, 0, "sesame")
	s.weft("connections", "add", "mine", s.url, "--no-test", "--parameter", "ssh.password=sesame").want(t, 2).times(t, 0, "sesame")
	var output bytes.Buffer
	e := &env{stdin: strings.NewReader(cluster.DatabasePassword + "\n"), stdout: &output, stderr: &output, environ: []string{"HOME=" + s.home, "WEFT_CONF_DIR=" + confDir(t, "{}")}}
	if code := e.main(t.Context(), []string{"connections", "add", "mine", s.postgresURL(s.dwh), "--password", "-", "--parameter", "tls.mode=off"}); code != 0 {
		t.Fatal(output.String())
	}
	s.weft("sync", "shop", "mine").want(t, 0)
	s.weft("connections", "remove", "mine").want(t, 0)
	if left, _ := filepath.Glob(filepath.Join(s.home, ".weft", "secrets", "*")); len(left) > 0 {
		t.Errorf("the passwords %s are left", left)
	}
}

func TestLimitMakesATrial(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.weft("copy", "shop", "dwh", "--limit", "7", "--mask", "events.phone").want(t, 0)
	s.has("SELECT (SELECT count(*) FROM orders) || ' ' || (SELECT count(*) FROM events)", "7 2")
	s.weft("copy", "shop/orders", "dwh/grown", "--limit", "7", "--incremental", "id").want(t, 2, "would pass the other rows")
	s.weft("sync", "shop", "dwh", "--setting", "limit=7").want(t, 2, "would delete the other rows")
	s.weft("sync", "shop", "dwh", "--mask", "events.phone").want(t, 0)
	s.hasOrders("orders")

	folder := t.TempDir()
	for i := range 3 {
		write(t, filepath.Join(folder, fmt.Sprint(i, ".csv")), fmt.Sprintf("id,v\n%d1,a\n%[1]d2,b\n", i+1))
	}
	s.weft("copy", folder+"/*.csv", "dwh/files", "--limit", "5").want(t, 0)
	s.has("SELECT string_agg(id::text, ',' ORDER BY id) FROM files", "11,12,21,22,31")
}

func TestWhatTheTargetLacksIsShownOnce(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("CREATE INDEX by_note ON orders (note)")
	s.weft("sync", "shop", "dwh").want(t, 0, "the target lacks indexes")
	s.weft("sync", "shop", "dwh").want(t, 0, "as before: indexes").times(t, 0, "warning").times(t, 0, "WARN")
	s.exec("CREATE INDEX by_total ON orders (total)")
	s.weft("sync", "shop", "dwh").want(t, 0, "the target lacks indexes")
	s.weft("sync", "shop", "dwh", "--state-dir", t.TempDir()).want(t, 0, "as before: indexes").times(t, 0, "warning")
	s.exec("CREATE INDEX by_both ON orders (note, total)")
	s.weft("sync", "shop", "dwh", "--state-dir", t.TempDir()).want(t, 0, "the target lacks indexes")
}

// sighting calls a function when a text is written.
type sighting struct {
	text string
	seen func()
}

func (s sighting) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(s.text)) {
		s.seen()
	}
	return len(p), nil
}

func TestRunSaysForWhichLockItWaits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, text string }{{"mysql", "waits in the source for a table metadata lock"}, {"postgresql", "waits in the target for a lock on orders that process"}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.weft("sync", "shop/orders", "dwh").want(t, 0)
			s.exec("UPDATE orders SET note = 'new'")
			held, release := context.WithCancel(t.Context())
			defer release()
			s.lockOrders(held, c.name)
			e := &env{stdin: strings.NewReader(""), stdout: new(bytes.Buffer), stderr: sighting{c.text, release},
				environ: []string{"HOME=" + s.home, "SHOP=" + copyPassword, "WEFT_CONF_DIR=" + confDir(t, "{}")}}
			if code := e.main(t.Context(), []string{"sync", "shop/orders", "dwh", "--no-check", "--setting", "timeout.run=1m"}); code != 0 || held.Err() == nil {
				t.Errorf("the exit code is %d, and the run has named the lock: %v", code, held.Err() != nil)
			}
			s.hasOrders("orders")
		})
	}
}

func TestCheckSaysThatItWaitsForALock(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	file := filepath.Join(home, "shop.db")
	args := []string{"sync", write(t, filepath.Join(home, "users.csv"), "id,name\n1,Miller\n"), "sqlite:" + file + "/users", "--key", "id"}
	weftAt(t, home, nil, args...).want(t, 0)
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	held, release := context.WithCancel(t.Context())
	defer release()
	tx, err := db.BeginTx(held, nil)
	if err == nil {
		_, err = tx.ExecContext(held, "DELETE FROM users")
	}
	if err != nil {
		t.Fatal(err)
	}
	e := &env{stdin: strings.NewReader(""), stdout: new(bytes.Buffer), stderr: sighting{"the check of the writer waits for", release},
		environ: []string{"HOME=" + home, "WEFT_CONF_DIR=" + confDir(t, "{}")}}
	if code := e.main(t.Context(), args); code != 0 || held.Err() == nil {
		t.Errorf("the exit code is %d, and the check has named its wait: %v", code, held.Err() != nil)
	}
}

// lockOrders holds a lock until ctx ends.
func (s *shop) lockOrders(ctx context.Context, system string) {
	if system == "postgresql" {
		conn, err := pgconn.Connect(ctx, s.postgres.URL(s.dwh))
		if err == nil {
			err = conn.Exec(ctx, "BEGIN; LOCK orders").Close()
		}
		if err != nil {
			s.t.Fatal(err)
		}
		context.AfterFunc(ctx, func() { conn.Conn().Close() })
		return
	}
	conn, err := s.db.Conn(ctx)
	if err == nil {
		_, err = conn.ExecContext(ctx, "LOCK TABLES orders WRITE")
	}
	if err != nil {
		s.t.Fatal(err)
	}
	context.AfterFunc(ctx, func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }) // that closes it
}

func TestNestedValuesInJSONLines(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.execInTarget("CREATE TABLE t (id int, j json, n numeric(5,1)[], s text[], b boolean[], js jsonb[])",
		`INSERT INTO t VALUES (1, E'{"a":\n [1, 2]}', '{{1.5,NULL},{NaN,2}}', ARRAY['a"b\c', 'NULL', NULL, '', '<{x,y}>'], '{t,f}', ARRAY['{"k": "v"}'::jsonb]),
		(2, 'null', '{}', NULL, NULL, NULL)`)
	file := filepath.Join(s.home, "t.jsonl")
	s.weft("copy", "dwh/t", file, "--nested", "--setting", "verify=checksum").want(t, 0)
	const want = `{"id":1,"j":{"a":[1,2]},"n":[[1.5,null],["NaN",2.0]],"s":["a\"b\\c","NULL",null,"","<{x,y}>"],"b":[true,false],"js":[{"k":"v"}]}
{"id":2,"j":null,"n":[],"s":null,"b":null,"js":null}
`
	if got, err := os.ReadFile(file); string(got) != want {
		t.Errorf("got %s: %v", got, err)
	}
	s.weft("copy", "dwh/t", "-", "--format", "jsonl").want(t, 0, `"b":"{t,f}"`)
	s.weft("copy", "dwh/t", filepath.Join(s.home, "t.csv"), "--nested").want(t, 2, "no JSON Lines")
}

func TestArraysBecomeListsInTypedFilesOnRequest(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.execInTarget("CREATE TABLE t (id int, n numeric(5,1)[][], s text[], b bytea[])",
		`INSERT INTO t VALUES (1, '{{1.5,NULL}}', ARRAY['a"b', NULL], ARRAY['\x00ff'::bytea]), (2, '{}', NULL, NULL)`)
	for _, format := range []string{"parquet", "orc"} {
		texts, lists := filepath.Join(s.home, "texts."+format), filepath.Join(s.home, "lists."+format)
		s.weft("copy", "dwh/t", texts).want(t, 0)
		s.weft("copy", "dwh/t", texts, "--append", "--nested").want(t, 0)
		s.weft("copy", texts, "-", "--format", "jsonl").want(t, 0, `"n":"{{1.5,NULL}}"`)
		s.weft("copy", "dwh/t", lists, "--nested", "--setting", "verify=checksum").want(t, 0)
		s.weft("diff", "dwh/t", lists).want(t, 0)
		s.weft("copy", "dwh/t", lists, "--append").want(t, 0)
		s.weft("copy", lists, "-", "--format", "jsonl").want(t, 0, `{"id":1,"n":[[1.5,null]],"s":["a\"b",null],"b":["AP8="]}`, `{"id":2,"n":[],"s":null,"b":null}`)
	}
}

func TestOneParquetFile(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("INSERT INTO orders SELECT seq, left(md5(seq), 9), seq / 4 FROM seq_101_to_30000")
	target := filepath.Join(s.home, "{table}.parquet")
	for _, command := range []string{"copy", "sync"} {
		s.weft(command, "shop", target, "--single-file", "--setting", "unitBytes=50000").want(t, 0)
		for _, table := range []string{"orders", "tmp_x"} {
			file := filepath.Join(s.home, table+".parquet")
			if info, err := os.Stat(file); err != nil || info.IsDir() {
				t.Fatalf("%s is no file: %v", file, err)
			}
			s.weft("diff", "shop/"+table, file).want(t, 0)
		}
	}
	s.weft("copy", "shop/orders", filepath.Join(s.home, "orders.orc"), "--single-file").want(t, 2, "no file of Parquet")
}

func TestTheFirstSyncOfAFileHasNoWarning(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	users := write(t, filepath.Join(home, "users.csv"), "id,name\n1,Miller\n")
	weftAt(t, home, nil, "sync", users, "sqlite:"+filepath.Join(home, "shop.db")+"/users", "--key", "id",
		"--setting", "notices.team.format=webhook", "--setting", "notices.team.url=http://127.0.0.1:9/", "--setting", "notices.team.on=failure,dirty").want(t, 0).times(t, 0, "WARN")
}

func TestLargeCSVFileStaysWholeWhereItsOrderCounts(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	text := []byte("id,note\n")
	for id := 0; len(text) < 25<<20; id++ {
		text = fmt.Appendf(text, "%d,x%010000d\n", id, id)
	}
	file := write(t, filepath.Join(s.home, "large.csv"), string(text))
	if err := s.postgres.Exec(t.Context(), s.dwh, "CREATE TABLE plain (id int PRIMARY KEY, note text)", "CREATE TABLE numbered (n serial, id int, note text)"); err != nil {
		t.Fatal(err)
	}
	plan := func(args ...string) ran {
		return s.weft(append([]string{"copy", file, "--slots=2", "--dry-run"}, args...)...)
	}
	plan("dwh/plain").want(t, 0, "large.csv from ")
	plan("dwh/plain", "--upsert").want(t, 0).times(t, 0, "large.csv from ")
	plan("dwh/plain", "--setting", "errorLimit.record=1").want(t, 0).times(t, 0, "large.csv from ")
	plan("dwh/numbered").want(t, 0).times(t, 0, "large.csv from ")
}
