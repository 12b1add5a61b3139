//go:build long

package work

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	// rows is above the size from which a new table gets its key after its rows.
	rows = 200_000
	// transactions is the length of the backlog of CDC. Each changes ten rows.
	transactions = 5_000
)

// limits has the most work of each path. go test -v prints the counts. Statements and round trips have much room, because a slow
// machine adds some. One more statement for each row or transaction exceeds them, and so does one more allocation for each row of the table.
// MySQL logs the rows of a file twice, because they wait in a staging table. A third time exceeds the limit.
var limits = map[string]map[string]work{
	"mysql": {
		"export csv":     {statements: 500, roundTrips: 600, logKiB: 4_000, allocations: 150_000},
		"import csv":     {statements: 700, roundTrips: 800, logKiB: 46_000, allocations: 150_000},
		"export parquet": {statements: 500, roundTrips: 600, logKiB: 3_000, allocations: 140_000},
		"import parquet": {statements: 700, roundTrips: 700, logKiB: 41_000, allocations: 140_000},
		"export orc":     {statements: 500, roundTrips: 600, logKiB: 3_000, allocations: 140_000},
		"import orc":     {statements: 700, roundTrips: 700, logKiB: 41_000, allocations: 140_000},
		"copy":           {statements: 1200, roundTrips: 1400, logKiB: 30_000, allocations: 160_000},
		"replace":        {statements: 1300, roundTrips: 1500, logKiB: 30_000, allocations: 160_000},
		"upsert":         {statements: 1600, roundTrips: 1700, logKiB: 4_000, allocations: 170_000},
		"first sync":     {statements: 1400, roundTrips: 1600, logKiB: 30_000, allocations: 160_000},
		"comparing sync": {statements: 2000, roundTrips: 2300, logKiB: 4_000, allocations: 180_000},
		"backlog":        {statements: 1600, roundTrips: 1800, logKiB: 16_000, allocations: 280_000},

		"copy of tables":   {statements: 8000, roundTrips: 8800, logKiB: 8_000, allocations: 2_200_000},
		"unchanged tables": {statements: 1600, roundTrips: 1900, logKiB: 3_000, allocations: 900_000},
		"idle tables":      {statements: 700, roundTrips: 750, logKiB: 4_000, allocations: 900_000},
		"cut-over":         {statements: 1_300, roundTrips: 1_400, logKiB: 6_000, allocations: 1_800_000},

		"parquet to S3":    {statements: 500, roundTrips: 600, logKiB: 3_000, allocations: 250_000, requests: 200},
		"parquet from S3":  {statements: 700, roundTrips: 700, logKiB: 41_000, allocations: 200_000, requests: 100},
		"orc to S3":        {statements: 500, roundTrips: 600, logKiB: 3_000, allocations: 250_000, requests: 200},
		"orc from S3":      {statements: 700, roundTrips: 700, logKiB: 41_000, allocations: 200_000, requests: 100},
		"to Hive":          {statements: 500, roundTrips: 600, logKiB: 3_000, allocations: 150_000, requests: 50},
		"from Hive":        {statements: 700, roundTrips: 700, logKiB: 32_000, allocations: 150_000, requests: 30},
		"tables to Hive":   {statements: 1200, roundTrips: 1600, logKiB: 3_000, allocations: 900_000, requests: 800},
		"tables from Hive": {statements: 4000, roundTrips: 4000, logKiB: 6_000, allocations: 900_000, requests: 400},
	},
	"postgresql": {
		"export csv":     {statements: 500, roundTrips: 500, logKiB: 1_000, allocations: 140_000},
		"import csv":     {statements: 800, roundTrips: 600, logKiB: 13_000, allocations: 150_000},
		"export parquet": {statements: 500, roundTrips: 500, logKiB: 1_000, allocations: 140_000},
		"import parquet": {statements: 700, roundTrips: 600, logKiB: 13_000, allocations: 140_000},
		"export orc":     {statements: 500, roundTrips: 500, logKiB: 1_000, allocations: 140_000},
		"import orc":     {statements: 700, roundTrips: 600, logKiB: 13_000, allocations: 140_000},
		"copy":           {statements: 1500, roundTrips: 1100, logKiB: 18_000, allocations: 160_000},
		"replace":        {statements: 1500, roundTrips: 1100, logKiB: 31_000, allocations: 160_000},
		"upsert":         {statements: 1800, roundTrips: 1100, logKiB: 76_000, allocations: 160_000},
		"first sync":     {statements: 1600, roundTrips: 1200, logKiB: 18_000, allocations: 170_000},
		"comparing sync": {statements: 2700, roundTrips: 2000, logKiB: 2_000, allocations: 190_000},
		"backlog":        {statements: 1600, roundTrips: 1400, logKiB: 24_000, allocations: 260_000},

		"copy of tables":   {statements: 10500, roundTrips: 8600, logKiB: 8_000, allocations: 2_200_000},
		"unchanged tables": {statements: 1900, roundTrips: 1700, logKiB: 4_000, allocations: 900_000},
		"idle tables":      {statements: 550, roundTrips: 600, logKiB: 4_000, allocations: 900_000},
		"cut-over":         {statements: 1_000, roundTrips: 1_050, logKiB: 6_000, allocations: 1_800_000},
	},
}

func TestFastPathsOfMariaDB(t *testing.T) {
	checkPaths(t, meterOfMariaDB(t), fmt.Sprint("seq_1_to_", rows), "ANALYZE TABLE t")
}

func TestFastPathsOfPostgres(t *testing.T) {
	for name, isNewest := range map[string]bool{"installed": false, "newest": true} {
		t.Run(name, func(t *testing.T) {
			checkPaths(t, meterOfPostgres(t, isNewest), fmt.Sprintf("generate_series(1, %d) seq", rows), "VACUUM ANALYZE t")
		})
	}
}

// sums begins a query that shows whether a table has all rows.
const sums = "SELECT count(*), sum(amount), max(name) FROM "

// createSource fills the table t. numbers is a table with the column seq.
func (m *meter) createSource(numbers, analyze string) {
	m.source.Exec("CREATE TABLE t (id bigint PRIMARY KEY, name varchar(40), amount decimal(12,2), day date)",
		"INSERT INTO t SELECT seq, concat('customer ', seq), seq / 100.0, '2026-03-01' FROM "+numbers, analyze)
}

// checkPaths takes a table through the life of a nightly job.
func checkPaths(t *testing.T, m *meter, numbers, analyze string) {
	m.createSource(numbers, analyze)
	source, target := m.source.URL()+"/t", m.target.URL()+"/t"
	for _, format := range []string{"csv", "parquet", "orc"} {
		file := m.dir + "/t." + format
		m.check(t, "export "+format, client.CopyOptions{Source: source, Target: file})
		m.check(t, "import "+format, client.CopyOptions{Source: file, Target: target + format})
		m.target.Expect(sums+"t"+format, m.source.Rows(sums+"t")...)
	}
	m.check(t, "copy", client.CopyOptions{Source: source, Target: target + "copy"})
	m.check(t, "replace", client.CopyOptions{Source: source, Target: target + "copy", Mode: plugins.LoadReplace})
	m.check(t, "upsert", client.CopyOptions{Source: source, Target: target + "copy", Mode: plugins.LoadUpsert})
	m.target.Expect(sums+"tcopy", m.source.Rows(sums+"t")...)

	sync := client.CopyOptions{Source: source, Target: target, Mode: plugins.LoadSync}
	m.check(t, "first sync", sync)
	m.source.Exec("UPDATE t SET amount = amount + 1 WHERE id % 1000 = 0")
	m.check(t, "comparing sync", sync)
	m.source.Equals(m.target, sums+"t")

	sync.By = []string{"log"}
	m.run(t, sync)
	session := m.source.Connections()
	for i := range transactions {
		dbrig.Must(session.Exec(fmt.Sprintf("UPDATE t SET amount = amount + 1 WHERE id > %d AND id <= %[1]d + 10", 10*i)))(t)
	}
	sync.OnGap = "fail"
	m.check(t, "backlog", sync)
	m.source.Equals(m.target, sums+"t")
}
