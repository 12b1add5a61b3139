//go:build long

package clickhouse_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncContinuesRelease040(t *testing.T) {
	syncrig.ContinueRelease(t, &program, "table", storedTable, syncrig.Created, syncrig.TakenOver, syncrig.Large)
}

func storedTable(t *testing.T, _ string) syncrig.StoredTarget {
	d := newDatabase(t, current)
	uuid := func() string {
		return d.run("SELECT uuid FROM system.tables WHERE database = '" + d.name + "' AND name = 't'")
	}
	script := func(table string) string {
		create := strings.ReplaceAll(d.run("SHOW CREATE TABLE "+table+" FORMAT TSVRaw"), d.name+".", "")
		return create + ";\nINSERT INTO " + table + " VALUES " + d.run("SELECT * FROM "+table+" FORMAT Values") + "\n"
	}
	return syncrig.StoredTarget{
		Args:       []string{d.url("t")},
		IsReplaced: true,
		Fill: func() {
			d.run("CREATE TABLE t (id Int64, v Nullable(String), at Nullable(DateTime64(6))) ENGINE = MergeTree ORDER BY id",
				"INSERT INTO t (id, v) VALUES (9, 'foreign')")
		},
		Save: func() (records, rows string) {
			return strings.ReplaceAll(script("weft_tables"), uuid(), "{uuid}"), script("t")
		},
		Restore: func(records, rows string) {
			d.run(strings.Split(rows, ";\n")...)
			d.run(strings.Split(strings.ReplaceAll(records, "{uuid}", uuid()), ";\n")...)
		},
		Read: func() []string {
			return strings.Fields(d.run("SELECT concat(toString(id), '=', v) FROM t SETTINGS final = 1"))
		},
	}
}
