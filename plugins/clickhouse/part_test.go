//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

const sortedIDs = "SELECT arraySort(groupArray(id)) FROM t"

func TestUnclearPartitionReplacesNothing(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE TABLE t (id UInt32, at DateTime) ENGINE = MergeTree PARTITION BY toYYYYMM(at) ORDER BY id",
		"INSERT INTO t VALUES (1, '2026-03-01 10:00:00'), (2, '2026-03-02 10:00:00')")
	day := rig.File(t, "day.csv", "id,at\n20,2026-03-02 11:00:00\n")
	for _, partition := range []string{"toDate(at)=2026-03-02", "toDate(at)==2026-03-02", "at>='2026-03-02'", "202603", "at:2026-03-02", "toDate(at)"} {
		weft(t, "copy", day, d.url("t"), "--replace", "--partition", partition).Want(t, 2, "COLUMN=VALUE")
		weft(t, "sync", day, d.url("t"), "--take-over", "--partition", partition).Want(t, 2, "COLUMN=VALUE")
	}
	d.want(sortedIDs, "[1,2]")
}

func TestOwnLayoutPassesInEachSpelling(t *testing.T) {
	t.Parallel()
	rows := rig.File(t, "rows.csv", "id,at\n1,2026-03-02 11:00:00\n")
	for _, partition := range []string{"toYYYYMM( at )", "id%2==0", "toStartOfInterval(at, INTERVAL 1 day),id"} {
		d := newDatabase(t, current)
		for range 2 {
			wantNoWarning(t, weft(t, "copy", rows, d.url("t"), "--replace", "--partition", partition))
		}
		d.want(sortedIDs, "[1]")
	}
}

func TestDayOfAMergingTableKeepsOtherDays(t *testing.T) {
	t.Parallel()
	rows := rig.File(t, "rows.csv", "id\n1\n")
	for engine, isRefused := range map[string]bool{
		"ReplacingMergeTree PARTITION BY toYYYYMM(dt) ORDER BY id":       true,
		"SummingMergeTree ORDER BY (id, toMonday(dt))":                   true,
		"ReplacingMergeTree PARTITION BY toYYYYMM(dt) ORDER BY (id, dt)": false,
		"ReplacingMergeTree PARTITION BY dt ORDER BY id":                 false,
		"ReplacingMergeTree PARTITION BY toYYYYMMDD(dt) ORDER BY id":     false,
	} {
		d := newDatabase(t, current, "CREATE TABLE t (id Int32, dt Date) ENGINE = "+engine, "INSERT INTO t VALUES (1, '2026-03-02')")
		ran, days := weft(t, "copy", rows, d.url("t"), "--replace", "--partition=dt=2026-03-03"), "2026-03-02"
		if isRefused {
			ran.Want(t, 2, "keys lack the column `dt`")
		} else {
			ran.Want(t, 0)
			days += "\n2026-03-03"
		}
		d.run("OPTIMIZE TABLE t FINAL")
		d.want("SELECT dt FROM t ORDER BY dt", days)
	}
}
