package web

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"
)

// members returns a JSON object. Names and values alternate.
func members(pairs ...any) string {
	all := map[string]any{}
	for pair := range slices.Chunk(pairs, 2) {
		all[pair[0].(string)] = pair[1]
	}
	text, _ := json.Marshal(all)
	return string(text)
}

func wantJSON(t *testing.T, in gjson.Result, path, want string) {
	t.Helper()
	if got := in.Get(path).String(); got != want {
		t.Fatalf("%s is %s, want %s:\n%s", path, got, want, in.Raw)
	}
}

// apiShop has the SQLite databases of the connections shop and dwh. The order with the id 7 does not fit its target.
type apiShop struct {
	*apiUser
	source, target *sql.DB
}

func newAPIShop(t *testing.T) *apiShop {
	dir := t.TempDir()
	open := func(name, statements string) *sql.DB {
		db, err := sql.Open("sqlite", filepath.Join(dir, name)+"?_pragma=busy_timeout(60000)")
		if err == nil {
			_, err = db.Exec(statements)
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { db.Close() })
		return db
	}
	return &apiShop{
		source: open("shop.db", `CREATE TABLE orders (id INTEGER PRIMARY KEY, amount TEXT); CREATE TABLE people (id INTEGER PRIMARY KEY, phone TEXT);
			WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100) INSERT INTO orders SELECT i, IIF(i = 7, 'private-value', i) FROM n;
			INSERT INTO people VALUES (1, 'ab-12'), (2, NULL)`),
		target: open("dwh.db", `CREATE TABLE orders (id INTEGER PRIMARY KEY, amount INTEGER)`),
		apiUser: newAPIUser(t, withSite(t, fmt.Sprintf(`{"connections": {"shop": {"url": "sqlite:%[1]s/shop.db"}, "dwh": {"url": "sqlite:%[1]s/dwh.db"},
			"gone": {"url": "sqlite:%[1]s/gone.db"}}}`, dir))),
	}
}

func (s *apiShop) wantTarget(query, want string) {
	s.t.Helper()
	var got string
	if err := s.target.QueryRow(query).Scan(&got); err != nil || got != want {
		s.t.Fatalf("%s: %q, %v; want %q", query, got, err, want)
	}
}

// build returns the text of a copy.
func (s *apiShop) build(pairs ...any) string {
	s.t.Helper()
	return s.call("POST /copy", members(pairs...), 200).Get("text").Str
}

// end waits for a run, and wants a state.
func (s *apiShop) end(id, state string) gjson.Result {
	s.t.Helper()
	run := s.call("GET /runs/"+id+"?wait=120", "", 200)
	wantJSON(s.t, run, "result.state", state)
	return run
}

func TestEveryOperationAnswersAsDescribed(t *testing.T) {
	s := newAPIShop(t)
	s.browse()
	s.copyWithADirtyRow()
	s.copyIncrementally()
	s.repeatAndKill()
	wantJSON(t, s.call("GET /runs?backend=local", "", 200), "runs.#.run_id", `["slow","first","fixed","night"]`)
	wantJSON(t, s.call("GET /runs?state=SUCCEEDED&days=1&limit=1&offset=1", "", 200), "[total,runs.#.run_id]", `[4,["first"]]`)
	wantJSON(t, s.call("GET /runs?job=shop&q=NIG", "", 200), "runs.#.run_id", `["night"]`)
	wantJSON(t, s.call("GET /runs?offset=9", "", 200), "runs", `[]`)
	s.answerARefusal()
	s.call("GET /schedules", "", 404, "server of a team")
	if diff := cmp.Diff(slices.DeleteFunc(s.described(), isAboutSchedules), slices.Sorted(maps.Keys(s.succeeded))); diff != "" {
		t.Errorf("-described +tested:\n%s", diff)
	}
}

func (s *apiShop) browse() {
	s.call("GET /openapi.json", "", 200, `"openapi":"3.1.0"`)
	for _, name := range s.call("GET /plugins", "", 200, `"sqlite"`).Get("plugins.#.name").Array() {
		s.call("GET /plugins/"+name.Str, "", 200, `"sample"`)
	}
	wantJSON(s.t, s.call("GET /connections", "", 200), "connections.#.name", `["dwh","gone","shop"]`)
	s.call("POST /connections/shop/test", "", 200, `"ok":true`, "2 tables")
	s.call("POST /connections/gone/test", "", 200, `"ok":false`)
	wantJSON(s.t, s.call("POST /connections/shop/tables", "", 200), "tables.#.name", `["orders","people"]`)
	s.call("POST /connections/gone/tables", "", 422, "gone.db")
}

func (s *apiShop) copyWithADirtyRow() {
	t, job := s.t, members("file", "daily/shop.json")
	text := s.build("source", "shop", "target", "dwh", "name", "shop", "mask", []string{"people.phone"})
	version := s.call("PUT /jobs/daily%2Fshop.json", members("text", text), 200).Get("version").Str
	wantJSON(t, s.call("GET /jobs/daily%2Fshop.json", "", 200, version), "text", text)
	wantJSON(t, s.call("GET /jobs?q=daily", "", 200), "jobs.#.[file,source,target]", `[["daily/shop.json","shop","dwh"]]`)
	s.call("POST /check", members("file", "daily/shop.json", "connect", true), 200, `"ok":true`)
	wrong := members("text", strings.Replace(text, `"reader"`, `"raeder"`, 1))
	s.call("POST /check", wrong, 200, `"ok":false`, `"line":`)
	s.call("POST /runs", wrong, 422, `"diagnostics":`)
	wantJSON(t, s.call("POST /plan", job, 200), "tables.#.table", `["orders","people"]`)
	s.call("POST /plan", members("text", text, "table", "people"), 200, "CREATE TABLE")
	wantJSON(t, s.call("POST /preview", members("text", text, "table", "people"), 200), "rows.#.after", `[["1","xx-nn"],["2",null]]`)
	s.call("POST /preview", members("text", text, "table", "nobody"), 404)

	start := members("file", "daily/shop.json", "version", version, "run_id", "night")
	s.call("POST /runs", start, 200, `"run_id":"night"`)
	s.secrets = append(s.secrets, "private-value")
	s.end("night", "FAILED")
	wantJSON(t, s.call("GET /runs/night/tables?state=FAILED", "", 200), "tables.#.table", `["orders"]`)
	s.call("GET /runs/night/logs", "", 200, "level=")
	s.call("GET /runs/night/history", "", 200, `"spans"`)
	s.call("POST /runs/night/resume", `{"error_limit": 1}`, 200)
	wantJSON(t, s.end("night", "SUCCEEDED"), "[result.rows_written,result.rows_dirty]", "[101,1]")
	s.call("POST /runs", start, 200, `"state":"SUCCEEDED"`)
	s.wantTarget("SELECT count(*) || ' ' || sum(amount) || ' ' || (SELECT group_concat(phone) FROM people) FROM orders", "99 5043 xx-nn")
	s.call("POST /runs", members("file", "daily/shop.json", "run_id", "night", "no_attach", true), 409, "exists already")
	wantJSON(t, s.call("GET /runs/night/settings", "", 200), "setting.errorLimit.record", "1")
	s.call("POST /runs/night/verify", "", 200, `"state":"verified"`)
	wantJSON(t, s.call("GET /runs/night/dirty", "", 200), "groups", `[{"table":"orders","column":"amount","code":"conversion","rows":1}]`)
	replay := s.call("POST /runs/night/dirty/replay", "", 200)

	s.secrets = s.secrets[:len(s.secrets)-1]
	for _, path := range []string{"?values=true", "/tables?values=true", "/dirty/rows?column=amount", "/dirty/export", "/dirty/export?format=csv"} {
		s.call("GET /runs/night"+path, "", 200, "private-value")
	}
	wantJSON(t, s.call("GET /runs/night/dirty/rows?column=id", "", 200), "rows", "[]")
	s.answer("GET /runs/night/dirty/export?table=nobody", "").want(400, `"code":`)

	rows, err := os.ReadFile(replay.Get("file").Str)
	if err == nil {
		err = os.WriteFile(replay.Get("file").Str, []byte(strings.Replace(string(rows), "private-value", "7", 1)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.call("POST /runs", members("file", strings.TrimPrefix(replay.Get("job").Str, s.jobs.Name()+"/"), "run_id", "fixed"), 200)
	s.end("fixed", "SUCCEEDED")
	s.wantTarget("SELECT sum(amount) FROM orders", "5050")

	if _, err := s.target.Exec("UPDATE people SET phone = 'changed-value' WHERE id = 1"); err != nil {
		t.Fatal(err)
	}
	s.answer("POST /runs/night/verify", `{"table": "people"}`).want(200, `"state":"mismatch"`).lacks("changed-value")
	s.call("POST /runs/night/verify", `{"table": "people", "values": true}`, 200, "changed-value")
}

func (s *apiShop) copyIncrementally() {
	text := s.build("source", "shop/people", "target", "dwh/new_people", "name", "grow", "incremental", "id")
	s.call("POST /runs", members("text", text, "run_id", "first"), 200)
	s.end("first", "SUCCEEDED")
	wantJSON(s.t, s.call("GET /positions?job=grow", "", 200), "positions.#.location", `["2"]`)
	wantJSON(s.t, s.call("POST /position", members("text", text), 200), "tables.#.location", `["2"]`)
	s.call("POST /plan", members("text", text), 200, `"splits"`)
}

// repeatAndKill sends one request several times at once. The speed limit keeps the run active.
func (s *apiShop) repeatAndKill() {
	text := s.build("source", "shop/orders", "target", "dwh/slow", "mode", "append", "setting", []string{"speed.record=${rate}"})
	start := func(rate string) string {
		return members("text", text, "run_id", "slow", "params", map[string]string{"rate": rate})
	}
	s.t.Cleanup(func() {
		s.serve(s.newRequest("POST", apiRoot+"/runs/slow/kill", nil).WithContext(context.Background()))
	})
	var all sync.WaitGroup
	var answers [3]testAnswer
	for i := range answers {
		all.Go(func() { answers[i] = s.serve(s.newRequest("POST", apiRoot+"/runs", strings.NewReader(start("1")))) })
	}
	all.Wait()
	for _, a := range answers {
		a.want(200, `"run_id":"slow"`, `"progress"`)
	}
	s.call("POST /runs", start("1"), 200, `"progress"`)
	s.call("GET /runs/slow?wait=1", "", 200, `"progress"`)
	s.call("POST /runs", strings.Replace(start("1"), "orders", "people", 1), 409, "another job")
	s.call("POST /runs/slow/kill", `{"reason": "too slow"}`, 200, `"state":"KILLED"`, "too slow")
	s.call("POST /runs", start("100000"), 200)
	s.end("slow", "SUCCEEDED")
	s.wantTarget("SELECT count(*) || ' ' || count(DISTINCT id) FROM slow", "100 100")
}

func TestAPIKeepsSecretsAndChangesOnDisk(t *testing.T) {
	u := newAPIUser(t)
	u.secrets = append(u.secrets, "stored-password", "sent-password")
	original := `{"weft": 1, "job": {"content": [{ // a note
		"reader": {"name": "mysql", "parameter": {"jdbcUrl": "jdbc:mysql://127.0.0.1:1/shop", "username": "etl", "password": "stored-password", "table": "orders"}},
		"writer": {"name": "null", "parameter": {}}}]}}`
	path := u.writeJob("a.json", original)
	wantFile := func(want string) {
		t.Helper()
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Fatalf("the file has %s, %v", got, err)
		}
	}
	read := u.call("GET /jobs/a.json", "", 200, "***hidden-1***", "// a note")
	text, version := read.Get("text").Str, read.Get("version").Str
	elsewhere := strings.Replace(text, ":1/", ":2/", 1)
	u.call("PUT /jobs/a.json", members("text", elsewhere, "version", version), 422, "another server")
	u.call("POST /plan", members("file", "a.json", "text", elsewhere), 422, "another server")
	u.call("POST /check", members("file", "a.json"), 200, "in clear text")
	u.call("POST /plan", members("text", strings.Replace(text, "***hidden-1***", "${env:P}", 1), "secrets", map[string]string{"P": "sent-password"}), 503, "E3001")
	u.call("PUT /jobs/a.json", members("text", "{}"), 409, "exists")
	wantFile(original)

	saved := u.call("PUT /jobs/a.json", members("text", strings.Replace(text, "orders", "people", 1), "version", version), 200).Get("version").Str
	wantFile(strings.Replace(original, "orders", "people", 1))
	u.call("GET /jobs/a.json", "", 200, saved)
	u.writeJob("a.json", original+"\n")
	u.call("PUT /jobs/a.json", members("text", text, "version", saved), 409, "any more")
	u.call("POST /runs", members("file", "a.json", "version", saved), 409, "any more")
	wantFile(original + "\n")

	outside := filepath.Join(t.TempDir(), "b.json")
	if err := errors.Join(os.WriteFile(outside, []byte(original), 0o600), u.jobs.Symlink(outside, "b.json")); err != nil {
		t.Fatal(err)
	}
	u.call("GET /jobs/b.json", "", 422, "cannot be read")
	u.writeJob("keys.json", `{"anything": "stored-password"}`)
	u.call("GET /jobs/keys.json", "", 422, "no job")
}
