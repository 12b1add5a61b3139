package cli

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

func TestTimeThatSortsBelowThePositionIsRefused(t *testing.T) {
	for _, later := range []string{"'2024-01-01 11:00:00'", "'2024-01-01T09:00:00-02:00'", "julianday('2024-01-01 11:00:00')", "1704106800000"} {
		l := newLocalJobs(t)
		reader := sqliteSide(`"table": "t", "increColumn": "at"`)
		l.exec("CREATE TABLE t (id INT, at TIMESTAMPTZ); INSERT INTO t VALUES (1, '2024-01-01 09:00:00'), (2, '2024-01-01T10:00:00')")
		l.run(reader, intoFolder).want(t, 0, " 2 read")
		l.exec("INSERT INTO t VALUES (3, " + later + ")")
		l.run(reader, intoFolder).want(t, errcode.ExitUsage, "E7013", "several spellings")
		l.exec("UPDATE t SET at = '2024-01-01T11:00:00' WHERE id = 3")
		l.run(reader, intoFolder).want(t, 0, " 1 read")

		l.exec("INSERT INTO t VALUES (4, '2024-01-02T10:00:00'), (5, '2024-01-02 11:00:00')") // the new position would be too early
		l.run(reader, intoFolder).want(t, errcode.ExitUsage, "several spellings")
	}
}
