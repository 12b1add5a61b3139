package cli

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestRefusedRunTakesItsCorrectedJob(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]string{"one table": "/t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newKeylessNights(t)
			n.changeMirror("INSERT INTO mirror.t VALUES (0, 'old')")
			n.mirror("copy", table, "--run-id=night", "--no-check").want(t, errcode.ExitFailed, "is not empty", "--append")
			n.mirror("copy", table, "--run-id=night", "--append", "--where=id > 0").want(t, 0, "begins again with the job as it is now")
			n.mirror("copy", table, "--run-id=night", "--append", "--where=id > 0").want(t, 0, "nothing was moved this time")
			n.mirror("copy", table, "--run-id=night", "--replace").want(t, errcode.ExitRunning, "--accept-changed")
			n.wantEachRowOnce(2001)
		})
	}
}

// The correction may name another target, and may change between many tables and one.
func TestCorrectedJobDoesNotNeedTheOldTarget(t *testing.T) {
	t.Parallel()
	n := newKeylessNights(t)
	unusable := "sqlite://" + write(t, n.dir+"/notes.txt", strings.Repeat("no database ", 100))
	refused := n.weft("copy", "sqlite://"+n.dir+"/shop.db", unusable, "--run-id=night", "--no-check")
	refused.want(t, max(refused.code, 1), "FAILED")
	n.mirror("copy", "/t", "--run-id=night").want(t, 0, "begins again with the job as it is now")
	n.wantEachRowOnce(2000)
}

func TestRunWithRowsKeepsItsID(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]string{"one table": "/t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newKeylessNights(t)
			n.failAt(lateID, table, "--append", "--run-id=night")
			n.mirror("copy", table, "--append", "--run-id=night", "--where=id > 0").want(t, errcode.ExitRunning, "--accept-changed")
		})
	}
}

// Airflow always gives --accept-changed. Neither that flag nor a correction may skip the checks of a new run.
func TestCorrectedJobIsCheckedAsANewRun(t *testing.T) {
	t.Parallel()
	s := newManyTables(t)
	s.exec("source", "UPDATE c SET v = NULL")
	s.weft("run JOB --run-id failed").want(t, errcode.ExitErrorLimit)
	s.exec("source", "UPDATE c SET v = 'c'")
	s.weft("run JOB --run-id next").want(t, errcode.ExitFailed, "has not completed all its tables")
	s.writer = `, "batchSize": 7`
	s.weft("run JOB --run-id next").want(t, errcode.ExitFailed, "has not completed all its tables")
	s.writer = `, "batchSize": 8`
	s.weft("run JOB --run-id next --accept-changed").want(t, errcode.ExitFailed, "has not completed all its tables")
	s.has("a:123", "b:123", "c:")
}

// The target refuses the run after the ledger has got its entry.
func TestRefusedRunTakesItsCorrectedJobInAnotherStateFolder(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.changeMirror("CREATE TABLE mirror.t (id integer)")
	target := "sqlite://" + n.dir + "/mirror.db/t"
	n.copyElsewhere("/t", target, "--append", "--run-id=first", "--columns=id").want(t, 0)
	n.change("UPDATE t SET id = id + 2000")
	n.copyElsewhere("/t", target, "--append", "--run-id=night", "--columns=id", "--writer=preSql=SELECT missing FROM t").want(t, errcode.ExitUsage, "missing")
	n.weft("loads", "sqlite://"+n.dir+"/shop.db/t", target).want(t, 0, "night")
	n.copyElsewhere("/t", target, "--append", "--run-id=night", "--columns=id").want(t, 0, "2000 written")
	n.wantEachRowOnce(4000)
}

func TestRefusedRunOnAClusterTakesItsCorrectedJob(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	submit := func() ran { return y.weft(t, "submit", filesJob(t, "{}"), "--run-id", "orders-1", "--detach") } // each job has another target
	first := strings.TrimSpace(submit().stdout)
	y.weft(t, "kill", first).want(t, errcode.ExitKilled)
	y.ended(t, "orders-1", first, job.StateFailed, plugins.ReasonSchema)
	submit().want(t, 0, "begins again with the job as it is now")
	submit().want(t, errcode.ExitRunning, "another job")
}
