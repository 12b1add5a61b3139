//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncChangesNoValue(t *testing.T) {
	d := newDatabase(t, current)
	u := syncrig.New(t, &program, d.url("t"))
	u.Exec("DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, v INTEGER); INSERT INTO t VALUES (1, 1067)")
	u.Sync().Want(t, 0)
	u.Exec("DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT); INSERT INTO t VALUES (1, '01067')")
	u.Sync().Want(t, 0)
	d.want("SELECT v FROM t", "01067")
}

func TestSyncChangesNoValueInAList(t *testing.T) {
	d := newDatabase(t, current, "CREATE TABLE a ENGINE = MergeTree ORDER BY id AS SELECT 1 AS id, [[7]] AS v", "CREATE TABLE b AS a")
	sync := []string{"sync", d.url("a"), d.url("b")}
	weft(t, sync...).Want(t, 0)
	d.run("ALTER TABLE a MODIFY COLUMN v Array(Array(String))")
	weft(t, sync...).Want(t, 0)
	d.run("INSERT INTO a VALUES (2, [['008']])")
	weft(t, sync...).Want(t, 3, "is a text")
	d.want("SELECT v FROM b", "[[7]]")
	weft(t, append(sync, "--column", "v=cast(v as string)")...).Want(t, 0)
	d.want("SELECT v FROM b WHERE id = 2", "[[8]]")
	weft(t, append(sync, rebuild)...).Want(t, 0)
	d.want("SELECT v FROM b WHERE id = 2", "[['008']]")
}
