package cdc

import (
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestFollowerNamesATableThatItComparesInEachRound(t *testing.T) {
	source, target := dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)), dbrig.NewSQLite(t)
	source.Exec("CREATE TABLE a (id int PRIMARY KEY)", "CREATE TABLE late (id int PRIMARY KEY)", "INSERT INTO late VALUES (1)", "CREATE PUBLICATION weft FOR TABLE a")
	f := follow(source, target)
	var compared []comparedTable
	dbrig.Eventually(t, "a compared table in the status", func() bool {
		compared = f.status().Rounds.Last.Log.ComparedTables
		return len(compared) > 0
	})
	if len(compared) != 1 || compared[0].Table != "late" || compared[0].Code != "not_logged" {
		t.Fatalf("the status names %+v", compared)
	}
	remedy := compared[0].Remedy
	dbrig.Eventually(t, "the remedy in weft status", func() bool {
		return strings.Contains(f.Start("status", f.Loop).Wait(t).Stdout, remedy)
	})
	source.Exec(remedy)
	f.awaitStream()
	source.Exec("INSERT INTO late VALUES (2)")
	dbrig.Eventually(t, "no compared table", func() bool {
		s := f.status()
		return s.Stream.AsOf != "" && len(s.Rounds.Last.Log.ComparedTables) == 0
	})
	f.Signal(t, syscall.SIGTERM)
	if output := f.Running.Wait(t).Stderr; strings.Count(output, "each round reads all rows of late") != 1 || !strings.Contains(output, remedy) {
		t.Errorf("the follower must warn once, with %q:\n%s", remedy, output)
	}
}

type comparedTable struct{ Table, Code, Remedy string }

// The rounds of a follower do not end by themselves, so the stream must notice what is done to a table that it has open.
func TestFollowerNoticesAnAlteredTarget(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n decimal(9, 2))", "INSERT INTO t VALUES (1, 1)")
	f := follow(source, target)
	f.awaitStream()
	source.Exec("UPDATE t SET n = 2")
	dbrig.Eventually(t, "the update", func() bool {
		rows, _ := target.Query("SELECT 1 FROM t WHERE n = 2")
		return len(rows) == 1
	})
	round := f.status().Rounds.Number
	target.Exec("ALTER TABLE t ALTER n TYPE numeric(9, 1)")
	dbrig.Eventually(t, "the next round", func() bool { return f.status().Rounds.Number > round })
	source.Exec("UPDATE t SET n = 3.25")
	f.AwaitRound("FAILED") // the row is dirty; the old plan would have let the server round it
	target.Expect("SELECT n FROM t", "2.0")
	f.Signal(t, syscall.SIGTERM)
	f.Running.Wait(t)
}
