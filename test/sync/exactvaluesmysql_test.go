//go:build long

package sync

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncSeesTheDigitsThatMySQLKeepsInJSON(t *testing.T) {
	server := dbrig.Shared.MySQL(t, cluster.MySQL84)
	checkJSONNumbers(t, dbrig.NewMySQL(t, server), [][3]string{
		{"1234567890123456789", " 1234567890123456789", "1234567890123456790"},
		{"18446744073709551614", " 18446744073709551614", "18446744073709551615"},
		{"-9223372036854775807", " -9223372036854775807", "-9223372036854775808"},
		{"1000000000000000000", "1e18", "1000000000000000001"},
	})

	source, target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, j jsonb)"), dbrig.NewMySQL(t, server)
	source.Exec("INSERT INTO t VALUES (1, '[0.10000000000000000001]'), (2, '[18446744073709551617]')")
	target.Exec("CREATE TABLE t (id int PRIMARY KEY, j json)")
	source.CopySays(target, 3, "would lose digits", "--append")
	target.Expect("SELECT count(*) FROM t", "0")
	target.Exec("INSERT INTO t VALUES (1, '[0.10000000000000000001]'), (2, '[18446744073709551617]')")
	dbrig.Says(t, source.Diff(target), 4, "t different 0 2 0 0")
}

func TestSyncStopsBeforeMySQLRoundsANumberInJSON(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, j jsonb)",
		`INSERT INTO t VALUES (1, '[0.30000000000000004, 18446744073709551615, 1e22, 1.500000000000000000, "\" 0.12345678901234567890123"]')`)
	target := dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, cluster.MySQL84))
	byLog := source.WithSlot([]string{"--by=log"})
	cmd, out := source.SyncCommand(target, byLog...)
	if err := cmd.Run(); err != nil || strings.Contains(out.String(), "lose digits") {
		t.Fatalf("the sync of ordinary numbers ended with %v:\n%s", err, out)
	}
	source.Exec(`INSERT INTO t VALUES (2, '{"b": 0.12345678901234567890123}')`)
	source.SyncSays(target, 3, "--type 'column j=longtext'", byLog...)
	source.SyncSays(target, 0, "", append(byLog, "--type=column j=longtext")...)
	target.Expect("SELECT j FROM t WHERE id = 2", `{"b": 0.12345678901234567890123}`)
	dbrig.Says(t, source.Diff(target), 0)
}
