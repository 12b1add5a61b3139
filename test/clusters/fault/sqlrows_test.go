//go:build long

package fault

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig"
)

// A table goes from Oracle to SQL Server and back. The first run loses its ApplicationMaster while
// rows move, the second when it has planned the commit. No table has a key, so a doubled row would stay.
func TestMasterDiesBetweenOracleAndSQLServer(t *testing.T) {
	singleCluster.acquire(t)
	const rows = 12_000
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	oracle, err := tns.Start(ctx)
	must(err)
	defer oracle.Close()
	sqlServer, err := tds.Start(ctx)
	must(err)
	defer sqlServer.Close()
	user, err := oracle.NewUser(ctx)
	must(err)
	must(oracle.Exec(ctx, user, "CREATE TABLE t (id NUMBER(9), v VARCHAR2(20))", "CREATE TABLE back (id NUMBER(9), v VARCHAR2(20))",
		fmt.Sprint("INSERT INTO t SELECT LEVEL, '中' || LEVEL FROM dual CONNECT BY LEVEL <= ", rows), "INSERT INTO back VALUES (0, 'old')"))
	must(sqlServer.Exec(ctx, "CREATE TABLE t (id int, v nvarchar(20))"))

	inOracle := func(more rig.Params) rig.Side {
		return rig.Side{Name: "oracle", Parameter: more.And(rig.Params{"url": oracle.URL(), "username": user, "password": tns.Password, "connectTimeout": 120})}
	}
	inSQLServer := rig.Side{Name: "sqlserver",
		Parameter: rig.Params{"url": sqlServer.URL(), "username": tds.User, "password": tds.Password, "connectTimeout": 120, "table": "t"}}
	r, points := rig.New(t, singleCluster.Hadoop(t), nil, &singleCluster.withPoints), singleCluster.withPoints.PointsFor(t)
	submit := func(reader, writer rig.Side) {
		t.Helper()
		job := rig.Job{Name: "to-" + writer.Name, Reader: reader, Writer: writer, Setting: rig.Params{"speed": rig.Params{"channel": 2}}}
		got := r.Weft(t, "submit", job.File(t), "-o", "json")
		got.Want(t, 0)
		result := got.Result(t)
		if result.AMAttempts != 2 || result.Guarantee != "exactly-once" {
			t.Errorf("want 2 ApplicationMasters and exactly-once: %+v", result)
		}
		r.AwaitNoContainers(t, result.ApplicationID)
	}
	points.Kill(t, "am.create.journal.before", 1) // the first record says that the target is prepared
	submit(inOracle(rig.Params{"table": "t"}), inSQLServer)
	points.Kill(t, "am.rename.commit.after", 0)
	submit(inSQLServer, inOracle(rig.Params{"table": "back", "mode": "staging"}))

	different, err := oracle.Postgres.Query(ctx, "", fmt.Sprintf(
		`(TABLE %[1]q."T" EXCEPT ALL TABLE %[1]q."BACK") UNION ALL (TABLE %[1]q."BACK" EXCEPT ALL TABLE %[1]q."T")`, user))
	if must(err); len(different) > 0 {
		t.Errorf("%d of %d rows are missing, doubled or changed", len(different), rows)
	}
}
