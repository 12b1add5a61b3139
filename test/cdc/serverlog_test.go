package cdc

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// runHealthyJobs writes into new databases in each mode: first runs, later runs, new tables and schema changes.
func runHealthyJobs(t *testing.T, newTarget func() *dbrig.Database) {
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE a (id serial PRIMARY KEY, n int UNIQUE); INSERT INTO a VALUES (1, 1)",
		"CREATE TABLE child (id int PRIMARY KEY, a int REFERENCES a); INSERT INTO child VALUES (1, 1)",
		"CREATE TABLE bag AS SELECT 1 AS n; ALTER TABLE bag REPLICA IDENTITY FULL")
	u, id := dbrig.NewUser(t, nil), 1
	change := func() {
		id++
		source.Exec(fmt.Sprintf("INSERT INTO a VALUES (%[1]d, %[1]d); UPDATE child SET a = %[1]d; DELETE FROM a WHERE id < %[1]d; UPDATE bag SET n = %[1]d", id))
	}
	migrate := func() {
		change()
		source.Exec(fmt.Sprintf("CREATE TABLE new%[1]d (id int PRIMARY KEY); ALTER TABLE a ADD added%[1]d int DEFAULT 1", id))
	}
	var target *dbrig.Database
	run := func(verb, table string, flags ...string) {
		t.Helper()
		u.Says(0, "", append([]string{verb, source.URL() + table, target.URL()}, flags...)...)
	}

	target = newTarget()
	run("copy", "/bag", "--history")
	run("copy", "/a", "--incremental=id")
	change()
	run("copy", "/a", "--incremental=id")
	target = newTarget()
	run("copy", "", "--with=all")
	run("copy", "", "--with=all", "--replace")
	run("copy", "/a", "--upsert")

	target = newTarget()
	run("sync", "", "--with=all", "--dry-run")
	run("sync", "", "--with=all")
	migrate()
	run("sync", "", "--with=all")
	run("sync", "", "--with=all", "--rebuild=*")

	target = newTarget()
	run("sync", "", "--with=all", "--by=log")
	change()
	run("sync", "", "--with=all", "--by=log")
	f := follow(source, target, "--with=all")
	for _, step := range []func(){change, migrate, change} {
		step()
		target.AwaitTrue(fmt.Sprintf("(SELECT n FROM bag) = %[1]d AND (SELECT a FROM child) = %[1]d", id))
	}
	f.awaitStream()
	t.Cleanup(func() { f.stop() }) // after the look at the log, because a signal may interrupt a request
}

func wantNoComplaints(t *testing.T, log string, complaint *regexp.Regexp) {
	t.Helper()
	if found := complaint.FindAllString(log, 20); found != nil {
		t.Errorf("the server has logged:\n%s", strings.Join(found, "\n"))
	}
}

func TestHealthyRunsLeaveNoErrorInTheLogOfPostgreSQL(t *testing.T) {
	testenv.Need(t, "PostgreSQL")
	server := dbrig.Must(cluster.StartPostgres(t.Context(), cluster.PostgresOptions{}))(t)
	t.Cleanup(func() { server.Close() })
	before := dbrig.Must(server.Log())(t)
	runHealthyJobs(t, func() *dbrig.Database { return dbrig.PostgresOn(t, server) })
	wantNoComplaints(t, dbrig.Must(server.Log())(t)[len(before):], regexp.MustCompile(`(ERROR|FATAL|WARNING|could not|unexpected EOF|SSL error).*\n.*`))
}

func TestHealthyRunsLeaveNoErrorInTheLogOfMariaDB(t *testing.T) {
	o := cluster.DatabaseOptions{Server: map[string]string{"performance_schema": "ON", "log_warnings": "2",
		"ssl": "0", "ssl-ca": "", "ssl-cert": "", "ssl-key": ""}}
	testenv.Need(t, "MariaDB")
	server := dbrig.Must(cluster.StartMariaDB(t.Context(), o))(t)
	t.Cleanup(func() { server.Close() })
	admin := dbrig.NewMySQL(t, server).Exec("TRUNCATE performance_schema.events_statements_summary_by_digest")
	admin.Expect("SELECT @@have_ssl <> 'YES'", "1") // a client that prefers TLS must not need a second connection
	before := dbrig.Must(server.Log())(t)
	runHealthyJobs(t, func() *dbrig.Database { return dbrig.NewMySQL(t, server) })
	wantNoComplaints(t, dbrig.Must(server.Log())(t)[len(before):], regexp.MustCompile(`\[(Warning|ERROR)\].*`))
	// The error log has no failed statements. Two questions have no other form: whether a table that the catalogue lacks is
	// being altered, and whether a hidden foreign key refers to a table.
	admin.Expect("SELECT digest_text FROM performance_schema.events_statements_summary_by_digest WHERE sum_errors > 0 " +
		"AND digest_text NOT LIKE 'SHOW CREATE TABLE%' AND digest_text NOT LIKE '%weft only asks for foreign keys%'")
}
