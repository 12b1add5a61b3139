package am

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// oneTable is the layout of a job with one table. The table has the id, the folder and the journal of the run, and its
// result is the result of the run.
type oneTable struct {
	m *Master
	// run is nil until the table begins. It stays nil if the table is idle.
	run *tablerun.Run
	// outcome is set when the run of the table has ended.
	outcome sched.Finish
	// output names the target, as its commit would. See describeTarget.
	output    string
	guarantee plugins.Guarantee
}

func (l *oneTable) findTables(ctx context.Context) (*tableList, error) {
	if err := l.m.admit(ctx, nil); err != nil {
		return nil, err
	}
	list := &checkpoint.TableList{Tables: []job.Table{{}}}
	return &tableList{list: list, summary: newTableSummary(l.m.o.Run, list.Tables), waiting: []waitingTable{{}}, plansFirst: true}, nil
}

// tablesOfFeed returns nil, because the digest in the stored position must stay that of a job without a list.
func (l *oneTable) tablesOfFeed(*tableList) []job.Table { return nil }

func (l *oneTable) arrange(context.Context, *tableList) error { return nil }

// describeTarget sets the fields that describe the target of a sync by log. It does no I/O.
func (l *oneTable) describeTarget() {
	if l.output != "" {
		return
	}
	target, err := l.m.self().OpenTarget(nil)
	if err != nil {
		return // the run of the table reports it
	}
	defer target.Writer.Close()                                                      // it has not connected
	_, l.output, _ = strings.Cut(plugins.TargetInfoOf(target.Writer).Sync.Name, " ") // the first word is the kind, such as "table"
	l.guarantee, _ = plan.GuaranteeOf(target.Writer)
}

func (l *oneTable) beginning() string {
	return fmt.Sprintf("generation %d follows the log of the source", l.m.generation)
}

func (l *oneTable) tableOf(job.Table) (tablerun.Table, error) { return l.m.self(), nil }

func (l *oneTable) configure(*tableRun, *tablerun.Options) {}

func (l *oneTable) runTable(ctx context.Context, t *tableRun) (*job.Result, error) {
	l.m.post(func() { l.run = t.run })
	final, mustReplan := l.m.drive(ctx, t, l.m.journal, l.m.stored)
	if mustReplan {
		err := l.reopen(ctx)
		if err == nil {
			l.m.post(func() { l.run = nil })
			return nil, errors.Join(errReplan, t.run.Close(ctx, false, false))
		}
		final.Failure = step.FailureOf(err)
	}
	l.outcome = final
	return l.m.parent.NewResult(t.run.Table, l.m.start, final), nil
}

// reopen gives the journal a new generation for the next plan. That moves am.json aside with the old state.
func (l *oneTable) reopen(ctx context.Context) error {
	state, err := l.m.journal.Reopen(ctx, l.m.o.Owner)
	if err != nil {
		return err
	}
	l.m.stored = state
	return l.m.putAddress(ctx)
}

// planned begins the snapshot, for which the number of open splits decides the number of slots.
func (l *oneTable) planned(t *tableRun, ev *sched.Planned) sched.Planned {
	snap, state := &l.m.snap, l.m.stored
	begun := sched.Planned{NextUnit: func(split int) int { return state.Split(split).Units }}
	if snap.hasBegun { // the table was planned again
		snap.keep()
		return begun
	}
	open, hasUnits := t.run.SplitCount(), state.UnitCount() > 0
	for _, split := range state.KnownSplits() {
		if split.Done() {
			open--
		}
	}
	snap.newReader = func() (plugins.Reader, error) { return t.run.NewReader(t.run.Plan()) }
	snap.begin(state, open, hasUnits)
	if snap.isFirst(state, hasUnits) { // attempts that read an earlier snapshot must stop
		ev.Fenced, ev.Spared = l.m.journal.Generation(), nil
	}
	return begun
}

// assigned returns nil, because the containers read the plan from the run folder.
func (l *oneTable) assigned(*tableRun) *umbilical.Table { return nil }

func (l *oneTable) follow(t *tableRun, eventOrEffect any) {
	m := l.m
	m.timeline.noteSplit(eventOrEffect)
	switch e := eventOrEffect.(type) {
	case sched.Adopt:
		m.begins = t.run.Beginning()
		if containers := m.machine.Overview(0).Containers; containers > 0 && m.generation > 1 && t.replans == 0 {
			m.begins += fmt.Sprintf("; %d containers with %d attempts adopted", containers, len(e.Attempts))
		}
		m.o.Log.Info(m.begins)
	case sched.VerifyTarget, sched.Commit:
		m.tables.isCommitting = true
	case sched.Finish:
		if e.State != job.StateSucceeded && !t.run.MayBeOutdated(e) { // at once, because a successor may want to adopt the attempts
			m.step(sched.CannotContinue{Failure: e.Failure})
		}
	}
}

func (l *oneTable) commitTogether(ctx context.Context, target *tablerun.Target, op plugins.Op) error {
	return l.m.groups.Alone(ctx, target, op)
}

func (l *oneTable) stopOf(ev sched.Event) sched.Event { return ev }

func (l *oneTable) tableEnded(_ *tableRun, result *job.Result, _ error) {
	m := l.m
	m.tables.summary.add(0, result)
	m.feed.NoteEnded("", result.State)
	if l.run != nil && l.run.Plan() != nil {
		m.feed.NoteRun("", result, l.run.Plan().SyncWay)
	}
	if l.outcome.State == job.StateSucceeded {
		return
	}
	m.step(sched.CannotContinue{Failure: l.outcome.Failure})
	isSuperseded := l.run != nil && l.run.IsSuperseded() // its writer takes the missing folder for a fence
	if m.final.Failure.Reason != plugins.ReasonFenced || isSuperseded {
		m.final = &l.outcome
	}
}

func (l *oneTable) observe(ofRun sched.Status) tracker.Snapshot {
	status := ofRun
	if l.run != nil && l.run.Machine() != nil {
		machine := l.run.Machine()
		l.m.timeline.endSpans(machine)
		status = machine.Overview(tracker.MaxListed)
		status.Containers, status.Missing = ofRun.Containers, ofRun.Missing
		switch {
		case machine.IsPlanning() && !l.m.machine.IsRunning():
			status.Phase = ofRun.Phase
		case !l.run.IsActive() && l.m.final == nil:
			status.Phase = "committing"
		}
	}
	status.Accepted.Add(l.m.feed.Counters())
	snap := observe(l.m.tracker, status)
	if l.m.tables.list != nil {
		snap.Stream = l.m.feed.Status(l.m.tables.summary.tables)
	}
	if snap.Stream != nil {
		l.describeTarget()
		snap.Stream.Tables[0].Name = l.output
	}
	return snap
}

func (l *oneTable) commit(ctx context.Context) sched.Event {
	var planned *job.Plan
	if l.run != nil {
		planned = l.run.Plan()
	}
	if err := l.m.feed.Finish(ctx, planned != nil && planned.IsOldDay); err != nil {
		return sched.CommitFailed{Failure: step.FailureOf(err)}
	}
	if planned != nil && !planned.LeavesTarget() || planned == nil && l.m.feed.IsSync() {
		l.m.findLacks(ctx, func() []catalogues.Copy {
			return []catalogues.Copy{{Spec: l.m.o.Spec, Plan: func() *job.Plan { return planned }}}
		})
	}
	return sched.Committed{}
}

func (l *oneTable) result(final sched.Finish, log *changelog.Report) *job.Result {
	m := l.m
	r := m.parent.NewResult(m.self(), m.start, final)
	if l.run != nil {
		duration := r.DurationMillis
		r = l.run.Result(final)
		r.DurationMillis = duration
	}
	r.Log = log
	if l.run == nil && m.feed.IsIdle("") {
		l.addIdle(r)
	}
	hash, _ := strconv.ParseUint(r.Hash, 16, 64) // it is empty without verification
	m.feed.AddStreamed(r, hash)
	return r
}

// addIdle gives a sync that has needed only the stream the result that a run of its table would have had.
func (l *oneTable) addIdle(r *job.Result) {
	m, idle := l.m, l.m.feed.IdleResult("")
	l.describeTarget()
	counts, _ := m.feed.Streamed("")
	r.IsByLog, r.SchemaChanges, r.Guarantee = true, counts.WithBetterTypes(idle.SchemaChanges), string(l.guarantee)
	if counts.Plan != nil {
		m.parent.Planned(m.o.Spec, counts.Plan)
	}
	if r.State != job.StateSucceeded {
		return
	}
	r.Changes, r.Outputs = idle.Changes, []string{l.output}
	if m.o.Spec.Setting.Verify != job.VerifyOff {
		r.Verify, r.Hash = "conserved", fmt.Sprintf("%016x", 0)
	}
}

func (l *oneTable) close(ctx context.Context, hasStoredSuccess, isReplaced bool) error {
	if l.run == nil {
		return nil
	}
	return l.run.Close(ctx, hasStoredSuccess, isReplaced)
}
