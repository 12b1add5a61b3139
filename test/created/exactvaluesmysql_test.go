//go:build long

package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestSyncSeesTheDigitsThatMySQLKeepsInJSON(t *testing.T) {
	server := shared.MySQL(t, cluster.MySQL84)
	checkJSONNumbers(t, newMySQL(t, server), [][3]string{
		{"1234567890123456789", " 1234567890123456789", "1234567890123456790"},
		{"18446744073709551614", " 18446744073709551614", "18446744073709551615"},
		{"-9223372036854775807", " -9223372036854775807", "-9223372036854775808"},
		{"1000000000000000000", "1e18", "1000000000000000001"},
	})

	source, target := newPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY, j jsonb)"), newMySQL(t, server)
	source.exec("INSERT INTO t VALUES (1, '[0.10000000000000000001]'), (2, '[18446744073709551617]')")
	source.copyTo(target, 0)
	source.syncSays(target, 0, noChanges)
	says(t, source.diff(target), 4, "t different 0 2 0 0")
}
