package logsync

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The endless stream of a follower audits its tables all the time. A run that ends starts such a stream for its share of the
// audit, before it takes its log range. So does a follower whose rounds are too short for the endless one.

const (
	// followerSavings is the time for which the endless stream of a follower saves budget. roundSavings holds in short rounds.
	followerSavings = 5 * time.Second
	roundSavings    = time.Minute
	// roundAuditEvery is the least time between two audits in short rounds.
	roundAuditEvery = 10 * time.Second
	// runPatience limits each wait of the audit in a run that ends.
	runPatience = time.Minute
	// auditInterval is how often the stream of such a run commits.
	auditInterval = 100 * time.Millisecond
)

// auditOf returns what the run knows about the audit of one table.
func (s *Sync) auditOf(in *inspection, i int) audit.Table {
	t := s.tables[i]
	a := audit.Table{Schedule: tablesync.ScheduleOf(t.spec, t.settings), State: in.stored[i].Audit}
	if dirty := in.stored[i].DirtyRows; dirty != nil && s.o.Rounds != nil { // a run that ends tries them again, and counts them itself
		a.DirtyRows = len(dirty.Keys)
	}
	switch unlogged := in.Parts[t.name].Unlogged; {
	case t.isTopic:
		a.Schedule = audit.OfTopic
	case unlogged != "":
		a.NoStream, a.EachRun = unlogged, true
	case !t.job.TakesStream():
		a.NoStream = "its target or its job takes no stream"
	}
	return a
}

// isAudited reports whether a stream checks a table. A pass that is still late after the audit of a run that ends is left to
// an ordinary comparison, if the job has set the period.
func (s *Sync) isAudited(in *inspection, i int) bool {
	a := s.auditOf(in, i)
	return a.HasRanges() && !(s.hasAudited && s.o.Rounds == nil && a.Schedule.MustFinish(a.State, s.began))
}

// auditTask returns the audit of an endless stream with some tables; nil if it has none of them to check.
func (s *Sync) auditTask(in *inspection, indexes []int) *job.AuditTask {
	if !slices.ContainsFunc(indexes, func(i int) bool { return s.isAudited(in, i) }) {
		return nil
	}
	task := &job.AuditTask{Budget: 1, Savings: followerSavings}
	for i, t := range s.tables {
		task.Budget = min(task.Budget, t.settings.AuditShare())
		rests := in.stored[i].Audit.RestsUntil
		if rests.After(task.RestsUntil) && time.Until(rests) < 2*audit.MaxRest { // a later time is from a wrong clock
			task.RestsUntil = rests
		}
	}
	return task
}

// addAudit lets an endless attempt audit its tables.
func (s *Sync) addAudit(in *inspection, a *attempt, task *job.AuditTask) {
	a.Audit = task
	for n, i := range a.indexes {
		if task == nil || !s.isAudited(in, i) {
			continue
		}
		own := s.auditOf(in, i)
		a.Tables[n].Audit = &job.AuditedTable{Name: cmp.Or(s.tables[i].name, s.tables[i].shards[0].Name), Schedule: own.Schedule, State: own.State}
		if dirty := in.stored[i].DirtyRows; dirty != nil {
			a.Tables[n].Audit.DirtyKeys = dirty.Keys
		}
	}
}

// shareOfRun returns the audit that this run owes to some tables; nil if none is due, or if the budget is used.
func (s *Sync) shareOfRun(in *inspection, indexes []int) *job.AuditTask {
	task := s.auditTask(in, indexes)
	if task == nil {
		return nil
	}
	task.DueAt, task.Savings, task.Patience, task.FinishesLatePasses = s.began, audit.DefaultPeriod, runPatience, true
	if limit := time.Duration(s.o.Spec.Setting.Timeout.Run); limit > 0 {
		task.Deadline = s.began.Add(limit / 2)
	}
	if r := s.o.Rounds; r != nil {
		task.Savings, task.Patience, task.FinishesLatePasses = roundSavings, roundAuditEvery, false
	}
	hasWork := func(i int) bool {
		a := s.auditOf(in, i)
		isFree := a.Schedule.IsUnscheduled(a.State) || task.FinishesLatePasses && a.Schedule.MustFinish(a.State, s.began)
		return s.isAudited(in, i) && a.Schedule.IsDue(a.State, s.began) && (isFree || task.RestsUntil.Before(time.Now()))
	}
	if !slices.ContainsFunc(indexes, hasWork) {
		return nil
	}
	return task
}

// audit does the share of the run. It returns an inspection after that, at whose end the streamed tables are again.
func (s *Sync) audit(ctx context.Context, log cdc.Log, in *inspection, all decide.Ways) (*inspection, error) {
	var current []int
	for i := range all {
		if all[i].State == decide.Following || all[i].Action.Do == decide.Stream {
			current = append(current, i)
		}
	}
	if s.hasAudited || s.shareOfRun(in, current) == nil || !s.o.Rounds.beginAudit() {
		return in, nil
	}
	for fruitless := 0; fruitless < maxFailures; {
		state, isOver, err := s.auditOnce(ctx, log, all)
		if err != nil {
			return nil, err
		}
		if isOver {
			break
		}
		if len(state.Audits)+len(state.Left) == 0 {
			fruitless++
		}
	}
	s.hasAudited = true
	return s.catchUp(ctx, log, all)
}

// auditOnce lets a slot audit until its share is done, or until something else ends the stream.
func (s *Sync) auditOnce(ctx context.Context, log cdc.Log, all decide.Ways) (state job.StreamState, isOver bool, _ error) {
	in, err := s.inspect(ctx, log, decide.EndlessStream)
	if err == nil {
		err = s.tellInspected(ctx, in, all, decide.EndlessStream)
	}
	if err != nil {
		return state, true, err
	}
	task := s.shareOfRun(in, all.Streamed())
	if task == nil {
		return state, true, nil
	}
	a, err := s.newAttempt(log, in, all)
	if err != nil {
		return state, true, err
	}
	a.IsEndless, a.Every = true, auditInterval
	s.addAudit(in, a, task)
	state, failure, err := s.runAttempt(ctx, log, in, all, a, nil)
	if failure != nil {
		s.logFailure(failure)
	}
	return state, failure == nil && len(state.Left) == 0 && !state.IsRedefined, err
}

// noteAudits follows an attempt whose tables are released. It stores the states of those that the audit has handed over,
// because their stream could commit nothing more.
func (s *Sync) noteAudits(ctx context.Context, in *inspection, a *attempt, state job.StreamState) error {
	if len(state.Audits) > 0 {
		s.o.Rounds.noteAudited()
	}
	handedOver := -1 // at most one table, because that ends the stream
	for _, i := range a.indexes {
		progress, ok := state.Audits[s.tables[i].name]
		if !ok {
			continue
		}
		in.stored[i].Audit = progress.State
		if progress.State.NoRanges+progress.State.NeedsComparison == "" {
			continue
		}
		if err := s.storeAudit(ctx, in, i); err != nil {
			return err
		}
		handedOver = i
	}
	if handedOver < 0 || !state.NeedsLinkedComparisons {
		return nil
	}
	return s.compareLinked(ctx, in, handedOver)
}

func (s *Sync) storeAudit(ctx context.Context, in *inspection, i int) error {
	return s.withTarget(s.tables[i], func(target tablesync.Target) error { return target.StoreAudit(ctx, in.stored[i].Audit) })
}

// compareLinked lets all tables be compared that foreign keys link to one. A repair may need their rows, which may have drifted too.
func (s *Sync) compareLinked(ctx context.Context, in *inspection, refused int) error {
	name := s.tables[refused].name
	groups, err := s.linkedGroups(ctx, s.tables[refused])
	at := slices.IndexFunc(groups, func(group []string) bool { return slices.Contains(group, name) })
	if err != nil || at < 0 {
		return err
	}
	for i, t := range s.tables {
		if a := s.auditOf(in, i); i == refused || !slices.Contains(groups[at], t.name) || !a.Schedule.Repairs(a.State) {
			continue
		}
		in.stored[i].Audit.NeedsComparison = "the target has refused a repair of the audit in " + name + ", to which foreign keys link it"
		if err := s.storeAudit(ctx, in, i); err != nil {
			return err
		}
	}
	return nil
}
