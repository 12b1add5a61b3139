package created

import "testing"

func TestTruncateOfARestartedHistoryArrivesBeforeItsCopy(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, _ user) {
		source.exec(numberedTable, "INSERT INTO t VALUES "+numbers(3000))
		for from, flag := range map[string]string{"/t": "--setting=consistency=split", "": "--setting=consistency=snapshot"} {
			target := newPostgres(t)
			newUser(t, nil).historyOf(source.url()+from, target.url())(0, "SUCCEEDED")
			target.exec("ALTER TABLE t ADD arrival serial")
			for _, channels := range []string{"1", "4"} {
				last := target.rows("SELECT max(arrival) FROM t")[0]
				withoutState := newUser(t, nil).historyOf(source.url()+from, target.url(), flag)
				withoutState(0, "has a gap", "--on-gap=restart", "--setting=speed.channel="+channels)
				target.expect("SELECT _op FROM t WHERE arrival > "+last+" ORDER BY arrival LIMIT 2", "truncate", "copy")
			}
		}
	})
}
