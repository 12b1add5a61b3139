package cli

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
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
