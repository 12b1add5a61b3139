//go:build long

package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			newDatabase := func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, version)) }
			source, target := dbrig.NewShop(t, newDatabase), newDatabase(t)
			allTables(source, target, everything).Run()
			sameShop(t, source, target)
			dbrig.CheckCounters(target)
			for _, pair := range [][2]*dbrig.Database{{source, dbrig.NewMariaDB(t)}, {dbrig.NewShop(t, dbrig.NewMariaDB), newDatabase(t)}, {dbrig.NewShop(t, dbrig.NewPostgres), newDatabase(t)}} {
				allTables(pair[0], pair[1], everything).Run()
				dbrig.CheckCounters(pair[1])
			}
			checkStillOwn(source, target)
			checkMySQLLimits(t, newDatabase)
			checkReplaceKeepsIDsAndChecks(newDatabase(t))
			if version == cluster.MySQL84 {
				measured := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 1)", "ANALYZE TABLE t UPDATE HISTOGRAM ON n")
				replaceRows(measured)
				measured.Expect("SELECT column_name FROM information_schema.column_statistics WHERE schema_name = DATABASE() AND table_name = 't'", "n")
			}
			checkFollowing(t, newDatabase)
			stores, cycle := newStores(t), withCycles(newDatabase(t))
			stores.CopyTo(cycle, 0, "--upsert")
			stores.Exec("INSERT INTO store VALUES (7, 7)").CopySays(cycle, 1, "violates", "--upsert")
		})
	}
}
