//go:build long

package work

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestGrowthOfMariaDB(t *testing.T) {
	m := meterOfMariaDB(t)
	checkRefusedRows(t, m, 1)
	m.source.Exec("CREATE TABLE large (id int PRIMARY KEY, body longtext)", "INSERT INTO large SELECT seq, repeat('x', 500000) FROM seq_1_to_80", "ANALYZE TABLE large")
	m.checkSplits(t, m.source, "large", 2)
	m.checkSplits(t, m.source, "t", 1)
}

func TestGrowthOfPostgres(t *testing.T) {
	m := meterOfPostgres(t, false)
	checkRefusedRows(t, m, 2) // a COPY and a ROLLBACK TO
	m.source.Exec("CREATE TABLE large (id int PRIMARY KEY, body text)", "ALTER TABLE large ALTER body SET STORAGE EXTERNAL",
		"INSERT INTO large SELECT seq, repeat('x', 500000) FROM generate_series(1, 80) seq")
	m.checkSplits(t, m.source, "large", 2)
	m.checkSplits(t, m.source, "t", 1)

	// Each new file of a table takes an OID.
	nextOID := func() (oid int) {
		dbrig.Must(fmt.Sscan(m.source.Rows("SELECT lo_create(0)")[0], &oid))(t)
		return oid
	}
	m.target.Exec("CREATE TABLE merged (id int PRIMARY KEY, n int CHECK (n % 10 <> 0))")
	before := nextOID()
	m.run(t, m.withRefusedRows("merged", plugins.LoadUpsert))
	m.target.Expect("SELECT count(*) FROM merged", fmt.Sprint(triedRows*9/10))
	if used := nextOID() - before; used > 100 {
		t.Errorf("an upsert with refused rows has created %d objects and files", used)
	}
}

func TestLargeRowsOfSQLite(t *testing.T) {
	m := &meter{dir: t.TempDir()}
	m.client = dbrig.Must(client.New(client.Options{Environ: []string{"HOME=" + m.dir}}))(t)
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, body text)", "INSERT INTO t VALUES "+dbrig.Numbers(80),
		"CREATE TABLE large (id integer PRIMARY KEY, body text, absent blob)", "INSERT INTO large SELECT id, hex(zeroblob(250000)), NULL FROM t")
	m.checkSplits(t, source, "large", 2)
	m.checkSplits(t, source, "t", 1)
}

// triedRows is the size of the table whose rows the target refuses.
const triedRows = 2000

func (m *meter) withRefusedRows(target string, mode plugins.LoadMode) client.CopyOptions {
	return client.CopyOptions{Source: m.source.URL() + "/t", Target: m.target.URL() + "/" + target, Mode: mode, Setting: []string{fmt.Sprint("errorLimit.record=", triedRows)}}
}

// checkRefusedRows loads tables that take no row. A row costs one try if the server refuses it, and none if weft does.
func checkRefusedRows(t *testing.T, m *meter, roundTripsOfTry int64) {
	const roundTripsOfRun = 1400
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(triedRows), "UPDATE t SET n = n + 100000")
	m.target.Exec("CREATE TABLE narrow (id int PRIMARY KEY, n smallint)", "CREATE TABLE checked (id int PRIMARY KEY, n int CHECK (n < 0))")
	for table, each := range map[string]int64{"narrow": 0, "checked": roundTripsOfTry} {
		before := m.link.RoundTrips()
		dirty := m.run(t, m.withRefusedRows(table, plugins.LoadAppend)).RowsDirty
		got := m.link.RoundTrips() - before
		t.Logf("%s: %d round trips", table, got)
		if limit := roundTripsOfRun + each*triedRows; got > limit || dirty != triedRows {
			t.Errorf("%s: %d dirty rows; want %d, in at most %d round trips", table, dirty, triedRows, limit)
		}
	}
}

// checkSplits exports a table, and counts the splits of its plan.
func (m *meter) checkSplits(t *testing.T, source *dbrig.Database, table string, want int) {
	t.Helper()
	result := m.run(t, client.CopyOptions{Source: source.URL() + "/" + table, Target: t.TempDir() + "/", Format: "csv", Setting: []string{"divideSplits=false"}})
	source.Expect("SELECT count(*) FROM "+table, fmt.Sprint(result.RowsWritten))
	if result.Splits != want {
		t.Errorf("%s has %d splits, want %d", table, result.Splits, want)
	}
}
