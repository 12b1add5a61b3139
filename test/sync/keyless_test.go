package sync

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestTableWithoutAKeyGetsOnlyItsDifferences(t *testing.T) { dbrig.EachSystem(t, checkKeylessSync) }

func checkKeylessSync(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
	source, target := newDatabase(t), newDatabase(t)
	source.Exec("CREATE TABLE t (n int, s varchar(9), f float)",
		"INSERT INTO t VALUES (1, 'same', 0), (2, 'twin', 0), (2, 'twin', 0), (3, 'a', 0), (4, 'a', 0), (5, NULL, 0), (6, '', 1.0000001)")
	source.SyncSays(target, 0, "7 inserted")
	target.Exec("ALTER TABLE t ADD own int", "UPDATE t SET own = n")
	source.SyncSays(target, 0, dbrig.NoChanges)
	source.Exec("INSERT INTO t VALUES (2, 'twin', 0)", "UPDATE t SET s = 'A' WHERE n = 3", "UPDATE t SET s = 'a ' WHERE n = 4",
		"UPDATE t SET s = '' WHERE n = 5", "UPDATE t SET f = 1.0000002 WHERE n = 6")
	source.SyncSays(target, 0, "5 inserted, 0 updated, 4 deleted, 3 unchanged")
	const rows = "SELECT n, s, f + 0e0 FROM t ORDER BY n"
	dbrig.Same(t, "rows", source.Rows(rows), target.Rows(rows))
	target.Expect("SELECT own FROM t WHERE n = 1", "1")
	source.Exec("DELETE FROM t WHERE n = 2", "INSERT INTO t VALUES (2, 'twin', 0)").SyncSays(target, 0, "0 inserted, 0 updated, 2 deleted")
	dbrig.Same(t, "rows", source.Rows(rows), target.Rows(rows))
}

func TestTableWithoutAKeySeesAChangeOfEachType(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newDatabase(t), newDatabase(t)
		updates := createTyped(source, typedValues[strings.Replace(source.Plugin, "mysql", "mariadb", 1)])
		flags := []string{"--column", "n=id", "--drop", "id"}
		source.SyncSays(target, 0, "SUCCEEDED", flags...)
		source.Exec(updates...)
		source.SyncSays(target, 0, fmt.Sprintf("%d inserted, 0 updated, %[1]d deleted, 1 unchanged", len(updates)), flags...)
	})
}

func TestHintForAPublishedTargetWithoutAKeyWorks(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (a int, b int)", "INSERT INTO t VALUES "+dbrig.Numbers(2))
	target := dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).Exec("CREATE PUBLICATION onward FOR ALL TABLES")
	source.SyncSays(target, 0, "2 inserted")
	source.Exec("DELETE FROM t WHERE a = 1").SyncSays(target, 1, "REPLICA IDENTITY FULL")
	source.SyncSays(target.Exec("ALTER TABLE t REPLICA IDENTITY FULL"), 0, "1 deleted")
}
