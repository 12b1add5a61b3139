package initialload

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The link is so slow that the splits would keep their locks for minutes.
func TestRunGivesWayToAnAlter(t *testing.T) {
	for name, newLoad := range map[string]func(*testing.T) load{"mariadb": newBank, "postgresql": newPartitionedLoad} {
		t.Run(name, func(t *testing.T) {
			l := newLoad(t).reading("t")
			l.source.Exec("ALTER TABLE t ADD pad text", "UPDATE t SET pad = repeat('x', 200)")
			l.target.Exec("ALTER TABLE t ADD pad text")
			l.toSource.LimitRate(100_000)
			running := l.Start(l.copyArgs("--setting=unitBytes=1000")...)
			l.target.AwaitTrue("EXISTS (SELECT FROM t)")
			l.source.Exec("ALTER TABLE t ADD newer int")
			l.target.Expect("SELECT count(*) < 20000 FROM t", "t")
			l.toSource.LimitRate(fullRate)
			running.Wait(t).Want(t, 0, "gives way")
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}

// The only split reads all the time, so its view would last until the end.
func TestRunGivesWayToAWriterOfAFile(t *testing.T) {
	l := load{User: dbrig.NewUser(t, nil), source: dbrig.NewSQLite(t), target: dbrig.NewPostgres(t)}
	l.source.Exec("CREATE TABLE t (id integer PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(20000))
	l.target.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)")
	running := l.Start("copy", l.source.URL(), l.target.URL(), "--table=t", "--slots=1", "--setting=speed.record=4000", "--setting=unitBytes=1000")
	l.target.AwaitTrue("EXISTS (SELECT FROM t)")
	dbrig.Must(l.source.Connections().Exec("UPDATE t SET n = 0 WHERE id = 20000"))(t)
	running.Wait(t).Want(t, 0, differentMoments)
	l.target.Expect("SELECT count(*), min(n) FROM t", "20000|0")
}
