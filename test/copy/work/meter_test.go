//go:build long

package work

import (
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/client/clienttest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

// work is what one run costs. The log is the WAL of PostgreSQL, or the redo log of InnoDB.
type work struct {
	statements, roundTrips, logKiB, allocations int64
	// requests are those to an object store or a metastore.
	requests int64
}

// meter runs jobs between two databases of one server, and counts their work.
type meter struct {
	source, target *dbrig.Database
	link           *proxy.Proxy
	client         *client.Client
	inner          *clienttest.Client
	dir            string
	// statementsQuery and logQuery return counters of the whole server.
	statementsQuery, logQuery string
	// requests counts work.requests.
	requests func() int64
}

func newMeter(t *testing.T, source, target *dbrig.Database, environ ...string) *meter {
	m := &meter{target: target, dir: t.TempDir(), requests: func() int64 { return 0 }}
	m.source, m.link = dbrig.BehindProxy(source)
	m.target.Address = m.source.Address
	environ = append(environ, "HOME="+m.dir, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	m.client = dbrig.Must(client.New(client.Options{Environ: environ}))(t)
	m.inner = dbrig.Must(clienttest.New(client.Options{Environ: environ}))(t)
	return m
}

func meterOfMariaDB(t *testing.T, environ ...string) *meter {
	const status = "SELECT variable_value FROM information_schema.global_status WHERE variable_name = "
	m := newMeter(t, dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedMariaDB(t), environ...)
	m.statementsQuery = status + "'QUESTIONS'"
	m.logQuery = status + "'INNODB_LSN_CURRENT'"
	return m
}

func meterOfPostgres(t *testing.T, isNewest bool) *meter {
	settings := map[string]string{"wal_level": "logical", "max_wal_senders": "10", "shared_preload_libraries": "pg_stat_statements"}
	server := dbrig.Must(cluster.StartPostgres(t.Context(), cluster.PostgresOptions{Server: settings, IsNewest: isNewest}))(t)
	t.Cleanup(func() { server.Close() })
	m := newMeter(t, dbrig.PostgresOn(t, server), dbrig.PostgresOn(t, server))
	m.source.Exec("CREATE EXTENSION pg_stat_statements", "CREATE PUBLICATION weft FOR ALL TABLES")
	m.statementsQuery = "SELECT sum(calls) FROM pg_stat_statements"
	m.logQuery = "SELECT pg_current_wal_insert_lsn() - '0/0'"
	return m
}

// total returns all work so far.
func (m *meter) total(t *testing.T) work {
	counter := func(query string) int64 {
		return dbrig.Must(strconv.ParseInt(m.source.Rows(query)[0], 10, 64))(t)
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return work{counter(m.statementsQuery), m.link.RoundTrips(), counter(m.logQuery) >> 10, int64(memory.Mallocs), m.requests()}
}

// save builds a job with two slots, and returns its file.
func (m *meter) save(t *testing.T, o client.CopyOptions) string {
	t.Helper()
	o.Slots = 2
	built := dbrig.Must(m.client.BuildCopy(t.Context(), o))(t)
	file := filepath.Join(m.dir, "job.json")
	if err := os.WriteFile(file, built.Text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// load builds and loads a job with two slots.
func (m *meter) load(t *testing.T, o client.CopyOptions) *client.Job {
	t.Helper()
	return dbrig.Must(m.client.Load(m.save(t, o), client.LoadOptions{}))(t)
}

// run lets a job succeed.
func (m *meter) run(t *testing.T, o client.CopyOptions) *client.Result {
	t.Helper()
	run := dbrig.Must(m.client.Start(t.Context(), m.load(t, o), client.StartOptions{Backend: client.Local}))(t)
	result := dbrig.Must(run.Wait(t.Context(), client.WaitOptions{}))(t)
	if result.State != client.Succeeded {
		t.Fatalf("%s: %s", result.State, result.Cause)
	}
	return result
}

// check runs a job, and compares its work with the limits of that name.
func (m *meter) check(t *testing.T, name string, o client.CopyOptions) {
	t.Helper()
	m.checkCall(t, name, func() { m.run(t, o) })
}

// checkCall compares the work of a function with the limits of that name.
func (m *meter) checkCall(t *testing.T, name string, call func()) {
	t.Helper()
	before := m.total(t)
	call()
	after := m.total(t)
	got := work{after.statements - before.statements, after.roundTrips - before.roundTrips, after.logKiB - before.logKiB,
		after.allocations - before.allocations, after.requests - before.requests}
	t.Logf("%s: %+v", name, got)
	limit := limits[m.source.Plugin][name]
	if got.statements > limit.statements || got.roundTrips > limit.roundTrips || got.logKiB > limit.logKiB ||
		got.allocations > limit.allocations || got.requests > limit.requests {
		t.Errorf("%s has exceeded a limit of %+v", name, limit)
	}
}
