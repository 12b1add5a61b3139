package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestTruncateOfARestartedHistoryArrivesBeforeItsCopy(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, _ dbrig.User) {
		source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(3000))
		for from, flag := range map[string]string{"/t": "--setting=consistency=split", "": "--setting=consistency=snapshot"} {
			target := dbrig.NewPostgres(t)
			dbrig.NewUser(t, nil).HistoryOf(source.URL()+from, target.URL())(0, "SUCCEEDED")
			target.Exec("ALTER TABLE t ADD arrival serial")
			for _, channels := range []string{"1", "4"} {
				last := target.Rows("SELECT max(arrival) FROM t")[0]
				target.Exec(loseLedger)
				withoutState := dbrig.NewUser(t, nil).HistoryOf(source.URL()+from, target.URL(), flag)
				withoutState(0, "has a gap", "--on-gap=restart", "--setting=speed.channel="+channels)
				target.Expect("SELECT _op FROM t WHERE arrival > "+last+" ORDER BY arrival LIMIT 2", "truncate", "copy")
			}
		}
	})
}
