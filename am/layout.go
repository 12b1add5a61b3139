package am

import (
	"context"

	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// layout has all that differs between a job with one table and a job with many: where the tables are stored, and how
// the run shows them. Nothing else in this package asks which of the two a run is.
//
//	                    oneTable                            manyTables
//	id, folder, journal those of the run                    its own for each table, below the run's folder
//	status, timeline    splits                              tables
//	result              the result of the table             the sum, and a list of the tables
//	after a takeover    open units are adopted              open units are repeated
//	foreign keys        added by the commit of the table    added when all tables have ended
//
// The methods with a context run in goroutines. The others run in the loop, or after it.
type layout interface {
	// findTables returns the tables of the run. All that have not succeeded in an earlier generation wait.
	findTables(ctx context.Context) (*tableList, error)
	// tablesOfFeed returns the argument of feed.Feed.Open.
	tablesOfFeed(t *tableList) []job.Table
	// arrange follows the capture of the log range, and precedes the runs of the waiting tables.
	arrange(ctx context.Context, t *tableList) error
	// beginning says in one line where a generation starts in which no table adopts attempts.
	beginning() string

	// tableOf returns the job and the folder of a table. Any goroutine may call it.
	tableOf(job.Table) (tablerun.Table, error)
	// configure completes the options for the run of a table.
	configure(t *tableRun, o *tablerun.Options)
	// runTable calls Master.drive with the journal of a table. It returns the result, or why the table has none,
	// such as errReplan.
	runTable(ctx context.Context, t *tableRun) (*job.Result, error)
	// planned may change the event with which a table reports its plan. It returns the event for the machine of the run,
	// which gets it if it still waits for a plan.
	planned(t *tableRun, ev *sched.Planned) sched.Planned
	// assigned returns what a slot must know of a table beside its task.
	assigned(t *tableRun) *umbilical.Table
	// follow is told each event and each effect of a table's machine.
	follow(t *tableRun, eventOrEffect any)
	// commitTogether implements tablerun.Host.
	commitTogether(ctx context.Context, target *tablerun.Target, op plugins.Op) error
	// stopOf returns the event that the tables get when the run has got Kill or CannotContinue.
	stopOf(ev sched.Event) sched.Event
	// tableEnded takes the outcome of runTable. t.run is nil if the table has no valid job.
	tableEnded(t *tableRun, result *job.Result, err error)

	// observe returns the progress of the run. status is from the machine of the run.
	observe(status sched.Status) tracker.Snapshot
	// commit does the work of the run after all tables have ended. It returns Committed or CommitFailed.
	commit(ctx context.Context) sched.Event
	// result returns the result of the run. log is its part about the source's log, and may be nil.
	result(final sched.Finish, log *changelog.Report) *job.Result
	// close follows the storing of the result, with the arguments of tablerun.Run.Close.
	close(ctx context.Context, hasStoredSuccess, isReplaced bool) error
}

func newLayout(m *Master) layout {
	if !m.o.Spec.HasTables() {
		return &oneTable{m: m}
	}
	m.o.Spec = m.o.Spec.WithPool()
	snapshot := &runSnapshot{m: m}
	if m.o.Spec.Setting.Consistency == plugins.ConsistencyAuto {
		m.o.Spec.RunSnapshot = snapshot.tokenFor
	}
	catalog := tables.Options{Spec: m.o.Spec, Run: m.o.Run, Registry: m.o.Registry, Log: m.o.Log}
	return &manyTables{m: m, catalog: catalog, snapshot: snapshot, isUnchanged: map[string]bool{}, isDropped: map[string]bool{}, searching: make(chan struct{}, 1),
		vanished: vanishedTables{Options: catalog, last: m.o.LastSearch, confirmCurrent: m.confirmCurrent, answers: tables.DropAnswers{Root: m.o.Root}}}
}
