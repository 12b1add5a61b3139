//go:build long

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// database is a job with many tables from MariaDB into PostgreSQL. The source has users, and times with a value that
// PostgreSQL cannot hold.
type database struct {
	t             *testing.T
	r             *rig.Rig
	source        *rig.Table
	pg            *cluster.Postgres
	target, home  string
	reader, rules string
	setting       string
}

func newDatabase(t *testing.T) *database {
	d := &database{t: t, r: rig.New(t, nil, shared.MariaDB(t), &program), pg: shared.Postgres(t), home: t.TempDir(), rules: `{"match": "*"}`}
	schema, pool := d.r.Schema(t)
	d.source = d.r.Named(schema, "users", 0, pool)
	d.source.Exec(t, "CREATE TABLE users (id INT PRIMARY KEY, name VARCHAR(9))", "INSERT INTO users VALUES (1, 'Ann'), (2, 'Bo')",
		"CREATE TABLE times (id INT PRIMARY KEY, took TIME)", "INSERT INTO times VALUES (1, '100:00:00')")
	var err error
	if d.target, err = d.pg.NewDatabase(t.Context()); err != nil {
		t.Fatal(err)
	}
	return d
}

// weft calls weft with words that are separated by spaces. JOB is the job's file.
func (d *database) weft(words string) rig.Ran {
	d.t.Helper()
	login := `"username": "` + cluster.DatabaseUser + `", "password": "${env:PASSWORD}"`
	file := rig.File(d.t, "shop.json", fmt.Sprintf(`{"weft": 1, "job": {"setting": {%s}, "content": [{"tables": [%s],
		"reader": {"name": "mysql", "parameter": {"url": %q, %s%s}},
		"writer": {"name": "postgresql", "parameter": {"url": "postgresql://%s/%s", %[4]s}}}]}}`,
		d.setting, d.rules, d.source.JDBC(), login, d.reader, d.pg.Addr(), d.target))
	return d.r.Run(d.t, rig.Call{Args: strings.Fields(strings.Replace(words, "JOB", file, 1)), Env: []string{"HOME=" + d.home, "PASSWORD=" + cluster.DatabasePassword}})
}

func (d *database) has(query, want string) {
	d.t.Helper()
	rows, err := d.pg.Query(d.t.Context(), d.target, "SELECT coalesce(("+query+")::text, '')")
	if err != nil || *rows[0][0] != want {
		d.t.Fatalf("%s is not %s: %v", query, want, err)
	}
}

func TestCommandsForADatabase(t *testing.T) {
	t.Parallel()
	d := newDatabase(t)
	d.reader, d.setting = `, "increColumn": "id"`, `"dirty": {"location": "file://`+d.home+`/dirty"}`
	d.weft("check JOB --connect").Want(t, 0, "2 tables can be moved")
	d.weft("plan JOB").Want(t, 0, `CREATE TABLE "times"`, `CREATE TABLE "users"`, `table times: column "took"`)
	d.has("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'", "0")

	d.weft("run JOB --run-id r").Want(t, 3, "1 succeeded, 1 failed")
	files, err := filepath.Glob(d.home + "/dirty/dt=*/job=shop/*")
	if err != nil || len(files) != 1 {
		t.Fatalf("files of dirty rows: %v, %v", files, err)
	}
	if row, err := os.ReadFile(files[0]); err != nil || !strings.HasPrefix(string(row), "r\x01") || !strings.Contains(string(row), "\x01times: mysql ") {
		t.Errorf("%q, %v", row, err)
	}
	d.source.Exec(t, "UPDATE times SET took = '10:00:00'", "INSERT INTO users VALUES (3, 'Cy')")
	d.weft("resume r --from-scratch").Want(t, 0, "2 succeeded")
	if _, err := os.Stat(files[0]); err == nil {
		t.Error("the dirty row of the discarded run is still exported")
	}
	d.has("SELECT string_agg(name, ',' ORDER BY id) FROM users", "Ann,Bo")
	d.has("SELECT took FROM times", "10:00:00")
	d.weft("verify r").Want(t, 0, "2 verified")
	if err := d.pg.Exec(t.Context(), d.target, "UPDATE users SET name = 'Al' WHERE id = 1"); err != nil {
		t.Fatal(err)
	}
	d.weft("verify r").Want(t, 4, "table users, ", `"Al"`)
	d.weft("run JOB --run-id r --again 1").Want(t, 0, "id after 2 up to 3")
	d.has("SELECT string_agg(name, ',' ORDER BY id) FROM users", "Al,Bo,Cy")
}

// A table that has succeeded keeps its rows in a restart, so a second snapshot must not pass for that of the run.
func TestARestartClaimsNoNewSnapshot(t *testing.T) {
	t.Parallel()
	for _, restart := range []string{"resume r --from-scratch", "run JOB --run-id r --accept-changed"} {
		d := newDatabase(t)
		d.setting = `"consistency": "snapshot"`
		d.weft("run JOB --run-id r").Want(t, 3, "1 succeeded, 1 failed")
		d.source.Exec(t, "UPDATE times SET took = '10:00:00'")
		d.rules = `{"match": "times", "reader": {"where": "id > 0"}}, {"match": "*"}`
		d.weft(restart).Want(t, 1, "E3020", "--consistency split")
		d.weft("resume r --consistency split").Want(t, 0, "2 succeeded", "the snapshot was lost")
		d.has("SELECT (SELECT count(*) FROM users) || ' ' || (SELECT count(*) FROM times)", "2 1")
	}
}
